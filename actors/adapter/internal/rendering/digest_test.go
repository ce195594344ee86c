package rendering_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
)

// A digest is one message with a line per event. The mail carries the last invitation.
func TestDigests(t *testing.T) {
	t.Parallel()
	moved := adaptertest.SampleOf(t, "email", event.TypeTimelineUpdated)
	later := adaptertest.WithPayload(t, moved, map[string]any{"ceremonyTime": "2027-06-12T18:30:00+02:00"})
	guests := adaptertest.SampleOf(t, "email", event.TypeGuestCountChanged)
	events := []*event.Event{moved, later, guests}
	whatsapp := adaptertest.Connect(t, "whatsapp", `{"phone_number_id":"106540352242922","to":"+33612345678","mode":"text"}`, event.Secrets{"access_token": {event.SecretOf("token")}})
	for name, conn := range map[string]contract.Connection{"whatsapp": whatsapp, "slack": adaptertest.Connected(t, "slack"), "email": adaptertest.Connected(t, "email")} {
		digester, ok := conn.(contract.Digester)
		if !ok {
			t.Fatalf("%s makes no digests", name)
		}
		body, err := digester.EncodeDigest(events)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		text := string(body)
		if !strings.Contains(text, "3 updates") || strings.Count(text, "Timeline updated") < 2 || !strings.Contains(text, "Guest count changed") {
			t.Errorf("%s: %s", name, text)
		}
		if name == "email" && !strings.Contains(text, "2027-06-12T16:30:00Z") {
			t.Errorf("the invitation is not the last: %s", text)
		}
		if name == "whatsapp" && !strings.Contains(text, `"name":"digest"`) {
			t.Errorf("the template is not the digest's: %s", text)
		}
		if _, err := digester.EncodeDigest([]*event.Event{moved, {Type: "a.b", Payload: json.RawMessage(`[]`)}}); err == nil {
			t.Errorf("%s: a payload that is no object is told", name)
		}
	}
	// A long digest keeps the newest events, and its heading says if it covers several weddings.
	var many []*event.Event
	for i := range 60 {
		many = append(many, adaptertest.WithPayload(t, moved, map[string]any{"venue": fmt.Sprint("Hall-", i, "."), "coupleName": fmt.Sprint("Couple ", i/30)}))
	}
	body, err := adaptertest.Connected(t, "slack").(contract.Digester).EncodeDigest(many)
	if err != nil {
		t.Fatal(err)
	}
	for text, there := range map[string]bool{"60 updates: several weddings": true, "21 more": true, "Hall-20.": false, "Hall-21.": true, "Hall-59.": true} {
		if strings.Contains(string(body), text) != there {
			t.Errorf("%q is there: %v; in %s", text, !there, body)
		}
	}
}
