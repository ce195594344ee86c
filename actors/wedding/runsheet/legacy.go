package runsheet

import (
	"cmp"
	"encoding/json"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/timeofday"
)

// readFormerEntry reads an entry of a list that release 1.7 or an earlier one has stored. Suppliers have been told, and have confirmed,
// what those releases read: every time on the 24-hour clock, and no more than fact.MaxChars of a text.
func readFormerEntry(raw json.RawMessage) *entry {
	e := &entry{raw: raw}
	if event.Decode(raw, &e.fields) != nil {
		e.readFormerLine(formerText(raw))
		return e
	}
	text := func(field string) string { return formerText(e.fields[field]) }
	e.id = text("id")
	e.title = cmp.Or(text("title"), text("name"))
	e.place = cmp.Or(text("place"), text("location"))
	e.note = cmp.Or(text("note"), text("notes"))
	e.time = text("time")
	e.date = text("date")
	e.minutes, e.timed = readClock(e.time)
	if minutes, err := strconv.Atoi(text("duration")); err == nil && minutes >= 0 && minutes <= minutesPerDay {
		e.duration, e.hasDuration = minutes, true
	}
	return e
}

func formerText(raw json.RawMessage) string {
	text, _ := textOf(raw)
	if utf8.RuneCountInString(text) > fact.MaxChars {
		return string([]rune(text)[:fact.MaxChars-1]) + "…"
	}
	return text
}

// readFormerLine reads a line of such a list, in which "3.30 Vows" is a title.
func (e *entry) readFormerLine(line string) {
	e.line, e.title = line, line
	start, end, title, ok := timeofday.Cut(line)
	_, wasTimed := formerTitle(line)
	doubtful := start.Unmarked && (start.Bare || start.Since < 7*time.Hour)
	if !ok || doubtful && !wasTimed {
		return
	}
	e.title = title
	e.timed = true
	e.minutes = int(start.Since / time.Minute)
	if end != nil {
		period := minutesPerDay
		if start.Unmarked && end.Unmarked { // as in 11:30-1:00
			period /= 2
		}
		e.duration = (int(end.Since/time.Minute) - e.minutes + minutesPerDay) % period
		e.hasDuration = e.duration > 0
		e.hasEnd = e.hasDuration
	}
}

// Release 1.4 took only a line's first word for its time, so "1:30 pm Portraits" had the title "pm Portraits". Stored confirmations
// depend on those titles, and stored items on the IDs that follow from them.

// formerTitle returns the title that release 1.4 gave a line, and whether the line had a time.
func formerTitle(line string) (title string, timed bool) {
	if first, rest, _ := strings.Cut(line, " "); strings.Contains(first, ":") && isClock(first) {
		return strings.TrimLeft(rest, " -–"), true
	}
	return line, false
}

// keepFormerNames gives a line its former title if only the punctuation differs, and its former ID if that is in use.
func (sc *Schedule) keepFormerNames(e *entry) {
	title, _ := formerTitle(e.line)
	if title == e.title {
		return
	}
	switch id := facts.Slug(title); {
	case id == facts.Slug(e.title):
		e.title = title
	case sc.refersTo(id):
		e.id = id
	}
}

// refersTo reports whether the item with an ID has been edited or removed, or another item follows it.
func (sc *Schedule) refersTo(id string) bool {
	if sc.facts[facts.ItemPrefix+id] != nil {
		return true
	}
	after := `"after":"` + id + `"`
	for name, f := range sc.facts {
		if strings.HasPrefix(name, facts.ItemPrefix) && strings.Contains(f.Current().Value, after) {
			return true
		}
	}
	return false
}
