package brief

import (
	"encoding/json"
	"hash/maphash"
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

// Cache holds what all recipients of a wedding share, so that it is derived once for each version. Each part is derived when it
// is first needed, and must not be changed.
type Cache struct {
	key      cacheKey
	schedule *runsheet.Schedule
	list     string
	shared   *sharedFacts
	payload  encodedPayload
	events   []usualEvent
}

// usualEvent is a result of Snapshot.UsualEvent.
type usualEvent struct {
	fact, known string
	facts.Announcement
}

// encodedPayload is the last result of Snapshot.Payload. Most messages about one change have the same.
type encodedPayload struct {
	values map[string]string
	text   json.RawMessage
}

// sharedFacts is the part of a Brief that is the same for everybody.
type sharedFacts struct {
	values     map[string]facts.DeliveredValue // see Brief.Facts; it has all bookings, and no schedule
	schedule   *facts.DeliveredValue           // as a system has it; nil if nobody has stated one
	answerable map[string]string               // see Snapshot.Answerable
	summary    event.WeddingSummary
}

var cacheSeed = maphash.MakeSeed()

// cacheKey has hashes of what a cache was derived from. The version is not enough, because a change needs the new schedule to find out
// whether the version rises.
type cacheKey struct {
	content   uint64 // the claims and the participants; it is the same for each copy of an event
	positions uint64 // of the claims in the log
	names     uint64 // what CoupleID depends on
}

func (sn *Snapshot) cacheKey() (key cacheKey) {
	type ranked struct {
		name string
		rank int
		facts.Claim
	}
	for name, f := range sn.Facts {
		var previous facts.Claim
		for rank, c := range f.Claims {
			key.positions += maphash.Comparable(cacheSeed, c.Stamp.Seq)
			c.Stamp.Seq = 0
			if c != previous {
				key.content += maphash.Comparable(cacheSeed, ranked{name, rank, c})
			}
			previous = c
		}
	}
	for _, p := range sn.Team {
		if p.Removed.IsZero() {
			key.content += maphash.Comparable(cacheSeed, [4]string{p.ID, p.PersonKey(), p.Role, p.Name})
		}
	}
	key.names = sn.NamesHash
	return key
}

// refreshCache drops the parts of the cache that are outdated.
func (sn *Snapshot) refreshCache() {
	if sn.key != (cacheKey{}) && sn.key == sn.Cache.key {
		return
	}
	key := sn.cacheKey()
	sn.key = key
	switch {
	case key.content != sn.Cache.key.content:
		*sn.Cache = Cache{}
	case key != sn.Cache.key: // a late copy of an event has changed the stamps, or added a channel
		*sn.Cache = Cache{schedule: sn.Cache.schedule, list: sn.Cache.list}
	}
	sn.Cache.key = key
}

// Schedule returns the run sheet.
func (sn *Snapshot) Schedule() *runsheet.Schedule {
	sn.refreshCache()
	if sn.Cache.schedule == nil {
		sn.Cache.schedule = runsheet.Derive(sn.Facts, sn.Team)
	}
	return sn.Cache.schedule
}

// sharedFacts returns the current values.
func (sn *Snapshot) sharedFacts() *sharedFacts {
	sn.refreshCache()
	if sn.Cache.shared == nil {
		sn.Cache.shared = sn.deriveSharedFacts()
	}
	return sn.Cache.shared
}

// UsualEvent returns the event that brings a fact to a recipient who knows the given value of it.
func (sn *Snapshot) UsualEvent(fact, known string) facts.Announcement {
	sn.refreshCache()
	for _, e := range sn.Cache.events {
		if e.fact == fact && e.known == known {
			return e.Announcement
		}
	}
	a := sn.AnnounceCurrent([]string{fact}, map[string]string{fact: known})[0]
	sn.Cache.events = append(slices.Clip(sn.Cache.events), usualEvent{fact, known, a}) // a copy of the wedding shares the array
	return a
}

func (sn *Snapshot) deriveSharedFacts() *sharedFacts {
	s := &sharedFacts{values: map[string]facts.DeliveredValue{}, answerable: sn.deriveAnswerable()}
	for _, name := range sn.Facts.Names() {
		unusedStart := facts.IsStart(name) && name != sn.Facts.StartFact()
		if name != facts.Schedule && sn.Facts.Stated(name) && !unusedStart {
			s.values[name] = sn.Current(name)
		}
	}
	if sn.Facts.Stated(facts.Schedule) {
		s.schedule = new(sn.CurrentList())
	}
	s.summary = event.WeddingSummary{
		Couple:        sn.Facts.Value(facts.Couple),
		Start:         sn.Facts.Start().Text,
		End:           sn.Facts.End().Text,
		TimeZone:      sn.Facts.Value(facts.TimeZone),
		Place:         sn.Facts.Location(),
		Address:       sn.Facts.Value(facts.Address),
		GuestCount:    sn.Facts.Value(facts.GuestCount),
		Cancelled:     sn.Facts.Status() == facts.Cancelled,
		PostponedFrom: sn.Facts.PostponedFrom(),
		Cleared:       sn.Cleared(),
	}
	return s
}

// SheetsChanged drops what depends on the stored sheets.
func (c *Cache) SheetsChanged() { c.shared = nil }

// Answerable returns the current values that an answer can be about. The caller must not change them.
func (sn *Snapshot) Answerable() map[string]string { return sn.sharedFacts().answerable }

// deriveAnswerable returns the current values that an answer can be about.
func (sn *Snapshot) deriveAnswerable() map[string]string {
	values := sn.Facts.Values()
	maps.DeleteFunc(values, func(name, value string) bool {
		if value == "" && !sn.Facts.Stated(name) {
			return true
		}
		return !facts.IsBooking(name) && name != facts.Status && facts.Declared(name).Confirm == ""
	})
	return values
}
