package actors_test

import (
	"bytes"
	"runtime/debug"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/metrics/observer"
)

func TestRecorderFinishesItsBatchAfterAPanic(t *testing.T) {
	t.Parallel()
	var panicked atomic.Bool
	n := start(t, brittle, func(c *actors.Config) {
		c.Now = func() time.Time {
			if !panicked.Load() && bytes.Contains(debug.Stack(), []byte("logsync.(*Recorder).write")) {
				panicked.Store(true)
				panic("a defect in the recorder")
			}
			return time.Now()
		}
	})
	n.connect("studio", newSink(t))
	n.publish("studio", "a", 0, 1)
	n.awaitActor("the restart", observer.ActorQuery{Kind: "job", ID: "delivery-records"}, func(j observer.ActorStatus) bool {
		return j.Restarts == 1
	})
	n.publish("studio", "b", 0, 1) // the integration records nothing more until its first batch is finished
	n.results(2)
}
