package runsheet

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// list is a claim with a list of entries, which is how events and vendors know the schedule.
type list struct {
	facts.Claim
	entries []*entry
	scope   string              // see facts.Statement.Scope
	roles   []*team.Participant // of that supplier
}

// readList reads a list with the schedule's calendar.
func (sc *Schedule) readList(c facts.Claim) *list {
	var all []json.RawMessage
	_ = event.Decode([]byte(c.Value), &all) // a list that was cleared has no entries
	l, evening := &list{Claim: c}, false
	if c.Partial {
		l.entries, _ = readEntries(all) // CheckList has reported the error
	} else {
		l.entries = collect.Map(all, readFormerEntry)
	}
	for _, e := range l.entries {
		if e.line != "" && e.timed {
			sc.keepFormerNames(e)
		}
		if m, invalid := event.ReadMoment(e.time); invalid == nil && !m.AllDay && !sc.start.IsZero() {
			cal := sc.calendar
			if !cal.known { // its own offset is the best guess
				cal.zone = m.Location()
			}
			e.timed = true
			e.dated = true
			e.minutes = cal.minutesOf(m.Time)
		} else if e.timed {
			if day, invalid := event.ReadMoment(e.date); invalid == nil && !sc.start.IsZero() {
				e.minutes += int(facts.DayOf(day).Sub(sc.day).Minutes())
			} else if evening && e.minutes < nightEnds {
				e.minutes += minutesPerDay
			}
		}
		evening = evening || e.timed && e.minutes >= 12*60
	}
	return l
}

// dropReplaced removes the items that were gone when a list was published, because the run sheet had been cleared or replaced.
func (sc *Schedule) dropReplaced() {
	whole := sc.readList(sc.facts.WholeList())
	kept := sc.match(whole)
	for _, e := range whole.entries {
		kept[e.slot] = !e.added
	}
	sc.remove(func(s *slot) bool { return !kept[s] && !s.source.Stamp.After(whole.Stamp) })
}

// merge applies a list. A partial one leaves the items that it does not mention, and a supplier's changes only the supplier's own.
func (sc *Schedule) merge(l *list) {
	sc.list, sc.Clash = l, nil
	if l.scope == "" && l.Partial {
		sc.dropReplaced()
	}
	matched := sc.match(l)
	if l.scope == "" && !l.Partial {
		sc.remove(func(s *slot) bool { return !matched[s] })
	}
	sc.place()
	var applied []*entry
	for _, e := range l.entries {
		s := e.slot
		listedOnly := s.id != facts.Ceremony && (e.added || len(s.scopes) > 0)
		if !listedOnly && l.locked(s) {
			sc.object(l, e)
			continue
		}
		if l.scope != "" && listedOnly {
			s.scopes = append(s.scopes, l.scope)
		}
		s.entry, s.Item = e, e.appliedTo(s.Item)
		if l.Partial {
			s.Title = cmp.Or(s.Title, e.id)
		}
		applied = append(applied, e)
	}
	// Fixing an item moves its followers, so it comes before them.
	depths := map[*entry]int{}
	for _, e := range applied {
		chain, _ := sc.chain(e.slot)
		depths[e] = len(chain)
	}
	depth := 0
	for _, e := range slices.SortedStableFunc(slices.Values(applied), func(a, b *entry) int { return depths[a] - depths[b] }) {
		if depths[e] != depth {
			depth = depths[e]
			sc.place()
		}
		sc.retime(e, l)
	}
}

// foreign reports whether an item belongs to others than the supplier whose list this is.
func (l *list) foreign(s *slot) bool {
	if l.scope == "" || s.id == facts.Ceremony || s.forEverybody() {
		return false
	}
	return !s.names(l.roles) && !slices.Contains(s.scopes, l.scope)
}

// locked reports whether the list is a supplier's, and may not change an item.
func (l *list) locked(s *slot) bool {
	return l.scope != "" && l.Partial && (s.id == facts.Ceremony || !s.names(l.roles))
}

// mayMean reports whether an entry can be about an item that has its ID or its title. Two suppliers may each have a set-up, and
// may each number their entries.
func (l *list) mayMean(e *entry, s *slot) bool {
	sameTime := s.timed == e.timed && s.minutes == e.minutes
	if !l.locked(s) || s.id == facts.Ceremony {
		return !l.foreign(s) || sameTime
	}
	title := facts.Slug(e.title)
	sameTitle := e.title == "" || title == facts.Slug(s.Title) || slices.Contains(s.titles, title)
	sameDetails := e.duration == s.Duration && e.place == s.Place && e.note == s.Note
	sameID := e.id == s.id && len(s.scopes) == 0
	return sameTitle && (s.forEverybody() || s.Info || sameID || sameTime && sameDetails)
}

// match gives each entry an item: the one with its ID, or else one with its title, or else a new one.
func (sc *Schedule) match(l *list) map[*slot]bool {
	sc.place()
	matched, byTitle, numbers := map[*slot]bool{}, map[string][]*slot{}, map[string]int{}
	take := func(e *entry, candidates ...*slot) bool {
		for _, s := range candidates {
			if s != nil && !matched[s] && l.mayMean(e, s) {
				e.slot, matched[s] = s, true
				return true
			}
		}
		return false
	}
	for _, s := range sc.slots {
		title := facts.Slug(s.Title)
		byTitle[title] = append(byTitle[title], s)
	}
	for _, s := range sc.slots {
		for _, title := range s.titles {
			byTitle[title] = append(byTitle[title], s)
		}
	}
	for _, e := range l.entries {
		take(e, sc.find(e.id))
	}
	for _, e := range l.entries {
		id := facts.Slug(e.title)
		if e.slot != nil {
			continue
		}
		if id == facts.Ceremony && take(e, sc.find(id)) || take(e, byTitle[id]...) {
			continue
		}
		if isItemID(e.id) && (id != facts.Ceremony || sc.find(id) != nil) {
			id = e.id
		}
		s := &slot{id: id}
		for other := sc.find(id); other != nil; other = sc.find(s.id) {
			if s.listID == "" && l.foreign(other) && !matched[other] {
				s.listID = s.id
			}
			numbers[id]++
			s.id = id + "-" + strconv.Itoa(numbers[id]+1)
		}
		sc.put(s)
		e.slot, e.added, matched[s] = s, true, true
	}
	return matched
}

// retime fixes an item at the time of its entry, unless it is there already.
func (sc *Schedule) retime(e *entry, l *list) {
	s, source := e.slot, facts.Claim{Stamp: l.Stamp, Source: l.Source}
	if s.source.Source == "" {
		s.source = source
	}
	if !e.timed || s.isAt(e.minutes) {
		return
	}
	sharedTime := s.timed && s.id != facts.Ceremony && len(s.scopes) == 0
	if l.scope != "" && sharedTime && s.source.Source != l.Source {
		sc.Clash = contradiction(s.titleAt(e.minutes), source, s.titleAt(s.minutes), s.source)
	}
	s.Time = clockText(e.minutes)
	s.Day = dayNumber(e.minutes)
	s.After = ""
	s.Offset = 0
	s.source = source
}

// isAt reports whether an item is fixed at a time, or follows another item to it with or without the delay.
func (s *slot) isAt(minutes int) bool {
	if s.After == "" {
		return s.Time == clockText(minutes) && s.Day == dayNumber(minutes)
	}
	return s.timed && (s.minutes == minutes || s.minutes-s.late == minutes)
}

// noteContradiction finds a list whose ceremony is not at the wedding's start. The start wins.
func (sc *Schedule) noteContradiction() {
	s := sc.find(facts.Ceremony)
	listsTime := s != nil && s.entry != nil && s.entry.timed
	if !listsTime || !sc.hasTime() {
		return
	}
	if slices.Contains([]string{clockText(s.minutes), clockText(s.minutes - s.late)}, clockText(s.entry.minutes)) {
		return
	}
	if start := sc.facts.ClaimOf(facts.Start); !sc.itemized || !start.Stamp.After(sc.list.Stamp) {
		// otherwise the planner has said what follows it
		sc.Clash = contradiction(s.titleAt(s.minutes), start, s.titleAt(s.entry.minutes), sc.list.Claim)
	}
}

func (s *slot) titleAt(minutes int) string { return s.Title + ", " + clockText(minutes) }

func contradiction(value string, by facts.Claim, otherValue string, other facts.Claim) *facts.Conflict {
	return &facts.Conflict{
		Fact: facts.Schedule, Kind: facts.Contradicts, At: facts.LaterClaimTime(by, other),
		Value: value, Source: by.Source, OtherValue: otherValue, OtherSource: other.Source,
	}
}
