package wedding

import (
	"encoding/json"
	"hash/maphash"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
)

// memo holds what all recipients of a wedding share, so that it is derived once for each version. Each part is derived when it
// is first needed, and must not be changed.
type memo struct {
	key     memoKey
	plan    *plan
	list    string
	shared  *sharedFacts
	details encodedDetails
	events  []usualEvent
}

// usualEvent is a result of Wedding.usualEvent.
type usualEvent struct {
	fact, known string
	Announcement
}

// encodedDetails is the last result of Wedding.details. Most letters about one change have the same.
type encodedDetails struct {
	values map[string]string
	text   json.RawMessage
}

// sharedFacts is the part of a Brief that is the same for everybody.
type sharedFacts struct {
	held       map[string]Held   // see Brief.Facts; it has all bookings, and no schedule
	schedule   *Held             // as a system holds it; nil if nobody has stated one
	answerable map[string]string // see Wedding.answerable
	summary    event.WeddingSummary
}

var memoSeed = maphash.MakeSeed()

// memoKey has hashes of what a memo was derived from. The version is not enough, because a change needs the new plan
// to find out whether the version rises.
type memoKey struct {
	content   uint64 // the claims and the participants; it is the same for each copy of an event
	positions uint64 // of the claims in the log
	names     uint64 // what CoupleID depends on
}

func (w *Wedding) memoKey() (key memoKey) {
	type ranked struct {
		name string
		rank int
		Claim
	}
	for name, f := range w.Facts {
		var previous Claim
		for rank, c := range f.Claims {
			key.positions += maphash.Comparable(memoSeed, c.Stamp.Seq)
			c.Stamp.Seq = 0
			if c != previous {
				key.content += maphash.Comparable(memoSeed, ranked{name, rank, c})
			}
			previous = c
		}
	}
	for _, p := range w.Participants {
		if p.Removed.IsZero() {
			key.content += maphash.Comparable(memoSeed, [3]string{p.ID, p.PersonKey(), p.Role})
		}
	}
	key.names = w.hashNames()
	return key
}

func (w *Wedding) hashNames() uint64 {
	var h maphash.Hash
	h.SetSeed(memoSeed)
	maphash.WriteComparable(&h, w.Strict)
	for _, names := range [][]string{{w.ID, w.WeddingID}, w.CoupleIDs, w.Aliases, w.Channels} {
		maphash.WriteComparable(&h, len(names))
		for _, name := range names {
			maphash.WriteComparable(&h, name)
		}
	}
	return h.Sum64()
}

// refreshMemo drops the parts of the memo that are outdated.
func (w *Wedding) refreshMemo() {
	key := w.memoKey()
	switch {
	case key.content != w.memo.key.content:
		w.memo = memo{}
	case key != w.memo.key: // a late copy of an event has changed the stamps, or added a channel
		w.memo = memo{plan: w.memo.plan, list: w.memo.list}
	}
	w.memo.key = key
}

// plan returns the run sheet.
func (w *Wedding) plan() *plan {
	w.refreshMemo()
	if w.memo.plan == nil {
		w.memo.plan = w.derivePlan()
	}
	return w.memo.plan
}

// sharedFacts returns the current values.
func (w *Wedding) sharedFacts() *sharedFacts {
	w.refreshMemo()
	if w.memo.shared == nil {
		w.memo.shared = w.deriveSharedFacts()
	}
	return w.memo.shared
}

// usualEvent returns the event that brings a fact to a recipient who knows the given value of it.
func (w *Wedding) usualEvent(fact, known string) Announcement {
	w.refreshMemo()
	for _, e := range w.memo.events {
		if e.fact == fact && e.known == known {
			return e.Announcement
		}
	}
	a := w.announceCurrent([]string{fact}, map[string]string{fact: known})[0]
	w.memo.events = append(slices.Clip(w.memo.events), usualEvent{fact, known, a}) // a copy of w shares the array
	return a
}

func (w *Wedding) deriveSharedFacts() *sharedFacts {
	s := &sharedFacts{held: map[string]Held{}, answerable: w.answerable()}
	for _, name := range w.heldFacts() {
		unusedStart := isStart(name) && name != w.startFact()
		if name != FactSchedule && w.stated(name) && !unusedStart {
			s.held[name] = w.current(name)
		}
	}
	if w.stated(FactSchedule) {
		s.schedule = new(w.currentList())
	}
	s.summary = event.WeddingSummary{
		Couple: w.value(FactCouple), Start: w.Start().Text, End: w.End().Text, TimeZone: w.value(FactTimeZone), Place: w.Location(),
		Address:    w.value(FactAddress),
		GuestCount: w.value(FactGuestCount), Cancelled: w.Status() == Cancelled, PostponedFrom: w.postponedFrom(), Cleared: w.cleared(),
	}
	return s
}

// isStart reports whether a fact can give the wedding's start.
func isStart(name string) bool { return name == FactStart || name == FactDate }

// summaryOf returns a summary that has nothing about an event or a recipient yet.
func (w *Wedding) summaryOf(s *sharedFacts) *event.WeddingSummary {
	sum := s.summary
	sum.ID = w.calendarID()
	sum.Version = w.Version
	sum.Sequence = w.Sequence
	sum.Agency = w.Agency
	sum.Cleared = slices.Clone(sum.Cleared)
	return &sum
}
