package compose

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/cluster/stream"
)

// messageBuilder is a message that is being written.
type messageBuilder struct {
	Message
	attempt  Attempt
	entry    *registry.Entry
	sections []*section
	events   []*event.Event // what the adapter gets
}

// section is what a message says about one wedding.
type section struct {
	content event.Content
	message *keeper.MessageContent // nil if the events are sent as they are
	parts   []part
}

// part is an event in a message.
type part struct {
	event     *event.Event
	match     registry.Match
	statement *facts.Statement // nil unless it is a routed event about a wedding
	dismissed bool             // there is no message content, because its reader has since been removed or its wedding deleted
}

// contentSource is keeper.Reporter.BeginMessage or an equivalent.
type contentSource func(context.Context, *event.Delivery, event.Content, messaging.PendingMessage) (*keeper.MessageContent, error)

// errUseStored means that a message cannot be written again, and has a body from an earlier time.
var errUseStored = errors.New("compose: only the stored body is left")

// write writes the message of an attempt. It fails like [Composer.Render].
func (c *Composer) write(ctx context.Context, a Attempt, source contentSource) (_ Message, err error) {
	defer routing.Recovered(&err)
	entry, ok := c.Registry.Lookup(a.Delivery.Integration)
	if !ok {
		return Message{}, fmt.Errorf("%w: %q", routing.ErrUnknown, a.Delivery.Integration)
	}
	own := *a.Delivery
	own.Kind = origin.KindOf(a.Delivery)
	own.Unencoded = false
	m := &messageBuilder{Delivery: &own, attempt: a, entry: entry}
	gather := c.gatherEvents
	if origin.IsNotice(a.Delivery) {
		gather = c.gatherNotices
	}
	switch err := gather(ctx, m, source); {
	case errors.Is(err, errUseStored):
		m.stored = true
		return m.Message, nil
	case err != nil:
		return m.Message, err
	case len(m.sections) == 0:
		return m.Message, submit.ErrSuperseded
	}
	if full := m.clone(); c.cover(ctx, full, true) && c.apply(full) == nil && full.showsAllText() {
		return full.Message, nil
	}
	c.cover(ctx, m, false)
	err = c.apply(m)
	return m.Message, err
}

// clone returns a builder that can cover other deliveries than m.
func (m *messageBuilder) clone() *messageBuilder {
	own := *m
	own.Delivery = new(*m.Delivery)
	own.Told.Covered = slices.Clone(m.Told.Covered)
	own.sections = collect.Map(m.sections, func(s *section) *section {
		return &section{content: s.content, message: s.message, parts: slices.Clone(s.parts)}
	})
	return &own
}

func hasBody(d *event.Delivery) bool { return len(d.Body) > 0 && string(d.Body) != "null" }

// gatherEvents adds the sections of a routed event or a digest.
func (c *Composer) gatherEvents(ctx context.Context, m *messageBuilder, source contentSource) error {
	d := m.attempt.Delivery
	parts, err := c.readParts(ctx, m.entry, d)
	if err != nil {
		return err
	}
	if !IsPendingMessage(d) {
		m.sections = []*section{{parts: parts}}
		return nil
	}
	waited := c.Now().Sub(d.RoutedAt) > model.LatencyLimit
	for _, content := range d.Contents {
		belongs := func(p part) bool { return p.statement != nil && slices.Contains(content.Events, p.event.Seq) }
		s := &section{content: content, parts: collect.Filter(parts, belongs)}
		parts = slices.DeleteFunc(parts, belongs)
		if len(s.parts) == 0 {
			m.Told.Covered = append(m.Told.Covered, content)
			continue
		}
		s.message, err = c.contentFor(ctx, d, s, source)
		switch { // after any other error, the events are sent as they are
		case ctx.Err() != nil:
			return ctx.Err()
		case waited && keeper.IsTransient(err): // its events may no longer be true
			return err
		case errors.Is(err, facts.ErrNotFound) && d.Replay == 0:
			s.parts = outliving(s.parts)
		case s.message == nil && err == nil:
			c.findDismissed(ctx, d, s)
		case s.message != nil && s.message.Skip != "":
			s.parts = nil
		case s.message != nil && len(s.message.Summary.Changes) == 0:
			s.parts = withoutRepeats(s.parts)
		}
		if len(s.parts) > 0 {
			m.sections = append(m.sections, s)
		}
	}
	if len(parts) > 0 {
		m.sections = append(m.sections, &section{parts: parts})
	}
	return nil
}

// contentFor returns the message content for a section. An ID or an empty field is recorded, but is no reason for a message.
func (c *Composer) contentFor(ctx context.Context, d *event.Delivery, s *section, source contentSource) (*keeper.MessageContent, error) {
	pending := c.pendingMessageOf(d, s.parts)
	if slices.ContainsFunc(s.parts, part.hasText) {
		return source(ctx, d, s.content, pending)
	}
	facts := facts.WithoutDetails(s.content)
	l, err := source(ctx, d, facts, pending)
	if l != nil {
		l.Facts = append(l.Facts, collect.Filter(s.content.Facts, func(f event.Fact) bool { return !slices.Contains(facts.Facts, f) })...)
	}
	return l, err
}

// withoutRepeats returns what remains of a digest whose facts the reader knows already.
func withoutRepeats(parts []part) []part {
	if texts := collect.Filter(parts, part.addsText); len(texts) > 0 {
		return texts
	}
	return parts[len(parts)-1:]
}

// pendingMessageOf describes a delivery's events about one wedding.
func (c *Composer) pendingMessageOf(d *event.Delivery, parts []part) messaging.PendingMessage {
	last := parts[len(parts)-1]
	pending := c.Weddings.Reporter().PendingMessageOf(last.match, last.statement)
	requested := d.Replay > 0 && d.Failed == nil || origin.Unmapped(d)
	pending.Again = requested || len(parts) > 1 && slices.ContainsFunc(parts, part.hasText)
	if slices.ContainsFunc(parts, func(p part) bool { return !maps.Equal(p.statement.Author, pending.Author) }) {
		pending.Author = nil
	}
	return pending
}

// readParts returns a delivery's events in the order of their stamps. A digest leaves out its other events that are refused by now.
func (c *Composer) readParts(ctx context.Context, entry *registry.Entry, d *event.Delivery) (parts []part, err error) {
	expired, refused := false, false
	for _, seq := range collect.AppendNew(slices.Compact(slices.Sorted(slices.Values(d.Digest))), d.EventSeq) {
		switch p, err := c.readPart(ctx, entry, d, seq); {
		case err == nil:
			parts = append(parts, p)
		case errors.Is(err, stream.ErrNotFound):
			expired = true
		case submit.RefusalOf(err) != nil && seq != d.EventSeq:
			refused = true
		default:
			return nil, err
		}
	}
	complete := !expired || len(parts) > 0 && onlyFacts(d)
	switch {
	case !complete && !refused && hasBody(d):
		return nil, errUseStored
	case len(parts) == 0:
		return nil, &origin.RefusalError{Reason: event.ReasonEncode, Detail: "the event is no longer in the log, so the body cannot be built again"}
	}
	slices.SortStableFunc(parts, byStamp)
	return parts, nil
}

func byStamp(a, b part) int { return a.event.Stamp().Compare(b.event.Stamp()) }

// readPart returns the event at seq, if the recipient of d may still get it.
func (c *Composer) readPart(ctx context.Context, entry *registry.Entry, d *event.Delivery, seq uint64) (_ part, err error) {
	ev := d.Event
	if ev == nil || seq != d.EventSeq {
		if ev, err = c.Journal.EventAt(ctx, seq); err != nil {
			return part{}, err
		}
	}
	match, err := c.Admission.AdmitTo(entry, d, ev)
	if refusal := submit.RefusalOf(err); refusal != nil && refusal.Reason == event.ReasonOther { // this node may not know of a new participant yet
		if err = c.Weddings.AwaitAssignments(ctx); err == nil {
			match, err = c.Admission.AdmitTo(entry, d, ev)
		}
	}
	if err != nil {
		return part{}, err
	}
	return c.newPart(ev, match), nil
}

func (c *Composer) newPart(ev *event.Event, match registry.Match) part {
	return part{event: ev, match: match, statement: c.Weddings.Statement(ev)}
}
