package brief

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// A calendar keeps an invitation until a later one withdraws it, and any mail can be lost. A wedding therefore remembers every entry
// that a person may have, and each invitation withdraws all those that are no longer needed.

// Entries returns the person's calendar entries, including those that must be withdrawn.
func (b *Brief) Entries() []event.CalendarEntry {
	return append(b.Summary("").Calendar(), b.Duplicates()...)
}

// Listing returns the summary for a calendar that is rewritten as a whole, such as a feed. It has the items only if they give the
// person individual hours or another place.
func (b *Brief) Listing() *event.WeddingSummary {
	sum := b.Overview()
	if len(b.Roles) == 0 {
		return sum
	}
	if sheet := b.Sheet(""); sheet.ShapesCalendar() {
		sum.Sheet = sheet
	}
	return sum
}

// CalendarValue identifies what the person's calendar must show: the times and places of the entries, and when the person's own items
// and the ceremony begin. A calendar that was last sent another value is outdated. The value is empty if the wedding has never had a
// date.
func (b *Brief) CalendarValue() string {
	if b.calendar != "" {
		return b.calendar
	}
	if sum := b.Listing(); sum.Start+sum.PostponedFrom != "" {
		b.calendar = b.entriesValue(sum, sum.Calendar()) + b.duplicatesValue()
	}
	return b.calendar
}

// CalendarIsCurrent reports whether a calendar that was last sent the known CalendarValue needs no message of its own.
func (b *Brief) CalendarIsCurrent(known string) bool {
	return known == b.CalendarValue() || b.holdsLegacyCalendar(known)
}

// Invite makes a message update a calendar that was last sent the known CalendarValue, if it is outdated.
func (b *Brief) Invite(sum *event.WeddingSummary, known string) {
	sum.Invite = known != b.CalendarValue()
	if !strings.HasSuffix(known, b.duplicatesValue()) {
		sum.Duplicates = b.Duplicates()
	}
}

func (b *Brief) entriesValue(sum *event.WeddingSummary, entries []event.CalendarEntry) string {
	text := fmt.Appendln(nil, sum.ID)
	if b.Need != Needed {
		return facts.Hash(string(text))
	}
	for _, e := range entries {
		if !e.Off {
			start, end := facts.ParseMoment(e.Start), facts.ParseMoment(e.End)
			text = fmt.Appendln(text, e.Day, start.AllDay, start.Unix(), end.Unix(), e.Place)
		}
	}
	if sum.Sheet != nil {
		for _, l := range sum.Sheet.Lines {
			if l.Own || l.ID == facts.Ceremony {
				text = fmt.Appendln(text, l.Start)
			}
		}
	}
	return facts.Hash(string(text))
}

func (b *Brief) duplicatesValue() string {
	entries := b.Duplicates()
	if len(entries) == 0 {
		return ""
	}
	return "." + facts.Hash(fmt.Sprint(entries))
}

// Duplicates returns the entries that the person may have of absorbed weddings.
func (b *Brief) Duplicates() []event.CalendarEntry {
	return slices.Clone(b.snapshot.Duplicates[facts.Hash(b.Key)])
}

// EntriesCanDrift reports whether the person's calendar entries can change although none of the facts does. That is so after a merge,
// and if the person has individual hours and the ceremony has been edited, because they include only a ceremony that the person
// attends.
func (b *Brief) EntriesCanDrift() bool {
	sheet := b.snapshot.SheetOf(b.Key)
	ownHours := sheet != nil && len(sheet.Days) > 0
	return ownHours && b.snapshot.Facts[facts.ItemPrefix+facts.Ceremony] != nil || len(b.Duplicates()) > 0
}

// sequenceFrom is the epoch of iCalendar sequence numbers, which count quarter seconds. It is the same for invitations that were sent
// without a stored wedding, so that later ones replace them.
var sequenceFrom = time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)

// SequenceAt returns the iCalendar sequence number of a change at the given time.
func SequenceAt(t time.Time) int { return int(t.Sub(sequenceFrom)/(time.Second/4)) & math.MaxInt32 }
