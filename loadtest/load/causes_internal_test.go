package load

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

func TestCauseOfAWait(t *testing.T) {
	t.Parallel()
	begun := time.Unix(0, 0)
	// calls returns n calls, one a second from the given second on.
	calls := func(from, n, status int, lasting time.Duration) (all []call) {
		for i := range n {
			at := begun.Add(time.Duration(from+i) * time.Second)
			all = append(all, call{at: at, ended: at.Add(lasting), status: status, taken: status == http.StatusOK})
		}
		return all
	}
	for _, c := range []struct {
		want         string
		calls        []call
		limits       event.Limits
		queued, busy float64
	}{
		{want: "its rate limit (429)", calls: calls(10, 2, http.StatusTooManyRequests, 0), busy: 2},
		{want: "(1 per second)", calls: calls(10, 10, http.StatusOK, 0), limits: event.Limits{PerSecond: 1}, busy: 2},
		{want: "every 1s", calls: calls(0, 20, http.StatusOK, 0), limits: event.Limits{PerRecipient: event.Duration(time.Second), RecipientBurst: 5}},
		{want: "calls to crm failed", calls: calls(12, 1, http.StatusBadGateway, 0), queued: 3},
		{want: "responded slowly", calls: calls(11, 1, http.StatusOK, 9*time.Second)},
		{want: "call slots", calls: calls(10, 10, http.StatusOK, 0), limits: event.Limits{PerSecond: 5}, queued: 3, busy: 2},
		{want: "the CPU was full", busy: 1.9},
		{want: "unknown", calls: calls(0, 5, http.StatusBadGateway, 0), busy: 1}, // the failures were over before it began
	} {
		rep := &Report{Processors: 2, Series: Series{
			Seconds: []float64{10, 15, 20}, Machine: slices.Repeat([]float64{c.busy}, 3),
			Nodes: map[string]*NodeSeries{"n1": {Queued: slices.Repeat([]float64{c.queued}, 3)}},
		}}
		w := wait{vendor: "crm", limits: c.limits, from: 10 * time.Second, to: 20 * time.Second, calls: c.calls}
		if got := w.cause(begun, rep); !strings.Contains(got, c.want) {
			t.Errorf("got %q, want %q in it", got, c.want)
		}
	}
}
