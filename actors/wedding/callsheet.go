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

// CallSheet returns a person's items, without changes, or nil if the wedding has no schedule.
func (w *Wedding) CallSheet(key string) *event.CallSheet { return w.Brief(key).Sheet("") }
