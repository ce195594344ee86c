package email

import (
	"cmp"
	"time"

	ics "github.com/arran4/golang-ical"

	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/internal/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// coverOwnHours gives the invitation the recipient's own hours, and adds an entry for each of her other days.
func (i *invitation) coverOwnHours(w *event.WeddingSummary) {
	main, others := protocol.CalendarDays(w.Sheet)
	for _, day := range others {
		entry := *i
		entry.UID, entry.Description, entry.Days = protocol.DayUID(i.UID, day.Day), "", nil
		if day.Off {
			entry.Method = string(ics.MethodCancel)
		}
		entry.cover(day, w)
		i.Days = append(i.Days, &entry)
	}
	if main != nil {
		i.cover(*main, w)
	}
}

// cover sets the entry's times and place. A day without hours is covered whole, because PUBLISH requires a start.
func (i *invitation) cover(day event.WorkDay, w *event.WeddingSummary) {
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
	if day.Place != "" && w.Occasion != event.Removal {
		i.Location = plain.Shorten(plain.OneLine(day.Place), 200)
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
