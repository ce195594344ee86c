package season_test

import (
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// A demand is a change that only the planner, the couple or the product may make.
type demand struct {
	fact      string
	value     any // as in a PATCH
	eventType string
	payload   object
	result    facts // once it is made
}

// someDemand returns a demand whose value the wedding has never had, or else a cancellation.
func (t *turn) someDemand() demand {
	t.serial++
	start, guests := t.someTime().Add(time.Duration(2+t.serial%3)*time.Minute), 500+t.serial
	return pick(t.dice,
		demand{"status", "cancelled", "wedding.cancelled", object{}, facts{factStatus: statusOff}},
		demand{"start", start, "timeline.updated", object{"ceremonyTime": start}, facts{factStart: instant(start)}},
		demand{"guestCount", guests, "guest_count.changed", object{"guestCount": guests}, facts{factGuests: strconv.Itoa(guests)}},
	)
}

func (t *turn) isNeeded() bool { return t.isOn() && t.her.cancelledBy == "" }

// overreach lets her cancel the wedding, move it or set the guest count. That is only a proposal, which the planner then decides.
func (t *turn) overreach() {
	d := t.someDemand()
	t.tell("%s sets the %s to %v", t.her.name, d.fact, d.value)
	t.changesNothing(func() { t.propose(d) })
	if d.fact == "status" && t.wedding.keptOn { // the same proposal stays dismissed
		return
	}
	t.requireAttention("conflict", d.fact)
	t.advance(time.Minute)
	if t.oneIn(2) {
		t.tell("the planner dismisses that")
		t.dismiss(d.fact)
		t.wedding.keptOn = t.wedding.keptOn || d.fact == "status"
		return
	}
	t.accept(d.fact)
	t.expect(d.result)
}

// propose sends her demand in any way. A response of the HTTP API must say that it is only a proposal.
func (t *turn) propose(d demand) {
	d.payload["coupleId"] = t.wedding.id
	switch way := t.IntN(4); {
	case way == 0:
		r := t.callAs(t.editorKey(t.her.owner()), "PATCH "+t.wedding.path(), object{d.fact: d.value})
		if !slices.Contains(decode[struct{ Proposed []string }](r).Proposed, d.fact) {
			must.Failf("%s: the response does not list %s as proposed: %s", r.request, d.fact, r.body)
		}
	case way == 1:
		t.fromApp(t.her.owner(), t.her.channel())(d.eventType, d.payload).ok()
	case way == 2 && t.her.hasCRM:
		t.fromCRM(t.her.supplier)(d.eventType, d.payload).ok()
	default:
		r := t.asOwner(t.her.owner(), t.her.channel())(d.eventType, d.payload)
		if warnings := decode[struct{ Warnings []string }](r).Warnings; !strings.Contains(strings.Join(warnings, " "), "only proposed") {
			must.Failf("%s: the response does not say that it is a proposal: %s", r.request, r.body)
		}
	}
}

// accept accepts the proposal about a fact.
func (t *turn) accept(fact string) {
	t.tell("the planner accepts the proposed %s", fact)
	t.call("POST "+t.wedding.path()+"/conflicts/"+fact+"/accept", nil).ok()
}

// overreachAfterCancellation lets a supplier whose booking is cancelled try to change the wedding.
func (t *turn) overreachAfterCancellation() {
	t.intrude(pick(t.dice, t.wedding.cancelledBookings()...).supplier)
}

// overreachAsOutsider lets a supplier try who has been removed, or has never been on the wedding.
func (t *turn) overreachAsOutsider() {
	outsiders := []*supplier{{id: "stranger", name: "A stranger"}}
	for _, b := range t.wedding.formerTeam() {
		outsiders = append(outsiders, b.supplier)
	}
	t.intrude(pick(t.dice, outsiders...))
}

func (t *turn) intrude(s *supplier) {
	d := t.someDemand()
	t.tell("%s, who is not coming, sets the %s to %v", s.name, d.fact, d.value)
	send := pick(t.dice, t.asOwner, t.fromApp)(s.owner(), s.channel())
	t.isRefused(send, d.eventType, d.payload, http.StatusForbidden, "the planner must")
}
