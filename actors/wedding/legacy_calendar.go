package wedding

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// CalendarEntry is what an earlier release stored about a wedding in one owner's calendar. It does not say who stated
// the facts, so they may be the owner's own.
type CalendarEntry struct {
	Owner     facts.Owner `json:"owner"`
	Couple    string      `json:"couple,omitempty"`
	Start     time.Time   `json:"start,omitzero"`
	End       time.Time   `json:"end,omitzero"`
	AllDay    bool        `json:"allDay,omitempty"`
	Place     string      `json:"place,omitempty"`
	Cancelled bool        `json:"cancelled,omitempty"` // the wedding or any one booking
	Changed   time.Time   `json:"changed"`
	Channels  []string    `json:"channels,omitempty"`
}

// The Stamp.At of imported facts. Every event is newer, and a couple's calendar takes precedence over a supplier's.
const (
	importedFromSupplier = facts.DissentAt + 1 + iota
	importedFromCouple
)

// Import adds a calendar entry's facts, as older than any event. It adds no participant and no alias to a shared wedding. A
// cancellation becomes a problem for the planner, because it may have concerned only a booking.
func (w *Wedding) Import(now time.Time, e *CalendarEntry) {
	s := &facts.Statement{
		Source: facts.ImportSource, Author: facts.Owner{facts.ImportSource: e.Owner.String()}, // an author who implies nothing
		Stamp: event.Stamp{At: importedFromSupplier, Accepted: max(e.Changed.UnixMicro(), 1)},
	}
	if couple := e.Owner.Couple(); w.identity().belongsTo(e.Owner) {
		s.Stamp.At = importedFromCouple
		own := slices.DeleteFunc(slices.Clone(e.Channels), func(channel string) bool { return !slices.Contains(event.CoupleSegments(channel), couple) })
		w.Channels = team.AddChannels(w.Channels, own...)
	}
	state := func(fact, value string, known bool) {
		if known {
			facts.AddFact(s, fact, value)
		}
	}
	state(facts.Couple, e.Couple, e.Couple != "")
	state(facts.Place, e.Place, e.Place != "")
	state(facts.Date, e.Start.Format(time.DateOnly), e.AllDay)
	state(facts.Start, e.Start.Format(time.RFC3339), !e.AllDay && !e.Start.IsZero())
	state(facts.End, e.End.Format(time.RFC3339), !e.End.IsZero())
	if e.Cancelled {
		s.Problems = map[string]string{
			facts.Status: "before the upgrade, the wedding or one of its bookings was cancelled; set the status to say which",
		}
	}
	w.Merge(now, s)
	if p := w.Participants.EntryOf(w.Private); w.Private != nil && p != nil {
		p.Channels = slices.DeleteFunc(p.Channels, func(channel string) bool { return channel == "" })
	}
}

// OnlyImported reports whether everything in the stored wedding came from [Wedding.Import].
func (w *Wedding) OnlyImported() bool {
	for _, f := range w.Facts {
		if f.Current().Source != facts.ImportSource {
			return false
		}
	}
	shared := w.Private == nil && len(w.Participants) > 0
	return len(w.Facts) > 0 && len(w.Aliases) == 0 && !shared
}

// StatusStated reports whether an event has stated the wedding's status, or that of one of a participant's bookings.
// For any other owner, every booking counts.
func (w *Wedding) StatusStated(owner facts.Owner) bool {
	p := w.Participants.ParticipantOf(owner)
	for name, f := range w.Facts {
		ownBooking := facts.IsBooking(name) && (p == nil || slices.Contains(p.Bookings, name))
		if f.Current().Value != "" && (name == facts.Status || ownBooking) {
			return true
		}
	}
	return false
}
