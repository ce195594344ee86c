package adapter_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
)

const (
	quotedToken = "bGVuYTQ.A1x-Yz_0123456789ab"
	quotedLink  = "https://sync.example.org/w/c/" + quotedToken
)

// signalsOf decodes a webhook, and describes its signals. It fails if an event has the token.
func signalsOf(t *testing.T, vendor, body string) string {
	t.Helper()
	got, err := adaptertest.Connected(t, vendor).(contract.Receiver).Decode(&contract.Inbound{Header: http.Header{}, Body: []byte(body)})
	if err != nil {
		t.Fatalf("%s: %v", body, err)
	}
	for _, m := range got.Messages {
		if !json.Valid(m.Payload) || strings.Contains(string(m.Payload), quotedToken[:16]) {
			t.Errorf("published %s", m.Payload)
		}
	}
	var all []string
	for i, s := range got.Signals {
		if i > 0 && s.ID == got.Signals[0].ID {
			t.Errorf("%s: two signals have the ID %q", body, s.ID)
		}
		kind := map[contract.SignalKind]string{contract.SignalOptIn: "in", contract.SignalOptOut: "out", contract.SignalIgnored: "warning"}[s.Kind]
		if s.Automatic {
			kind = "automatic"
		}
		all = append(all, strings.Join(strings.Fields(fmt.Sprintln(kind, s.Address, s.Text, s.Token)), " "))
	}
	return strings.Join(all, " | ")
}

func TestTextsBecomeReplies(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"Van broke down, running late":                        "+4917 Van broke down, running late",
		`The gate says "closed", see www.barn.example/gate.`:  `+4917 The gate says "closed", see [link].`,
		"Loved “Now at \"The Barn\". " + quotedLink + "”":     "+4917 Loved “…” " + quotedToken,
		"„Neue Zeit: " + quotedLink + "“ gefällt mir nicht":   "+4917 “…” gefällt mir nicht " + quotedToken,
		"A aimé « Nouvelle heure : 16:00 »":                   "+4917 A aimé “…”",
		"👎🏽 to “New time: 16:00”":                             "+4917 👎🏽 to “…”",
		"sync.example.org/c/" + quotedToken + " doesn't open": "+4917 [link] doesn't open " + quotedToken,
		"yes":    "in +4917 | +4917 yes",
		"Cancel": "out +4917 | +4917 Cancel",
		"stop":   "out +4917",
		" ":      "",
	} {
		body, _ := json.Marshal(map[string]string{"MessageSid": "SM1", "From": "+4917", "Body": text})
		if got := signalsOf(t, "sms", string(body)); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
	const picture = `{"MessageSid":"MM1","From":"+4917","Body":"ok","NumMedia":"1","MediaUrl0":"https://a.example/1","MediaContentType0":"image/png"}`
	if got := signalsOf(t, "sms", picture); got != "+4917 [picture] ok" {
		t.Errorf("a picture: %q", got)
	}
}

func TestWhatsAppMessagesBecomeReplies(t *testing.T) {
	t.Parallel()
	const hook = `{"object":"whatsapp_business_account","entry":[{"changes":[{"field":%q,"value":%s}]}]}`
	for message, want := range map[string]string{
		`"type":"text","text":{"body":"Don't stop the music"}`:                 "4917 Don't stop the music",
		`"type":"text","text":{"body":"Arrêt."}`:                               "out 4917",
		`"type":"text","text":{"body":"start"}`:                                "in 4917",
		`"type":"reaction","reaction":{"message_id":"w0","emoji":"👍"}`:         "4917 [reaction] 👍",
		`"type":"reaction","reaction":{"message_id":"w0"}`:                     "",
		`"type":"audio","audio":{"id":"7","voice":true}`:                       "4917 [voice note]",
		`"type":"system","system":{"body":"Changed number"}`:                   "automatic 4917 Changed number",
		`"type":"poll","poll":{"q":"https:\/\/x.org\/c\/` + quotedToken + `"}`: "4917 [a message that cannot be shown]",
		`"type":"text","text":{"body":"` + quotedLink + `?"}`:                  "4917 [link]? " + quotedToken,
	} {
		if got := signalsOf(t, "whatsapp", fmt.Sprintf(hook, "messages", `{"messages":[{"id":"w1","from":"4917",`+message+`}]}`)); got != want {
			t.Errorf("%s: got %q, want %q", message, got, want)
		}
	}
	for status, want := range map[string]bool{"PAUSED": true, "APPROVED": false} {
		got := signalsOf(t, "whatsapp", fmt.Sprintf(hook, "message_template_status_update", `{"event":"`+status+`","message_template_name":"moved"}`))
		if strings.HasPrefix(got, `warning Meta has paused the template "moved"`) != want {
			t.Errorf("%s: %q", status, got)
		}
	}
}

func TestOnlySlackMessagesToUsBecomeReplies(t *testing.T) {
	t.Parallel()
	const (
		hook    = `{"type":"event_callback","event_id":"Ev1","authorizations":[{"user_id":"UBOT","is_bot":true}],"event":{"user":"U2",%s}}`
		message = `"type":"message","channel":"C1","ts":"9.1",`
		thread  = message + `"thread_ts":"8.1","parent_user_id":`
	)
	for ev, want := range map[string]string{
		thread + `"UBOT","text":"&gt; Now at 16:00 <` + quotedLink + `>\nToo late for us"`: "C1 Too late for us " + quotedToken,
		thread + `"U3","text":"Lunch?"`: "",
		message + `"text":"Lunch?"`:     "",
		message + `"subtype":"message_changed","message":{"user":"U2","ts":"9.0","thread_ts":"8.1","text":"No"}`: "C1 [edited] No",
		`"type":"message","channel":"D1","channel_type":"im","ts":"9.1","text":"ok"`:                             "U2 ok",
		`"type":"reaction_added","reaction":"x","item_user":"UBOT","item":{"channel":"C1","ts":"8.1"}`:           "C1 [reaction] :x:",
		`"type":"reaction_added","reaction":"x","item_user":"U3","item":{"channel":"C1","ts":"8.1"}`:             "",
	} {
		if got := signalsOf(t, "slack", fmt.Sprintf(hook, ev)); got != want {
			t.Errorf("%s: got %q, want %q", ev, got, want)
		}
	}
}

func FuzzWithoutLinks(f *testing.F) {
	f.Add("see (", ").")
	f.Add("https://safe.example/?url=", "&x=1")
	f.Fuzz(func(t *testing.T, before, after string) {
		if strings.Contains(before+after, quotedToken[8:]) {
			return
		}
		if got := protocol.WithoutLinks(before + quotedLink + after); strings.Contains(got, quotedToken) {
			t.Errorf("got %q", got)
		}
	})
}
