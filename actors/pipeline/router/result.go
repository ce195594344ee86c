package router

import (
	"context"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/tracing"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Result is the result of routing one event.
type Result struct {
	submit.Batch
	Queued     bool // see keeper.Routing
	router     *Router
	span       tracing.Span
	statement  *facts.Statement   // nil if the event is not about a wedding
	routed     []keeper.Routed    // the deliveries that the wedding tracks
	unprepared []timed            // see Prepare
	receipt    *event.Receipt     // set if the event reports the status of an earlier delivery
	reference  contract.Reference // identifies that delivery
}

// Empty reports whether there is nothing to store.
func (res *Result) Empty() bool { return res.Batch.Empty() && res.receipt == nil }

// LeaveOut removes the deliveries for which done returns true.
func (res *Result) LeaveOut(done func(*event.Delivery) bool) {
	res.Deliveries = slices.DeleteFunc(res.Deliveries, done)
	res.routed = slices.DeleteFunc(res.routed, func(r keeper.Routed) bool { return done(r.Delivery) })
}

// NeedsMerge reports whether the event's wedding must learn of the event or its deliveries.
func (res *Result) NeedsMerge() bool {
	return res.statement != nil && res.router.Weddings.Intake().Needed(res.Event, res.statement, res.routed)
}

// Size returns the result's amount of work, in deliveries.
func (res *Result) Size() int {
	if res.statement == nil && res.Empty() {
		return 0
	}
	return max(1, len(res.Deliveries))
}

// NeedsOrder reports whether the event must be merged after the earlier events of its channel.
func (res *Result) NeedsOrder() bool {
	return res.statement != nil && res.router.Weddings.Intake().InvolvesStranger(res.statement)
}

// Merge adds an event and its deliveries to the wedding. The results belong to its copies. It may be repeated.
func (rt *Router) Merge(ctx context.Context, results ...*Result) error {
	copies := collect.Map(collect.Filter(results, (*Result).NeedsMerge), func(res *Result) keeper.Routing {
		return keeper.Routing{Event: res.Event, Statement: res.statement, Routed: res.routed, Queued: res.Queued}
	})
	if err := rt.Weddings.Intake().Route(ctx, copies); err != nil {
		return err
	}
	for _, r := range copies {
		rt.writeRest(r)
	}
	return nil
}

// writeRest has the composer write the messages to people that have not become pending messages.
func (rt *Router) writeRest(r keeper.Routing) {
	for _, routed := range r.Routed {
		if d := routed.Delivery; routed.Outcome == "" && d.Body == nil && !d.Unencoded {
			err := rt.Composer.WriteEvent(d, r.Event, routed.Match)
			d.Unencoded = err != nil // its attempt then fails with the reason
		}
	}
}

// Granted returns the IDs of the deliveries to which the wedding has given a grant.
func (res *Result) Granted() (ids []string) {
	for _, r := range res.routed {
		if r.Granted {
			ids = append(ids, r.Delivery.ID)
		}
	}
	return ids
}

// SkipUnaffected ends the deliveries that the wedding has found needless.
func (res *Result) SkipUnaffected() {
	for _, r := range res.routed {
		if r.Reason == event.ReasonUnaffected {
			res.Deliveries = slices.DeleteFunc(res.Deliveries, func(d *event.Delivery) bool { return d == r.Delivery })
			res.End(r.Delivery, event.Skipped, r.Reason, res.router.Now().UTC())
		}
	}
}

// Commit stores the result's dead letters, records and receipt. It may be repeated.
func (res *Result) Commit(ctx context.Context) error {
	if err := res.router.Writer.Store(ctx, &res.Batch); err != nil || res.receipt == nil {
		return err
	}
	r := &event.Record{V: event.Version, Node: res.router.Node, Receipt: res.receipt}
	if err := res.router.Journal.Record(ctx, "receipt:"+res.Event.DedupKey(), r); err != nil {
		return fmt.Errorf("record a receipt: %w", err)
	}
	if res.receipt.Status == event.ReceiptFailed {
		return res.router.LateFailure(ctx, res.receipt, &res.reference)
	}
	return nil
}

// CountFinished counts the deliveries that ended without an attempt. Call it once, after Commit has succeeded.
func (res *Result) CountFinished() {
	for _, r := range res.Records {
		res.router.Writer.Finished(r)
	}
}

// Close ends the result's trace span.
func (res *Result) Close() { res.span.End() }
