package model_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// This file has the oracle's own run sheet, and the steps that change it. Times are minutes of the wedding day.

const ceremony = facts.Ceremony

// item is the truth about an item. Its title is its ID.
type item struct {
	fixed  int // 0 if it follows another item
	after  string
	offset int
	who    []string
	listed bool // only lists have it, so a list can remove it
}

// runSheet is the truth about the schedule.
type runSheet struct {
	items    map[string]*item
	edited   bool // an item has been edited, or the day has run late
	reopened bool // the ceremony has been given back to everybody, so that its people concern everybody

	lateStart time.Time      // the start that the last delay gave the wedding; zero if the day has never run late
	shifts    map[string]int // by item, how much later the delay has made it than the item that it follows
}

func clock(minutes int) string { return fmt.Sprintf("%02d:%02d", minutes/60, minutes%60) }

func (m *model) shift(id string) int {
	if !m.lateStart.Equal(m.start) {
		return 0
	}
	return m.shifts[id]
}

// timeOf returns when an item starts, how late that is, and the item that it follows in the end.
func (m *model) timeOf(id string) (at, late int, root string) {
	it := m.items[id]
	switch {
	case id == ceremony:
		return m.start.Hour()*60 + m.start.Minute(), m.shift(id), id
	case it.fixed != 0:
		return it.fixed, 0, id
	}
	at, late, root = m.timeOf(it.after)
	return at + it.offset + m.shift(id), late + m.shift(id), root
}

func (m *model) ids() []string { return slices.Sorted(maps.Keys(m.items)) }

// lineText describes an item. The wedding's start has the time of the ceremony, so that counts only if it names the reader.
func lineText(id, at string, own bool) string {
	if id = strings.ToLower(id); id == ceremony {
		at = ""
	}
	if own {
		return id + "@" + at + "*"
	} else if id == ceremony {
		return ""
	}
	return id + "@" + at
}

func joined(lines []string) string {
	slices.Sort(lines)
	return strings.TrimSpace(strings.Join(lines, " "))
}

// scheduleOf describes the items that concern a supplier, or all items if s is nil.
func (m *model) scheduleOf(s *supplier) string {
	var lines []string
	for id, it := range m.items {
		if own := s != nil && s.active && slices.Contains(it.who, s.name); own || s == nil || len(it.who) == 0 {
			at, _, _ := m.timeOf(id)
			lines = append(lines, lineText(id, clock(at), own))
		}
	}
	return joined(lines)
}

// apart reports whether a supplier has items of her own, and the ceremony does not concern her.
func (m *model) apart(s *supplier) bool {
	c := m.items[ceremony]
	return m.truth[start] != "" && c != nil && len(c.who) > 0 && !slices.Contains(c.who, s.name) && strings.Contains(m.scheduleOf(s), "*")
}

// truthOf returns the true values with a supplier's schedule, or with the whole schedule if s is nil.
func (m *model) truthOf(s *supplier) values {
	v := m.truth
	v[schedule] = m.scheduleOf(s)
	return v
}

// reader returns the supplier whose items an inbox gets, or nil if it gets all of them.
func (in *inbox) reader() *supplier {
	if in.personal() {
		return in.supplier
	}
	return nil
}

// matcher returns a function that reports whether a value is as good as the true one for a supplier, who may be nil.
func (m *model) matcher(s *supplier, f int) func(string) bool {
	want := m.truthOf(s)[f]
	if f == start && s != nil && m.apart(s) {
		return func(value string) bool { return strings.HasPrefix(value, day(m.truth)) }
	}
	return func(value string) bool { return value == want }
}

// sheetText returns the items that a person reads in a message.
func sheetText(sheet *event.CallSheet) string {
	if sheet == nil || !sheet.Listed {
		return unsaid
	}
	var lines []string
	for _, l := range sheet.Lines {
		if _, at, dated := strings.Cut(l.Start, "T"); dated {
			l.Start = at[:5]
		}
		if l.Change != event.LineRemoved {
			lines = append(lines, lineText(l.Title, l.Start, l.Own))
		}
	}
	return joined(lines)
}

// listEntry is an entry of a published list.
type listEntry struct {
	Title string `json:"title"`
	Time  string `json:"time"`
}

// changeItems changes the run sheet, and checks that the change leaves alone those whom it does not concern.
func (m *model) changeItems() {
	settled := m.chance(40)
	if settled {
		m.settle()
	}
	type state struct {
		values
		apart, confirmed, informed bool
	}
	stateOf := func(s *supplier, rows []messaging.Row) state {
		now := state{m.truthOf(s), m.apart(s), rowOf(rows, s.name).State == tracking.StateConfirmed, settled && m.informed(s)}
		if now.apart {
			now.values[start] = day(m.truth)
		}
		return now
	}
	before, rows, sent := map[*supplier]state{}, m.w.Rows(m), len(m.history)
	for _, s := range m.suppliers {
		state := stateOf(s, rows)
		// From the first item on, she must also confirm the entries of a list that never reached her.
		state.confirmed = state.confirmed && (m.edited || state.values[schedule] == "")
		// Without a start, the items that follow the ceremony have only a list's times, which an edit of the ceremony ends.
		state.confirmed = state.confirmed && m.truth[start] != ""
		before[s] = state
	}
	wasNamed := m.namesCeremony()
	pick(m, m.editItem, m.editItem, m.editItem, m.editItem, m.nameCeremony, m.moveCeremony, m.publishList, m.runLate, m.runLate)()
	rows = m.w.Rows(m)
	unaffected := slices.DeleteFunc(slices.Clone(m.suppliers), func(s *supplier) bool {
		now := stateOf(s, rows)
		return !s.active || !m.edited || now.values != before[s].values || now.apart != before[s].apart
	})
	if settled {
		m.settle()
		rows = m.w.Rows(m)
	}
	m.reopened = m.reopened || wasNamed && !m.namesCeremony()
	if m.reopened && wasNamed != m.namesCeremony() {
		return
	}
	for _, s := range unaffected {
		if before[s].confirmed && !stateOf(s, rows).confirmed {
			m.fail("rule 4: the change does not concern %s, who is no longer confirmed", s.name)
		}
		for _, msg := range m.history[sent:] {
			exempt := strings.HasPrefix(msg.id, messaging.NoticeReminder) || msg.onlyCalendar // hours change with the ceremony's people
			if before[s].informed && msg.to.reader() == s && !exempt {
				m.fail("rule 4: the change does not concern %s, who gets %s", s.name, msg.id)
			}
		}
	}
}

// informed reports whether each of a supplier's addresses has every value that concerns her, and no reason for a repeat.
func (m *model) informed(s *supplier) bool {
	for _, in := range s.inboxes {
		for f := range m.truth {
			if in.personal() && (in.troubled || m.truth[start] == "" || !in.knows(f, m.matcher(s, f))) {
				return false
			}
		}
	}
	return true
}

func (m *model) somePeople() (names []string) {
	for _, s := range m.suppliers {
		if s.active && m.chance(45) {
			names = append(names, s.name)
		}
	}
	return names
}

func (m *model) edit(id string, it *item) {
	var edit *runsheet.Item
	if it != nil {
		edit = &runsheet.Item{Title: id, Participants: it.who, After: it.after, Offset: it.offset}
		if it.fixed != 0 {
			edit.Time, edit.After, edit.Offset = clock(it.fixed), "", 0
		}
	}
	changes := must(m.w.Schedule().EditItems(map[string]*runsheet.Item{id: edit}, nil))
	if len(changes) == 0 {
		return
	}
	if delete(m.items, id); it != nil {
		m.items[id] = &item{fixed: it.fixed, after: edit.After, offset: edit.Offset, who: it.who}
	}
	m.edited = true
	if id == ceremony {
		m.relist()
	}
	m.patch(changes)
}

// editItem adds, moves, reassigns or removes an item. An item follows only those before it, so there are no cycles.
func (m *model) editItem() {
	all := []string{ceremony, "setup", "photos", "dinner"}
	n := 1 + m.rand.IntN(len(all)-1)
	id, old := all[n], m.items[all[n]]
	it := &item{after: pick(m, all[:n]...), offset: pick(m, -60, 30, 90), who: m.somePeople()}
	if it.after != ceremony && m.items[it.after] == nil || m.chance(35) {
		it.fixed = pick(m, 9, 11, 17) * 60
	}
	switch followed := slices.ContainsFunc(m.ids(), func(other string) bool { return m.items[other].fixed == 0 && m.items[other].after == id }); {
	case old == nil:
	case m.chance(25) && !followed:
		it = nil
	case m.chance(50):
		it.who = old.who
	default:
		it.fixed, it.after, it.offset = old.fixed, old.after, old.offset
	}
	m.edit(id, it)
}

// relist notes that the systems' list may now have the same items in another form.
func (m *model) relist() {
	for _, in := range m.inboxes {
		in.listed = nil
	}
}

func (m *model) nameCeremony() { m.edit(ceremony, &item{who: m.somePeople()}) }

func (m *model) namesCeremony() bool {
	return m.items[ceremony] != nil && len(m.items[ceremony].who) > 0
}

func (m *model) moveCeremony() {
	if m.truth[start] != "" {
		stated := m.state(time.Date(2027, 6, m.start.Day(), pick(m, 13, 14, 15), 0, 0, 0, zone))
		m.stated[start] = m.truth[start]
		m.patch(facts.Changes{facts.Start: must(json.Marshal(stated))})
	}
}

// publishList publishes the whole schedule as a list, in which one item may be missing, moved or new. An item follows another
// for as long as the list has them the same distance apart.
func (m *model) publishList() {
	if m.truth[start] == "" {
		return
	}
	if m.items[ceremony] == nil {
		m.items[ceremony] = &item{}
	}
	times := map[string]int{}
	for id := range m.items {
		times[id], _, _ = m.timeOf(id)
	}
	switch id := pick(m, m.ids()...); {
	case id == ceremony:
		id = "toast" + strconv.Itoa(m.serial())
		m.items[id], times[id] = &item{listed: true}, 18*60
	case m.items[id].listed && m.chance(30):
		delete(m.items, id)
		delete(times, id)
	case m.chance(70):
		times[id] += 15
	}
	var entries []listEntry
	for _, id := range m.ids() {
		it := m.items[id]
		if anchor, ok := times[it.after]; ok && anchor+it.offset+m.shift(id) == times[id] || id == ceremony {
			it.fixed = 0
		} else {
			it.fixed = times[id]
		}
		entries = append(entries, listEntry{id, clock(times[id])})
	}
	m.relist()
	list := must(json.Marshal(entries))
	if m.chance(60) && string(list) != m.w.Snapshot().List() {
		m.patch(facts.Changes{facts.Schedule: list})
		return
	}
	m.log("%s on the channel of the couple", list)
	m.publish(event.Event{Type: event.TypeTimelineUpdated, Payload: fmt.Appendf(nil, `{"coupleId":"7","schedule":%s}`, list)}, nil)
	m.route()
}

// runLate delays the day from the ceremony on, adjusts that delay, or undoes it.
func (m *model) runLate() {
	if m.truth[start] == "" {
		return
	}
	minutes, late := pick(m, 0, 20, 20, 45), map[string]int{}
	from, ceremonyLate, _ := m.timeOf(ceremony)
	for id := range m.items {
		at, already, root := m.timeOf(id)
		if began, _, _ := m.timeOf(root); at < from {
			late[id] = already
		} else if root == ceremony || began < from {
			late[id] = minutes
		}
	}
	changes := must(m.w.Schedule().RunLate(runsheet.Delay{Minutes: minutes, From: ceremony}, m.now))
	if len(changes) == 0 {
		return
	}
	late[ceremony], m.shifts, m.edited = minutes, map[string]int{ceremony: minutes}, true
	for id, it := range m.items {
		if it.fixed == 0 && id != ceremony {
			m.shifts[id] = late[id] - late[it.after]
		}
	}
	m.move(m.start.Add(time.Duration(minutes-ceremonyLate) * time.Minute))
	m.lateStart = m.start
	m.patch(changes)
}
