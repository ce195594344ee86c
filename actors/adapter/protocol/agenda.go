package protocol

import (
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wording"
)

// Agenda lists a person's items in the wedding's local time. Those that are not on the given date have their own.
func Agenda(lines []event.SheetLine, date string, words *wording.Catalog) string {
	all := make([]string, len(lines))
	for i, line := range lines {
		when := line.Start
		if start, err := event.ReadMoment(line.Start); err == nil && !start.AllDay {
			if when = start.Format("15:04"); start.Format(time.DateOnly) != date {
				when = words.Date(words.Say("{weekday} {day} {month}"), start.Time) + ", " + when
			}
		}
		if end, err := event.ReadMoment(line.End); err == nil {
			when += end.Format("–15:04")
		}
		if line.ID == event.CeremonyID && line.Title == "Ceremony" {
			line.Title = words.Label("ceremonyTime")
		}
		text := strings.TrimSuffix(when+" "+line.Title+", "+line.Place, ", ")
		all[i] = plain.OneLine(strings.TrimSuffix(text+" – "+line.Note, " – "))
	}
	return strings.Join(all, "\n")
}
