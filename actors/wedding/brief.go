package wedding

import (
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// Brief is what one person needs to know about a wedding, whatever has been sent. It is valid until the wedding changes.
type Brief struct {
	Need brief.Need
	// Facts has the current value of each stated fact, as in [Recipient.Holds]. It has either the start or the date, and only the
	// person's own bookings and items. It is empty if the person has been removed.
	Facts map[string]facts.DeliveredValue

	w     *Wedding
	inner *brief.Brief
}

func newBrief(w *Wedding, b *brief.Brief) *Brief {
	return &Brief{Need: b.Need, Facts: b.Facts, w: w, inner: b}
}

// Sheet returns the person's items, and how they differ from a known value of the schedule. It returns nil if there is no schedule.
func (b *Brief) Sheet(known string) *event.CallSheet { return b.inner.Sheet(known) }

// Overview returns the brief in the form that adapters read, without the items.
func (b *Brief) Overview() *event.WeddingSummary {
	return b.w.parts().book.WithDecline(b.inner, b.inner.Overview())
}

// Listing returns the summary for a calendar that is rewritten as a whole, such as a feed.
func (b *Brief) Listing() *event.WeddingSummary {
	return b.w.parts().book.WithDecline(b.inner, b.inner.Listing())
}

// NeedsOnPage reports whether the person's page must show a fact that is usually only in messages.
func (b *Brief) NeedsOnPage(name string) bool { return b.w.parts().book.NeedsOnPage(b.inner, name) }

// List returns the schedule as a JSON list, or "" if there is none. A list that is still true is returned as it was published.
func (w *Wedding) List() string { return w.snapshot().List() }

// Over reports whether the wedding has taken place.
func (w *Wedding) Over(now time.Time) bool { return w.snapshot().Over(now) }

// OverAt returns when a wedding with a start stops being upcoming.
func (w *Wedding) OverAt() time.Time { return w.snapshot().OverAt() }

// Upcoming reports whether the wedding is not over, and somebody works on it at most some days after today in its local time.
func (w *Wedding) Upcoming(now time.Time, days int) bool { return w.snapshot().Upcoming(now, days) }

// Withdrawn reports whether an owner is a participant whose bookings are all cancelled.
func (w *Wedding) Withdrawn(owner facts.Owner) bool { return w.snapshot().Withdrawn(owner) }

// Brief returns the brief of the person with a key; see [Participant.PersonKey]. A person who has never been a participant, such as
// the couple, gets the whole day.
func (w *Wedding) Brief(key string) *Brief { return newBrief(w, w.snapshot().Brief(key)) }

// BriefFor returns the brief of an owner whom the wedding admits. An owner who is not a participant gets the whole day.
func (w *Wedding) BriefFor(owner facts.Owner) *Brief {
	return newBrief(w, w.snapshot().BriefFor(owner))
}

// Summary returns the wedding's facts for a message about the event with the given statement.
func (w *Wedding) Summary(s *facts.Statement) *event.WeddingSummary { return w.snapshot().Summary(s) }

// CallSheet returns a person's items, without changes, or nil if the wedding has no schedule.
func (w *Wedding) CallSheet(key string) *event.CallSheet { return w.snapshot().CallSheet(key) }

// WorkDates returns the local dates on which a participant works at the wedding.
func (w *Wedding) WorkDates(p *team.Participant) (dates []string) { return w.snapshot().WorkDates(p) }

// CallTimes returns when a participant's work begins on each working day. A participant without individual hours comes for the first
// item or for the ceremony.
func (w *Wedding) CallTimes(p *team.Participant) (times []string) { return w.snapshot().CallTimes(p) }
