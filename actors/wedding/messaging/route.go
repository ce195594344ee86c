package messaging

import (
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
	"github.com/wedsync/wedsync/actors/wedding/reach"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Verdict is the decision about an event that a mapping has routed to a person.
type Verdict struct {
	Skip     string        `json:"skip,omitempty"`    // the reason why the person needs no message, if any
	Content  event.Content `json:"content"`           // identifies the pending message in each Report
	Deadline time.Time     `json:"deadline,omitzero"` // the delivery must not be held beyond it; zero if there is no limit
}

// Route decides whether a person needs a message about a statement that has been merged, and notes a pending message if so. to has the
// addresses of one delivery, and owner is the supplier or couple whom they reach, if any.
func (ms *Messenger) Route(dir reach.Directory, to []tracking.Address, owner facts.Owner, s *facts.Statement, now time.Time) Verdict {
	verdict := Verdict{Content: s.Content(ms.Snapshot.Key())}
	if len(to) == 0 || len(s.Facts)+len(s.Details) == 0 {
		return verdict
	}
	for _, a := range to {
		r := ms.Recipients.PersonAt(a, owner)
		verdict.Content = ms.Tracker.RoutedContent(r, s, s.Content(ms.Snapshot.Key()))
		cp := ms.newComparison(dir, r, verdict.Content.Facts)
		cp.routing = true
		cp.compare(now)
		if verdict.Skip = cp.route(r, s, verdict.Content, now); verdict.Skip == "" {
			verdict.Deadline = cp.deadline(r, now)
			ms.distrustReplaced(dir, cp.brief.Roles, cp.methods, now) // once this message has arrived, its address is no longer new
			ms.Tracker.ExpectRouted(to, owner, s, verdict.Content)
			break
		}
	}
	return verdict
}

// route returns the reason why a statement needs no pending message at a recipient, or "".
func (cp *comparison) route(r *tracking.Recipient, s *facts.Statement, c event.Content, now time.Time) string {
	participant := len(cp.brief.Roles) > 0
	stated := collect.Filter(c.Facts, func(f event.Fact) bool { return !facts.Repeats(s, f.Name) && !facts.IsDetail(f.Name) })
	ev := outreach.Event{
		Facts:     cp.indexes(stated),
		Silent:    s.Silent,
		OwnText:   facts.HasText(s) && !s.Covering,
		Rerouted:  cp.routedBefore(r, s.Stamp.Seq),
		Cancels:   facts.Cancels(c),
		Delay:     participant && facts.States(s, facts.Delay) && cp.messenger.Snapshot.SendsUpdates(),
		Selective: s.Confirm != nil || participant && cp.onlyTimesOfOthers(stated),
		Restores:  facts.HasFact(stated, facts.Start) && tracking.AwaitsOtherStart(r),
	}
	if !cp.Accepts(cp.at(r), ev, now) {
		return event.ReasonUnaffected
	}
	return ""
}

// onlyTimesOfOthers reports whether some facts can change without concerning the person.
func (cp *comparison) onlyTimesOfOthers(values []event.Fact) bool {
	return cp.messenger.Snapshot.Itemized() && !slices.ContainsFunc(values, func(f event.Fact) bool {
		return f.Name != facts.Schedule && (f.Name != facts.Start || !cp.brief.Apart)
	})
}

// routedBefore reports whether an event has had a pending message, and is being routed again after a takeover. If the person's address
// has been corrected since, the former one has that pending message.
func (cp *comparison) routedBefore(r *tracking.Recipient, seq uint64) bool {
	return tracking.HadMessage(r, seq) || slices.ContainsFunc(*cp.messenger.Recipients, func(other *tracking.Recipient) bool {
		if other.Integration != r.Integration || !tracking.HadMessage(other, seq) {
			return false
		}
		return r.Owner != nil && maps.Equal(other.Owner, r.Owner) && !tracking.HasMethod(cp.methods, other.Address)
	})
}

// writeTo adds the pending messages that are due at a person's methods. It reports whether any is due later.
func (ms *Messenger) writeTo(b *brief.Brief, recipients []*tracking.Recipient, methods []tracking.Method, now time.Time) (later bool) {
	cp := ms.compare(b, recipients, methods, now)
	for _, r := range recipients {
		d := cp.Due(cp.at(r), now)
		if d.At.IsZero() {
			cp.addMessage(r, cp.method(r), d, now)
		} else {
			later = true
		}
	}
	return later
}

// personLags reports whether a message may be due at any address of the person whom a recipient reaches.
func (ms *Messenger) personLags(r *tracking.Recipient) bool {
	if !ms.Snapshot.Admits(r.Owner) {
		return !r.Retry.At.IsZero()
	}
	if len(r.Failures) > 0 || r.Calendar == tracking.UnknownCalendar { // another of the person's addresses may work
		return true
	}
	if ms.Facts.Start().IsZero() && ms.Facts.Value(facts.Place) == "" {
		return true // such a wedding introduces itself at the preferred address once any message has reached the person
	}
	b := ms.Tracker.BriefAt(r)
	if b.EntriesCanDrift() && !b.CalendarIsCurrent(r.Calendar) {
		return true
	}
	// a filter can only prevent a pending message
	cp := &comparison{messenger: ms, brief: b, recipients: ms.Tracker.RecipientsOf(b.Key), unfiltered: true}
	cp.compare(time.Time{})
	return cp.Lags() && ms.compare(b, cp.recipients, nil, time.Time{}).Lags()
}

// request sends one of a participant's methods what it lacks, and reports whether there is anything.
func (ms *Messenger) request(key string, m tracking.Method, now time.Time) bool {
	b := ms.Snapshot.Brief(key)
	r := ms.Recipients.RecipientAt(b.Roles, m)
	cp := ms.compare(b, []*tracking.Recipient{r}, nil, now)
	return cp.addMessage(r, m, cp.Requested(cp.at(r)), now)
}

// addMessage stores a copy of a recipient and adds the notice for a decision. It reports whether it has.
func (cp *comparison) addMessage(found *tracking.Recipient, m tracking.Method, d outreach.Decision, now time.Time) bool {
	ms := cp.messenger
	if d.Kind == outreach.Nothing {
		return false
	}
	r := ms.Recipients.Ensure(found.Address)
	if !ms.Recipients.Tracks(r) {
		return false // it would be sent again and again
	}
	*r = *found
	r.Contact = tracking.Fingerprint(&m)
	names := cp.names(d.Facts)
	if d.Kind == outreach.Calendar {
		r.Updated = cp.brief.CalendarValue() // it is tried once
		names = collect.AppendNew(names, ms.Facts.StartFact())
	}
	if d.Kind == outreach.Introduction && ms.Facts.Value(facts.Couple) != "" && ms.Filter.Passes(cp.senders(), r.Address, facts.Couple, "") {
		names = collect.AppendNew(names, facts.Couple)
	}
	tracking.ExpectMessage(r, ms.notifyUpdate(r, team.KeyOf(cp.brief.Roles), occasionOf(d.Kind), names, now), d.Kind)
	return true
}

// occasionOf returns how adapters know a kind of message that no event was routed for.
func occasionOf(kind outreach.Kind) event.Occasion {
	switch kind {
	case outreach.Introduction:
		return event.Introduction
	case outreach.Delay:
		return event.Delayed
	case outreach.Calendar:
		return event.CalendarOnly
	case outreach.Removal:
		return event.Removal
	default:
		return event.Difference
	}
}

// kindOf is the inverse of occasionOf. A reminder has no occasion.
func kindOf(occasion event.Occasion) outreach.Kind {
	for _, kind := range []outreach.Kind{outreach.Introduction, outreach.Delay, outreach.Calendar, outreach.Change} {
		if occasionOf(kind) == occasion {
			return kind
		}
	}
	return outreach.Reminder
}
