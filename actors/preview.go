package actors

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/routing"
)

// Preview returns the delivery that the event would produce for an integration; see [routing.Router.Preview].
func (s *System) Preview(ev *event.Event, id string) (routing.Preview, error) {
	ctx, cancel := context.WithTimeout(context.Background(), s.cfg.Timeout)
	defer cancel()
	return s.router.Preview(ctx, s.weddings.Previewer().Event(ev, id), id)
}

// Compare returns how a changed mapping would affect the deliveries of events; see [routing.Router.Compare].
func (s *System) Compare(ctx context.Context, m event.Mapping, events []*event.Event) (routing.Comparison, error) {
	return s.router.Compare(ctx, m, events)
}
