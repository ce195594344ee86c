package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// Without ClickHouse nothing of the wedding is left in the log, the records that wait for one included.
func TestEraseWithoutClickHouse(t *testing.T) {
	t.Parallel()
	d := newBench(t)
	season := d.manifest(`
integrations:
  - {id: studio, vendor: studiocloud, settings: {url: "https://crm.example.com/hooks"}, secrets: {signing: whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw}}
mappings:
  - {id: all, pattern: "couple:updates:*", targets: [{integration: studio}]}
`)
	d.do("apply", "--yes", "-f", season)
	d.do("publish", "couple:updates:c1", "no.such.type", `{"coupleId":"c1"}`) // is skipped, and recorded so
	d.eventually("its record", func() bool {
		entries, err := d.node.Journal.Records(t.Context(), 0, 100, time.Millisecond)
		return err == nil && slices.ContainsFunc(entries, func(e event.RecordEntry) bool { return e.Record.Delivery != nil })
	})
	var erased eraseResult
	if err := json.Unmarshal([]byte(d.do("erase", "c1", "--yes", "--json")), &erased); err != nil {
		t.Fatal(err)
	}
	if want := (dataCounts{Events: 1, Records: 1}); erased.Analytics || erased.Removed != want || !erased.Left.none() {
		t.Errorf("erased %+v, want %+v", erased, want)
	}
	entries, err := d.node.Journal.Records(t.Context(), 0, 100, time.Second)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if e.Record.Delivery != nil || strings.Contains(string(e.Data), `"c1"`) {
			t.Errorf("the log still has %s", e.Data)
		}
	}
	if out := d.do("erase", "c1", "--yes", "--json"); !strings.Contains(out, "records") {
		t.Errorf("once more: %s", out)
	}
}

// firstText is closed by the first that is written.
type firstText struct {
	once sync.Once
	ch   chan struct{}
	text string // of the first
}

func (w *firstText) Write(p []byte) (int, error) {
	w.once.Do(func() { w.text = string(p); close(w.ch) })
	return len(p), nil
}

// Who waits for a long erasure sees that it goes on.
func TestEraseTellsThatItGoesOn(t *testing.T) {
	t.Parallel()
	waits := &firstText{ch: make(chan struct{})}
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		select {
		case <-waits.ch:
		case <-time.After(2 * time.Minute):
			t.Error("nothing is told to who waits")
		}
		fmt.Fprint(w, `{"analytics":true,"removed":{"events":2},"left":{"rows":1}}`)
	}))
	t.Cleanup(node.Close)
	var out strings.Builder
	code := command(t.Context(), []string{"erase", "c1", "--yes", "--addr", node.URL, "--key", "key"},
		world{stdin: strings.NewReader(""), stdout: &out, stderr: waits})
	if code != exitFailed || !strings.HasPrefix(waits.text, "the node goes through its log, for 2s now") || !strings.Contains(out.String(), "removed") {
		t.Errorf("%d, told %q and %q; want a failure, since something is left", code, waits.text, out.String())
	}
}

// Whatever names a couple or a person is found, wherever it does; what comes of it goes too, and others' stays.
func TestEraseFindsWhoIsNamed(t *testing.T) {
	t.Parallel()
	d := newBench(t)
	d.do("apply", "--yes", "-f", d.manifest(`
integrations:
  - {id: studio, vendor: studiocloud, settings: {url: "https://crm.example.com/hooks"}, secrets: {signing: whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw}}
  - {id: own, vendor: studiocloud, owner: {coupleId: c9}, settings: {url: "https://crm.example.com/hooks"}, secrets: {signing: whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw}}
mappings:
  - {id: all, pattern: "supplier:*", targets: [{integration: studio}]}
`))
	d.do("integrations", "pause", "studio")
	timeline := func(more string) string {
		return `{"coupleId":"c1","ceremonyTime":"2027-06-12T16:00:00+02:00"` + more + `}`
	}
	for _, e := range []struct{ channel, payload string }{
		{"couple:updates:c9", `{"text":"We are 90 guests"}`},
		{"supplier:42:messages:c9", `{"text":"Is the garden free?"}`},
		{"supplier:42", timeline(`,"about":[{"booking":"c9"}],"phone":"+33 6 12 34 56 78"`)}, // what the CRM is sent does not name them
		{"supplier:42", timeline(`,"contact":{"email":"Ada@Venue.example"}`)},
		{"supplier:42", timeline(`,"contact":{"email":"nada@venue.example"}`)},
		{"couple:updates:c99", `{"text":"We are 9"}`},
	} {
		d.do("publish", e.channel, "timeline.updated", e.payload)
	}
	d.eventually("the deliveries wait", func() bool {
		var e eraseResult
		d.read(&e, "erase", "--person", "ada@venue.example", "--dry-run")
		return e.Left.Events == 1 && e.Left.Deliveries == 1
	})
	erase := func(args ...string) (e eraseResult, errors string) {
		t.Helper()
		got := d.run(append([]string{"erase", "--yes", "--json"}, args...)...)
		if err := json.Unmarshal([]byte(got.out), &e); err != nil || !e.Left.none() || len(e.Elsewhere) == 0 {
			t.Fatalf("%v: %+v, %v", args, got, err)
		}
		return e, got.errors
	}
	e, errors := erase("c9")
	if e.Removed.Events != 3 || e.Removed.Deliveries > 1 || len(e.Settings) != 1 || e.Settings[0].ID != "own" || !strings.Contains(errors, "settings still name it") {
		t.Errorf("of the couple: %+v, %s", e, errors)
	}
	d.do("integrations", "delete", "own")
	if e, errors = erase("--person", "ada@venue.example"); e.Removed.Events != 1 || errors != "" {
		t.Errorf("of the contact: %+v, %s", e, errors)
	}
	out := d.do("erase", "c9", "--yes")
	if !strings.Contains(out, "backups") || !strings.Contains(out, "until you delete them") {
		t.Errorf("backups are not told of: %s", out)
	}
	for channel, want := range map[string]int{"couple:updates:c9": 0, "supplier:42:messages:c9": 0, "supplier:42": 1, "couple:updates:c99": 1} {
		if left, err := d.node.Journal.History(t.Context(), channel, 0, 10); err != nil || len(left) != want {
			t.Errorf("%s has %d events, %v; want %d", channel, len(left), err, want)
		}
	}
	for _, wrong := range [][]string{{"erase", "--yes"}, {"erase", "c9", "--person", "a@b.example", "--yes"}, {"erase", "--person", "Ada", "--yes"}} {
		if got := d.run(wrong...); got.code == exitOK || got.errors == "" {
			t.Errorf("%v: %+v", wrong, got)
		}
	}
}

// What a digest gathers for later is exported and erased as what waits otherwise is.
func TestEraseReachesDigests(t *testing.T) {
	t.Parallel()
	d := newBench(t)
	d.do("apply", "--yes", "-f", d.manifest(`
integrations:
  - {id: team, vendor: slack, everybody: true, paused: {reason: x}, settings: {channel: C1, base_url: "http://127.0.0.1:1"}, secrets: {bot_token: xoxb-1-abc}}
mappings:
  - {id: all, pattern: "planner:*", targets: [{integration: team, digest: {window: 24h}}]}
`))
	for _, couple := range []string{"maja-7", "maja-70"} {
		d.do("publish", "planner:"+couple, "timeline.updated", `{"coupleName":"`+couple+`","ceremonyTime":"2027-06-12T16:00:00+02:00"}`)
	}
	d.eventually("the digests", func() bool {
		var got struct{ Data map[string][]json.RawMessage }
		d.read(&got, "export-data", "maja-7")
		return len(got.Data["events"]) == 1 && len(got.Data["deliveries"]) == 1
	})
	var e eraseResult
	if d.read(&e, "erase", "maja-7", "--yes"); e.Removed.Events != 1 || e.Removed.Deliveries != 1 || !e.Left.none() {
		t.Errorf("erased %+v", e)
	}
	if d.read(&e, "erase", "maja-70", "--dry-run"); e.Left.Events != 1 || e.Left.Deliveries != 1 {
		t.Errorf("of the others there is %+v", e)
	}
}
