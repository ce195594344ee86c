package editing

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

// Editor turns what a planner asks for into the events that would carry it out. It changes nothing.
type Editor struct {
	Draft      Draft
	Exemptions runsheet.Exemptions

	Snapshot *brief.Snapshot
	Facts    facts.Set
}

// Announce returns the usual events for changing facts to new values. It leaves out the values that the wedding
// already has. A value is given as it would be in a payload, a status as a JSON string, and null clears a fact. Errors are
// *event.FieldError.
func (ed *Editor) Announce(changes map[string]json.RawMessage) ([]facts.Announcement, error) {
	before := ed.Snapshot.ValuesWithList()
	values, err := ReadChanges(changes)
	if err != nil {
		return nil, err
	}
	if err := ed.checkList(values[facts.Schedule]); err != nil {
		return nil, err
	}
	start, end := ed.Facts.Start(), facts.ParseMoment(values[facts.End])
	if changes[facts.Delay] == nil && runsheet.IsPlannedStart(ed.Facts, values[facts.Start]) {
		delete(values, facts.Start)
	}
	if value, ok := values[facts.Start]; ok {
		start = ed.Facts.Local(value)
	}
	if !end.IsZero() && !end.AllDay && !end.After(start.Time) {
		return nil, &event.FieldError{Field: facts.End, Reason: fmt.Sprintf("%s must be after the start, %s", end.Text, start.Text)}
	}
	moved := (!ed.Facts.Start().IsZero() || ed.Facts.Postponed()) && !facts.DayOf(start).Equal(facts.DayOf(ed.Facts.Start()))
	place, hasPlace := values[facts.Place]
	relocated := hasPlace && place != before[facts.Place]
	maps.Copy(values, ed.Facts.Consequences(values))
	maps.DeleteFunc(values, func(name, value string) bool { // a move would take along an end, or drop a room, that is not stated
		endMoves := name == facts.End && !start.Equal(ed.Facts.Start().Time)
		setupMoves := name == facts.SetupTime && moved && value != ""
		movesAlong := endMoves || setupMoves
		goesWithPlace := facts.Declared(name).Within == facts.Place && relocated && value != ""
		unchanged := !facts.IsSchedulePart(name) && facts.Same(name, value, before[name])
		return unchanged && !movesAlong && !goesWithPlace
	})
	if len(values) == 0 {
		return nil, nil
	}
	if moved && ed.Facts.Status() == facts.Cancelled && values[facts.Status] == "" {
		return nil, &event.FieldError{Field: facts.Start, Reason: `is on another day, but the wedding is cancelled; also set status to "planned"`}
	}
	derived, err := ed.deriveList(values, before[facts.Schedule])
	if err != nil {
		return nil, err
	}
	stated := maps.Clone(values)
	following := ed.addFollowing(values, before)
	if ed.Facts.Start().IsZero() && !start.IsZero() {
		ed.repeatUndated(values, before, start)
	}
	all := facts.Announce(facts.PublicID(ed.Snapshot.ID), values, before, start.Text, moved)
	for i, a := range all {
		all[i].Payload = ed.Snapshot.PayloadWithHolder(a)
		if slices.Contains(a.Facts, facts.Schedule) {
			all[i].Derived, all[i].Items = derived || ed.Snapshot.Itemized() && changes[facts.Schedule] == nil, maps.Clone(values)
			maps.DeleteFunc(all[i].Items, func(name, _ string) bool { return !facts.IsSchedulePart(name) })
		}
		for _, name := range append([]string{facts.Start, facts.Status}, a.Facts...) {
			switch _, isNew := stated[name]; {
			case slices.Contains(following, name):
				collect.Put(&all[i].Repeats, name, event.Stamp{})
			case !isNew && (name != facts.Status || a.Type == event.TypeWeddingDateChanged):
				collect.Put(&all[i].Repeats, name, ed.Facts.ClaimOf(name).Stamp)
			}
		}
	}
	return all, nil
}

// checkList returns an error if a new schedule, which may be missing, cannot be used as it is.
func (ed *Editor) checkList(list string) *event.FieldError {
	switch list {
	case "":
		return nil
	case facts.EmptyList:
		return facts.InvalidField(facts.Schedule, "is empty; leave it out to keep the items, or use null to remove them all")
	}
	return cmp.Or(runsheet.CheckList([]byte(list)), runsheet.CheckParticipants([]byte(list), ed.Snapshot.Team, "", nil))
}

// deriveList adds the schedule to new values if they change items or move them, and reports whether it has. before is the current
// schedule.
func (ed *Editor) deriveList(values map[string]string, before string) (derived bool, err error) {
	edited := slices.ContainsFunc(slices.Collect(maps.Keys(values)), facts.IsSchedulePart)
	if _, given := values[facts.Schedule]; given && edited {
		return false, facts.InvalidField(facts.Schedule, "cannot be replaced together with single items; change one after the other")
	} else if given || !edited && !ed.Snapshot.Itemized() {
		return false, nil
	}
	sc := runsheet.Derive(ed.Facts.With(values), ed.Snapshot.Team)
	if list := sc.Render(); edited || list != before {
		values[facts.Schedule], derived = list, true
	}
	return derived, sc.CheckItems(values)
}

// addFollowing adds the values that change with the new ones and share their event, as the end does with the date, and returns their
// names. The events only repeat them, so they go on following.
func (ed *Editor) addFollowing(values, before map[string]string) (names []string) {
	for name, value := range ed.Facts.With(values).Values() {
		_, given := values[name]
		if !given && facts.FollowsAnother(name) && name != facts.SetupTime && !facts.Same(name, before[name], value) {
			values[name], names = value, append(names, name)
		}
	}
	return names
}

// repeatUndated adds earlier facts to the change that gives a wedding its first start, because the vendors that require
// a start have skipped them.
func (ed *Editor) repeatUndated(values, before map[string]string, start event.Moment) {
	names := []string{facts.Couple, facts.Place, facts.Schedule}
	if _, changed := values[facts.Place]; !changed { // a new place drops the old room
		names = append(names, facts.VenueFacts()...)
	}
	if ed.Facts.End().After(start.Time) {
		names = append(names, facts.End)
	}
	for _, name := range names {
		if _, changed := values[name]; !changed && before[name] != "" {
			values[name], before[name] = before[name], ""
		}
	}
}

// ReadChanges returns the new value of each fact, which is empty if the fact is cleared.
func ReadChanges(changes facts.Changes) (map[string]string, error) {
	values := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(changes)) {
		value, err := readChange(name, changes[name])
		if err != nil {
			return nil, &event.FieldError{Field: name, Reason: fmt.Sprintf("%.80s %v", changes[name], err)}
		}
		values[name] = value
	}
	if values[facts.Status] == facts.Postponed {
		if values[facts.Start] != "" {
			return nil, facts.InvalidField(facts.Start, "cannot be set for a postponed wedding; leave out the status to move it to that date")
		}
		values[facts.Status], values[facts.Start] = facts.Planned, ""
	}
	if place, ok := values[facts.Place]; ok && place == "" { // these are the venue's
		for _, name := range append(facts.VenueFacts(), facts.Capacity) {
			if _, given := values[name]; !given {
				values[name] = ""
			}
		}
	}
	return values, nil
}

func readChange(name string, raw json.RawMessage) (string, error) {
	if facts.IsSchedulePart(name) {
		return runsheet.ReadPart(name, raw)
	}
	allowed := []string{facts.Planned, facts.Cancelled, facts.Postponed}
	if facts.IsBooking(name) {
		allowed = []string{facts.Confirmed, facts.Cancelled}
	} else if name != facts.Status {
		f, ok := fact.Named(name)
		if !ok || len(raw) == 0 {
			return "", fmt.Errorf("cannot be set, because %.60q is not a fact", name)
		}
		if string(raw) == "null" {
			return "", nil
		}
		value, err := f.Type.Read(raw)
		if err == nil && value == "" {
			return "", fmt.Errorf("must not be empty; leave %s out to keep its value, or use null to clear it", name)
		}
		return value, err
	}
	if status, _ := fact.Text.Read(raw); slices.Contains(allowed, status) {
		return status, nil
	}
	return "", fmt.Errorf(`must be "%s" or %q`, strings.Join(allowed[:len(allowed)-1], `", "`), allowed[len(allowed)-1])
}
