package actors_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/cluster/peers"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// countingEnd counts the health reports that other nodes return.
type countingEnd struct {
	end
	reports *atomic.Int64
}

func (e countingEnd) Ask(ctx context.Context, node, kind string, body []byte) ([]byte, error) {
	if kind != "actors.healths" {
		return e.end.Ask(ctx, node, kind, body)
	}
	var page struct {
		Healths []event.Health `json:"healths"`
	}
	answer, err := e.end.Ask(ctx, node, kind, body)
	if err == nil {
		err = json.Unmarshal(answer, &page)
	}
	e.reports.Add(int64(len(page.Healths)))
	return answer, err
}

// Pages, incidents and late counts fetch the same number of reports, however many other integrations are active.
func TestHealthListsFetchOnlyWhatTheyNeed(t *testing.T) {
	t.Parallel()
	c := newNodes(t)
	c.owners("n1")
	x := &exchange{handlers: map[string]peers.Handler{}, cut: map[string]bool{}}
	var reports atomic.Int64
	with := func(name string) *node {
		return c.join(name, func(cfg *actors.Config) {
			cfg.Peers, cfg.PassivateAfter = countingEnd{end{x, name}, &reports}, time.Hour
			cfg.Breaker.OpenFor, cfg.Breaker.MaxOpenFor = time.Hour, time.Hour
		})
	}
	owner, asker := with("n1"), with("n2")
	owner.awaitShards()
	up, down := newSink(t), newSink(t)
	down.answers(always(http.StatusServiceUnavailable))
	owner.connect("down", down)
	owner.publish("down", "x", 0, 1)
	owner.health("down", func(h event.Health) bool { return h.State == event.Open })
	held := &event.Delivery{V: event.Version, ID: "d", EventID: "e", EventSeq: 1, Channel: "a:b", Integration: "i1", NotBefore: time.Now().Add(time.Hour)}
	if err := owner.journal.Work.Enqueue(t.Context(), held); err != nil {
		t.Fatal(err)
	}
	isDown := func(h event.Health) bool { return h.Integration == "down" && h.State == event.Open }
	page := func() bool {
		got := asker.HealthsOf(t.Context(), []string{"i1", "down", "missing"})
		return len(got) == 2 && isDown(got[0]) && got[1].State == event.Healthy && got[1].Scheduled == 1
	}
	active := 0
	for _, size := range []int{4, 40} {
		for ; active < size; active++ {
			id := fmt.Sprint("i", active)
			owner.connect(id, up)
			owner.health(id, func(h event.Health) bool { return h.State == event.Healthy })
		}
		for name, list := range map[string]func() bool{
			"a page":    page,
			"incidents": func() bool { return slices.ContainsFunc(asker.NotableHealths(t.Context()), isDown) },
			"late":      func() bool { return asker.Late(t.Context(), model.ByIntegration)["i0"] == 0 },
		} {
			// An actor that is slow to reply is reported as unknown, so the count is exact only on a quiet machine.
			testkit.Eventually(t, fmt.Sprintf("%s to fetch 2 of %d reports", name, size+1), func() (int64, bool) {
				reports.Store(0)
				right := list()
				return reports.Load(), right && reports.Load() == 2
			})
		}
	}
}
