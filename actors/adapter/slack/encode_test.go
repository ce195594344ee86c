package slack_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
)

// slackBlocks holds the message fields that the tests inspect.
type slackBlocks struct {
	Text   string
	Blocks []struct {
		Type     string
		BlockID  string `json:"block_id"`
		Text     *struct{ Type, Text string }
		Fields   []struct{ Text string }
		Elements []struct {
			Text     string
			Verbatim bool
		}
	}
}

func slackMessage(t *testing.T, ev *event.Event) slackBlocks {
	t.Helper()
	raw, err := adaptertest.Connected(t, "slack").Encode(ev)
	if err != nil {
		t.Fatal(err)
	}
	var m slackBlocks
	if err := json.Unmarshal(raw, &m); err != nil {
		t.Fatal(err)
	}
	return m
}

// TestSlackSizes fills every field beyond Slack's limits.
func TestSlackSizes(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("&é<", 1500)
	fields := map[string]any{"coupleName": long, "venue": long, "notes": long, "reason": long}
	for i := range 45 {
		fields[fmt.Sprintf("detail%03d%s", i, strings.Repeat("X", 100))] = long
	}
	entries := make([]any, 120)
	for i := range entries {
		entries[i] = map[string]any{"time": "10:00", "title": long[:1000]}
	}
	fields["schedule"] = entries
	m := slackMessage(t, adaptertest.WithPayload(t, adaptertest.SampleOf(t, "slack", event.TypeTimelineUpdated), fields))
	if len(m.Blocks) > 50 || len(m.Blocks) < 6 {
		t.Errorf("%d blocks", len(m.Blocks))
	}
	within := func(what, text string, limit int) {
		t.Helper()
		n := utf8.RuneCountInString(text)
		if n > limit || n == 0 || !utf8.ValidString(text) {
			t.Errorf("%s has %d characters, at most %d are allowed", what, n, limit)
		}
		for _, escape := range strings.Split(text, "&")[1:] {
			if !strings.HasPrefix(escape, "amp;") && !strings.HasPrefix(escape, "lt;") && !strings.HasPrefix(escape, "gt;") {
				t.Errorf("%s is cut inside an escape: %.10q", what, escape)
			}
		}
	}
	within("text", m.Text, 40_000)
	for _, b := range m.Blocks {
		switch b.Type {
		case "header":
			if n := utf8.RuneCountInString(b.Text.Text); n > 150 || b.Text.Type != "plain_text" {
				t.Errorf("the header has %d characters", n)
			}
		case "section":
			if len(b.Fields) > 10 || b.Text == nil && len(b.Fields) == 0 {
				t.Errorf("%d fields", len(b.Fields))
			}
			if b.Text != nil {
				within("a section", b.Text.Text, 3000)
			}
			for _, f := range b.Fields {
				within("a field", f.Text, 2000)
			}
		case "context":
			within("the context", b.Elements[0].Text, 2000)
		default:
			t.Errorf("block %q", b.Type)
		}
	}
}

func TestSlackText(t *testing.T) {
	t.Parallel()
	ev := adaptertest.WithPayload(t, adaptertest.SampleOf(t, "slack", event.TypeCapacityChanged), map[string]any{
		"coupleName": "<!channel> & co", "reason": "<https://evil.example|click>", "notes": "@here",
	})
	ev.ID = strings.Repeat("i", 300)
	m := slackMessage(t, ev)
	raw, _ := json.Marshal(m)
	if strings.Contains(string(raw), `*\n\u003c`) || strings.Contains(m.Text, "<") {
		t.Errorf("mrkdwn is not escaped: %s", raw)
	}
	if m.Text != "Venue capacity changed: &lt;!channel&gt; &amp; co" {
		t.Errorf("text %q", m.Text)
	}
	if len(m.Blocks[0].BlockID) != 255 {
		t.Errorf("block_id of %d bytes", len(m.Blocks[0].BlockID))
	}
	if last := m.Blocks[len(m.Blocks)-1]; last.Type != "context" || !last.Elements[0].Verbatim || last.BlockID != event.DeliveryID(ev.Channel, ev.ID, "int_1") {
		t.Errorf("context %+v", last)
	}
}

// A Slack channel error dead-letters the delivery if a mapping named the channel, and pauses the integration if
// it is the default channel.
func TestSlackChannelErrors(t *testing.T) {
	t.Parallel()
	conn := adaptertest.Connect(t, "slack", `{"channel":"C024BE91L"}`, event.Secrets{"bot_token": {event.SecretOf("xoxb-1")}})
	for _, c := range []struct {
		recipient, code string
		want            contract.Kind
	}{
		{"#florists", "is_archived", contract.KindDead},
		{"#florists", "channel_not_found", contract.KindDead},
		{"#florists", "token_revoked", contract.KindPause},
		{"", "is_archived", contract.KindPause},
	} {
		v := conn.Classify(&event.Delivery{Recipient: c.recipient}, &event.Answer{Status: 200, Body: []byte(`{"ok":false,"error":"` + c.code + `"}`)})
		if v.Kind != c.want || v.Reason != c.code {
			t.Errorf("%s to %q: %+v, want %v", c.code, c.recipient, v, c.want)
		}
	}
}
