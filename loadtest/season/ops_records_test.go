package season_test

import (
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// A lateWebhook is one that a system has yet to send, or will send again.
type lateWebhook struct {
	from        vendors.Sender
	integration string
	vendors.Webhook
}

// sendWebhook sends a webhook until it is accepted.
func (w *world) sendWebhook(hook lateWebhook) {
	w.persist(func() response {
		url := w.nextURL() + "/api/webhooks/" + hook.from.Name() + "/" + hook.integration
		sent := must.Get(hook.from.Send(w.ctx, url, hook.Webhook))[0]
		return response{request: hook.Type, status: sent.Status, body: string(sent.Body)}
	}).ok()
	w.settle()
}

// takeWebhooks returns a venue's webhooks about the changes since the last call.
func (s *supplier) takeWebhooks() (all []lateWebhook) {
	for _, hook := range s.venue.TakeChanges() {
		all = append(all, lateWebhook{s.venue, "tripleseat-" + s.id, hook})
	}
	return all
}

// echo sends the venues' webhooks about what has been written to them.
func (w *world) echo() {
	for _, s := range w.suppliers {
		if s.venue != nil {
			w.echoFrom(s)
		}
	}
}

func (w *world) echoFrom(s *supplier) {
	for _, hook := range s.takeWebhooks() {
		w.sendWebhook(hook)
	}
}

// disorderEchoes loses some of the echoes, and keeps the others for later.
func (t *turn) disorderEchoes() {
	t.world.tell("%s's venue sends its webhooks later, or never", t.her.name)
	t.late = append(t.late, filter(t.her.takeWebhooks(), func(lateWebhook) bool { return !t.oneIn(3) })...)
}

// sendLateWebhooks sends each of them twice, in any order.
func (t *turn) sendLateWebhooks() {
	all := slices.Concat(t.late, t.late)
	t.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	t.world.tell("%d late webhooks arrive", len(all))
	if slices.ContainsFunc(t.suppliers, func(s *supplier) bool { return s.editedSilently }) { // they may bring that edit
		t.wroteAt = append(t.wroteAt, t.now())
	}
	for _, hook := range all {
		t.sendWebhook(hook)
	}
	t.late = nil
}

func (t *turn) hasLateWebhooks() bool { return len(t.late) > 0 }
func (t *turn) hasVenue() bool        { return t.her.venue != nil }
func (t *turn) hasOutages() bool      { return t.features.has(outages) }

// isUpToDate reports whether she is needed, and one of her systems has the wedding.
func (t *turn) isUpToDate(vendor string) bool {
	needed := t.isOn() && t.her.cancelledBy == ""
	return needed && !t.isLate() && t.rowState(t.wedding, vendor+"-"+t.her.id) == "delivered"
}

func (t *turn) hasBooking() bool { return t.hasVenue() && t.isUpToDate("tripleseat") }
func (t *turn) hasJob() bool     { return t.her.shootQ != nil && t.isUpToDate("shootq") }

func (w *world) rowState(wed *wedding, id string) string {
	for _, r := range w.rows(wed.path()) {
		if r.ID == id {
			return r.State
		}
	}
	return ""
}

// enterGuests changes the booking at her venue, and returns the webhooks.
func (t *turn) enterGuests(guests int) []lateWebhook {
	t.tell("%s enters %d guests", t.her.name, guests)
	e := t.her.venue.Event(t.wedding.eventID())
	e.Guests = guests
	t.late = append(t.late, t.her.takeWebhooks()...)
	t.her.venue.SetEvent(t.wedding.eventID(), e)
	return t.her.takeWebhooks()
}

// editBooking changes the guests twice. Only one of the webhooks arrives in time, and the planner accepts what it proposes.
func (t *turn) editBooking() {
	guests := t.between(100, 199)
	hooks := slices.Concat(t.enterGuests(guests+100), t.enterGuests(guests))
	t.late = append(t.late, hooks...)
	t.wroteAt = append(t.wroteAt, t.now())
	t.changesNothing(func() {
		t.sendWebhook(pick(t.dice, hooks...))
		t.advance(time.Minute)
	})
	if t.hasOutages() && !t.wedding.view.isProposed("guestCount", strconv.Itoa(guests)) { // the read may wait for the end of the outage
		return
	}
	t.requireAttention("conflict", "guestCount")
	t.accept("guestCount")
	t.expect(facts{factGuests: strconv.Itoa(guests)})
}

// editBookingSilently changes the guests without a webhook. The planner's next change reveals that.
func (t *turn) editBookingSilently() {
	t.enterGuests(t.between(300, 399))
	t.her.editedSilently = true
	t.moveCeremony()
}

// moveJob moves the ceremony in her studio's system, and the planner decides on that. The bridge later repeats the webhook.
func (t *turn) moveJob() {
	start := t.someTime().Add(time.Minute) // no write has had that value
	t.tell("%s's studio moves the ceremony to %s", t.her.name, start.Format(timeOfDay))
	hook := lateWebhook{t.her.shootQ, "shootq-" + t.her.id, vendors.Webhook{
		ID: t.unique("msg_"), Type: "booking.updated",
		Data: object{"client_id": t.wedding.id, "booking_id": "b1", "shoot_date": start.Format(time.RFC3339)},
	}}
	t.advance(2 * time.Second)
	t.her.shootQ.Edit(hook.Data)
	t.wroteAt = append(t.wroteAt, t.now())
	t.changesNothing(func() { t.sendWebhook(hook) })
	t.late = append(t.late, hook)
	t.requireAttention("conflict", "start")
	if t.oneIn(3) {
		t.tell("the planner dismisses that")
		t.dismiss("start")
		return
	}
	t.accept("start")
	t.expect(facts{factStart: instant(start)})
}

// breakSystem makes one supplier's system fail, before or after it has written.
func (t *turn) breakSystem() {
	v := pick(t.dice, t.systems...)
	fault := pick(t.dice, vendors.Fault{Status: http.StatusServiceUnavailable}, vendors.Fault{LoseAnswer: true, Times: 3})
	t.world.tell("A %s system fails with status %d", v.Name(), fault.Status)
	v.Faults().Add(fault)
}

// troubleSystem makes one supplier's system fail for a moment, as a restarting proxy or a lock does.
func (t *turn) troubleSystem() {
	v, status := pick(t.dice, t.systems...), pick(t.dice, http.StatusNotFound, http.StatusConflict, http.StatusLocked)
	t.world.tell("A %s system responds twice with %d", v.Name(), status)
	v.Faults().Add(vendors.Fault{Status: status, Times: 2})
}
