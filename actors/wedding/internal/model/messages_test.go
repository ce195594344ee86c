package model_test

import (
	"slices"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// This file imitates the router, actors/planning/reminders and the vendors.

// message is a delivery.
type message struct {
	id      string
	number  int // in the order of writing
	arrival int // in the order of arrival
	to      *inbox
	content event.Content
	begun   bool
	turn    *messaging.PendingMessage // for a person
	said    *tracking.SentValues      // by the last attempt
	event   values                    // the fields of the event that was routed

	says         values // the fields of its payload
	shows        values // for a person, the summary of the wedding
	version      uint64 // of its token
	truth        values // when it was written
	removal      bool
	onlyCalendar bool // it replaces an invitation, and asks nothing
}

// publish appends an event to the log, and returns its statement. to is the owner of the channel, or nil for the couple.
func (m *model) publish(ev event.Event, to *supplier) *facts.Statement {
	return m.publishAs("api", nil, ev, to)
}

func (m *model) publishAs(source string, author facts.Owner, ev event.Event, to *supplier) *facts.Statement {
	ev.Seq, ev.Channel, ev.Source, ev.OccurredAt, ev.AcceptedAt = uint64(len(m.events)+1), "couple:updates:7", source, m.now, m.now
	st := &facts.Statement{IDs: []string{"7"}, Source: source, Author: author}
	if to != nil {
		ev.Channel, st.ChannelOwner = to.channel, to.owner
	}
	st.Read(&ev, nil)
	m.events = append(m.events, published{ev, st, to})
	return st
}

type published struct {
	event.Event
	statement *facts.Statement // nil if it is only for subscribers
	to        *supplier
}

// route applies the events that have not been routed yet.
func (m *model) route() {
	for ; m.routed < len(m.events); m.routed++ {
		ev := m.events[m.routed]
		if ev.statement == nil {
			continue
		}
		var reached []*inbox
		if ev.to != nil {
			reached = slices.DeleteFunc(slices.Clone(ev.to.inboxes), func(in *inbox) bool { return !in.passes(ev.Type) })
		}
		m.command(len(reached) > 0, func() {
			rules := m.w.ChannelUpdates()
			mayRepeat := rules.MayRepeat(ev.statement)
			if !ev.statement.PassedOn {
				m.merge(ev.statement)
			}
			if rules.Routed(ev.statement) {
				m.replan()
			}
			st := m.w.Interpret(ev.statement)
			for _, in := range reached {
				verdict := messaging.Verdict{Content: st.Content("7")}
				switch to := []tracking.Address{in.Address}; {
				case mayRepeat && rules.SkipRepeat(to, in.personal(), st, verdict.Content):
					verdict.Skip = event.ReasonUnaffected
				case in.personal():
					verdict = m.w.Route(m, to, ev.to.owner, st, m.now)
				default:
					r := m.w.Track(in.Address, st)
					r.Owner = ev.to.owner
					r.Routed(verdict.Content)
				}
				if verdict.Skip == "" {
					m.enqueue(deliveryID(m.routed), in, verdict.Content, read(ev.Type, ev.Payload))
				} else if m.w.Recipients.Peek(in.Address).AwaitsEvent(ev.Seq) {
					m.fail("rule 2: event %d is skipped for %s, but stays pending", ev.Seq, in.Name)
				}
			}
		})
	}
}

// deliveryID returns the ID of the deliveries of an event, by its index.
func deliveryID(at int) string { return "event " + strconv.Itoa(at+1) }

// enqueue returns nil for an ID that the log has seen.
func (m *model) enqueue(id string, to *inbox, c event.Content, says values) *message {
	if id += " to " + to.Name; m.enqueued[id] {
		return nil
	}
	msg := &message{id: id, number: m.serial(), to: to, content: c, event: says, says: says, truth: m.truthOf(to.supplier)}
	m.enqueued[id], m.queue, m.history = true, append(m.queue, msg), append(m.history, msg)
	m.log("    %s is about %v", id, says)
	if to.personal() {
		msg.turn = &messaging.PendingMessage{}
	} else {
		m.written(msg)
	}
	return msg
}

// read gives a message to a person the text of its attempt. Without a letter, that is the event itself.
func (m *model) read(msg *message, l *messaging.MessageContent) {
	msg.number, msg.truth = m.serial(), m.truthOf(msg.to.supplier)
	msg.says, msg.shows, msg.said, msg.removal = msg.event, msg.event, nil, false
	if l == nil {
		return
	}
	l.By = uint64(msg.number) << 32
	msg.said, msg.removal = &l.SentValues, l.Removal
	msg.onlyCalendar = l.Summary.Occasion == event.CalendarOnly
	msg.says, msg.shows, msg.version = nothing, summarized(l.Summary), l.Summary.Version
	for _, f := range l.Facts {
		if at := slices.Index(factNames[:], f.Name); at >= 0 {
			msg.says[at] = msg.shows[at]
		}
	}
	for f, text := range msg.shows {
		if l.Summary.Occasion == event.Introduction && text == "" { // it has all values, so she knows that this one is gone
			msg.says[f] = ""
		}
	}
	m.log("    %s says %s %v", msg.id, l.Kind, msg.says)
	if !l.Removal {
		m.checkLetter(msg, l)
	}
}

// correct repeats the correction's event if the mappings route it to the recipient, and else announces its values.
func (m *model) correct(cause *message, c *tracking.Correction) {
	to, source := cause.to, published{}
	if c.Stamp.Seq != 0 { // otherwise the value has only followed another, as a room does its place
		source = m.events[c.Stamp.Seq-1]
	}
	announcements, contents := c.Announcements()
	if source.to == to.supplier && to.passes(source.Type) {
		content, _ := c.Update(&source.Event, source.statement)
		announcements, contents = []facts.Announcement{{Type: source.Type, Payload: source.Payload}}, []event.Content{content}
	}
	for i, a := range announcements {
		if id := "correction " + event.AddressedID(strconv.Itoa(i), c.Key(cause.id)+c.Stamp.Time().String())[4:10]; to.passes(a.Type) {
			contents[i].Correction = id
			m.enqueue(id, to, contents[i], read(a.Type, a.Payload))
		}
	}
}

// due returns when the dispatcher visits the wedding, or the zero time.
func (m *model) due() time.Time {
	if due := m.w.Entry().Due; due != 0 {
		return time.Unix(due, 0)
	}
	return time.Time{}
}

// visit sends the wedding's notices if it is due. An interrupted visit sends only some, and does not report them.
func (m *model) visit(interrupted bool) {
	if due := m.due(); due.IsZero() || due.After(m.now) {
		return
	}
	defer m.route()
	m.wake(0)
	for round := 0; len(m.w.Notices) > 0; round++ {
		if round > 10 {
			m.fail("rule 2: the wedding never runs out of notices")
		}
		for _, n := range m.w.Notices {
			if !interrupted || m.chance(50) {
				m.send(n)
			}
		}
		if interrupted {
			return
		}
		m.wake(m.w.Notified)
	}
}

func (m *model) send(n messaging.Notice) {
	id, to := n.Kind+" "+strconv.FormatUint(n.Number, 10), m.inboxes[n.To]
	if n.Kind != messaging.NoticeReminder && n.Kind != messaging.NoticeUpdate || m.enqueued[id+" to "+to.Name] {
		return
	}
	switch u := m.w.Messenger().Message(n, m.now); {
	case len(u.Roles) == 0, !to.personal() && !to.passes(u.Type):
		m.report(&message{id: id, to: to, content: u.Content}, messaging.StepFailed, event.Skipped)
	case n.Kind == messaging.NoticeReminder:
		m.enqueue(id, to, u.Content, nothing).turn.Reminder = n.At
	case to.personal():
		m.enqueue(id, to, u.Content, nothing)
	case n.Update.Removed != nil:
		m.dismissed(m.enqueue(id+" (removal)", to, u.Content, nothing), n.At)
	default:
		m.updated(to, read(u.Type, u.Payload))
		m.enqueue(id, to, u.Content, read(u.Type, u.Payload))
	}
}

// The ends of an attempt.
const (
	arrives  = iota
	repeats  // it arrives, and is sent again
	timesOut // it arrives, but the response is lost
	hangs
	refused
	dies
)

// attempt tries to deliver a message.
func (m *model) attempt(msg *message, fate int) {
	if !slices.Contains(m.queue, msg) {
		return
	}
	inFlight := func(other *message) bool { return other.to == msg.to && other.begun && other != msg }
	if at := slices.IndexFunc(m.queue, inFlight); at >= 0 && msg.to.personal() { // an address has one attempt at a time
		m.attempt(m.queue[at], arrives)
	}
	if msg.to.Unreachable != "" {
		fate = dies
	}
	if fate == hangs || fate == refused || fate == timesOut {
		m.snapshot()
	}
	finish := func() { m.queue = slices.DeleteFunc(m.queue, func(other *message) bool { return other == msg }) }
	if !msg.begun && m.report(msg, messaging.StepBegin, "") {
		m.log("%s is superseded", msg.id)
		finish()
		return
	}
	m.log("%s %s", msg.id, [...]string{"arrives", "arrives, and will again", "arrives without a response", "hangs", "is refused", "is dead-lettered"}[fate])
	switch msg.begun = fate == hangs; fate {
	case arrives, repeats:
		m.received(msg)
		m.report(msg, messaging.StepDelivered, "")
	case timesOut:
		msg.to.timedOut = true
		m.received(msg)
	case refused:
		m.report(msg, messaging.StepRefused, "")
	case dies:
		m.lost(msg)
		m.report(msg, messaging.StepRefused, "")
		m.report(msg, messaging.StepFailed, event.Dead)
	}
	if fate == arrives || fate == dies {
		finish()
	}
}

// flush delivers the messages that are waiting, in order.
func (m *model) flush() {
	for _, msg := range slices.Clone(m.queue) {
		m.attempt(msg, arrives)
	}
}

// wait lets time pass, and visits the wedding whenever it is due.
func (m *model) wait(d time.Duration) {
	until := m.now.Add(d)
	for range 50 {
		due := m.due()
		if due.IsZero() || due.After(until) {
			m.now = until
			return
		}
		if due.After(m.now) {
			m.now = due
		}
		m.visit(false)
	}
	m.fail("rule 2: the wedding is always due")
}
