package node_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// step sends a request about a wedding, and waits for the messages that follow from it.
func (a agency) step(request, body string, args ...any) {
	a.t.Helper()
	if status, text := a.try(strings.Replace(request, " ", " /api/weddings/", 1), body, args...); status >= 300 {
		a.t.Errorf("%s: %d %s", request, status, text)
	}
	a.advanceTo(a.now().Add(10 * time.Minute))
}

// engage adds a supplier with a mailbox to a wedding. Her role is also her participant ID.
func (a agency) engage(id, role, supplier string) {
	a.t.Helper()
	a.step("PUT "+id+"/participants/"+role, `{"name":%[1]q,"role":%[2]q,"owner":{"supplierId":%[1]q},"email":"%[1]s@studio.test"}`, supplier, role)
}

func (a agency) mailCount() int { return len(a.sims.Email.Received()) }

// openTwins returns a studio whose baker has confirmed w1, and has since been added to its duplicate w2.
func openTwins(t *testing.T, day int) agency {
	t.Helper()
	a := openStudio(t)
	a.engage("w1", "baker", "tuva")
	a.answer("tuva", answers.Answer{Via: "link"})
	a.step("PATCH w2", `{"couple":"Noor & Sam","start":%q,"place":"Boathouse"}`, a.day(day))
	a.engage("w2", "baker", "tuva")
	return a
}

// waysToTidy has the requests that end the duplicate w2, with their bodies.
var waysToTidy = map[string]string{"POST w1/merge": `{"duplicate":"w2"}`, "DELETE w2": ""}

func forEachWayToTidy(t *testing.T, day int, test func(a agency, tidy func())) {
	t.Helper()
	for request, body := range waysToTidy {
		t.Run(request, func(t *testing.T) {
			t.Parallel()
			a := openTwins(t, day)
			test(a, func() { a.step(request, "%s", body) })
		})
	}
}

func (a agency) wantMailCount(want int) {
	a.t.Helper()
	if got := a.mailCount(); got != want {
		a.t.Fatalf("%d mails have arrived, want %d", got, want)
	}
}

func TestAnExactDuplicateChangesOnlyHerCalendar(t *testing.T) {
	t.Parallel()
	forEachWayToTidy(t, 40, func(a agency, tidy func()) {
		tidy()
		a.wantMailCount(3)
		a.wantMail(3, "Calendar update", "method=REQUEST", "!no longer needed", "!Please confirm")
		a.wantFindings("1/1")
	})
}

func TestADuplicatesWrongDateIsCorrectedOnce(t *testing.T) {
	t.Parallel()
	forEachWayToTidy(t, 41, func(a agency, tidy func()) {
		tidy()
		a.wantMail(3, "(was", a.start.AddDate(0, 0, 40).Format("2 January"), "!no longer needed")
		a.wantFindings("0/1 unconfirmed")
		a.step("PATCH w1", `{"status":"cancelled"}`)
		a.wantMailCount(4)
		a.wantMail(4, "cancelled")
	})
}

func TestASupplierWhomADuplicateSentAwayIsFlaggedAndThenCalledBack(t *testing.T) {
	t.Parallel()
	for name, sendAway := range map[string]func(agency){
		"cancelled": func(a agency) { a.step("PATCH w2", `{"status":"cancelled"}`) },
		"postponed": func(a agency) { a.step("PATCH w2", `{"status":"postponed"}`) },
		"removed":   func(a agency) { a.step("DELETE w2/participants/baker", "") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			forEachWayToTidy(t, 40, func(a agency, tidy func()) {
				sendAway(a)
				a.wantMailCount(3)
				if findings, row := a.findings(), a.row("baker"); row.Twin != "w2" || !strings.Contains(findings, "0/1 twin") {
					a.t.Errorf("the findings are %q, and her row is %+v", findings, row)
				}
				tidy()
				a.wantMailCount(4)
				a.wantMail(4, "Please confirm", "method=REQUEST", "!no longer needed", "!Wedding cancelled")
				a.wantFindings("0/1 unconfirmed")
			})
		})
	}
}

func TestThePlannerSettlesWhatATwinHasSaid(t *testing.T) {
	t.Parallel()
	a := openTwins(t, 41)
	a.step("DELETE w2/participants/baker", "")
	a.wantFindings("0/1 twin 0/0 no_participants")
	a.step("POST w1/recipients/baker/told", "")
	a.wantFindings("1/1 0/0 no_participants")
	a.wantMailCount(3)
}

func TestDeletingADoubtfulTwinSendsHerAwayAndFlagsHerRow(t *testing.T) {
	t.Parallel()
	a := openTwins(t, 41)
	a.step("PATCH w2", `{"couple":"Noor & Samuel"}`)
	a.step("DELETE w2", "")
	a.wantMail(a.mailCount(), "no longer needed", "Samuel")
	a.wantFindings("0/1 twin")
	a.step("POST w1/recipients/baker/told", "")
	a.wantFindings("1/1")
}

func TestDeletingADoubtfulTwinFlagsEverySimilarWedding(t *testing.T) {
	t.Parallel()
	a := openTwins(t, 41)
	a.step("PATCH w2", `{"couple":"Noor & Samuel"}`)
	a.step("PATCH w3", `{"couple":"Noor & Idris","start":%q,"place":"Granary"}`, a.day(41))
	a.engage("w3", "baker", "tuva")
	a.step("DELETE w2", "")
	if findings := a.findings(); strings.Count(findings, "twin") != 2 {
		t.Errorf("the findings are %q, want a twin in both weddings", findings)
	}
}

func TestADuplicatesHeldMessagesAreNotSent(t *testing.T) {
	t.Parallel()
	forEachWayToTidy(t, 40, func(a agency, tidy func()) {
		a.call("PATCH /api/contacts/"+registry.ContactID(facts.Owner{"supplierId": "tuva"}), `{"timeZone":"UTC","quietHours":{"from":"11:00","to":"18:00"}}`)
		a.step("PATCH w2", `{"place":"Granary"}`)
		a.step("DELETE w2/participants/baker", "")
		tidy()
		a.wantMailCount(2)
		a.advanceTo(a.now().Add(12 * time.Hour))
		a.wantMailCount(3)
		a.wantMail(3, "Boathouse", "!Granary", "!no longer needed")
	})
}

func TestAMergeFollowsTheLastDecisionAboutASupplier(t *testing.T) {
	t.Parallel()
	a := openTwins(t, 40)
	a.step("DELETE w1/participants/baker", "")
	a.engage("w1", "harp", "maeve")
	a.step("DELETE w1/participants/harp", "")
	a.engage("w2", "harp", "maeve")
	before := a.mailCount()
	a.step("POST w1/merge", `{"duplicate":"w2"}`)
	a.wantMailCount(before + 2)
	for n := before + 1; n <= before+2; n++ {
		if strings.Contains(string(a.received(a.sims.Email, n).Body), "tuva@") {
			a.wantMail(n, "no longer needed")
		} else {
			a.wantMail(n, "maeve@", "method=REQUEST", "!no longer needed")
		}
	}
	a.wantFindings("0/1 unconfirmed vacancy")
}

func TestAMergeLeavesEachSupplierHerOwnItems(t *testing.T) {
	t.Parallel()
	a := openTwins(t, 40)
	a.engage("w1", "music", "maeve")
	a.engage("w2", "music", "idris")
	const items = `{"items":{
		"ceremony":{"title":"Ceremony","participants":["music"]},
		"arrive":{"title":"Arrival","time":%q,"participants":["music","baker"]},
		%[2]q:{"title":%[2]q,"time":%[3]q,"participants":["music"]}}}`
	a.step("PATCH w1", items, "10:00", "harp", "16:00")
	a.step("PATCH w2", items, "11:00", "oud", "20:00")
	a.step("POST w1/merge", `{"duplicate":"w2"}`)

	w := a.wedding()
	var got []string
	for _, item := range w.RunSheet(nil).Items {
		got = append(got, fmt.Sprint(item.Time, " ", item.Title, " ", item.Participants))
	}
	want := []string{"10:00 Arrival [baker music]", "11:00 Arrival [idris]", "14:00 Ceremony [idris music]", "16:00 harp [music]", "20:00 oud [idris]"}
	if !slices.Equal(got, want) {
		t.Errorf("the items are %q, want %q", got, want)
	}
	if id := w.CoupleID(); id != "w1" {
		t.Errorf("vendors now know the couple as %s", id)
	}
	a.wantFindings("0/3 unconfirmed unconfirmed unconfirmed")
}

func TestAGoogleCalendarLosesTheDuplicate(t *testing.T) {
	t.Parallel()
	for request, body := range waysToTidy {
		t.Run(request, func(t *testing.T) {
			t.Parallel()
			const entry = "Noor & Sam, 40, 14:00-22:00, Boathouse, Deck"
			p := openPhotographer(t)
			p.connect("pia")
			p.step("PATCH w2", `{"couple":"Noor & Sam","start":%q,"place":"Granary"}`, p.day(41))
			p.step("PUT w2/participants/pia", `{}`)
			p.wantEntries(entry, "Noor & Sam, 41, 14:00-15:00, Granary")
			p.step(request, "%s", body)
			p.wantEntries(entry)
		})
	}
}
