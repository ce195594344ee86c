package guests

import (
	"context"
	"encoding/json"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/integrations"
	"github.com/wedsync/wedsync/edge/service/visible"
)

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
	err := integrations.AssignOwner(op.CallerOf(ctx), &in)
	return contacts.Claim{Integration: t.ID, Account: t.Account, Address: t.Address, Language: t.Language, TimeZone: t.TimeZone}, in.Owner, err
}

// SendCode sends a verification code to an address. It requires the scope integrations:write. The
// account belongs to the planner and access to it is not checked, so it must come from the caller's
// invitation.
func (svc *Service) SendCode(ctx context.Context, t Told, code, help string) (event.Attempt, error) {
	return op.Run(ctx, svc.cfg.Audit, "create-integration", op.Needs(access.IntegrationsWrite), func(ctx context.Context) (none event.Attempt, err error) {
		defer svc.cfg.Audit.Finish(ctx, "portal.code", t.Account, "", &err)
		claim, owner, err := t.claim(ctx)
		if err != nil {
			return none, err
		}
		draft, err := svc.cfg.Contacts.Draft(svc.cfg.Directory.Editor(ctx, ""), owner, claim)
		if err != nil {
			return none, err
		}
		payload, _ := json.Marshal(map[string]string{"code": code, "from": t.Sender, "notes": help}) // strings cannot fail
		return svc.cfg.Engine.Tell(ctx, draft, event.Event{Type: event.TypeAddressCode, Payload: payload})
	})
}

// ConfirmAddress stores an address that the caller has verified, and subscribes it to the channel patterns. It returns the id of the
// address's integration. As for [Service.SendCode], the account must come from the caller's invitation.
func (svc *Service) ConfirmAddress(ctx context.Context, t Told, patterns []string, w contacts.Preferences) (string, error) {
	return op.Run(ctx, svc.cfg.Audit, "create-integration", op.Needs(access.IntegrationsWrite, access.MappingsWrite), func(ctx context.Context) (string, error) {
		claim, owner, err := t.claim(ctx)
		if err != nil {
			return "", err
		}
		return svc.cfg.Contacts.Confirm(ctx, svc.cfg.Directory.Editor(ctx, "notified through "+t.Account), owner, claim, patterns, w)
	})
}

// Subscriptions returns the caller's addresses, with their preferences. It requires the scope integrations:read.
func (svc *Service) Subscriptions(ctx context.Context) ([]contacts.Subscription, error) {
	return op.Run(ctx, svc.cfg.Audit, "list-integrations", op.Needs(access.IntegrationsRead), func(ctx context.Context) ([]contacts.Subscription, error) {
		return svc.cfg.Contacts.Subscriptions(svc.cfg.Directory.Editor(ctx, ""), op.CallerOf(ctx).Owner()), nil
	})
}

// OwnContact returns the caller's contact, which is zero if there is none. It requires the scope integrations:read.
func (svc *Service) OwnContact(ctx context.Context) (contacts.Contact, error) {
	return op.Run(ctx, svc.cfg.Audit, "list-integrations", op.Needs(access.IntegrationsRead), func(ctx context.Context) (contacts.Contact, error) {
		return svc.cfg.Contacts.Of(svc.cfg.Directory.Editor(ctx, ""), op.CallerOf(ctx).Owner()), nil
	})
}

// Prefer sets the kind of address that the caller prefers, or clears it.
func (svc *Service) Prefer(ctx context.Context, kind string) error {
	return op.Do(ctx, svc.cfg.Audit, "create-mapping", op.Needs(access.MappingsWrite), func(ctx context.Context) error {
		return svc.cfg.Directory.Prefer(ctx, kind)
	})
}

// Subscribe sends one of the caller's addresses or systems the events from exactly the given channel patterns. It
// requires the scopes mappings:write and integrations:write.
func (svc *Service) Subscribe(ctx context.Context, id string, patterns []string, w contacts.Preferences) error {
	return svc.withMappings(ctx, id, func(ctx context.Context, in event.Integration) error {
		return svc.cfg.Contacts.Subscribe(ctx, svc.cfg.Directory.Editor(ctx, ""), in, patterns, w)
	})
}

// Unsubscribe deletes one of the caller's addresses or systems, with its mappings. It has the same requirements as
// [Service.Subscribe].
func (svc *Service) Unsubscribe(ctx context.Context, id string) error {
	return svc.withMappings(ctx, id, func(ctx context.Context, in event.Integration) error {
		return svc.cfg.Contacts.Disconnect(ctx, svc.cfg.Directory.Editor(ctx, ""), in)
	})
}

// withMappings runs f if the caller may change an integration and its mappings.
func (svc *Service) withMappings(ctx context.Context, id string, f func(context.Context, event.Integration) error) error {
	return op.Do(ctx, svc.cfg.Audit, "create-mapping", op.Needs(access.MappingsWrite, access.IntegrationsWrite), func(ctx context.Context) error {
		e, err := visible.Changeable(ctx, svc.cfg.Registry, id)
		if err != nil {
			return err
		}
		return f(ctx, e.Copy())
	})
}
