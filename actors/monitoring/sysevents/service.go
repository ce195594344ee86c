// Package sysevents publishes system events about dead letters and erasures, and notifies owners of outages.
package sysevents

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"
	"uuid"

	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/cluster/journal/workqueue"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Notifications for the product's own backend are ordinary events, so mappings decide who receives them.

const (
	// noticesKey is the key in the config bucket that stores the sequence number of the last reported dead letter.
	noticesKey = "notices.dead"
	// failuresEvery is the interval between checks for new dead letters. After a notification, the next check waits
	// for failuresPause instead, so that a thousand dead letters produce only a few events.
	failuresEvery = 5 * time.Second
	failuresPause = time.Minute
	// maxFailures is the number of dead letters that one event lists. Further ones are only counted.
	maxFailures = 20
)

// Service publishes notifications.
type Service struct {
	*deps.Common
	Writer *submit.Writer
	// NotableHealths returns at least the health of every integration that is failing or that the system has paused.
	NotableHealths func(context.Context) []event.Health
	HealthsOf      func(ctx context.Context, ids []string) []event.Health
}

// WatchFailures calls NotifyFailures periodically until ctx is done.
func (s *Service) WatchFailures(ctx context.Context) {
	loop := s.Clock.NewLoop("notices")
	defer loop.End()
	var wait time.Duration
	for active := true; active; active = loop.Poll(ctx, wait) {
		told, err := s.NotifyFailures(ctx)
		if wait = failuresEvery; told {
			wait = failuresPause
		}
		if err != nil && ctx.Err() == nil {
			s.Log.Warn().Err(err).Msg("cannot publish notifications about new dead letters; retrying")
		}
	}
}

// NotifyFailures checks once for new dead letters. If it repeats after a crash, it uses the same event IDs, unless
// there are more dead letters by then.
func (s *Service) NotifyFailures(ctx context.Context) (told bool, err error) {
	config := s.ConfigBucket().Reserved()
	at, err := config.Get(ctx, noticesKey)
	if errors.Is(err, stream.ErrNotFound) { // first run: do not report existing dead letters
		newest, err := s.Journal.NewestDead(ctx)
		if err == nil {
			_, err = config.Create(ctx, noticesKey, strconv.AppendUint(nil, newest, 10))
		}
		return false, err
	}
	if err != nil {
		return false, err
	}
	after, err := strconv.ParseUint(string(at.Data), 10, 64)
	if err != nil {
		return false, fmt.Errorf("%s: %w", noticesKey, err)
	}
	failed, last, err := s.failures(ctx, after)
	if err != nil || last == after {
		return false, err
	}
	for id, f := range failed {
		notice := fmt.Sprintf("failed-%s-%d-%d", id, after, last)
		if _, err := s.Publish(ctx, notice, event.HealthChannel+id, event.DeliveriesFailed, f, s.Now()); err != nil {
			return false, err
		}
	}
	_, err = config.Update(ctx, noticesKey, strconv.AppendUint(nil, last, 10), at.Revision)
	return len(failed) > 0, err
}

// failures returns the dead letters after a sequence number, grouped by integration, and the last sequence number.
// It omits incoming webhooks, and system events, so that a failed notification does not cause another one.
func (s *Service) failures(ctx context.Context, after uint64) (all map[string]*event.Failures, last uint64, err error) {
	all = map[string]*event.Failures{}
	for {
		letters, err := s.Journal.DeadLetters(ctx, workqueue.DeadQuery{After: after})
		if err != nil || len(letters) == 0 {
			return all, after, err
		}
		for _, l := range letters {
			after = l.Seq
			d := &l.Letter.Delivery
			if l.Letter.Incoming != nil || event.CheckNotSystem(d.Channel) != nil {
				continue
			}
			f := all[d.Integration]
			if f == nil {
				f = &event.Failures{Integration: d.Integration, Vendor: d.Vendor}
				all[d.Integration] = f
			}
			if f.Count++; f.Count <= maxFailures {
				f.Deliveries = append(f.Deliveries, event.FailedDelivery{
					ID: d.ID, EventID: d.EventID, Channel: d.Channel, Type: l.Letter.Event.Type, WeddingID: d.WeddingID, Reason: l.Letter.Reason, At: l.Letter.DiedAt,
				})
			}
		}
	}
}

// NotifyErased publishes that a wedding was erased. It does so only if a mapping routes the event, to avoid storing
// the wedding's ID needlessly.
func (s *Service) NotifyErased(ctx context.Context, wedding string) error {
	if wedding == "" || len(s.Registry.Resolve(&event.Event{Channel: event.ErasedChannel, Type: event.WeddingErased})) == 0 {
		return nil
	}
	_, err := s.Publish(ctx, uuid.NewV7().String(), event.ErasedChannel, event.WeddingErased, map[string]string{"id": wedding}, s.Now())
	if errors.Is(err, stream.ErrFull) { // a full log must not stop the rest of the erasure
		s.Log.Error().Err(err).Msg("a wedding was erased, but the log has no room for the notification; repeat the erasure later to send it")
		return nil
	}
	return err
}
