package wedding

import (
	"cmp"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/fact"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/outreach"
)

// survey translates the record into the values on which package outreach decides about one person.
type survey struct {
	outreach.Person
	w          *Wedding
	brief      *Brief
	recipients []*Recipient // for each address
	methods    []Method     // the ways to reach her; nil if there is no need to choose between them

	to    *Recipient   // the address of the turn in question, if any
	about []event.Fact // the facts of that turn, which need not be in the brief
}

// survey compares a brief with some of her recipients.
func (w *Wedding) survey(b *Brief, recipients []*Recipient, methods []Method, now time.Time) *survey {
	v := &survey{w: w, brief: b, recipients: recipients, methods: methods}
	v.compare(now)
	return v
}

// surveyFor is like survey, for a turn about some facts. Without a directory, it cannot choose between her addresses.
func (w *Wedding) surveyFor(dir Directory, to *Recipient, about []event.Fact, now time.Time) *survey {
	v := &survey{w: w, brief: w.briefAt(to), to: to, about: about}
	if dir == nil {
		v.recipients = w.recipientsOf(v.brief.key)
	} else {
		v.methods = w.methodsOf(dir, v.brief.roles)
		v.recipients = w.recipientsAt(v.brief.roles, v.methods)
	}
	if !slices.ContainsFunc(v.recipients, v.isAddressee) {
		v.recipients = append(v.recipients, to)
	}
	v.compare(now)
	return v
}

func (v *survey) isAddressee(r *Recipient) bool { return v.to != nil && r.Address == v.to.Address }

// method returns the method of a recipient, or the zero Method.
func (v *survey) method(r *Recipient) Method {
	return collect.First(v.methods, func(m Method) bool { return m.Address == r.Address })
}

// compare sets the survey's Person.
func (v *survey) compare(now time.Time) {
	v.Kept = v.w.keeps(v.brief.roles...)
	switch v.brief.Need {
	case NeedRemoved:
		v.Need = outreach.Removed
	case NeedCancelled, NeedWithdrawn:
		v.Need = outreach.Released
	default:
		v.Need = outreach.Needed
	}
	v.Facts = collect.Map(v.factNames(), v.describe)
	v.Addresses = collect.Map(v.recipients, v.address)
	if at := slices.IndexFunc(v.Addresses, func(a outreach.Address) bool { return a.Preferred }); at >= 0 {
		v.Deadline = v.deadline(v.recipients[at], now)
	}
}

// recipientsAt returns a copy of the recipient of each of a person's methods, other than her systems.
func (w *Wedding) recipientsAt(roles []*Participant, methods []Method) (all []*Recipient) {
	for _, m := range methods {
		if m.Kind != KindSystem {
			all = append(all, w.recipientAt(roles, m))
		}
	}
	return all
}

// at returns the address of one of the survey's recipients.
func (v *survey) at(r *Recipient) *outreach.Address {
	return &v.Addresses[slices.IndexFunc(v.recipients, func(own *Recipient) bool { return own.Address == r.Address })]
}

// factNames returns the facts to compare: those in her brief, those that she was told, and those that her turns are about.
func (v *survey) factNames() (names []string) {
	if v.Need == outreach.Removed {
		return nil
	}
	mentioned := func(name string) bool {
		_, briefed := v.brief.Facts[name]
		return briefed || hasFact(v.about, name) || slices.ContainsFunc(v.recipients, func(r *Recipient) bool { return r.mentions(name) })
	}
	for _, d := range fact.All() {
		unusedStart := isStart(d.Name) && d.Name != v.w.startFact()
		if v.Need == outreach.Needed && !unusedStart && mentioned(d.Name) {
			names = append(names, d.Name)
		}
	}
	declared := len(names)
	for name := range v.w.Facts {
		if isBooking(name) && mentioned(name) {
			names = append(names, name)
		}
	}
	slices.Sort(names[declared:])
	return append(names, FactStatus)
}

func hasFact(facts []event.Fact, name string) bool {
	return slices.ContainsFunc(facts, func(f event.Fact) bool { return f.Name == name })
}

// indexes returns the survey's facts that a turn is about. Once she is released, any turn is about that.
func (v *survey) indexes(about []event.Fact) (facts []int) {
	for i, f := range v.Facts {
		givesStart := f.Name == FactDate && hasFact(about, FactStart)
		if v.Need == outreach.Released || hasFact(about, f.Name) || givesStart {
			facts = append(facts, i)
		}
	}
	return facts
}

func (v *survey) names(facts []int) []string {
	return collect.Map(facts, func(i int) string { return v.Facts[i].Name })
}

// current returns the value of a fact that an address holds if it is up to date.
func (v *survey) current(name string) Held {
	if held, ok := v.brief.Facts[name]; ok {
		return held
	}
	return v.w.current(name)
}

func (v *survey) describe(name string) outreach.Fact {
	w, roles := v.w, v.brief.roles
	f := outreach.Fact{Name: name, Introduces: isStart(name) || name == FactPlace, InCalendar: inCalendar(name)}
	if len(roles) == 0 {
		return f
	}
	isTime := name == FactSchedule || name == FactStart
	f.Shared = isTime && w.Facts[FactDelay] != nil
	f.Delayed = f.Shared && roles[0].Joined.Before(w.delayedAt())
	unrouted := w.Facts[name] != nil && w.Facts[name].Unrouted
	isItems := name == FactSchedule && w.itemized()
	f.Implied = unrouted || isItems || f.Shared
	return f
}

func inCalendar(name string) bool {
	return isBooking(name) || slices.Contains([]string{FactStatus, FactStart, FactDate, FactEnd, FactPlace, FactRoom, FactSchedule}, name)
}

func (v *survey) address(r *Recipient) outreach.Address {
	m := v.method(r)
	reach := adapter.ReachByKind(m.Kind).Address
	a := outreach.Address{
		Usable:      m.Kind != "" && m.Unreachable == "",
		Preferred:   m.Preferred,
		Speed:       slices.Index([]adapter.AddressKind{adapter.AddressEmail, adapter.AddressChannel, adapter.AddressPhone}, reach),
		Invited:     reach == adapter.AddressEmail,
		Blank:       len(r.Holds) == 0,
		Busy:        slices.ContainsFunc(r.Pending, (*Pending).hasNews),
		Dismissed:   r.readRemoval(),
		OwedRemoval: r.owedRemoval(),
		Told:        make([]outreach.Told, len(v.Facts)),
	}
	for i, f := range v.Facts {
		a.Told[i] = v.told(r, f.Name)
	}
	if v.to == nil && a.Invited && !a.Busy {
		a.StaleCalendar = v.staleCalendar(r, a.Told)
	}
	return a
}

// staleCalendar reports whether a recipient's last invitation is outdated, and no turn has tried to replace it.
func (v *survey) staleCalendar(r *Recipient, told []outreach.Told) bool {
	behind := slices.ContainsFunc(told, func(t outreach.Told) bool { return t.Wanted })
	merged := len(v.w.Duplicates) > 0
	mayDiffer := behind || merged || r.Calendar == unknownCalendar // deriving her entries is the expensive part
	if r.Calendar == "" || !mayDiffer {
		return false
	}
	value := v.brief.CalendarValue()
	return value != r.Calendar && value != r.Updated
}

// told compares one fact with what a recipient holds.
func (v *survey) told(r *Recipient, name string) outreach.Told {
	held, _ := r.held(name)
	t := outreach.Told{State: v.state(r, name), Overtaken: held.Overtaken}
	if t.State == outreach.Empty || t.State == outreach.Current && !t.Overtaken { // the usual case
		return t
	}
	if v.to != nil && !v.isAddressee(r) && !slices.ContainsFunc(v.methods, func(m Method) bool { return m.Preferred }) {
		return t // the turn does not depend on the rest
	}
	failure, failed := r.Failures[name]
	t.Failed = failed && v.matches(name, failure.Value)
	t.Named = slices.ContainsFunc(r.Pending, func(p *Pending) bool { return slices.Contains(p.Facts, name) })
	t.Waiting = v.waiting(r, name) || t.State == outreach.Outdated && v.waiting(r, v.w.cause(name))
	t.Minor = v.w.minor(v.brief.key, name, v.previous(r, name))
	routed := v.isAddressee(r) && hasFact(v.about, name)
	t.Wanted = t.Waiting || routed || v.wanted(r, name)
	t.Ready = v.w.readyAt(v.brief.roles, r, name)
	return t
}

func (v *survey) state(r *Recipient, name string) outreach.State {
	held, ok := r.held(name)
	_, sawOther := v.confirmedOther(name)
	switch {
	case r.doubts(name), r.sendingOther(name, v.current(name).Value) && !v.ignoresTime(r, name):
		return outreach.Unsure
	case sawOther && (ok || v.matches(name, "")):
		return outreach.Outdated
	case ok && (v.matches(name, held.Value) || v.followed(r, name)):
		return outreach.Current
	case ok:
		return outreach.Outdated
	case v.empty(name) && v.matches(name, v.believed(r, name).Value):
		return outreach.Empty
	}
	return outreach.Untold
}

// empty reports whether there is nothing to tell about a fact to somebody who has had no value of it.
func (v *survey) empty(name string) bool {
	switch {
	case isStart(name) && v.w.Postponed(): // she may know the old date from elsewhere
		return false
	case name == FactSchedule && !v.w.itemized(): // she gets a published list even if it has only the ceremony
		return v.w.currentList().Value == ""
	}
	return v.matches(name, "")
}

// ignoresTime reports whether a fact is the start, of which she needs only the date, and the recipient has that date.
func (v *survey) ignoresTime(r *Recipient, name string) bool {
	return name == FactStart && v.brief.Apart && v.w.knowsDate(r)
}

func (v *survey) matches(name, value string) bool {
	if isBooking(name) { // it may be somebody else's
		return value == v.current(name).Value
	}
	return v.brief.Matches(name, value)
}

// followed reports whether a recipient was sent a fact's cause without the fact, as in an event that moves the date and
// leaves out the end. That message has shown the result.
func (v *survey) followed(r *Recipient, name string) bool {
	cause, ok := r.Holds[v.w.cause(name)]
	sentAlone := ok && cause.By == 0 && cause.Stamp.After(r.Holds[name].Stamp)
	return sentAlone && v.w.Holding(r, name)
}

// believed returns the value of a fact that she has read last. That is the recipient's own, unless it has none or is overtaken.
func (v *survey) believed(r *Recipient, name string) Held {
	own, ok := r.held(name)
	if ok && !own.Overtaken {
		return own
	}
	for _, other := range v.recipients {
		if held, ok := other.held(name); ok && !held.Overtaken {
			return held
		}
	}
	return own
}

// confirmedOther returns the value of a fact that she has confirmed, if it has changed and no message has followed. She may
// have read that value on her page before any message had it.
func (v *survey) confirmedOther(name string) (string, bool) {
	p := v.w.People[v.brief.key]
	if p == nil || p.Answer == nil || p.Answer.Declined {
		return "", false
	}
	value, ok := p.Values[name]
	since := func(h Held) bool { return h.Stamp.Accepted > p.Answer.At.UnixMicro() }
	if !ok || !since(v.current(name)) || v.matches(name, value) {
		return "", false
	}
	return value, !slices.ContainsFunc(v.recipients, func(r *Recipient) bool { return since(r.Holds[name]) })
}

// previous returns the value that a message to a recipient replaces.
func (v *survey) previous(r *Recipient, name string) string {
	believed := v.believed(r, name).Value
	if value, ok := v.confirmedOther(name); ok && (believed != "" || v.matches(name, "")) {
		return value
	}
	if !v.matches(name, believed) {
		return believed
	}
	own, _ := r.held(name)
	return own.Value
}

// waiting reports whether a recipient has a turn for the current value of a fact.
func (v *survey) waiting(r *Recipient, name string) bool {
	return slices.ContainsFunc(r.Pending, func(p *Pending) bool {
		at := slices.Index(p.Facts, name)
		return at >= 0 && p.Values[at] == hash(v.current(name).Value)
	})
}

// wanted reports whether a fact concerns her, and the mappings would send its usual event to a recipient.
func (v *survey) wanted(r *Recipient, name string) bool {
	w, known := v.w, v.previous(r, name)
	if w.policy == nil {
		return false
	}
	renamed := name == FactCouple && v.to != nil && known != "" // it is no reason for a turn, but every message shows it
	concerns := r.doubts(name) || renamed || w.concernsPerson(v.brief.roles, name, known)
	return concerns && w.passes(v.senders(), r.Address, name, known)
}

// senders returns the roles whose channels reach her. Somebody who has none is reached by the wedding's.
func (v *survey) senders() []*Participant {
	if len(v.brief.roles) == 0 {
		return []*Participant{{}}
	}
	return v.brief.roles
}

// deadline returns the time beyond which a message to a recipient must not be held. The times that she still believes count too.
func (v *survey) deadline(r *Recipient, now time.Time) time.Time {
	sum := v.brief.Summary(v.previous(r, FactSchedule))
	start := v.w.startFact()
	sum.Changes = []event.FactChange{{Fact: FactStart, Previous: cmp.Or(v.previous(r, start), v.w.Facts[start].previous(start).Value)}}
	return Deadline(sum, now)
}

// Deadline returns the time beyond which a message must not be held, or zero. That is 12 hours before the earliest old or new time in
// its summary that is not over.
func Deadline(sum *event.WeddingSummary, now time.Time) time.Time {
	var all []outreach.Appointment
	add := func(start, end string) {
		if at := moment(start); !at.IsZero() {
			all = append(all, outreach.Appointment{Start: at.Time, Over: overAt(at, moment(end))})
		}
	}
	add(sum.Start, sum.End)
	for _, c := range sum.Changes {
		if c.Fact == FactStart {
			add(c.Previous, "")
		}
	}
	if sum.Sheet != nil {
		for _, l := range sum.Sheet.Lines {
			add(l.Start, "")
			add(l.Was, "")
		}
	}
	return outreach.Deadline(all, now)
}
