package messaging

import (
	"cmp"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Unlike a person, a system needs the usual events, and knows only what they state.

// scope says which differences an update may close.
type scope int

const (
	onlyImplied scope = iota // those that follow from what the recipient has been sent
	anyNew                   // those that no delivery has tried to close
	repeated                 // all facts, whatever the recipient has
	everything               // all facts, also those that the system's user has edited
)

// systemLags reports whether an update is due at a system.
func (ms *Messenger) systemLags(r *tracking.Recipient) bool {
	p, how := ms.Team.ParticipantOf(r.Owner), onlyImplied
	if p == nil {
		return ms.isOther(r) && ms.lacksKept(r)
	}
	drifted := func(name string) bool { return ms.Tracker.Drifted(r, name) }
	if ms.Filter.Keeps(p) {
		how = anyNew
	} else if !slices.ContainsFunc([]string{facts.Start, facts.End, facts.SetupTime, facts.Room, facts.Address, facts.Schedule}, drifted) {
		// the usual case
		return false
	}
	return len(ms.differences([]*team.Participant{p}, r, how)) > 0
}

// differences returns the facts that an update to a system must have.
func (ms *Messenger) differences(roles []*team.Participant, r *tracking.Recipient, how scope) (names []string) {
	// A linked record exists although nothing was sent to it, so it needs the mark. So may one at a new URL.
	mayExist := how >= repeated && ms.Snapshot.Records[r.Integration] != "" || r.Record.Marked && !r.Dismissed
	needsMark := mayExist && ms.Facts.Value(facts.Status) == facts.Cancelled
	told := tracking.WasSent(r) || needsMark
	if how == anyNew && (r.Dismissed || ms.keepsOldMark(r)) {
		how = everything
	}
	for _, name := range ms.Facts.DeclaredNames() {
		known := tracking.NewestValue([]*tracking.Recipient{r}, name).Value
		if r.Dismissed && known == "" && ms.Facts[name].Current().Value == "" { // it may remember a value that was cleared
			known = ms.Facts.Previous(name).Value
		}
		if how == repeated && told {
			known = ms.mayRemember(name, known)
		}
		state, reason := ms.Tracker.FactState(nil, []*tracking.Recipient{r}, name)
		_, owed := r.Owed[name]
		inRecord := r.Record.Destination != "" && known != "" // it takes the fact's usual event, if not every other
		neverSent := state == tracking.NotNotified && (reason == "" || reason == event.ReasonUnsupported && inRecord)
		uncorrected := owed && len(r.Pending) == 0 && state == tracking.StatePending
		lacking := neverSent || uncorrected
		wanted := how >= repeated || lacking && ms.inScope(how, r, name)
		switch {
		case !wanted, !ms.Snapshot.Concerns(roles, name, known):
		case !told && (name == facts.Status || facts.IsBooking(name)): // there is nothing to call off
		case name == facts.Status && how < repeated && !ms.Snapshot.Telling && !r.Dismissed: // release 1.7 may have withheld it
		case ms.Filter.Passes(roles, r.Address, name, known):
			names = append(names, name)
		}
	}
	if !told {
		return ms.introduction(roles, r, names, how)
	}
	return names
}

// introduction returns the facts that introduce the wedding to a system. names has those whose usual events its mappings take.
func (ms *Messenger) introduction(roles []*team.Participant, r *tracking.Recipient, names []string, how scope) []string {
	start := ms.Facts.StartFact()
	switch {
	case slices.Contains(names, start), slices.Contains(names, facts.Place):
		return names
	case how == onlyImplied, ms.Facts.Start().IsZero(), ms.Snapshot.Released(roles), len(r.Failures) > 0:
		return nil // it is too early, or too late
	}
	dated := []string{start, facts.Status} // these make a wedding.date_changed
	if ms.Filter.Routes(roles, r.Address, ms.Snapshot.AnnounceCurrent(dated, nil)[0]) {
		return append(names, dated...)
	}
	return names
}

// updateSystem adds the notices that bring one system up to date, and reports whether there are any.
func (ms *Messenger) updateSystem(roles []*team.Participant, m tracking.Method, how scope, now time.Time) bool {
	stored := &ms.Recipients.Peek(m.Address).Record
	stored.Destination = cmp.Or(stored.Destination, m.Destination) // release 1.6 has not stored it
	found, moved := ms.Recipients.RecipientAt(roles, m), stored.HasMoved(m.Destination)
	returned := found.Dismissed && how != onlyImplied
	names := ms.differences(roles, found, how)
	if len(names) == 0 {
		return false
	}
	text, _ := event.Encode(ms.Tracker.ContentOf(found, names).Facts)             // facts cannot fail
	if how < repeated && !returned && found.Updated == facts.Hash(string(text)) { // sending the same again would change nothing
		return false
	}
	r := ms.Recipients.Ensure(m.Address)
	if !ms.Recipients.Tracks(r) {
		return false // it would be sent again and again
	}
	*r = *found
	r.Dismissed = r.Dismissed && !returned
	if how == everything {
		ms.system(r).OverruleEdits()
	}
	r.Updated, r.Contact = facts.Hash(string(text)), tracking.Fingerprint(&m)
	occasion := event.Difference
	if returned || !tracking.WasSent(r) {
		occasion = event.Introduction
	}
	hasOnlyBooking := r.Delivered[facts.Couple].Value+r.Delivered[ms.Facts.StartFact()].Value == "" && slices.Contains(names, ms.Facts.StartFact())
	mayLackName := occasion == event.Introduction || hasOnlyBooking || how == repeated
	needsName := mayLackName && ms.Facts.Value(facts.Couple) != ""
	if needsName && ms.Filter.Passes(roles, r.Address, facts.Couple, "") {
		names = append(names, facts.Couple)
	}
	for _, a := range ms.Snapshot.AnnounceCurrent(names, tracking.ValuesOf(r)) {
		again := ms.Snapshot.AnnounceCurrent(ms.Facts.WithContext(a), tracking.ValuesOf(r)) // a repeated start can make it a change of the date
		r.Expect(ms.notifyUpdate(r, roles[0].PersonKey(), occasion, ms.Facts.WithContext(again[len(again)-1]), now))
		if n := ms.Queue.newest(); moved || how == repeated { // all the system's weddings are due together, and none has changed
			n.Update.Bulk, n.News = true, nil
		}
	}
	return true
}

// scopeOf returns the differences that are closed at one of a person's methods without the planner's request.
func (ms *Messenger) scopeOf(roles []*team.Participant, m tracking.Method) scope {
	if m.Calendar || ms.Filter.Keeps(roles...) {
		return anyNew
	}
	return onlyImplied
}

// inScope reports whether an update includes a fact that its recipient lacks.
func (ms *Messenger) inScope(how scope, r *tracking.Recipient, name string) bool {
	return how == anyNew || ms.Tracker.Drifted(r, name) || ms.Facts[name].Unrouted
}

// correctCalendars updates the calendars that have an entry for a past wedding. If the wedding was moved into the past, its
// entry would otherwise stay on a future date.
func (ms *Messenger) correctCalendars(dir reach.Directory, now time.Time) {
	for _, p := range ms.Team.FirstRoles() {
		if !ms.Filter.HasCalendar(p) {
			continue
		}
		roles := ms.Team.ParticipantsOf(p.PersonKey())
		for _, m := range reach.MethodsOf(dir, roles) {
			if m.Calendar && tracking.WasSent(ms.Recipients.Peek(m.Address)) {
				ms.updateSystem(roles, m, anyNew, now)
			}
		}
	}
}

// askSystem sends all facts to the system with the given row. It returns ErrNotFound or ErrUnreachable.
func (ms *Messenger) askSystem(dir Directory, id string, now time.Time) error {
	roles, m, ok := ms.systemRow(dir, id)
	switch {
	case !ok:
		return facts.ErrNotFound
	case !ms.Snapshot.HasPolicy || !ms.updateSystem(roles, m, everything, now):
		return ErrUnreachable
	}
	ms.acceptOmissions(ms.Recipients.Peek(m.Address))
	return nil
}

// systemRow returns the method of the system with a row, and the roles of its owner.
func (ms *Messenger) systemRow(dir Directory, id string) (roles []*team.Participant, m tracking.Method, ok bool) {
	for _, row := range ms.Table.Rows(dir) {
		if row.ID != id || row.Kind != tracking.KindSystem {
			continue
		}
		roles = ms.Filter.RolesAt(ms.Recipients.Peek(row.Methods[0].Address))
		if p := ms.Team.ParticipantByID(row.Participant); p != nil {
			roles = ms.Team.ParticipantsOf(p.PersonKey())
		}
		return roles, row.Methods[0], true
	}
	return nil, m, false
}
