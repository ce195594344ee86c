package runsheet

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/timeofday"
)

// entry is an element of a list: an object such as {"time": "16:00", "title": "Ceremony"}, or a line such as "16:00 Ceremony".
type entry struct {
	raw    json.RawMessage
	fields map[string]json.RawMessage // nil unless it is an object
	line   string                     // empty unless it is a line

	id, title, place, note string
	time, date             string          // as they were written
	span                   *timeofday.Span // nil unless it has a time of day
	timed, dated           bool            // dated means that its time is an instant
	minutes                int             // see calendar
	duration               int             // in minutes
	hasDuration            bool            // it states one, which may be 0
	hasEnd                 bool            // its duration follows from an end

	slot  *slot // the item that it has been matched to
	added bool  // that item is new
}

// nearMisses has the names that publishers use by mistake for each field of an entry, without case and punctuation. It is read-only.
var nearMisses = map[string]string{
	"time":         "time start starts starttime startat startsat begin begins from at when datetime",
	"end":          "end ends endtime endat endsat until",
	"date":         "date",
	"duration":     "duration durationmin durationminutes length minutes",
	"title":        "title name label summary text activity what description",
	"place":        "place location where",
	"note":         "note notes",
	"participants": "participants participant participantids",
}

// itemOnlyFields decide an item's time or people, but an entry cannot have them. It is read-only.
var itemOnlyFields = []string{"roles", "info", "after", "offset", "day"}

// CheckList returns an error if a part of a published list would be lost or misread. It needs no wedding; see [CheckParticipants].
func CheckList(list json.RawMessage) *event.FieldError {
	var all []json.RawMessage
	if event.Decode(list, &all) != nil {
		return facts.InvalidField(facts.Schedule, `%.80s must be a list, such as [{"time": "16:00", "title": "Ceremony"}]`, list)
	}
	if len(all) > facts.MaxItems {
		return facts.InvalidField(facts.Schedule, "has %d entries; the maximum is %d", len(all), facts.MaxItems)
	}
	_, invalid := readEntries(all)
	return invalid
}

// entryError gives an error about an entry the entry's path, such as schedule[2].time. invalid may be nil.
func entryError(index int, invalid *event.FieldError) *event.FieldError {
	if invalid == nil {
		return nil
	}
	path := fmt.Sprintf("%s[%d].%s", facts.Schedule, index, invalid.Field)
	return &event.FieldError{Field: strings.TrimSuffix(path, "."), Reason: invalid.Reason}
}

// readEntries returns what can be read of some entries, and the first error.
func readEntries(all []json.RawMessage) (entries []*entry, first *event.FieldError) {
	var spans []timeofday.Span
	var timed []int
	for i, raw := range all {
		e := &entry{raw: raw}
		first = cmp.Or(first, entryError(i, e.read()))
		entries = append(entries, e)
		if e.span != nil {
			e.span.NewDay = len(timed) > 0 && e.date != entries[timed[len(timed)-1]].date
			spans, timed = append(spans, *e.span), append(timed, i)
		}
	}
	for i, r := range timeofday.Settle(spans) {
		first = cmp.Or(first, entryError(timed[i], entries[timed[i]].settle(r)))
	}
	return entries, first
}

func (e *entry) read() *event.FieldError {
	var invalid *event.FieldError
	switch {
	case e.raw[0] == '{' && event.Decode(e.raw, &e.fields) == nil:
		invalid = cmp.Or(e.checkNames(), e.readTexts(), e.readDuration(), e.readTime())
	case e.raw[0] == '"' && event.Decode(e.raw, &e.line) == nil:
		invalid = e.readLine()
	default:
		return facts.InvalidField("", `%.80s must be an entry such as {"time": "16:00", "title": "Ceremony"} or "16:00 Ceremony"`, e.raw)
	}
	if invalid == nil && e.title == "" && e.id == "" {
		return facts.InvalidField("", `%.80s has no title; give one such as "Set-up"`, e.raw)
	}
	return cmp.Or(invalid, (&Item{Title: e.title, Place: e.place, Note: e.note}).CheckLimits())
}

// readLine reads an entry such as "1:30-2 pm Portraits". A line without any digit is a title.
func (e *entry) readLine() *event.FieldError {
	e.line = strings.TrimSpace(e.line)
	e.title = e.line
	if start, end, title, ok := timeofday.Cut(e.line); ok {
		e.title, e.span = title, &timeofday.Span{Start: start, End: end}
	} else if strings.ContainsAny(e.line, "0123456789") {
		return facts.InvalidField("", `%.80q does not begin with a time such as 15:30; write an entry without a time as {"title": …}`, e.line)
	}
	return nil
}

// aliases has the second name of some fields. It is read-only.
var aliases = map[string]string{"title": "name", "place": "location", "note": "notes", "duration": "minutes"}

// field returns the name and the value of a field, or of its alias if the field is blank.
func (e *entry) field(name string) (string, json.RawMessage) {
	if alias := aliases[name]; alias != "" && facts.IsBlank(e.fields[name]) {
		name = alias
	}
	return name, e.fields[name]
}

// checkNames returns an error if the entry has a field that looks as if it had an effect. Other fields are the publisher's own.
func (e *entry) checkNames() *event.FieldError {
	for _, name := range slices.Sorted(maps.Keys(e.fields)) {
		value := e.fields[name]
		if facts.IsBlank(value) || slices.Contains([]string{"false", "0", "[]"}, string(value)) {
			continue
		}
		if slices.Contains(itemOnlyFields, name) {
			return facts.InvalidField(name, "%.80s is only for an item; leave it out, or change the item with PATCH /api/weddings/{id}/schedule", value)
		}
		plain := strings.NewReplacer("_", "", "-", "", " ", "").Replace(strings.ToLower(name))
		for meant, spellings := range nearMisses {
			if _, given := e.field(meant); facts.IsBlank(given) && slices.Contains(strings.Fields(spellings), plain) {
				return facts.InvalidField(name, "%.80s would not be read; name the field %s", value, meant)
			}
		}
	}
	return nil
}

// textOf returns a JSON string or number as text. It reports false for any other value but null.
func textOf(raw json.RawMessage) (text string, ok bool) {
	if len(raw) == 0 || event.Decode(raw, &text) == nil {
		return strings.TrimSpace(text), true
	}
	if _, err := strconv.ParseFloat(string(raw), 64); err != nil {
		return "", false
	}
	return string(raw), true
}

func (e *entry) readTexts() (first *event.FieldError) {
	read := func(field string) string {
		name, raw := e.field(field)
		text, ok := textOf(raw)
		if !ok && first == nil {
			first = facts.InvalidField(name, "%.80s must be text", raw)
		}
		return text
	}
	e.id = read("id")
	e.title = read("title")
	e.place = read("place")
	e.note = read("note")
	e.time = read("time")
	e.date = read("date")
	return first
}

func (e *entry) readDuration() *event.FieldError {
	name, raw := e.field("duration")
	text, _ := textOf(raw)
	e.duration, e.hasDuration = timeofday.ParseLength(text)
	if !e.hasDuration && !facts.IsBlank(raw) {
		return facts.InvalidField(name, `%.80s is not a length of at most a day; write one such as 90 or "1h30"`, raw)
	}
	return nil
}

// readTime reads the time, the date and the end. The time is either an instant, or a time of day with perhaps an end.
func (e *entry) readTime() *event.FieldError {
	endText, _ := textOf(e.fields["end"])
	hasEnd := !facts.IsBlank(e.fields["end"])
	if e.time == "" && (hasEnd || e.date != "") {
		return facts.InvalidField("time", `is missing in %.80s; give a time such as "09:00"`, e.raw)
	} else if e.time == "" {
		return nil
	}
	if start, invalid := event.ReadMoment(e.time); invalid == nil && !start.AllDay {
		if !hasEnd {
			return nil
		}
		end, invalid := event.ReadMoment(endText)
		if length := end.Sub(start.Time); invalid == nil && !end.AllDay && length >= 0 && length <= 24*time.Hour {
			return e.setEnd(length)
		}
		return facts.InvalidField("end", "%.80s must be a time with its UTC offset, at most a day after %s", e.fields["end"], e.time)
	}
	start, end, ok := timeofday.ParseRange(e.time)
	if !ok {
		return facts.InvalidField("time", "%.80q %v, or a date and time with its UTC offset", e.time, timeofday.ErrNotTime)
	}
	e.span = &timeofday.Span{Start: start, End: end}
	if hasEnd {
		last, further, ok := timeofday.ParseRange(endText)
		if !ok || further != nil {
			return facts.InvalidField("end", "%.80s %v", e.fields["end"], timeofday.ErrNotTime)
		}
		e.span.End = &last
	}
	if _, invalid := event.ReadMoment(e.date); invalid != nil && e.date != "" {
		return facts.InvalidField("date", "%.80q is not a date; write one such as 2027-06-12", e.date)
	}
	return nil
}

// settle gives the entry the time that its list implies.
func (e *entry) settle(r timeofday.Reading) *event.FieldError {
	if r.Err != nil && e.fields == nil {
		return facts.InvalidField("", "the time of %.80q %v", e.line, r.Err)
	} else if r.Err != nil {
		return facts.InvalidField("time", "%.80q %v", e.time, r.Err)
	}
	e.timed, e.minutes = true, int(r.Start/time.Minute)
	if e.span.End == nil {
		return nil
	}
	return e.setEnd(r.Length)
}

// setEnd sets the duration that follows from the entry's end.
func (e *entry) setEnd(length time.Duration) *event.FieldError {
	minutes := int(length / time.Minute)
	if e.hasDuration && e.duration != minutes {
		return facts.InvalidField("duration", "%s differs from the %d minutes until the end; leave out one of them", e.fields["duration"], minutes)
	}
	e.duration, e.hasDuration, e.hasEnd = minutes, true, true
	return nil
}

// appliedTo returns an item with the title, place, note and duration that the entry states.
func (e *entry) appliedTo(item Item) Item {
	item.Title = cmp.Or(e.title, item.Title)
	item.Place = cmp.Or(e.place, item.Place)
	item.Note = cmp.Or(e.note, item.Note)
	if e.hasDuration {
		item.Duration = e.duration
	}
	return item
}
