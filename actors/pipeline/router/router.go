// Package router turns an event into deliveries, dead letters and records. A channel's actor runs the steps of each
// [Result]. Only the steps that take a context use the log.
package router

import (
	"context"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/tracing"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/planning/compose"
	"github.com/wedsync/wedsync/actors/queue/quota"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/routing"
)

// Router routes events. All fields but Tracer are required. Its methods may be called concurrently.
type Router struct {
	*deps.Common
	Weddings *keeper.Service
	Writer   *submit.Writer
	Composer *compose.Composer
	Tracer   *tracing.Tracer
	// Routes reports whether this node has yet to route an event.
	Routes func(*event.Event) bool
	// LateFailure handles a vendor's report that a delivery failed after it was accepted.
	LateFailure func(context.Context, *event.Receipt, *contract.Reference) error

	changes changes
}

// NeedsIndex reports whether an event's deliveries depend on which weddings exist, or on its wedding's agency or participants. If so,
// call AwaitIndex before Route.
func (rt *Router) NeedsIndex(ev *event.Event) bool {
	owners := rt.Registry.Owners
	return owners.MayNameNewWedding(ev.Channel) || rt.Registry.Agencies.DependsOnAssignment(ev) || owners.DependsOnParticipants(ev)
}

// AwaitIndex waits until this node knows the current agency and participants of every wedding.
func (rt *Router) AwaitIndex(ctx context.Context) error { return rt.Weddings.AwaitAssignments(ctx) }

// Route resolves the event's mappings and encodes a delivery for each integration they lead to.
func (rt *Router) Route(ev *event.Event) *Result {
	res := &Result{Batch: rt.Writer.NewBatch(ev), router: rt, span: rt.Tracer.Start(ev.TraceParent, "route", tracing.Consumer)}
	now := rt.Now().UTC()
	res.receipt, res.reference = rt.Router.ReceiptOf(ev)
	res.statement = rt.Weddings.Statement(ev)
	valid := res.statement != nil && len(res.statement.Problems) == 0 && !ev.Undated // otherwise an adapter may refuse the event
	matches := rt.Registry.Resolve(ev)
	res.routed = make([]keeper.Routed, 0, len(matches))
	for _, match := range matches {
		route := rt.Router.Route
		if valid && keeper.IsPersonal(match.Entry.Integration.Medium()) { // its text depends on the wedding
			route = rt.Router.Address
		}
		d, skipped, err := route(match, ev, now)
		if err != nil && routing.Reason(err) == event.ReasonMisconfigured { // it stays pending until an admin completes the settings
			d.Unencoded = true
			err = nil
		}
		d.TraceParent = res.span.TraceParent()
		r := keeper.Routed{Match: match, Delivery: d}
		switch {
		case err != nil:
			r.Outcome, r.Reason = event.Dead, routing.Reason(err)
			res.Fail(d, err, now)
		case skipped != "":
			r.Outcome, r.Reason = event.Skipped, skipped
			res.End(d, event.Skipped, skipped, now)
		default:
			res.Deliveries = append(res.Deliveries, d)
			d.Sequenced = true
			d.Author = quota.AuthorOf(rt.Registry, ev)
		}
		if res.statement != nil {
			keeper.Forward(r, ev, res.statement)
		}
		if keeper.IsTracked(d, skipped) {
			res.routed = append(res.routed, r)
		} else if skipped == "" { // Schedule does not see it
			d.Urgent = rt.IsUrgent(ev)
		}
	}
	if res.span.Recording() {
		res.span.Set(tracing.EventID.String(ev.ID), tracing.EventType.String(ev.Type), tracing.Channel.String(ev.Channel),
			tracing.Deliveries.Int(len(res.Deliveries)))
	}
	return res
}
