package webhook_test

import (
	"context"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/webhook"
)

// patientInboxes ignores the handler's two-second limit on a write, which a busy machine may exceed.
type patientInboxes struct{ registry.Inboxes }

func (p patientInboxes) Change(ctx context.Context, id string, change func(*event.Inbox)) error {
	return p.Inboxes.Change(context.WithoutCancel(ctx), id, change)
}

// The inbox records webhook outcomes, including which field was invalid but not its value.
func TestInbox(t *testing.T) {
	t.Parallel()
	var inboxes registry.Inboxes
	n := start(t, func(c *webhook.Config) {
		inboxes.Bucket = c.Seen.(*seenBucket).Bucket
		c.Inboxes = patientInboxes{inboxes}
	})
	n.venue(t, nil)
	health := func() event.Health {
		t.Helper()
		box, err := inboxes.Get(t.Context(), venueID)
		must(t, err)
		h := event.Health{State: event.Healthy}
		h.Hear(box, n.clock.now())
		return h
	}
	if h := health(); h.Inbox != nil || h.State != event.Healthy {
		t.Errorf("before any: %+v", h)
	}
	n.do(t, "POST", "/api/webhooks/venuemaster/nobody", nil, []byte(`{}`))
	n.do(t, "POST", venuePath, nil, []byte(`{}`)) // unsigned, so it could be from anyone
	if h := health(); h.State != event.Healthy || len(h.Inbox.Refused) != 1 || h.Inbox.Refused[0].Verified || h.Inbox.Refused[0].Code != problem.SignatureMissing {
		t.Errorf("after one that is not signed: %+v", h)
	}
	n.audited()
	wrong := `{"type":"capacity.changed","data":{"venue_id":"ven_1","client_id":"c7","capacity":"Amélie"}}`
	for i := range 20 {
		n.send(t, "bad"+string(rune('a'+i)), wrong)
	}
	const why = "field data.capacity must be a whole number from 0 to 1000000; request "
	h := health()
	if r := h.Inbox.Refused; h.State != event.Degraded || len(r) != 2 || !r[0].Verified || len(r[0].Detail) < len(why) || r[0].Detail[:len(why)] != why {
		t.Errorf("after refusals: %+v", h)
	}
	if a := n.audited()[0]; a.Outcome != problem.WebhookUndecodable || a.Detail[:len(why)] != why {
		t.Errorf("audited: %+v", a)
	}
	n.clock.advance(time.Second)
	n.send(t, "good", capacity(""))
	if h := health(); h.State != event.Healthy || h.Inbox.Taken != "capacity.changed" || h.Inbox.TakenAt.IsZero() || len(h.Inbox.Refused) != 2 {
		t.Errorf("after a good one: %+v", h)
	}
	n.clock.advance(2 * time.Minute) // inbox writes are limited per minute
	n.send(t, "type", `{"type":"Amélie & Jonas","data":{}}`)
	if h := health(); h.Inbox.Refused[0].Detail[:len("field type … is not one of")] != "field type … is not one of" {
		t.Errorf("what it held is told: %+v", h.Inbox.Refused[0])
	}
}
