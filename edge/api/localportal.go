package api

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/problem"
)

// AccountVendor returns the vendor of an account, which is an integration that can notify owners. It returns
// "" if the integration is missing, disabled or not usable as an account. It does not check access, so id
// must come from the caller's invitation.
func (l Local) AccountVendor(id string) string {
	e, ok := l.api.cfg.Integrations.Lookup(id)
	if !ok || !usableAsAccount(&e.Integration) || e.Integration.Disabled {
		return ""
	}
	return e.Integration.Vendor
}

// TemplateLanguage returns the entry of an account's other_languages setting that matches a language such as "de", or
// "" if there is none. Like [Local.AccountVendor], it does not check access.
func (l Local) TemplateLanguage(id, language string) string {
	e, ok := l.api.cfg.Integrations.Lookup(id)
	if !ok {
		return ""
	}
	for approved := range strings.SplitSeq(SettingTexts(e.Integration.Settings)["other_languages"], ",") {
		if approved = strings.TrimSpace(approved); approved == language || strings.HasPrefix(approved, language+"_") {
			return approved
		}
	}
	return ""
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

// integration returns the validated integration to store for t.
func (t *Told) integration(ctx context.Context, a *API) (event.Integration, error) {
	account, ok := a.cfg.Integrations.Lookup(t.Account)
	if !ok {
		return event.Integration{}, noIntegration(t.Account)
	}
	settings := map[string]string{"to": t.Address}
	if t.Language != "" {
		settings["language"] = t.Language
	}
	if t.TimeZone != "" {
		settings["time_zone"] = t.TimeZone
	}
	raw, err := json.Marshal(settings)
	in := event.Integration{ID: newID(integrationIDs), Vendor: account.Integration.Vendor, Account: t.Account}
	if t.ID != "" {
		stored, ok := a.cfg.Integrations.Lookup(t.ID)
		if !ok || stored.Integration.Account != t.Account {
			return event.Integration{}, noIntegration(t.ID)
		}
		in = stored.Copy()
		in.Revision = 0 // overwrite the current revision
	}
	if err == nil && SettingTexts(in.Settings)["to"] != t.Address { // a stored address has already been verified
		err = checkOneAddress(in.Vendor, t.Address)
	}
	in.Settings = raw
	if err == nil {
		err = assignOwner(callerOf(ctx), &in)
	}
	if err == nil {
		err = a.cfg.Mappings.Check(in, nil)
	}
	return in, err
}

// checkOneAddress returns a problem unless address is a single recipient. A code verifies only the address of
// the person who enters it.
func checkOneAddress(vendor, address string) error {
	a, err := adapter.Lookup(vendor)
	if err != nil {
		return err
	}
	to, ok := a.(adapter.Addresser)
	if !ok {
		return problem.New(problem.FieldInvalid, "account: %s cannot send to an address; choose an email, WhatsApp or SMS integration", vendor)
	}
	if err := to.CheckRecipient(address); err != nil {
		return problem.New(problem.FieldInvalid, "address: %v; enter exactly one address", err)
	}
	return nil
}

// SendCode sends a verification code to an address. It requires the same scopes as create-integration. The
// account belongs to the planner and access to it is not checked, so it must come from the caller's
// invitation.
func (l Local) SendCode(ctx context.Context, t Told, code, help string) (event.Attempt, error) {
	return valueOf(call(ctx, l, "create-integration", func(ctx context.Context, t *Told) (result *event.Attempt, err error) {
		defer func() { l.api.audit(ctx, nil, "portal.code", t.Account, "", err) }()
		in, err := t.integration(ctx, l.api)
		if err != nil {
			return nil, err
		}
		payload, err := json.Marshal(map[string]string{"code": code, "from": t.Sender, "notes": help})
		if err != nil {
			return nil, err
		}
		attempt, err := l.api.cfg.Engine.Tell(ctx, l.api.cfg.Mappings.Draft(in), event.Event{Type: adapter.TypeAddressCode, Payload: payload})
		return &attempt, err
	}, &t))
}

// StoreTold stores the caller's notification settings and returns the resulting integration. Call it after
// the address is verified. It has the same requirements as [Local.SendCode].
func (l Local) StoreTold(ctx context.Context, t Told) (Integration, error) {
	return taggedBody(call(ctx, l, "create-integration", func(ctx context.Context, t *Told) (_ *tagged[integration], err error) {
		in, err := t.integration(ctx, l.api)
		if err != nil {
			return nil, err
		}
		done := l.api.onIntegration(ctx, "integration.put", in.ID)
		defer func() { done("notified through "+t.Account, err) }()
		stored, err := l.api.put(ctx, in)
		if err != nil {
			return nil, err
		}
		return l.api.getIntegration(ctx, &idInput{stored.ID})
	}, &t))
}

// Problem describes an invalid field.
type Problem = problem.Field

// EventType is an entry in the event type catalog.
type EventType = eventtypes.Type

// Samples returns the event types that test-integration can send to the vendor, including custom types.
func (l Local) Samples(vendor string) (all []EventType) {
	d, err := l.api.describe(vendor)
	if err != nil {
		return nil
	}
	for i := range d.Samples {
		t, err := l.api.cfg.EventTypes.Get(d.Samples[i].Type)
		if err != nil {
			t.Name = d.Samples[i].Type
		}
		all = append(all, t)
	}
	return all
}

// OwnTitle returns the title of a custom event type, or "" for a built-in or unknown type.
func (l Local) OwnTitle(eventType string) string {
	t, err := l.api.cfg.EventTypes.Get(eventType)
	if err != nil || t.BuiltIn {
		return ""
	}
	return t.Title
}

// OwnTypes returns the custom event types that have a title.
func (l Local) OwnTypes() []EventType {
	return slices.DeleteFunc(l.api.cfg.EventTypes.All(), func(t EventType) bool { return t.BuiltIn || t.Title == "" })
}

// TestType sends the sample of an event type to the vendor (test-integration). An empty type selects the
// vendor's first sample.
func (l Local) TestType(ctx context.Context, id, eventType string) (event.Attempt, error) {
	in := &testInput{ID: id}
	in.Body.Type = eventType
	return bodyOf(call(ctx, l, "test-integration", l.api.test, in))
}

// PortalLink creates a portal link (create-portal-link) that keeps the owner's current channels. base is the
// node's URL for browsers, and is used if portal.url is not set.
func (l Local) PortalLink(ctx context.Context, owner map[string]string, base string) (url string, err error) {
	in := &portalLinkInput{base: base, viewOnly: true}
	in.Body.Owner = owner
	link, err := bodyOf(call(ctx, l, "create-portal-link", l.api.createPortalLink, in))
	return link.URL, err
}

// EndPortalVisits is [Local.EndPortalSessions] with keepCalendar set to false.
func (l Local) EndPortalVisits(ctx context.Context, owner map[string]string) (int, error) {
	return l.EndPortalSessions(ctx, owner, false)
}

// EndPortalSessions revokes an owner's portal sessions and unused links, and returns their number. Unless keepCalendar
// is true, it also revokes the owner's calendar URL (end-portal-visits).
func (l Local) EndPortalSessions(ctx context.Context, owner map[string]string, keepCalendar bool) (int, error) {
	in := &endPortalInput{}
	in.Body.Owner, in.Body.KeepCalendar = owner, keepCalendar
	out, err := bodyOf(call(ctx, l, "end-portal-visits", l.api.endPortalVisits, in))
	return out.Ended, err
}
