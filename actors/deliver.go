package actors

import (
	"context"
	"errors"
	"fmt"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
)

// Deliver puts an event of the log before one integration, whatever the mappings say, and returns the
// delivery once that is durable. It is made like any other: in its channel's order, signed, retried and
// recorded; and once, also where a mapping leads there too. It fails with ErrUnknown, with
// ErrPassedOver (disabled, or the event came of that integration or is of another owner), or with what the adapter has against
// the event, such as adapter.ErrUnsupported.
func (s *System) Deliver(ctx context.Context, id string, ev *event.Event) (*event.Delivery, error) {
	if ev.Seq == 0 {
		return nil, errors.New("actors: deliver: the event has no sequence number; append it to the log first")
	}
	entry, ok := s.cfg.Registry.Lookup(id)
	if !ok {
		return nil, fmt.Errorf("%w: %q", ErrUnknown, id)
	}
	if reason := s.router.PassOver(registry.Match{Entry: entry}, ev); reason != "" {
		return nil, fmt.Errorf("%w: %q: %s", ErrPassedOver, id, reason)
	}
	d := routing.NewDelivery(ev, &entry.Integration, nil, s.cfg.Now().UTC())
	var err error
	if d.Body, err = routing.Encode(registry.Match{Entry: entry}, ev); err != nil {
		return nil, fmt.Errorf("actors: deliver %s to %s: %w", ev.ID, id, err)
	}
	p := plan{sys: s, event: ev, deliveries: []*event.Delivery{d}, ordered: true} // whoever asks for it wants this very event
	if err := p.commit(ctx); err != nil {
		return nil, fmt.Errorf("actors: deliver %s to %s: %w", ev.ID, id, err)
	}
	s.cameFirst(ctx, id)
	return d, nil
}
