package adapter_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
)

// A stored body that another adapter or a bug produced is rejected.
func TestStoredBody(t *testing.T) {
	t.Parallel()
	bot := adaptertest.Connect(t, "slack", `{"channel":"C1"}`, event.Secrets{"bot_token": {event.SecretOf("xoxb-1")}})
	for _, body := range []string{``, `null`, `[]`, `7`} {
		d := &event.Delivery{ID: "dlv_1", Body: json.RawMessage(body)}
		for name, conn := range map[string]contract.Connection{"whatsapp": adaptertest.Connected(t, "whatsapp"), "slack": bot} {
			if call, err := conn.Call(d, time.Unix(1, 0)); err == nil {
				t.Errorf("%s makes %s of the body %q", name, call.HTTP.Body, body)
			}
		}
	}
	if _, err := adaptertest.Connected(t, "email").Call(&event.Delivery{Body: json.RawMessage(`[]`)}, time.Unix(1, 0)); err == nil {
		t.Error("email takes the body []")
	}
	call, err := bot.Call(&event.Delivery{ID: "dlv_1", Body: json.RawMessage(`{}`)}, time.Unix(1, 0))
	if err != nil || !json.Valid(call.HTTP.Body) {
		t.Errorf("an empty object gives %v, %v", call, err)
	}
}
