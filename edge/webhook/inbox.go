package webhook

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/problem"
)

const (
	// inboxNotes limits inbox writes per minute, for each integration and outcome.
	inboxNotes = 3
	// inboxTimeout limits one inbox write. A failed write does not fail the webhook.
	inboxTimeout = 2 * time.Second
)

// recordAccepted records a webhook in the integration's inbox, if it has produced an event.
func (h *Handler) recordAccepted(c *call, a *response) {
	if a.first != "" {
		h.note(c, "", func(b *event.Inbox) { b.TakenAt, b.Taken = c.now.UTC(), a.first })
	}
}

// recordRejected records a rejected webhook in the integration's inbox, unless the cause is a server error.
func (h *Handler) recordRejected(c *call, p *problem.Problem) {
	if p.Status >= 500 {
		return
	}
	r := event.Refusal{At: c.now.UTC(), Code: p.Code, Detail: auditDetail(c, p), Verified: c.verified}
	h.note(c, p.Code, func(b *event.Inbox) { b.Refuse(r) })
}

// codeIgnored is the code in the inbox for what an accepted webhook has brought in vain.
const codeIgnored = "webhook_ignored"

// recordIgnored takes the signals of kind SignalIgnored out of a webhook, and records them in the integration's inbox.
func (h *Handler) recordIgnored(c *call, got *contract.Reception) {
	got.Signals = slices.DeleteFunc(got.Signals, func(s contract.Signal) bool {
		if s.Kind != contract.SignalIgnored {
			return false
		}
		r := event.Refusal{At: c.now.UTC(), Code: codeIgnored, Detail: s.Text, Verified: !s.Unverified}
		h.note(c, fmt.Sprint(codeIgnored, r.Verified), func(b *event.Inbox) { b.Refuse(r) })
		if len(got.Messages) == 0 {
			got.Ignored = cmp.Or(got.Ignored, s.Text)
		}
		return true
	})
}

// recordUnknown records a webhook's unknown names in the integration's inbox, with the result of [event.Inbox.NoteUnknown].
func (h *Handler) recordUnknown(c *call, names []string) (keep, first bool) {
	err := h.changeInbox(c, func(b *event.Inbox) { keep, first = b.NoteUnknown(names, c.now.UTC()) })
	if err == nil && !keep {
		h.routine.Add(routineKey(c, names), unlimited, unlimited, 0, c.now)
	}
	return keep || err != nil, first
}

// isRoutine reports whether this node has learned within the last hour that webhooks with these names are not kept. They then
// cost neither a read nor a write.
func (h *Handler) isRoutine(c *call, names []string) bool {
	allowed, _ := h.routine.Allow(routineKey(c, names), unlimited, c.now)
	return !allowed
}

// unlimited is a limit that webhooks alone never reach.
const unlimited = 1 << 30

func routineKey(c *call, names []string) string { return eventID(c.id, strings.Join(names, ",")) }

func (h *Handler) note(c *call, code string, change func(*event.Inbox)) {
	if !c.known {
		return
	}
	if ok, _ := h.notes.Allow(c.id+" "+code, inboxNotes, c.now); ok {
		_ = h.changeInbox(c, change) // best effort; the next webhook updates the inbox again
	}
}

func (h *Handler) changeInbox(c *call, change func(*event.Inbox)) error {
	if h.cfg.Inboxes == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), inboxTimeout)
	defer cancel()
	return h.cfg.Inboxes.Change(ctx, c.id, func(b *event.Inbox) {
		if c.verified && b.Since.IsZero() {
			b.Since = c.now.UTC()
		}
		change(b)
	})
}

var quoted = regexp.MustCompile(`"(?:[^"\\]|\\.)*"?`)

// describeDecodeError names the invalid field and the reason, with quoted values removed.
func describeDecodeError(bad *contract.DecodeError) string {
	reason := quoted.ReplaceAllString(bad.Reason, "…")
	if bad.Field == "" {
		return reason
	}
	return "field " + bad.Field + " " + reason
}
