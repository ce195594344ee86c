package editing

import (
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// SplitByOwnership returns the values in a statement that differ from the wedding's, split by whether its source may set them.
func (ed *Editor) SplitByOwnership(s *facts.Statement) (refused, allowed map[string]string) {
	current := ed.Snapshot.ValuesWithList()
	refused, allowed = map[string]string{}, map[string]string{}
	for _, f := range s.Facts {
		switch sameDay := f.Name == facts.Date && facts.DayOf(facts.ParseMoment(f.Value)).Equal(facts.DayOf(ed.Facts.Start())); {
		case facts.Repeats(s, f.Name), sameDay:
		case f.Name == facts.Date && f.Value == "" && facts.Disputes(s, f):
		case f.Name == facts.Schedule && s.Derived:
		case facts.Same(f.Name, f.Value, current[f.Name]) && !facts.IsSchedulePart(f.Name):
		case facts.Disputes(s, f):
			refused[f.Name] = f.Value
		default:
			allowed[f.Name] = f.Value
		}
	}
	for _, pair := range [][2]string{{facts.Start, facts.End}, {facts.Place, facts.Room}, {facts.Place, facts.Address}} {
		// the second makes no sense without the first
		if value, ok := allowed[pair[1]]; ok && slices.Contains(slices.Collect(maps.Keys(refused)), pair[0]) {
			refused[pair[1]] = value
			delete(allowed, pair[1])
		}
	}
	return refused, allowed
}
