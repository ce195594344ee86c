package rig_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/history"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/rig"
)

var (
	errUnsent  = history.ErrNoConnection
	errRefused = &nodeproc.StatusError{Status: http.StatusBadRequest}
)

func threeNodes() []*rig.Node { return []*rig.Node{{Name: "a"}, {Name: "b"}, {Name: "c"}} }

func TestPublisherMovesOnAfterAnError(t *testing.T) {
	t.Parallel()
	notRefused := func(err error) bool { return !errors.Is(err, errRefused) }
	notUnsent := func(err error) bool { return !history.Unsent(err) }
	for name, tt := range map[string]struct {
		errs    []error // of the first requests
		retry   func(error) bool
		nodes   string // that get the requests for two events
		outcome checker.Outcome
	}{
		"accepted":                 {nodes: "aa", outcome: checker.Accepted},
		"one node is down":         {errs: []error{errUnsent}, nodes: "abb", outcome: checker.Accepted},
		"all nodes are down":       {errs: []error{errUnsent, errUnsent, errUnsent}, nodes: "abca", outcome: checker.Unsent},
		"no response":              {errs: []error{io.EOF}, nodes: "ab", outcome: checker.Unanswered},
		"retried in rounds":        {errs: []error{io.EOF, errUnsent, io.EOF, io.EOF}, retry: notRefused, nodes: "abcabb", outcome: checker.Accepted},
		"not retried":              {errs: []error{errRefused}, retry: notRefused, nodes: "ab", outcome: checker.Refused},
		"unsent after no response": {errs: []error{io.EOF, errUnsent}, retry: notUnsent, nodes: "abc", outcome: checker.Unanswered},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				var asked string
				send := func(_ context.Context, to *rig.Node) (uint64, error) {
					asked += to.Name
					if len(asked) <= len(tt.errs) {
						return 0, tt.errs[len(asked)-1]
					}
					return 7, nil
				}
				traffic := rig.Traffic{Nodes: threeNodes(), Ledger: &rig.Ledger{}, Publishers: 1, Count: 2, Retry: tt.retry}
				traffic.Event = func(_ context.Context, _, n int) rig.Event { return rig.Event{ID: strconv.Itoa(n), Send: send} }
				traffic.Start(t.Context())
				traffic.Wait()

				ops := traffic.Ledger.History().Ops
				if asked != tt.nodes || len(ops) != 2 || ops[0].Outcome != tt.outcome || ops[1].ID != "2" || ops[1].Seq != 7 {
					t.Errorf("asked %s and recorded %+v; want %s and the outcome %v", asked, ops, tt.nodes, tt.outcome)
				}
				if notes := traffic.Ledger.Notes(); (len(notes) == 0) != (tt.outcome == checker.Accepted) {
					t.Errorf("the notes are %q", notes)
				}
			})
		})
	}
}

// The first publisher is waiting for its second response, and the second publisher is held back.
func TestStopFinishesOnlyTheEventsInFlight(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		send := func(ctx context.Context, _ *rig.Node) (uint64, error) { return 1, nodeproc.Sleep(ctx, 3*time.Second) }
		traffic := rig.Traffic{Nodes: threeNodes(), Ledger: &rig.Ledger{}, Publishers: 2, Pace: time.Second}
		traffic.Event = func(ctx context.Context, publisher, _ int) rig.Event {
			if publisher == 1 {
				<-ctx.Done()
			}
			return rig.Event{Send: send}
		}
		traffic.Start(t.Context())
		if err := traffic.Ledger.Await(t.Context(), func(h *checker.History) bool { return len(h.Ops) > 0 }); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		traffic.Stop()
		if ops := traffic.Ledger.History().Ops; len(ops) != 2 || ops[1].Client != 0 || ops[1].Outcome != checker.Accepted {
			t.Errorf("recorded %+v, want two accepted events of the first publisher", ops)
		}
	})
}

func TestOpenLoopDoesNotWaitForResponses(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 250*time.Millisecond)
		defer cancel()
		begun, started := time.Now(), make([]time.Duration, 5)
		rig.OpenLoop(ctx, rig.Steady(10, len(started)), func(i int, _ time.Time) {
			started[i] = time.Since(begun)
			<-time.After(time.Minute)
		})
		if got := fmt.Sprint(started, time.Since(begun)); got != "[0s 100ms 200ms 0s 0s] 1m0.2s" {
			t.Errorf("the calls started and ended after %s", got)
		}
	})
}
