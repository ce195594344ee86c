package wedding

import (
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// Update is a message that no event was routed for. It closes the gap between a recipient and the wedding.
type Update struct {
	Occasion event.Occasion `json:"occasion"`
	Facts    []string       `json:"facts"`
	Seq      uint64         `json:"seq,omitempty"`     // identifies its entry among the recipient's pending deliveries
	Removed  *Participant   `json:"removed,omitempty"` // for a removal
	Unheard  bool           `json:"unheard,omitempty"` // for a removal: nothing but updates has been sent, and none has left yet
}

// scope says which differences an update may close.
type scope int

const (
	onlyImplied scope = iota // those that follow from what the recipient has been sent
	anyNew                   // those that no delivery has tried to close
	everything               // all facts, whatever the recipient has
)

// updates reports whether the wedding sends messages that no event was routed for.
func (w *Wedding) updates() bool { return w.policy != nil && w.Private == nil && w.Recovery.Gap == nil }

// BringUpToDate adds a notice for each address and system of a participant that differs from the wedding. It returns
// when it must be called again, or zero.
func (w *Wedding) BringUpToDate(dir Directory, now time.Time) (next time.Time) {
	waiting := false
	switch {
	case !w.updates():
	case w.Over(now):
		w.correctCalendars(dir, now)
	default:
		for _, p := range w.firstRoles() {
			waiting = w.updatePerson(dir, p, now) || waiting
		}
	}
	switch {
	case w.crowded(): // the wedding is woken again once the notices are sent
	case waiting:
		next = w.settle(now)
	default:
		w.Unsettled = nil
	}
	return next
}

// crowded reports whether further updates must wait until some notices have been sent.
func (w *Wedding) crowded() bool { return len(w.Notices) >= maxNotices/2 }

// updatePerson is BringUpToDate for one person. It reports whether she must be compared again once a change has settled.
func (w *Wedding) updatePerson(dir Directory, p *Participant, now time.Time) (again bool) {
	key := p.PersonKey()
	roles := w.ParticipantsOf(key)
	unsettled := now.Before(w.settledAt()) && p.Joined.Before(w.Changed)
	waits := unsettled && !w.overdue(dir, roles, now)
	if w.crowded() || waits && w.itemized() { // her items are implied, but may be about to be routed
		return true
	}
	methods := w.methodsOf(dir, roles)
	if w.keeps(roles...) {
		w.distrustReplaced(dir, key, methods)
	}
	if p.Joined.Before(w.delayedAt()) {
		w.tellDelay(roles, methods, now)
	}
	for _, m := range methods {
		how := w.scopeOf(roles, m)
		switch {
		case w.crowded(), m.Unreachable != "":
		case !waits:
			w.update(roles, m, how, now)
		case !m.Calendar:
			w.update(roles, m, onlyImplied, now)
		}
		again = again || waits && how == anyNew
	}
	return again || waits && w.keeps(roles...)
}

// scopeOf returns the differences that are closed at one of a person's methods without the planner's request.
func (w *Wedding) scopeOf(roles []*Participant, m Method) scope {
	if m.Calendar || w.keeps(roles...) {
		return anyNew
	}
	return onlyImplied
}

// recipientAt is like at, but the result has an owner even if nothing has been sent to the method.
func (w *Wedding) recipientAt(roles []*Participant, m Method) *Recipient {
	r := w.at(m)
	if r.Owner == nil {
		r.Owner, r.Personal = roles[0].Owner, m.Kind != KindSystem
	}
	return r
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
				w.update(roles, m, anyNew, now)
			}
		}
	}
}

// methodsOf returns the contact methods of all of a person's roles.
func (w *Wedding) methodsOf(dir Directory, roles []*Participant) (methods []Method) {
	for _, role := range roles {
		for _, m := range dir.Methods(w, role) {
			if !hasMethod(methods, m.Address) {
				methods = append(methods, m)
			}
		}
	}
	return methods
}

// Lags reports whether a recipient whose deliveries have finished needs an update.
func (w *Wedding) Lags(r *Recipient) bool {
	p, how := w.ParticipantOf(r.Owner), onlyImplied
	if p == nil || w.policy == nil || w.Private != nil {
		return false
	}
	if len(r.Failures) > 0 && r.Personal && !w.delayedAt().IsZero() { // another method may work
		return true
	}
	drifted := func(name string) bool { return w.drifted(r, name) }
	if w.keeps(p) {
		how = anyNew
	} else if !slices.ContainsFunc([]string{FactEnd, FactRoom, FactSchedule, FactStart}, drifted) { // the usual case
		return false
	}
	return len(w.differences([]*Participant{p}, r, how)) > 0
}

// drifted reports whether a system holds a value that has since followed another fact, as an end follows the date.
// Anyone's schedule may have, once it has items. So may a person's start after a delay, whose event she is not sent.
func (w *Wedding) drifted(r *Recipient, name string) bool {
	if name == FactSchedule {
		if !w.itemized() {
			return false
		}
		return r.Personal && r.told() || r.Holds[name].Value != ""
	}
	if name == FactStart {
		informedPerson := r.Personal && r.told() && !r.Dismissed
		return informedPerson && w.Facts[FactDelay] != nil
	}
	held, cause, stated := r.Holds[name], w.cause(name), w.Facts[name].Current()
	if held.Value == "" || cause == "" || w.derives(r, name) {
		return false
	}
	hasStatement := !stated.Stamp.After(held.Stamp) || Same(name, stated.Value, held.Value)
	return hasStatement && !w.Holding(r, name) && w.Holding(r, cause)
}

// differences returns the facts that an update to a recipient must have.
func (w *Wedding) differences(roles []*Participant, r *Recipient, how scope) (names []string) {
	told := r.told()
	if r.Dismissed && how == anyNew {
		how = everything
	}
	mayShare := r.Personal && told && how != everything // another of the person's addresses may be enough
	for _, name := range w.factNames() {
		known := newestHeld([]*Recipient{r}, name).Value
		if r.Dismissed && known == "" && w.Facts[name].Current().Value == "" { // they may remember a value that was cleared
			known = w.Facts[name].previous(name).Value
		}
		shownLater := name == FactStart && r.Personal && len(r.Holds) > 0 // later messages have shown it
		if known == "" && shownLater {
			known = r.Failures[name].Value
		}
		state, reason := w.factState([]*Recipient{r}, name)
		_, owed := r.Owed[name]
		neverSent := state == NotNotified && reason == ""
		uncorrected := owed && len(r.Pending) == 0 && state == StatePending
		lacking := neverSent || uncorrected
		switch {
		case !w.concerns(roles, name, known), r.Personal && !w.concernsPerson(roles, name, known):
		case mayShare && !w.hasOtherDate(r) && w.carried(roles, nil, name):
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

// hasOtherDate reports whether a recipient has a start that is not on the wedding's date.
func (w *Wedding) hasOtherDate(r *Recipient) bool {
	return r.Holds[FactStart].Value != "" && !w.knowsDate(r)
}

// inScope reports whether an update includes a fact that its recipient lacks.
func (w *Wedding) inScope(how scope, r *Recipient, name string) bool {
	return how == anyNew || w.drifted(r, name) || w.Facts[name].Unrouted
}

// told reports whether anything has been sent to the recipient, or is about to be.
func (r *Recipient) told() bool { return len(r.Holds)+len(r.Pending) > 0 }

// update adds the notices that bring one method up to date, and reports whether there are any.
func (w *Wedding) update(roles []*Participant, m Method, how scope, now time.Time) bool {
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
	groups := [][]string{names}
	if !r.Personal { // it needs each of the usual events
		groups = nil
		for _, a := range w.announceCurrent(names, r.values()) {
			again := w.announceCurrent(w.withContext(a), r.values()) // a repeated start can make it a change of the date
			groups = append(groups, w.withContext(again[len(again)-1]))
		}
	}
	for _, facts := range groups {
		w.expectUpdate(r, roles[0].PersonKey(), occasion, facts, now)
	}
	return true
}

// expectUpdate adds the notice for one update to a stored recipient.
func (w *Wedding) expectUpdate(r *Recipient, key string, occasion event.Occasion, facts []string, now time.Time) {
	c := w.contentOf(r, facts)
	c.Correction = updateKey(w.Notified + 1)
	u := &Update{Occasion: occasion, Facts: facts, Seq: newest(c).Seq}
	w.notify(Notice{Kind: NoticeUpdate, Person: key, To: r.Address, At: now, Update: u, News: w.updateNews(r, u, now)})
	r.Expect(c)
}

func updateKey(notice uint64) string { return NoticeUpdate + "-" + strconv.FormatUint(notice, 10) }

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

func (r *Recipient) values() map[string]string {
	values := make(map[string]string, len(r.Holds))
	for name, held := range r.Holds {
		values[name] = held.Value
	}
	values[FactStart], values[FactDate] = newestHeld([]*Recipient{r}, FactStart).Value, newestHeld([]*Recipient{r}, FactDate).Value
	return values
}

// contentOf returns what a message with the current values of some facts says about the wedding.
func (w *Wedding) contentOf(r *Recipient, names []string) event.Content {
	c := event.Content{Wedding: w.Key(), Keep: true}
	for _, name := range slices.Sorted(slices.Values(names)) {
		h := w.currentFor(r, name)
		c.Facts, c.Events = append(c.Facts, event.Fact{Name: name, Value: h.Value, Stamp: h.Stamp}), append(c.Events, h.Stamp.Seq)
	}
	c.Events = slices.Compact(slices.Sorted(slices.Values(c.Events)))
	return c
}

// Message is the update of a notice, with the wedding's current values.
type Message struct {
	Announcement // as the mappings would see it
	Roles        []*Participant
	Content      event.Content         // empty for a removal
	Summary      *event.WeddingSummary // for a person; it lacks the token and the link
}

// Message returns what must be sent for a notice with an Update. Without Roles, the recipient has left the wedding.
func (w *Wedding) Message(n Notice, now time.Time) Message {
	u, r := n.Update, w.Peek(n.To)
	if u.Removed != nil {
		return w.farewell(u, r, now)
	}
	known, m := r.values(), Message{Roles: w.ParticipantsOf(n.Person), Content: w.contentOf(r, u.Facts)}
	if u.Occasion == event.Delayed {
		known = map[string]string{FactStart: newestHeld(w.recipientsOf(n.Person), FactStart).Value} // the message is short, so it repeats nothing else
	}
	if n.Person == "" {
		m.Roles = []*Participant{{}} // one of the product's own systems
	}
	all := w.announceCurrent(u.Facts, known)
	m.Announcement = all[len(all)-1]
	if r.Personal {
		m.Summary = w.summaryFor(n.Person, now)
		m.Summary.Occasion = u.Occasion
		m.Summary.Changes = w.changesFrom(known, u)
		m.Payload = w.details(u.Facts, known)
		w.Address(m.Summary, r, slices.Contains(u.Facts, FactSchedule))
	} else {
		m.Content = w.contentOf(r, w.withContext(m.Announcement)) // a change since the notice may have split it
	}
	m.Content.Correction, m.Content.Events = updateKey(n.Number), append(m.Content.Events, u.Seq)
	return m
}

// summaryFor returns the wedding's facts for a message to a person that no event has caused.
func (w *Wedding) summaryFor(key string, now time.Time) *event.WeddingSummary {
	sum := w.Summary(&Statement{})
	sum.At, sum.Decline = now, w.Decline(key)
	if roles := w.ParticipantsOf(key); len(roles) > 0 {
		sum.Withdrawn = w.Withdrawn(roles[0].Owner)
	}
	return sum
}

// changesFrom returns how an update's facts differ from known values.
func (w *Wedding) changesFrom(known map[string]string, u *Update) (changes []event.FactChange) {
	current := w.values()
	for _, name := range u.Facts {
		change := event.FactChange{Fact: name, Previous: known[name]}
		if name == FactDate {
			change.Fact = FactStart
		}
		change.Value = current[change.Fact]
		if u.Occasion == event.Introduction || Same(name, change.Previous, change.Value) {
			change.Previous = ""
		}
		alreadyKnown := known[name] != "" && change.Previous == ""
		if change.Fact == FactStart && u.Occasion == event.Difference && alreadyKnown {
			continue // another message has brought it meanwhile, so the date is not new
		}
		if name == FactSchedule {
			change = event.FactChange{Fact: name}
		}
		changes = append(changes, change)
	}
	return changes
}

// details returns a payload with the current values of some facts, and of those that a person knows already.
func (w *Wedding) details(names []string, known map[string]string) json.RawMessage {
	payload := newPayload(w.CoupleID(), "", "")
	for name, value := range w.listed() {
		sent := slices.Contains(names, name)
		if isBooking(name) || value == "" && !sent {
			continue
		}
		required := sent || name == FactStart || name == FactCouple
		if required || known[name] != "" && Same(name, known[name], short(name, value)) {
			setField(payload, name, value, "")
		}
	}
	if raw := payload[clearedField]; raw != nil { // the order of a map varies
		payload[clearedField], _ = event.Encode(slices.Sorted(slices.Values(clearedFields(payload))))
	}
	text, _ := event.Encode(payload) // every value is valid JSON
	return text
}

// Redo returns a notice that repeats an update which has not arrived, or false if the recipient no longer needs it.
func (w *Wedding) Redo(to Address, c event.Content, now time.Time) (Notice, bool) {
	r := w.Peek(to)
	p, u := w.ParticipantOf(r.Owner), &Update{Occasion: event.Difference}
	if len(r.Holds) == 0 {
		u.Occasion = event.Introduction
	}
	u.Facts = collect.Map(c.Facts, func(f event.Fact) string { return f.Name })
	n := Notice{Kind: NoticeUpdate, To: to, At: now, Update: u}
	if p != nil {
		n.Person = p.PersonKey()
	}
	return n, w.Admits(r.Owner) && !w.Over(now) && slices.ContainsFunc(u.Facts, func(name string) bool {
		_, owed := r.Owed[name]
		return owed || !w.Holding(r, name)
	})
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
		if w.policy == nil || !w.update(roles, row.Methods[0], everything, now) {
			return ErrUnreachable
		}
		return nil
	}
	return ErrNotFound
}

// introduce sends the wedding to the methods of a person who has never been sent anything about it, and reports whether
// it has.
func (w *Wedding) introduce(key string, methods []Method, how scope, now time.Time) (sent bool) {
	if w.policy == nil || slices.ContainsFunc(w.recipientsOf(key), func(r *Recipient) bool { return r.told() || len(r.Failures) > 0 }) {
		return false
	}
	for _, m := range methods {
		sent = w.update(w.ParticipantsOf(key), m, how, now) || sent
	}
	return sent
}

// rekey changes the key of a pending update.
func (r *Recipient) rekey(old, key string) {
	for _, p := range r.Pending {
		if p.Correction == old {
			p.Correction = key
		}
	}
}
