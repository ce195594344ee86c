package adapter

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// Digester is a Connection that can combine several events into one message.
type Digester interface {
	// EncodeDigest is like Encode, for several events ordered oldest first.
	EncodeDigest(events []*event.Event) (json.RawMessage, error)
}

var (
	_ Digester = (*whatsAppConn)(nil)
	_ Digester = (*slackConn)(nil)
	_ Digester = (*emailConn)(nil)
)

// typeDigest is the event type used for a digest, for example in template names.
const typeDigest = "digest"

// buildDigest builds one notice with a line for each event. It also returns the last event's payload.
func (t *noticeBuilder) buildDigest(events []*event.Event) (*notice, payload, error) {
	all := &notice{words: t.words, title: fmt.Sprintf(t.words.updates, len(events))}
	var last payload
	for i, ev := range events {
		n, p, err := t.build(ev)
		if err != nil {
			return nil, nil, err
		}
		switch {
		case i == 0:
			all.couple = n.couple
		case all.couple != n.couple:
			all.couple = t.words.severalWeddings
		}
		all.alert = all.alert || n.alert
		if len(n.schedule) > 0 {
			all.schedule = n.schedule
		}
		all.lines = append(all.lines, line{n.title, shorten(n.summary(), maxNoticeValue)})
		last = p
	}
	if extra := len(all.lines) - maxNoticeLines; extra > 0 {
		// Keep the newest lines, because they supersede the older ones.
		all.lines = append([]line{{t.words.before, fmt.Sprintf(t.words.more, extra+1)}}, all.lines[extra+1:]...)
	}
	return all, last, nil
}

// summary returns the notice's facts on one line.
func (n *notice) summary() string {
	facts := make([]string, len(n.lines))
	for i, l := range n.lines {
		facts[i] = n.fact(l)
	}
	return cmp.Or(strings.Join(facts, "; "), oneLine(n.notes), n.title)
}

// EncodeDigest implements Digester. It uses the template for the type "digest".
func (c *whatsAppConn) EncodeDigest(events []*event.Event) (json.RawMessage, error) {
	n, p, err := c.builder.buildDigest(events)
	if err != nil {
		return nil, err
	}
	return c.content(typeDigest, n, p)
}

// EncodeDigest implements Digester.
func (c *slackConn) EncodeDigest(events []*event.Event) (json.RawMessage, error) {
	n, _, err := c.builder.buildDigest(events)
	if err != nil {
		return nil, err
	}
	last := *events[len(events)-1]
	last.Type = typeDigest
	return c.message(&last, n)
}

// EncodeDigest implements Digester. It attaches the calendar invitation of the last event that has one.
func (c *emailConn) EncodeDigest(events []*event.Event) (json.RawMessage, error) {
	n, p, err := c.builder.buildDigest(events)
	if err != nil {
		return nil, err
	}
	var calendar *invitation
	for _, ev := range events {
		one, p, err := c.builder.build(ev)
		if err != nil {
			return nil, err
		}
		i, err := invite(ev, one, p)
		if err != nil {
			return nil, err
		}
		if i != nil {
			calendar = i
		}
	}
	return c.mail(events[len(events)-1], n, p, calendar)
}
