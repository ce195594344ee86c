package wedding

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
)

// Urgent reports whether a change to the wedding may be urgent now. The entry lacks the times of the items and of former
// starts, so each date counts as a whole.
func (e *Entry) Urgent(now time.Time) bool {
	horizon := now.UTC().AddDate(0, 0, 2).Format(time.DateOnly)
	imminent := func(day string) bool {
		if day > horizon { // in every time zone, which saves parsing most dates
			return false
		}
		midnight, err := time.ParseInLocation(time.DateOnly, day, facts.ParseMoment(e.Start).Location())
		return err == nil && now.After(midnight.Add(-outreach.LeadTime)) && now.Before(midnight.Add(weddingDay))
	}
	return imminent(e.Day()) || slices.ContainsFunc(e.Days, imminent) || slices.ContainsFunc(e.Former, imminent)
}

// weddingDay includes the party after midnight.
const weddingDay = 30 * time.Hour
