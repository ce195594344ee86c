package e2e_test

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// replacement ends a node's process, and returns the running node that continues its work.
type replacement func(ctx context.Context, log *externalLog, node *testNode) *testNode

func replacements() map[string]replacement {
	return map[string]replacement{
		"restart": func(ctx context.Context, _ *externalLog, node *testNode) *testNode {
			node.stop(ctx)
			node.start(ctx)
			return node
		},
		"takeover": func(ctx context.Context, log *externalLog, node *testNode) *testNode {
			node.Kill()
			other := log.newNode()
			other.Name, other.Flags = "other", node.Flags
			other.AddFlags("--set", "secrets.masterKeyFile="+filepath.Join(node.Dir, "master.key"))
			other.start(ctx)
			return other
		},
	}
}

// queueBehind publishes events 2 and 3 behind the postponed event 1, and waits until each is in the work queue.
// The node has then had two later writes confirmed, so a kill does not interrupt it while it saves the retry.
func queueBehind(ctx context.Context, log *externalLog, node *testNode) {
	for n := range uint64(2) {
		node.publishNumber(ctx, 0, int(n)+2)
		log.awaitStored(ctx, n+2, "dl.", "park.")
	}
}

func TestCrashKeepsRetryAfter(t *testing.T) {
	t.Parallel()
	for name, replace := range replacements() {
		for _, status := range []int{http.StatusTooManyRequests, http.StatusServiceUnavailable} {
			t.Run(fmt.Sprint(name, " after ", status), func(t *testing.T) {
				t.Parallel()
				ctx := within(t, 5*time.Minute)
				log, crm := newExternalLog(t), newSink(t, "crm")
				repair := crm.Faults().Add(vendors.Fault{Status: status, RetryAfter: event.Duration(time.Hour), Contains: eventID(0, 1)})
				node := log.newNode()
				node.start(ctx)
				connect(ctx, t, node.API, crm)
				node.publishNumber(ctx, 0, 1)
				node.awaitDelivery(ctx, crm, 0, 1, deliveryStatus.postponed)
				queueBehind(ctx, log, node)
				due := node.awaitDelivery(ctx, crm, 0, 1, deliveryStatus.postponed).NextAttempt
				calls := crm.Counts().Calls
				repair()

				node = replace(ctx, log, node)
				got := node.awaitDelivery(ctx, crm, 0, 1, deliveryStatus.finishedOrPostponed)
				if early := crm.Counts().Calls - calls; early > 0 || got.NextAttempt.Sub(due).Abs() > time.Second {
					t.Fatalf("the vendor got %d calls before %v, and the status is %+v", early, due, got)
				}

				node.control(ctx, crm.id, "reset-breaker", nil)
				node.awaitDelivery(ctx, crm, 0, 3, deliveryStatus.finished)
				crm.verify(t, []int{3})
			})
		}
	}
}

func TestCrashKeepsSpentAttempts(t *testing.T) {
	t.Parallel()
	for name, replace := range replacements() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx := within(t, 5*time.Minute)
			log, crm := newExternalLog(t), newSink(t, "crm")
			crm.Faults().Add(vendors.Fault{Status: http.StatusInternalServerError, Contains: eventID(0, 1)})
			node := log.newNode("--set", "delivery.retryWaits=1h,1h") // three attempts in all
			// retry resets the breaker, which starts the next attempt immediately, and waits for its result.
			retry := func() deliveryStatus {
				before := crm.Counts().Refused
				node.control(ctx, crm.id, "reset-breaker", nil)
				return node.awaitDelivery(ctx, crm, 0, 1, func(d deliveryStatus) bool {
					return crm.Counts().Refused > before && d.finishedOrPostponed()
				})
			}
			node.start(ctx)
			connect(ctx, t, node.API, crm)
			node.publishNumber(ctx, 0, 1)
			node.awaitDelivery(ctx, crm, 0, 1, deliveryStatus.postponed)
			if got := retry(); !got.postponed() {
				t.Fatalf("after two of three attempts, the status is %+v", got)
			}
			queueBehind(ctx, log, node)
			before := crm.Counts().Refused

			node = replace(ctx, log, node)
			node.awaitDelivery(ctx, crm, 0, 1, deliveryStatus.postponed)
			got := retry()
			if made := crm.Counts().Refused - before; made != 1 || got.Outcome != "dead" {
				t.Fatalf("with one attempt left, the node made %d, and the status is %+v; want a dead letter", made, got)
			}
			node.awaitDelivery(ctx, crm, 0, 3, deliveryStatus.finished)
		})
	}
}
