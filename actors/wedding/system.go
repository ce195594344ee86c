package wedding

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
)

// These methods bring a participant's systems up to date. A system needs the usual events, and knows only what they state.

// scope says which differences an update may close.
type scope int

const (
	onlyImplied scope = iota // those that follow from what the recipient has been sent
	anyNew                   // those that no delivery has tried to close
	everything               // all facts, whatever the recipient has
)

// updateSystems is BringUpToDate for one person's systems. It reports whether they must be compared again once a change has settled.
func (w *Wedding) updateSystems(roles []*Participant, systems []Method, now time.Time) (again bool) {
	unsettled := now.Before(w.settledAt()) && roles[0].Joined.Before(w.Changed)
	waits := unsettled && !w.overdue(roles, systems, now)
	if waits && w.itemized() { // the schedule is implied, but may be about to be routed
		return true
	}
	for _, m := range systems {
		how := w.scopeOf(roles, m)
		switch {
		case w.crowded():
		case !waits:
			w.updateSystem(roles, m, how, now)
		case !m.Calendar:
			w.updateSystem(roles, m, onlyImplied, now)
		}
		again = again || waits && how == anyNew
	}
	return again || waits && w.keeps(roles...)
}

// systemLags is Lags for a system.
func (w *Wedding) systemLags(r *Recipient) bool {
	p, how := w.ParticipantOf(r.Owner), onlyImplied
	if p == nil {
		return false
	}
	drifted := func(name string) bool { return w.drifted(r, name) }
	if w.keeps(p) {
		how = anyNew
	} else if !slices.ContainsFunc([]string{FactStart, FactEnd, FactSetupTime, FactRoom, FactAddress, FactSchedule}, drifted) { // the usual case
		return false
	}
	return len(w.differences([]*Participant{p}, r, how)) > 0
}

// drifted reports whether a system holds a value that has since followed another fact, as an end follows the date. A schedule may
// have, once it has items, and a start if an event has restated the plan during a delay.
func (w *Wedding) drifted(r *Recipient, name string) bool {
	if name == FactSchedule {
		return w.itemized() && r.Holds[name].Value != ""
	}
	if name == FactStart {
		delay, held := w.Facts[FactDelay].Current(), r.Holds[name]
		return held.Stamp.After(delay.Stamp) && w.delayOf(delay).restatesPlan(held.Value, w.Start())
	}
	held, cause, stated := r.Holds[name], w.cause(name), w.Facts[name].Current()
	if held.Value == "" || cause == "" || w.derives(r, name) {
		return false
	}
	hasStatement := !stated.Stamp.After(held.Stamp) || Same(name, stated.Value, held.Value)
	return hasStatement && !w.Holding(r, name) && w.Holding(r, cause)
}

// differences returns the facts that an update to a system must have.
func (w *Wedding) differences(roles []*Participant, r *Recipient, how scope) (names []string) {
	told := r.told()
	if r.Dismissed && how == anyNew {
		how = everything
	}
	for _, name := range w.factNames() {
		known := newestHeld([]*Recipient{r}, name).Value
		if r.Dismissed && known == "" && w.Facts[name].Current().Value == "" { // it may remember a value that was cleared
			known = w.Facts[name].previous(name).Value
		}
		state, reason := w.factState(nil, []*Recipient{r}, name)
		_, owed := r.Owed[name]
		neverSent := state == NotNotified && reason == ""
		uncorrected := owed && len(r.Pending) == 0 && state == StatePending
		lacking := neverSent || uncorrected
		switch {
		case !w.concerns(roles, name, known):
		case !told && (name == FactStatus || isBooking(name)): // there is nothing to call off
		case how == everything, lacking && w.inScope(how, r, name):
			if w.passes(roles, r.Address, name, known) {
				names = append(names, name)
			}
		}
	}
	if !told && !slices.Contains(names, w.startFact()) && !slices.Contains(names, FactPlace) {
		return nil // it is too early to introduce the wedding
	}
	return names
}

// updateSystem adds the notices that bring one system up to date, and reports whether there are any.
func (w *Wedding) updateSystem(roles []*Participant, m Method, how scope, now time.Time) bool {
	found := w.recipientAt(roles, m)
	returned := found.Dismissed && how != onlyImplied
	names := w.differences(roles, found, how)
	if len(names) == 0 {
		return false
	}
	text, _ := event.Encode(w.contentOf(found, names).Facts)                   // facts cannot fail
	if how != everything && !returned && found.Updated == hash(string(text)) { // sending the same again would change nothing
		return false
	}
	r := w.Recipient(m.Address)
	if !slices.Contains(w.Recipients, r) {
		return false // it would be sent again and again
	}
	*r = *found
	r.Dismissed = r.Dismissed && !returned
	r.Updated, r.Contact = hash(string(text)), m.fingerprint()
	occasion := event.Difference
	if returned || !r.told() {
		occasion = event.Introduction
		if w.Facts[FactCouple].Current().Value != "" && w.passes(roles, r.Address, FactCouple, "") {
			names = append(names, FactCouple)
		}
	}
	for _, a := range w.announceCurrent(names, r.values()) {
		again := w.announceCurrent(w.withContext(a), r.values()) // a repeated start can make it a change of the date
		r.Expect(w.notifyUpdate(r, roles[0].PersonKey(), occasion, w.withContext(again[len(again)-1]), now))
	}
	return true
}

// scopeOf returns the differences that are closed at one of a person's methods without the planner's request.
func (w *Wedding) scopeOf(roles []*Participant, m Method) scope {
	if m.Calendar || w.keeps(roles...) {
		return anyNew
	}
	return onlyImplied
}

// inScope reports whether an update includes a fact that its recipient lacks.
func (w *Wedding) inScope(how scope, r *Recipient, name string) bool {
	return how == anyNew || w.drifted(r, name) || w.Facts[name].Unrouted
}

// correctCalendars updates the calendars that have an entry for a past wedding. If the wedding was moved into the past, its
// entry would otherwise stay on a future date.
func (w *Wedding) correctCalendars(dir Directory, now time.Time) {
	for _, p := range w.firstRoles() {
		if !w.hasCalendar(p) {
			continue
		}
		roles := w.ParticipantsOf(p.PersonKey())
		for _, m := range w.methodsOf(dir, roles) {
			if m.Calendar && w.Peek(m.Address).told() {
				w.updateSystem(roles, m, anyNew, now)
			}
		}
	}
}

// withContext returns the facts of an announcement, including a start that it only repeats and a status that it implies.
func (w *Wedding) withContext(a Announcement) []string {
	facts := slices.DeleteFunc(slices.Clone(a.Facts), func(name string) bool { return name == FactStart })
	if len(facts) < len(a.Facts) || repeatsStart(a.Type) && !w.Start().IsZero() {
		facts = append(facts, w.startFact())
	}
	if a.Type == adapter.TypeWeddingDateChanged && !slices.Contains(facts, FactStatus) {
		facts = append(facts, FactStatus)
	}
	return facts
}

// askSystem sends all facts to the system with the given row. It returns ErrNotFound or ErrUnreachable.
func (w *Wedding) askSystem(dir Directory, id string, now time.Time) error {
	for _, row := range w.Rows(dir) {
		if row.ID != id || row.Kind != KindSystem {
			continue
		}
		roles := []*Participant{{}}
		if p := w.ParticipantByID(row.Participant); p != nil {
			roles = w.ParticipantsOf(p.PersonKey())
		}
		if w.policy == nil || !w.updateSystem(roles, row.Methods[0], everything, now) {
			return ErrUnreachable
		}
		return nil
	}
	return ErrNotFound
}
