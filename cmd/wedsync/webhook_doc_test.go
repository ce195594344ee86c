package main

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter"
)

// TestWebhookDocument applies the custom body examples in docs/vendors/webhook.md and sends a sample with each.
// It checks each request against the receiving system's documented format.
func TestWebhookDocument(t *testing.T) {
	t.Parallel()
	accepts := map[string]func(body map[string]any, query url.Values) bool{
		// learn.microsoft.com/en-us/connectors/teams, "Microsoft Teams webhook"; adaptivecards.io/explorer
		"teams": func(body map[string]any, query url.Values) bool {
			attachment, _ := body["attachments"].([]any)[0].(map[string]any)
			card, _ := attachment["content"].(map[string]any)
			text, _ := card["body"].([]any)[1].(map[string]any)
			return query.Get("sig") == "s3%cr3t" && body["type"] == "message" && card["type"] == "AdaptiveCard" &&
				attachment["contentType"] == "application/vnd.microsoft.card.adaptive" && text["type"] == "RichTextBlock" &&
				text["inlines"].([]any)[0] == "Amélie & Jonas: Grandmother Odile needs step-free access; no drone before 17:00."
		},
		// developers.google.com/workspace/chat/quickstart/webhooks
		"google-chat": func(body map[string]any, query url.Values) bool {
			return query.Get("token") == "s3%cr3t" && len(body) == 1 && strings.HasPrefix(body["text"].(string), "Amélie & Jonas: Grandmother")
		},
		"seating-plan": func(body map[string]any, _ url.Values) bool {
			return body["couple"] == "cpl_7Qm2x" && body["day"] == "2026-06-20" && body["programme"].([]any)[1] == "16:00 Ceremony"
		},
	}
	system := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		raw, _ := io.ReadAll(r.Body)
		var body map[string]any
		id, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
		if err := json.Unmarshal(raw, &body); err != nil || r.Header.Get("Content-Type") != "application/json" || !accepts[id](body, r.URL.Query()) {
			t.Errorf("%s was sent %v %s", r.URL, r.Header, raw)
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		w.WriteHeader(http.StatusAccepted)
	}))
	t.Cleanup(system.Close)
	c := testConfig(t)
	c.Delivery.AllowPrivate = []string{"127.0.0.0/8"}
	d := &desk{t: t, node: startNode(t, c)}
	tried := 0
	for _, text := range readDocument(t, "vendors/webhook.md").blocks["yaml"] {
		id := regexp.MustCompile(`id: (\S+)`).FindStringSubmatch(text)[1]
		if accepts[id] == nil {
			continue
		}
		text = regexp.MustCompile(`https://[^/\s]+`).ReplaceAllLiteralString(text, system.URL+"/"+id)
		text = strings.NewReplacer("url_secret: ...", "url_secret: s3%25cr3t", "whsec_...", adapter.NewSecret().Reveal()).Replace(text)
		d.do("apply", "-y", "-f", d.manifest(text))
		if out := d.do("integrations", "test", id); !strings.Contains(out, "delivered") {
			t.Errorf("%s: %s", id, out)
		}
		tried++
	}
	if tried != len(accepts) {
		t.Errorf("%d examples were found, not %d", tried, len(accepts))
	}
}
