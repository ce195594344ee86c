package node_test

import (
	"net/http"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

func TestABlockedGoogleAccountCanBeReplaced(t *testing.T) {
	t.Parallel()
	for code, reason := range map[string]string{"policy_enforced": event.ReasonRevoked, "notACalendarUser": event.ReasonRevoked, "unauthorized_client": "unauthorized_client"} {
		t.Run(code, func(t *testing.T) {
			t.Parallel()
			p := openPhotographer(t, testnode.RealTime("a refusal whose Date header differs from the node's time counts as a wrong clock"))
			p.connect(piasAccount)
			p.wantEntries(firstEntry)
			p.google.Refuse(piasAccount, code, 0)
			p.call("PATCH /api/weddings/w1", `{"place":"Barn"}`)
			p.awaitPause(reason)
			if reason == event.ReasonRevoked {
				p.wantText(p.page(p.browser.Get(p.allow(piasAccount))), "Please choose another account")
			}
			p.connect("private@example.com")
			p.wantEntries("Noor & Sam, 40, 14:00-22:00, Barn", firstEntry) // the blocked account keeps what it had
			p.wantText(p.disconnect(), "Disconnected")
		})
	}
}

func TestConnectingFromAnOldTabKeepsTheNewAccess(t *testing.T) {
	t.Parallel()
	p := openPhotographer(t)
	second, third := p.allow(piasAccount), p.allow(piasAccount)
	p.connect("former@example.com")
	p.wantEntries(firstEntry)
	p.wantText(p.page(p.browser.Get(second)), "Connected.")
	if left := p.google.Calendars("former@example.com"); len(left) > 0 || p.google.HasAccess("former@example.com") {
		t.Errorf("the former account has %v, or still grants access", left)
	}
	p.wantEntries(firstEntry)

	p.google.Delete(p.google.Calendars(piasAccount)[0], true) // nothing has noticed that yet
	p.wantText(p.page(p.browser.Get(third)), "Connected.")
	p.wantEntries(firstEntry)
}

func TestASupplierCanAlwaysDisconnectGoogle(t *testing.T) {
	t.Parallel()
	p := openPhotographer(t)
	wantNone := func() {
		t.Helper()
		if left := p.Registry.Calendars(); len(left) > 0 {
			t.Fatalf("%v are left", left)
		}
	}
	p.connect("blocked@example.com")
	p.google.Refuse("blocked@example.com", "admin_policy_enforced", 0)
	p.disconnect()
	wantNone()

	p.connect(piasAccount)
	p.google.Faults().Add(vendors.Fault{Status: http.StatusServiceUnavailable})
	p.wantText(p.disconnect(), `action="/portal/calendar/google/delete?anyway"`)
	p.wantText(p.page(p.browser.PostForm(p.URL()+"/portal/calendar/google/delete?anyway", nil)), "Please delete the wedding calendar")
	wantNone()
}

func TestMergingTwinsLeavesOneGoogleEntry(t *testing.T) {
	t.Parallel()
	for _, ids := range [][2]string{{"w2", "w3"}, {"wedding:w2", "w3"}} {
		t.Run(ids[0]+" "+ids[1], func(t *testing.T) {
			t.Parallel()
			const twin = "Ada & Bo, 50, 14:00-15:00, Mill"
			p := openPhotographer(t)
			p.connect(piasAccount)
			for _, id := range ids {
				p.call("PATCH /api/weddings/"+id, `{"couple":"Ada & Bo","start":%q,"place":"Mill"}`, p.day(50))
				p.call("PUT /api/weddings/"+id+"/participants/pia", `{}`)
			}
			p.wantEntries(twin, twin, firstEntry)
			p.call("POST /api/weddings/"+ids[0]+"/merge", `{"duplicate":%q}`, ids[1])
			p.wantEntries(twin, firstEntry)
		})
	}
}
