package webhook_test

import (
	"bytes"
	"compress/gzip"
	"net/http"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/webhook"
)

func packed(t *testing.T, text []byte) []byte {
	t.Helper()
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, err := z.Write(text)
	must(t, err)
	must(t, z.Close())
	return b.Bytes()
}

// Webhooks are accepted with compression, byte order marks and variations of the URL.
func TestBodyEncodings(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *webhook.Config) { c.MaxBytes = 64 << 10 })
	n.venue(t, nil)
	body := []byte(capacity(""))
	marked := append([]byte("\xef\xbb\xbf"), body...)
	for i, c := range []struct {
		name         string
		signed, sent []byte
		path         string
		svix         bool
	}{
		{name: "packed after it was signed", signed: body, sent: packed(t, body)},
		{name: "signed after it was packed", signed: packed(t, body), sent: packed(t, body)},
		{name: "with a byte-order mark", signed: marked, sent: marked},
		{name: "all of it", signed: marked, sent: packed(t, marked)},
		{name: "to an address with a slash at its end", signed: body, sent: body, path: "/"},
		{name: "with the headers of Svix", signed: body, sent: body, svix: true},
	} {
		h := sign(t, venueSecret, "msg_"+string(rune('a'+i)), n.clock.now(), c.signed)
		if bytes.HasPrefix(c.sent, []byte("\x1f\x8b")) {
			h.Set("Content-Encoding", "gzip")
		}
		for _, name := range []string{"Id", "Timestamp", "Signature"} {
			if c.svix {
				h.Set("Svix-"+name, h.Get("Webhook-"+name))
				h.Del("Webhook-" + name)
			}
		}
		if a := n.do(t, "POST", venuePath+c.path, h, c.sent); a.status != 202 {
			t.Errorf("%s: %d %s", c.name, a.status, a.body)
		}
	}
	bomb := packed(t, []byte(strings.Repeat(" ", 65<<10)))
	for want, c := range map[string]struct {
		encoding string
		body     []byte
	}{
		problem.BodyTooLarge:   {"gzip", bomb},
		problem.BodyUnreadable: {"br", body},
	} {
		h := http.Header{"Content-Encoding": {c.encoding}}
		n.audited()
		a := n.do(t, "POST", venuePath, h, c.body)
		if audits := n.audited(); a.code(t) != problem.SignatureInvalid || len(audits) != 1 || audits[0].Outcome != want {
			t.Errorf("%s: %d %s, audited %+v", want, a.status, a.body, audits)
		}
	}
}

// An unreadable message is reported by its ID and does not affect the other messages.
func TestOneUnreadableMessage(t *testing.T) {
	t.Parallel()
	s := &scripted{reception: contract.Reception{Messages: []event.Message{
		{ID: "m1", Err: &contract.DecodeError{Field: "messages[0].from", Reason: "is missing"}}, message("m2", `{"coupleId":"c1"}`),
	}}}
	n := scriptedNode(t, s)
	a := n.do(t, "POST", venuePath, nil, []byte(`{}`))
	if got := a.events(t); a.status != 202 || len(got.Events) != 1 || len(got.Refused) != 1 || !strings.Contains(a.body, `"id":"m1"`) || !strings.Contains(a.body, "messages[0].from") {
		t.Errorf("%d %s", a.status, a.body)
	}
	if audits := n.audited(); len(audits) != 2 || !strings.Contains(audits[0].Detail, "m1") {
		t.Errorf("audited %+v", audits)
	}
}
