package webhook_test

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/problem"
)

const shopPath = "/api/webhooks/webhook/shop"

// shop connects a sender with its own signature scheme and the given verify_id.
func (n *node) shop(tb testing.TB, id string) {
	tb.Helper()
	n.connect(tb, event.Integration{
		ID: "shop", Vendor: "webhook", Category: "project-management", Channel: "orders",
		Settings: json.RawMessage(`{"url":"https://shop.example.com/x","signature":"none","event_type":"order.placed","verify_header":"X-Sign","verify_id":"` + id + `"}`),
	}, event.Secrets{"webhook": {event.SecretOf("shop key")}})
}

func (n *node) order(tb testing.TB, batch, body string) answer {
	tb.Helper()
	mac := hmac.New(sha256.New, []byte("shop key"))
	mac.Write([]byte(body))
	return n.do(tb, "POST", shopPath, http.Header{"X-Sign": {hex.EncodeToString(mac.Sum(nil))}, "X-Batch": {batch}}, []byte(body))
}

// If the log fails in the middle of an array, the sender's retry stores each element exactly once and in order.
func TestArrayIsRetriedAsAWhole(t *testing.T) {
	t.Parallel()
	for _, id := range []string{"", "X-Batch", "body.order"} {
		t.Run("verify_id="+id, func(t *testing.T) {
			t.Parallel()
			n := start(t, nil)
			n.shop(t, id)
			var calls atomic.Int32
			publish := n.publish
			n.publish = func(ctx context.Context, d ingest.Draft) (ingest.Receipt, error) {
				if calls.Add(1) == 2 {
					return ingest.Receipt{}, problem.New(problem.LogUnavailable, "the log is down")
				}
				return publish(ctx, d)
			}
			const body = `[{"order":1}, {"order":2}, {"order":3}]`
			if a := n.order(t, "b1", body); a.status != 503 {
				t.Fatalf("while the log is down: %d %s", a.status, a.body)
			}
			a := n.order(t, "b1", body)
			got := a.events(t).Events
			if a.status != 202 || len(got) != 3 || !got[0].Duplicate || n.appended(t) != 3 {
				t.Fatalf("the retry: %d %s", a.status, a.body)
			}
			for i := range got {
				if ev := n.event(t, uint64(i+1)); string(ev.Payload) != fmt.Sprintf(`{"order":%d}`, i+1) {
					t.Errorf("event %d is %s", i+1, ev.Payload)
				}
			}
			if a := n.order(t, "b1", body); a.status != 200 || !a.events(t).Duplicate {
				t.Errorf("a repeat: %d %s", a.status, a.body)
			}
			want := uint64(5)
			if id == "body.order" { // only an element's own ID survives regrouping
				want = 4
			}
			if a := n.order(t, "b2", `[{"order":3},{"order":4}]`); a.status != 202 || n.appended(t) != want {
				t.Errorf("another array: %d %s, want %d events", a.status, a.body, want)
			}
		})
	}
}

func TestInvalidArrays(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	n.shop(t, "")
	a := n.order(t, "", `[{"order":1},"two",{"order":3}]`)
	if got := a.events(t); a.status != 202 || len(got.Events) != 2 || len(got.Refused) != 1 || got.Refused[0].Message != 1 {
		t.Errorf("one invalid element: %d %s", a.status, a.body)
	}
	if a := n.order(t, "", `[]`); a.status != 202 {
		t.Errorf("an empty array: %d %s", a.status, a.body)
	}
	for body, code := range map[string]string{
		`[{"order":4}`: problem.JSONMalformed, `[{"order":4}]]`: problem.JSONMalformed, `[{"a":1,"a":2}]`: problem.DuplicateKey,
		`[[]]`: problem.WebhookUndecodable, `4`: problem.PayloadNotObject,
	} {
		if a := n.order(t, "", body); a.code(t) != code {
			t.Errorf("%s: %d %s, want %s", body, a.status, a.body, code)
		}
	}
	if n.appended(t) != 2 {
		t.Errorf("%d events", n.appended(t))
	}
}
