package node_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

const day = 24 * time.Hour

// wantMailAt advances the clock, and checks that exactly one more mail with a text arrives, within a minute of a time.
func (a agency) wantMailAt(at time.Time, address, text string) {
	a.t.Helper()
	count := func() int {
		return len(slices.DeleteFunc(a.mailsTo(address), func(m string) bool { return !strings.Contains(m, text) }))
	}
	before := count()
	a.advanceTo(at.Add(-time.Minute))
	early := count() - before
	a.advanceTo(at.Add(time.Minute))
	if all := count() - before; early != 0 || all != 1 {
		a.t.Fatalf("%s got %d mails with %q, %d of them before %v:\n%.1500q", address, all, text, early, at, a.mailsTo(address))
	}
}

// restart replaces the node by one with the same folder and clock.
func (o *office) restart() {
	o.t.Helper()
	o.must(o.Close())
	o.StartAgain()
}

func TestWeeksOfPlanning(t *testing.T) {
	t.Parallel()
	const bandMail, plannerMail = "ole@band.test", "pia@planner.test"
	a := openStudio(t, withReminders, func(c *node.Config) {
		c.Planner.Email = plannerMail
		c.Preflight = node.PreflightConfig{At: "08:00", TimeZone: "UTC", Days: 7}
	})
	night := &event.QuietHours{From: "22:00", To: "07:00", TimeZone: "UTC"}
	a.route("rosa", event.Target{Integration: "email", Recipients: []string{rosaMail}, QuietHours: night})
	a.route("band", event.Target{Integration: "email", Recipients: []string{bandMail}, Digest: &event.Digest{Window: event.Duration(2 * time.Hour)}})

	a.advanceTo(monday.Add(23 * time.Hour))
	a.call("PATCH /api/weddings/w1", `{"place":"Orangery"}`)
	a.advanceTo(monday.Add(day))
	a.call("PATCH /api/weddings/w1", `{"guestCount":71}`)
	a.wantMailAt(monday.Add(day+time.Hour), bandMail, "Orangery")
	a.restart()
	if n := len(a.mailsTo(rosaMail)); n > 0 {
		t.Errorf("the florist got %d mails at night", n)
	}
	a.wantMailAt(monday.Add(day+7*time.Hour), rosaMail, "71 (was 64)")
	if all := a.mailsTo(rosaMail); len(all) != 1 || !strings.Contains(all[0], "Venue: Orangery") {
		t.Errorf("the night's changes are not one mail: %.1500q", all)
	}

	a.answer("band", answers.Answer{Via: "link"})
	a.advanceTo(monday.Add(2 * day))
	a.wantMailAt(monday.Add(2*day+7*time.Hour), rosaMail, "Reminder") // it became due in her quiet hours

	a.advanceTo(monday.Add(35 * day))
	var preflights []time.Duration
	for _, ev := range a.events(event.PlannerChannel + "preflight") {
		preflights = append(preflights, ev.AcceptedAt.Sub(monday).Truncate(time.Minute))
	}
	if want := []time.Duration{33*day + 8*time.Hour, 34*day + 8*time.Hour}; !slices.Equal(preflights, want) {
		t.Errorf("the preflights came after %v, want %v", preflights, want)
	}
	a.wantMailAt(monday.Add(35*day+8*time.Hour), plannerMail, "Noor")
	if n := len(a.mailsTo(bandMail)); n != 1 {
		t.Errorf("the band has %d mails, want only its digest", n)
	}
}

func TestExpiryFollowsTheClock(t *testing.T) {
	t.Parallel()
	p := openPhotographer(t)
	reader := p.withKey("weddings:read", fmt.Sprintf(`,"expiresAt":%q`, p.day(7)))

	p.wantText(p.calendarPage(), "Google")
	p.advanceTo(p.now().Add(access.SessionAge))
	if strings.Contains(p.calendarPage(), "Google") {
		t.Error("the session has not expired")
	}

	reader.get("weddings/w1")
	p.advanceTo(monday.Add(8 * day))
	reader.wantRefusal(http.StatusUnauthorized, "expired", "GET /api/weddings/w1", "")

	p.advanceTo(monday.Add(40*day + wedding.KeptFor))
	p.get("weddings/w1")
	p.advanceTo(p.now().Add(day))
	p.wantRefusal(http.StatusNotFound, "no wedding", "GET /api/weddings/w1", "")
}

func TestANodeSettlesWhileAVendorIsDown(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	fix := a.sims.Email.Faults().Add(vendors.Fault{Status: 421})
	a.call("PUT /api/weddings/w1/participants/rosa", `{"email":%q}`, rosaMail)
	a.advanceTo(a.now().Add(5 * time.Second))
	a.wantState("rosa", tracking.StatePending)
	fix()
	a.advanceTo(a.now().Add(time.Hour))
	a.wantState("rosa", tracking.Delivered)
}

func TestANodeDoesNotSettleDuringACall(t *testing.T) {
	t.Parallel()
	o := openStudio(t)
	o.call("DELETE /api/mappings/archive", "")
	o.route("rosa", event.Target{Integration: "email", Recipients: []string{rosaMail}})
	defer o.sims.Email.Faults().Add(vendors.Fault{Hang: true})()
	o.tryUnsettled("POST /api/channels/supplier:dashboard:rosa/publish", `{"type":"wedding.cancelled","payload":{"coupleId":"w1"}}`)
	testkit.EventuallyEqual(t, "the calls in progress", 1, o.System.InFlight)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	if err := o.Config().Clock.Settle(ctx); err == nil || !strings.Contains(err.Error(), "a worker of shard") {
		t.Errorf("got %v, want an error that names the worker", err)
	}
}
