package node_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/analytics/recording"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// singleNodeJobs are the jobs that keep running on a single node without an outbox.
const singleNodeJobs = `alerts analytics-recorder analytics-weddings audit backlog calendars circuits-watch config-watch contact-repair
	delivery-records event-types-watch health incidents keys-watch keys-writer log-access log-alerts mailboxes maintenance master-key
	notices outages preflight reminders retention revocations-watch revocations-writer secret-expiry secrets-watch
	sessions-watch sessions-writer shard-events shard-held shard-lease shard-queue unreachable-addresses wedding-index`

func TestEveryJobWorksAgainAfterAPanic(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	testkit.Need(t, testkit.ClickHouse)
	const plannerMail = "pia@planner.test"
	faults := &jobFaults{atStart: true}
	a := openStudio(t, withReminders, faults.install, func(c *node.Config) {
		c.Log.Shards, c.ClickHouse.DSN, c.Planner.Email = 1, recording.Embedded, plannerMail
		c.Preflight = node.PreflightConfig{At: "08:00", TimeZone: "UTC", Days: 36} // from day 4
	})
	night := &event.QuietHours{From: "22:00", To: "07:00", TimeZone: "UTC"}
	a.route("rosa", event.Target{Integration: "email", Recipients: []string{rosaMail}, QuietHours: night})
	a.advanceTo(monday.Add(23 * time.Hour))
	a.call("PATCH /api/weddings/w1", `{"place":"Orangery"}`)
	a.flush()

	names := strings.Fields(singleNodeJobs)
	testkit.Eventually(t, "the list of jobs", func() (listed []string, ok bool) {
		for _, j := range a.actors("kind=job").Items {
			listed = append(listed, j.ID)
		}
		slices.Sort(listed)
		return listed, slices.Equal(listed, names)
	})
	for _, name := range names {
		if name != "audit" { // it runs until its queue is closed, so it panics only at its start
			a.breakJob(faults, "test", name)
		}
	}
	testkit.EventuallyEqual(t, "the jobs that have panicked", len(names), func() int { return len(a.actors("").PanickedJobs) })
	for _, name := range []string{"audit", "migration"} {
		a.awaitResponse("/metrics", fmt.Sprintf("wedsync_job_panics_total{name=%q} 1", name))
	}

	t.Log("the held delivery and its reminder")
	a.wantMailAt(monday.Add(day+7*time.Hour), rosaMail, "Orangery")
	a.advanceTo(monday.Add(3 * day))
	a.wantMail(2, "Reminder")

	t.Log("a new key, integration and event")
	crm := a.ledger("crm", "couple:**")
	crm.setOpen()
	a.withKey("channels:publish", "").emit("couple:updates:w1", "guest_count.changed", 0, `"guestCount":71`)
	if got := crm.entries(); !strings.HasPrefix(got, "71/") {
		t.Errorf("the new integration received %q", got)
	}

	t.Log("their records in ClickHouse")
	a.awaitResponse("/api/audit", "key.create")
	a.awaitResponse("/api/deliveries?integration=crm", `"delivered"`)

	t.Log("the preflight")
	a.wantMailAt(monday.Add(4*day+8*time.Hour), plannerMail, "Noor")
}

func TestWeddingsExpireAfterAPanicInMaintenance(t *testing.T) {
	t.Parallel()
	var faults jobFaults
	a := openAgency(t, faults.install)
	a.call("PATCH /api/weddings/w1", `{"start":%q}`, a.day(40))
	a.breakJob(&faults, "test", "maintenance")
	a.advanceTo(monday.Add(42*day + wedding.KeptFor))
	a.wantRefusal(http.StatusNotFound, "no wedding", "GET /api/weddings/w1", "")
}

func TestRestartedIndexDropsTheWeddingsThatWereRemovedMeanwhile(t *testing.T) {
	t.Parallel()
	var faults jobFaults
	a := openAgency(t, faults.install)
	for _, id := range []string{"w1", "w2"} {
		a.call("PATCH /api/weddings/"+id, `{"start":%q}`, a.day(40))
	}
	a.flush()
	func() {
		faults.paused.Lock()
		defer faults.paused.Unlock()
		a.breakJob(&faults, "test", "wedding-index")
		a.must(a.Journal.Weddings().Delete(t.Context(), "w1"))
	}()
	found, err := a.System.Weddings().Find(t.Context(), wedding.Query{})
	if err != nil || len(found) != 1 || found[0].ID != "w2" {
		t.Errorf("the index has %+v, %v", found, err)
	}
}

func TestRepeatedPanicsOnAnEdgeNodeRaiseAnIncidentThatEnds(t *testing.T) {
	t.Parallel()
	const edge = "n1"
	var faults jobFaults
	c := startTwoNodes(t, func(c *node.Config) {
		c.Alerts = node.AlertsConfig{Every: 100 * time.Millisecond, TellAfter: 100 * time.Millisecond, ResolveAfter: 100 * time.Millisecond}
		if c.Node.Name == edge {
			faults.install(c)
		}
	})
	a := agency{&office{Node: c.nodes[0], t: t}, agencyKey}
	awaitAlert := func(eventType string) {
		t.Helper()
		testkit.EventuallyEqual(t, eventType, true, func() bool {
			return slices.ContainsFunc(a.events(event.IncidentsChannel), func(ev *event.Event) bool {
				return ev.Type == eventType && strings.Contains(string(ev.Payload), "jobs on the node "+edge)
			})
		})
	}
	for range 3 {
		a.breakJob(&faults, edge, "log-access")
	}
	a.awaitResponse("/api/incidents", "repeated panics in log-access")
	awaitAlert("incident.started")
	a.must(c.nodes[1].Ready(t.Context()))

	faults.ahead.Store(int64(30 * time.Minute))
	awaitAlert("incident.ended")
	a.awaitResponse("/api/incidents", `"items":[]`)
}
