package answers

import (
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Question is what one person is asked to confirm.
type Question struct {
	// Changes are the values that differ from those the person last answered about or, without an answer, from the
	// values before them. A schedule has no values.
	Changes []event.FactChange
	Answer  *Answer // nil unless the person has answered about the current values
	Over    bool    // the wedding has taken place

	Decline *Answer // the person's decline, whichever values it was about
	NewDate bool    // the wedding has another date than the one that they declined

	Sheet *event.CallSheet // their items, with the changes; nil if the wedding has no schedule
}

// Question returns what a person is asked to confirm.
func (bk *Book) Question(key string, now time.Time) Question {
	b, p := bk.Snapshot.Brief(key), bk.People.Get(key)
	asked := bk.Asked(b, bk.Tracker.RecipientsOf(key))
	q := Question{Over: bk.Snapshot.Over(now), Decline: DeclineOf(p), NewDate: bk.Decline(key) == event.DeclinedOtherDate}
	if Answered(p, asked) {
		q.Answer = p.Answer
	}
	_, apart := asked[facts.Date]
	delete(asked, facts.Date)
	if apart {
		asked[facts.Start] = bk.Facts.Start().Text
	}
	before := bk.scheduleBefore(key, q.Answer != nil)
	q.Sheet = b.Sheet(before)
	if q.Sheet != nil {
		_, q.Sheet.Listed = asked[facts.Schedule]
	}
	for _, name := range slices.Sorted(maps.Keys(asked)) {
		change, known := event.FactChange{Fact: name, Value: asked[name]}, false
		if p != nil && q.Answer == nil {
			change.Previous = p.Values[name]
			known = change.Previous != "" && (!p.Outdated || !facts.Same(name, change.Previous, change.Value))
		}
		redated := false // a date after a postponement replaces no value, and is a change even so
		for _, c := range bk.Snapshot.History {
			if c.Fact != name || known {
				continue
			}
			if q.Answer != nil || bk.isNews(key, c) {
				change.Previous = c.Previous
				redated = name == facts.Start && bk.endsPostponement()
			}
		}
		if name == facts.Schedule && bk.Snapshot.Sheets != nil {
			change.Previous = before
		}
		irrelevantTime := apart && name == facts.Start && facts.DateOf(change.Previous) == facts.DateOf(change.Value)
		firstValue := change.Previous == "" && !redated
		if firstValue || facts.Same(name, change.Previous, change.Value) || irrelevantTime {
			continue
		}
		if name == facts.Schedule {
			change = event.FactChange{Fact: name}
		}
		q.Changes = append(q.Changes, change)
	}
	return q
}

// endsPostponement reports whether the wedding was postponed before it got its current start.
func (bk *Book) endsPostponement() bool {
	return slices.ContainsFunc(bk.Snapshot.History, func(c facts.Change) bool { return c.Fact == facts.Start && c.Value == "" })
}

// QuestionID identifies a set of values.
func QuestionID(asked map[string]string) string {
	text, _ := event.Encode(asked) // a map of strings cannot fail
	return facts.Hash(string(text))
}

// withNamed adds a person's Named facts to the result of brief.Snapshot.Answerable.
func (bk *Book) withNamed(current map[string]string, key string) map[string]string {
	p := bk.People.Get(key)
	if p == nil || len(p.Named) == 0 {
		return current
	}
	current = maps.Clone(current)
	for _, name := range p.Named {
		current[name] = bk.Facts.Value(name)
	}
	return current
}

// Asked returns the values that a person must confirm: when, where and whether the wedding takes place, the person's own bookings and
// items, and the other facts that the person's recipients were told or should have been. A person whom the ceremony does not concern
// is asked about facts.Date in place of the start.
func (bk *Book) Asked(b *brief.Brief, recipients []*tracking.Recipient) map[string]string {
	asked := make(map[string]string, len(bk.Snapshot.Answerable()))
	for name, value := range bk.withNamed(bk.Snapshot.Answerable(), b.Key) {
		switch {
		case !bk.asks(b, name, recipients):
		case name == facts.Schedule:
			asked[name] = b.Facts[name].Value
		case name == facts.Start && b.Apart && value != "":
			asked[facts.Date] = facts.DateOf(value)
		default:
			asked[name] = value
		}
	}
	return asked
}

func (bk *Book) asks(b *brief.Brief, name string, recipients []*tracking.Recipient) bool {
	switch {
	case b.Released() && !facts.DecidesNeed(name):
		return false
	case name == facts.Status, facts.Declared(name).Confirm == fact.Always:
		return true
	case name == facts.Schedule && bk.Snapshot.Itemized() && len(b.Roles) > 0:
		return true
	case facts.IsBooking(name):
		return b.HasBooking(name)
	}
	state, _ := bk.Tracker.FactState(b, recipients, name)
	return state != tracking.NotNotified || bk.Misses(b.Roles, recipients, name)
}

// AskedOf returns the values that the person with a key must confirm, by fact; see [Book.Asked].
func (bk *Book) AskedOf(key string) map[string]string {
	return bk.Asked(bk.Snapshot.Brief(key), bk.Tracker.RecipientsOf(key))
}

// Misses reports whether a participant should have been told the current value of a fact that was not routed to them.
// That is so if they know another value or are kept up to date, unless the mappings withhold it.
func (bk *Book) Misses(roles []*team.Participant, recipients []*tracking.Recipient, name string) bool {
	if !bk.Snapshot.HasPolicy || len(roles) == 0 {
		return false
	}
	known, to := tracking.NewestValue(recipients, name).Value, tracking.Address{}
	if len(recipients) == 1 && !recipients[0].Personal {
		to = recipients[0].Address
	} else if p := bk.People.Get(roles[0].PersonKey()); p != nil && known == "" && !p.Outdated {
		known = p.Values[name]
	}
	// see tracking.Tracker.setBack
	differs := bk.Facts.Cause(name) != "" && known != "" || !facts.Same(name, known, bk.Snapshot.Current(name).Value)
	// they may know that it was cleared
	owed := known != "" || tracking.NewestValue(recipients, name) != facts.DeliveredValue{} || bk.Filter.Keeps(roles...)
	if name == facts.Schedule && to == (tracking.Address{}) {
		differs, owed = known != bk.Snapshot.ScheduleFor(team.KeyOf(roles)), owed || bk.Snapshot.Itemized()
	}
	lacks := owed && differs
	return lacks && bk.Snapshot.Concerns(roles, name, known) && bk.Filter.Passes(roles, to, name, known)
}

// scheduleBefore returns the value of a person's schedule that the question compares with: the one that the person last answered
// about, or else the one before its last change.
func (bk *Book) scheduleBefore(key string, answered bool) string {
	sheet, p := bk.Snapshot.SheetOf(key), bk.People.Get(key)
	if sheet == nil {
		return ""
	}
	if p != nil && !answered {
		if value := p.Values[facts.Schedule]; value != "" && (!p.Outdated || value != sheet.Values[0].Value) {
			return value
		}
	}
	if len(sheet.Values) < 2 {
		return ""
	}
	return sheet.Values[1].Value
}

// isNews reports whether a change was made after a person joined and after the version that they last answered about.
func (bk *Book) isNews(key string, c facts.Change) bool {
	if p := bk.People.Get(key); p != nil && p.Answer != nil && c.Version < p.Version {
		return false
	}
	roles := bk.Team.ParticipantsOf(key)
	return len(roles) == 0 || c.Stamp.Accepted >= roles[0].Joined.UnixMicro()
}

// Awaits reports whether a reminder that was due at the given time is still worth sending.
func (bk *Book) Awaits(key string, due, now time.Time) bool {
	q := bk.Question(key, now)
	answeredSince := q.Answer != nil && !q.Answer.At.Before(due)
	return len(bk.Team.ParticipantsOf(key)) > 0 && !q.Over && !answeredSince
}

// RemindedFacts returns the facts in a reminder: those that the person must confirm, and those that every message names.
func (bk *Book) RemindedFacts(key string) []string {
	always := []string{facts.Couple, facts.Start, facts.Date, facts.TimeZone, facts.Room, facts.Address}
	names := slices.AppendSeq(always, maps.Keys(bk.AskedOf(key)))
	slices.Sort(names)
	return collect.Filter(slices.Compact(names), bk.Facts.Stated)
}
