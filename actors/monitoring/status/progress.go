// Package status reports the progress of an event's deliveries and the cluster's live statistics.
package status

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/analytics/live"
	"github.com/wedsync/wedsync/cluster/journal/logops"
	"github.com/wedsync/wedsync/cluster/journal/scheduled"
)

// Service answers status queries. Its methods may be called concurrently.
type Service struct {
	*deps.Common
	Book *live.Book
	// AskActor asks an integration's actor about pending deliveries. It returns false if the actor did not respond.
	AskActor        func(ctx context.Context, integration string, deliveries []string) (Pending, bool)
	ScheduledCounts func(ctx context.Context, integration string) map[string]scheduled.Count
	// PassedOn returns the events with which a wedding has passed on an event's change, and those with which it has yet to.
	PassedOn func(ctx context.Context, ev *event.Event) (published, due []*event.Event, err error)
	// Unapplied reports whether an event's wedding may still lack it.
	Unapplied func(ctx context.Context, ev *event.Event) (bool, error)
	// Unreviewed returns, by integration, the IDs of the deliveries that wait for a review after a restore.
	Unreviewed func(context.Context) map[string]map[string]bool
}

// Progress is the current status of one delivery of an event.
type Progress struct {
	ID          string         `json:"id" doc:"Empty for an update that is due, but has not been created yet."`
	EventID     string         `json:"eventId"`
	Channel     string         `json:"channel"`
	Integration string         `json:"integration"`
	Vendor      string         `json:"vendor"`
	Recipient   string         `json:"recipient,omitempty"` // the recipient that the mapping names
	Outcome     event.Outcome  `json:"outcome" enum:"waiting,delivered,dead,skipped,unknown" doc:"The delivery's status. It is unknown if the delivery finished so long ago that its record has expired."`
	Reason      string         `json:"reason,omitempty" doc:"Why the delivery is pending, dead-lettered or skipped."`
	Detail      string         `json:"detail,omitempty" doc:"Why the delivery was dead-lettered without an attempt, such as a missing field. It requires the scope for reading dead letters."`
	Attempts    int            `json:"attempts" doc:"Number of calls made to the vendor."`
	LastError   *event.Attempt `json:"lastError,omitempty" doc:"The last attempt that failed."`
	NextAttempt time.Time      `json:"nextAttempt,omitzero" doc:"Time of the next attempt, if known. No automatic retry happens before then."`
	FinishedAt  time.Time      `json:"finishedAt,omitzero"`
	Hold        *event.Hold    `json:"hold,omitempty" doc:"Why a pending delivery waits. It is omitted while an attempt is under way."`
	Calling     bool           `json:"-"` // an attempt is under way
}

// Ended reports whether the delivery has finished.
func (p *Progress) Ended() bool { return p.Outcome != Waiting }

// Additional outcomes for a pending delivery and for one whose record has expired.
const (
	Waiting event.Outcome = "waiting"
	Unknown event.Outcome = "unknown"
)

// Limits on the records that Progress reads: per request, and in total.
const (
	progressPage  = 1000
	progressReads = 500_000
	// routedWithin is how long routing is assumed to take. Progress reads records up to this long after an event, to
	// find deliveries that the current mappings would no longer produce.
	routedWithin = 5 * time.Second
)

// Progress returns the status of the events' deliveries for which sees returns true, including the updates and digests that
// carry their changes. It waits up to wait for them to finish, and for the events' weddings to store the events. If the time is
// up and only the latter is missing, it returns the status together with [ErrUnapplied].
func (s *Service) Progress(ctx context.Context, events []*event.Event, wait time.Duration, sees func(integration, channel string) bool) ([]Progress, error) {
	f := progressTracker{
		Service: s, sees: sees, events: map[eventKey]*event.Event{},
		deliveries: map[string]*Progress{}, replays: map[string]int{}, results: map[string]bool{},
	}
	until := time.Now().Add(wait)
	if err := f.begin(ctx, events); err != nil || len(f.events) == 0 {
		return nil, err
	}
	if err := f.awaitUpdates(ctx, events, until); err != nil {
		return nil, err
	}
	for over := false; !over; {
		left := max(time.Until(until), 0)
		if f.allFinished() {
			left = 0
		}
		more, err := f.read(ctx, left)
		if err != nil {
			return nil, err
		}
		complete := f.allFinished() && (!more || f.passed)
		timedOut := !more && !time.Now().Before(until)
		over = complete || timedOut
	}
	if !f.allFinished() {
		f.explain(ctx)
		if _, err := f.read(ctx, 0); err != nil { // pick up deliveries that finished in the meantime
			return nil, err
		}
	}
	all := f.all()
	if wait == 0 || slices.ContainsFunc(all, func(p Progress) bool { return !p.Ended() }) {
		return all, nil
	}
	return all, s.awaitApplied(ctx, events, all, until)
}

type eventKey struct{ channel, id string }

// progressTracker tracks the deliveries of a set of events through the record log.
type progressTracker struct {
	*Service
	sees       func(integration, channel string) bool
	events     map[eventKey]*event.Event
	deliveries map[string]*Progress // by delivery ID
	replays    map[string]int       // the latest replay number, by delivery ID
	results    map[string]bool      // the event.ResultID of each result that was read
	due        []Progress           // the updates that have not been created yet
	oldest     time.Time            // earliest acceptance time of the events
	newest     time.Time            // latest acceptance time of the events, their updates and their digests
	after      uint64               // position of the last record read
	passed     bool                 // that record was written more than routedWithin after the events
	reads      int
}

// begin registers the deliveries that the current mappings produce, and finds the starting point in the record log.
func (f *progressTracker) begin(ctx context.Context, events []*event.Event) (err error) {
	for _, ev := range events {
		f.addEvent(ev)
	}
	if len(events) > 0 && !f.Clock.Manual() { // the log dates its records by the real time
		f.after, err = logops.RecordedBefore(ctx, f.Journal, f.oldest.Add(-logops.Skew))
	}
	return err
}

// addEvent registers an event, and the deliveries that the current mappings produce for it.
func (f *progressTracker) addEvent(ev *event.Event) {
	f.events[eventKey{ev.Channel, ev.ID}] = ev
	f.oldest = times.Earlier(f.oldest, ev.AcceptedAt)
	f.noteAccepted(ev.AcceptedAt)
	for _, match := range f.Registry.Resolve(ev) {
		d := routing.NewDelivery(ev, &match.Entry.Integration, match.Vars, ev.AcceptedAt)
		d.Recipient, d.ID = match.Recipient, event.AddressedID(d.ID, match.Recipient)
		if p := f.progressFor(event.RecordOf(d)); p != nil {
			p.Recipient = d.Recipient
		}
	}
}

func (f *progressTracker) noteAccepted(at time.Time) {
	f.newest = times.Later(f.newest, at)
}

// progressFor returns the Progress for a record's delivery, creating it if necessary. It returns nil if sees rejects it.
func (f *progressTracker) progressFor(r *event.DeliveryRecord) *Progress {
	if p := f.deliveries[r.ID]; p != nil {
		return p
	}
	if !f.sees(r.Integration, r.Channel) {
		return nil
	}
	p := &Progress{ID: r.ID, EventID: r.EventID, Channel: r.Channel, Integration: r.Integration, Vendor: r.Vendor, Outcome: Waiting}
	f.deliveries[r.ID] = p
	return p
}

func (f *progressTracker) allFinished() bool {
	for _, p := range f.deliveries {
		if p.Outcome == Waiting {
			return false
		}
	}
	return true
}

// read processes the next page of records, waiting up to wait if there are none. It reports whether there may be more.
func (f *progressTracker) read(ctx context.Context, wait time.Duration) (more bool, err error) {
	entries, err := f.Journal.Records(ctx, f.after, progressPage, wait)
	if err != nil {
		return false, err
	}
	for _, e := range entries {
		f.after = e.Seq
		if e.Record != nil && e.Record.Delivery != nil {
			f.apply(e.Record.Delivery)
		}
	}
	if n := len(entries); n > 0 {
		f.passed = entries[n-1].At.After(f.newest.Add(routedWithin))
	}
	f.reads += len(entries)
	return len(entries) > 0 && f.reads < progressReads, nil
}

func (f *progressTracker) apply(r *event.DeliveryRecord) {
	if f.events[eventKey{r.Channel, r.EventID}] == nil && f.deliveries[r.ID] == nil {
		return
	}
	p := f.progressFor(r)
	if p == nil || r.Replay < f.replays[r.ID] {
		return
	}
	if r.Result != nil {
		id := event.ResultID(r.ID, r.Replay)
		if f.results[id] { // it was repeated after a takeover; as in analytics, the first result counts
			return
		}
		f.results[id] = true
	}
	if r.Replay > f.replays[r.ID] { // the delivery was replayed
		f.replays[r.ID], p.Outcome, p.Reason, p.FinishedAt, p.Attempts = r.Replay, Waiting, "", time.Time{}, 0
	}
	for _, a := range r.Attempts {
		p.Attempts = max(p.Attempts, a.Number)
		if a.Verdict != string(event.Delivered) {
			p.LastError = &a
		}
	}
	if r.Result != nil {
		p.Outcome, p.Reason, p.FinishedAt, p.Hold = r.Result.Outcome, r.Result.Reason, r.Result.FinishedAt, nil
		f.followDigest(r, p.Recipient)
	}
}

// followDigest registers the digest that has replaced a finished delivery, if there is one. The digest is listed under that
// delivery's event. Its attempts follow in the record log, unless it has finished already.
func (f *progressTracker) followDigest(member *event.DeliveryRecord, recipient string) {
	if member.DigestID == "" {
		return
	}
	digest := *member
	digest.ID = member.DigestID
	if p := f.progressFor(&digest); p != nil {
		p.Recipient = recipient
		if member.Carried != nil {
			p.Outcome, p.FinishedAt, p.Attempts = member.Carried.Outcome, member.Carried.FinishedAt, member.Carried.Attempts
		}
	}
	f.noteAccepted(member.Result.FinishedAt)
}

// explain says why each of the deliveries is pending. If one is nowhere to be found, its record has expired or is about to be written.
func (f *progressTracker) explain(ctx context.Context) {
	pending := slices.DeleteFunc(slices.Collect(maps.Values(f.deliveries)), (*Progress).Ended)
	f.Explain(ctx, pending)
	for _, p := range pending {
		if p.Outcome == Unknown && f.Now().Sub(f.newest) <= logops.Skew {
			p.Outcome = Waiting
		}
		p.Hold = p.Hold.From(f.oldest)
	}
}

func (f *progressTracker) all() []Progress {
	all := make([]Progress, 0, len(f.deliveries))
	for _, p := range f.deliveries {
		all = append(all, *p)
	}
	all = f.withDue(all)
	slices.SortFunc(all, func(a, b Progress) int {
		return cmp.Or(cmp.Compare(a.Channel, b.Channel), cmp.Compare(a.Integration, b.Integration), cmp.Compare(a.ID, b.ID))
	})
	return all
}
