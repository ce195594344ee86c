package compose

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/outreach"
	"github.com/wedsync/wedsync/cluster/backoff"
)

// A message includes other events' text up to these sizes, in bytes. A vendor could cut longer text.
const (
	mailText  = 8000
	otherText = 400
)

// SameConversation reports whether two deliveries of an integration may reach one address about one wedding.
func SameConversation(a, b *event.Delivery) bool {
	sameAddress := a.Recipient == b.Recipient || a.Recipient == "" || b.Recipient == ""
	return sameAddress && slices.ContainsFunc(a.Contents, func(own event.Content) bool {
		return slices.ContainsFunc(b.Contents, func(other event.Content) bool { return own.Wedding == other.Wedding })
	})
}

// cover adds the waiting deliveries that a message can replace. Each of the others is sent later, if it still has anything to say.
// It reports whether it has added any.
func (c *Composer) cover(ctx context.Context, m *messageBuilder, takesText bool) bool {
	d := m.attempt.Delivery
	takesText = takesText && origin.KindOf(d) != origin.KindReminder
	for _, s := range m.sections {
		if s.message != nil && replaces(d, s) {
			c.coverIn(ctx, m, s, takesText)
		}
	}
	return len(m.Covers) > 0
}

// coverIn is like cover, for the deliveries about one section's wedding.
func (c *Composer) coverIn(ctx context.Context, m *messageBuilder, s *section, takesText bool) {
	d := m.attempt.Delivery
	var withText []uint64
	for _, other := range collect.Filter(m.attempt.Waiting, s.sharesWedding) {
		if !sameAddresses(m.entry, d, other) || !replaceable(other, s.message) {
			takesText = takesText && origin.IsNotice(other) // notes keep their order
			continue
		}
		texts, ok := c.textsOf(ctx, m.entry, other)
		if len(texts) > 0 {
			all := slices.Concat(s.parts, texts)
			takesText = takesText && len(all)+len(m.Delivery.Digest) <= maxEvents && fits(all, d.Category)
			ok = takesText
		}
		if !ok {
			continue
		}
		for _, p := range texts {
			s.parts = append(s.parts, p)
			withText = append(withText, p.event.Seq)
		}
		m.Covers = append(m.Covers, other)
	}
	if len(withText) > 0 {
		slices.SortStableFunc(s.parts, byStamp)
		s.content.Events = slices.Concat(s.content.Events, withText)
		m.Delivery.Digest = collect.AppendNew(slices.Concat(withText, m.Delivery.Digest), d.EventSeq) // for a bounce
	}
	if slices.ContainsFunc(m.Covers, func(other *event.Delivery) bool { return other.Author != d.Author }) {
		m.Delivery.Author = "" // see commonAuthor
		s.message.Summary.From = ""
	}
}

func (s *section) sharesWedding(d *event.Delivery) bool {
	return slices.ContainsFunc(d.Contents, func(c event.Content) bool { return c.Wedding == s.content.Wedding })
}

// showsAllText reports whether a body has the whole text of the events that it combines. A template may leave some out.
func (m *messageBuilder) showsAllText() bool {
	return !slices.ContainsFunc(m.sections, func(s *section) bool {
		return len(s.parts) > 1 && !s.shownIn(m.Delivery.Body)
	})
}

func (s *section) shownIn(body json.RawMessage) bool {
	shown := lettersOf(body)
	for _, p := range collect.Filter(s.parts, func(p part) bool { return p.statement != nil }) {
		p.event, _ = p.mapped(s.message) // applyMapping has succeeded
		for _, value := range p.prose() {
			if !strings.Contains(shown, lettersOf(value)) {
				return false
			}
		}
	}
	return true
}

// lettersOf returns the letters and digits in some JSON, because adapters change spaces and punctuation.
func lettersOf(text json.RawMessage) string {
	var value any
	_ = event.Decode(text, &value) // it is valid
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return r
		}
		return -1
	}, fmt.Sprint(value))
}

// textsOf returns the events of a waiting delivery that say more than facts. It reports false if it needs its own attempt.
func (c *Composer) textsOf(ctx context.Context, entry *registry.Entry, d *event.Delivery) ([]part, bool) {
	if origin.IsNotice(d) {
		return nil, true
	}
	parts, err := c.readParts(ctx, entry, d)
	if err != nil || slices.ContainsFunc(parts, func(p part) bool { return p.statement == nil }) {
		return nil, false
	}
	return collect.Filter(parts, part.addsText), true
}

// sameAddresses reports whether two deliveries have the same recipients. An update names even an integration's only mailbox.
func sameAddresses(entry *registry.Entry, a, b *event.Delivery) bool {
	only := ""
	conn, _ := entry.Connection() // a misconfigured integration has no recipients
	if mail, ok := conn.(contract.Multicaster); ok && len(mail.Recipients()) == 1 {
		only = mail.Recipients()[0]
	}
	return cmp.Or(a.Recipient, only) == cmp.Or(b.Recipient, only)
}

// replaces reports whether a section brings all of a delivery's addresses up to date.
func replaces(d *event.Delivery, s *section) bool {
	ownPurpose := len(s.content.Facts) == 0 || s.content.Keep && !origin.IsNotice(d)
	return !ownPurpose && len(d.Later) == 0
}

// replaceable reports whether the message content says the facts of another delivery, which has no purpose of its own.
func replaceable(d *event.Delivery, l *keeper.MessageContent) bool {
	switch {
	case !IsPendingMessage(d), len(d.Contents) > 1, d.Replay > 0:
		return false
	case origin.IsNotice(d):
		return origin.KindOf(d) == origin.KindUpdate && facts.OnlyFacts(d.Contents[0])
	case d.Contents[0].Keep, len(d.Contents[0].Facts) == 0:
		return false
	case slices.Contains(l.Covers, d.EventSeq):
		return true
	}
	// A wedding remembers only the latest pending messages, and none that were routed before her address changed.
	forgotten := l.Kind == outreach.Introduction || len(l.Covers) > 0 && d.EventSeq < l.Covers[0]
	return forgotten && !slices.ContainsFunc(facts.WithoutDetails(d.Contents[0]).Facts, func(f event.Fact) bool { return !settles(l, f) })
}

// settles reports whether the message content leaves nothing to say about a fact. Its payload also has the values that she knows already,
// except empty ones. None concerns her once she is no longer needed.
func settles(l *keeper.MessageContent, stated event.Fact) bool {
	if slices.ContainsFunc(l.Facts, func(said event.Fact) bool { return said.Name == stated.Name }) {
		return true
	}
	f, isField := fact.Named(stated.Name)
	if !isField {
		return false
	}
	empty := stated.Value == "" || l.Summary != nil && slices.Contains(l.Summary.Cleared, stated.Name)
	return empty || !l.Ended.IsZero() || readFields(l.Payload)[f.Field] != nil
}

// fits reports whether one message can show all the text of some events. It has one value of each field but the notes.
func fits(parts []part, category event.Category) bool {
	room := otherText
	if contract.ReachOf(category).Address == event.AddressEmail {
		room = mailText
	}
	shown := fields{}
	for _, p := range parts {
		if p.statement == nil { // an update has only facts
			continue
		}
		var err error
		if p.event, err = p.match.Event(p.event); err != nil {
			return false
		}
		for name, value := range p.prose() {
			switch earlier, ok := shown[name]; {
			case bytes.Equal(earlier, value):
			case ok && name != fieldNotes:
				return false
			default:
				shown[name] = value
				room -= len(value)
			}
		}
	}
	return room >= 0
}

// The pause between checks for held deliveries doubles from the first of these to the second.
const (
	firstReleasePoll = 10 * time.Millisecond
	lastReleasePoll  = time.Second
)

// AwaitRelease waits until the work queue has all the deliveries that were held as long as d, or for about a second.
func (c *Composer) AwaitRelease(ctx context.Context, d *event.Delivery) {
	for pause := firstReleasePoll; pause < lastReleasePoll; pause *= 2 {
		counts, _ := c.Journal.Work.Scheduled.Counts(ctx, d.Integration) // after an error, the others are sent separately
		held := counts[d.Integration]
		if held.Count == 0 || held.Next.After(d.NotBefore) || !backoff.Sleep(ctx, pause) {
			return
		}
	}
}
