package channel

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/pipeline/router"
)

// routeCopy is like route, if other channels carry the oldest event too.
func (ch *channel) routeCopy() {
	head := &ch.events[0]
	change := head.change
	copies := collect.Filter(change.Unclaimed(), ch.router.Routes) // a shard may have moved while the change waited
	if ch.awaitIndex(copies...) {
		return
	}
	if change.Claim() {
		ch.lead(change, copies)
	}
	wake := func() { ch.Call(func() { ch.busy = false }) }
	switch res, finished := change.Take(head.Event, wake); {
	case !finished:
		ch.busy = true
	case res == nil:
		head.change = nil
	default:
		ch.schedule(res)
	}
}

// lead routes all copies of a change, and merges them in a worker. It finishes the change even if routing panics or the
// shard is lost, because other channels are waiting.
func (ch *channel) lead(change *router.Change, copies []*event.Event) {
	var ready []*router.Result
	merging := false
	defer func() {
		if !merging {
			change.Finish(ready)
		}
	}()
	if ch.events[0].indexed && slices.ContainsFunc(copies, ch.router.Registry.Owners.DependsOnParticipants) {
		return // an earlier booking on a copy's channel may not be merged yet
	}
	results := collect.Map(copies, ch.router.Route)
	if !slices.ContainsFunc(results, (*router.Result).NeedsMerge) {
		ready = results
		return
	}
	if slices.ContainsFunc(results, (*router.Result).NeedsOrder) {
		return
	}
	merge := ch.merge(results...)
	merging = ch.Work(func(ctx context.Context) func() {
		if ch.Own.Persist(ctx, "routing an event", merge) != nil {
			results = nil
		}
		change.Finish(results)
		return nil
	})
}
