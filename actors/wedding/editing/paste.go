package editing

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

const (
	checkSameTitle = "Another row has the same title."
	checkMissing   = "The pasted sheet does not have this row."
)

// Merge puts the lines of a pasted sheet into the edit, one row for each, and counts the new and the changed rows. A line with an ID
// updates that row. Any other updates the row with its title, or else becomes a new one. Doubtful rows get a Check.
func (e *DraftEdit) Merge(lines []runsheet.DraftItem) (added, updated int) {
	lines = slices.Clone(lines)
	e.match(lines)
	e.markMissing(lines)
	above := ""
	for _, line := range lines {
		row := line
		if at := indexOf(e.Items, line.ID); at < 0 {
			row.ID = e.freeID(row.Title)
			e.Items = append(e.Items, row)
			added++
		} else {
			row = revised(e.Items[at], line)
			if runsheet.StoredItem("", row.Item) != runsheet.StoredItem("", e.Items[at].Item) {
				updated++
			}
			e.Items[at] = row
		}
		if lacksTime(row) {
			at := indexOf(e.Items, row.ID)
			e.Items = slices.Delete(e.Items, at, at+1)
			e.Items = slices.Insert(e.Items, indexOf(e.Items, above)+1, row)
		}
		above = row.ID
	}
	return added, updated
}

func indexOf(items []runsheet.DraftItem, id string) int {
	return slices.IndexFunc(items, func(item runsheet.DraftItem) bool { return item.ID == id })
}

func (e *DraftEdit) freeID(title string) string {
	return facts.FirstFree(facts.Slug(title), func(id string) bool { return indexOf(e.Items, id) >= 0 })
}

// match gives each line the ID of the row that it updates, the surest pairs first. Only a revision, in which several lines have rows,
// moves a row: a single known title may as well be a second shuttle.
func (e *DraftEdit) match(lines []runsheet.DraftItem) {
	namesakes, known := e.namesakes(lines)
	isRevision := known > 1
	taken := map[string]bool{}
	pair := func(fits func(row, line runsheet.DraftItem) bool) {
		for i := range lines {
			for _, row := range namesakes[i] {
				if lines[i].ID == "" && !taken[row.ID] && fits(row, lines[i]) {
					lines[i].ID = row.ID
					taken[row.ID] = true
				}
			}
		}
	}
	pair(func(row, line runsheet.DraftItem) bool {
		return runsheet.StoredItem("", revised(row, line).Item) == runsheet.StoredItem("", row.Item) && row.Place == line.Place
	})
	pair(func(row, line runsheet.DraftItem) bool { return row.Time == line.Time && row.Place == line.Place })
	pair(func(row, line runsheet.DraftItem) bool {
		lacksPlace := row.Place == "" || line.Place == ""
		return row.Time == line.Time && (isRevision || lacksPlace)
	})
	for i, line := range lines {
		ambiguous := len(namesakes[i]) > 1 || len(namesakes[i]) == 1 && !isRevision
		if line.ID == "" && ambiguous {
			lines[i].Check = cmp.Or(line.Check, checkSameTitle)
		}
	}
	pair(func(_, _ runsheet.DraftItem) bool { return isRevision })
}

// namesakes returns the rows that each line could update, and the number of different titles that have any.
func (e *DraftEdit) namesakes(lines []runsheet.DraftItem) (rows [][]runsheet.DraftItem, titles int) {
	byTitle := map[string][]runsheet.DraftItem{}
	for _, row := range e.Items {
		if key := titleKey(row.Title); row.ID != facts.Ceremony {
			byTitle[key] = append(byTitle[key], row)
		}
	}
	known := map[string]bool{}
	for _, line := range lines {
		key := titleKey(line.Title)
		found := collect.Filter(byTitle[key], func(row runsheet.DraftItem) bool { return mayUpdate(row, line) })
		if len(found) > 0 || line.ID != "" {
			known[key] = true
		}
		rows = append(rows, found)
	}
	return rows, len(known)
}

// titleKey returns a title without case, accents and punctuation. Unlike a slug, it is not shortened.
func titleKey(title string) string {
	return strings.Join(strings.FieldsFunc(facts.Fold(title), func(r rune) bool { return unicode.IsSpace(r) || unicode.IsPunct(r) }), " ")
}

// mayUpdate reports whether a line and a row with the same title can be one item. Friday's dinner is not Saturday's, and the
// heading "Dinner" is neither.
func mayUpdate(row, line runsheet.DraftItem) bool {
	const acrossMidnight = 6 * 60 // minutes
	to, timed := line.Minutes()
	if !timed {
		return lacksTime(row)
	}
	from, timed := row.Minutes()
	return !timed || row.Day == line.Day || max(to-from, from-to) <= acrossMidnight
}

// markMissing marks the rows that no line updates, if the lines have at least half of the schedule. They may have been dropped or renamed.
func (e *DraftEdit) markMissing(lines []runsheet.DraftItem) {
	var missing []*runsheet.DraftItem
	found := 0
	for i, row := range e.Items {
		if indexOf(lines, row.ID) >= 0 {
			found++
		} else if row.ID != facts.Ceremony {
			missing = append(missing, &e.Items[i])
		}
	}
	if found < max(len(missing), 2) {
		return
	}
	for _, row := range missing {
		row.Check = cmp.Or(row.Check, checkMissing)
	}
}

// revised returns a row with the values that a line states. It keeps the others, and its pin.
func revised(row, line runsheet.DraftItem) runsheet.DraftItem {
	if minutes, timed := line.Minutes(); timed && (row.Time != line.Time || row.Day != line.Day) {
		pinned := row.After == "" && !lacksTime(row)
		row.SetMinutes(minutes, pinned)
	}
	row.Duration = cmp.Or(line.Duration, row.Duration)
	row.Place = cmp.Or(line.Place, row.Place)
	row.Note = cmp.Or(line.Note, row.Note)
	if !line.Info || len(line.Participants)+len(line.Roles) > 0 {
		row.Participants, row.Roles = line.Participants, line.Roles
		row.Info = false
	}
	row.Check = line.Check
	return row
}

// lacksTime reports whether only its position says where a row belongs.
func lacksTime(row runsheet.DraftItem) bool {
	return row.Time == "" && row.After == "" && row.ID != facts.Ceremony
}

// noteRows stores the rows' checks, and the positions of the new rows without a time. planned is as for dropUnchanged.
func (d *Draft) noteRows(rows []runsheet.DraftItem, planned map[string]string) {
	for i, row := range rows {
		name := facts.ItemPrefix + row.ID
		v, changed := d.Values[name]
		if !changed {
			v = DraftValue{Value: planned[name], Base: facts.ValueID(name, planned[name])}
		}
		v.Check = row.Check
		if i > 0 && lacksTime(row) {
			v.Below = rows[i-1].ID
		}
		if changed || row.Check != "" {
			collect.Put(&d.Values, name, v)
		}
	}
}

// arrange applies what noteRows has stored to rows that are in order of time.
func (d *Draft) arrange(rows []runsheet.DraftItem) (arranged []runsheet.DraftItem) {
	var timed []runsheet.DraftItem
	below := map[string][]runsheet.DraftItem{}
	for _, row := range rows {
		v, drafted := d.Values[facts.ItemPrefix+row.ID]
		row.Check = v.Check
		if drafted && lacksTime(row) {
			below[v.Below] = append(below[v.Below], row)
		} else {
			timed = append(timed, row)
		}
	}
	var addBelow func(id string)
	addBelow = func(id string) {
		followers := below[id]
		delete(below, id)
		for _, row := range followers {
			arranged = append(arranged, row)
			addBelow(row.ID)
		}
	}
	below[""] = append(below[""], timed...)
	addBelow("")
	for _, id := range slices.Sorted(maps.Keys(below)) { // the row above them has been removed
		addBelow(id)
	}
	return arranged
}

func isMarked(row runsheet.DraftItem) bool { return row.Check != "" }
