package event

import (
	"slices"
	"time"
)

// Inbox is what came of an integration's webhooks lately.
type Inbox struct {
	TakenAt time.Time `json:"takenAt,omitzero"`  // when the last one was taken, to some seconds
	Taken   string    `json:"taken,omitempty"`   // type of its event, or of the first of them
	Refused []Refusal `json:"refused,omitempty"` // the last one of each code, the newest first
}

// Refusal is a webhook that was refused.
type Refusal struct {
	At       time.Time `json:"at"`
	Code     string    `json:"code"`             // such as webhook_undecodable, see /api/problems
	Detail   string    `json:"detail,omitempty"` // the field and what is wrong with it, without what it held
	Verified bool      `json:"verified"`         // its signature was good; else anybody may have sent it
}

// Bounds on an inbox.
const (
	maxRefusals    = 8
	maxRefusalText = 300
	inboxTellsFor  = 24 * time.Hour
)

// Refuse notes a refusal.
func (b *Inbox) Refuse(r Refusal) {
	if text := []rune(r.Detail); len(text) > maxRefusalText {
		r.Detail = string(text[:maxRefusalText]) + "…"
	}
	b.Refused = slices.DeleteFunc(b.Refused, func(old Refusal) bool { return old.Code == r.Code && old.Verified == r.Verified })
	b.Refused = slices.Insert(b.Refused, 0, r)
	b.Refused = b.Refused[:min(len(b.Refused), maxRefusals)]
}

// Hear adds what came of the integration's webhooks: one whose last was refused within a day is degraded. Webhooks that
// were not verified say nothing of it.
func (h *Health) Hear(b *Inbox, now time.Time) {
	h.Inbox = b
	if b == nil || h.State != Healthy && h.State != Idle {
		return
	}
	for _, r := range b.Refused {
		if r.Verified && r.At.After(b.TakenAt) && now.Sub(r.At) < inboxTellsFor {
			h.State, h.Since, h.Reason = Degraded, r.At, "its last webhook was rejected: "+r.Code
			if r.Detail != "" {
				h.Reason += ", " + r.Detail
			}
			return
		}
	}
}
