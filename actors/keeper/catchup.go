package keeper

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/workqueue"
	"github.com/wedsync/wedsync/cluster/progress"
	"github.com/wedsync/wedsync/cluster/stream"
)

// missed adds events to the backlog, because their wedding could not be updated.
func (s *Service) missed(ctx context.Context, cause progress.Cause, positions ...uint64) error {
	spans := spansOf(collect.Filter(positions, func(seq uint64) bool { return seq > 0 }), cause) // only events that are in the log
	if err := s.Journal.Routing.AddToBacklog(ctx, spans...); err != nil {
		return fmt.Errorf("note an event that its wedding lacks: %w", err)
	}
	s.Unapplied.Add(float64(len(spans)))
	return nil
}

func spansOf(positions []uint64, cause progress.Cause) []progress.Span {
	return collect.Map(positions, func(seq uint64) progress.Span { return progress.Span{From: seq, To: seq, Cause: cause} })
}

// postpone leaves an event to the catch-up. Its deliveries get their contents, so that they report their outcome if the
// wedding is available again by then. The index supplies their agency.
func (it Intake) postpone(ctx context.Context, missed Routing) error {
	ev, st := missed.Event, missed.Statement
	id := it.s.likelyKey(st)
	for _, r := range missed.Routed {
		r.Delivery.Agency = cmp.Or(it.s.AgencyFor(id, r.Match, ev.Channel), ev.Agency())
		if len(st.Facts) > 0 {
			r.Delivery.Contents = []event.Content{st.Content(id)}
		}
	}
	return it.s.missed(ctx, progress.Missed, st.Stamp.Seq)
}

// likelyKey returns the key of a statement's wedding according to the index.
func (s *Service) likelyKey(st *facts.Statement) string {
	first := st.Named()[0]
	switch e := s.Index.Lookup(first.String()); {
	case e != nil && e.Admits(st.Author):
		return e.Key
	case e == nil && mayCreate(st, first) && s.Index.Lookup(first.ID) == nil:
		return first.ID
	case e == nil && mayCreate(st, first):
		return first.String()
	}
	return facts.PrivateID(first.ID, st.Author)
}

// replay notes a past delivery at a recipient, and returns the corrections that the recipient needs.
func (k *Keeper) replay(a *Apply, due Due, c event.Content) (all []tracking.Correction) {
	for _, to := range due.To {
		r := k.w.Recipients.Peek(to)
		finished := a.Replay == progress.Waiting && !r.Awaits(c)
		if finished || due.Outcome != event.Delivered && r.Has(c) {
			continue
		}
		r = k.w.Track(to, a.Statement)
		r.Owner, r.Personal = due.Owner, due.Personal
		switch c := k.w.Tracker().Personalize(r, c); {
		case due.Outcome == "":
			r.Expect(c)
		case due.Outcome != event.Delivered && due.Reason != event.ReasonEcho:
			r.Fail(c, due.Outcome, due.Reason)
		case due.Reason == event.ReasonEcho, a.Replay == progress.Earlier, a.Replay == progress.Settling:
			r.Settled(c)
		default:
			r.Arrived(c)
		}
		all = append(all, k.w.Tracker().Corrections(r, nil)...)
	}
	return all
}

const (
	replayPage    = 256 // events between two saves of the backlog
	progressEvery = 10 * time.Second
)

// catchUp is one pass over the backlog.
type catchUp struct {
	*Service
	unfinished map[sent]string // why a delivery is dead, or "" if it is pending
	owed       map[weddingRecipient]owing
	applied    int
}

// sent identifies the delivery of an event to a recipient.
type sent struct {
	tracking.Address
	seq uint64
}

// weddingRecipient identifies a recipient of a wedding.
type weddingRecipient struct {
	tracking.Address
	id string
}

// owing holds the corrections that a recipient needs after an event.
type owing struct {
	cause       *event.Event
	corrections []tracking.Correction
}

// catchUp applies the routed events in the backlog, oldest first. It rests for as long as it works, and stops early
// when this node no longer leads. It returns the number of events that it has applied.
func (mt Maintainer) catchUp(ctx context.Context, backlog progress.Backlog) (applied int, err error) {
	routed, err := mt.s.Journal.Routing.RoutedUpTo(ctx)
	if err != nil || backlog[0].From > routed {
		return 0, err
	}
	c := &catchUp{Service: mt.s, unfinished: map[sent]string{}}
	if err := c.findUnfinished(ctx, backlog); err != nil {
		return 0, err
	}
	left, logged := backlog.Size(), time.Now()
	for _, span := range backlog {
		for span.To = min(span.To, routed); span.From <= span.To && span.Cause != progress.Lost && mt.s.Leads(); {
			began := time.Now()
			end, err := c.page(ctx, span)
			if err != nil {
				return c.applied, err
			}
			left, span.From = left-(end-span.From+1), end+1
			mt.s.Backlog.Set(float64(left))
			if time.Since(logged) > progressEvery {
				logged = time.Now()
				mt.s.Log.Info().Int("applied", c.applied).Uint64("left", left).Msg("updating weddings from the log")
			}
			backoff.Sleep(ctx, time.Since(began))
		}
	}
	return c.applied, ctx.Err()
}

// findUnfinished finds the backlog's pending deliveries, and then its dead letters, which they may become.
func (c *catchUp) findUnfinished(ctx context.Context, backlog progress.Backlog) error {
	note := func(d *event.Delivery, reason string) {
		for _, seq := range append(d.Digest, d.EventSeq) {
			if slices.ContainsFunc(backlog, func(s progress.Span) bool { return s.From <= seq && seq <= s.To }) {
				for _, to := range c.Addresses(d) {
					c.unfinished[sent{to, seq}] = reason
				}
			}
		}
	}
	for after, more := uint64(0), true; more; {
		page, err := c.Journal.Work.Waiting(ctx, after, replayPage)
		if err != nil {
			return err
		}
		more = len(page) > 0
		for _, p := range page {
			after = p.Seq
			note(p.Delivery, "")
		}
	}
	for after := uint64(0); ; {
		page, err := c.Journal.DeadLetters(ctx, workqueue.DeadQuery{After: after, Limit: replayPage})
		if err != nil || len(page) == 0 {
			return err
		}
		for _, l := range page {
			after = l.Seq
			note(&l.Letter.Delivery, l.Letter.Reason)
		}
	}
}

// page applies the first events of a span and removes them from the backlog. It returns the last position removed.
// Events with pending deliveries stay, so that a later pass notes the outcomes.
func (c *catchUp) page(ctx context.Context, span progress.Span) (end uint64, err error) {
	events, end, err := c.Journal.EventsFrom(ctx, span.From, int(min(replayPage, span.To-span.From+1)))
	if err != nil {
		return 0, err
	}
	span.To, c.owed = min(span.To, end), map[weddingRecipient]owing{}
	later := progress.Waiting
	if span.Cause == progress.Earlier || span.Cause == progress.Settling {
		later = progress.Settling
	}
	var keep []progress.Span
	for _, ev := range events {
		if ev.Seq > span.To {
			break
		}
		pending, err := c.apply(ctx, ev, span.Cause)
		switch {
		case errors.Is(err, stream.ErrTooLarge), errors.Is(err, errAliasLoop): // it must not hold up other weddings
			if keep = append(keep, progress.Span{From: ev.Seq, To: ev.Seq, Cause: progress.Stuck}); span.Cause != progress.Stuck {
				c.Log.Error().Err(err).Uint64("seq", ev.Seq).Str("channel", ev.Channel).Msg("cannot add the event to its wedding; keeping it in the backlog")
			}
		case err != nil:
			return 0, fmt.Errorf("event %d: %w", ev.Seq, err)
		case pending:
			keep = append(keep, progress.Span{From: ev.Seq, To: ev.Seq, Cause: later})
		}
	}
	for _, o := range c.owed { // only now, because a later event may have made a correction unnecessary
		if err := c.Correct(ctx, o.cause.DedupKey(), o.cause.Channel, o.corrections); err != nil {
			return 0, err
		}
	}
	return span.To, c.Journal.Routing.ChangeBacklog(ctx, func(b progress.Backlog) progress.Backlog { return b.Remove(span).Add(keep...) })
}

// apply adds one event to its wedding, and reports whether any of its deliveries is pending.
func (c *catchUp) apply(ctx context.Context, ev *event.Event, cause progress.Cause) (pending bool, err error) {
	st := c.Statement(ev)
	if st == nil || !c.Intake().Needed(ev, st, nil) {
		return false, nil
	}
	st.Quiet = cause == progress.Earlier || cause == progress.Settling
	a := &Apply{Statement: st, Replay: cause}
	if len(st.Facts) > 0 {
		a.Dues = c.dues(ev, st)
	}
	result, err := c.Do(ctx, firstKey(st), a)
	if bad, ok := errors.AsType[*UndecodableError](err); ok {
		return false, errors.Join(err, c.Maintainer().rebuild(ctx, bad.id))
	}
	if err != nil || result.NotFound {
		return false, err
	}
	for _, due := range a.Dues {
		to, others := due.To[0], func(x tracking.Correction) bool { return x.Address != due.To[0] }
		c.owed[weddingRecipient{to, result.ID}] = owing{ev, slices.DeleteFunc(slices.Clone(result.Corrections), others)}
		pending = pending || due.Outcome == ""
	}
	if !pending {
		c.applied++
	}
	return pending, nil
}

// dues returns one Due for each recipient that the mappings reach. A delivery that the log does not have has arrived.
func (c *catchUp) dues(ev *event.Event, st *facts.Statement) (all []Due) {
	for _, match := range c.Registry.Resolve(ev) {
		d, skipped, err := c.Router.Route(match, ev, c.Now())
		if !IsTracked(d, skipped) {
			continue
		}
		whole := c.Intake().due(Routed{Match: match, Delivery: d, Outcome: event.Delivered}, st)
		for _, to := range whole.To {
			due := whole
			due.To = []tracking.Address{to}
			switch reason, stored := c.unfinished[sent{to, ev.Seq}]; {
			case stored && reason == "":
				due.Outcome = ""
			case stored:
				due.Outcome, due.Reason = event.Dead, reason
			case err != nil:
				due.Outcome, due.Reason = event.Dead, routing.Reason(err)
			case skipped != "":
				due.Outcome, due.Reason = event.Skipped, skipped
			}
			all = append(all, due)
		}
	}
	return all
}

// rebuild deletes a damaged wedding, and has the retained events applied again.
func (mt Maintainer) rebuild(ctx context.Context, id string) error {
	mt.s.Log.Error().Str("wedding", facts.PublicID(id)).Msg("the wedding's record is damaged; rebuilding it from the retained events")
	first, last, err := mt.s.Journal.Bounds(ctx)
	first = max(first, 1)
	if err == nil && first <= last {
		err = mt.s.Journal.Routing.AddToBacklog(ctx, progress.Span{From: first, To: last, Cause: progress.Earlier})
	}
	if err != nil {
		return err
	}
	return mt.s.Journal.Weddings().Delete(ctx, id)
}

// AddUnapplied adds a wedding's events among the newest of the backlog to w, which is the caller's copy of the wedding.
// An edit must be compared with the values that were published, even if the store could not save them.
func (s *Service) AddUnapplied(ctx context.Context, w *wedding.Wedding) error {
	backlog, err := s.Journal.Routing.Backlog(ctx)
	left := uint64(replayPage)
	var statements []*facts.Statement
	for _, span := range slices.Backward(backlog) {
		unapplied := span.Cause == progress.Missed || span.Cause == progress.Stuck
		if err != nil || left == 0 || !unapplied {
			continue
		}
		var events []*event.Event
		size := min(left, span.To-span.From+1)
		events, _, err = s.Journal.EventsFrom(ctx, span.To-size+1, int(size))
		statements = append(statements, collect.Filter(s.admitted(w, events), func(st *facts.Statement) bool { return st.Stamp.Seq <= span.To && w.Takes(st) })...)
		left -= size
	}
	if len(statements) > 0 {
		w.Merge(s.Now(), statements...)
	}
	return err
}

// Unrouted returns the statements about a wedding that some channels have accepted, and that routing may not have applied yet.
func (s *Service) Unrouted(ctx context.Context, w *wedding.Wedding, channels []string) ([]*facts.Statement, error) {
	events, err := s.Journal.Routing.Unrouted(ctx, channels, replayPage)
	return collect.Filter(s.admitted(w, events), w.Takes), err
}
