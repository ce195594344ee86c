package runsheet

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// An item is planned to be before, during or after the ceremony. If the ceremony moves and the item does not, that can change, and
// the day may no longer make sense. The claims show where the ceremony was when the item got its time.

// side says when an item is, compared with the ceremony.
type side int

const (
	beforeCeremony side = iota
	duringCeremony
	afterCeremony
)

func (s side) String() string { return [...]string{"before", "during", "after"}[s] }

// side returns when an item is, if the ceremony begins at the given minutes and has the given duration.
func (s *slot) side(start, duration int) side {
	switch {
	case s.minutes < start && s.minutes+s.Duration <= start:
		return beforeCeremony
	case s.minutes > start && s.minutes >= start+duration:
		return afterCeremony
	}
	return duringCeremony
}

// crossing warns if the ceremony has moved past an item, into it or out of it. A conflict or a misfit may say so instead.
func (sc *Schedule) crossing(s *slot) []ScheduleWarning {
	bothTimed := sc.hasTime() && s.timed && s.id != facts.Ceremony
	if !bothTimed || sc.contradicted || s.late != 0 {
		return nil
	}
	then, ok := sc.ceremonyFor(s)
	now, ceremony := sc.minutesOf(sc.start.Time), cmp.Or(sc.find(facts.Ceremony), &slot{})
	was, is := s.side(then, ceremony.Duration), s.side(now, ceremony.Duration)
	if !ok || was == is || sc.misfits(ceremony, s) {
		return nil
	}
	message := fmt.Sprintf("%s at %s is now %s the ceremony at %s. It was %s it.", s.Title, clockText(s.minutes), is, clockText(now), was)
	return []ScheduleWarning{ScheduleWarning{Kind: WarningCrossed, Item: s.id, Other: facts.Ceremony, Message: message}.dismissible(int(is))}
}

// ceremonyFor returns the minutes at which the ceremony began when an item got its present time. It reports false if the item has
// moved along with the ceremony.
func (sc *Schedule) ceremonyFor(s *slot) (minutes int, ok bool) {
	chain, _ := sc.chain(s)
	chain = slices.DeleteFunc(chain, func(id string) bool { return id == facts.Ceremony })
	first := sc.find(chain[len(chain)-1]) // the others follow it
	if first.After == "" {
		minutes, ok = ceremonyAt(sc.facts, first.source.Stamp)
	}
	f := sc.facts[facts.ItemPrefix+first.id]
	if f.Current().Stamp != first.source.Stamp || len(f.Claims) == 1 { // a list has set its time, or nothing precedes it
		return minutes, ok
	}
	for i, c := range f.Claims {
		stamp := c.Stamp
		item, defined := ReadItem(c.Value)
		if item.After != "" && i > 0 { // it followed the ceremony until the next claim
			stamp = event.Stamp{At: f.Claims[i-1].Stamp.At - 1}
		}
		start, timed := ceremonyAt(sc.facts, stamp)
		if !defined || !timed || !item.startsAt(first.minutes, start) {
			break
		}
		minutes, ok = start, true
	}
	return minutes, ok
}

// ceremonyAt returns the time of day, in minutes, that the ceremony had when a statement was made, or else its first since.
func ceremonyAt(fs facts.Set, stamp event.Stamp) (minutes int, ok bool) {
	for _, c := range fs[facts.Start].Claims {
		start := fs.Local(c.Value)
		if start.IsZero() || start.AllDay {
			continue
		}
		if at := facts.ClaimIndexAt(fs[facts.TimeZone], stamp); at > 0 { // fixed items keep their time of day in a new zone
			start.Time = start.In(cmp.Or(fact.Location(fs[facts.TimeZone].Claims[at].Value), start.Location()))
		}
		minutes, ok = start.Hour()*60+start.Minute(), true
		if !c.Stamp.After(stamp) || facts.SamePublish(c.Stamp, stamp) {
			break
		}
	}
	return minutes, ok
}
