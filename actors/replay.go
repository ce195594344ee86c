package actors

import (
	"context"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
)

// Replay requeues a dead letter under its original delivery ID. The delivery goes through its usual lane, circuit
// breaker and rate limits. The event is encoded again with the current mapping, so that fixes take effect. If no
// mapping matches any more, the event is encoded unchanged.
//
// Replay returns journal.ErrNotFound if the dead letter does not exist. It keeps the dead letter and returns an
// error if the integration is gone (ErrUnknown), has a different owner (ErrPassedOver) or still cannot encode the
// event. If the recipient has a newer update on the same subject, Replay records the delivery as superseded and
// returns it with ErrSuperseded.
// newer of the same thing, it ends the delivery as superseded, and returns it with ErrSuperseded.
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
	d.Quiet, d.Critical = nil, true                 // a replay is sent immediately, even in quiet hours
	if letter.Event.ID != "" && len(d.Digest) < 2 { // a digest keeps its body, which covers more than this one event
		letter.Event.Seq = letter.EventSeq
		match := s.match(entry, d.Recipient, &letter.Event)
		if of := s.cfg.Registry.NotFor(&letter.Event, &entry.Integration, match.Vars); of != "" {
			return nil, fmt.Errorf("%w: %q: %s: dead letter %d belongs to %s", ErrPassedOver, entry.Integration.ID, event.ReasonOther, seq, of)
		}
		told, err := s.supersededBetween(ctx, &letter.Event, &d, letter.EventSeq, endOfLog)
		if err != nil {
			return nil, fmt.Errorf("actors: replay of dead letter %d: %w", seq, err)
		}
		if told {
			return &d, s.endSuperseded(ctx, &d, seq)
		}
		if d.Body, err = routing.Encode(match, &letter.Event); err != nil {
			return nil, fmt.Errorf("actors: dead letter %d still cannot be encoded: %w", seq, err)
		}
	}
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

// match returns the match of an event for an integration and recipient. If no mapping routes the event there, it
// returns a match without a mapping.
func (s *System) match(entry *registry.Entry, recipient string, ev *event.Event) registry.Match {
	for _, m := range s.cfg.Registry.Resolve(ev) {
		if m.Entry.Integration.ID == entry.Integration.ID && m.Recipient == recipient {
			return m
		}
	}
	return registry.Match{Entry: entry}
}
