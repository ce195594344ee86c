// Package resend sends stored events outside of routing: replays of dead letters, backfills, messages that a vendor
// later reported as failed, corrections, and deliveries to one chosen integration. It also sends a system its weddings again.
package resend

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/pipeline/profiles"
	"github.com/wedsync/wedsync/actors/planning/compose"
	"github.com/wedsync/wedsync/actors/planning/reminders"
	"github.com/wedsync/wedsync/actors/queue/quota"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Service sends stored events. Its methods may be called concurrently.
type Service struct {
	*deps.Common
	Accounts  *quota.Accounts
	Admission *submit.Admission
	Composer  *compose.Composer
	Writer    *submit.Writer
	Profiles  *profiles.Syncer
	Weddings  *keeper.Service
	Reminders *reminders.Dispatcher
	Corrected prometheus.Counter // corrections that were enqueued
}

// Replay requeues a dead letter under its original delivery ID, encoded with the current mapping.
func (s *Service) Replay(ctx context.Context, seq uint64) (*event.Delivery, error) {
	stored, err := s.Journal.DeadLetter(ctx, seq)
	if err != nil {
		return nil, fmt.Errorf("actors: dead letter %d: %w", seq, err)
	}
	letter := stored.Letter
	entry, ok := s.Registry.Lookup(letter.Delivery.Integration)
	if !ok {
		return nil, fmt.Errorf("%w: %q (the integration of dead letter %d)", routing.ErrUnknown, letter.Delivery.Integration, seq)
	}
	d := letter.Delivery
	d.Replay++
	d.Failed = nil
	d.RoutedAt, d.NotBefore = s.Now().UTC(), time.Time{}
	d.Quiet, d.Critical = nil, true
	d.Urgent, d.Bulk = s.Weddings.Imminent(&d), priority.FromContext(ctx) == priority.Bulk
	switch err := s.rebuild(ctx, entry, &d, letter); {
	case errors.Is(err, submit.ErrSuperseded):
		return &d, s.endSuperseded(ctx, &d, seq)
	case submit.RefusalOf(err) != nil:
		return nil, fmt.Errorf("%w: %q: dead letter %d: %w", submit.ErrPassedOver, entry.Integration.ID, seq, err)
	case errors.Is(err, stream.ErrUnavailable):
		return nil, fmt.Errorf("actors: replay of dead letter %d: %w", seq, err)
	case err != nil:
		return nil, fmt.Errorf("actors: dead letter %d still cannot be encoded: %w", seq, err)
	}
	room, err := s.Writer.Shares.ReserveQueue(ctx, &d)
	defer room.Release(true)
	if err == nil && d.Profile != "" {
		err = s.Profiles.MarkPending(ctx, &d)
	}
	if err == nil {
		err = s.Writer.Enqueue(ctx, &d)
	}
	if err != nil {
		return nil, fmt.Errorf("actors: replay of dead letter %d: %w", seq, err)
	}
	s.Writer.Wake(ctx, d.Integration)
	if err := s.Journal.RemoveDeadLetter(ctx, seq); err != nil {
		return nil, fmt.Errorf("actors: dead letter %d was replayed but could not be removed from the list: %w", seq, err)
	}
	return &d, nil
}

// rebuild checks that the integration may still receive a dead letter, and sets the body of its replay d. It
// returns ErrSuperseded if the recipient has a newer update.
func (s *Service) rebuild(ctx context.Context, entry *registry.Entry, d *event.Delivery, letter *event.DeadLetter) error {
	if d.Profile != "" {
		return submit.AdmitProfile(entry, d)
	}
	d.Unencoded = keeper.IsPersonal(d.Medium()) && len(d.Contents) > 0
	switch {
	case origin.IsNotice(d) && d.Unencoded:
		return s.Composer.Render(ctx, d)
	case origin.IsNotice(d):
		return s.Reminders.Renew(ctx, d)
	}
	ev := letter.Event
	if ev.ID == "" { // the event had expired when the delivery failed
		ev = event.Event{Channel: d.Channel, Type: d.EventType, WeddingID: d.WeddingID}
	} else {
		d.Event = &ev
	}
	ev.Seq, ev.RoutedAgency = letter.EventSeq, d.Agency
	if origin.KindOf(d) == origin.KindCorrection {
		ev = origin.AsCorrection(ev)
	}
	match, err := s.Admission.AdmitTo(entry, d, &ev)
	if err == nil {
		err = s.Composer.Render(ctx, d)
	}
	if err != nil || ev.ID == "" {
		return err
	}
	return s.register(ctx, &ev, keeper.Routed{Match: match, Delivery: d}, keeper.Resend{})
}

// register notifies an event's wedding that the event is sent again. It returns submit.ErrSuperseded if later events replace it.
func (s *Service) register(ctx context.Context, ev *event.Event, r keeper.Routed, how keeper.Resend) error {
	if s.Weddings.Intake().Resend(ctx, ev, r, how) {
		return submit.ErrSuperseded
	}
	return ctx.Err()
}

// endSuperseded records a dead letter as superseded and removes it.
func (s *Service) endSuperseded(ctx context.Context, d *event.Delivery, seq uint64) error {
	r := event.RecordOf(d)
	r.Result = &event.Result{Outcome: event.Skipped, Reason: event.ReasonSuperseded, FinishedAt: s.Now().UTC()}
	err := s.Writer.Record(ctx, r)
	if err == nil {
		err = s.Journal.RemoveDeadLetter(ctx, seq)
	}
	if err != nil {
		return fmt.Errorf("actors: replay of dead letter %d: %w", seq, err)
	}
	s.Writer.Outcomes.WithLabelValues(d.Vendor, string(event.Skipped)).Inc()
	return fmt.Errorf("%w: dead letter %d", submit.ErrSuperseded, seq)
}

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
		return nil, fmt.Errorf("%w: %q: %w", submit.ErrPassedOver, id, err)
	}
	d := routing.NewDelivery(ev, &entry.Integration, origin.UnmappedVars(), s.Now().UTC())
	d.Urgent = s.Weddings.Imminent(d)
	s.Registry.Basis.Set(d, registry.Match{Entry: entry})
	var err error
	if d.Body, err = routing.Encode(registry.Match{Entry: entry}, ev); err != nil {
		return nil, fmt.Errorf("actors: deliver %s to %s: %w", ev.ID, id, err)
	}
	if err := s.register(ctx, ev, keeper.Routed{Match: registry.Match{Entry: entry}, Delivery: d}, keeper.Resend{Force: true}); err != nil {
		return nil, fmt.Errorf("actors: deliver %s to %s: %w", ev.ID, id, err)
	}
	b := s.Writer.NewBatch(ev)
	b.Deliveries = []*event.Delivery{d}
	if err := s.Writer.Commit(ctx, &b); err != nil {
		return nil, fmt.Errorf("actors: deliver %s to %s: %w", ev.ID, id, err)
	}
	return d, nil
}
