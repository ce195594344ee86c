package compose

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/cluster/stream"
)

// gatherNotices adds the sections of an update, a reminder, a removal or a batch of updates.
func (c *Composer) gatherNotices(ctx context.Context, m *messageBuilder, source contentSource) error {
	d := m.attempt.Delivery
	removal := origin.KindOf(d) == origin.KindRemoval
	var pending messaging.PendingMessage
	if origin.KindOf(d) == origin.KindReminder {
		pending.Reminder = d.AcceptedAt
		pending.Refused = m.attempt.Refused
	}
	for _, content := range d.Contents {
		if slices.ContainsFunc(m.sections, func(s *section) bool { return s.content.Wedding == content.Wedding }) {
			m.Told.Covered = append(m.Told.Covered, content)
			continue
		}
		l, err := source(ctx, d, content, pending)
		switch deleted := errors.Is(err, facts.ErrNotFound); {
		case deleted && removal && hasBody(d):
			return errUseStored
		case deleted && removal && d.Event != nil: // it was rebuilt after a late failure
			m.sections = []*section{{parts: []part{cancellationPart(m)}}}
			return nil
		case err != nil && !deleted:
			return err
		case l == nil || l.Skip != "":
			continue
		case !Reaches(m.entry, l.Owner):
			return &origin.RefusalError{Reason: event.ReasonOther, Detail: "the integration is disabled or no longer belongs to the participant"}
		case l.FormerAddress: // it may be a stranger's, who must not get a new link
			m.Told.Covered = slices.Clone(d.Contents)
			return submit.ErrSuperseded
		}
		notes, err := c.notesOf(ctx, d, content.Wedding)
		if err != nil {
			return err
		}
		m.sections = append(m.sections, &section{content: content, message: l, parts: []part{c.noticePart(m, l, notes)}})
	}
	return nil
}

// notesOf returns the notes of the changes to one wedding that a delivery of updates passes on. Each detail of an update refers to an
// event with a note.
func (c *Composer) notesOf(ctx context.Context, d *event.Delivery, wedding string) (string, error) {
	var notes []string
	for _, content := range d.Contents {
		for _, f := range content.Facts {
			if content.Wedding != wedding || !facts.IsDetail(f.Name) {
				continue
			}
			ev, err := c.Journal.EventAt(ctx, f.Stamp.Seq)
			if errors.Is(err, stream.ErrNotFound) { // it has expired, or has been erased
				continue
			}
			if err != nil {
				return "", err
			}
			notes = collect.AppendNew(notes, readFields(ev.Payload).text(fieldNotes))
		}
	}
	return strings.TrimSpace(strings.Join(notes, "\n")), nil
}

// cancellationPart returns the removal from a deleted wedding as the cancellation of a booking, with the facts that its event has kept.
func cancellationPart(m *messageBuilder) part {
	ev := *m.Delivery.Event
	ev.Type = event.TypeBookingCancelled
	return part{event: &ev, match: registry.Match{Entry: m.entry}}
}

// Reaches reports whether an integration may still carry a wedding's own messages to a participant.
func Reaches(entry *registry.Entry, participant facts.Owner) bool {
	in := &entry.Integration
	return !in.Disabled && (len(in.Owner) == 0 || participant.Includes(in.Principal()))
}

// noticePart returns the event for a message for which no event was routed. It gets the fields of the mapping that would
// route the same news. There may be none, because each of its facts can have passed another.
func (c *Composer) noticePart(m *messageBuilder, l *keeper.MessageContent, notes string) part {
	d := m.Delivery
	p := part{match: registry.Match{Entry: m.entry}, event: &event.Event{
		V: event.Version, ID: d.EventID, Seq: d.EventSeq, Channel: d.Channel, Source: "api",
		Type: cmp.Or(l.Type, event.TypeTimelineUpdated), Payload: l.Payload,
		OccurredAt: d.AcceptedAt, AcceptedAt: d.AcceptedAt, CorrelationID: d.CorrelationID, WeddingID: l.WeddingID, Composed: true,
	}}
	if origin.KindOf(d) == origin.KindReminder {
		p.event.Payload = ReminderPayload(l.Summary, l.Owner, readFields(l.Payload).text("coupleId"))
	}
	if notes != "" {
		all := readFields(p.event.Payload)
		all[fieldNotes] = fact.Text.Encode(notes)
		p.event.Payload = all.encode()
	}
	mapped := c.routed(p, d, l.Channels)
	// A reminder has few fields, and must not fail because a mapping reads another.
	if _, err := mapped.match.Event(mapped.event); err == nil || origin.KindOf(d) != origin.KindReminder {
		p = mapped
	}
	sent := *p.event
	sent.Type, sent.Source = d.EventType, event.SystemSource
	p.event = &sent
	return p
}

// routed returns a part as the first of some channels would route it to the recipient of d, or unchanged if none would.
func (c *Composer) routed(p part, d *event.Delivery, channels []string) part {
	for _, channel := range channels {
		ev := *p.event
		ev.Channel = channel
		if match, err := c.Admission.AdmitTo(p.match.Entry, &event.Delivery{Recipient: d.Recipient}, &ev); err == nil {
			return part{event: &ev, match: match}
		}
	}
	return p
}

// ReminderPayload returns the payload of a reminder to a participant.
func ReminderPayload(sum *event.WeddingSummary, participant facts.Owner, coupleID string) json.RawMessage {
	payload := map[string]string{"coupleName": sum.Couple, "ceremonyTime": sum.Start, "endTime": sum.End, "venue": sum.Place}
	maps.Copy(payload, participant)
	maps.DeleteFunc(payload, func(_, value string) bool { return value == "" })
	payload["coupleId"] = coupleID
	text, _ := event.Encode(payload) // strings cannot fail
	return text
}
