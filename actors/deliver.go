package actors

import (
	"context"
	"errors"
	"fmt"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/origin"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
)

// Deliver sends an event from the log to one integration, regardless of the mappings. It returns the delivery once
// it is durable. Like any other delivery, it is ordered within its channel, signed, retried and recorded. If a
// mapping also routes the event there, the two deliveries are deduplicated (but see Config.Direct).
//
// Deliver returns ErrUnknown if the integration does not exist. It returns ErrPassedOver if the integration is
// disabled, is the source of the event or has a different owner. It can also return an error from the adapter,
// such as adapter.ErrUnsupported.
func (s *System) Deliver(ctx context.Context, id string, ev *event.Event) (*event.Delivery, error) {
	if ev.Seq == 0 {
		return nil, errors.New("actors: deliver: the event has no sequence number; append it to the log first")
	}
	entry, ok := s.cfg.Registry.Lookup(id)
	if !ok {
		return nil, fmt.Errorf("%w: %q", ErrUnknown, id)
	}
	if _, err := s.admit(entry, ev, true); err != nil {
		return nil, fmt.Errorf("%w: %q: %w", ErrPassedOver, id, err)
	}
	d := routing.NewDelivery(ev, &entry.Integration, origin.UnmappedVars(), s.cfg.Now().UTC())
	var err error
	if d.Body, err = routing.Encode(registry.Match{Entry: entry}, ev); err != nil {
		return nil, fmt.Errorf("actors: deliver %s to %s: %w", ev.ID, id, err)
	}
	p := plan{sys: s, event: ev, deliveries: []*event.Delivery{d}, ordered: true} // the caller asked for this event, so it is never superseded
	if err := p.commit(ctx); err != nil {
		return nil, fmt.Errorf("actors: deliver %s to %s: %w", ev.ID, id, err)
	}
	s.cameFirst(ctx, id)
	return d, nil
}
