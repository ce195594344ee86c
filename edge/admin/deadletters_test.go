package admin_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// mapTo maps all channels under c to an integration.
func (n *node) mapTo(t *testing.T, id string) {
	t.Helper()
	_, err := n.registry.PutMapping(t.Context(), event.Mapping{V: event.Version, ID: "m-" + id, Pattern: "c:*", Targets: []event.Target{{Integration: id}}})
	must(t, err)
}

// happen publishes an event with the payload.
func (n *node) happen(t *testing.T, channel, payload string) {
	t.Helper()
	in, err := ingest.New(ingest.Config{Log: n.journal})
	must(t, err)
	_, err = in.Publish(t.Context(), ingest.Draft{Channel: channel, Type: "timeline.updated", Payload: json.RawMessage(payload), Source: "test"})
	must(t, err)
}

// dead waits until there are count dead letters and returns them.
func (n *node) dead(t *testing.T, count int) []journal.StoredDeadLetter {
	t.Helper()
	return testkit.Eventually(t, strconv.Itoa(count)+" dead letters", func() ([]journal.StoredDeadLetter, bool) {
		all, err := n.journal.DeadLetters(t.Context(), journal.DeadQuery{})
		must(t, err)
		return all, len(all) == count
	})
}

// refusing starts a node whose integration "a" has count dead letters.
func refusing(t *testing.T, count int) (*node, []journal.StoredDeadLetter) {
	t.Helper()
	n := start(t)
	n.connect(t, "a", nil)
	n.mapTo(t, "a")
	n.sim.Faults().Add(vendors.Fault{Status: http.StatusUnprocessableEntity})
	for i := range count {
		n.happen(t, fmt.Sprint("c:", i+1), fmt.Sprintf(`{"coupleId":"c%d","coupleName":"Ada & Bo %d","note":"<i>first</i>"}`, i+1, i+1))
	}
	letters := n.dead(t, count)
	n.sim.Faults().Clear()
	return n, letters
}

func TestDeadLetterFiltersAndDetails(t *testing.T) {
	t.Parallel()
	n, letters := refusing(t, 3)
	b := n.signedIn(t, adminKey)
	for query, want := range map[string]int{
		"": 3, "?integration=a": 3, "?integration=b": 0, "?vendor=webhook": 3, "?vendor=slack": 0, "?reason=http_422": 3, "?reason=park_limit": 0,
		"?type=timeline.updated": 3, "?type=x.y": 0, "?channel=c:2": 1, "?channel=+c:*+": 3, "?since=1h": 3, testkit.NextYear("?since=YYYY-06-01T00:00:00Z"): 0,
		fmt.Sprintf("?after=%d", letters[0].Seq): 2,
	} {
		got := b.get("/admin/dead-letters" + query)
		if rows := strings.Count(got.body, `<tr id="letter-`); got.status != http.StatusOK || rows != want {
			t.Errorf("%s: %d with %d rows, want %d", query, got.status, rows, want)
		}
	}
	for query, want := range map[string]string{"?since=noon": "&#34;noon&#34;", "?channel=a::b": `class="notice warn"`, "?integration=no+one": `class="notice warn"`} {
		if got := b.get("/admin/dead-letters" + query); got.status != http.StatusOK || !strings.Contains(got.body, want) {
			t.Errorf("%s: %d without %s", query, got.status, want)
		}
	}
	b.get("/admin/dead-letters").shows(t, "Ada &amp; Bo 2", "HTTP 422")
	ctx := timeout(t)
	b.listen(ctx, "/admin/audit/live").next("badge-dead", ">3<")
	_, secret := n.sim.Integration("a")
	n.sim.Faults().Add(vendors.Fault{Status: http.StatusUnprocessableEntity})
	n.happen(t, "c:9", `{"coupleId":"c9","note":"it is `+secret.Current("signing").Reveal()+`"}`)
	last := n.dead(t, 4)[3]
	page := b.get(fmt.Sprintf("/admin/dead-letters/%d", last.Seq)).body
	for _, want := range []string{"The vendor responded with HTTP 422", "c:9", "[secret]", last.Letter.Delivery.ID, "Replay preview", "Replays are sent now"} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %s", want)
		}
	}
	if strings.Contains(page, secret.Current("signing").Reveal()) {
		t.Error("the page shows a secret")
	}
	for _, path := range []string{"999999", "x"} {
		if got := b.get("/admin/dead-letters/" + path); got.status != http.StatusNotFound || !strings.Contains(got.body, "This failed delivery no longer exists") {
			t.Errorf("%s: %d", path, got.status)
		}
	}
}

func TestOneDeadLetterIsReplayedOrDiscarded(t *testing.T) {
	t.Parallel()
	n, letters := refusing(t, 2)
	b := n.signedIn(t, adminKey)
	at := func(i int, act string) string { return fmt.Sprintf("/admin/dead-letters/%d/%s", letters[i].Seq, act) }
	before := len(n.sim.Received())
	if got := b.post(at(0, "replay"), url.Values{}, htmx()...); got.status != http.StatusOK || !strings.Contains(got.body, letters[0].Letter.Delivery.ID) {
		t.Fatalf("replayed: %d %s", got.status, got.body)
	}
	testkit.EventuallyEqual(t, "the vendor to receive the replay", before+1, func() int { return len(n.sim.Received()) })
	if got := b.post(at(1, "discard"), url.Values{}, htmx()...); got.status != http.StatusOK || !strings.Contains(got.body, "discarded") {
		t.Errorf("discarded: %d %s", got.status, got.body)
	}
	n.dead(t, 0)
	for _, path := range []string{at(0, "replay"), at(1, "discard"), "/admin/dead-letters/x/replay", "/admin/dead-letters/x/discard"} {
		if got := b.post(path, url.Values{}, htmx()...); got.status != http.StatusNotFound {
			t.Errorf("%s again: %d", path, got.status)
		}
	}
	if got := n.audited(); !strings.Contains(got, "dead.replay ok, dead.discard ok, dead.replay dead_letter_unknown") {
		t.Errorf("audited: %s", got)
	}
}

func TestGiveUpPendingDelivery(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.connect(t, "a", nil)
	n.mapTo(t, "a")
	n.sim.Faults().Add(vendors.Fault{Status: http.StatusServiceUnavailable, RetryAfter: event.Duration(10 * time.Minute)})
	n.happen(t, "c:1", `{"coupleId":"c1"}`)
	b := n.signedIn(t, adminKey)
	button := regexp.MustCompile(`/admin/delivery/\w+/give-up`)
	path := testkit.Eventually(t, "the button", func() (string, bool) {
		path := button.FindString(b.get("/admin/deliveries?outcome=waiting").body)
		return path, path != ""
	})
	testkit.EventuallyEqual(t, "the attempt to end", http.StatusOK, func() int { return b.post(path, url.Values{}, htmx()...).status })
	if reason := n.dead(t, 1)[0].Letter.Reason; reason != event.ReasonGivenUp {
		t.Errorf("the dead letter's reason is %s", reason)
	}
	if got := b.post(path, url.Values{}, htmx()...); got.status != http.StatusNotFound && got.status != http.StatusConflict {
		t.Errorf("a second click: %d %s", got.status, got.body)
	}
	if got := n.audited(); !strings.Contains(got, "delivery.give_up ok") {
		t.Errorf("audited: %s", got)
	}
}

func TestBulkReplayRunsInSteps(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n, letters := refusing(t, 30)
	b := n.signedIn(t, adminKey)
	post := func(act string, form url.Values, want ...string) string {
		t.Helper()
		got := b.post("/admin/dead-letters/"+act, form, htmx()...)
		for _, w := range want {
			if got.status != http.StatusOK || !strings.Contains(got.body, w) {
				t.Fatalf("%s %v: %d without %s: %s", act, form, got.status, w, got.body)
			}
		}
		return got.body
	}
	post("plan", url.Values{"all": {"1"}, "channel": {"c:nobody"}}, "No failed deliveries selected")
	plan := post("plan", url.Values{"all": {"1"}, "reason": {"http_422"}, "since": {"1h"}}, "Replay 30 failed deliveries?", "Replays are sent now", `name="until"`, `name="reason" value="http_422"`)
	if strings.Contains(plan, `value="1h"`) {
		t.Error("the plan keeps a relative time, which would change between steps")
	}
	seqs := []string{strconv.FormatUint(letters[0].Seq, 10), strconv.FormatUint(letters[1].Seq, 10)}
	post("plan", url.Values{"seq": seqs}, "Replay 2 failed deliveries?", `name="seq" value="`+seqs[1])
	n.dead(t, 30)
	before := len(n.sim.Received())
	post("replay", url.Values{"seq": append([]string{"999999"}, seqs...), "total": {"3"}}, "2 of 3", "1 could not be replayed", "/admin/dead-letters/999999", "Done")
	step := post("replay", url.Values{"reason": {"http_422"}, "total": {"28"}}, "25 of 28 queued for delivery", `hx-trigger="load"`, `name="replayed" value="25"`, "Stop")
	_, after, _ := strings.Cut(step, `name="after" value="`)
	after, _, _ = strings.Cut(after, `"`)
	post("replay", url.Values{"reason": {"http_422"}, "total": {"28"}, "replayed": {"25"}, "after": {after}}, "28 of 28", "Done")
	n.dead(t, 0)
	testkit.EventuallyEqual(t, "the vendor to receive every replay", before+30, func() int { return len(n.sim.Received()) })
	for _, form := range []url.Values{{}, {"seq": {"x"}}, {"seq": make([]string, 51)}} {
		for _, act := range []string{"plan", "discard"} {
			if got := b.post("/admin/dead-letters/"+act, form, htmx()...); got.status != http.StatusUnprocessableEntity {
				t.Errorf("%s of %v: %d", act, form, got.status)
			}
		}
	}
	if got := b.post("/admin/dead-letters/plan", url.Values{"all": {"1"}, "since": {"noon"}}, htmx()...); got.status != http.StatusUnprocessableEntity {
		t.Errorf("since noon: %d", got.status)
	}
}

func TestDiscardSelectedDeadLetters(t *testing.T) {
	t.Parallel()
	n, letters := refusing(t, 3)
	b := n.signedIn(t, adminKey)
	chosen := url.Values{"seq": {strconv.FormatUint(letters[0].Seq, 10), strconv.FormatUint(letters[2].Seq, 10), "999999"}}
	if got := b.post("/admin/dead-letters/discard", chosen, htmx()...); got.status != http.StatusOK || !strings.Contains(got.body, "2 failed deliveries discarded. 1 had already been") {
		t.Errorf("%d %s", got.status, got.body)
	}
	if left := n.dead(t, 1); left[0].Seq != letters[1].Seq {
		t.Errorf("left is %d", left[0].Seq)
	}
}

// The replay dialog describes what the integration will do with the delivery in its current state.
func TestReplayDialogDescribesIntegrationState(t *testing.T) {
	t.Parallel()
	n, letters := refusing(t, 1)
	b := n.signedIn(t, adminKey)
	page := fmt.Sprintf("/admin/dead-letters/%d", letters[0].Seq)
	e, _ := n.registry.Lookup("a")
	in := e.Copy()
	in.Paused = &event.Pause{Reason: "moving", By: "x"}
	in, err := n.registry.Put(t.Context(), in)
	must(t, err)
	b.await(page, "pending until it is resumed")
	in.Paused, in.Disabled = nil, true
	_, err = n.registry.Put(t.Context(), in)
	must(t, err)
	b.await(page, "would be skipped")
	must(t, n.registry.Delete(t.Context(), "a"))
	b.await(page, "nothing can be replayed")
	if got := b.post(page+"/replay", url.Values{}, htmx()...); got.status != http.StatusConflict {
		t.Errorf("replay to a deleted integration: %d %s", got.status, got.body)
	}
}

func TestDeadLettersNeedTheirScopes(t *testing.T) {
	t.Parallel()
	n, letters := refusing(t, 1)
	key := func(scopes ...access.Scope) string {
		_, text, err := n.keys.Create(t.Context(), access.Everybody("x"), access.Key{Name: "k", Scopes: scopes})
		must(t, err)
		return text.Reveal()
	}
	if got := n.signedIn(t, key(access.IntegrationsRead)).get("/admin/dead-letters"); got.status != http.StatusForbidden {
		t.Errorf("without dead-letters:read: %d", got.status)
	}
	b := n.signedIn(t, key(access.DeadRead))
	page := fmt.Sprintf("/admin/dead-letters/%d", letters[0].Seq)
	for _, path := range []string{"/admin/dead-letters", page} {
		if got := b.get(path); got.status != http.StatusOK || strings.Contains(got.body, "Replay") && path != page || strings.Contains(got.body, "Discard…") {
			t.Errorf("%s: %d %s", path, got.status, got.body)
		}
	}
	if got := b.get(page); !strings.Contains(got.body, "lacks channels:read") {
		t.Error("it does not say why there is no preview")
	}
	for _, path := range []string{page + "/replay", page + "/discard", "/admin/dead-letters/replay", "/admin/dead-letters/discard"} {
		if got := b.post(path, url.Values{"seq": {"1"}}, htmx()...); got.status != http.StatusForbidden {
			t.Errorf("%s: %d", path, got.status)
		}
	}
}
