package wedding

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/times"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// Conflicts returns the conflicts that the planner has not dismissed, at most one for each fact.
func (w *Wedding) Conflicts() (all []facts.Conflict) {
	for _, name := range slices.Sorted(maps.Keys(w.Facts)) {
		if c, ok := w.conflict(name); ok && facts.ConflictKey(c) != w.Facts[name].Dismissed {
			all = append(all, c)
		}
	}
	return all
}

// DismissConflict hides the conflict about a fact until its values change, or else the problem or the warning with that name. It
// reports whether there was one.
func (w *Wedding) DismissConflict(fact string) bool {
	c, ok := w.conflict(fact)
	if ok && facts.ConflictKey(c) != w.Facts[fact].Dismissed {
		w.Facts[fact].Dismissed = facts.ConflictKey(c)
		return true
	}
	return w.dismissProblem(fact) || w.acceptWarning(fact) || ok
}

func (w *Wedding) conflict(name string) (facts.Conflict, bool) {
	if p := w.Participants.HolderOf(name); p != nil {
		if w.Snapshot().Withdrawn(p.Owner) { // the row shows the cancellation
			return facts.Conflict{}, false
		}
		if c, ok := w.Snapshot().PartialCancellation(p, name); ok {
			return c, true
		}
	}
	c, ok := w.Facts.Conflict(name, func() *facts.Conflict { return w.Schedule().Clash }, runsheet.DescribePart)
	isAuthor := func(p *team.Participant) bool {
		return facts.ConflictAuthor(c) != "" && p.PersonKey() == facts.ConflictAuthor(c)
	}
	if p := collect.First(w.Participants, isAuthor); p != nil {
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
func (w *Wedding) Alert(now time.Time) (next time.Time) {
	unreported := collect.Filter(slices.Collect(maps.Keys(w.Facts)), func(name string) bool { return w.Facts[name].Unreported })
	slices.Sort(unreported)
	for _, name := range unreported {
		f := w.Facts[name]
		n, ok := w.alertAbout(name, now)
		f.Alerts = slices.DeleteFunc(f.Alerts, func(at time.Time) bool { return now.Sub(at) >= time.Hour })
		switch {
		case !ok:
			f.Unreported = false
		case len(f.Alerts) >= alertsPerHour:
			next = times.Earlier(cmp.Or(next, now.Add(time.Hour)), f.Alerts[0].Add(time.Hour))
		default:
			f.Unreported, f.Alerts = false, append(f.Alerts, now.UTC())
			w.Queue().Add(n)
		}
	}
	return next
}

// alertAbout returns the notice about a fact, if that still needs one.
func (w *Wedding) alertAbout(name string, now time.Time) (messaging.Notice, bool) {
	if facts.IsBooking(name) {
		return w.bookingAlert(name, now)
	}
	c, ok := w.conflict(name)
	alarming := c.Kind == facts.Disputed || facts.ConflictAuthor(c) != ""
	n := messaging.Notice{Kind: messaging.NoticeConflict, Person: facts.ConflictAuthor(c), Conflict: &c, At: now}
	return n, ok && alarming && facts.ConflictKey(c) != w.Facts[name].Dismissed
}

// conflictKeys identifies the conflicts that statements may cause and the planner must hear of.
func (w *Wedding) conflictKeys(statements []*facts.Statement) (keys map[string]string) {
	for _, s := range statements {
		for _, f := range slices.Concat(w.Interpret(s).Facts, s.Proposed) {
			repeats := w.Facts[f.Name].Current().Value == f.Value
			cancels := facts.IsBooking(f.Name) && f.Value == facts.Cancelled && !repeats
			decides := facts.IsDecisive(f.Name) && facts.BySupplier(s)
			alarming := cancels || decides || facts.Disputes(s, f)
			if w.Private == nil && !s.Quiet && alarming {
				c, _ := w.conflict(f.Name)
				collect.Put(&keys, f.Name, facts.ConflictKey(c))
			}
		}
	}
	return keys
}

// noteConflicts marks the facts whose conflicts differ from the given ones, for [Wedding.Alert].
func (w *Wedding) noteConflicts(before map[string]string) {
	for name, key := range before {
		if c, ok := w.conflict(name); ok && facts.ConflictKey(c) != key && c.Kind != facts.OverCapacity {
			w.Facts[name].Unreported, w.Facts[name].Dismissed = true, ""
		}
	}
}

// noteSettled dismisses the conflicts that the planner has caused by settling others. They would be the same conflicts in
// reverse, so a repeated request would undo the undo.
func (w *Wedding) noteSettled(statements []*facts.Statement) {
	for _, s := range statements {
		for _, f := range s.Facts {
			if !s.Approved || !facts.SamePublish(w.Facts[f.Name].Current().Stamp, s.Stamp) {
				continue
			}
			if c, ok := w.conflict(f.Name); ok && c.Kind == facts.Overwritten {
				w.Facts[f.Name].Dismissed = facts.ConflictKey(c)
			}
		}
	}
}

// OtherValues returns the changes that settle a conflict in favor of its other value. A proposal includes the values
// that were proposed together with it, and an undo restores those that the change has taken along.
func (w *Wedding) OtherValues(c facts.Conflict) facts.Changes {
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
	for _, other := range w.Conflicts() {
		if c.Kind == facts.Disputed && other.Kind == facts.Disputed && other.At.Equal(c.At) {
			set(other.Fact, facts.OtherClaimValue(other))
		}
	}
	if c.Kind == facts.Overwritten {
		for name, value := range w.History.TakenAlong(w.Facts, c) {
			set(name, value)
		}
	}
	return changes
}
