package wedding

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Conflicts finds the facts about which a wedding's sources disagree, and alerts the planner to them.
type Conflicts struct{ w *Wedding }

// Conflicts returns the wedding's conflicts.
func (w *Wedding) Conflicts() Conflicts { return Conflicts{w} }

// All returns the conflicts that the planner has not dismissed, at most one for each fact.
func (cs Conflicts) All() (all []facts.Conflict) {
	for _, name := range slices.Sorted(maps.Keys(cs.w.Facts)) {
		if c, ok := cs.about(name); ok && facts.ConflictKey(c) != cs.w.Facts[name].Dismissed {
			all = append(all, c)
		}
	}
	return all
}

// Dismiss hides the conflict about a fact until its values change, or else the problem or the warning with that name. It
// reports whether there was one.
func (cs Conflicts) Dismiss(fact string) bool {
	c, ok := cs.about(fact)
	if ok && facts.ConflictKey(c) != cs.w.Facts[fact].Dismissed {
		cs.w.Facts[fact].Dismissed = facts.ConflictKey(c)
		return true
	}
	return cs.w.dismissProblem(fact) || cs.w.acceptWarning(fact) || ok
}

// Reject is like Dismiss. If the conflict is a proposal, it also corrects the systems that have the proposed value.
func (cs Conflicts) Reject(dir Directory, fact string, now time.Time) bool {
	if c, ok := cs.about(fact); ok && c.Kind == facts.Disputed {
		cs.w.Messenger().RejectProposal(cs.w.Bind(dir), fact, now)
	}
	return cs.Dismiss(fact)
}

func (cs Conflicts) about(name string) (facts.Conflict, bool) {
	if p := cs.w.Participants.HolderOf(name); p != nil {
		if cs.w.Snapshot().Withdrawn(p.Owner) { // the row shows the cancellation
			return facts.Conflict{}, false
		}
		if c, ok := cs.w.Snapshot().PartialCancellation(p, name); ok {
			return c, true
		}
	}
	c, ok := cs.w.Facts.Conflict(name, func() *facts.Conflict { return cs.w.Schedule().Clash }, runsheet.DescribePart)
	isAuthor := func(p *team.Participant) bool {
		return facts.ConflictAuthor(c) != "" && p.PersonKey() == facts.ConflictAuthor(c)
	}
	if p := collect.First(cs.w.Participants, isAuthor); p != nil {
		c.Participant = p.ID
	}
	if cancelsBooking(c) { // the supplier is booked again or removed, or the wedding is cancelled
		return facts.Conflict{}, false
	}
	return c, ok
}

// alertsPerHour limits the planner's alerts about one fact. The latest of any others follows later.
const alertsPerHour = 3

// Alert adds a notice for each new conflict in which a supplier has moved or cancelled the wedding, or a value has been
// proposed, and for each booking that the planner has not cancelled herself. It returns when it must be called again, or zero.
func (cs Conflicts) Alert(now time.Time) (next time.Time) {
	unreported := collect.Filter(slices.Collect(maps.Keys(cs.w.Facts)), func(name string) bool { return cs.w.Facts[name].Unreported })
	slices.Sort(unreported)
	for _, name := range unreported {
		f := cs.w.Facts[name]
		n, ok := cs.alertAbout(name, now)
		f.Alerts = slices.DeleteFunc(f.Alerts, func(at time.Time) bool { return now.Sub(at) >= time.Hour })
		switch {
		case !ok:
			f.Unreported = false
		case len(f.Alerts) >= alertsPerHour:
			next = times.Earlier(cmp.Or(next, now.Add(time.Hour)), f.Alerts[0].Add(time.Hour))
		default:
			f.Unreported, f.Alerts = false, append(f.Alerts, now.UTC())
			cs.w.Queue().Add(n)
		}
	}
	return next
}

// alertAbout returns the notice about a fact, if that still needs one.
func (cs Conflicts) alertAbout(name string, now time.Time) (messaging.Notice, bool) {
	if facts.IsBooking(name) {
		return cs.bookingAlert(name, now)
	}
	c, ok := cs.about(name)
	alarming := c.Kind == facts.Disputed || facts.ConflictAuthor(c) != ""
	n := messaging.Notice{Kind: messaging.NoticeConflict, Person: facts.ConflictAuthor(c), Conflict: &c, At: now}
	return n, ok && alarming && facts.ConflictKey(c) != cs.w.Facts[name].Dismissed
}

// keys identifies the conflicts that statements may cause and the planner must hear of.
func (cs Conflicts) keys(statements []*facts.Statement) (keys map[string]string) {
	for _, s := range statements {
		for _, f := range slices.Concat(cs.w.Interpret(s).Facts, s.Proposed) {
			repeats := cs.w.Facts[f.Name].Current().Value == f.Value
			cancels := facts.IsBooking(f.Name) && f.Value == facts.Cancelled && !repeats
			decides := facts.IsDecisive(f.Name) && facts.BySupplier(s)
			alarming := cancels || decides || facts.Disputes(s, f)
			if cs.w.Private == nil && !s.Quiet && alarming {
				c, _ := cs.about(f.Name)
				collect.Put(&keys, f.Name, facts.ConflictKey(c))
			}
		}
	}
	return keys
}

// note marks the facts whose conflicts differ from the given ones, for [Conflicts.Alert].
func (cs Conflicts) note(before map[string]string) {
	for name, key := range before {
		if c, ok := cs.about(name); ok && facts.ConflictKey(c) != key && c.Kind != facts.OverCapacity {
			cs.w.Facts[name].Unreported, cs.w.Facts[name].Dismissed = true, ""
		}
	}
}

// noteSettled dismisses the conflicts that the planner has caused by settling others. They would be the same conflicts in
// reverse, so a repeated request would undo the undo.
func (cs Conflicts) noteSettled(statements []*facts.Statement) {
	for _, s := range statements {
		for _, f := range s.Facts {
			if !s.Approved || !facts.SamePublish(cs.w.Facts[f.Name].Current().Stamp, s.Stamp) {
				continue
			}
			if c, ok := cs.about(f.Name); ok && c.Kind == facts.Overwritten {
				cs.w.Facts[f.Name].Dismissed = facts.ConflictKey(c)
			}
		}
	}
}

// OtherValues returns the changes that settle a conflict in favor of its other value. A proposal includes the values
// that were proposed together with it, and an undo restores those that the change has taken along.
func (cs Conflicts) OtherValues(c facts.Conflict) facts.Changes {
	changes := facts.Changes{}
	set := func(fact, value string) {
		f := facts.Declared(fact)
		changes[fact] = f.Type.Encode(value)
		if value == "" {
			changes[fact] = []byte("null")
		}
	}
	if c.Kind == facts.Contradicts { // the planner decides which times to change
		return changes
	}
	set(c.Fact, facts.OtherClaimValue(c))
	for _, other := range cs.All() {
		if c.Kind == facts.Disputed && other.Kind == facts.Disputed && other.At.Equal(c.At) {
			set(other.Fact, facts.OtherClaimValue(other))
		}
	}
	if c.Kind == facts.Overwritten {
		for name, value := range cs.w.History.TakenAlong(cs.w.Facts, c) {
			set(name, value)
		}
	}
	return changes
}

// isBookingInDoubt reports whether a booking has such a conflict, which the planner has not dismissed.
func (cs Conflicts) isBookingInDoubt(name string) bool {
	if cs.w.Facts[name].Current().Value != facts.Cancelled { // the usual case
		return false
	}
	c, ok := cs.about(name)
	return ok && cancelsBooking(c) && facts.ConflictKey(c) != cs.w.Facts[name].Dismissed
}

// dropouts returns one role of each supplier who has dropped out; see brief.Snapshot.DroppedOut.
func (cs Conflicts) dropouts() []*team.Participant {
	hasBookings := func(p *team.Participant) bool { return len(p.Bookings) > 0 }
	if !slices.ContainsFunc(cs.w.Participants, hasBookings) { // the usual case
		return nil
	}
	return collect.Filter(cs.w.Participants.FirstRoles(), cs.w.Snapshot().DroppedOut)
}

// noteDropouts marks the bookings that statements have cancelled for [Conflicts.Alert], unless the planner has made them. before is the
// earlier result of dropouts.
func (cs Conflicts) noteDropouts(before []*team.Participant, statements []*facts.Statement) {
	isNews := func(s *facts.Statement) bool { return !s.Quiet && facts.StatedBooking(s) != "" }
	if cs.w.Private != nil || !slices.ContainsFunc(statements, isNews) {
		return
	}
	for _, p := range cs.dropouts() {
		if c := cs.w.Snapshot().CancellationOf(p); c.By != brief.ByPlanner && !slices.Contains(before, p) {
			cs.w.Facts[c.Booking].Unreported = true
		}
	}
}

// bookingAlert returns the alert about a booking that is in doubt, or whose supplier has dropped out. Both have the form of a
// conflict, which a node of an earlier release can publish too.
func (cs Conflicts) bookingAlert(name string, now time.Time) (messaging.Notice, bool) {
	p := cs.w.Participants.HolderOf(name)
	if p == nil || cs.w.Snapshot().Over(now) {
		return messaging.Notice{}, false
	}
	if !cs.w.Snapshot().DroppedOut(p) {
		c, _ := cs.about(name)
		return messaging.Notice{Kind: messaging.NoticeConflict, Person: p.PersonKey(), Conflict: &c, At: now}, cs.isBookingInDoubt(name)
	}
	c := &facts.Conflict{Fact: name, Kind: facts.Overwritten, Value: facts.Cancelled, OtherValue: facts.Confirmed, Participant: p.ID, At: now.UTC()}
	return messaging.Notice{Kind: messaging.NoticeConflict, Person: p.PersonKey(), State: tracking.BookingCancelled, Conflict: c, At: now}, true
}

// recordKeys identifies the conflicts about the facts that a record's change can propose to the planner.
func (cs Conflicts) recordKeys() (keys map[string]string) {
	for _, name := range []string{facts.Start, facts.GuestCount} {
		c, _ := cs.about(name)
		collect.Put(&keys, name, facts.ConflictKey(c))
	}
	return keys
}

// inLists reports whether a supplier has published a list, and the schedule has a conflict that the planner has not dismissed.
func (cs Conflicts) inLists() bool {
	for name := range cs.w.Facts {
		if facts.IsList(name) {
			c, ok := cs.about(facts.Schedule)
			return ok && facts.ConflictKey(c) != cs.w.Facts[facts.Schedule].Dismissed
		}
	}
	return false
}

// cancelsBooking reports whether a conflict is about a cancelled booking of a supplier who has another.
func cancelsBooking(c facts.Conflict) bool {
	return facts.IsBooking(c.Fact) && c.Value == facts.Cancelled && c.Kind == facts.Overwritten && c.Participant != ""
}
