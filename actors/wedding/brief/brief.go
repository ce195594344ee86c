package brief

import (
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// Need says whether a person is needed at a wedding, or why not.
type Need string

// The values of a Need. If several apply, a brief has the last of them.
const (
	Needed        Need = "needed"
	NeedPostponed Need = "postponed" // the wedding has no new date yet
	NeedWithdrawn Need = "withdrawn" // all the person's bookings are cancelled
	NeedCancelled Need = "cancelled"
	NeedRemoved   Need = "removed" // the person is no longer a participant
)

// Brief is what one person needs to know about a wedding, whatever has been sent. Messages, pages and calendars all derive from it. It
// is valid until the wedding changes.
type Brief struct {
	Need Need
	// Facts has the current value of each stated fact, as in tracking.Recipient.Delivered. It has either the start or the date, and only
	// the person's own bookings and items. It is empty if the person has been removed.
	Facts map[string]facts.DeliveredValue

	// Apart is set if only the ceremony's date matters: the person has only other items, and was not asked about its time.
	Apart bool

	snapshot *Snapshot
	shared   *sharedFacts
	Key      string
	Roles    []*team.Participant // the former roles if the person has been removed

	calendar string // see CalendarValue; empty until it is needed
}

// Brief returns the brief of the person with a key; see [team.Participant.PersonKey]. A person who has never been a participant, such
// as the couple, needs to know the whole day.
func (sn *Snapshot) Brief(key string) *Brief {
	shared := sn.sharedFacts()
	b := &Brief{snapshot: sn, shared: shared, Key: key, Roles: sn.Team.ParticipantsOf(key)}
	if len(b.Roles) == 0 {
		b.Roles = slices.DeleteFunc(slices.Clone(sn.Team), func(p *team.Participant) bool { return p.PersonKey() != key })
	}
	b.Need = b.need()
	if b.Need == NeedRemoved {
		return b
	}
	b.Facts = make(map[string]facts.DeliveredValue, len(b.shared.values)+1)
	for name, current := range b.shared.values {
		if !facts.IsBooking(name) || b.HasBooking(name) {
			b.Facts[name] = current
		}
	}
	if shared.schedule != nil {
		b.Facts[facts.Schedule] = sn.PersonalSheet(key, *shared.schedule)
	}
	if sheet := sn.SheetOf(key); sheet != nil {
		b.Apart = sheet.Apart && !sheet.NeedsStart
	}
	return b
}

// BriefFor returns the brief of an owner whom the wedding admits. An owner who is not a participant gets the whole day.
func (sn *Snapshot) BriefFor(owner facts.Owner) *Brief {
	if p := sn.Team.ParticipantOf(owner); p != nil {
		return sn.Brief(p.PersonKey())
	}
	return sn.Brief("")
}

func (b *Brief) need() Need {
	switch {
	case len(b.Roles) > 0 && !b.Roles[0].Removed.IsZero():
		return NeedRemoved
	case b.shared.summary.Cancelled:
		return NeedCancelled
	case b.withdrawn():
		return NeedWithdrawn
	case b.shared.summary.PostponedFrom != "":
		return NeedPostponed
	}
	return Needed
}

// Ended returns the time of the first removal or cancellation that still applies to the person, or zero.
func (b *Brief) Ended() time.Time {
	var times []time.Time
	if b.Need == NeedRemoved {
		times = append(times, b.Roles[0].Removed)
	}
	if b.shared.summary.Cancelled {
		times = append(times, b.snapshot.valueSince(facts.Status))
	}
	if b.withdrawn() {
		bookings := b.snapshot.Team.BookingsOf(b.Roles[0].Owner)
		times = append(times, slices.MaxFunc(collect.Map(bookings, b.snapshot.valueSince), time.Time.Compare))
	}
	if len(times) == 0 {
		return time.Time{}
	}
	return slices.MinFunc(times, time.Time.Compare)
}

func (b *Brief) withdrawn() bool { return len(b.Roles) > 0 && b.snapshot.Withdrawn(b.Roles[0].Owner) }

// HasBooking reports whether a fact is one of the person's own bookings.
func (b *Brief) HasBooking(name string) bool {
	return slices.ContainsFunc(b.Roles, func(p *team.Participant) bool { return slices.Contains(p.Bookings, name) })
}

// Matches reports whether a value that the person was told or has confirmed is still true, ignoring differences that do not concern
// the person.
func (b *Brief) Matches(name, value string) bool {
	current := &b.shared.summary
	switch {
	case name == facts.Status:
		return (value == facts.Cancelled) == current.Cancelled
	case facts.IsBooking(name): // a mapping may route another supplier's booking to the person
		return value == b.shared.values[name].Value
	case facts.IsStart(name) && b.Apart:
		return facts.DateOf(b.snapshot.Facts.Local(value).Text) == facts.DateOf(current.Start)
	case facts.IsStart(name):
		return facts.Same(facts.Start, value, current.Start)
	}
	return facts.Same(name, value, b.Facts[name].Value)
}

// ChangedSince returns the facts whose values in an earlier brief are no longer true for the person.
func (b *Brief) ChangedSince(earlier map[string]facts.DeliveredValue) (names []string) {
	for name, current := range b.Facts {
		if known := earlier[name].Value; known != current.Value && !b.Matches(name, known) {
			names = append(names, name)
		}
	}
	return names
}

// Sheet returns the person's items, and how they differ from a known value of the schedule, which may be empty. It returns nil if the
// wedding has no schedule. A person who has been removed gets only the days that the calendar may have.
func (b *Brief) Sheet(known string) *event.CallSheet {
	if b.Need == NeedRemoved {
		return b.snapshot.formerSheet(b.Key, b.Roles)
	}
	return b.snapshot.CallSheetSince(b.Key, known)
}

// Summary returns the brief in the form that adapters read, with the person's items. known is as for Sheet. The caller adds what
// belongs to one message, such as the changes and the link.
func (b *Brief) Summary(known string) *event.WeddingSummary {
	sum := b.Overview()
	sum.Sheet = b.Sheet(known)
	return sum
}

// Overview returns the brief in the form that adapters read, without the person's items.
func (b *Brief) Overview() *event.WeddingSummary {
	sum := b.snapshot.summaryOf(b.shared)
	if b.Need == NeedRemoved {
		sum.Occasion = event.Removal
		sum.Withdrawn = true
		sum.GuestCount = ""
		return sum
	}
	sum.Withdrawn = b.withdrawn()

	return sum
}

// Released reports whether the wedding or the person's booking is cancelled. Until that is reversed, no other fact matters.
func (b *Brief) Released() bool { return b.Need == NeedCancelled || b.Need == NeedWithdrawn }

// IsNeeded reports whether the person is to work on the wedding, even if it has no date now.
func (b *Brief) IsNeeded() bool { return b.Need == Needed || b.Need == NeedPostponed }
