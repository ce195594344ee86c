package api

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/problem"
)

// AccountVendor returns the vendor of an integration through which others can be told, "" if it is none. The account must
// be one that the caller was invited with.
func (l Local) AccountVendor(id string) string {
	e, ok := l.api.cfg.Integrations.Lookup(id)
	if !ok || !lendable(&e.Integration) || e.Integration.Disabled {
		return ""
	}
	return e.Integration.Vendor
}

// Told is how an owner is told through an account of the planner's.
type Told struct {
	ID       string // of the integration that there is; "": of none yet
	Account  string // id of the planner's integration
	Address  string
	Language string // "": the account's
	TimeZone string // likewise
}

// integration returns what is stored of it, for the caller.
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
		in.Revision = 0 // whatever it is by now
	}
	in.Settings = raw
	if err == nil {
		err = settle(callerOf(ctx), &in)
	}
	if err == nil {
		err = a.cfg.Mappings.Check(in, nil)
	}
	return in, err
}

// SendCode sends a code to an address, to see whether the caller reads what comes there. It needs what
// create-integration does. The account must be one that the caller was invited with: it is not theirs.
func (l Local) SendCode(ctx context.Context, t Told, code, help string) (event.Attempt, error) {
	return plain(call(ctx, l, "create-integration", func(ctx context.Context, t *Told) (came *event.Attempt, err error) {
		defer func() { l.api.audit(ctx, nil, "portal.code", t.Account, "", err) }()
		in, err := t.integration(ctx, l.api)
		if err != nil {
			return nil, err
		}
		payload, err := json.Marshal(map[string]string{"code": code, "notes": help})
		if err != nil {
			return nil, err
		}
		attempt, err := l.api.cfg.Engine.Tell(ctx, l.api.cfg.Mappings.Draft(in), event.Event{Type: adapter.TypeAddressCode, Payload: payload})
		return &attempt, err
	}, &t))
}

// StoreTold stores how the caller is told, once the address is confirmed, and returns the integration. It needs what
// create-integration does, and an account as SendCode does.
func (l Local) StoreTold(ctx context.Context, t Told) (Integration, error) {
	return shown(call(ctx, l, "create-integration", func(ctx context.Context, t *Told) (_ *tagged[integration], err error) {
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

// Problem is what is wrong with a field.
type Problem = problem.Field

// EventType is one as the catalogue has it.
type EventType = eventtypes.Type

// Samples are the event types of which test-integration can send a vendor an example, the team's own among them.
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

// OwnTitle returns what the team calls an event type of its own, "" for the built-in ones.
func (l Local) OwnTitle(eventType string) string {
	t, err := l.api.cfg.EventTypes.Get(eventType)
	if err != nil || t.BuiltIn {
		return ""
	}
	return t.Title
}

// OwnTypes are the event types that the team has named.
func (l Local) OwnTypes() []EventType {
	return slices.DeleteFunc(l.api.cfg.EventTypes.All(), func(t EventType) bool { return t.BuiltIn || t.Title == "" })
}

// TestType is test-integration, with the sample of a type; "" means the vendor's first.
func (l Local) TestType(ctx context.Context, id, eventType string) (event.Attempt, error) {
	in := &testInput{ID: id}
	in.Body.Type = eventType
	return of(call(ctx, l, "test-integration", l.api.test, in))
}

// PortalLink is create-portal-link. Base is where browsers reach the node, unless portal.url says so.
func (l Local) PortalLink(ctx context.Context, owner map[string]string, base string) (url string, err error) {
	in := &portalLinkInput{base: base}
	in.Body.Owner = owner
	link, err := of(call(ctx, l, "create-portal-link", l.api.createPortalLink, in))
	return link.URL, err
}

// EndPortalVisits is end-portal-visits; it returns how many visits and unopened links there were.
func (l Local) EndPortalVisits(ctx context.Context, owner map[string]string) (int, error) {
	in := &endPortalInput{}
	in.Body.Owner = owner
	out, err := of(call(ctx, l, "end-portal-visits", l.api.endPortalVisits, in))
	return out.Ended, err
}
