package admin_test

import (
	"context"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/metrics/observer"
	"github.com/wedsync/wedsync/edge/api"
)

func TestActorsPageFiltersAndUpdates(t *testing.T) {
	t.Parallel()
	n := start(t)
	b := n.signedIn(t, adminKey)
	b.get("/admin/actors").shows(t, `href="/admin/actors"`, "on n1", "Shard 0", "Totals by node", "What the columns mean")
	b.get("/admin/actors?kind=shard&shard=0").shows(t, "1 matching actor")
	b.get("/admin/actors?q=dashboard").shows(t, "No actors found")
	b.get("/admin/actors?shard=x").shows(t, "There is no shard")
	b.get("/admin/actors?node=n9").shows(t, "the nodes with actors are n1")
	b.get("/admin/actors?kind=cake").shows(t, "no such kind")

	n.publish(t, "supplier:dashboard:42", `{}`)
	b.listen(timeout(t), "/admin/actors/live?q=dashboard").next("actors", "supplier:dashboard:42")
}

func TestActorsPageShowsFailuresAsText(t *testing.T) {
	t.Parallel()
	at := time.Date(2027, 6, 12, 16, 0, 0, 0, time.UTC)
	n := start(t, func(c *api.Config) {
		c.Actors = func(_ context.Context, _ []string, q observer.ActorQuery) observer.ActorList {
			if q.Kind == "job" {
				return observer.ActorList{Items: []observer.ActorStatus{
					{Node: "e1", Kind: "job", ID: "outbox", State: "restarting", LastPanic: &observer.ActorPanic{Text: "bad row", At: at}},
					{Node: "e1", Kind: "job", ID: "keys-watch", State: "running"},
				}}
			}
			return observer.ActorList{
				Items: []observer.ActorStatus{
					{Node: "n1", Shard: new(1), Kind: "channel", ID: "<i>a</i>", State: "stuck", Mailbox: 1234, BusyFor: event.Duration(12 * time.Second)},
					{Node: "n1", Shard: new(2), Kind: "shard", State: "restarting", RestartAt: at, LastPanic: &observer.ActorPanic{Text: "<script>oops", At: at}},
					{Node: "n1", Shard: new(3), Kind: "integration", ID: "crm", State: "backoff", Breaker: "open", NextAttempt: at},
				},
				Total:   70,
				Totals:  []observer.ActorTotal{{Node: "n1", Kind: "channel", Actors: 70, Unhealthy: 3}},
				Missing: []observer.MissingNode{{Node: "n2", Reason: "it is not reachable"}},
			}
		}
	})
	page := n.signedIn(t, adminKey).get("/admin/actors")
	page.shows(t, "70 actors, 3 unhealthy", "The worst 3 of 70", "are not shown: it is not reachable", "On one message for 12 s", "1,234", "Restarting", "Next attempt <time", "oops")
	page.shows(t, "1 background job has panicked", "job on e1", "bad row")
	page.hides(t, "<script>oops", "<i>a", "keys-watch")
}
