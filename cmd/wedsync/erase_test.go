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
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// Without ClickHouse, erasing also removes the wedding's records from the log.
func TestEraseWithoutClickHouse(t *testing.T) {
	t.Parallel()
	d := newBench(t)
	season := d.manifest(`
integrations:
  - {id: studio, vendor: studiocloud, everybody: true, settings: {url: "https://crm.example.com/hooks"}, secrets: {signing: whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw}}
mappings:
  - {id: all, pattern: "couple:updates:*", targets: [{integration: studio}]}
`)
	d.do("apply", "--yes", "-f", season)
	d.do("publish", "couple:updates:c1", "no.such.type", `{"coupleId":"c1"}`) // the delivery is skipped, which creates a record
	testnode.ExpectAfter(d.node, 0, "the delivery's record", func() (string, bool) {
		entries, err := d.node.Journal.Records(t.Context(), 0, 100, time.Millisecond)
		return fmt.Sprintf("%d records, %v", len(entries), err), slices.ContainsFunc(entries, func(e event.RecordEntry) bool { return e.Record.Delivery != nil })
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

// firstText is a writer that saves the first text written and then closes ch.
type firstText struct {
	once sync.Once
	ch   chan struct{}
	text string
}

func (w *firstText) Write(p []byte) (int, error) {
	w.once.Do(func() { w.text = string(p); close(w.ch) })
	return len(p), nil
}

func TestErasePrintsProgress(t *testing.T) {
	t.Parallel()
	waits := &firstText{ch: make(chan struct{})}
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		select {
		case <-waits.ch:
		case <-time.After(testkit.Timeout):
			t.Error("no progress was printed")
		}
		fmt.Fprint(w, `{"analytics":true,"removed":{"events":2},"left":{"rows":1}}`)
	}))
	t.Cleanup(node.Close)
	var out strings.Builder
	code := command(t.Context(), []string{"erase", "c1", "--yes", "--addr", node.URL, "--key", "key"},
		cli.World{Stdin: strings.NewReader(""), Stdout: &out, Stderr: waits})
	if code != exitFailed || !strings.HasPrefix(waits.text, "the node is searching its log (") || !strings.Contains(out.String(), "removed") {
		t.Errorf("exit code %d, printed %q and %q; want a failure, since something is left", code, waits.text, out.String())
	}
}

// Erasing finds a couple by ownership and a person in any payload field, removes the resulting deliveries too,
// and keeps other people's data.
func TestEraseFindsEveryMention(t *testing.T) {
	t.Parallel()
	d := newBench(t)
	d.do("apply", "--yes", "-f", d.manifest(`
integrations:
  - {id: studio, vendor: studiocloud, everybody: true, settings: {url: "https://crm.example.com/hooks"}, secrets: {signing: whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw}}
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
		{"supplier:42:messages:c9", `{"coupleId":"c9","text":"Is the garden free?"}`},
		{"supplier:42", timeline(`,"about":[{"booking":"c9"}],"phone":"+33 6 12 34 56 78"`)}, // it is another wedding's
		{"supplier:42", timeline(`,"contact":{"email":"Ada@Venue.example"}`)},
		{"supplier:42", timeline(`,"contact":{"email":"nada@venue.example"}`)},
		{"couple:updates:c99", `{"text":"We are 9"}`},
	} {
		d.do("publish", e.channel, "timeline.updated", e.payload)
	}
	testnode.ExpectAfter(d.node, 0, "one event and its pending delivery", func() (dataCounts, bool) {
		var e eraseResult
		d.read(&e, "erase", "--person", "ada@venue.example", "--dry-run")
		return e.Left, e.Left.Events == 1 && e.Left.Deliveries == 1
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
	if e.Removed.Events != 2 || e.Removed.Deliveries > 0 || len(e.Settings) != 1 || e.Settings[0].ID != "own" || !strings.Contains(errors, "settings still mention") {
		t.Errorf("of the couple: %+v, %s", e, errors)
	}
	d.do("integrations", "delete", "own")
	if e, errors = erase("--person", "ada@venue.example"); e.Removed.Events != 1 || errors != "" {
		t.Errorf("of the contact: %+v, %s", e, errors)
	}
	out := d.do("erase", "c9", "--yes")
	if !strings.Contains(out, "backups") || !strings.Contains(out, "until you delete them") {
		t.Errorf("the output does not mention backups: %s", out)
	}
	for channel, want := range map[string]int{"couple:updates:c9": 0, "supplier:42:messages:c9": 0, "supplier:42": 2, "couple:updates:c99": 1} {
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

// Deliveries held for a digest are exported and erased like other pending deliveries.
func TestEraseReachesDigests(t *testing.T) {
	t.Parallel()
	d := newBench(t)
	d.do("apply", "--yes", "-f", d.manifest(`
integrations:
  - {id: team, vendor: slack, everybody: true, paused: {reason: x}, settings: {channel: C1, base_url: "http://`+downAddr(t)+`"}, secrets: {bot_token: xoxb-1-abc}}
mappings:
  - {id: all, pattern: "planner:*", targets: [{integration: team, digest: {window: 24h}}]}
`))
	for _, couple := range []string{"maja-7", "maja-70"} {
		d.do("publish", "planner:"+couple, "timeline.updated", `{"coupleId":"`+couple+`","coupleName":"`+couple+`","ceremonyTime":"2027-06-12T16:00:00+02:00"}`)
	}
	for _, couple := range []string{"maja-7", "maja-70"} {
		testnode.ExpectEqual(d.node, "the event, its copy for the couple and one held delivery of "+couple, [2]int{2, 1}, func() [2]int {
			var got struct{ Data map[string][]json.RawMessage }
			d.read(&got, "export-data", couple)
			return [2]int{len(got.Data["events"]), len(got.Data["deliveries"])}
		})
	}
	var e eraseResult
	if d.read(&e, "erase", "maja-7", "--yes"); e.Removed.Events != 2 || e.Removed.Deliveries != 1 || !e.Left.none() {
		t.Errorf("erased %+v", e)
	}
	if d.read(&e, "erase", "maja-70", "--dry-run"); e.Left.Events != 2 || e.Left.Deliveries != 1 {
		t.Errorf("of the others there is %+v", e)
	}
}
