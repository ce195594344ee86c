package webhook_test

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/webhook"
)

// deadLetters stores kept webhooks in memory, unless a test makes it fail.
type deadLetters struct {
	mu   sync.Mutex
	err  error
	kept []*event.DeadLetter
}

func (d *deadLetters) KeepWebhook(_ context.Context, l *event.DeadLetter) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.err == nil {
		d.kept = append(d.kept, l)
	}
	return d.err
}

func (d *deadLetters) fail(err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.err = err
}

func (d *deadLetters) want(t *testing.T, count int) []*event.DeadLetter {
	t.Helper()
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.kept) != count {
		t.Fatalf("%d dead letters, want %d", len(d.kept), count)
	}
	return slices.Clone(d.kept)
}

// startKeeping starts a node with a venue, and a shop whose webhooks have no IDs.
func startKeeping(t *testing.T) (*node, *deadLetters) {
	t.Helper()
	dead := &deadLetters{}
	n := start(t, func(c *webhook.Config) {
		c.DeadLetters, c.Inboxes = dead, patientInboxes{registry.Inboxes{Bucket: c.Seen.(*seenBucket).Bucket}}
	})
	n.venue(t, nil)
	n.connect(t, event.Integration{
		ID: "shop", Vendor: "webhook", Category: "project-management", Channel: "orders",
		Settings: json.RawMessage(`{"verify_header":"X-Sign","incoming":"{type: body.kind, payload: {order: body.order}}"}`),
	}, event.Secrets{"webhook": {event.SecretOf("shop key")}})
	return n, dead
}

func TestASenderRepeatsAWebhookThatCouldNotBeKept(t *testing.T) {
	t.Parallel()
	n, dead := startKeeping(t)
	for i, c := range []struct {
		err  error
		want []int // for a refused webhook, an unknown type, an unknown field, and a missing value in a webhook without an ID
	}{
		{context.DeadlineExceeded, []int{503, 503, 503, 202}},
		{journal.ErrFull, []int{503, 200, 202, 202}},
	} {
		dead.fail(c.err)
		got := []int{
			n.send(t, fmt.Sprint("refused", i), `{"type":"capacity.changed","data":{}}`).status,
			n.send(t, fmt.Sprint("type", i), `{"type":"invoice.paid","data":{}}`).status,
			n.send(t, fmt.Sprint("field", i), capacity(`,"seats":5`)).status,
			n.order(t, "", fmt.Sprintf(`{"kind":"order.placed","number":%d}`, i)).status,
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("after %v: got %v, want %v", c.err, got, c.want)
		}
	}

	dead.fail(nil)
	n.send(t, "field0", capacity(`,"seats":5`))
	n.send(t, "another", capacity(`,"seats":6`))
	if kept := dead.want(t, 2); kept[0].Incoming.Repeat || !kept[1].Incoming.Repeat {
		t.Errorf("only the second stored letter is a repeat, but got %+v and %+v", kept[0].Incoming, kept[1].Incoming)
	}
}

func TestASecondReplayOfABatchWithoutIDsPublishesNothing(t *testing.T) {
	t.Parallel()
	n, dead := startKeeping(t)
	n.order(t, "", `[{"kind":"order.placed","order":1},{"kind":"not a type","order":2}]`)
	letter := dead.want(t, 1)[0]
	letter.Incoming.Published = nil // as if the settings of that time had refused both
	for i := range 2 {
		before := n.appended(t)
		if err := n.handler.Replay(t.Context(), letter); err == nil {
			t.Fatal("the invalid message was replayed")
		}
		if got := n.appended(t) - before; got != uint64(1-i) {
			t.Errorf("replay %d published %d events", i+1, got)
		}
		if a := n.order(t, "", fmt.Sprintf(`{"kind":"order.placed","order":%d}`, 3+i)); a.status != http.StatusAccepted {
			t.Fatalf("a live webhook: %d %s", a.status, a.body)
		}
	}
}

func TestAnUndecodableInteractionIsNotKept(t *testing.T) {
	t.Parallel()
	n, dead := startKeeping(t)
	n.connect(t, event.Integration{ID: "chat", Vendor: "slack", Channel: "chat"}, event.Secrets{
		"webhook_url": {event.SecretOf("https://slack.example.com/services/x")}, "signing_secret": {event.SecretOf("8f742231b10e8888abcd99yyyzzz85a5")},
	})
	const body = `{"type":"block_actions","token":"t0ken","response_url":"https://slack.example.com/r","actions":7}`
	at, mac := strconv.FormatInt(n.clock.now().Unix(), 10), hmac.New(sha256.New, []byte("8f742231b10e8888abcd99yyyzzz85a5"))
	mac.Write([]byte("v0:" + at + ":" + body))
	header := http.Header{"X-Slack-Request-Timestamp": {at}, "X-Slack-Signature": {"v0=" + hex.EncodeToString(mac.Sum(nil))}}
	if a := n.do(t, "POST", "/api/webhooks/slack/chat", header, []byte(body)); a.status != http.StatusUnprocessableEntity {
		t.Fatalf("%d %s", a.status, a.body)
	}
	dead.want(t, 0)
}
