package planner

import (
	"cmp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/api"
)

// changesShown is the number of changes in a revision that the history shows unfolded.
const changesShown = 3

// changedBy says who made a change.
func (x *weddingView) changedBy(c *api.ChangedFact) string {
	if c.PersonID != "" {
		return cmp.Or(c.Person, "a former colleague")
	}
	return x.source(c.Source)
}

// source says who stated a value.
func (x *weddingView) source(source string) string {
	switch kind, id, _ := strings.Cut(source, ":"); {
	case kind == "webhook":
		return cmp.Or(x.systemName(id), "a supplier’s system")
	case kind == "client" && (id == x.ID || slices.Contains(x.Aliases, id)):
		return "the couple"
	case kind == "client" && x.participantName(id) != "":
		return x.participantName(id)
	case kind == "client" && x.technical:
		return "app user " + id
	case kind == "client":
		return "a user of your app"
	case kind == "api" && (strings.HasPrefix(id, "coupleId=") || strings.HasPrefix(id, "weddingId=")):
		return "the couple"
	case kind == "api" && strings.HasPrefix(id, wedding.SupplierVar+"="):
		return cmp.Or(x.participantName(strings.TrimPrefix(id, wedding.SupplierVar+"=")), "a supplier")
	case kind == wedding.ImportSource:
		return "an earlier calendar"
	}
	return "your team"
}

// change describes an entry of the history, such as "Ceremony 15:00 → 16:00".
func (x *weddingView) change(c *api.ChangedFact) string {
	label, before, after := x.label(c.Fact), x.value(c.Fact, c.Previous, c.Value), x.value(c.Fact, c.Value, c.Previous)
	switch {
	case c.Fact == wedding.FactSchedule:
		return "Schedule changed"
	case c.Fact == wedding.FactDelay, strings.HasPrefix(c.Fact, wedding.ItemPrefix):
		return itemChange(c.Fact, c.Value, c.Previous)
	case c.Fact == wedding.FactStatus && c.Value == wedding.Cancelled:
		return "Wedding cancelled"
	case isStart(c.Fact) && after == "":
		return "Wedding postponed (was " + before + ")"
	case before == "":
		return label + " set to " + after
	case after == "":
		return label + " removed (was " + before + ")"
	}
	return label + " " + before + " → " + after
}

// revisions groups the history by the event that caused the changes. The most important fact comes first.
func (x *weddingView) revisions() (all [][]api.ChangedFact) {
	for _, c := range x.history {
		last := len(all) - 1
		sameSource := last >= 0 && all[last][0].Source == c.Source
		if sameSource && (all[last][0].Version == c.Version || all[last][0].At.Equal(c.At)) {
			all[last] = append(all[last], c)
		} else {
			all = append(all, []api.ChangedFact{c})
		}
	}
	lastToFirst := []string{wedding.FactGuestCount, wedding.FactPlace, wedding.FactEnd, wedding.FactDate, wedding.FactStart, wedding.FactStatus, wedding.FactCouple}
	for _, changes := range all {
		slices.SortStableFunc(changes, func(a, b api.ChangedFact) int {
			return slices.Index(lastToFirst, b.Fact) - slices.Index(lastToFirst, a.Fact)
		})
	}
	return all
}
