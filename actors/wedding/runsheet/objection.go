package runsheet

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// objection is an entry of a supplier's list that differs from an item which the supplier may not change.
type objection struct {
	list  *list
	entry *entry
}

// object notes an objection if an entry differs from its item. A ceremony that only this list has keeps an entry that agrees.
func (sc *Schedule) object(l *list, e *entry) {
	s := e.slot
	if e.added {
		s.Title = sc.ceremony().Title
		s.source = facts.Claim{Stamp: l.Stamp, Source: l.Source}
	}
	if own, other := e.differences(s); own != other {
		sc.objections = append(sc.objections, objection{l, e})
	} else if e.added && !sc.itemized && facts.IsCeremony(e.title) {
		s.entry, s.Title = e, e.title
	}
}

// differences describes an item and an entry by the values in which they differ. The texts are equal if there are none.
func (e *entry) differences(s *slot) (own, other string) {
	owns, others := []string{s.Title}, []string{s.Title}
	note := func(differs bool, own, other string) {
		if differs {
			owns, others = append(owns, own), append(others, other)
		}
	}
	sameTime := s.timed && (s.minutes == e.minutes || s.minutes-s.late == e.minutes)
	note(e.timed && !sameTime, timeWords(s.minutes, s.timed), timeWords(e.minutes, true))
	note(e.hasDuration && e.duration != s.Duration, lengthWords(s.Duration), lengthWords(e.duration))
	note(e.place != "" && e.place != s.Place, cmp.Or(s.Place, "no place"), e.place)
	note(e.note != "" && e.note != s.Note, cmp.Or(s.Note, "no note"), e.note)
	return strings.Join(owns, ", "), strings.Join(others, ", ")
}

func timeWords(minutes int, timed bool) string {
	switch day := dayNumber(minutes); {
	case !timed:
		return "no time"
	case day != 0:
		return fmt.Sprintf("%s on day %+d", clockText(minutes), day)
	}
	return clockText(minutes)
}

func lengthWords(minutes int) string {
	if minutes == 0 {
		return "no length"
	}
	return distanceWords(minutes)
}

// noteObjections adds the objections to the conflict, newest list first. An objection ends when the planner edits its item.
func (sc *Schedule) noteObjections() {
	slices.SortStableFunc(sc.objections, func(a, b objection) int { return b.list.Stamp.Compare(a.list.Stamp) })
	for _, o := range sc.objections {
		s := sc.find(o.entry.slot.id)
		if s == nil || s.source.Stamp.After(o.list.Stamp) {
			continue
		}
		own, other := o.entry.differences(s)
		switch {
		case own == other:
		case sc.Clash == nil:
			by := s.source
			if s.id == facts.Ceremony && sc.hasTime() {
				by = sc.facts.ClaimOf(facts.Start)
			}
			sc.Clash = contradiction(own, by, other, o.list.Claim)
		default:
			if roles := o.list.roles; o.list.Source != sc.Clash.OtherSource && len(roles) > 0 {
				other += " (" + cmp.Or(roles[0].Name, roles[0].ID) + ")"
			}
			sc.Clash.Value += "; " + own
			sc.Clash.OtherValue += "; " + other
		}
	}
}
