package runsheet

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Render returns the schedule as the JSON list that systems get, or "" if there is none. Entries that are still correct stay as published.
func (sc *Schedule) Render() string {
	slots := sc.slots
	replaced := func(e *entry) bool { return e.slot.entry != e || sc.find(e.slot.id) != e.slot }
	if l := sc.list; l != nil && len(l.entries) == len(slots) && !slices.ContainsFunc(l.entries, replaced) {
		if len(l.entries) == 0 {
			return l.Value
		}
		slots = collect.Map(l.entries, func(e *entry) *slot { return e.slot })
	}
	if len(slots) == 0 {
		return ""
	}
	all, unmoved := make([]string, len(slots)), sc.list != nil && sc.start.Equal(sc.facts.StartAt(sc.list.Stamp).Time)
	for i, s := range slots {
		all[i] = string(sc.renderEntry(s, unmoved))
	}
	return "[" + strings.Join(all, ",") + "]"
}

// renderEntry returns an item's entry. unmoved means that the wedding has the same start as when the newest list was published.
func (sc *Schedule) renderEntry(s *slot, unmoved bool) json.RawMessage {
	e, fields := s.entry, map[string]json.RawMessage{}
	set := func(name, value string) {
		delete(fields, name)
		if value != "" {
			fields[name] = fact.Text.Encode(value)
		}
	}
	switch {
	case e == nil:
		set("id", s.id)
		set("place", s.Place)
		set("note", s.Note)
		if s.Duration > 0 {
			fields["duration"] = fact.Count.Encode(strconv.Itoa(s.Duration))
		}
	case sc.keepsEntry(s, unmoved):
		return e.raw
	default:
		maps.Copy(fields, e.fields)
		if e.hasEnd {
			delete(fields, "end")
			fields["duration"] = fact.Count.Encode(strconv.Itoa(e.duration))
		}
	}
	set("title", s.Title)
	if s.timed && e != nil && e.dated {
		set("time", sc.text(s.at))
	} else if s.timed {
		set("time", clockText(s.minutes))
		if !sc.start.IsZero() && (dayNumber(s.minutes) != 0 || fields["date"] != nil) {
			set("date", sc.Date(dayNumber(s.minutes)))
		}
	}
	text, _ := event.Encode(fields) // every value is valid JSON
	return text
}

// keepsEntry reports whether an item's entry is still correct as it was published. unmoved is as for renderEntry.
func (sc *Schedule) keepsEntry(s *slot, unmoved bool) bool {
	e := s.entry
	if !e.timed || !s.timed {
		return true
	}
	if s.minutes != e.minutes {
		return unmoved && s.id == facts.Ceremony && !sc.itemized
	}
	return unmoved || !e.dated && e.fields["date"] == nil
}
