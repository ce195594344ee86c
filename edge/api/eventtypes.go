package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/problem"
)

type eventTypeInput struct {
	Name string `path:"name" doc:"The event type, such as invoice.paid."`
}

type putEventTypeInput struct {
	Name string `path:"name" doc:"The event type, such as invoice.paid."`
	Body eventtypes.Type
}

func (a *API) routeEventTypes(r router) {
	handle(r, "event-types", "GET /api/event-types", a.listEventTypes, needs(), "List event types")
	handle(r, "event-type", "GET /api/event-types/{name}", a.getEventType, needs(), "Get an event type")
	handle(r, "put-event-type", "PUT /api/event-types/{name}", a.putEventType, needs(access.Admin), "Create or replace an event type")
	handle(r, "delete-event-type", "DELETE /api/event-types/{name}", a.deleteEventType, needs(access.Admin),
		"Delete an event type, or reset a built-in type to its default")
}

func (a *API) listEventTypes(context.Context, *struct{}) (*body[page[eventtypes.Type]], error) {
	return listed(a.cfg.EventTypes.All(), ""), nil
}

func (a *API) getEventType(_ context.Context, in *eventTypeInput) (*body[eventtypes.Type], error) {
	t, err := a.cfg.EventTypes.Get(in.Name)
	return &body[eventtypes.Type]{t}, noType(err)
}

func (a *API) deleteEventType(ctx context.Context, in *eventTypeInput) (*struct{}, error) {
	err := noType(a.cfg.EventTypes.Delete(ctx, in.Name))
	a.audit(ctx, nil, "event-type.delete", in.Name, "", err)
	return nil, err
}

func (a *API) putEventType(ctx context.Context, in *putEventTypeInput) (_ *body[eventtypes.Type], err error) {
	defer func() { a.audit(ctx, nil, "event-type.put", in.Name, "", err) }()
	if in.Body.Name != "" && in.Body.Name != in.Name {
		return nil, problem.New(problem.FieldInvalid, "the name %.80q in the body does not match %.80q in the path", in.Body.Name, in.Name)
	}
	in.Body.Name = in.Name
	if err := a.cfg.EventTypes.Put(ctx, in.Body); err != nil {
		return nil, err
	}
	t, err := a.cfg.EventTypes.Get(in.Name)
	return &body[eventtypes.Type]{t}, err
}

func noType(err error) error {
	if errors.Is(err, eventtypes.ErrUnknown) {
		return problem.New(problem.EventTypeUnknown, "%v", err)
	}
	return err
}

// KnownType is an event type to offer in a form.
type KnownType struct {
	eventtypes.Type
	Recent bool // the type occurs in recent events that the caller can read
}

// KnownTypes returns the types of recent events, followed by the rest of the catalog. Each group is sorted by
// title. A caller without the scopes for recent-channels gets only the catalog.
func (l Local) KnownTypes(ctx context.Context) []KnownType {
	entries, _ := run(ctx, l, "recent-channels", func(ctx context.Context) ([]journal.Entry, error) { return l.api.recent(ctx, "**", foundAmong) })
	recent := map[string]bool{}
	for _, e := range entries {
		var head struct{ Type string }
		if json.Unmarshal(e.Data, &head) == nil && head.Type != "" {
			recent[head.Type] = true
		}
	}
	var all []KnownType
	for _, t := range l.api.cfg.EventTypes.All() {
		if t.Name == event.WeddingChanged || t.Name == event.RecipientsChanged { // they are not in the log, so no mapping gets them
			continue
		}
		t.Title = cmp.Or(t.Title, eventtypes.TitleOf(t.Name))
		all = append(all, KnownType{t, recent[t.Name]})
		delete(recent, t.Name)
	}
	for name := range recent {
		all = append(all, KnownType{eventtypes.Type{Name: name, Title: eventtypes.TitleOf(name)}, true})
	}
	slices.SortFunc(all, func(a, b KnownType) int {
		if a.Recent != b.Recent {
			return map[bool]int{true: -1, false: 1}[a.Recent]
		}
		return cmp.Or(cmp.Compare(a.Title, b.Title), cmp.Compare(a.Name, b.Name))
	})
	return all
}

// Samples returns the event types that test-integration can send to the vendor, including custom types.
func (l Local) Samples(vendor string) (all []eventtypes.Type) {
	for _, sample := range l.api.describe(vendor).Samples {
		t, err := l.api.cfg.EventTypes.Get(sample.Type)
		if err != nil {
			t.Name = sample.Type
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
func (l Local) OwnTypes() []eventtypes.Type {
	return slices.DeleteFunc(l.api.cfg.EventTypes.All(), func(t eventtypes.Type) bool { return t.BuiltIn || t.Title == "" })
}
