package model_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// step takes one random step. Each seed prefers a few kinds, because some faults need several steps of one kind.
func (m *model) step() {
	m.now = m.now.Add(pick(m, time.Millisecond, 300*time.Millisecond, 3*time.Second))
	s, n := pick(m, m.suppliers...), m.rand.IntN(100)
	if m.chance(50) {
		n = pick(m, m.favorites...)
	}
	switch {
	case m.chance(m.planning):
		m.changeItems()
	case n < 24:
		m.change(s)
	case n < 44:
		m.flush()
	case n < 54 && len(m.queue) > 0:
		msg := pick(m, m.queue...)
		msg.to.troubled = true
		m.attempt(msg, pick(m, arrives, arrives, repeats, timesOut, hangs, refused, dies))
	case n < 57 && len(m.delayed) > 0:
		m.arriveLate()
	case n < 60:
		m.log("time passes")
		m.wait(pick(m, 3*time.Second, 3*time.Second, 4*24*time.Hour))
	case n < 63:
		m.interrupted = true
		m.visit(true)
		m.crash()
	case !s.active && n < 95, n < 64:
		m.join(s)
	case !s.active:
		m.write(s, answers.RemarkReply)
	case n < 68:
		m.leave(s)
	case n < 73 && len(s.inboxes) > 0 && s.inboxes[0].personal():
		m.changeAddress(s)
	case n < 77:
		m.plan(s)
	case n < 83:
		m.write(s, pick(m, answers.RemarkReply, answers.RemarkReply, answers.RemarkMaybe, answers.RemarkMaybe, answers.RemarkAutomatic))
	default:
		m.respond(s)
	}
	if m.chance(75) {
		m.visit(false)
	}
}

var zone = time.FixedZone("", 2*60*60)

// invent changes the true values, and returns an event that says so. A nil value clears its fact.
func (m *model) invent() (eventType string, stated map[int]any) {
	n, t := m.rand.IntN(100), &m.truth
	switch {
	case n < 20, t[start] == "" && n < 50, t[status] != "" && n < 60:
		t[status] = ""
		return event.TypeWeddingDateChanged, map[int]any{start: m.state(time.Date(2027, 6, pick(m, 12, 19, 26), pick(m, 13, 15), 0, 0, 0, zone))}
	case n < 30:
		day := m.start.Day()
		if t[status] == "" {
			day = pick(m, day, day, 12, 19)
		}
		return event.TypeTimelineUpdated, map[int]any{start: m.state(time.Date(2027, 6, day, pick(m, 13, 14, 15), 0, 0, 0, zone))}
	case n < 42:
		m.end = time.Date(2027, 6, m.start.Day(), pick(m, 21, 23), 0, 0, 0, zone)
		if t[end] = m.end.Format(time.RFC3339); m.chance(15) {
			m.end, t[end] = time.Time{}, ""
		}
		return event.TypeTimelineUpdated, map[int]any{end: t[end]}
	case n < 50:
		t[start], t[end] = "", ""
		return event.TypeWeddingDateChanged, map[int]any{start: ""}
	case n < 55 && t[place] != "":
		t[room], m.laterRoom = pick(m, "Loft", "Terrace"), true
		return event.TypeTimelineUpdated, map[int]any{room: t[room]}
	case n < 72:
		t[place] = pick(m, slices.DeleteFunc([]string{"Old Mill", "Orangery", "Boathouse", ""}, func(name string) bool { return name == t[place] })...)
		if t[room] = pick(m, "Loft", "Cellar", ""); t[room] == "" || t[place] == "" {
			t[room] = ""
			return event.TypeTimelineUpdated, map[int]any{place: t[place]}
		}
		return event.TypeTimelineUpdated, map[int]any{place: t[place], room: t[room]}
	case n < 94:
		t[guests] = pick(m, "118", "120", "95", "")
		return event.TypeGuestCountChanged, map[int]any{guests: t[guests]}
	}
	t[status] = facts.Cancelled
	return event.TypeWeddingCancelled, map[int]any{status: t[status]}
}

// state moves the start to a time that somebody states, and returns that time. The planned start leaves a delay as it is.
func (m *model) state(to time.Time) string {
	planned := m.start.Add(-time.Duration(m.shift(ceremony)) * time.Minute)
	if m.truth[start] == "" || !to.Equal(planned) {
		m.move(to)
	}
	return to.Format(time.RFC3339)
}

// move sets the start. The end keeps its distance on another day, and its time on the same day.
func (m *model) move(to time.Time) {
	if !m.end.IsZero() {
		if to.Day() != m.start.Day() || !m.end.After(to) {
			m.end = to.Add(m.end.Sub(m.start))
		}
		m.truth[end] = m.end.Format(time.RFC3339)
	}
	m.start, m.truth[start] = to, to.Format(time.RFC3339)
}

// change changes a fact with a patch, which is published on all channels, or with an event on one channel.
func (m *model) change(s *supplier) {
	eventType, stated := m.invent()
	changes, payload, cleared := facts.Changes{}, map[string]any{"coupleId": "7"}, []string{}
	for f := range m.truth {
		value, ok := stated[f]
		if ok {
			m.stated[f] = m.truth[f]
		}
		if ok && f == guests && value != "" {
			value = json.Number(m.truth[f])
		}
		switch {
		case !ok:
		case value == "":
			changes[factNames[f]], cleared = json.RawMessage("null"), append(cleared, fields[f])
		default:
			if changes[factNames[f]] = must(json.Marshal(value)); f != status {
				payload[fields[f]] = value
			}
		}
	}
	// After a room was chosen later, an event cannot show whether it belongs to the old venue or the new one.
	_, relocated := stated[place]
	ambiguous := relocated && m.laterRoom
	if m.laterRoom = m.laterRoom && !relocated; ambiguous || m.chance(50) {
		if eventType == event.TypeWeddingDateChanged {
			changes[facts.Status] = json.RawMessage(`"planned"`)
		}
		m.patch(changes)
		return
	}
	if len(cleared) > 0 {
		payload["cleared"] = cleared
	}
	ev, channel := event.Event{Type: eventType, Payload: must(json.Marshal(payload))}, "the couple"
	if m.chance(50) || !s.active && s.left {
		s = nil
	} else {
		s.active, channel = true, s.name // the event implies a participant
	}
	m.log("%s %s on the channel of %s", ev.Type, ev.Payload, channel)
	m.publish(ev, s)
	m.route()
}

func (m *model) patch(changes facts.Changes) {
	m.log("the planner patches %s", changes)
	var statements []*facts.Statement
	for _, a := range must(m.w.Editor().Announce(changes)) {
		ev := event.Event{Type: a.Type, Payload: a.Payload, Undated: a.Undated, Intent: &event.Intent{Wedding: "7", Repeats: a.Repeats, Items: a.Items, Derived: a.Derived}}
		statements = append(statements, m.publish(ev, nil))
		for _, s := range m.suppliers {
			if s.active {
				statements = append(statements, m.publish(ev, s))
			}
		}
		m.now = m.now.Add(time.Microsecond)
	}
	m.command(false, func() {
		for _, s := range statements {
			m.w.ChannelUpdates().AwaitRouting(s.Channel, s.Stamp.Seq)
		}
		m.merge(statements...)
	})
	if m.chance(30) { // the dispatcher is faster than the router
		m.visit(false)
	}
	m.route()
}

func (m *model) join(s *supplier) {
	notify := pick(m, nil, new(true), new(true), new(false))
	s.active, s.notify = true, cmp.Or(notify, s.notify)
	m.log("%s joins; kept up to date: %v", s.name, m.kept(s))
	m.command(true, func() {
		if invalid := m.w.Staffing().Set(team.Participant{ID: s.name, Owner: s.owner, Channels: []string{s.channel}, Notify: notify}, m.now); invalid != nil {
			panic(invalid)
		}
	})
}

func (m *model) leave(s *supplier) {
	m.removedAt = len(m.events)
	m.log("%s is removed", s.name)
	s.active, s.left = false, true
	for _, in := range s.inboxes {
		in.troubled = true // if they return before the removal is sent, they are still introduced again
		in.farewell = m.kept(s) && m.truth[status] == "" && in.Unreachable == "" && in.informed()
	}
	m.command(false, func() {
		roster := m.w.Participants.Roster()
		m.w.Staffing().Remove(s.name, m.now)
		m.w.Messenger().TellRemoved(m.w.Bind(m), roster, nil, m.now)
	})
}

// changeAddress makes a supplier's first address bounce, or replaces it.
func (m *model) changeAddress(s *supplier) {
	in := s.inboxes[0]
	if in.Unreachable == "" && m.chance(40) {
		m.log("%s bounces", in.Name)
		in.Unreachable = event.ReasonBounced
		m.reconsider()
		return
	}
	wrong, contact := in.Address, s.name+strconv.Itoa(m.serial())+"@example.org"
	if in.To != "" { // otherwise the address is in the integration's settings, and waiting messages go to the new one
		in = &inbox{Method: in.Method, supplier: s, blocks: in.blocks}
		in.To, in.Name = contact, contact
		s.inboxes[0], m.inboxes[in.Address] = in, in
	}
	waiting := slices.ContainsFunc(m.queue, func(msg *message) bool { return msg.to == in })
	in.Contact, in.Unreachable, in.knowledge = contact, "", knowledge{troubled: in.troubled || waiting}
	switch m.rand.IntN(3) {
	case 0:
		m.log("%s changes the address to %s", s.name, contact)
		m.reconsider()
	case 1:
		m.log("the address of %s is corrected to %s in another wedding", s.name, contact)
		m.command(false, func() { m.w.Reminder().Follow(s.owner, wrong, in.Method, m.now) })
		m.visit(false) // otherwise a later event could make the update look like a duplicate
		m.reconsider()
	default:
		m.log("the planner corrects the address of %s to %s", s.name, contact)
		in.troubled = true
		correction := messaging.AddressChange{Wrong: wrong, Right: in.Address, New: true}
		m.command(false, func() { check(m.w.Reminder().Readdress(s.name, correction, m.now)) })
	}
}

// plan does what a planner does on a supplier's row.
func (m *model) plan(s *supplier) {
	switch m.rand.IntN(3) {
	case 0:
		m.log("the planner reads the remarks of %s", s.name)
		for i := range s.notes {
			s.notes[i].read = true
		}
		m.command(true, func() { m.w.RemarkLog().MarkRead(s.key, m.w.Remarked, m.now) })
	case 1:
		id := s.name
		for _, in := range s.inboxes {
			if in.troubled = true; !in.personal() && m.chance(50) {
				id = in.Integration
			}
		}
		m.log("the planner asks %s again", id)
		m.command(false, func() {
			if err := m.w.Reminder().AskAgain(m.w.Bind(m), id, m.now); !errors.Is(err, messaging.ErrUnreachable) {
				check(err)
			}
		})
	default:
		m.command(true, func() {
			if m.w.Book().WithdrawDecline(s.key) {
				m.log("the planner withdraws the decline of %s", s.name)
				s.did(deed{kind: reopened, at: m.now, arrived: m.now})
			}
		})
	}
}

// tick moves on to a later second, because vendors report no fractions.
func (m *model) tick() time.Time {
	m.now = m.now.Truncate(time.Second).Add(time.Second)
	return m.now
}

// sendOff lets something reach the wedding now or, if it may be late, in a later step.
func (m *model) sendOff(mayBeLate bool, arrive func()) {
	if mayBeLate && m.chance(30) {
		m.log("    it is delayed")
		m.delayed = append(m.delayed, arrive)
	} else {
		arrive()
	}
}

func (m *model) arriveLate() {
	m.tick()
	at := m.rand.IntN(len(m.delayed))
	m.delayed[at]()
	m.delayed = slices.Delete(m.delayed, at, at+1)
}

// write sends words from a supplier who has had a message. It is seldom a flood.
func (m *model) write(s *supplier, kind string) {
	if len(s.read) == 0 {
		return
	}
	at, count := m.tick(), 1
	if kind == answers.RemarkReply && m.chance(4) {
		count = 23
	}
	m.log("%s writes %d of kind %s", s.name, count, kind)
	m.sendOff(true, func() {
		m.log("    the %s of %s from %s arrives", kind, s.name, at.Format(time.TimeOnly))
		for range count {
			text := "text " + strconv.Itoa(m.serial())
			m.command(kind != answers.RemarkAutomatic, func() {
				check(m.w.Book().AddRemark(answers.Remark{ID: text, Person: s.key, Kind: kind, Text: text, At: at}))
			})
			s.notes = append(s.notes, note{text: text, reply: kind != answers.RemarkAutomatic})
		}
		if kind == answers.RemarkMaybe {
			s.did(deed{kind: maybe, at: at, arrived: m.now})
		}
	})
}

// respond answers on the page, which shows the current values, by phone, or in any message that has arrived.
func (m *model) respond(s *supplier) {
	d := deed{kind: pick(m, yes, yes, no), at: m.tick(), about: m.truthOf(s), version: m.w.Version}
	a := answers.Answer{Declined: d.kind == no, Via: pick(m, "link", "link", "whatsapp", "whatsapp", answers.ViaCalendar, answers.ViaPhone), At: d.at}
	var button *inbox
	switch {
	case len(s.read) == 0:
		a.Via = answers.ViaPhone
	case a.Via == "link":
		if a.Withdraws = d.kind == yes && s.declines() && m.chance(40); m.chance(40) {
			a.Comment = "comment " + strconv.Itoa(m.serial())
		}
	case a.Via != answers.ViaPhone:
		msg := pick(m, s.read[len(s.read)-1], pick(m, s.read...))
		if d.about, d.version = msg.truth, msg.version; a.Via == "whatsapp" && slices.Contains(s.inboxes, msg.to) {
			button = msg.to
		}
	}
	d.withdraws = a.Withdraws || a.Via == answers.ViaPhone || a.Via == answers.ViaCalendar
	what := fmt.Sprintf("%s says %s to version %d by %s", s.name, d.kind, d.version, a.Via)
	m.log("%s; withdraws: %v, comment: %q", what, d.withdraws, a.Comment)
	m.sendOff(a.Via == "whatsapp" || a.Via == answers.ViaCalendar, func() {
		fresh := m.now.Equal(d.at) && d.version == m.w.Version
		expected := fresh && d.kind == yes && (d.withdraws || !slices.ContainsFunc(s.deeds, func(d deed) bool { return d.kind == no }))
		err := m.answer(s, d.version, a, button)
		if m.log("    %s at %s: error %v", what, d.at.Format(time.TimeOnly), err); errors.Is(err, facts.ErrNotFound) && !s.active {
			return
		}
		d.arrived = m.now
		if s.did(d); a.Comment != "" {
			s.notes = append(s.notes, note{text: a.Comment})
		}
		if expected && m.w.Book().Question(s.key, m.now).Answer == nil {
			m.fail("rule 1: the yes of %s to the current values does not count", s.name)
		}
	})
}
