package email_test

import (
	"encoding/json"
	"testing"

	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
)

// TestNotice renders an event whose type no adapter knows.
func TestNotice(t *testing.T) {
	t.Parallel()
	ev := adaptertest.SampleOf(t, "email", event.TypeTimelineUpdated)
	other := *ev
	other.Type = event.TypeClientMessage
	other.Payload = json.RawMessage(`{
		"coupleId": "cpl_1", "bakerId": "b_1", "cakeLayers": 4, "previousCakeLayers": 3, "previousOwner": "Zoë",
		"glutenFree": true, "empty": "", "nothing": null, "nested": {"x": 1}, "": "no name", "tastingAt": "2026-05-01T10:00:00Z",
		"schedule": ["10:00 oven", 7, "", {"time": "2026-05-01T12:00:00+02:00", "title": "Icing\nand more"}, [], {"x": 1}]
	}`)
	text := adaptertest.Encoded(t, adaptertest.Connected(t, "email"), &other)["text"]
	want := `Message about a wedding: cpl_1
Cake layers: 4 (was 3)
Gluten free: yes
Previous owner: Zoë
Tasting at: Friday 1 May 2026, 10:00 (UTC+00:00)

Schedule
10:00 oven
7
Friday 1 May 2026, 12:00 (UTC+02:00)  Icing and more
`
	if text != want {
		t.Errorf("got\n%s\nwant\n%s", text, want)
	}
	bare := *ev
	bare.Payload = json.RawMessage(`{"ceremonyTime":"2026-06-20T16:00:00+02:00","schedule":"  "}`)
	if text := adaptertest.Encoded(t, adaptertest.Connected(t, "email"), &bare)["text"]; text != "Timeline updated\nCeremony: Saturday 20 June 2026, 16:00 (UTC+02:00)\n" {
		t.Errorf("got %q", text)
	}
}
