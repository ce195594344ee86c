package wedding

import (
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

// RunSheet returns what an owner may see of the schedule. A nil owner sees everything.
func (w *Wedding) RunSheet(owner facts.Owner) runsheet.RunSheet {
	if w.Facts[facts.Schedule] == nil {
		return runsheet.RunSheet{}
	}
	return w.Schedule().View(owner, w.exemptions())
}

// Moved returns the wedding's facts and participants with the start and the time zone from some changes. Items that change
// together with those must be read against the result. It returns w if the changes have neither, or an invalid one.
func (w *Wedding) Moved(changes facts.Changes) *Wedding {
	values, _ := editing.ReadChanges(changes) // Announce reports the error
	maps.DeleteFunc(values, func(name, _ string) bool { return name != facts.Start && name != facts.TimeZone })
	if len(values) == 0 {
		return w
	}
	return &Wedding{Facts: w.Facts.With(values), Participants: w.Participants, Vacancies: w.Vacancies, Accepted: w.Accepted}
}

func (w *Wedding) exemptions() runsheet.Exemptions {
	return runsheet.Exemptions{
		Dismissed:   w.Accepted,
		VacantRoles: collect.Map(w.Vacancies, func(v vacancy) string { return v.Role }),
		Withdrawn:   func(owner facts.Owner) bool { return w.Snapshot().Withdrawn(owner) },
	}
}

// acceptWarning dismisses the warning with an ID, and reports whether there is one.
func (w *Wedding) acceptWarning(id string) bool {
	if !strings.HasPrefix(id, "warning:") || len(w.Accepted) >= maxAccepted {
		return false
	}
	for other := range w.Schedule().Dismissible(w.exemptions()) {
		if other == id {
			w.Accepted = collect.AppendNew(w.Accepted, id)
			return true
		}
	}
	return false
}

// maxAccepted limits the dismissed warnings of a run sheet; if exceeded: conflict_unknown.
const maxAccepted = 2 * facts.MaxItems

// forgetAccepted forgets the dismissed warnings that no longer apply, so that they are shown if they arise again.
func (w *Wedding) forgetAccepted() {
	if len(w.Accepted) == 0 {
		return
	}
	var kept []string
	for id := range w.Schedule().Dismissible(w.exemptions()) {
		if slices.Contains(w.Accepted, id) {
			kept = append(kept, id)
		}
	}
	w.Accepted = kept
}
