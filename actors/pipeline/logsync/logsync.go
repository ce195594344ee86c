// Package logsync carries out [core.Sync], the effect by which the delivery core uses the log.
// Its only goroutine is the one that runs [Recorder.Run].
package logsync

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/tracing"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/pipeline/profiles"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/cluster/journal/logops"
	"github.com/wedsync/wedsync/cluster/journal/workqueue"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Services are the dependencies that all Logs of a node share.
type Services struct {
	*submit.Writer
	Recorder *Recorder
	Profiles *profiles.Syncer
	Parked   prometheus.Counter // deliveries that were stored instead of entering their lanes
	Retried  prometheus.Counter // writes that the log refused
	// StableIDs makes the log deduplicate a stored delivery against one that Journal.Enqueue wrote.
	StableIDs bool
}

// Log is one integration's part of the log. Only one of its methods may run at a time.
type Log struct {
	*Services
	integration string
	queue       *workqueue.Queue
	persist     logops.RetryFunc
	fullLog     zerolog.Logger // sampled, because the Inbox retries often
}

// Open returns the Log of an integration. persist must write only while the caller's lease is valid.
func (s *Services) Open(integration string, persist logops.RetryFunc) *Log {
	return &Log{
		Services: s, integration: integration, queue: s.Journal.Work.Queue(integration), persist: persist,
		fullLog: s.Log.With().Str("integration", integration).Logger().Sample(&zerolog.BurstSampler{Burst: 1, Period: 5 * time.Second}),
	}
}

// Sync carries out a core.Sync. It fails only if ctx is done or the shard is lost.
func (l *Log) Sync(ctx context.Context, op core.Sync) (result core.Synced, err error) {
	step := func(needed bool, what string, do func(context.Context) error) {
		if needed && err == nil {
			err = l.persist(ctx, what, do)
		}
	}
	err = l.record(ctx, op.Results, readsQueue(op))
	step(len(op.Remove) > 0, "removing finished deliveries", func(ctx context.Context) error {
		return l.queue.Remove(ctx, op.RemoveBelow, op.Remove)
	})
	step(op.Durable, "syncing the work queue", l.queue.SyncRemovals)
	step(op.Retries != nil, "saving the retry state", func(ctx context.Context) error { return l.saveRetries(ctx, op.Retries) })
	step(op.Look, "listing held deliveries", func(ctx context.Context) (err error) {
		result.Scheduled, err = l.queue.ScheduledLanes(ctx)
		return err
	})
	if len(op.Store) > 0 && err == nil {
		result.Stored, err = l.Store(ctx, op.Store)
	}
	step(len(op.Fetch) > 0, "fetching pending deliveries", func(ctx context.Context) (err error) {
		result.Fetched, err = l.queue.Fetch(ctx, op.Fetch)
		return err
	})
	step(op.Read, "reading pending deliveries", func(ctx context.Context) error {
		page, err := l.queue.ReadAppended(ctx, op.After, op.Limit, l.appended(op.Store, result.Stored))
		result.Page = core.Page{Cursor: page.Cursor, More: page.More, Total: page.Total}
		for _, e := range page.Entries {
			result.Page.Entries = append(result.Page.Entries, core.Entry{Position: e.Seq, Delivery: e.Delivery})
		}
		return err
	})
	step(op.Scan, "scanning pending deliveries", func(ctx context.Context) error {
		entries, err := l.queue.Peek(ctx, op.ScanAfter, scanPage)
		result.Scan.Entries = collect.Map(entries, func(e event.QueueEntry) core.Sighting { return core.Sight(e.Seq, e.Delivery) })
		result.Scan.More = len(entries) == scanPage
		return err
	})
	return result, err
}

// scanPage is the number of queue entries that one Sync scans.
const scanPage = 256

// StartRecording carries out the most common core.Sync, which only records deliveries, without blocking a goroutine.
// It calls done when they are recorded. If it returns false, it has done nothing, and the caller must use Sync.
func (l *Log) StartRecording(ctx context.Context, op core.Sync, done func()) bool {
	writes := len(op.Remove)+len(op.Store) > 0 || op.Durable || op.Retries != nil
	reads := op.Look || readsQueue(op)
	if len(op.Results) == 0 || writes || reads {
		return false
	}
	if slices.ContainsFunc(op.Results, isProfile) || slices.ContainsFunc(op.Results, skipsFacts) {
		return false
	}
	return l.Recorder.start(ctx, recordsOf(op.Results), done)
}

func readsQueue(op core.Sync) bool { return op.Read || op.Scan || len(op.Fetch) > 0 }

func isProfile(r core.Result) bool { return r.Delivery.Profile != "" }

// skipsFacts reports whether a delivery with facts was skipped for a reason that its wedding does not know yet.
func skipsFacts(r core.Result) bool {
	result := r.Record.Result
	reported := result.Reason == event.ReasonSuperseded || result.Reason == event.ReasonDigested
	return len(r.Delivery.Contents) > 0 && result.Outcome == event.Skipped && !reported
}

func recordsOf(results []core.Result) []*event.DeliveryRecord {
	return collect.Map(results, func(r core.Result) *event.DeliveryRecord { return r.Record })
}

// record writes the records of finished deliveries, and then the outcomes of the client profiles among them.
func (l *Log) record(ctx context.Context, results []core.Result, urgent bool) error {
	if err := l.Recorder.Record(ctx, recordsOf(results), urgent); err != nil {
		return err
	}
	for _, r := range collect.Filter(results, skipsFacts) {
		if err := l.persist(ctx, "reporting a skipped delivery", func(ctx context.Context) error {
			return l.Weddings.Reporter().Failed(ctx, r.Delivery, event.Skipped, r.Record.Result.Reason)
		}); err != nil {
			return err
		}
	}
	return eachLane(collect.Filter(results, isProfile), func(r core.Result) string { return r.Delivery.Lane() }, func(lane []core.Result) error {
		for _, r := range lane {
			full, err := l.unlessFull(ctx, "saving the outcome of a profile", func(ctx context.Context) error {
				return l.Profiles.Finish(ctx, r.Delivery, r.Record.Result, r.Profile)
			})
			if err != nil {
				return err
			}
			if full { // waiting for room would stop all of the integration's deliveries
				l.Log.Error().Str("integration", l.integration).Str("delivery_id", r.Delivery.ID).
					Msg("the log has no room for the outcome of a client profile; its sync will keep showing it as pending")
			}
		}
		return nil
	})
}

// concurrentLanes is the number of lanes of one integration that are written concurrently.
const concurrentLanes = 32

// eachLane groups items by lane, keeping their order, and calls do concurrently for the groups.
func eachLane[T any](items []T, laneOf func(T) string, do func([]T) error) error {
	if len(items) == 0 {
		return nil
	}
	lanes := map[string][]T{}
	for _, item := range items {
		key := laneOf(item)
		lanes[key] = append(lanes[key], item)
	}
	var all errgroup.Group
	all.SetLimit(concurrentLanes)
	for _, lane := range lanes {
		all.Go(func() error { return do(lane) })
	}
	return all.Wait()
}

// retriesPrefix, followed by an integration's ID, is the key of its retry state in the "seen" bucket.
const retriesPrefix = "retries."

// Retries returns the integration's saved retry state.
func (l *Log) Retries(ctx context.Context) (saved core.Retries, err error) {
	err = l.persist(ctx, "reading the retry state", func(ctx context.Context) error {
		v, err := l.Seen().Get(ctx, retriesPrefix+l.integration)
		if errors.Is(err, stream.ErrNotFound) {
			return nil
		}
		if err == nil && json.Unmarshal(v.Data, &saved) != nil {
			l.Log.Warn().Str("integration", l.integration).Msg("cannot decode the saved retry state; retrying the pending deliveries now")
		}
		return err
	})
	return saved, err
}

func (l *Log) saveRetries(ctx context.Context, r *core.Retries) (err error) {
	if r.Throttled.IsZero() && len(r.Deliveries) == 0 {
		err = l.Seen().Delete(ctx, retriesPrefix+l.integration)
	} else {
		err = logops.PutJSON(ctx, l.Seen(), retriesPrefix+l.integration, r)
	}
	if err != nil && ctx.Err() == nil && !errors.Is(err, stream.ErrUnavailable) { // deliveries must go on
		l.Log.Warn().Err(err).Str("integration", l.integration).Msg("cannot save the retry state; a restart would retry the pending deliveries early")
		return nil
	}
	return err
}

// DeadLetter stores a dead letter, together with its event so that it can be replayed later.
func (s *Services) DeadLetter(ctx context.Context, letter *event.DeadLetter) error {
	if letter.Event.ID == "" && letter.Delivery.Profile == "" {
		ev, err := s.Journal.EventAt(ctx, letter.EventSeq)
		switch {
		case errors.Is(err, stream.ErrNotFound):
			s.Log.Warn().Str("event_id", letter.Delivery.EventID).EmbedObject(tracing.Log(letter.Delivery.TraceParent)).
				Msg("the event is no longer in the log; a replay of its dead letter will use the original request body")
		case err != nil:
			return err
		default:
			letter.Event = *ev
		}
	}
	return s.AddDeadLetter(ctx, letter)
}
