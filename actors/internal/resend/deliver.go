package resend

import (
	"context"
	"errors"
	"fmt"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/admission"
	"github.com/wedsync/wedsync/actors/internal/origin"
	"github.com/wedsync/wedsync/actors/internal/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
)

// Deliver sends a stored event to one integration, regardless of the mappings and of newer updates.
func (s *Service) Deliver(ctx context.Context, id string, ev *event.Event) (*event.Delivery, error) {
	if ev.Seq == 0 {
		return nil, errors.New("actors: deliver: the event has no sequence number; append it to the log first")
	}
	entry, ok := s.Registry.Lookup(id)
	if !ok {
		return nil, fmt.Errorf("%w: %q", routing.ErrUnknown, id)
	}
	if _, err := s.Admission.Admit(entry, ev, true); err != nil {
		return nil, fmt.Errorf("%w: %q: %w", admission.ErrPassedOver, id, err)
	}
	d := routing.NewDelivery(ev, &entry.Integration, origin.UnmappedVars(), s.Now().UTC())
	var err error
	if d.Body, err = routing.Encode(registry.Match{Entry: entry}, ev); err != nil {
		return nil, fmt.Errorf("actors: deliver %s to %s: %w", ev.ID, id, err)
	}
	s.Weddings.Resend(ctx, ev, weddings.Routed{Match: registry.Match{Entry: entry}, Delivery: d}, weddings.Resend{Force: true})
	b := s.Writer.NewBatch(ev)
	b.Deliveries = []*event.Delivery{d}
	if err := s.Writer.Commit(ctx, &b); err != nil {
		return nil, fmt.Errorf("actors: deliver %s to %s: %w", ev.ID, id, err)
	}
	return d, nil
}
