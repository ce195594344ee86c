package season_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/vendors"
)

// report keeps the findings of a step until the end of its round.
func (w *world) report(findings []finding) { w.findings = append(w.findings, findings...) }

func failure(check, format string, args ...any) []finding {
	return []finding{{check: check, problem: fmt.Sprintf(format, args...)}}
}

// A pendingDelivery is an item of the pending list.
type pendingDelivery struct{ ID, Integration, Vendor, Owner, EventType, WeddingID string }

// pending returns the listed deliveries that are about weddings.
func (w *world) pending() []pendingDelivery {
	all := list[pendingDelivery](&w.stage, "/api/deliveries/waiting?limit=1000")
	return filter(all, func(d pendingDelivery) bool { return d.WeddingID != "" && d.Integration != productID })
}

// recipient returns the system's integration, or the supplier for a mail or a text.
func (d pendingDelivery) recipient() string {
	if d.Vendor == "email" || d.Vendor == "sms" {
		return strings.TrimPrefix(d.Owner, "supplierId=")
	}
	return d.Integration
}

// owed returns a delivery for each person and system that must learn of the wedding's new date.
func (w *wedding) owed() (all []pendingDelivery) {
	for _, b := range filter(w.team(), func(b *booking) bool { return b.coming() != "" }) {
		add := func(system string) {
			all = append(all, pendingDelivery{Integration: system + "-" + b.id, WeddingID: w.id})
		}
		if b.chat == nil {
			all = append(all, pendingDelivery{Vendor: "email", Owner: b.id, WeddingID: w.id})
		}
		if b.hasCRM {
			add("crm")
		}
		for _, v := range b.recordKeepers() {
			add(v.Name())
		}
		for _, system := range filter([]*recipeSystem{b.chat, b.base}, func(s *recipeSystem) bool { return s != nil }) {
			add(system.name)
		}
	}
	return all
}

// checkListed makes sure that the pending list has a delivery for everybody who is owed one.
func checkListed(listed, owed []pendingDelivery) []finding {
	for _, want := range owed {
		isHers := func(d pendingDelivery) bool { return d.recipient() == want.recipient() }
		if !slices.ContainsFunc(listed, isHers) {
			return failure("pending", "the list has nothing for %s: %v", want.recipient(), listed)
		}
	}
	return nil
}

// checkKept makes sure that a backup's pending deliveries are still listed before the review, and that the incident counts them.
func checkKept(saved, listed []pendingDelivery, counted int) []finding {
	for _, d := range saved {
		if !slices.Contains(listed, d) {
			return failure("pending", "since the restore, the list lacks %v", d)
		}
	}
	if counted < len(saved) {
		return failure("pending", "the incident counts %d deliveries that wait for the review, but the backup has %d", counted, len(saved))
	}
	return nil
}

// checkDrained makes sure that nothing is pending after a rest.
func checkDrained(listed []pendingDelivery, counted int) []finding {
	if len(listed) > 0 || counted > 0 {
		return failure("pending", "%d deliveries still wait for a review, and the list has %v", counted, listed)
	}
	return nil
}

// awaitingReview returns the number of deliveries that the incident counts.
func (w *world) awaitingReview() int {
	type incident struct {
		ID      string
		Waiting int
	}
	for _, i := range list[incident](&w.stage, "/api/incidents") {
		if i.ID == "review" {
			return i.Waiting
		}
	}
	return 0
}

// An arrival is a message or a write that a vendor has received about a wedding.
type arrival struct {
	at               time.Time
	vendor, delivery string // the delivery's ID is "" if the protocol lacks it
	text             string
}

type arrivals []arrival

// arrivedSince includes repeats.
func (w *world) arrivedSince(t time.Time) (all arrivals) {
	for _, m := range w.messages() {
		if !m.isAlert() && !isStranger(m.to) {
			all = append(all, arrival{m.at, m.to, m.delivery, m.text})
		}
	}
	for _, v := range append([]vendors.Vendor{w.crm}, w.systems...) {
		for _, r := range v.Received() {
			if len(r.Body) > 0 && (v != w.crm || w.hasCRMOn(openCall(r).Channel)) {
				all = append(all, arrival{r.At, v.Name(), r.ID, string(r.Body)})
			}
		}
	}
	for _, system := range w.recipeSystems {
		all = append(all, system.received()...)
	}
	return filter(all, func(a arrival) bool { return !a.at.Before(t) })
}

func (all arrivals) about(weddings []*wedding) arrivals {
	return filter(all, func(a arrival) bool {
		return slices.ContainsFunc(weddings, func(wed *wedding) bool { return strings.Contains(a.text, wed.surname) })
	})
}

// among returns the arrivals of those deliveries that belong to some weddings.
func (all arrivals) among(deliveries []pendingDelivery, weddings []*wedding) arrivals {
	return filter(all.about(weddings), func(a arrival) bool {
		return slices.ContainsFunc(deliveries, func(d pendingDelivery) bool { return d.ID == a.delivery })
	})
}

// checkHeld fails if anything has arrived that must wait for a review.
func checkHeld(early arrivals) []finding {
	if len(early) == 0 {
		return nil
	}
	first := early[0]
	return failure("held", "%d deliveries have arrived before the review, such as this at %s on %s: %.300q",
		len(early), first.vendor, first.at.In(berlin).Format(storyTime), first.text)
}

// checkNews makes sure that she and her CRM have the latest change, although the wedding still awaits its review.
func (e *evidence) checkNews() []finding {
	problem := e.checkMessages()
	start := instant(e.wedding.view.Start)
	hasStart := func(c crmCall) bool { return c.statements()[factStart] == start }
	if e.hasCRM && e.coming() != "" && !slices.ContainsFunc(e.calls, hasStart) {
		problem = "her CRM lacks the start " + start
	}
	if problem == "" {
		return nil
	}
	return []finding{{check: "news", problem: "before the review, " + problem, evidence: e}}
}

// confirmedWithout returns the bookings whose rows are confirmed, except those of suppliers with one of some deliveries.
func (w *world) confirmedWithout(pending []pendingDelivery) map[*booking]bool {
	confirmed := map[*booking]bool{}
	for _, wed := range w.weddings {
		rows := w.rows(wed.path())
		for _, b := range wed.bookings {
			waits := slices.ContainsFunc(pending, func(d pendingDelivery) bool { return d.WeddingID == wed.id })
			if !waits && b.rowIn(rows).State == "confirmed" {
				confirmed[b] = true
			}
		}
	}
	return confirmed
}

// awaitingRepeat returns the bookings whose rows have kept their answers, and reports each row that counts as up to date before the review.
func (w *world) awaitingRepeat() map[*booking]bool {
	answered := map[*booking]bool{}
	for _, wed := range w.weddings {
		rows := w.rows(wed.path())
		for _, b := range wed.bookings {
			row := b.rowIn(rows)
			answered[b] = row.Answer != nil
			if row.State == "delivered" {
				w.report(failure("row", "%s counts as up to date before the review", b.name))
			}
		}
	}
	return answered
}

func checkConfirmations(saved, restored map[*booking]bool) []finding {
	for b := range saved {
		if !restored[b] {
			return failure("answer", "the restore has lost %s's confirmation", b.name)
		}
	}
	return nil
}

func TestRestoreChecksCanFail(t *testing.T) {
	t.Parallel()
	ada := &booking{supplier: &supplier{id: "s0", name: "Ada", hasCRM: true}, participant: "p1"}
	wed := &wedding{id: "Okafor01", surname: "Okafor", bookings: []*booking{ada}}
	weddings := []*wedding{wed}
	both := []pendingDelivery{{ID: "mail", Vendor: "email", Owner: "supplierId=s0"}, {ID: "call", Integration: "crm-s0"}}
	early := arrivals{{delivery: "call", text: wed.id}}
	if got := slices.Concat(checkListed(both, wed.owed()), checkKept(both, both, 2), checkHeld(early.among(both[:1], weddings))); len(got) > 0 {
		t.Errorf("without a fault, the checks find %v", got)
	}
	for fault, findings := range map[string][]finding{
		"the list lacks her mail":                 checkListed(both[1:], wed.owed()),
		"the list lacks her CRM":                  checkListed(both[:1], wed.owed()),
		"the restore drops a delivery":            checkKept(both, both[:1], 2),
		"the incident overlooks a delivery":       checkKept(both, both, 1),
		"a delivery stays pending":                checkDrained(both[:1], 0),
		"the incident outlasts the review":        checkDrained(nil, 1),
		"a review releases another wedding":       checkHeld(early.about(weddings)),
		"a new change releases an older delivery": checkHeld(early.among(both, weddings)),
		"the restore drops a confirmation":        checkConfirmations(map[*booking]bool{ada: true}, nil),
		"her CRM's news waits for the review":     (&evidence{booking: *ada, wedding: wedding{view: view{Start: opening}}}).checkNews(),
		"her own news waits for the review":       (&evidence{booking: booking{supplier: &supplier{}, truth: facts{factStatus: statusOn}}}).checkNews(),
	} {
		if len(findings) == 0 {
			t.Errorf("no check notices: %s", fault)
		}
	}
}
