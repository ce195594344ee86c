package model_test

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// This file imitates actors/keeper: the Keeper's commands, the directory and the policy.

func (m *model) Passes(_ *wedding.Wedding, p *team.Participant, to tracking.Address, a facts.Announcement) bool {
	return p.Owner != nil && slices.ContainsFunc(m.supplierOf(p.PersonKey()).inboxes, func(in *inbox) bool {
		return (to == tracking.Address{} || to == in.Address) && in.passes(a.Type)
	})
}

func (m *model) Methods(_ *wedding.Wedding, p *team.Participant) (all []tracking.Method) {
	for _, in := range m.supplierOf(p.PersonKey()).inboxes {
		all = append(all, in.Method)
	}
	return all
}

func (m *model) Describe(a tracking.Address) (tracking.Method, bool) {
	return m.inboxes[a].Method, true
}

func (m *model) DescribeFor(_ string, a tracking.Address) (tracking.Method, bool) {
	return m.Describe(a)
}

// command runs a command that is stored before it returns. If replans is set, it may change who is asked what.
func (m *model) command(replans bool, run func()) {
	version, participants := m.w.Version, len(m.w.Participants.Active())
	if run(); replans || m.w.Version != version || len(m.w.Participants.Active()) != participants {
		m.replan()
	}
	m.saved = nil
	if m.w.ChannelUpdates().HasNews(m.now) {
		m.snapshot() // the change is stored before it is passed on
		m.updateChannels()
	}
}

// updateChannels publishes the updates that are due. Only those that pass on a change are routed.
func (m *model) updateChannels() {
	for _, u := range m.w.ChannelUpdates().Due(m.now) {
		ev := event.Event{Seq: uint64(len(m.events) + 1), Channel: u.Channel, Type: u.Type, Payload: u.Payload, Undated: u.Undated}
		own := published{Event: ev}
		if u.Cause.Seq != 0 {
			own.Source, own.OccurredAt, own.AcceptedAt = "api", u.Cause.Time(), time.UnixMicro(u.Cause.Accepted)
			own.Intent = &event.Intent{Cause: &event.Cause{}, Wedding: "7", Repeats: u.Repeats, Derived: u.Derived}
			cause := m.events[u.Cause.Seq-1].statement
			own.statement = &facts.Statement{IDs: []string{"7"}, Source: cause.Source, Author: cause.Author}
			if at := slices.IndexFunc(m.suppliers, func(s *supplier) bool { return s.channel == u.Channel }); at >= 0 {
				own.to, own.statement.ChannelOwner = m.suppliers[at], m.suppliers[at].owner
			}
			own.statement.Read(&own.Event, nil)
			m.w.ChannelUpdates().AwaitRouting(u.Channel, ev.Seq)
			m.log("    event %d passes on %s %s to %s", ev.Seq, u.Type, u.Payload, u.Channel)
		}
		m.events = append(m.events, own)
		m.w.ChannelUpdates().Published(u, ev.Seq)
	}
}

func (m *model) replan() {
	if (m.reminders.Enabled || m.w.Filter().KeepsUpToDate()) && len(m.w.Participants) > 0 {
		m.wakeBy(time.Unix(1, 0))
	}
}

func (m *model) wakeBy(at time.Time) {
	if !at.IsZero() && (m.w.Due.IsZero() || at.Before(m.w.Due)) {
		m.w.Due = at.UTC()
	}
}

func (m *model) merge(statements ...*facts.Statement) {
	m.w.Merge(m.now, statements...)
	m.wakeBy(m.w.ChannelUpdates().NextAt())
	m.wakeBy(m.w.Conflicts().Alert(m.now))
}

// wake takes the steps that are due, after the notices up to a number have been sent.
func (m *model) wake(sent uint64) {
	m.w.Queue().Sent(sent)
	m.updateChannels()
	again := m.w.BringUpToDate(m, m.now)
	m.w.Due, m.saved = m.w.Reminder().Remind(m.w.Bind(m), m.reminders, m.now), nil
	m.wakeBy(again)
	m.wakeBy(m.w.ChannelUpdates().NextAt())
	m.wakeBy(m.w.Conflicts().Alert(m.now))
}

// reconsider follows a change of a contact.
func (m *model) reconsider() {
	m.command(true, func() {
		for _, row := range m.w.Rows(m) {
			for _, method := range row.Methods {
				if method.Unreachable != "" && row.Answer == nil && m.reminders.Enabled {
					m.w.Reminder().Undelivered(row.Person, method.Address)
				}
			}
		}
	})
}

// report notes a step of a delivery and enqueues the corrections. It reports whether the delivery is superseded.
func (m *model) report(msg *message, step messaging.Step, outcome event.Outcome) bool {
	if len(msg.content.Facts) == 0 {
		return false
	}
	to := msg.to.Address
	if to.To == "" && m.w.Recipients.Peek(to).Personal {
		m.w.Recipients.Reached(msg.to.Method)
	}
	effect := m.w.Report(&messaging.Report{
		Step: step, To: []tracking.Address{to}, Content: msg.content, Outcome: outcome, Reason: string(outcome), Turn: msg.turn, Said: msg.said,
	}, m.now)
	if step == messaging.StepBegin && !effect.Superseded && msg.turn != nil {
		m.read(msg, effect.Letter)
	}
	switch r := m.w.Recipients.Peek(to); {
	case r.Personal && m.reminders.Enabled && outcome == event.Dead:
		m.w.Reminder().Undelivered(m.w.Tracker().PersonKey(r), to)
		m.replan()
	case (effect.Superseded || effect.Store && step != messaging.StepBegin) && len(r.Pending) == 0 && m.w.Messenger().Lags(r):
		m.wakeBy(time.Unix(1, 0))
	}
	if effect.Store {
		m.saved = nil
	}
	for _, c := range effect.Corrections {
		m.correct(msg, &c)
	}
	return effect.Superseded
}

// answer records an answer. at is the address of the button, or nil.
func (m *model) answer(s *supplier, version uint64, a answers.Answer, at *inbox) (err error) {
	m.command(false, func() {
		if p := m.w.People[s.key]; m.now.After(a.At) && p != nil && p.Answer != nil && p.Answer.At.Truncate(time.Second).After(a.At) {
			err = facts.ErrChanged
			return
		}
		err = m.w.Book().Answer(s.key, version, a)
		if at != nil && (errors.Is(err, facts.ErrChanged) || m.w.Book().Decline(s.key) == event.DeclinedOtherDate) {
			m.w.Reminder().AskAt(s.key, at.Address, m.now)
		}
	})
	return err
}

// snapshot must precede a change that is not stored. Encoding the record only then keeps a seed fast.
func (m *model) snapshot() {
	if m.saved == nil {
		m.saved = must(event.Encode(m.w))
	}
}

// crash replaces the wedding with its last save, and starts each attempt again. It routes the events again from the oldest that has
// a pending delivery and follows the last removal.
func (m *model) crash() {
	m.log("the node crashes")
	m.snapshot()
	m.w = new(wedding.Wedding)
	check(event.Decode(m.saved, m.w))
	m.w.SetPolicy(m)
	m.w.Recipients.Doubt()
	for _, msg := range m.queue {
		msg.begun, msg.to.troubled = false, true
	}
	for at := m.removedAt; at < m.routed; at++ {
		if slices.ContainsFunc(m.queue, func(msg *message) bool { return strings.HasPrefix(msg.id, deliveryID(at)+" ") }) {
			m.routed = at
			break
		}
	}
	m.route()
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
