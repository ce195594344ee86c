package messaging

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// fill sets a row's state from the deliveries to its recipients. A fact that was never routed there counts only if the participant
// misses it, or if it is essential: the start, a changed place or end, a cancellation, or one of their bookings. p is nil for a person
// who needs only the essential facts that they have had before, and a cancellation. b is as for Tracker.FactState.
func (tb *Table) fill(row *Row, b *brief.Brief, names []string, recipients []*tracking.Recipient, p *team.Participant) {
	row.State, row.Delivered = tracking.Delivered, map[string]string{}
	personal := slices.ContainsFunc(recipients, func(r *tracking.Recipient) bool { return r.Personal })
	released := personal && b.Released()
	var bookings []string
	if p != nil {
		bookings = p.Bookings
	}
	for _, name := range names {
		var newest facts.DeliveredValue
		for _, r := range recipients {
			if delivered, ok := r.Delivered[name]; ok && facts.Replaces(delivered, newest) {
				newest = delivered
			}
		}
		othersBooking := facts.IsBooking(name) && !slices.Contains(bookings, name)
		if newest.Value != "" && name != facts.Schedule && !othersBooking {
			row.Delivered[name] = newest.Value
		}
		if released && !facts.DecidesNeed(name) {
			continue
		}
		state, reason := tb.Tracker.FactState(b, recipients, name)
		if state == tracking.Delivered || personal && tb.Book.Minor(row.Person, name, newest.Value) {
			continue
		}
		if state == tracking.NotNotified && tb.omittedAsExpected(recipients, name) {
			continue
		}
		if state == tracking.NotNotified && !tb.essential(name, newest.Value, recipients, bookings, p != nil) {
			missed := p != nil && reason == "" && tb.Book.Misses([]*team.Participant{p}, recipients, name)
			if !missed && !record.NeedsAttention(reason) {
				continue
			}
		}
		row.Missing = append(row.Missing, name)
		if tracking.Rank(state) < tracking.Rank(row.State) {
			row.State, row.Reason = state, reason
		}
	}
	informed := func(r *tracking.Recipient) bool {
		return len(row.Delivered)+len(r.Record.Baseline) > 0 || tb.Facts.Postponed() && len(r.Delivered) > 0
	}
	if row.State == tracking.Delivered && !slices.ContainsFunc(recipients, informed) {
		row.State = tracking.NotNotified
	}
}

func (tb *Table) essential(name, delivered string, recipients []*tracking.Recipient, bookings []string, involved bool) bool {
	switch current := tb.Facts[name].Current().Value; {
	case name == facts.Status:
		return current == facts.Cancelled || delivered == facts.Cancelled
	case facts.IsBooking(name):
		return slices.Contains(bookings, name) && (current == facts.Cancelled || delivered != "")
	case !involved && delivered == "", delivered+current == "" && !facts.IsStart(name):
		return false
	case name == facts.Place && current != "" && areInformedSystems(recipients):
		return true // a system knows only what it was sent
	case name == facts.Place, name == facts.End:
		// A person who joined after the change has missed nothing, and a message to a person includes the place.
		joinedLater := delivered == "" && slices.ContainsFunc(recipients, func(r *tracking.Recipient) bool {
			return r.Delivered[tb.Facts.StartFact()].Stamp.After(tb.Facts[name].Current().Stamp)
		})
		return !joinedLater && tb.Facts.Previous(name).Value != ""
	}
	return name == tb.Facts.StartFact()
}

// areInformedSystems reports whether there are recipients, and each is a system that knows of the wedding.
func areInformedSystems(recipients []*tracking.Recipient) bool {
	other := func(r *tracking.Recipient) bool { return r.Personal || !tracking.WasSent(r) }
	return len(recipients) > 0 && !slices.ContainsFunc(recipients, other)
}

// stateAt returns how far the current values have come at one address.
func (tb *Table) stateAt(a tracking.Address) tracking.State {
	var row Row
	r := tb.Recipients.Peek(a)
	tb.fill(&row, tb.Tracker.BriefAt(r), tb.Facts.Names(), []*tracking.Recipient{r}, &team.Participant{Notify: new(false)})
	return row.State
}

// carries reports whether the current values have arrived at an address or are on their way.
func (tb *Table) carries(a tracking.Address) bool {
	state := tb.stateAt(a)
	return state == tracking.Delivered || state == tracking.StatePending
}

// addAnswer adds what a row's person has been asked and has answered.
func (tb *Table) addAnswer(row *Row, asked map[string]string) {
	p := tb.People.Get(row.Person)
	tb.addRemarks(row)
	row.asked = asked
	switch {
	case p == nil:
	case answers.Answered(p, asked):
		row.State = tracking.StateConfirmed
		row.Reason = ""
		row.Answer = p.Answer
		row.Missing = nil
	default:
		question := answers.QuestionID(asked)
		if p.Question == question {
			row.AskedAt = p.AskedAt
		}
		if progress := p.Chase; progress != nil && (progress.Called == "" || progress.Called == question) {
			row.Reminders = len(progress.Used)
			row.NextReminder = progress.Next
			row.CallNeeded = progress.Called != ""
		}
	}
	row.Decline = answers.DeclineOf(p)
	if row.Decline != nil {
		row.State, row.Reason = tracking.Declined, ""
	}
	for i, r := range tb.Remarks.Of(row.Person) {
		row.Remarks[i].Outdated = r.Kind == answers.RemarkReply && r.Read.IsZero() && tb.outdated(row, r)
	}
}

// outdated reports whether a yes in a reply would not show that a row's person agrees to the current values.
func (tb *Table) outdated(row *Row, r *answers.Remark) bool {
	before := func(t time.Time) bool { return r.At.Before(t.Truncate(time.Second)) } // vendors round the time down
	switch {
	case row.State == tracking.StateConfirmed:
		return false
	case row.Decline != nil && (before(row.Decline.At) || len(row.Missing) > 0):
		return true
	case row.Decline == nil && row.State != tracking.Delivered:
		return true
	case r.Version == 0:
		return before(row.AskedAt)
	}
	_, changed := tb.Book.ValuesAt(row.Person, r.Version-1, row.asked)
	return changed
}
