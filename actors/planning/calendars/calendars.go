// Package calendars checks the integrations that are an [adapter.Calendar], and erases weddings from them. It starts no goroutines.
package calendars

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/gcal"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/planning/records"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

const (
	// checkEvery is far below the six months after which Google expires an unused refresh token, because the check also
	// notices a revocation.
	checkEvery   = 24 * time.Hour
	checkTimeout = 30 * time.Second
)

// Service serves all calendars. Its methods may be called concurrently.
type Service struct {
	*keeper.Service
	Do contract.Doer
	// Deliver sends an event from the log to one integration.
	Deliver func(ctx context.Context, id string, ev *event.Event) (*event.Delivery, error)
}

// callable returns an integration's connection if that is a calendar and is not disabled or misconfigured.
func (s *Service) callable(id string) (contract.Calendar, bool) {
	entry, ok := s.Registry.Lookup(id)
	if !ok || entry.Integration.Disabled {
		return nil, false
	}
	conn, _ := entry.Callable()
	calendar, ok := conn.(contract.Calendar)
	return calendar, ok
}

// Erase queues the removal of a couple's entries from each calendar that has had them. keys are those of their stored weddings, which
// must still exist. The deliveries name no wedding, so they outlast the erasure.
func (s *Service) Erase(ctx context.Context, keys []string) error {
	entries, err := s.Index.FindCurrent(ctx, wedding.Query{AllPrivate: true, Match: func(e *wedding.Entry) bool {
		return slices.Contains(keys, facts.PublicID(e.Key))
	}})
	for _, e := range entries {
		w, _ := s.At(ctx, e.Key) // a damaged wedding must not prevent its own erasure
		for i := 0; w != nil && i < len(w.Recipients); i++ {
			err = errors.Join(err, s.remove(ctx, w.Recipients[i].Integration, records.PublicKeys(w)))
		}
	}
	return err
}

func (s *Service) remove(ctx context.Context, id string, keys []string) error {
	calendar, ok := s.callable(id)
	if !ok {
		return nil
	}
	now := s.Now().UTC()
	ev := &event.Event{
		V: event.Version, ID: rand.Text(), Channel: event.CalendarsChannel, Type: gcal.TypeErased,
		Source: event.SystemSource, OccurredAt: now, AcceptedAt: now,
	}
	var err error
	if ev.Payload, err = calendar.EncodeWedding(keys, nil); err != nil {
		return err
	}
	at, err := s.Journal.Append(ctx, ev)
	if ev.Seq = at.Seq; err == nil {
		_, err = s.Deliver(ctx, id, ev)
	}
	return err
}

// Watch checks every calendar now and then once a day, until ctx is done. A check uses the refresh token, which keeps it alive.
// It pauses a calendar that its owner must connect again, which notifies her and raises an incident.
func (s *Service) Watch(ctx context.Context) {
	loop := s.Clock.NewLoop("calendars")
	defer loop.End()
	for active := true; active; active = loop.Poll(ctx, checkEvery) {
		for _, id := range s.Registry.Calendars() {
			if err := s.check(ctx, id); err != nil && ctx.Err() == nil {
				s.Log.Warn().Err(err).Str("integration", id).Msg("cannot check the calendar; retrying tomorrow")
			}
		}
	}
}

func (s *Service) check(ctx context.Context, id string) error {
	calendar, ok := s.callable(id)
	if !ok || ctx.Err() != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	call, err := calendar.Probe(s.Now())
	if err != nil {
		return err
	}
	answer := calendar.Exchange(ctx, call, s.Now(), s.Do)
	v := calendar.Classify(nil, answer)
	pause := event.Pause{Reason: v.Reason + ": " + v.Detail, By: event.PausedBySystem}
	entry, ok := s.Registry.Lookup(id)
	switch {
	case v.Kind == contract.KindDelivered:
		return s.Registry.ResumeBySystem(ctx, id)
	case !pause.NeedsConsent():
		return errors.Join(errors.New(pause.Reason), answer.Err)
	case !ok || entry.Integration.Paused.NeedsConsent():
		return nil
	}
	return s.Registry.Pause(ctx, id, pause)
}
