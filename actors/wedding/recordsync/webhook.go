package recordsync

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Webhook is what a system reports about its record.
type Webhook struct {
	Values  map[string]string `json:"values"`            // by fact
	Cancels bool              `json:"cancels,omitempty"` // it reports the booking as cancelled
	Change  *record.Change    `json:"change,omitempty"`  // set for a contract.Booking
	At      time.Time         `json:"at,omitzero"`       // when the system has sent it, if that is known
	Changes []string          `json:"changes,omitempty"` // the facts that are already known to be changes

	hasOtherFields bool
}

// Screening says which of a webhook's values are changes. The others are in Repeats if the wedding has the same, and must otherwise be
// left out.
type Screening struct {
	Changes []string               `json:"changes,omitempty"`
	Repeats map[string]event.Stamp `json:"repeats,omitempty"` // see event.Intent
	Echo    bool                   `json:"echo,omitempty"`    // the webhook follows from a write
}

// Screen separates the changes in a webhook from the echoes of writes, and from the values that it only repeats. If a booking with its own
// hours has moved to another day, Screen proposes that day to the planner. So it does with any edit while the wedding is cancelled.
func (s System) Screen(hook Webhook, now time.Time) (result Screening) {
	sent := cmp.Or(hook.At, now)
	for _, d := range fact.All() { // the start precedes the other times
		name := d.Name
		value, reported := hook.Values[name]
		if !reported {
			continue
		}
		changed, current := false, s.current(name)
		switch {
		case slices.Contains(hook.Changes, name):
			changed = true
			s.Recipient.Record.NoteStated(name, facts.ValueID(name, value), sent)
		case hook.Change != nil && !slices.Contains(hook.Change.Facts, name):
		case hook.Change == nil && s.isLeftOver(name, value, &result), s.takeEcho(name, value, now):
			result.Echo = true
		case hook.Change != nil && s.takeShiftedEcho(name, value, now):
			result.Echo = true
		case facts.FollowsStart(name) && s.echoesFormerDate(hook, &result):
		case hook.Change == nil:
			changed = s.noteValue(name, value, sent)
		case s.bookingDecides(name, hook.Change, &result):
			changed = !s.isUnchanged(name, value) && s.noteValue(name, value, sent)
		case name == facts.Start:
			s.noteOwnHours(value, now)
		}
		switch {
		case changed && s.Snapshot.Facts.Status() != facts.Cancelled:
			result.Changes = append(result.Changes, name)
		case facts.Same(name, value, current.Value):
			collect.Put(&result.Repeats, name, current.Stamp)
		case changed:
			s.proposeEdit(name, value, now)
		}
	}
	if hook.Change != nil && hook.Change.Deleted { // the earlier webhooks are outdated, and no read can follow
		s.Recipient.Record.Webhooks = nil
	}
	if hook.Cancels {
		result.Echo = hook.Change == nil && s.takeEcho(facts.Status, facts.Cancelled, now)
	}
	return result
}

// takeEcho reports whether a value has come from a write, and notes that the system has it. If the wedding has changed since, that is
// written again, because the system's user may also have returned to the value.
func (s System) takeEcho(name, value string, now time.Time) bool {
	r, id := s.Recipient, facts.ValueID(name, value)
	if s.isMapped(name, value) {
		return true
	}
	if !r.Record.TakeEcho(name, id, now) {
		if !s.mayBeWriting(name, func(v string) bool { return facts.Same(name, v, value) }) {
			return false
		}
		r.Record.ExpectEcho(name, id, now)
		r.Record.TakeEcho(name, id, now)
	}
	if delivered := r.Delivered[s.storedAs(name)]; !facts.Same(name, delivered.Value, value) {
		delivered.Value = value
		collect.Put(&r.Delivered, s.storedAs(name), delivered)
		r.Updated = ""
	}
	delete(r.Record.Stated, name)
	return true
}

// isMapped reports whether a mapping has written a value in place of the wedding's.
func (s System) isMapped(name, value string) bool {
	return slices.Contains(s.Recipient.Record.Mapped[name], facts.ValueID(name, value))
}

// takeShiftedEcho handles the echo of a time that a booking has stored with another UTC offset than was meant. A booking takes only local
// times, and its offset on a new date may be unknown. The time is then written again.
func (s System) takeShiftedEcho(name, value string, now time.Time) bool {
	if !slices.Contains(hours, name) {
		return false
	}
	zone := s.Snapshot.Facts.Local(s.current(name).Value).Location()
	t, err := time.ParseInLocation(time.DateTime, facts.ParseMoment(value).Format(time.DateTime), zone)
	if err != nil {
		return false
	}
	state, meant := &s.Recipient.Record, t.Format(time.RFC3339)
	isMeant := func(v string) bool { return facts.Same(name, v, meant) }
	if isMeant(value) { // it has not been shifted
		return false
	}
	writing := !isMeant(s.delivered(name)) && s.mayBeWriting(name, isMeant)
	_, apart := state.Baseline[name]
	if apart || !writing && !state.AwaitsEcho(name, facts.ValueID(name, meant), now) {
		return false
	}
	state.TakeEcho(name, facts.ValueID(name, meant), now)
	state.ExpectEcho(name, facts.ValueID(name, value), now)
	return s.takeEcho(name, value, now)
}

// echoesFormerDate reports whether a webhook is an echo from before the wedding moved to another day. Its other times are then outdated too.
func (s System) echoesFormerDate(hook Webhook, sofar *Screening) bool {
	start, reported := hook.Values[facts.Start]
	if !reported || !sofar.Echo || slices.Contains(sofar.Changes, facts.Start) {
		return false
	}
	return facts.DateOf(s.local(facts.Start, start)) != facts.DateOf(s.Snapshot.Facts.Start().Text)
}

// isLeftOver reports whether a value is what a record shows for a fact that the wedding no longer has. A postponed record keeps its date,
// for example.
func (s System) isLeftOver(name, value string, sofar *Screening) bool {
	fs := s.Snapshot.Facts
	switch {
	case s.current(name).Value != "":
		return false
	case name == facts.Start:
		return facts.Same(name, value, fs.PostponedFrom())
	case facts.FollowsStart(name) && fs.Postponed():
		return !slices.Contains(sofar.Changes, facts.Start)
	case name == facts.Place:
		return value == facts.UnknownPlace
	}
	return facts.Same(name, value, cmp.Or(fs[name].Current().Value, fs.Previous(name).Value))
}

// mayBeWriting reports whether an unfinished delivery may have written a wanted value. An echo can overtake the response.
func (s System) mayBeWriting(name string, wanted func(value string) bool) bool {
	if len(s.Recipient.Pending) == 0 {
		return false
	}
	for _, change := range slices.Backward(s.Snapshot.History) {
		switch {
		case change.Fact != name:
		case wanted(change.Value):
			return change.Source != s.source()
		case !change.Stamp.After(s.Recipient.Delivered[s.storedAs(name)].Stamp):
			return false // it had replaced the earlier values before the last write
		}
	}
	return false
}

func (s System) source() string { return event.WebhookSource + s.Recipient.Integration }

// noteValue reports whether a value that is no echo has changed in the system.
func (s System) noteValue(name, value string, sent time.Time) bool {
	state, id := &s.Recipient.Record, facts.ValueID(name, value)
	stated, ok := state.Stated[name] // the wedding may not have that change yet
	if facts.Same(name, s.delivered(name), value) && (!ok || stated == id) {
		return false
	}
	state.NoteStated(name, id, sent)
	return true
}

// isUnchanged reports whether a booking still has its user's last value, or the one that it had when the wedding's was omitted.
func (s System) isUnchanged(name, value string) bool {
	state := &s.Recipient.Record
	last := state.Stated[name]
	if s.delivered(name) == "" {
		last = cmp.Or(last, state.Baseline[name])
	}
	return facts.ValueID(name, value) == last
}

// bookingDecides reports whether a booking's value is also the wedding's.
func (s System) bookingDecides(name string, change *record.Change, sofar *Screening) bool {
	fs, isTime := s.Snapshot.Facts, slices.Contains(hours, name)
	switch {
	case !fs.Stated(s.storedAs(name)):
		return name == facts.Start || !isTime || slices.Contains(sofar.Changes, facts.Start)
	case change.Created, s.Recipient.Failures[name].Reason == record.ReasonOtherDay:
		return false
	case !isTime:
		return true
	}
	_, apart := s.Recipient.Record.Baseline[s.storedAs(name)]
	return !apart && (s.delivered(name) != "" || fs.ClaimOf(name).Source == s.source())
}

// noteOwnHours handles the start of a booking that is not known to begin with the ceremony.
func (s System) noteOwnHours(value string, now time.Time) {
	r, fs, current := s.Recipient, s.Snapshot.Facts, s.current(facts.Start)
	booked, ceremony := fs.Local(value), fs.Start()
	day := facts.DateOf(booked.Text)
	_, apart := r.Record.Baseline[current.Name]
	echo := r.Record.TakeEcho(facts.Date, day, now) || s.mayBeWriting(facts.Start, func(v string) bool { return facts.DateOf(v) == day })
	if day == facts.DateOf(ceremony.Text) && r.Failures[current.Name].Reason == record.ReasonOtherDay { // the facts that were held back are due
		maps.DeleteFunc(r.Failures, func(_ string, f tracking.Failure) bool { return f.Reason == record.ReasonOtherDay })
		r.Updated = ""
	}
	switch {
	case facts.Same(facts.Start, value, current.Value):
		collect.Put(&r.Delivered, current.Name, facts.DeliveredValue{Value: current.Value, Stamp: current.Stamp})
		delete(r.Record.Baseline, current.Name)
		delete(r.Failures, current.Name)
	case apart && day == facts.DateOf(ceremony.Text):
		tracking.Omit(r, current, record.ReasonOwnHours)
	case echo, day == facts.DateOf(fs.PostponedFrom()):
	case apart && !ceremony.IsZero():
		tracking.Omit(r, current, record.ReasonOtherDay)
		s.propose(facts.Start, onDayOf(booked, ceremony), now)
	default:
		s.propose(facts.Start, booked.Text, now)
	}
}

// proposeEdit handles a change in the record of a cancelled wedding. The webhook has only the hash of a schedule, which is left out.
func (s System) proposeEdit(name, value string, now time.Time) {
	if name != facts.Schedule {
		s.propose(name, value, now)
	}
}

func (s System) propose(name, value string, now time.Time) {
	s.Snapshot.Facts.Dispute(name, facts.Claim{Value: value, Stamp: facts.StampAt(now), Source: s.source(), Author: s.Recipient.Owner.String()})
}

// onDayOf returns the ceremony's time of day on a booking's date.
func onDayOf(booked, ceremony event.Moment) string {
	if ceremony.AllDay {
		return facts.DateOf(booked.Text)
	}
	year, month, day := booked.Date()
	return time.Date(year, month, day, ceremony.Hour(), ceremony.Minute(), 0, 0, booked.Location()).Format(time.RFC3339)
}
