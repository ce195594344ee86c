package runsheet

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// A system has the whole schedule, but a person has and confirms only the relevant items. A person's value of facts.Schedule is a hash
// of the items for everybody, a dot, and a hash of the rest. It is empty if no item concerns the person.

// Sheets is what follows from the run sheet for each person. It is stored, so that a delivery need not derive the schedule.
type Sheets struct {
	At       int64             `json:"at"`             // of the last change, in Unix microseconds; it always rises
	Basis    string            `json:"basis"`          // identifies what it was derived from
	List     string            `json:"list,omitempty"` // the value that a system has if it is up to date
	Itemized bool              `json:"itemized,omitempty"`
	People   map[string]*Sheet `json:"people,omitempty"`  // by key; "" is for those who are not participants
	Digests  map[string]string `json:"digests,omitempty"` // by hash, the items behind the values that are in use; see digest
	Days     []string          `json:"days,omitempty"`    // the dates of participants' items, other than the wedding's
	Until    time.Time         `json:"until,omitzero"`    // the end of the last item
	Former   map[string][]int  `json:"former,omitempty"`  // by key, Sheet.Days of those who have been removed
}

// Sheet is one person's part of Sheets.
type Sheet struct {
	Values []SheetValue `json:"values"`          // the latest, newest first
	Apart  bool         `json:"apart,omitempty"` // the person has items, but not the ceremony, so only its date matters
	Days   []int        `json:"days,omitempty"`  // the days on which the person has ever had an item; see event.WorkDay
	Split  bool         `json:"split,omitempty"` // see event.CallSheet

	// NeedsStart is set if the planner has asked the person to confirm the ceremony's current time. It overrides Apart.
	NeedsStart bool `json:"needsStart,omitempty"`
	// Revised is set if a release after 1.5 has changed the person's items. Until then, the calendar may keep the places of 1.5.
	Revised bool `json:"revised,omitempty"`
}

// SheetValue is a person's value of the schedule, from a version of the wedding on.
type SheetValue struct {
	Value string `json:"v,omitempty"`
	Since uint64 `json:"since,omitempty"`
}

const sheetValuesKept = 4

// IsPersonalValue reports whether a value of the schedule stands for one person's items, rather than for the whole list.
func IsPersonalValue(value string) bool { return strings.Contains(value, ".") }

// SheetOf returns a person's sheet, or nil if the wedding has no schedule or an earlier release has stored it.
func SheetOf(s *Sheets, key string) *Sheet {
	if s == nil {
		return nil
	}
	return cmp.Or(s.People[key], s.People[""])
}

// ScheduleAt returns a person's value of the schedule at a version of the wedding. It reports false if that is no longer known.
func ScheduleAt(s *Sheet, version uint64) (string, bool) {
	for _, v := range s.Values {
		if v.Since <= version {
			return v.Value, true
		}
	}
	return "", false
}

// digest describes some items as a person can compare them, without their text: the hash of the ID, the start, and a hash of the
// rest.
func (sc *Schedule) digest(wanted func(*slot) bool) string {
	var all []string
	for _, s := range sc.slots {
		if wanted(s) && !sc.implied(s) {
			all = append(all, s.markKey()+":"+sc.mark(s))
		}
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

// isStart reports whether an item is the ceremony, and has no time but the wedding's start.
func (sc *Schedule) isStart(s *slot) bool {
	if s.id != facts.Ceremony {
		return false
	}
	untimed := !s.timed && s.entry == nil
	return sc.hasTime() || sc.postponed || untimed
}

// implied reports whether the wedding's start says everything about an item.
func (sc *Schedule) implied(s *slot) bool {
	plain := s.Duration == 0 && s.Place == "" && s.Note == ""
	return sc.isStart(s) && s.forEverybody() && plain && !s.widened
}

// markKey identifies an item in a digest.
func (s *slot) markKey() string { return facts.Hash(cmp.Or(s.listID, s.id)) }

// mark describes an item in a digest.
func (sc *Schedule) mark(s *slot) string {
	start, rest := "", []string{s.Title, strconv.Itoa(s.Duration), s.Place, s.Note}
	switch {
	case sc.isStart(s):
	case !s.timed:
		rest = append(rest, sc.line(s).Start)
	default:
		start = strconv.Itoa(s.minutes)
		if !sc.at(s.minutes).Equal(s.at) { // the clocks show this time twice
			rest = append(rest, "other")
		}
	}
	return start + ":" + facts.Hash(strings.Join(rest, "\x00"))
}

// valueFor returns a person's value of the schedule, and stores the digests behind it. shared is that of the items for everybody.
func (s *Sheets) valueFor(sc *Schedule, shared string, roles []*team.Participant) string {
	own := sc.digest(func(item *slot) bool { return !item.forEverybody() && item.concerns(roles) })
	var hashes [2]string
	for i, digest := range []string{shared, own} {
		if digest != "" {
			hashes[i] = facts.Hash(digest)
			s.Digests[hashes[i]] = digest
		}
	}
	if hashes == [2]string{} {
		return ""
	}
	return hashes[0] + "." + hashes[1]
}

// SheetsOutdated reports whether the stored sheets, which may be nil, must be derived again. If so, it returns their new basis.
func SheetsOutdated(fs facts.Set, tm team.Team, stored *Sheets) (basis string, outdated bool) {
	parts := fs.ScheduleParts()
	if stored == nil && len(parts) == 0 {
		return "", false
	}
	basis = basisOf(fs, tm, parts)
	return basis, stored == nil || stored.Basis != basis
}

// Revision describes the change for which sheets are derived.
type Revision struct {
	Basis   string // see Outdated
	List    string // the schedule, as systems get it
	Current uint64 // the wedding's version, from which a newcomer's value counts
	Version uint64 // from which a changed value counts
	At      time.Time
}

// NextSheets returns the successor of some sheets, which may be nil. It reports whether anything has changed for a system, or for a
// person who had a sheet.
func (sc *Schedule) NextSheets(previous *Sheets, next Revision) (_ *Sheets, changed bool) {
	old := cmp.Or(previous, &Sheets{})
	s := &Sheets{
		At: old.At, Basis: next.Basis, List: facts.CompactValue(facts.Schedule, next.List),
		Itemized: sc.itemized, People: map[string]*Sheet{}, Digests: map[string]string{},
	}
	maps.Copy(s.Digests, old.Digests)
	changed = s.List != old.List
	keys, shared := append(collect.Map(sc.team.Active(), (*team.Participant).PersonKey), ""), sc.digest((*slot).forEverybody)
	for _, key := range slices.Compact(slices.Sorted(slices.Values(keys))) {
		roles, sheet := sc.team.ParticipantsOf(key), &Sheet{}
		value := SheetValue{s.valueFor(sc, shared, roles), next.Version}
		switch before := old.People[key]; {
		case before != nil:
			*sheet = *before
		case previous == nil:
			sheet.Values = []SheetValue{{}}
		default: // the person has just joined
			sheet.Values = []SheetValue{{value.Value, next.Current}}
			sheet.Days = old.Former[key]
		}
		if sheet.Values[0].Value != value.Value {
			changed, sheet.Values = true, append([]SheetValue{value}, sheet.Values[:min(len(sheet.Values), sheetValuesKept-1)]...)
			sheet.Revised = true
		}
		s.People[key] = sheet
		s.noteDays(sc, sheet, roles)
	}
	s.keepFormerDays(old, sc.team)
	if changed {
		s.At = max(s.At+1, next.At.UnixMicro())
	}
	return s, changed
}

// basisOf returns a hash of everything that the sheets depend on. It is the same for each copy of an event.
func basisOf(fs facts.Set, tm team.Team, parts []string) string {
	var text []byte
	for _, name := range append(parts, facts.Start, facts.Date, facts.TimeZone) {
		c := fs[name].Current()
		text = fmt.Append(text, name, c.Stamp.At, c.Stamp.Accepted, c.Value)
		if c.Partial { // the mark changes the list's meaning
			text = append(text, '+')
		}
		if f := fs[name]; facts.IsSchedulePart(name) { // a list may be matched to its earlier claims
			text = fmt.Append(text, f.Claims[len(f.Claims)-1].Stamp.At, fs.Previous(name).Stamp.At)
		}
	}
	if f := fs[facts.Start]; f != nil { // a late one may be the start that a list was published for
		text = fmt.Append(text, len(f.Claims))
	}
	for _, p := range tm.Active() {
		text = fmt.Append(text, p.ID, " ", p.PersonKey(), " ", p.Role)
	}
	return facts.Hash(string(text))
}

func (s *Sheets) noteDays(sc *Schedule, sheet *Sheet, roles []*team.Participant) {
	hadOtherDay := slices.ContainsFunc(sheet.Days, func(day int) bool { return day != 0 })
	sheet.Split = sheet.Split || hadOtherDay && !sheet.Apart
	sheet.Apart = sc.apart(roles)
	for _, day := range sc.WorkDays(roles) {
		sheet.Days = collect.AppendNew(sheet.Days, day.Day)
		if date := sc.Date(day.Day); day.Day != 0 && !slices.Contains(s.Days, date) {
			s.Days = append(s.Days, date)
		}
	}
	wholeRunSheet := len(roles) == 0 && sc.itemized && sc.known
	for _, item := range sc.slots {
		if wholeRunSheet && item.timed && item.end().After(s.Until) {
			s.Until = item.end().UTC()
		}
	}
}

// DropDigests removes the digests of the values that are neither recent nor in use.
func DropDigests(s *Sheets, inUse []string) {
	used := map[string]bool{}
	use := func(value string) {
		shared, own, _ := strings.Cut(value, ".")
		used[shared], used[own] = true, true
	}
	for _, sheet := range s.People {
		for _, v := range sheet.Values {
			use(v.Value)
		}
	}
	for _, value := range inUse {
		use(value)
	}
	maps.DeleteFunc(s.Digests, func(hash, _ string) bool { return !used[hash] })
}

// keepFormerDays carries over the days of the participants who have been removed.
func (s *Sheets) keepFormerDays(old *Sheets, participants []*team.Participant) {
	for _, p := range participants {
		key := p.PersonKey()
		days := old.Former[key]
		if sheet := old.People[key]; sheet != nil {
			days = sheet.Days
		}
		if s.People[key] == nil && len(days) > 0 {
			collect.Put(&s.Former, key, days)
		}
	}
}
