package wedding

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// callSheet returns a person's items, and how they differ from the given value of her schedule. It returns nil if the
// wedding has no schedule.
func (w *Wedding) callSheet(key, known string) *event.CallSheet {
	if !w.stated(FactSchedule) {
		return nil
	}
	p, roles, before := w.plan(), w.ParticipantsOf(key), w.marksOf(known)
	sheet := &event.CallSheet{Days: p.workDays(roles)}
	for _, s := range p.slots {
		if !s.concerns(roles) {
			continue
		}
		l := s.line
		l.Own = s.names(roles)
		if before != nil && !p.implied(s) {
			p.compare(&l, p.mark(s), before[s.markKey()])
		}
		delete(before, s.markKey())
		sheet.Lines = append(sheet.Lines, l)
	}
	if len(sheet.Days) > 0 {
		sheet.Call = sheet.Days[0].Start
	} else if at := slices.IndexFunc(p.slots, func(s *slot) bool { return s.timed && s.concerns(roles) }); at >= 0 && p.known {
		sheet.Call = p.text(earlier(p.slots[at].at, cmp.Or(p.ceremonyTime(), p.slots[at].at)))
	}
	sheet.Lines = append(sheet.Lines, w.removedLines(p, before)...)
	if own := w.sheetOf(key); own != nil {
		sheet.Days, sheet.Split = p.withDaysOff(sheet.Days, own.Days), own.Split
	}
	if p.delayed() {
		sheet.Late = p.delay.Minutes
	}
	return sheet
}

// ceremonyTime returns the wedding's start, or zero if it has no time of day.
func (p *plan) ceremonyTime() time.Time {
	if !p.hasTime() {
		return time.Time{}
	}
	return p.start.Time
}

// marksOf returns the items behind a person's value by the hash of their ID, or nil if they are unknown; see plan.digest.
func (w *Wedding) marksOf(value string) map[string]string {
	if !isSheet(value) || w.Sheets == nil {
		return nil
	}
	marks := map[string]string{}
	for part := range strings.SplitSeq(value, ".") {
		digest, ok := w.Sheets.Digests[part]
		if !ok && part != "" {
			return nil
		}
		for item := range strings.FieldsSeq(digest) {
			id, mark, _ := strings.Cut(item, ":")
			marks[id] = mark
		}
	}
	return marks
}

// compare sets how a line has changed.
func (p *plan) compare(l *event.SheetLine, mark, before string) {
	start, _, _ := strings.Cut(mark, ":")
	switch was, _, _ := strings.Cut(before, ":"); {
	case before == "" && (l.ID != Ceremony || l.Own):
		l.Change = event.LineAdded
	case was != start && was != "" && start != "":
		l.Change, l.Was = event.LineMoved, p.was(was)
	case before != mark:
		l.Change = event.LineEdited
	}
}

func (p *plan) was(start string) string {
	minutes, err := strconv.Atoi(start)
	if err != nil {
		return ""
	}
	return p.text(p.at(minutes))
}

// removedLines returns a line for each of some marks. An item whose title is no longer known gets none.
func (w *Wedding) removedLines(p *plan, marks map[string]string) (lines []event.SheetLine) {
	add := func(id, title string) {
		mark, ok := marks[hash(id)]
		removable := id != Ceremony || p.find(id) != nil && !p.find(id).forEverybody()
		if ok && removable {
			start, _, _ := strings.Cut(mark, ":")
			lines = append(lines, event.SheetLine{ID: id, Title: title, Start: p.was(start), Change: event.LineRemoved})
			delete(marks, hash(id))
		}
	}
	for _, s := range p.slots { // they now concern others
		add(s.id, s.Title)
	}
	if len(marks) == 0 {
		return lines
	}
	for _, name := range slices.Sorted(maps.Keys(w.Facts)) {
		if name != FactSchedule && !isPart(name) {
			continue
		}
		for _, c := range w.Facts[name].Claims {
			if item, ok := readItem(c.Value); ok && strings.HasPrefix(name, ItemPrefix) {
				add(name[len(ItemPrefix):], item.Title)
			} else if len(marks) > 0 {
				for _, e := range p.readList(c).entries {
					add(cmp.Or(e.id, slug(e.title)), e.title)
				}
			}
		}
	}
	return lines
}

// workDays returns the hours of the items that name a person.
func (p *plan) workDays(roles []*Participant) (days []event.WorkDay) {
	var first, last time.Time
	for _, s := range p.slots {
		if !s.timed || !p.known || !s.names(roles) {
			continue
		}
		day, previous := dayNumber(s.minutes), len(days)-1
		if previous < 0 || !s.continuesDay(days[previous].Day, last) {
			days, first = append(days, event.WorkDay{Day: day, Start: p.text(s.at), Place: s.Place}), s.at
		}
		if s.end().After(last) {
			last = s.end()
		}
		if last.After(first) {
			days[len(days)-1].End = p.text(last)
		}
	}
	return days
}

// continuesDay reports whether an item is on a work day, or in the following night and soon after that day's last item.
func (s *slot) continuesDay(day int, last time.Time) bool {
	if day == dayNumber(s.minutes) {
		return true
	}
	return day == dayNumber(s.minutes-nightEnds) && s.at.Sub(last) <= 6*time.Hour
}

// WorkDates returns the local dates on which a participant works at the wedding.
func (w *Wedding) WorkDates(p *Participant) (dates []string) {
	start, key := w.Start(), p.PersonKey()
	if start.IsZero() {
		return nil
	}
	if sheet := w.sheetOf(key); sheet == nil || !sheet.Apart {
		dates = append(dates, start.Format(time.DateOnly))
	}
	if w.itemized() {
		plan := w.plan()
		for _, day := range plan.workDays(w.ParticipantsOf(key)) {
			dates = append(dates, plan.date(day.Day))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(dates)))
}

// callTime returns a person's first call time after the given time, or else her last. It is zero if she has none.
func (w *Wedding) callTime(key string, after time.Time) (call time.Time) {
	sheet := w.callSheet(key, "")
	if sheet == nil {
		return call
	}
	call = moment(sheet.Call).Time
	for _, day := range sheet.Days {
		if !day.Off && !call.After(after) {
			call = moment(day.Start).Time
		}
	}
	if len(sheet.Days) == 0 && !call.After(after) {
		return time.Time{} // the ceremony may still be ahead
	}
	return call
}

// CallSheet returns a person's items, without changes, or nil if the wedding has no schedule.
func (w *Wedding) CallSheet(key string) *event.CallSheet { return w.Brief(key).Sheet("") }
