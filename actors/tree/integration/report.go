package integration

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/pipeline/exchange"
	"github.com/wedsync/wedsync/cluster/peers"
)

// A lane does not wait while a success is reported to its wedding. Only the next delivery about that wedding to the same
// recipient does, under the task's sendLock. The task keeps its durable source until the wedding has stored the success.

// How long a request to a wedding on another node waits for other requests to share its batch.
const (
	writeWait  = 3 * time.Millisecond // for the text of a message, which delays its call
	reportWait = 50 * time.Millisecond
)

// sharingBatch lets a call's requests wait for others, unless that would slow down a backlog.
func (in *integration) sharingBatch(ctx context.Context, c call, wait time.Duration) context.Context {
	if !c.unhurried {
		return ctx
	}
	return peers.Within(ctx, in.Runtime.Clock.Slack(wait))
}

// reportSuccess runs in the worker of a successful attempt. It lets the lane continue, and then reports to the wedding.
func (in *integration) reportSuccess(ctx context.Context, c call, a *exchange.Result) (then func()) {
	carrier := *a.Record // a worker may anonymize the record
	in.Call(func() { in.attempted(c, a) })
	var unsaved *keeper.Unsaved
	if in.Runtime.Persist(ctx, "reporting to the wedding", func(ctx context.Context) (err error) {
		unsaved, err = in.cfg.Weddings.Delivered(in.sharingBatch(ctx, c, reportWait), c.delivery, nil, a.Told)
		return err
	}) != nil {
		return nil // the actor is stopping, and the delivery stays in the log
	}
	return func() {
		in.unlockSends(c.task)
		in.cover(c.covers, &carrier)
		in.awaitSave(c.task, unsaved)
	}
}

// awaitSave releases a finished task once its wedding has stored the success. unsaved is nil if it already has.
func (in *integration) awaitSave(t *core.Task, unsaved *keeper.Unsaved) {
	release := func() { in.step(core.Saved{Task: t}) }
	if unsaved == nil {
		release()
		return
	}
	unsaved.Then(func(stored bool) {
		if stored {
			in.Call(release)
		} else {
			in.Call(func() { in.askWedding("saving the wedding", unsaved.Checkpoint, release) })
		}
	})
}
