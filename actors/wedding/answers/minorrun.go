package answers

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// minorRun is an unbroken run of changes of one fact that were minor for one person. Each of its values is as good as the last. Any
// other change ends the run, so a minor change cannot hide an earlier one that needs confirmation.
type minorRun struct {
	Values []runValue `json:"values"`          // oldest first; there are at least two
	Since  uint64     `json:"since,omitempty"` // a version from which the fact has had only the run's values
}

type runValue struct {
	ID     string `json:"v,omitempty"`  // see facts.ValueID
	Stated int64  `json:"at,omitempty"` // the Stamp.At of its statement
}

// runValuesKept is the number of a run's latest values that are kept although the person does not have them.
const runValuesKept = 4

// endsAt reports whether the run leads to a value. It does not if the fact has changed without a statement, as in a merge of
// two weddings. s may be nil.
func (run *minorRun) endsAt(name, value string) bool {
	return run != nil && run.Values[len(run.Values)-1].ID == facts.ValueID(name, value)
}

// index returns the position of a value in the run, or -1.
func (run *minorRun) index(name, value string) int {
	id := facts.ValueID(name, value)
	return slices.IndexFunc(run.Values, func(v runValue) bool { return v.ID == id })
}

// follows reports whether the run has a value only after another. Either may recur.
func (run *minorRun) follows(name, value, earlier string) bool {
	at, id := run.index(name, value), facts.ValueID(name, earlier)
	return at >= 0 && !slices.ContainsFunc(run.Values[at:], func(v runValue) bool { return v.ID == id })
}

// covers reports whether the run has a known value and leads to the current one. s may be nil.
func (run *minorRun) covers(name, known, current string) bool {
	return run.endsAt(name, current) && run.index(name, known) >= 0
}

// trim drops the values that are neither the first, nor among the latest, nor in use.
func (run *minorRun) trim(inUse []string) {
	for i := len(run.Values) - runValuesKept - 1; i > 0; i-- {
		id := run.Values[i].ID
		recurs := slices.ContainsFunc(run.Values[i+1:], func(v runValue) bool { return v.ID == id })
		if recurs || !slices.Contains(inUse, id) {
			run.Values = slices.Delete(run.Values, i, i+1)
		}
	}
}

// interrupt drops the values that precede a change which has arrived late and is not minor. It reports whether a run is left.
func (run *minorRun) interrupt(late event.Fact, version uint64) bool {
	next := slices.IndexFunc(run.Values, func(v runValue) bool { return v.Stated >= late.Stamp.At })
	if next <= 0 || run.Values[next-1].ID == facts.ValueID(late.Name, late.Value) {
		return true
	}
	run.Values, run.Since = run.Values[next:], version
	return len(run.Values) > 1
}
