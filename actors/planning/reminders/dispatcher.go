// Package reminders wakes the weddings that are due, and sends their notices: reminders and updates to participants, and events
// for the planner.
//
// The timers are the Due fields of the weddings' index entries, so they need no storage of their own. Each node wakes
// the weddings on the shards that it owns. A notice stays in its wedding until it has been sent, and its IDs
// derive from the notice, so the log discards most repeats after a crash.
//
// [Dispatcher.Run] starts one goroutine for each wedding that it is visiting, and one that follows the configuration.
// It waits for them.
package reminders

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/planning/compose"
	"github.com/wedsync/wedsync/actors/queue/quota"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Loop names the loop of [Dispatcher.Run].
const Loop = "reminders"

const (
	// pollEvery is how often the earliest timers are compared with the clock.
	pollEvery = 100 * time.Millisecond
	// scheduledPerPoll is the pace at which weddings get their first timer after reminders have been turned on, or compare
	// their participants again after the ways to reach them have changed.
	scheduledPerPoll = 5
	// earlyPerPoll is the pace at which weddings are visited before they are due; see wedding.Entry.Early.
	earlyPerPoll = 1
	// concurrency is the number of weddings that a node visits at a time.
	concurrency  = 16
	visitTimeout = time.Minute
)

// Config holds the dependencies of a Dispatcher.
type Config struct {
	*deps.Common
	Weddings *keeper.Service
	Composer *compose.Composer
	Writer   *submit.Writer
	Accounts *quota.Accounts
	Metrics  prometheus.Registerer
	HasLease func(shard int) bool // reports whether this node has a shard's lease
	Busy     func() bool          // reports whether the node's window has little room
	// Publish appends an event from outside.
	Publish func(context.Context, *event.Event) (stream.Ack, error)
}

// Dispatcher sends the notices of weddings. Its methods may be called concurrently.
type Dispatcher struct {
	Config
	schedule *schedule
	metrics  metrics

	// agreed has the comparison of each wedding that has agreed with the configuration since the last search began, by its key. It is
	// nil before the first search.
	agreed atomic.Pointer[sync.Map]
}

// New returns a Dispatcher. It must be called before the index of weddings is loaded.
func New(cfg Config) *Dispatcher {
	d := &Dispatcher{Config: cfg, metrics: newMetrics(cfg.Metrics)}
	d.schedule = newSchedule(cfg.Journal.Shards(), cfg.Journal.ShardOf, cfg.Weddings.Index.At, d.needsScheduling, cfg.Now)
	cfg.Weddings.Index.Changed = d.schedule.changed
	return d
}

// needsScheduling reports whether an upcoming wedding was last changed while reminders were off, or is outdated.
func (d *Dispatcher) needsScheduling(e *wedding.Entry) bool {
	lacksReminders := d.Weddings.Reminds(e.Agency) && !e.Planned
	hasParticipants := e.Private == "" && len(e.Owners) > 0
	if lacksReminders && hasParticipants && d.upcoming(e) {
		return true
	}
	return d.outdated(e)
}

// Run visits the weddings that are due, until ctx is done.
func (d *Dispatcher) Run(ctx context.Context) {
	loop := d.Clock.NewLoop(d.LoopName(Loop))
	defer loop.End()
	loop.Due = func() time.Time { return d.schedule.next(d.HasLease) }
	if d.Weddings.Suppressions.Await(ctx) != nil { // no reminder may go to an address that has opted out
		return
	}
	visits, ctx := job.WithContext(ctx)
	defer visits.Stop()
	ways := d.Clock.NewLoop(d.LoopName("following the ways to reach people"))
	visits.Go(func() error {
		defer ways.End()
		d.followWays(ctx, ways)
		return nil
	})
	finished, running, plans, early := make(chan struct{}, concurrency), 0, 0, 0
	for {
		switch received, active := loop.Wait(ctx, pollEvery, finished); {
		case !active:
			return
		case received == finished:
			running--
		default:
			plans, early = scheduledPerPoll, earlyPerPoll
			d.schedule.resume(d.Clock.Now())
		}
		for ; running < concurrency; running++ {
			e := d.schedule.takeDue(d.HasLease, d.Now())
			if e == nil && plans > 0 {
				plans--
				e = d.schedule.takeUnscheduled(d.HasLease)
			}
			if e == nil && early > 0 && d.hasRoom() {
				early--
				e = d.schedule.takeEarly(d.HasLease)
			}
			if e == nil {
				break
			}
			end := d.Clock.Begin("sending a wedding's notices")
			visits.Go(func() error {
				defer end()
				d.handle(ctx, e)
				finished <- struct{}{}
				return nil
			})
		}
	}
}

// hasRoom reports whether weddings may be visited early. With a manual clock, the machine's load must make no difference.
func (d *Dispatcher) hasRoom() bool { return d.Clock.Manual() || !d.Busy() }

// handle visits a wedding that was taken from the schedule, and returns it there.
func (d *Dispatcher) handle(ctx context.Context, e *wedding.Entry) {
	limited, cancel := context.WithTimeout(priority.NewContext(ctx, classOf(e, d.Now())), visitTimeout)
	defer cancel()
	err := job.Try(ctx, func() error { // a panic delays only this wedding
		switch err := d.visit(limited, e.Key); {
		case errors.Is(err, keeper.ErrPostponed): // it has written no entry to wait for
			return nil
		case err != nil:
			return err
		}
		return d.Weddings.Index.Await(limited)
	})
	if err != nil && ctx.Err() == nil {
		d.metrics.errors.Inc()
		d.Log.Warn().Err(err).Str("wedding", facts.PublicID(e.ID)).Msg("cannot send the wedding's reminders and answers; retrying")
	}
	// If the entry has not changed, the visit was postponed or the wedding does not exist. Neither may cause a tight loop.
	d.schedule.release(e.Key, err != nil || d.Weddings.Index.At(e.Key) == e, d.Clock.Now())
}

// visit wakes a wedding and sends its notices, until there are none.
func (d *Dispatcher) visit(ctx context.Context, id string) error {
	d.Weddings.AwaitEdit(ctx, id)
	w, err := d.Weddings.Wake(ctx, id, keeper.Wake{Patient: !d.Clock.Manual()})
	for w != nil && err == nil {
		if err := d.recordQuestions(ctx, w); err != nil {
			return err
		}
		var done keeper.Wake
		var failure error
		for _, n := range w.Notices {
			if failure = d.send(ctx, w, n, &done); failure != nil {
				break
			}
			done.Sent = n.Number
		}
		if done.Sent > 0 {
			w, err = d.Weddings.Wake(ctx, id, done)
		}
		err = errors.Join(failure, err)
	}
	return err
}

// send sends and records one notice. It notes in done what the wedding must know about it.
func (d *Dispatcher) send(ctx context.Context, w *wedding.Wedding, n messaging.Notice, done *keeper.Wake) error {
	switch n.Kind {
	case messaging.NoticeAsked: // see recordQuestions
		return nil
	case messaging.NoticeReminder:
		result, err := d.remind(ctx, w, n)
		if err != nil {
			return err
		}
		switch d.metrics.reminders.WithLabelValues(result).Inc(); result {
		case resultFailed:
			done.Undelivered = append(done.Undelivered, n)
		case resultOverBudget:
			done.OverBudget = append(done.OverBudget, n.Person)
		}
		if result != resultSent {
			return nil
		}
	case messaging.NoticeUpdate:
		return d.enqueue(ctx, w, n, d.messageOf(w, n))
	case messaging.NoticeWebhook:
		_, err := d.Publish(ctx, n.Event)
		return err
	case messaging.NoticeChannel:
		n.Event.AcceptedAt = d.Now().UTC()
		_, err := d.Journal.Append(ctx, n.Event)
		return err
	case messaging.NoticeUnreachable:
		return d.recordUnsent(ctx, w, n, event.ReasonUnreachable)
	case messaging.NoticeStanding:
		return d.publishReportedState(ctx, w, n)
	case messaging.NoticeConflict, messaging.NoticeRemark:
		return d.notifyPlanner(ctx, w, n)
	case messaging.NoticeAnswered, messaging.NoticeCall:
		if err := d.notifyPlanner(ctx, w, n); err != nil {
			return err
		}
	}
	return d.record(ctx, w, n)
}
