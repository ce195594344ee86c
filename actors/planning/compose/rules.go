package compose

import (
	"cmp"
	"errors"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
)

// rules returns the steps that turn the sections of any message into its body.
func (c *Composer) rules() []func(*messageBuilder) error {
	return []func(*messageBuilder) error{applyAgency, c.applyLink, applyMapping, applyLanguage, noteContents}
}

func (c *Composer) apply(m *messageBuilder) error {
	for _, rule := range c.rules() {
		if err := rule(m); err != nil {
			return err
		}
	}
	return nil
}

// applyAgency sends the message in the name, and at the cost, of the agency that has its wedding now.
// If only some weddings of a batch have been reassigned since it was joined, it stays with the former agency.
func applyAgency(m *messageBuilder) error {
	var agencies []string
	for _, s := range m.sections {
		if s.message != nil {
			agencies = collect.AppendNew(agencies, s.message.Summary.Agency)
		}
	}
	if len(agencies) == 1 {
		m.Delivery.Agency = agencies[0]
	}
	return nil
}

// applyLink lets the reader answer and unsubscribe.
func (c *Composer) applyLink(m *messageBuilder) error {
	for _, s := range m.sections {
		if s.message != nil {
			c.link(s.message)
		}
	}
	return nil
}

func (c *Composer) link(l *keeper.MessageContent) {
	l.Summary.Token, l.Summary.Link = l.Token, c.Weddings.URLs().Link(l.Token)
}

// applyMapping gives each event the current facts, and then its mapping's fields. Only a digest keeps its events apart.
func applyMapping(m *messageBuilder) error {
	for _, s := range m.sections {
		var events []*event.Event
		for _, p := range s.parts {
			ev, err := p.mapped(s.message)
			if err != nil {
				return err
			}
			if len(s.parts) > 1 && s.message != nil && p.isAside() { // the news is told once
				ev = withoutNews(ev)
			}
			events = append(events, ev)
		}
		s.listEarlierNotes(events)
		if len(events) > 1 && m.merges() {
			own := collect.First(events, func(ev *event.Event) bool { return ev.Seq == m.Delivery.EventSeq })
			events = []*event.Event{merge(own, events)}
		}
		m.events = append(m.events, events...)
	}
	return nil
}

// merges reports whether the adapter gets one event for each section of a message.
func (m *messageBuilder) merges() bool {
	d := m.attempt.Delivery
	return origin.IsNotice(d) || len(m.sections) == 1 && len(d.Digest) <= 1
}

// isAside reports whether a part is a routed event that states no fact, such as a payment.
func (p part) isAside() bool {
	return p.statement != nil && p.statement.Keep && len(p.statement.Facts) == 0
}

func withoutNews(ev *event.Event) *event.Event {
	own, sum := *ev, *ev.Current
	sum.Changes, sum.Occasion, sum.Invite = nil, "", false
	sum.Token, sum.Link = "", ""
	own.Current = &sum
	return &own
}

// applyLanguage has the adapter write the body, in the language of the integration or the agency.
func applyLanguage(m *messageBuilder) error {
	d := m.Delivery
	conn, err := m.entry.ConnectionFor(cmp.Or(d.Agency, m.events[0].Agency()))
	if err != nil {
		return err
	}
	switch digester, ok := conn.(contract.Digester); {
	case len(m.events) == 1:
		d.Body, err = conn.Encode(m.events[0])
	case ok:
		d.Body, err = digester.EncodeDigest(m.events)
	default:
		err = errNoDigests
	}
	if reporter, ok := conn.(contract.Reporter); ok && err == nil && m.attempt.Rejected != "" {
		if v := reporter.ClassifyLater(d, &event.Failure{Code: m.attempt.Rejected}); v.Kind == contract.KindInstead {
			d.Body = v.Instead
		}
	}
	return err
}

var errNoDigests = errors.New("the vendor does not support digests")
