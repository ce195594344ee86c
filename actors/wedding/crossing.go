package wedding

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/fact"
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
func (w *Wedding) crossing(p *plan, s *slot) []ScheduleWarning {
	bothTimed := p.hasTime() && s.timed && s.id != Ceremony
	if !bothTimed || p.clash != nil || s.late != 0 {
		return nil
	}
	then, ok := w.ceremonyFor(p, s)
	now, ceremony := p.minutesOf(p.start.Time), cmp.Or(p.find(Ceremony), &slot{})
	was, is := s.side(then, ceremony.Duration), s.side(now, ceremony.Duration)
	if !ok || was == is || p.misfits(ceremony, s) {
		return nil
	}
	message := fmt.Sprintf("%s at %s is now %s the ceremony at %s. It was %s it.", s.Title, clockText(s.minutes), is, clockText(now), was)
	return []ScheduleWarning{ScheduleWarning{Kind: WarningCrossed, Item: s.id, Other: Ceremony, Message: message}.dismissible(int(is))}
}

// ceremonyFor returns the minutes at which the ceremony began when an item got its present time. It reports false if the item has
// moved along with the ceremony.
func (w *Wedding) ceremonyFor(p *plan, s *slot) (minutes int, ok bool) {
	chain, _ := p.chain(s)
	chain = slices.DeleteFunc(chain, func(id string) bool { return id == Ceremony })
	first := p.find(chain[len(chain)-1]) // the others follow it
	if first.After == "" {
		minutes, ok = w.ceremonyAt(first.source.Stamp)
	}
	f := w.Facts[ItemPrefix+first.id]
	if f.Current().Stamp != first.source.Stamp || len(f.Claims) == 1 { // a list has set its time, or nothing precedes it
		return minutes, ok
	}
	for i, c := range f.Claims {
		stamp := c.Stamp
		item, defined := readItem(c.Value)
		if item.After != "" && i > 0 { // it followed the ceremony until the next claim
			stamp = event.Stamp{At: f.Claims[i-1].Stamp.At - 1}
		}
		start, timed := w.ceremonyAt(stamp)
		if !defined || !timed || !item.startsAt(first.minutes, start) {
			break
		}
		minutes, ok = start, true
	}
	return minutes, ok
}

// placements returns the stamps at which ceremonyFor may ask for a fact, oldest first. It returns none unless the fact is the start, and
// is about to lose a claim.
func (w *Wedding) placements(name string) (all []event.Stamp) {
	if name != FactStart || len(w.Facts[name].Claims) <= decisiveKept {
		return nil
	}
	for other, f := range w.Facts {
		if !strings.HasPrefix(other, ItemPrefix) || f.Current().Value == "" {
			continue
		}
		for _, c := range f.Claims {
			all = append(all, c.Stamp, event.Stamp{At: c.Stamp.At - 1})
		}
	}
	slices.SortFunc(all, event.Stamp.Compare)
	return all
}

// startsAt reports whether an item is fixed at some minutes, or follows a ceremony that begins at start to them.
func (item *Item) startsAt(minutes, start int) bool {
	if clock, fixed := readClock(item.Time); fixed {
		return item.Day*minutesPerDay+clock == minutes
	}
	return item.After == Ceremony && start+item.Offset == minutes
}

// ceremonyAt returns the time of day, in minutes, that the ceremony had when a statement was made, or else its first since.
func (w *Wedding) ceremonyAt(stamp event.Stamp) (minutes int, ok bool) {
	for _, c := range w.Facts[FactStart].Claims {
		start := w.local(c.Value)
		if start.IsZero() || start.AllDay {
			continue
		}
		if at := w.Facts[FactTimeZone].indexAt(stamp); at > 0 { // fixed items keep their time of day in a new zone
			start.Time = start.In(cmp.Or(fact.Location(w.Facts[FactTimeZone].Claims[at].Value), start.Location()))
		}
		minutes, ok = start.Hour()*60+start.Minute(), true
		if !c.Stamp.After(stamp) || samePublish(c.Stamp, stamp) {
			break
		}
	}
	return minutes, ok
}
