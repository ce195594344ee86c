package journal_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// During leadership handovers, no call waits for a response from a former leader.
func TestClusterHandoverDoesNotStallCalls(t *testing.T) {
	t.Parallel()
	const limit = within // shorter than the acknowledgement timeout set below
	n := startTrio(t, func(cfg *journal.Config) { cfg.SetAckTimeout(2 * limit) })
	var numbers atomic.Uint64
	next := func() *event.Delivery {
		number := numbers.Add(1)
		return &event.Delivery{ID: fmt.Sprint("d", number), EventSeq: number, Channel: "a:b", Integration: "x"}
	}
	calls := map[string]func(ctx context.Context, j *journal.Journal) error{
		"append": func(ctx context.Context, j *journal.Journal) error {
			_, err := j.Append(ctx, newEvent("a:b"))
			return err
		},
		"enqueue and remove": func(ctx context.Context, j *journal.Journal) error {
			at, err := j.EnqueueAt(ctx, next())
			if err == nil {
				err = j.Work.Remove(ctx, at)
			}
			return err
		},
		"enqueue in order": func(ctx context.Context, j *journal.Journal) error {
			_, err := j.Work.Queue("x").Append(ctx, "", []*event.Delivery{next(), next(), next()})
			return err
		},
		"read what is parked": func(ctx context.Context, j *journal.Journal) error {
			_, err := j.ParkedNext(ctx, "x", 0, 10)
			return err
		},
		"read the last": func(ctx context.Context, j *journal.Journal) error {
			_, err := j.NewestDead(ctx)
			return err
		},
		"read what is held": func(ctx context.Context, j *journal.Journal) error {
			_, err := j.Work.Scheduled.On(ctx, "a:b")
			return err
		},
	}
	var answered atomic.Int64
	handedOver := make(chan struct{})
	var calling sync.WaitGroup
	for name, call := range calls {
		for i, j := range n.nodes {
			calling.Go(func() {
				for over := false; !over; {
					select {
					case <-handedOver:
						over = true // once more
					default:
					}
					ctx, cancel := context.WithTimeout(t.Context(), limit)
					err := call(ctx, j)
					for errors.Is(err, journal.ErrUnavailable) && ctx.Err() == nil { // as the actors do
						err = call(ctx, j)
					}
					if err != nil {
						t.Errorf("%s on node %d: %v", name, i+1, err)
						over = true
					}
					answered.Add(1)
					cancel()
				}
			})
		}
	}
	for i := range 6 { // does nothing if that node is not the leader
		journal.GiveLead(t.Context(), n.nodes[i%3], n.cfgs[(i+1)%3].Node)
		want := answered.Load() + 200
		testkit.EventuallyWithin(t, limit, fmt.Sprint(want, " finished calls"), func() (int64, bool) {
			got := answered.Load()
			return got, got >= want
		})
	}
	close(handedOver)
	calling.Wait()
}
