package webhook

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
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

// isRepeat reports whether earlier dead letters of the integration had all of these unknown names. In doubt, it reports false.
func (h *Handler) isRepeat(ctx context.Context, c *call, names []string) bool {
	if h.cfg.Inboxes == nil {
		return false
	}
	b, _ := h.cfg.Inboxes.Get(ctx, c.id) // nil after an error
	if b == nil {
		return false
	}
	b.NoteUnknown(names, false, c.now) // in this copy, it adds the new names that there is room for
	return !slices.ContainsFunc(b.Unknown, func(u event.UnknownName) bool { return u.Kept == 0 && slices.Contains(names, u.Name) })
}

// note changes the integration's inbox, unless it has just been changed several times for this code.
func (h *Handler) note(c *call, code string, change func(*event.Inbox)) {
	if !c.known {
		return
	}
	if ok, _ := h.notes.Allow(c.id+" "+code, inboxNotes, c.now); ok {
		h.changeInbox(c, change)
	}
}

func (h *Handler) changeInbox(c *call, change func(*event.Inbox)) {
	if h.cfg.Inboxes == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), inboxTimeout)
	defer cancel()
	_ = h.cfg.Inboxes.Change(ctx, c.id, change) // best effort; the next webhook updates the inbox again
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
