package admin_test

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

func TestSkippedReplayIsNotCalledDelivered(t *testing.T) {
	t.Parallel()
	n, letters := refusing(t, 1)
	b := n.signedIn(t, adminKey)
	b.post("/admin/integration/a/pause", formOf("reason", "moving"), htmx()...).shows(t)
	b.await("/admin/integration/a", "Resume")
	form := addHidden(url.Values{}, b.post(fmt.Sprintf("/admin/dead-letters/%d/replay", letters[0].Seq), url.Values{}, htmx()...))
	b.post("/admin/dead-letters/end", form, htmx()...).shows(t, "0 delivered, 1 pending.")
	b.post("/admin/integration/a/delete", url.Values{}, htmx()...).shows(t)
	end := testkit.Eventually(t, "the replay to finish", func() (response, bool) {
		got := b.post("/admin/dead-letters/end", form, htmx()...)
		return got, !strings.Contains(got.body, "1 pending")
	})
	end.shows(t, "0 delivered, 1 skipped.", "The integration was deleted")
}

// oneDelivery is an analytics store that has the given records of any delivery.
type oneDelivery struct {
	fakeAnalytics
	ends     []analytics.DeliveryRow
	messages []analytics.MessageRow
}

func (s oneDelivery) Deliveries(context.Context, analytics.DeliveryQuery) ([]analytics.DeliveryRow, model.Cursor, error) {
	return s.ends, model.Cursor{}, nil
}

func (s oneDelivery) Messages(context.Context, string) ([]analytics.MessageRow, error) {
	return s.messages, nil
}

func (s oneDelivery) configure(c *api.Config) {
	c.Analytics = func() api.Analytics { return s }
}

func TestPendingDeliveryWaitsForItsResponse(t *testing.T) {
	t.Parallel()
	n := start(t, oneDelivery{}.configure)
	n.connect(t, "a", nil)
	n.mapTo(t, "a")
	n.sim.Faults().Add(vendors.Fault{Hang: true})
	defer n.sim.Faults().Clear()
	n.happen(t, "c:1", `{}`)
	b := n.signedIn(t, adminKey)
	const waiting = "Waiting for the vendor's response"
	b.await("/admin/deliveries?outcome=waiting", waiting)
	pending, err := n.journal.Waiting(t.Context(), 0, 1)
	must(t, err)
	path := "/admin/delivery/" + pending[0].Delivery.ID
	b.get(path).hides(t, "was not called")
	b.listen(timeout(t), path+"/live").next("status", waiting)
}

func TestDeliveryOfDeletedIntegrationIsNotOfferedAgain(t *testing.T) {
	t.Parallel()
	n := start(t, oneDelivery{ends: []analytics.DeliveryRow{{Integration: "a", Vendor: "webhook", Channel: "c:1", Outcome: event.Delivered}}}.configure)
	n.connect(t, "a", nil)
	b := n.signedIn(t, adminKey)
	b.get("/admin/delivery/dlv_1").shows(t, "Send again", `href="/admin/integration/a"`)
	must(t, n.registry.Delete(t.Context(), "a"))
	b.get("/admin/delivery/dlv_1").hides(t, "Send again", `href="/admin/integration/a"`)
}

func TestMessageAboutSeveralWeddingsIsExplained(t *testing.T) {
	t.Parallel()
	n := start(t, oneDelivery{
		ends:     []analytics.DeliveryRow{{Integration: "a", Vendor: "email", Outcome: event.Skipped, Reason: event.ReasonDigested}},
		messages: []analytics.MessageRow{{Weddings: []string{"w1", ""}}, {Weddings: []string{"w1", "w2", "w3"}}},
	}.configure)
	page := n.signedIn(t, adminKey).get("/admin/delivery/dlv_1")
	page.shows(t, "one message about 3 weddings")
	page.hides(t, "about 2 weddings", "was not called")
}

func TestReplayPreviewDoesNotDenyAnUpdate(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.connect(t, "a", nil)
	b := n.signedIn(t, adminKey)
	buried := 0
	for vendor, want := range map[string]string{"email": "written when it is sent", "webhook": "cannot be rebuilt"} {
		d := event.Delivery{ID: "dlv_" + vendor, Integration: "a", Vendor: vendor, Channel: event.RemindersChannel + "w1", EventID: "notice-1", WeddingID: "w1"}
		must(t, n.journal.AddDeadLetter(t.Context(), &event.DeadLetter{Delivery: d, Reason: "http_422"}))
		buried++
		seq := n.dead(t, buried)[buried-1].Seq
		page := b.get(fmt.Sprint("/admin/dead-letters/", seq))
		page.shows(t, want)
		page.hides(t, "would not be sent")
	}
}

func TestActorsHaveTheirIntegrationsNames(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.connect(t, "studio", nil)
	must(t, n.registry.Pause(t.Context(), "studio", event.Pause{Reason: "moving", By: "key:tester"}))
	n.mapTo(t, "studio")
	n.happen(t, "c:1", `{}`) // the pending delivery keeps the actor running
	b := n.signedIn(t, adminKey)
	for _, search := range []string{"", "stud", "the+studio"} {
		b.await("/admin/actors?q="+search, `href="/admin/integration/studio">The &lt;b&gt;studio`)
	}
}
