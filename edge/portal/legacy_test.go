package portal_test

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	ics "github.com/arran4/golang-ical"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// shortHash is how earlier releases derived calendar IDs and UIDs.
func shortHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%x", sum[:12])
}

func (n *node) config(t *testing.T) *buckets.Bucket {
	t.Helper()
	config, err := n.journal.KV(t.Context(), "config")
	must(t, err)
	return config
}

// oldCalendar stores a calendar as the previous release did, and returns its ID and the path of its feed.
func (n *node) oldCalendar(t *testing.T, variable, owner string, entries ...string) (id, feed string) {
	t.Helper()
	id, channel := shortHash(fmt.Sprintf("%q=%q;", variable, owner)), "supplier:dashboard:"+owner
	if variable == "coupleId" {
		channel = "couple:updates:" + owner
	}
	_, err := n.config(t).Put(t.Context(), "portal-calendar."+id, fmt.Appendf(nil,
		`{"v":1,"owner":{%q:%q},"secret":"SECRET","name":"","language":"en","read":{%q:12},"weddings":{%s},"traced":true}`,
		variable, owner, channel, strings.Join(entries, ",")))
	must(t, err)
	return id, "/portal/calendars/" + id + ".SECRET.ics"
}

// oldEntry returns a stored entry. more holds further fields, each preceded by a comma.
func oldEntry(id, couple, more string) string {
	return fmt.Sprintf(testkit.NextYear(`%q:{"couple":%q,"start":"YYYY-05-01T12:00:00Z","changed":"2026-12-01T00:00:00Z","sequence":3%s}`), id, couple, more)
}

// migrate imports the calendars, as the migration does, and reports whether they still have old entries.
func (n *node) migrate(t *testing.T) bool {
	t.Helper()
	remain, err := n.calendars.Import(t.Context())
	must(t, err)
	all, err := n.config(t).List(t.Context(), "portal-calendar.*")
	must(t, err)
	for _, one := range all {
		if data := string(one.Data); strings.Contains(data, `"weddings":{"`) && !strings.Contains(data, `"imported":true`) {
			t.Errorf("%s is not marked as imported", one.Key)
		}
	}
	return remain
}

func (n *node) record(t *testing.T, id string) *wedding.Wedding {
	t.Helper()
	w, err := n.engine.Weddings().Get(t.Context(), id)
	must(t, err)
	return w
}

func TestUpgradeImportsCouplesCalendar(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.stateAt(t, time.Now().AddDate(-3, 0, 0), nil, "couple:updates:k1", "timeline.updated", `{"coupleName":"Retained"}`)
	own := oldEntry("k1", "Stored", testkit.NextYear(`,"end":"YYYY-05-01T20:00:00Z","venue":"Barn","channels":["couple:updates:k1"]`))
	planted := oldEntry("k2", "Planted", `,"weddingIds":["k1"]`)
	expired := `"k3":{"couple":"Past","start":"2025-05-01T12:00:00Z","changed":"2025-01-01T00:00:00Z"}`
	id, feed := n.oldCalendar(t, "coupleId", "k1", own, planted, expired)
	n.migrate(t)
	v := n.record(t, "k1").View(nil)
	if got := fmt.Sprint(v.Couple, v.Start, v.End, v.Place, len(v.Conflicts)); got != testkit.NextYear("RetainedYYYY-05-01T12:00:00ZYYYY-05-01T20:00:00ZBarn0") {
		t.Errorf("the wedding is %+v", v)
	}
	if n.record(t, "k2").Admits(facts.Owner{"coupleId": "k1"}) {
		t.Error("the couple's calendar gave them another wedding")
	}
	app := n.browser(t)
	app.lists(feed, "Planted", "Retained")
	if got := app.entry(feed, "Retained", ics.ComponentPropertyUniqueId); got != shortHash("k1")+"."+id+"@wedsync" {
		t.Errorf("the UID is %s", got)
	}

	stored, err := n.config(t).Get(t.Context(), "portal-calendar."+id)
	must(t, err)
	if data := string(stored.Data); !strings.Contains(data, `"Stored"`) || !strings.Contains(data, `:12}`) || strings.Contains(data, "Past") {
		t.Errorf("a node of the previous release reads %s", data)
	}
	n.oldCalendar(t, "coupleId", "k1", own, planted) // as after a crash
	n.migrate(t)
	if got := n.record(t, "k1").Version; got != v.Version {
		t.Errorf("a repeated import raised the version from %d to %d", v.Version, got)
	}
}

func TestImportReportsWhetherEntriesHaveYetToExpire(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.oldCalendar(t, "supplierId", "60", `"k3":{"couple":"Past","start":"2025-05-01T12:00:00Z","changed":"2025-01-01T00:00:00Z"}`)
	if n.migrate(t) {
		t.Error("an expired entry remains")
	}
	n.oldCalendar(t, "supplierId", "60", oldEntry("k1", "Ana", ""))
	if first, again := n.migrate(t), n.migrate(t); !first || !again {
		t.Errorf("an upcoming entry remains after the first import: %t, and after the second: %t", first, again)
	}
}

func TestUpgradeKeepsSuppliersEntriesPrivate(t *testing.T) {
	t.Parallel()
	n := start(t)
	owner := facts.Owner{"supplierId": "61"}
	n.state(t, nil, "couple:updates:k1", "timeline.updated", `{"coupleName":"Stated"}`)
	_, feed := n.oldCalendar(t, "supplierId", "61",
		oldEntry("k1", "Planted", `,"venue":"Nowhere"`), oldEntry("k2", "Only trace", `,"venue":"Barn"`), oldEntry("k3", "Hers", `,"venue":"Nowhere"`), oldEntry("a<b", "Odd", ""))
	n.oldCalendar(t, "coupleId", "k3", oldEntry("k3", "Theirs", ""))
	n.migrate(t)
	for id, want := range map[string]string{"k1": "Stated", "k2": "Only traceBarn", "k3": "Theirs"} {
		if w := n.record(t, id); w.View(nil).Couple+w.Facts.Location() != want || w.Admits(owner) {
			t.Errorf("%s is %+v", id, w.View(nil))
		}
	}

	app := n.browser(t)
	n.state(t, nil, "couple:updates:k2", "timeline.updated", `{"coupleName":"Later"}`)
	app.lists(feed, "Hers", "Only trace", "Planted")
	n.state(t, nil, "supplier:dashboard:61", "timeline.updated", testkit.NextYear(`{"coupleId":"k2","ceremonyTime":"YYYY-05-01T15:00:00Z"}`))
	if got := app.entry(feed, "Later", ics.ComponentPropertyDtStart, ics.ComponentPropertyLocation); got != testkit.NextYear("YYYY0501T150000Z Barn") {
		t.Errorf("as a participant she sees %s", got)
	}
	n.state(t, nil, "supplier:dashboard:61", "booking.confirmed", `{"coupleId":"k1"}`) // the wedding has no start
	app.lists(feed, "Hers", "Later", "Stated")
}

func TestUpgradeCompletesWeddingFromParticipantsCalendar(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.state(t, nil, "supplier:dashboard:68", "timeline.updated", `{"coupleId":"k1","venue":"Retained"}`)
	n.oldCalendar(t, "supplierId", "68", oldEntry("k1", "Cleo", `,"venue":"Barn"`))
	n.migrate(t)
	if v := n.record(t, "k1").View(nil); v.Couple != "Cleo" || v.Place != "Retained" {
		t.Errorf("the wedding is %+v", v)
	}
}

func TestEntriesStayInTheirCalendarUntilTheImport(t *testing.T) {
	t.Parallel()
	n := start(t)
	_, feed := n.oldCalendar(t, "supplierId", "69", oldEntry("k1", "Planted", `,"venue":"Nowhere"`), oldEntry("k2", "Only trace", ""))
	n.browser(t).lists(feed, "Only trace", "Planted")

	n.state(t, nil, "couple:updates:k1", "timeline.updated", `{"coupleName":"Replayed"}`)
	n.migrate(t)
	if place, couple := n.record(t, "k1").Facts.Location(), n.record(t, "k2").View(nil).Couple; place != "" || couple != "Only trace" {
		t.Errorf("the replayed wedding is at %q, and the other one is called %q", place, couple)
	}
}

func TestUpgradeKeepsCancellationInItsCalendar(t *testing.T) {
	t.Parallel()
	n := start(t)
	_, feed := n.oldCalendar(t, "supplierId", "62", oldEntry("k1", "Ana", `,"cancelled":true`))
	app := n.browser(t)
	app.lists(feed, "Cancelled: Ana")
	n.migrate(t)
	if v := n.record(t, "k1").View(nil); v.Status != facts.Planned || len(v.Problems) != 1 {
		t.Errorf("the wedding is %+v", v)
	}
	n.state(t, nil, "supplier:dashboard:62", "guest_count.changed", `{"coupleId":"k1","guestCount":40}`)
	app.lists(feed, "Cancelled: Ana")
	n.state(t, nil, "supplier:dashboard:62", "booking.confirmed", `{"coupleId":"k1"}`)
	app.lists(feed, "Ana")
}

func TestUpgradeKeepsUIDOfAlias(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.state(t, nil, "supplier:dashboard:63", "timeline.updated", testkit.NextYear(`{"weddingId":"w1","coupleId":"k1","coupleName":"Bea","weddingDate":"YYYY-05-01"}`))
	id, feed := n.oldCalendar(t, "supplierId", "63", oldEntry("k1", "Old", ""))
	app := n.browser(t)
	app.lists(feed, "Bea")
	if got := app.entry(feed, "Bea", ics.ComponentPropertyUniqueId); got != shortHash("k1")+"."+id+"@wedsync" {
		t.Errorf("the UID is %s", got)
	}
}

func TestNewestLinkNarrowsImportedCalendar(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.link(t, `{"owner":{"supplierId":"64"}`+channels("couple:updates:k2", "couple:updates:k4")+`}`)
	_, feed := n.oldCalendar(t, "supplierId", "64", oldEntry("k1", "Own", `,"channels":["supplier:dashboard:64"]`),
		oldEntry("w2", "Withdrawn", `,"channels":["couple:updates:k2"]`), oldEntry("k4", "First release", ""))
	app := n.browser(t)
	app.lists(feed, "First release", "Own", "Withdrawn")
	n.migrate(t)
	n.link(t, `{"owner":{"supplierId":"64"}}`)
	app.lists(feed, "Own")
}

func TestErasureFindsImportedEntriesByEveryID(t *testing.T) {
	t.Parallel()
	for name, more := range map[string]string{"alias": `,"weddingIds":["k2"]`, "channel": `,"channels":["couple:updates:k2"]`} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := start(t)
			_, feed := n.oldCalendar(t, "supplierId", "65", oldEntry("w2", "Erased", more), oldEntry("k22", "Others", ""))
			n.migrate(t)
			var export struct {
				Data struct{ Calendars json.RawMessage }
			}
			must(t, json.Unmarshal([]byte(n.admin(t, "GET", "/api/weddings/k2/data", "")), &export))
			if got := string(export.Data.Calendars); !strings.Contains(got, "Erased") || strings.Contains(got, "Others") {
				t.Errorf("the export has the calendar entries %s", got)
			}
			var result struct {
				Removed, Left struct{ Calendars, Portal int }
			}
			must(t, json.Unmarshal([]byte(n.admin(t, "POST", "/api/weddings/k2/erase", "{}")), &result))
			if result.Removed.Calendars != 1 || result.Left.Calendars+result.Left.Portal > 0 {
				t.Errorf("erased %+v", result)
			}
			n.browser(t).lists(feed, "Others")
			must(t, n.journal.Weddings().Each(t.Context(), func(id string, data []byte) error {
				if strings.Contains(string(data), "Erased") {
					t.Errorf("record %s is left", id)
				}
				return nil
			}))
		})
	}
}

func TestErasureFindsOldEntryByWeddingsAlias(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.state(t, nil, "couple:updates:k2", "timeline.updated", `{"weddingId":"w2","guestCount":9}`)
	_, feed := n.oldCalendar(t, "supplierId", "66", oldEntry("w2", "Erased", ""))
	who, err := event.Couple("k2")
	must(t, err)
	if count, err := n.calendars.Find(t.Context(), who, true, nil); err != nil || count != 1 {
		t.Errorf("erased %d, %v", count, err)
	}
	must(t, n.calendars.End(t.Context(), map[string]string{"supplierId": "66"}))
	if a := n.browser(t).get(feed); a.status != http.StatusNotFound {
		t.Errorf("a deleted calendar: %d", a.status)
	}
}

func TestCalendarListsLatestThousand(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	testkit.Variant(t)
	n := start(t)
	entries := []string{testkit.NextYear(`"first":{"couple":"Earliest","start":"YYYY-04-01T12:00:00Z","changed":"2026-12-01T00:00:00Z"}`)}
	for i := range 1000 {
		entries = append(entries, oldEntry(fmt.Sprint("many", i), fmt.Sprint("Couple ", i), ""))
	}
	_, feed := n.oldCalendar(t, "supplierId", "67", entries...)
	began := time.Now()
	n.migrate(t)
	imported := time.Now()
	if got := n.browser(t).followed(feed); len(got) != 1000 || got["Earliest"] != nil {
		t.Errorf("the feed has %d weddings", len(got))
	}
	t.Logf("the import took %v and the feed %v", imported.Sub(began), time.Since(imported))
}
