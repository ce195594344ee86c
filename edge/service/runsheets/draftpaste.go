package runsheets

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/edge/input/schedule"
)

const (
	unlikelyLength = 12 * 60 // minutes; a slip between am and pm adds as much
	noteChars      = 500     // of an item
	shortTitle     = 3       // words, as in "Civil ceremony begins"
)

var clockInTitle = regexp.MustCompile(`(?i)\b\d\d?(?::\d\d|(?:\.?\d\d)? ?[ap]\.?m\b)`)

// paste merges the items that have been read into the draft. Unless mark is set, doubts become notes, so the draft can be sent.
func (f *draftFiller) paste(items []schedule.Item, field string, mark bool) error {
	lines, err := f.linesOf(items, field)
	if err != nil {
		return err
	}
	f.findCeremony(lines)
	if mark {
		f.added, f.updated = f.edit.Merge(lines)
	} else {
		f.mergeUnmarked(lines)
	}
	return nil
}

func (f *draftFiller) mergeUnmarked(lines []runsheet.DraftItem) {
	checks := map[string]string{}
	for _, row := range f.edit.Items {
		checks[row.ID] = row.Check
	}
	lines, ceremonies := withoutRepeats(lines)
	f.added, f.updated = f.edit.Merge(lines)
	for _, line := range ceremonies {
		f.completeCeremony(line.Item)
	}
	for i, row := range f.edit.Items {
		if row.Check != "" && row.Check != checks[row.ID] {
			f.notes = append(f.notes, fmt.Sprintf("“%.80s”: %s", row.Title, row.Check))
			f.edit.Items[i].Check = checks[row.ID]
		}
	}
}

// linesOf returns the items that have been read as rows without IDs.
func (f *draftFiller) linesOf(items []schedule.Item, field string) (lines []runsheet.DraftItem, err error) {
	var above schedule.Item
	for _, read := range items {
		if len(read.Who) > namesRead {
			return nil, &event.FieldError{Field: field, Reason: fmt.Sprintf("in line %d, there are %d names; use at most %d, or Everybody", read.Line, len(read.Who), namesRead)}
		}
		line := runsheet.DraftItem{Item: f.itemOf(read), Check: read.Check}
		if read.Timed {
			addCheck(&line, doubtAbout(read, above))
			above = read
		}
		shortenLine(&line)
		if invalid := line.CheckLimits(); invalid != nil {
			return nil, &event.FieldError{Field: field, Reason: fmt.Sprintf("in line %d, %s %s", read.Line, invalid.Field, invalid.Reason)}
		}
		lines = append(lines, line)
	}
	return lines, nil
}

func addCheck(line *runsheet.DraftItem, check string) {
	line.Check = strings.TrimSpace(line.Check + " " + check)
}

// doubtAbout says what is unlikely about an item's times, if anything. above is the previous item with a time, or zero.
func doubtAbout(item, above schedule.Item) string {
	switch {
	case item.Duration >= unlikelyLength:
		return fmt.Sprintf("It lasts %d hours. Check am and pm.", item.Duration/60)
	case above.Timed && item.Start < above.Start:
		return fmt.Sprintf("It was listed after “%.40s”, but begins earlier. Check its time and day.", above.Title)
	case clockInTitle.MatchString(item.Title):
		return "Its title has another time."
	}
	return ""
}

// shortenLine fits a line's texts into an item. The end of a long title goes into the note.
func shortenLine(line *runsheet.DraftItem) {
	if title := fmt.Sprintf("%.*s", fact.MaxChars, line.Title); title != line.Title {
		if space := strings.LastIndex(title, " "); space > 0 {
			title = title[:space]
		}
		line.Note = strings.TrimSpace(line.Title[len(title):] + " " + line.Note)
		line.Title = title
		addCheck(line, "The title was too long, and continues in the note.")
	}
	place, note := fmt.Sprintf("%.*s", fact.MaxChars, line.Place), fmt.Sprintf("%.*s", noteChars, line.Note)
	if place != line.Place || note != line.Note {
		line.Place, line.Note = place, note
		addCheck(line, "The end of its note or place did not fit.")
	}
}

// findCeremony gives the ceremony's ID to the line that is the wedding's start, and marks the other lines that may be meant.
func (f *draftFiller) findCeremony(lines []runsheet.DraftItem) {
	at := f.ceremonyLine(lines)
	for i := range lines {
		switch line := &lines[i]; {
		case i == at:
			if !facts.IsCeremony(line.Title) {
				addCheck(line, fmt.Sprintf("“%.80s” was read as the ceremony.", line.Title))
			}
			line.ID = facts.Ceremony
			if !f.mayMoveCeremony(line.Item) {
				line.Time = ""
			}
		case line.Time == "":
		case facts.IsCeremony(line.Title):
			addCheck(line, "Only the wedding’s start can have this title. Rename or remove it.")
		case at < 0 && f.mayBeCeremony(*line):
			addCheck(line, "If this is the wedding’s start, rename it “Ceremony”.")
		}
	}
}

// ceremonyLine returns the index of the ceremony's line, or -1. In a sheet with times, a line without one is only a heading.
func (f *draftFiller) ceremonyLine(lines []runsheet.DraftItem) int {
	untimed := !slices.ContainsFunc(lines, func(line runsheet.DraftItem) bool { return line.Time != "" })
	at := slices.IndexFunc(lines, func(line runsheet.DraftItem) bool {
		isHeading := line.Time == "" && !untimed
		return facts.IsCeremony(line.Title) && line.Day == 0 && !isHeading
	})
	if at >= 0 {
		return at
	}
	return slices.IndexFunc(lines, func(line runsheet.DraftItem) bool {
		namesNobody := len(line.Roles)+len(line.Participants) == 0 // "Ceremony music" must not leave the ceremony to the harpist
		return line.Time == f.ceremony().Time && namesNobody && len(strings.Fields(line.Title)) <= shortTitle && f.mayBeCeremony(line)
	})
}

// mayBeCeremony reports whether a new line mentions the ceremony, and either is short or has its time.
func (f *draftFiller) mayBeCeremony(line runsheet.DraftItem) bool {
	known := slices.ContainsFunc(f.edit.Items, func(row runsheet.DraftItem) bool { return row.Title == line.Title })
	if known || line.Time == "" || line.Day != 0 {
		return false
	}
	words := strings.Fields(line.Title)
	return slices.ContainsFunc(words, facts.IsCeremony) && (len(words) <= shortTitle || line.Time == f.ceremony().Time)
}

// withoutRepeats leaves out the copies of a line. It returns further lines of the ceremony apart, because they could not be sent as rows.
func withoutRepeats(lines []runsheet.DraftItem) (kept, ceremonies []runsheet.DraftItem) {
	for _, line := range lines {
		switch {
		case line.ID == "" && facts.IsCeremony(line.Title):
			ceremonies = append(ceremonies, line)
		case !slices.ContainsFunc(kept, func(other runsheet.DraftItem) bool { return reflect.DeepEqual(other.Item, line.Item) }):
			kept = append(kept, line)
		}
	}
	return kept, ceremonies
}

// checkGuessedRole marks a row whose roles come from its title. The editor has the same text, as GUESSED.
const checkGuessedRole = "The role was guessed from the title. Check it, because this may become the supplier’s call time."

// proposeRoles gives each new, timed item without participants the hired roles in its title, and marks or notes that. An item that the draft
// already had keeps its roles, because the planner may have taken one off it.
func (f *draftFiller) proposeRoles(mark bool) {
	existing := f.w.Editor().ViewDraft().Items
	var proposals []string
	for i := range f.edit.Items {
		item := &f.edit.Items[i]
		if at := slices.IndexFunc(existing, func(old runsheet.DraftItem) bool { return old.ID == item.ID }); at >= 0 {
			if mark {
				keepGuessMarked(item, &existing[at])
			}
			continue
		}
		roles := f.guessRoles(item)
		if len(roles) == 0 {
			continue
		}
		item.Roles = roles
		if mark {
			addCheck(item, checkGuessedRole)
		} else {
			proposals = append(proposals, strings.Join(roles, " and ")+" for “"+item.Title+"”")
		}
	}
	if len(proposals) > 0 {
		f.notes = append(f.notes, "Please check these roles, which come from the titles: "+strings.Join(proposals, ", ")+".")
	}
}

// guessRoles returns the hired roles in the title of a timed item without participants.
func (f *draftFiller) guessRoles(item *runsheet.DraftItem) (roles []string) {
	namesNobody := item.Info && len(item.Participants)+len(item.Roles) == 0
	if !namesNobody || item.Time == "" {
		return nil
	}
	for _, p := range f.w.Participants.Active() {
		if item.TitleNames(p.Role) && !slices.Contains(roles, f.role(p.Role)) {
			roles = append(roles, f.role(p.Role))
		}
	}
	return roles
}

// keepGuessMarked marks a row again if a revised sheet has replaced its check, but has left its guessed roles.
func keepGuessMarked(row, old *runsheet.DraftItem) {
	unmarked := strings.Contains(old.Check, checkGuessedRole) && !strings.Contains(row.Check, checkGuessedRole)
	if unmarked && slices.Equal(row.Roles, old.Roles) {
		addCheck(row, checkGuessedRole)
	}
}
