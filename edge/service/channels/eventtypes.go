package channels

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/eventlog"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
)

type eventTypeInput struct {
	Name string `path:"name" doc:"The event type, such as invoice.paid."`
}

type putEventTypeInput struct {
	Name string `path:"name" doc:"The event type, such as invoice.paid."`
	Body eventtypes.Type
}

func (svc *Service) listEventTypes(ctx context.Context, _ *op.None) (*op.Page[eventtypes.Type], error) {
	hidden := func(t eventtypes.Type) bool { return t.Internal && !visible.InternalTypes(ctx) }
	return op.Listed(slices.DeleteFunc(svc.cfg.EventTypes.All(), hidden), ""), nil
}

func (svc *Service) getEventType(ctx context.Context, in *eventTypeInput) (*eventtypes.Type, error) {
	t, err := svc.cfg.EventTypes.Get(in.Name)
	if t.Internal && !visible.InternalTypes(ctx) {
		return nil, noType(fmt.Errorf("%w: %.80q", eventtypes.ErrUnknown, in.Name))
	}
	return &t, noType(err)
}

func (svc *Service) deleteEventType(ctx context.Context, in *eventTypeInput) error {
	err := noType(svc.cfg.EventTypes.Delete(ctx, in.Name))
	svc.cfg.Audit.Record(ctx, nil, "event-type.delete", in.Name, "", err)
	return err
}

func (svc *Service) putEventType(ctx context.Context, in *putEventTypeInput) (_ *eventtypes.Type, err error) {
	defer svc.cfg.Audit.Finish(ctx, "event-type.put", in.Name, "", &err)
	if in.Body.Name != "" && in.Body.Name != in.Name {
		return nil, problem.New(problem.FieldInvalid, "the name %.80q in the body does not match %.80q in the path", in.Body.Name, in.Name)
	}
	in.Body.Name = in.Name
	if err := svc.cfg.EventTypes.Put(ctx, in.Body); err != nil {
		return nil, err
	}
	t, err := svc.cfg.EventTypes.Get(in.Name)
	return &t, err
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
// title. A caller without the scope channels:read gets only the catalog.
func (svc *Service) KnownTypes(ctx context.Context) []KnownType {
	entries, _ := op.Run(ctx, svc.cfg.Audit, "recent-channels", op.Needs(access.ChannelsRead), func(ctx context.Context) ([]eventlog.Entry, error) { return svc.Recent(ctx, "**", foundAmong) })
	recent := map[string]bool{}
	for _, e := range entries {
		var head struct{ Type string }
		if json.Unmarshal(e.Data, &head) == nil && head.Type != "" {
			recent[head.Type] = true
		}
	}
	var all []KnownType
	for _, t := range svc.cfg.EventTypes.All() {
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

// OwnTitle returns the title of a custom event type, or "" for a built-in, internal or unknown type.
func (svc *Service) OwnTitle(eventType string) string {
	t, err := svc.cfg.EventTypes.Get(eventType)
	if err != nil || t.BuiltIn || t.Internal {
		return ""
	}
	return t.Title
}

// OfferedTypes returns the custom event types that suppliers and couples can choose.
func (svc *Service) OfferedTypes() []eventtypes.Type {
	return slices.DeleteFunc(svc.cfg.EventTypes.All(), func(t eventtypes.Type) bool { return !svc.cfg.EventTypes.Wording(t.Name).Offered() })
}
