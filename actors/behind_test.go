package actors_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/progress"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

type oneCore struct{}

func (oneCore) View() *cluster.View {
	return cluster.NewView(cluster.Member{Name: "n1", Roles: cluster.Core, State: cluster.Up})
}

// finder returns the node's incident finder. logTrouble is the result of each check of the log.
func (n *node) finder(logTrouble string) *incidents.Finder {
	return incidents.New(incidents.Config{
		Log: n.journal, Members: oneCore{}, Integrations: n.registry, Engine: n.System, Delays: n.Delays, Now: n.now,
		Troubles: func(context.Context) map[string]map[string]string {
			return map[string]map[string]string{"n1": {"log": logTrouble}}
		},
		Filling:      func(context.Context) []alerts.Filling { return nil },
		Began:        func(context.Context) (map[string]time.Time, error) { return nil, nil },
		Writes:       func() bool { return true },
		FindWeddings: func(context.Context, wedding.Query) ([]*wedding.Entry, error) { return nil, nil },
		Ignored:      func(context.Context, time.Time) alerts.IgnoredEvents { return alerts.IgnoredEvents{} },
		Backlog:      func(context.Context) (progress.Backlog, error) { return progress.Backlog{}, nil },
		Unreviewed:   func(context.Context) (alerts.Unreviewed, error) { return alerts.Unreviewed{}, nil },
		Wedding:      func(string) *wedding.Entry { return nil },
	})
}

// awaitIncidents waits until the incidents have the given IDs, and returns them.
func (n *node) awaitIncidents(ids ...string) (all []alerts.Incident) {
	n.t.Helper()
	finder := n.finder("")
	testkit.Eventually(n.t, fmt.Sprint("the incidents ", ids), func() ([]alerts.Incident, bool) {
		all = finder.All(n.t.Context(), nil)
		return all, slices.EqualFunc(all, ids, func(i alerts.Incident, id string) bool { return i.ID == id })
	})
	return all
}

func TestAccountsRateLimitIsReportedAsBehind(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	now, advance := atNoon()
	n := start(t, func(c *actors.Config) { c.Now = now })
	a := newSMSAccount(t, n)
	a.store(func(in *event.Integration) { in.Limits = event.Limits{PerSecond: 0.001, Burst: 1} })
	for i := range 8 {
		id := fmt.Sprint("phone", i)
		a.share(id, "cpl_"+id, nil)
		a.publish(id, ordinaryNews)
		a.awaitSent(1)
	}
	advance(time.Minute)
	testkit.EventuallyEqual(t, "the waiting deliveries", 7, func() float64 { return n.counts("wedsync_backlog_deliveries") })
	if got := n.awaitIncidents("behind:texts")[0]; !strings.Contains(got.Text, "limits.perSecond") || n.counts("wedsync_behind", "rate") != 1 {
		t.Errorf("the incident or the metric does not name the rate limit: %s", got.Text)
	}

	if got := n.awaitIncidents("behind:texts")[0]; got.Backlog.Publishers != "api" || !strings.Contains(got.Text, "mostly published by api;") {
		t.Errorf("the incident does not name the publisher: %+v", got)
	}

	seenBy := func(id string) []alerts.Incident {
		owner := incidents.Viewer{Integrations: []string{id}, Manages: func(in *event.Integration) bool { return in.ID == id }}
		return n.finder("").Visible(t.Context(), owner, nil)
	}
	if got := seenBy("phone0"); len(got) > 0 {
		t.Errorf("an owner whose message was sent sees %+v", got)
	}
	if got := seenBy("phone1"); len(got) != 1 || got[0].Kind != alerts.Behind || strings.Contains(fmt.Sprint(got), "texts") {
		t.Errorf("a waiting owner sees %+v, want the delay without the account", got)
	}

	if got := seenBy("texts"); len(got) != 1 || got[0].Backlog.Account != "texts" || strings.Contains(fmt.Sprint(got), "api") {
		t.Errorf("the account's owner sees %+v, want the delay without its publishers", got)
	}

	a.store(func(in *event.Integration) { in.Limits = event.Limits{PerSecond: 50} })
	a.awaitSent(8)
	n.awaitIncidents()
}

func TestLateIncidentNamesTheIntegrationsOwnLimit(t *testing.T) {
	t.Parallel()
	for setting, limits := range map[string]event.Limits{
		"limits.perSecond":               {PerSecond: 0.001, Burst: 1},
		"limits.maxInFlight":             {MaxInFlight: 1},
		"delivery.maxConcurrentWebhooks": {},
	} {
		t.Run(setting, func(t *testing.T) {
			t.Parallel()
			var seconds atomic.Int64
			began := time.Now()
			now := func() time.Time { return began.Add(time.Duration(seconds.Load()) * time.Second) }
			n := start(t, func(c *actors.Config) { c.Now, c.MaxInFlight, c.Timeout = now, 4, time.Hour })
			n.now = now // the events must be as old as the node thinks, however slowly it starts
			vendor, respond := newSink(t), make(chan struct{})
			defer close(respond)
			vendor.answers(func(receipt) int { <-respond; return http.StatusOK })
			n.connect("band", vendor, func(in *event.Integration) { in.Limits = limits })
			for i := range 10 {
				n.publish("band", fmt.Sprint("x", i), 0, 1)
			}
			n.health("band", func(h event.Health) bool { return h.InFlight > 0 && h.Waiting+h.InFlight == 10 })
			seconds.Add(3) // two such steps make the deliveries late, but not the vendor slow
			respond <- struct{}{}
			n.health("band", func(h event.Health) bool { return h.Attempts == 1 })
			seconds.Add(3)

			testkit.Eventually(t, "an incident that names the limit", func() ([]alerts.Incident, bool) {
				all := n.finder("").All(t.Context(), nil)
				return all, len(all) == 1 && strings.Contains(all[0].Text, "band is limited") && strings.Contains(all[0].Text, setting)
			})
		})
	}
}

func TestHangingVendorIsNamedWhileOthersWaitForItsSlot(t *testing.T) {
	t.Parallel()
	now, advance := atNoon()
	n := start(t, func(c *actors.Config) { c.Now, c.MaxInFlight, c.Timeout = now, 1, time.Hour })
	hanging, quick, respond := newSink(t), newSink(t), make(chan struct{})
	defer close(respond)
	hanging.answers(func(receipt) int { <-respond; return http.StatusOK })
	n.connect("band", hanging)
	n.connect("baker", quick)
	n.publish("band", "x", 0, 6)
	n.health("band", func(h event.Health) bool { return h.InFlight == 1 })
	n.publish("baker", "x", 0, 6)
	advance(time.Minute)

	n.health("baker", func(h event.Health) bool { return h.Behind && h.State == event.Healthy })
	n.health("band", func(h event.Health) bool { return h.Late >= 5 && !h.Behind && !strings.Contains(h.Reason, "limited") })
	all := n.finder("").All(t.Context(), nil)
	if !slices.ContainsFunc(all, func(i alerts.Incident) bool { return i.Kind == alerts.Late && i.Integrations == 1 }) {
		t.Errorf("got %+v, want an incident of the band's system alone", all)
	}
}

func TestLogThatMissesChecksIsDownOnlyIfItStoresNothing(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	now, advance := atNoon()
	n := start(t, func(c *actors.Config) { c.Now = now })
	finder := n.finder("context deadline exceeded")
	isDown := func() bool {
		advance(15 * time.Second)
		return slices.ContainsFunc(finder.All(t.Context(), nil), func(i alerts.Incident) bool { return i.Kind == alerts.LogDown })
	}
	for i := range 3 {
		before := n.journal.LastSeen()
		n.publish("band", "x", i, 1)
		testkit.EventuallyEqual(t, "the log to advance", true, func() bool { return n.journal.LastSeen() > before })
		if isDown() {
			t.Fatal("a log that stores events is reported as down")
		}
	}
	testkit.EventuallyEqual(t, "the log to be reported as down", true, isDown)
}
