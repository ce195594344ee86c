package brief

import (
	"cmp"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
)

// holdsLegacyCalendar reports whether known is the CalendarValue of an earlier release. An upgrade must send no invitations, so such
// entries are replaced with the person's next message.
func (b *Brief) holdsLegacyCalendar(known string) bool {
	sum := b.Listing()
	if sheet := b.snapshot.SheetOf(b.Key); sheet != nil && !sheet.Revised {
		sum.Sheet = withLegacyPlaces(sum.Sheet)
		if known == b.entriesValue(sum, sum.Calendar())+b.duplicatesValue() {
			return true
		}
	}
	return known == b.entriesValue(sum, entriesWithoutVenue(*sum))+b.duplicatesValue()
}

// withLegacyPlaces gives a sheet, which may be nil, the places of release 1.5. Only individual hours had a place, taken from the
// day's first line.
func withLegacyPlaces(sheet *event.CallSheet) *event.CallSheet {
	if !sheet.HasHours() {
		return nil
	}
	for i, day := range sheet.Days {
		sheet.Days[i].Place = collect.First(sheet.Lines, func(l event.SheetLine) bool { return l.Start == day.Start }).Place
	}
	return sheet
}

// entriesWithoutVenue returns the entries of still earlier releases, which had an item's place without the venue.
func entriesWithoutVenue(sum event.WeddingSummary) []event.CalendarEntry {
	venue := sum.Location()
	sum.Place = ""
	entries := sum.Calendar()
	for i := range entries {
		entries[i].Place = cmp.Or(entries[i].Place, venue)
	}
	return entries
}
