package api

import (
	"context"
	"encoding/json"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/registry"
)

// AccountVendor returns the vendor of an account, which is an integration that can notify owners. It returns
// "" if the integration is missing, disabled or not usable as an account. It does not check access, so id
// must come from the caller's invitation.
func (l Local) AccountVendor(id string) string {
	if all := l.Accounts(id); len(all) > 0 {
		return all[0].Vendor
	}
	return ""
}

// Accounts returns those of some integrations that can notify owners. Like [Local.AccountVendor], it does not check access.
func (l Local) Accounts(ids ...string) []contacts.Account {
	return l.api.cfg.Contacts.Accounts(ids...)
}

// TemplateLanguage returns the entry of an account's other_languages setting that matches a language such as "de", or
// "" if there is none. Like [Local.AccountVendor], it does not check access.
func (l Local) TemplateLanguage(id, language string) string {
	return l.api.cfg.Contacts.ApprovedLanguage(id, language)
}

// Told describes how an owner is notified through one of the planner's accounts.
type Told struct {
	ID       string // the owner's existing integration; "" creates a new one
	Account  string // id of the planner's integration
	Address  string
	Language string // "" uses the account's language
	TimeZone string // "" uses the account's time zone
	Sender   string `json:",omitempty"` // the name that a verification code is sent in; may be ""
}

// claim returns t for the contacts, and the caller's owner.
func (t *Told) claim(ctx context.Context) (contacts.Claim, map[string]string, error) {
	var in event.Integration
	err := assignOwner(callerOf(ctx), &in)
	return contacts.Claim{Integration: t.ID, Account: t.Account, Address: t.Address, Language: t.Language, TimeZone: t.TimeZone}, in.Owner, err
}

// SendCode sends a verification code to an address. It requires the same scopes as create-integration. The
// account belongs to the planner and access to it is not checked, so it must come from the caller's
// invitation.
func (l Local) SendCode(ctx context.Context, t Told, code, help string) (event.Attempt, error) {
	return run(ctx, l, "create-integration", func(ctx context.Context) (none event.Attempt, err error) {
		defer func() { l.api.audit(ctx, nil, "portal.code", t.Account, "", err) }()
		claim, owner, err := t.claim(ctx)
		if err != nil {
			return none, err
		}
		draft, err := l.api.cfg.Contacts.Draft(l.api.editor(ctx, ""), owner, claim)
		if err != nil {
			return none, err
		}
		payload, _ := json.Marshal(map[string]string{"code": code, "from": t.Sender, "notes": help}) // strings cannot fail
		return l.api.cfg.Engine.Tell(ctx, draft, event.Event{Type: event.TypeAddressCode, Payload: payload})
	})
}

// StoreTold stores the caller's notification settings and returns the resulting integration. Call it after
// the address is verified. It has the same requirements as [Local.SendCode].
func (l Local) StoreTold(ctx context.Context, t Told) (Integration, error) {
	return taggedBody(run(ctx, l, "create-integration", func(ctx context.Context) (*tagged[integration], error) {
		claim, owner, err := t.claim(ctx)
		if err != nil {
			return nil, err
		}
		id, err := l.api.cfg.Contacts.Verify(ctx, l.api.editor(ctx, "notified through "+t.Account), owner, claim)
		if err != nil {
			return nil, err
		}
		return l.api.getIntegration(ctx, &idInput{id})
	}))
}

// ConfirmAddress is [Local.StoreTold] and [Local.Subscribe] in one write, and has the requirements of both. It returns
// the id of the address's integration.
func (l Local) ConfirmAddress(ctx context.Context, t Told, patterns []string, w contacts.Preferences) (string, error) {
	return run(ctx, l, "create-integration", func(ctx context.Context) (string, error) {
		if err := allowOperation(l.who.Caller, l.api.operations["create-mapping"]); err != nil {
			return "", err
		}
		claim, owner, err := t.claim(ctx)
		if err != nil {
			return "", err
		}
		return l.api.cfg.Contacts.Confirm(ctx, l.api.editor(ctx, "notified through "+t.Account), owner, claim, patterns, w)
	})
}

// Subscriptions returns the caller's addresses, with their preferences. It requires the same scopes as list-integrations.
func (l Local) Subscriptions(ctx context.Context) ([]contacts.Subscription, error) {
	return run(ctx, l, "list-integrations", func(ctx context.Context) ([]contacts.Subscription, error) {
		return l.api.cfg.Contacts.Subscriptions(l.api.editor(ctx, ""), l.who.Owner()), nil
	})
}

// OwnContact returns the caller's contact, which is zero if there is none. It requires the same scopes as list-integrations.
func (l Local) OwnContact(ctx context.Context) (contacts.Contact, error) {
	return run(ctx, l, "list-integrations", func(ctx context.Context) (contacts.Contact, error) {
		return l.api.cfg.Contacts.Of(l.api.editor(ctx, ""), l.who.Owner()), nil
	})
}

// Prefer sets the kind of address that the caller prefers, or clears it. It requires the same scopes as create-mapping.
func (l Local) Prefer(ctx context.Context, kind string) error {
	return errOf(run(ctx, l, "create-mapping", func(ctx context.Context) (_ *tagged[contacts.Contact], err error) {
		id := registry.ContactID(l.who.Owner())
		defer l.api.onContact(ctx, "contact.change", id)("", &err)
		c, err := l.api.cfg.Contacts.Change(ctx, l.api.editor(ctx, ""), id, func(c *contacts.Contact) error {
			c.Prefers = kind
			return nil
		})
		return contactResponse(id, c, err)
	}))
}

// Subscribe sends one of the caller's addresses or systems the events from exactly the given channel patterns. It
// requires the same scopes as create-mapping and put-integration.
func (l Local) Subscribe(ctx context.Context, id string, patterns []string, w contacts.Preferences) error {
	return l.withMappings(ctx, id, func(ctx context.Context, in event.Integration) error {
		return l.api.cfg.Contacts.Subscribe(ctx, l.api.editor(ctx, ""), in, patterns, w)
	})
}

// Unsubscribe deletes one of the caller's addresses or systems, with its mappings. It has the same requirements as
// [Local.Subscribe].
func (l Local) Unsubscribe(ctx context.Context, id string) error {
	return l.withMappings(ctx, id, func(ctx context.Context, in event.Integration) error {
		return l.api.cfg.Contacts.Disconnect(ctx, l.api.editor(ctx, ""), in)
	})
}

// withMappings runs f if the caller may change an integration and its mappings.
func (l Local) withMappings(ctx context.Context, id string, f func(context.Context, event.Integration) error) error {
	return errOf(run(ctx, l, "create-mapping", func(ctx context.Context) (*struct{}, error) {
		if err := allowOperation(l.who.Caller, l.api.operations["put-integration"]); err != nil {
			return nil, err
		}
		e, err := l.api.changeable(ctx, id)
		if err != nil {
			return nil, err
		}
		return nil, f(ctx, e.Copy())
	}))
}

// PortalLink creates a portal link (create-portal-link) for an admin. It keeps the owner's current channels, and its
// session cannot answer for the owner. base is the node's URL for browsers, and is used if portal.url is not set.
func (l Local) PortalLink(ctx context.Context, owner map[string]string, base string) (url string, err error) {
	in := &portalLinkInput{base: base, viewOnly: true}
	in.Body.Owner = owner
	link, err := bodyOf(call(ctx, l, "create-portal-link", l.api.createPortalLink, in))
	return link.URL, err
}

// EndPortalSessions revokes an owner's portal sessions and unused links, and returns their number. Unless keepCalendar
// is true, it also revokes the owner's calendar URL (end-portal-visits).
func (l Local) EndPortalSessions(ctx context.Context, owner map[string]string, keepCalendar bool) (int, error) {
	in := &endPortalInput{}
	in.Body.Owner, in.Body.KeepCalendar = owner, keepCalendar
	out, err := bodyOf(call(ctx, l, "end-portal-visits", l.api.endPortalVisits, in))
	return out.Ended, err
}
