package email

import (
	"cmp"
	"slices"
	"strings"
	"time"

	ics "github.com/arran4/golang-ical"

	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// addEntries gives the invitation the recipient's own hours and place, and adds her other entries.
func (i *invitation) addEntries(w *event.WeddingSummary) {
	entries := w.Calendar()
	if len(entries) == 0 {
		return
	}
	for _, e := range slices.Concat(entries[1:], w.Duplicates) {
		i.Days = append(i.Days, i.further(e, w))
	}
	if entries[0].Own {
		i.cover(entries[0], w)
	} else {
		i.locate(entries[0], w)
	}
}

// further returns the invitation for an entry other than the main one.
func (i *invitation) further(e event.CalendarEntry, w *event.WeddingSummary) *invitation {
	other := *i
	other.Description, other.Days = "", nil
	if e.Wedding != w.ID {
		other.UID, other.Sequence = protocol.WeddingKey(e.Wedding), e.Sequence
	}
	if e.Day != 0 {
		other.UID = protocol.DayUID(other.UID, e.Day)
	}
	if e.Off {
		other.Method = string(ics.MethodCancel)
	}
	other.cover(e, w)
	return &other
}

// cover sets the entry's times and place. A day without hours is covered whole, because PUBLISH requires a start.
func (i *invitation) cover(day event.CalendarEntry, w *event.WeddingSummary) {
	start, err := event.ReadMoment(day.Start)
	if err != nil || start.AllDay {
		wedding, _ := event.ReadMoment(cmp.Or(w.Start, w.PostponedFrom)) // a stored time is readable
		year, month, date := wedding.Date()
		i.AllDay, i.Start = true, time.Date(year, month, date+day.Day, 0, 0, 0, 0, time.UTC)
		i.End = i.Start.AddDate(0, 0, 1)
		return
	}
	i.AllDay, i.Start, i.End = false, start.UTC(), start.Add(defaultDuration).UTC()
	if end, err := event.ReadMoment(day.End); err == nil && end.After(start.Time) {
		i.End = end.UTC()
	}
	i.locate(day, w)
}

// locate sets the entry's place, unless that is the venue.
func (i *invitation) locate(day event.CalendarEntry, w *event.WeddingSummary) {
	if day.Place != w.Location() && w.Occasion != event.Removal { // a mapping may have rewritten the venue
		place := strings.Replace(day.Place, "("+w.Location()+")", "("+cmp.Or(i.Location, w.Location())+")", 1)
		i.Location = plain.Shorten(plain.OneLine(place), 200)
	}
}

// otherDays returns the entries for the recipient's other days. They share the description, which is stored only once.
func (i *invitation) otherDays() []*invitation {
	all := make([]*invitation, len(i.Days))
	for k, day := range i.Days {
		entry := *day
		if entry.Method == i.Method {
			entry.Description = i.Description
		}
		all[k] = &entry
	}
	return all
}
