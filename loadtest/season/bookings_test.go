package season_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
)

// commonID is a number that every supplier's system gives the wedding.
const commonID = "1001"

// ownID is a bookingId that no other supplier uses.
func (b *booking) ownID() string { return "job-" + b.id }

// anyID returns one of the bookingIds by which sources know her job, or "" for an event without one.
func (t *turn) anyID(b *booking) string { return pick(t.dice, commonID, commonID, b.ownID(), "") }

// The sources of an event about a booking.
const (
	byProduct = "the product"
	byHerKey  = "her key"
	byHerApp  = "her app"
	byHerCRM  = "her CRM"
	byCouple  = "the couple"
)

// coming returns her ID in the wedding, or "" if she was removed or her booking is cancelled.
func (b *booking) coming() string {
	if b.cancelledBy != "" {
		return ""
	}
	return b.participant
}

func (w *wedding) cancelledBookings() []*booking {
	return filter(w.team(), func(b *booking) bool { return b.cancelledBy != "" })
}

func (t *turn) hasCancelledBooking() bool { return len(t.wedding.cancelledBookings()) > 0 }

func (t *turn) cancelBooking() { t.stateBooking(t.her, t.anyID(t.her), "cancelled") }

func (t *turn) confirmBooking() { t.stateBooking(t.her, t.anyID(t.her), "confirmed") }

func (t *turn) reinstateBooking() {
	b := pick(t.dice, t.wedding.cancelledBookings()...)
	t.stateBooking(b, t.anyID(b), "confirmed")
}

// bookTwice gives her two bookings, and then cancels one of them or both.
func (t *turn) bookTwice() {
	for _, id := range []string{commonID, t.her.ownID()} {
		t.stateBooking(t.her, id, "confirmed")
		t.observe()
	}
	t.cancelBooking()
}

// reassignBooking gives her booking to a colleague, under the same ID.
func (t *turn) reassignBooking() {
	t.stateBooking(t.her, commonID, "cancelled")
	t.observe()
	t.stateBooking(pick(t.dice, filter(t.wedding.team(), func(b *booking) bool { return b != t.her })...), commonID, "confirmed")
}

// speakForColleague lets her cancel or confirm another supplier's booking.
func (t *turn) speakForColleague() {
	other := pick(t.dice, filter(t.wedding.team(), func(b *booking) bool { return b != t.her })...)
	eventType := "booking.cancelled"
	if other.cancelledBy != "" {
		eventType = "booking.confirmed"
	}
	t.tell("%s publishes %s for %s", t.her.name, eventType, other.name)
	status, words := http.StatusUnprocessableEntity, "only for their own bookings"
	if eventType == "booking.confirmed" && t.her.wasSentAway() {
		status, words = http.StatusForbidden, "is cancelled"
	}
	t.isRefused(t.asOwner(t.her.owner(), t.her.channel()), eventType, t.bookingPayload(other, t.anyID(other)), status, words)
}

// wasSentAway reports whether her booking is cancelled, and not by herself.
func (b *booking) wasSentAway() bool { return b.cancelledBy == byProduct || b.cancelledBy == byCouple }

func (t *turn) bookingPayload(b *booking, id string) object {
	payload := object{"coupleId": t.wedding.id, "supplierId": b.id}
	if id != "" {
		payload["bookingId"] = id
	}
	return payload
}

// stateBooking lets any source give a booking a status.
func (t *turn) stateBooking(b *booking, id, status string) {
	source := pick(t.dice, byProduct, byProduct, byHerKey, byHerApp, byHerCRM, byCouple)
	if source == byHerCRM && !b.hasCRM {
		source = byHerKey
	}
	t.tell("the booking %q of %s is %s by %s", id, b.name, status, source)
	eventType, payload, send := "booking."+status, t.bookingPayload(b, id), t.senderFor(b, source)
	isHers := source != byProduct && source != byCouple
	if isHers {
		delete(payload, "supplierId")
	}
	switch forbidden := isHers && status == "confirmed" && b.wasSentAway(); {
	case forbidden && source == byHerCRM:
		payload["notes"] = refusedNote
		t.changesNothing(func() { send(eventType, payload).ok() })
	case forbidden:
		t.isRefused(send, eventType, payload, http.StatusForbidden, "the planner must")
	case status == "confirmed":
		send(eventType, payload).ok()
		b.noteConfirmed(id)
	default:
		send(eventType, payload).ok()
		b.noteCancelled(id, source)
	}
}

// senderFor returns the sender for a source of events about a booking.
func (t *turn) senderFor(b *booking, source string) sender {
	switch source {
	case byProduct:
		return t.withKey(adminKey, pick(t.dice, b.channel(), t.wedding.channel()))
	case byCouple:
		return t.asOwner(t.wedding.couple(), t.wedding.channel())
	case byHerKey:
		return t.asOwner(b.owner(), b.channel())
	case byHerApp:
		return t.fromApp(b.owner(), b.channel())
	}
	return t.fromCRM(b.supplier)
}

func (b *booking) noteConfirmed(id string) {
	b.reinstated = b.reinstated || b.cancelledBy != ""
	b.cancelledBy, b.cancelledIDs, b.inDoubt = "", nil, false
	b.standing, b.everConfirmed = append(b.standing, id), append(b.everConfirmed, id)
}

// noteCancelled ends the booking with that ID, or all if there is none. An unknown ID ends the booking that has no ID.
func (b *booking) noteCancelled(id, source string) {
	unknown := !slices.Contains(b.everConfirmed, id)
	b.standing = filter(b.standing, func(other string) bool {
		ended := id == "" || other == id || other == "" && unknown
		return !ended
	})
	alarming := source != byProduct && !slices.Contains(b.cancelledIDs, id)
	b.inDoubt = len(b.standing) > 0 && (b.inDoubt || alarming)
	b.cancelledIDs = append(b.cancelledIDs, id)
	if len(b.standing) == 0 && b.cancelledBy == "" {
		b.cancelledBy = source
	}
}

// bookingEvidence is what the API says about a supplier's booking, apart from her row.
type bookingEvidence struct {
	listedAsCancelled bool // in her own list
	everyoneConfirmed bool // in the wedding's preflight
	askedToReplaceHer bool // in "Needs you"
	askedAboutHer     bool // "Needs you" has a conflict that names her

	// A photography bridge refuses a confirmation without the ceremony's time. The planner's table must then show that.
	bridgeHasFailed bool
	// She has edited her booking without a webhook, and the planner's table shows that it differs.
	bookingDiffers bool
}

func (w *world) lookAtBooking(e *evidence) {
	e.bookingDiffers = e.editedSilently && w.rowState(&e.wedding, "tripleseat-"+e.id) == "not_notified"
	if !w.features.has(bookings) || !e.hired() {
		return
	}
	e.bridgeHasFailed = e.reinstated && slices.ContainsFunc(w.rows(e.wedding.path()), func(r row) bool {
		return r.ID == "shootq-"+e.id && r.State == "failed"
	})
	type listed struct {
		ID               string
		BookingCancelled bool
	}
	e.listedAsCancelled = slices.Contains(list[listed](&w.stage, "/api/weddings?owner=supplierId="+e.id), listed{e.wedding.id, true})
	for _, r := range decode[struct{ Weddings []readiness }](w.call("GET /api/preflight?days=90", nil)).Weddings {
		e.everyoneConfirmed = e.everyoneConfirmed || r.ID == e.wedding.id && r.People > 0 && r.Confirmed == r.People
	}
	for _, r := range filter(list[readiness](&w.stage, "/api/attention"), func(r readiness) bool { return r.ID == e.wedding.id }) {
		for _, p := range r.Problems {
			e.askedToReplaceHer = e.askedToReplaceHer || p.Kind == "declined" && p.Subject == e.name && p.RowKind == "participant"
			e.askedAboutHer = e.askedAboutHer || p.Kind == "conflict" && strings.HasPrefix(p.Detail, "One booking of "+e.name)
		}
	}
}

// hasDroppedOut reports whether she is not coming to a wedding that takes place, and the planner must deal with that. No two suppliers
// share a role, so the product's cancellation leaves hers vacant.
func (e *evidence) hasDroppedOut() bool {
	return e.cancelledBy != "" && e.wedding.view.status() != statusOff
}

// checkBooking makes sure that "Everyone confirmed" means that everyone who was booked is still coming, or that the planner knows.
func (e *evidence) checkBooking() string {
	switch cancelled := e.cancelledBy != ""; {
	case cancelled != (e.row.State == "booking_cancelled"):
		return fmt.Sprintf("her booking is cancelled: %t; her row is %q", cancelled, e.row.State)
	case cancelled != e.listedAsCancelled:
		return fmt.Sprintf("her booking is cancelled: %t; her own list says otherwise", cancelled)
	case e.inDoubt && e.wedding.view.status() != statusOff && !e.askedAboutHer:
		return "one of her bookings is cancelled, but the planner is not needed"
	case e.askedAboutHer && !e.inDoubt:
		return "the planner is asked about a booking that is not in doubt"
	case !cancelled:
		return ""
	case len(e.row.CallTimes) > 0:
		return "she is not coming, but has a call time"
	case e.hasDroppedOut() && e.everyoneConfirmed:
		return "everyone is confirmed, although she is not coming"
	case e.hasDroppedOut() != e.askedToReplaceHer:
		return fmt.Sprintf("she has dropped out: %t; what needs the planner says otherwise", e.hasDroppedOut())
	}
	return ""
}

// concernsHerJob reports whether a call does anything but cancel a named booking while another one stands.
func (e *evidence) concernsHerJob(c crmCall) bool {
	partial := c.Data.BookingID != "" && len(e.standing) > 0 && !slices.Contains(e.standing, c.Data.BookingID)
	return c.Type != "booking.cancelled" || !partial || c.WeddingID != e.wedding.id // her job at a duplicate ends as a whole
}

// checkCancelledJob makes sure that the last word of her CRM about the booking is its cancellation. It still gets the wedding's events.
func (e *evidence) checkCancelledJob() string {
	calls := filter(e.calls, func(c crmCall) bool { return strings.HasPrefix(c.Type, "booking.") })
	told := slices.ContainsFunc(tail(calls, 1), func(c crmCall) bool { return c.Type == "booking.cancelled" })
	if !told && len(openJobs(e.calls)) > 0 && e.cancelledBy != byHerCRM {
		return "it was not told that her booking is cancelled"
	}
	return ""
}
