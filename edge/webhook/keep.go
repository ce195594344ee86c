package webhook

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/problem"
)

const (
	// maxKeptBytes limits the size of a webhook that is kept as a dead letter; if exceeded: it is not kept.
	maxKeptBytes = 1 << 20
	// keptBytesPerDay limits the bytes of an integration's refused webhooks that a node keeps per day, and again of those with unknown names; if
	// exceeded: the others are not kept. Failed deliveries need the room too.
	keptBytesPerDay = 8 << 20
	// samplesPerDay limits the webhooks that a node keeps per day for each unknown type or field of an integration; if exceeded: no more are kept.
	samplesPerDay = 200
)

// errLimit marks a webhook that a retry would not help to keep.
var errLimit = errors.New("the limit for kept webhooks")

// inboundRecipient is the recipient in the dead letter of a webhook. No mapping can name it, so no release sends the letter to a vendor.
const inboundRecipient = "(wedsync)"

// keep stores a webhook as a dead letter if it was refused, or has unknown names. a and failure are its outcome. keep fails only if
// the sender should try again.
func (h *Handler) keep(ctx context.Context, c *call, v *verified, got *decoded, a *response, failure error) error {
	if a != nil && len(a.unusable) > 0 {
		got.Unknown = slices.Compact(slices.Sorted(slices.Values(append(a.unusable, got.Unknown...))))
	}
	reason, detail := faultOf(got, a, failure)
	if reason == "" || h.cfg.DeadLetters == nil {
		return nil
	}
	if h.personal[v.in.Vendor] && !v.channelEvent { // anyone can write to these vendors, and their webhooks hold tokens
		return nil
	}
	sample := reason == event.ReasonUnknownName
	hasRoom := func(name string) bool { return h.samples.Count(c.id+" "+name, c.now) < samplesPerDay }
	if sample && c.replayed == nil && !slices.ContainsFunc(got.Unknown, hasRoom) {
		return nil
	}
	l := h.letterOf(ctx, c, v, got, a)
	l.Reason, l.Detail = reason, detail
	err := h.addOnce(stream.Patient(ctx), c, l, got.Unknown)
	if err == nil {
		return nil
	}
	lasting := errors.Is(err, errLimit) || sample && errors.Is(err, stream.ErrFull)
	mayPublishTwice := sample && len(a.Events) > 0 && v.id == "" && c.replayed == nil
	if !lasting && !mayPublishTwice {
		return logFailed(err)
	}
	h.audit(c, "not_kept", err.Error())
	if sample {
		h.note(c, reason, func(b *event.Inbox) { b.NoteUnknown(got.Unknown, false, c.now.UTC()) })
	}
	return nil
}

// faultOf returns the reason why a webhook should be kept, or "". The sender repeats a webhook that has met a server error.
func faultOf(got *decoded, a *response, failure error) (reason, detail string) {
	switch {
	case failure != nil:
		if p := problem.Of(failure); p.Status < http.StatusInternalServerError {
			return p.Code, p.Detail
		}
	case len(a.Refused) > 0:
		first := a.Refused[0]
		return first.Code, fmt.Sprintf("%d of %d messages were refused; message %d: %s", len(a.Refused), len(got.Messages), first.Message+1, first.Detail)
	case len(got.Unknown) > 0:
		return event.ReasonUnknownName, fmt.Sprintf("%.1000s", strings.Join(got.Unknown, ", "))
	}
	return "", ""
}

// addOnce stores a dead letter within the limits, unless an earlier attempt of its sender has led to one. Only a stored letter
// counts toward the limits. The letter from a replay replaces another, and is exempt.
func (h *Handler) addOnce(ctx context.Context, c *call, l *event.DeadLetter, unknown []string) error {
	const kib = 1 << 10
	d, sample := &l.Delivery, l.HasUnknownName()
	budget := fmt.Sprint(c.id, " ", sample)
	if c.replayed == nil {
		if max(len(d.Body), len(l.Incoming.Raw)) > maxKeptBytes {
			return fmt.Errorf("the body is larger than %d bytes, %w", maxKeptBytes, errLimit)
		}
		if h.kept.Count(budget, c.now) >= keptBytesPerDay/kib {
			return fmt.Errorf("the integration has reached %d bytes per day, %w", keptBytesPerDay, errLimit)
		}
		if _, err := h.cfg.Seen.Get(ctx, d.ID); !errors.Is(err, stream.ErrNotFound) {
			return err
		}
	}
	l.Incoming.Repeat = sample && h.isRepeat(ctx, c, unknown)
	if err := h.cfg.DeadLetters.KeepWebhook(ctx, l); err != nil {
		return err
	}
	if sample {
		h.changeInbox(c, func(b *event.Inbox) { b.NoteUnknown(unknown, true, c.now.UTC()) })
	}
	if c.replayed != nil {
		return nil
	}
	_, _ = h.cfg.Seen.Put(ctx, d.ID, []byte("0")) // at worst, a retry is kept too
	h.kept.Add(budget, keptBytesPerDay/kib, 1+(len(d.Body)+len(l.Incoming.Raw))/kib, 0, c.now)
	for _, name := range unknown {
		h.samples.Add(c.id+" "+name, samplesPerDay, 1, 0, c.now)
	}
	return nil
}

// letterOf returns a webhook's dead letter, without the reason.
func (h *Handler) letterOf(ctx context.Context, c *call, v *verified, got *decoded, a *response) *event.DeadLetter {
	request := &event.IncomingWebhook{ID: v.id, URL: v.URL, ChannelEvent: v.channelEvent, Header: map[string]string{}}
	if reader, ok := v.conn.(contract.HeaderReader); ok {
		for _, name := range reader.DecodedHeaders() {
			request.Header[name] = fmt.Sprintf("%.*s", event.MaxIDBytes+1, v.Header.Get(name))
		}
	}
	if a != nil {
		request.Published = make([]string, len(got.Messages))
		copy(request.Published, h.hashes(ctx, v, *got))
		for _, refused := range a.Refused {
			request.Published[refused.Message] = ""
		}
	}
	body, err := event.Encode(json.RawMessage(v.Body))
	if err != nil {
		body, _ = json.Marshal(string(v.Body)) // a string cannot fail
	}
	if !slices.Equal(body, v.Body) { // duplicates are recognized by the exact bytes
		request.Raw = slices.Clone(v.Body)
	}
	ev, replays := h.subjectOf(c, v, got), 0
	if c.replayed != nil {
		ev.AcceptedAt, replays = c.replayed.Event.AcceptedAt, c.replayed.Delivery.Replay+1
	}
	return &event.DeadLetter{
		V: event.Version, Incoming: request, Event: ev, DiedAt: c.now.UTC(), Attempts: []event.Attempt{},
		Delivery: event.Delivery{
			V: event.Version, ID: letterID(v, request.Header),
			Kind: origin.KindIncoming, Recipient: inboundRecipient, Integration: c.id, Vendor: v.in.Vendor, Category: v.in.Category, Body: body,
			EventType: ev.Type, Channel: ev.Channel, WeddingID: ev.WeddingID, AcceptedAt: ev.AcceptedAt, RoutedAt: ev.AcceptedAt, Replay: replays,
		},
	}
}

// letterID is the same for all attempts to send a webhook. As in [Handler.identify], only a sender with IDs may renew the timestamp.
func letterID(v *verified, header map[string]string) string {
	body := v.Body
	if v.id != "" || len(header) > 0 {
		body = withoutTimestamp(body)
	}
	return eventID(v.in.ID, fmt.Sprintf("kept\x00%s\x00%v\x00%s", v.id, header, body))
}

// subjectOf returns the known fields of the event that a webhook was meant to produce. Filters, access and erasure use it.
func (h *Handler) subjectOf(c *call, v *verified, got *decoded) event.Event {
	var stated struct {
		Type string `json:"type"`
	}
	if _ = json.Unmarshal(v.Body, &stated); event.CheckType(stated.Type) != nil { // the body may have any shape
		stated.Type = ""
	}
	about := decoded{channel: got.channel, Messages: []event.Message{{}}}
	if len(got.Messages) == 1 {
		about.Messages = got.Messages
	}
	m := &about.Messages[0]
	ev := event.Event{
		V: event.Version, Type: fmt.Sprintf("%.64s", cmp.Or(m.Type, stated.Type)), Payload: json.RawMessage("null"), Source: event.WebhookSource + c.id,
		Author: v.in.Principal(), OccurredAt: c.admittedAt.UTC(), AcceptedAt: c.admittedAt.UTC(),
	}
	if d, err := h.draft(c, v.in, &about, 0); err == nil && event.CheckChannel(d.Channel) == nil {
		ev.Channel = d.Channel
	}
	named := event.Event{Channel: ev.Channel, Payload: m.Payload, WeddingID: weddingOf(v.in, ev.Channel, m)}
	if id := named.Wedding(nil); len(id) <= event.MaxIDBytes {
		ev.WeddingID = id
	}
	return ev
}

// hashes returns a hash of each message of a webhook, or "" for one that cannot be read.
func (h *Handler) hashes(ctx context.Context, v *verified, got decoded) []string {
	if contract.FormatOf(v.conn) != nil { // got lacks the echoes, which depend on the wedding's state
		got, _ = h.decode(ctx, v, nil) // without messages after an error
	}
	all := make([]string, len(got.Messages))
	for i, m := range got.Messages {
		if m.Err == nil {
			all[i] = hex.EncodeToString(shortHash(append([]byte(m.Type), m.Payload...)))
		}
	}
	return all
}
