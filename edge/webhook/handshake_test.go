package webhook_test

import (
	"encoding/json"
	"net/url"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/problem"
)

// A handshake without credentials gets the same response for every ID. Only the audit log has the difference.
func TestHandshakeDoesNotRevealIntegrations(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	for _, id := range []string{"shop", "off"} {
		n.connect(t, event.Integration{
			ID: id, Vendor: "webhook", Category: "project-management", Disabled: id == "off",
			Settings: json.RawMessage(`{"url":"https://shop.example.com/x","signature":"none"}`),
		}, event.Secrets{})
	}
	for id, outcome := range map[string]string{"shop": "ok", "off": problem.IntegrationDisabled, "nobody": problem.IntegrationUnknown} {
		path := "/api/webhooks/webhook/" + id
		for query, want := range map[string]string{"": "ok", "?validationToken=b7": "b7"} {
			n.audited()
			if a := n.do(t, "GET", path+query, nil, nil); a.status != 200 || a.body != want {
				t.Errorf("%s%s: %d %s", id, query, a.status, a.body)
			}
			if audits := n.audited(); len(audits) != 1 || audits[0].Outcome != outcome || audits[0].Actor != "anonymous" {
				t.Errorf("%s%s: audited %+v", id, query, audits)
			}
		}
		if a := n.do(t, "GET", path+"?challenge="+strings.Repeat("x", 600), nil, nil); a.status != 401 {
			t.Errorf("%s with a long challenge: %d %s", id, a.status, a.body)
		}
	}
}

// An empty POST with a validationToken is a handshake. Only plain text comes back.
func TestHandshakeByPost(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	n.shop(t, "")
	for _, path := range []string{shopPath, "/api/webhooks/webhook/nobody"} {
		for _, token := range []string{"Validation: Testing reachability, Request-Id: 7-a", "4711"} {
			a := n.do(t, "POST", path+"?validationToken="+url.QueryEscape(token), nil, nil)
			if a.status != 200 || a.body != token || a.header.Get("Content-Type") != "text/plain; charset=utf-8" || a.header.Get("X-Content-Type-Options") != "nosniff" {
				t.Errorf("%s: %d %v %s", path, a.status, a.header, a.body)
			}
		}
	}
	for path, body := range map[string]string{
		shopPath + "?validationToken=%3Cb%3Eecho": "", shopPath + "?validationToken=echo": `{"order":1}`, shopPath: "",
		"/api/webhooks/slack/shop?validationToken=echo": "",
	} {
		if a := n.do(t, "POST", path, nil, []byte(body)); a.status != 401 || strings.Contains(a.body, "echo") {
			t.Errorf("%s %s: %d %s", path, body, a.status, a.body)
		}
	}
	if n.appended(t) != 0 {
		t.Errorf("%d events", n.appended(t))
	}
}
