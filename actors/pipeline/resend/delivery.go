package resend

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal/logops"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Resent is the result of sending one delivery again.
type Resent struct {
	Delivery string `json:"delivery,omitempty" doc:"The id of the new delivery. Omitted if the system gets the wedding's current state in place of an update or a correction."`
}

// ResendDelivery sends a finished delivery again. It needs only the IDs, the channel and the integration of d.
func (s *Service) ResendDelivery(ctx context.Context, d *event.Delivery) (Resent, error) {
	entry, err := s.admit(ctx, d.Integration, false)
	if err != nil {
		return Resent{}, err
	}
	if strings.HasPrefix(d.Channel, event.RemindersChannel) || d.EventID == correctionEventID(d.ID) {
		return Resent{}, s.resendUpdate(ctx, entry, d.WeddingID)
	}
	found, err := logops.FindEvent(ctx, s.Journal, d.EventID, d.Channel)
	if errors.Is(err, stream.ErrNotFound) {
		return Resent{}, &ImpossibleError{"the log no longer has the event; send the system its weddings again instead"}
	} else if err != nil {
		return Resent{}, err
	}
	return s.resendEvent(ctx, entry, found[len(found)-1])
}

// resendUpdate sends a wedding's current state in place of a delivery that the wedding itself has caused.
func (s *Service) resendUpdate(ctx context.Context, entry *registry.Entry, weddingID string) error {
	if e := s.Weddings.Index.Lookup(weddingID); e != nil {
		if queued, err := s.resendWedding(ctx, entry, e.Key, false); queued || err != nil {
			return err
		}
	}
	return &ImpossibleError{"the wedding is over, or the integration may no longer receive it"}
}

// resendEvent is a backfill of one event.
func (s *Service) resendEvent(ctx context.Context, entry *registry.Entry, ev *event.Event) (Resent, error) {
	f := &backfill{Run: newRunID(), service: s, entry: entry, counts: map[BackfillCount]int{}, part: &BackfillPart{}}
	f.resend(ctx, ev)
	if err := f.store(ctx); err != nil {
		return Resent{}, fmt.Errorf("actors: send %s to %s again: %w", ev.ID, entry.Integration.ID, err)
	}
	switch {
	case f.part.Sent > 0:
		return Resent{Delivery: f.batches[0].Deliveries[0].ID}, nil
	case f.part.Superseded > 0:
		return Resent{}, &ImpossibleError{"newer values have replaced everything in the event; send the system its weddings again instead"}
	case f.part.Dead > 0:
		return Resent{}, &ImpossibleError{"the event cannot be encoded with the current mappings and settings; its dead letter has the reason"}
	}
	return Resent{}, &ImpossibleError{"the integration may no longer receive the event; check its mappings, and whether its owner still works on the wedding"}
}
