package actors

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/origin"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Replay requeues a dead letter under its original delivery ID. The delivery goes through its usual lane, circuit
// breaker and rate limits. The event is encoded again with the current mapping, so that fixes take effect.
//
// Replay returns journal.ErrNotFound if the dead letter does not exist. It keeps the dead letter and returns an
// error if the integration is gone (ErrUnknown), if routing would no longer send the event to the integration and
// recipient (ErrPassedOver), or if the event still cannot be encoded. Client profiles and deliveries from
// [System.Deliver] need no mapping. If the recipient has a newer update on the same subject, Replay records the
// delivery as superseded and returns it with ErrSuperseded.
func (s *System) Replay(ctx context.Context, seq uint64) (*event.Delivery, error) {
	stored, err := s.cfg.Journal.DeadLetter(ctx, seq)
	if err != nil {
		return nil, fmt.Errorf("actors: dead letter %d: %w", seq, err)
	}
	letter := stored.Letter
	entry, ok := s.cfg.Registry.Lookup(letter.Delivery.Integration)
	if !ok {
		return nil, fmt.Errorf("%w: %q (the integration of dead letter %d)", ErrUnknown, letter.Delivery.Integration, seq)
	}
	d := letter.Delivery
	d.Replay++
	d.Failed = nil
	d.RoutedAt, d.NotBefore = s.cfg.Now().UTC(), time.Time{}
	d.Quiet, d.Critical = nil, true // a replay is sent immediately, even in quiet hours
	switch err := s.rebuild(ctx, entry, &d, letter); {
	case errors.Is(err, ErrSuperseded):
		return &d, s.endSuperseded(ctx, &d, seq)
	case refusalOf(err) != nil:
		return nil, fmt.Errorf("%w: %q: dead letter %d: %w", ErrPassedOver, entry.Integration.ID, seq, err)
	case errors.Is(err, journal.ErrUnavailable):
		return nil, fmt.Errorf("actors: replay of dead letter %d: %w", seq, err)
	case err != nil:
		return nil, fmt.Errorf("actors: dead letter %d still cannot be encoded: %w", seq, err)
	}
	room, err := s.reserveQueue(ctx, &d)
	if err != nil {
		return nil, fmt.Errorf("actors: replay of dead letter %d: %w", seq, err)
	}
	defer room.release(true)
	if d.Profile != "" {
		if err := s.markProfilePending(ctx, &d); err != nil {
			return nil, fmt.Errorf("actors: replay of dead letter %d: %w", seq, err)
		}
	}
	if err := s.cfg.Journal.Enqueue(ctx, &d); err != nil {
		return nil, fmt.Errorf("actors: replay of dead letter %d: %w", seq, err)
	}
	s.cameFirst(ctx, d.Integration)
	if err := s.cfg.Journal.RemoveDeadLetter(ctx, seq); err != nil {
		return nil, fmt.Errorf("actors: dead letter %d was replayed but could not be removed from the list: %w", seq, err)
	}
	return &d, nil
}

// rebuild checks that the integration may still receive a dead letter, and sets the body of its replay d. It
// returns ErrSuperseded if the recipient has a newer update.
func (s *System) rebuild(ctx context.Context, entry *registry.Entry, d *event.Delivery, letter *event.DeadLetter) error {
	if d.Profile != "" { // a profile has no event, and its variables are the owner that it was synced for
		for name, was := range d.Vars {
			if own := entry.Integration.Owner[name]; own != "" && own != was {
				return &origin.RefusalError{Reason: event.ReasonOther, Detail: "the profile was synced for a different owner"}
			}
		}
		return nil
	}
	ev := letter.Event
	if ev.ID == "" { // the event had expired when the delivery failed
		ev = event.Event{Channel: d.Channel, Type: d.EventType, WeddingID: d.WeddingID}
	}
	ev.Seq = letter.EventSeq
	body, err := s.encodeStored(ctx, entry, d, &ev)
	if refusalOf(err) == nil && ev.ID != "" && len(d.Digest) < 2 {
		newer, err := s.supersededBetween(ctx, &ev, d, ev.Seq, endOfLog)
		if err != nil {
			return err
		}
		if newer {
			return ErrSuperseded
		}
	}
	d.Body = body
	return err
}

// endSuperseded records a dead letter as superseded and removes it.
func (s *System) endSuperseded(ctx context.Context, d *event.Delivery, seq uint64) error {
	r := event.RecordOf(d)
	r.Result = &event.Result{Outcome: event.Skipped, Reason: event.ReasonSuperseded, FinishedAt: s.cfg.Now().UTC()}
	err := s.record(ctx, r)
	if err == nil {
		err = s.cfg.Journal.RemoveDeadLetter(ctx, seq)
	}
	if err != nil {
		return fmt.Errorf("actors: replay of dead letter %d: %w", seq, err)
	}
	s.metrics.deliveries.WithLabelValues(d.Vendor, string(event.Skipped)).Inc()
	return fmt.Errorf("%w: dead letter %d", ErrSuperseded, seq)
}
