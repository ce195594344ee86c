package webhook

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/edge/problem"
)

// Replay publishes the events of a kept webhook, decoded with the integration's current settings. They have the webhook's original
// time, and a repeated call publishes nothing twice. After an error, the caller must keep the dead letter.
func (h *Handler) Replay(ctx context.Context, l *event.DeadLetter) error {
	c, v, err := h.restore(l)
	if err != nil {
		return err
	}
	got, err := h.decodeAgain(ctx, l, v, h.cfg.Decode)
	if err != nil {
		return err
	}
	if reason := nothingNew(&got); reason != "" {
		return problem.New(problem.ReplayImpossible, "%s", reason)
	}
	a, err := h.accept(ctx, c, v.in, layout.SeenAge, got)
	if err != nil {
		return err
	}
	if len(a.Refused) > 0 {
		reason, detail := faultOf(&got, a, nil)
		return problem.New(reason, "%s", detail)
	}
	h.recordAccepted(c, a)
	return h.keep(ctx, c, v, &got, a, nil) // the settings may still leave some of its names unread
}

// WebhookPreview is what a replay of a kept webhook would publish.
type WebhookPreview struct { //nolint:revive // it names a schema of the API, where the short name is taken
	Events    []WebhookEvent `json:"events" nullable:"false"`
	Unknown   []string       `json:"unknown,omitempty" doc:"The types and fields that would not be read."`
	Problems  []string       `json:"problems,omitempty" doc:"Why the webhook, or a part of it, would not be published."`
	Unchanged bool           `json:"unchanged,omitempty" doc:"True if the webhook would be ignored, or has already published the same events."`
}

// WebhookEvent is an event in a [WebhookPreview].
type WebhookEvent struct { //nolint:revive // it names a schema of the API, where the short name is taken
	Channel    string          `json:"channel"`
	Type       string          `json:"type"`
	OccurredAt time.Time       `json:"occurredAt"`
	Payload    json.RawMessage `json:"payload"`
}

// Preview is like Replay, but has no effects. conn, unless it is nil, replaces the integration's connection.
func (h *Handler) Preview(ctx context.Context, l *event.DeadLetter, conn contract.Connection) WebhookPreview {
	p := WebhookPreview{Events: []WebhookEvent{}}
	var got decoded
	c, v, err := h.restore(l)
	if err == nil {
		v.conn = cmp.Or(conn, v.conn)
		got, err = h.decodeAgain(ctx, l, v, nil)
	}
	if err != nil {
		p.Problems = []string{problem.Of(err).Detail}
		return p
	}
	p.Unknown = got.Unknown
	if reason := nothingNew(&got); reason != "" {
		p.Unchanged, p.Problems = true, []string{reason}
	}
	for i, m := range got.Messages {
		if errors.Is(m.Err, contract.ErrIgnored) {
			continue
		}
		var ev *event.Event
		d, err := h.draft(c, v.in, &got, i)
		if err == nil {
			ev, err = h.cfg.Publisher.Prepare(d)
		}
		if err != nil {
			p.Problems = append(p.Problems, problem.Of(err).Detail)
			continue
		}
		p.Events = append(p.Events, WebhookEvent{Channel: ev.Channel, Type: ev.Type, OccurredAt: ev.OccurredAt, Payload: ev.Payload})
	}
	return p
}

// restore returns the webhook in a dead letter, and a call for its replay.
func (h *Handler) restore(l *event.DeadLetter) (*call, *verified, error) {
	now, arrived, request := h.cfg.Now(), l.Event.AcceptedAt, l.Incoming
	c := &call{action: "webhook.replay", requestID: l.Delivery.ID, vendor: l.Delivery.Vendor, now: now, admittedAt: now, verified: true, replayed: l}
	in, conn, err := h.party(c, l.Delivery.Integration)
	if err != nil {
		return nil, nil, problem.New(problem.ReplayImpossible, "%s", problem.Of(err).Detail)
	}
	if arrived.Before(in.HandedOver) {
		return nil, nil, problem.New(problem.ReplayImpossible, "the integration %q had another owner when the webhook arrived", in.ID)
	}
	v := &verified{in: in, conn: conn, id: request.ID, channelEvent: request.ChannelEvent}
	v.Inbound = contract.Inbound{URL: request.URL, Body: l.Delivery.Body, Header: http.Header{"Webhook-Timestamp": {strconv.FormatInt(arrived.Unix(), 10)}}}
	if request.Raw != nil {
		v.Body = request.Raw
	}
	for name, value := range request.Header {
		v.Header.Set(name, value)
	}
	return c, v, nil
}

// decodeAgain decodes a kept webhook. Its messages rank among a wedding's changes as they would have on arrival. A message that was
// published then is left out, unless it now reads differently.
func (h *Handler) decodeAgain(ctx context.Context, l *event.DeadLetter, v *verified, with decoder) (decoded, error) {
	got, err := h.decode(ctx, v, with)
	hashes, published := h.hashes(ctx, v, got), l.Incoming.Published
	for i := range got.Messages {
		m := &got.Messages[i]
		original := event.Event{OccurredAt: m.OccurredAt, AcceptedAt: l.Event.AcceptedAt}
		m.OccurredAt = original.Stamp().Time()
		if i >= len(hashes) {
			continue
		}
		switch wasPublished := i < len(published) && published[i] != ""; {
		case wasPublished && published[i] == hashes[i]:
			m.Err = contract.ErrIgnored
		case wasPublished, // under its own ID, it would count as a duplicate
			m.ID == "" && v.id == "": // its channel's series may move on between two replays
			m.ID, m.Body = l.Delivery.ID+"/"+strconv.Itoa(i)+"/"+hashes[i], nil
		}
	}
	return got, err
}

// nothingNew says why a replay would have no effect, or returns "".
func nothingNew(got *decoded) string {
	for _, m := range got.Messages {
		if !errors.Is(m.Err, contract.ErrIgnored) {
			return ""
		}
	}
	if len(got.Messages) == 0 {
		return got.Ignored
	}
	return "the integration's settings read nothing new from the webhook"
}
