package ingest_test

import (
	"bytes"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/ingest"
)

func prepareVerbatim(t *testing.T, payload string) *event.Event {
	t.Helper()
	d := draft(payload)
	d.Verbatim = true
	ev, err := newIngest(t, ingest.Config{Log: &memoryLog{}}).Prepare(d)
	if err != nil {
		t.Fatal(err)
	}
	return ev
}

func TestOriginalsRestoreThePayload(t *testing.T) {
	t.Parallel()
	for payload, changed := range map[string]int{
		`{}`: 0,
		`{"a":"x < y & z","originals":{"b":"<vegan>"}}`:                           0,
		`{"a":"<br>","b":1.50,"c":{"d":["e","<p>f</p>"],"g":2},"h":[]}`:           2,
		`{"<i>a</i>":"\ud800","schedule":[{"title":"<b>Vows</b>"}],"b":"\u0000"}`: 3,
	} {
		stored, err := event.Encode(prepareVerbatim(t, payload))
		var ev, public event.Event
		if err != nil || event.Decode(stored, &ev) != nil || event.Decode(event.Public(stored), &public) != nil {
			t.Fatalf("%s is stored as %s: %v", payload, stored, err)
		}
		if got := ev.Originals.Restore(ev.Payload); string(got) != payload || len(ev.Originals) != changed {
			t.Errorf("%s is restored as %s from %d originals", payload, got, len(ev.Originals))
		}
		if public.Originals != nil || !bytes.Equal(public.Payload, ev.Payload) {
			t.Errorf("clients read %s as %+v", payload, public)
		}
	}
}

func TestOriginalsDoNotUndoAnAmendment(t *testing.T) {
	t.Parallel()
	ev := prepareVerbatim(t, `{"venue":"<b>Barn</b>","room":"<b>Loft</b>","notes":"<b>Hi</b>"}`)
	const want = `{"notes":"<b>Hi</b>","venue":"Tent"}`
	if got := ev.Originals.Restore([]byte(`{"notes":"Hi","venue":"Tent"}`)); string(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
