package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// sharedBy returns the bench for a load that comes from the given number of owners. A single owner stands for all
// of a node's traffic, so it may use all call slots and the whole work queue.
func (b *bench) sharedBy(owners int) *bench {
	if owners != 1 || b.noShares {
		return b
	}
	return b.with("owners.callPercent=100", "owners.queuePercent=100")
}

// hangingSystems is the number of systems that the noisy owner connects. It equals the default number of call slots.
const hangingSystems = 100

// owners measures whether one owner's hanging systems slow another owner's deliveries. Two nodes with the default
// limits take turns. On one of them, a second owner's systems accept calls and never respond.
func owners(b *bench) []row {
	var hanging atomic.Int64
	tarpit := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // the server notices a closed connection only after the body is read
		hanging.Add(1)
		defer hanging.Add(-1)
		<-r.Context().Done()
	}))
	b.Cleanup(tarpit.Close)
	quiet, noisy := b.start(), b.start()
	sides := []*side{b.webhookSide(1, quiet), b.webhookSide(1, noisy)}
	defer func() { // end the hanging calls first, because a node waits for its calls when it stops
		_ = tarpit.Listener.Close()
		tarpit.CloseClientConnections()
	}()
	noisy.connectHanging(tarpit.URL)
	b.Until("a call hangs", 10*time.Millisecond, func() bool { return hanging.Load() > 0 })
	runs := b.steadily(5*turns, sides...) // one stall of the machine would decide the p99 of a whole run
	compare := func(percentile float64) string {
		alone, beside := runs[0].tails.Percentile(percentile), runs[1].tails.Percentile(percentile)
		return fmt.Sprintf("%v, without them %v: %.2f times", beside, alone, float64(beside)/float64(alone))
	}
	return []row{
		{"an owner's p99 at 1,000/s while another owner's 100 systems hang, in the median turn", compare(50), "<= 1.2 times"},
		{"  in the slowest turn", compare(100), ""},
		{"calls that the hanging systems hold", strconv.FormatInt(hanging.Load(), 10), "<= 25"},
	}
}

// connectHanging connects one owner's systems to address, and publishes an event for all of them. Their calls
// outlast the measurement.
func (n *node) connectHanging(address string) {
	for i := range hangingSystems {
		in := integration("hanging"+strconv.Itoa(i), "studiocloud", "noisy", address)
		in.Limits.Timeout = event.Duration(longest)
		must.Do(n.api.Connect(n.Ctx, in, secrets()))
	}
	must.Do(n.api.Map(n.Ctx, event.Mapping{ID: "hanging", Pattern: "supplier:dashboard:{supplierId}:hanging", Targets: []event.Target{{Category: event.PhotographyCRM}}}))
	n.publish("noisy", "hanging", "hang")
}
