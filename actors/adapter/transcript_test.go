package adapter_test

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/adaptertest"
	"github.com/wedsync/wedsync/actors/event"
)

func transcribe(t *testing.T, conn contract.Connection, channel string, ev *event.Event) *event.Transcript {
	t.Helper()
	body, err := conn.Encode(ev)
	if err != nil {
		t.Fatal(err)
	}
	return adapter.Transcribe(conn, &event.Delivery{Channel: channel, Body: body})
}

func TestTranscriptsStateTheChangeWithoutTheToken(t *testing.T) {
	t.Parallel()
	conns := map[string]contract.Connection{
		"a template that shows the token": adaptertest.ConnectWith(t, "whatsapp", map[string]any{"templates": map[string]any{
			"timeline.updated": map[string]any{"name": "moved", "parameters": []string{"$couple", "$summary", "$token"}},
		}}),
	}
	for _, vendor := range contract.Vendors() {
		if a, _ := adapter.Lookup(vendor); a.Describe().Reach.Personal() {
			conns[vendor] = adaptertest.Connected(t, vendor)
		}
	}
	for name, conn := range conns {
		got := transcribe(t, conn, "supplier:dashboard:42", adaptertest.AnHourLater(nil))
		if got == nil {
			t.Fatalf("%s has no transcript", name)
		}
		adaptertest.Has(t, got.Text, "Noor & Ivo", "16:00", "15:00")
		if strings.Contains(got.Subject+got.Text, adaptertest.TestToken) {
			t.Errorf("%s: %+v has the token", name, got)
		}
		if got := transcribe(t, conn, event.PlannerChannel+"w8", adaptertest.AnHourLater(nil)); got.Subject == "" || got.Text != "" {
			t.Errorf("%s: a notice to the planner has %+v, want only a heading", name, got)
		}
	}
}

func TestTranscriptsAreBounded(t *testing.T) {
	t.Parallel()
	long := adaptertest.AboutWedding("note.added", `{"notes":"`+strings.Repeat("ü ", 5000)+`"}`, nil)
	if got := transcribe(t, adaptertest.Connected(t, "email"), "a:b", long); utf8.RuneCountInString(got.Text) > 4000 {
		t.Errorf("the text has %d characters", utf8.RuneCountInString(got.Text))
	}
}

func TestSystemsHaveNoTranscript(t *testing.T) {
	t.Parallel()
	if got := transcribe(t, adaptertest.Connected(t, "webhook"), "a:b", adaptertest.AnHourLater(nil)); got != nil {
		t.Errorf("got %+v", got)
	}
}
