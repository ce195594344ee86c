package event

import (
	"slices"
	"time"
)

// Inbox summarizes the webhooks recently received from an integration.
type Inbox struct {
	TakenAt time.Time     `json:"takenAt,omitzero"`  // when the last webhook was accepted, accurate to a few seconds
	Taken   string        `json:"taken,omitempty"`   // type of that webhook's first event
	Refused []Refusal     `json:"refused,omitempty"` // the latest rejection for each code, newest first
	Unknown []UnknownName `json:"unknown,omitempty"` // oldest first
}

// UnknownName is a type or a field of an integration's webhooks that was not read.
type UnknownName struct {
	Name    string    `json:"name"` // such as "type event.updated" or "field data.headcount"
	FirstAt time.Time `json:"firstAt"`
	LastAt  time.Time `json:"lastAt"` // accurate to a day
	Kept    int       `json:"kept"`   // the number of its webhooks that became dead letters
}

// Refusal describes a rejected webhook.
type Refusal struct {
	At       time.Time `json:"at"`
	Code     string    `json:"code"`             // such as webhook_undecodable, see /api/problems
	Detail   string    `json:"detail,omitempty"` // the invalid field and its problem, without the field's value
	Verified bool      `json:"verified"`         // the signature was valid; if false, anyone could have sent the webhook
}

// Limits on an inbox.
const (
	maxRefusals     = 8
	maxRefusalText  = 300
	refusalLifetime = 24 * time.Hour
)

// Limits on an inbox's unknown names. The whole inbox expires after eight days without a write.
const (
	maxUnknownNames = 200                // unknown types and fields in an integration's health; if exceeded: further names are not listed
	unknownLifetime = 7 * 24 * time.Hour // after a name's last webhook
)

// NoteUnknown records the unknown names of a webhook, and whether it has become a dead letter.
func (b *Inbox) NoteUnknown(names []string, kept bool, now time.Time) {
	b.Unknown = slices.DeleteFunc(b.Unknown, func(u UnknownName) bool { return now.Sub(u.LastAt) > unknownLifetime })
	for _, name := range names {
		at := slices.IndexFunc(b.Unknown, func(u UnknownName) bool { return u.Name == name })
		if at < 0 {
			if at = len(b.Unknown); at >= maxUnknownNames {
				continue
			}
			b.Unknown = append(b.Unknown, UnknownName{Name: name, FirstAt: now})
		}
		if b.Unknown[at].LastAt = now; kept {
			b.Unknown[at].Kept++
		}
	}
}

// Refuse records a rejected webhook.
func (b *Inbox) Refuse(r Refusal) {
	if text := []rune(r.Detail); len(text) > maxRefusalText {
		r.Detail = string(text[:maxRefusalText]) + "…"
	}
	b.Refused = slices.DeleteFunc(b.Refused, func(old Refusal) bool { return old.Code == r.Code && old.Verified == r.Verified })
	b.Refused = slices.Insert(b.Refused, 0, r)
	b.Refused = b.Refused[:min(len(b.Refused), maxRefusals)]
}

// Hear adds the status of recent webhooks to h. The integration becomes degraded if its last webhook was
// rejected within the past day. Webhooks without a valid signature do not affect the state.
func (h *Health) Hear(b *Inbox, now time.Time) {
	h.Inbox = b
	if b == nil || h.State != Healthy && h.State != Idle {
		return
	}
	for _, r := range b.Refused {
		if r.Verified && r.At.After(b.TakenAt) && now.Sub(r.At) < refusalLifetime {
			h.State, h.Since, h.Reason = Degraded, r.At, "its last webhook was rejected: "+r.Code
			if r.Detail != "" {
				h.Reason += ", " + r.Detail
			}
			return
		}
	}
}
