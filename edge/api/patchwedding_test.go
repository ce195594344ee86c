package api_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/weddings"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

func TestInvalidPatchesChangeNothing(t *testing.T) {
	t.Parallel()
	n := start(t, withWeddings(t, false))
	n.patch(t, "c5", testkit.NextYear(`{"start":"YYYY-05-04T14:00:00+02:00"}`))
	before := n.appended(t)
	for _, c := range []struct{ id, body, ifMatch, says string }{
		{"c5", `{"venue":"Barn"}`, "", "venue: is not a fact that can be changed; use any of couple, start"},
		{"c5", `{"booking:1":"confirmed"}`, "", "is not a fact"},
		{"c5", `{"couple":null}`, "", "couple: must not be null"},
		{"c5", `{"place":"<b></b>"}`, "", "must not be empty"},
		{"c5", `{"place":"` + strings.Repeat("é", 201) + `"}`, "", "has 201 characters"},
		{"c5", `{"couple":7}`, "", "couple: 7 must be a string"},
		{"c5", `{"guestCount":"80"}`, "", `"80" must be a whole number`},
		{"c5", `{"guestCount":1.5}`, "", "1.5 must be a whole number"},
		{"c5", `{"guestCount":-1}`, "", "-1 must be a whole number"},
		{"c5", `{"schedule":{}}`, "", "must be a list"},
		{"c5", `{"start":"tomorrow"}`, "", `start: "tomorrow"`},
		{"c5", testkit.NextYear(`{"end":"YYYY-05-04T13:00:00+02:00"}`), "", "must be after the start"},
		{"c5", `{"timeZone":"Mars/Base"}`, "", "Europe/Berlin"},
		{"c5", `{"status":"off"}`, "", `must be "planned", "cancelled" or "postponed"`},
		{"c5", `{"room":"A","dryRun":"yes"}`, "", "must be true or false"},
		{"c5", `{}`, "", "changes nothing"},
		{"c5", `null`, "", "changes nothing"},
		{"c5", `{"room":"A"}`, "soon", `If-Match "soon" is not an ETag`},
		{"c5", `{"room":"A"}`, `"7"`, "has version 1, not 7"},
		{"c6", `{"room":"A"}`, "*", "does not exist"},
		{"c6", `{"status":"planned"}`, "", "also give a fact"},
		{"a:b", `{"room":"A"}`, "", "part of its channel's name"},
		{"c5%3CsupplierId=8", `{"room":"A"}`, "", "part of its channel's name"},
	} {
		code := problem.FieldInvalid
		if c.ifMatch != "" {
			code = problem.PreconditionFailed
		}
		if p := n.do(t, "PATCH", "/api/weddings/"+c.id, c.body, "If-Match", c.ifMatch).problem(t); p.Code != code || !strings.Contains(p.Detail, c.says) {
			t.Errorf("%s %.60s: %s %s, want %s", c.id, c.body, p.Code, p.Detail, c.says)
		}
	}
	for _, body := range []string{``, `[]`, `{"room":`} {
		if a := n.do(t, "PATCH", "/api/weddings/c5", body); a.problem(t).Status/100 != 4 {
			t.Errorf("%q: %d %s", body, a.status, a.body)
		}
	}
	for path, body := range map[string]string{
		"c5/participants/a:b": `{}`, "c5/participants/1": `{"id":"2"}`, "c5/participants/2": `{"owner":{"coupleId":"c9"}}`,
		"c5/participants/4": `{"owner":{"supplierId":"a,b"}}`, "c5/participants/5": `{"channels":["a:*"]}`, "c5/participants/6": `{"channels":["wedsync:erased"]}`,
	} {
		if a := n.do(t, "PUT", "/api/weddings/"+path, body); a.code(t) != problem.FieldInvalid {
			t.Errorf("%s %s: %d %s", path, body, a.status, a.body)
		}
	}
	if all := into[list[weddings.FoundWedding]](t, n.do(t, "GET", "/api/weddings", "")).Items; n.appended(t) != before || len(all) != 1 || all[0].Version != 1 {
		t.Errorf("something has changed: %+v", all)
	}
}

func TestConcurrentPatches(t *testing.T) {
	t.Parallel()
	n := start(t, withWeddings(t, false))
	n.patch(t, "c5", `{"guestCount":1}`)
	race := func(from int, ifMatch string) map[int]int {
		statuses := make([]int, 8)
		var wg sync.WaitGroup
		for i := range statuses {
			wg.Go(func() {
				statuses[i] = n.do(t, "PATCH", "/api/weddings/c5", fmt.Sprintf(`{"guestCount":%d}`, from+i), "If-Match", ifMatch).status
			})
		}
		wg.Wait()
		counts := map[int]int{}
		for _, s := range statuses {
			counts[s]++
		}
		return counts
	}
	if got := race(10, `"1"`); got[http.StatusOK] != 1 || got[http.StatusPreconditionFailed] != 7 || n.appended(t) != 2 {
		t.Errorf("with If-Match: %v, and %d events", got, n.appended(t))
	}
	for list, want := range map[string]int{`"7", "2"`: http.StatusOK, `"1", "7"`: http.StatusPreconditionFailed} {
		if a := n.do(t, "PATCH", "/api/weddings/c5?dryRun=true", `{"guestCount":9}`, "If-Match", list); a.status != want {
			t.Errorf("If-Match %s: %s", list, a.body)
		}
	}
	if got := race(20, ""); got[http.StatusOK] != 8 || n.appended(t) != 10 {
		t.Errorf("without If-Match: %v, and %d events", got, n.appended(t))
	}
	first := n.patch(t, "c5", `{"guestCount":50}`, "Idempotency-Key", "k1")
	n.patch(t, "c5", `{"guestCount":51}`)
	if again := n.patch(t, "c5", `{"guestCount":50}`, "Idempotency-Key", "k1"); first.Version != 11 || again.Version != 11 || n.appended(t) != 12 {
		t.Errorf("a repeat has version %d after %d, with %d events", again.Version, first.Version, n.appended(t))
	}
}

func TestPatchesPassThroughIngest(t *testing.T) {
	t.Parallel()
	now := time.Now()
	n := start(t, func(cfg *api.Config) {
		withWeddings(t, false)(cfg)
		log, _ := cfg.Log.(ingest.Appender)
		in, err := ingest.New(ingest.Config{Log: log, PerSecond: 1, Now: func() time.Time { return now }, Check: func(_ string, payload []byte) error {
			if strings.Contains(string(payload), "Cellar") {
				return fmt.Errorf("%s has no windows", payload)
			}
			return nil
		}})
		must(t, err)
		cfg.Publisher = in
	})
	key, _ := n.key(t, access.Key{Name: "app", Scopes: []access.Scope{access.WeddingsWrite}})
	if a := n.do(t, "PATCH", "/api/weddings/c5", `{"room":"Cellar"}`, as(key)...); a.code(t) != problem.PayloadMismatch {
		t.Errorf("against the event type: %s", a.body)
	}
	n.patch(t, "c5", `{"room":"Hall"}`, as(key)...)
	if a := n.do(t, "PATCH", "/api/weddings/c5", `{"room":"Loft"}`, as(key)...); a.code(t) != problem.PublishLimited {
		t.Errorf("over the rate limit: %s", a.body)
	}
}

// connect connects a simulator to a channel.
func (n *node) connect(t *testing.T, v vendors.Vendor, id, channel string, owner map[string]string) {
	t.Helper()
	in, secrets := v.Integration(id)
	in.Owner = owner
	_, err := n.registry.Put(t.Context(), in)
	must(t, err)
	values := map[string]event.Secret{}
	for name := range secrets {
		values[name] = secrets.Current(name)
	}
	must(t, n.registry.SetSecrets(t.Context(), id, values))
	_, err = n.registry.PutMapping(t.Context(), event.Mapping{ID: id, Pattern: channel, Targets: []event.Target{{Integration: id}}})
	must(t, err)
}

func simulators(t *testing.T) *vendors.Set {
	t.Helper()
	set, err := vendors.StartAll(t.Context(), vendors.Config{})
	must(t, err)
	t.Cleanup(func() { must(t, set.Close()) })
	return set
}

// The usual vendors accept the events of a patch, and a dry run predicts their deliveries.
func TestPatchesReachVendors(t *testing.T) {
	t.Parallel()
	set := simulators(t)
	n := start(t, withWeddings(t, true))
	usual := []vendors.Vendor{set.Lookup("studiocloud"), set.Lookup("venuemaster"), set.Lookup("email")}
	for _, v := range usual {
		n.connect(t, v, v.Name(), "couple:updates:*", nil)
	}
	due := map[string]int{}
	for _, body := range []string{
		testkit.NextYear(`{"start":"YYYY-05-04T14:00:00+02:00","timeZone":"Europe/Rome"}`), `{"couple":"Ines & Tom"}`, `{"place":"Barn","room":"Loft"}`,
		testkit.NextYear(`{"end":"YYYY-05-04T23:00:00+02:00"}`), `{"guestCount":60}`, `{"capacity":90}`, `{"schedule":[{"time":"16:00","title":"Toasts"}]}`,
		testkit.NextYear(`{"start":"YYYY-05-11T14:00:00+02:00"}`), `{"status":"cancelled"}`, `{"status":"planned"}`,
	} {
		sameMessage := func(a, b weddings.NotifiedRecipient) bool { return a.Integration == b.Integration && a.Type == b.Type }
		for _, to := range slices.CompactFunc(n.patch(t, "c5?dryRun=true", body).Notified, sameMessage) {
			due[to.Integration]++
		}
		n.patch(t, "c5", body)
		for _, v := range usual { // otherwise one mail could include the next patch
			testkit.Eventually(t, fmt.Sprint(v.Name(), " to get ", due[v.Name()], " deliveries"), func() (vendors.Counts, bool) {
				return v.Counts(), v.Counts().Distinct == due[v.Name()] && v.Counts().Refused == 0
			})
		}
	}
	if a := n.do(t, "GET", "/api/dead-letters", ""); strings.TrimSpace(a.body) != `{"items":[]}` || due["studiocloud"] == 0 || due["venuemaster"] == 0 {
		t.Errorf("of %v, these are dead letters: %s", due, a.body)
	}
}

func TestFactsBeforeTheStartReachVendorsWithIt(t *testing.T) {
	t.Parallel()
	set := simulators(t)
	n := start(t, withWeddings(t, true))
	usual := []vendors.Vendor{set.Lookup("studiocloud"), set.Lookup("venuemaster")}
	for _, v := range usual {
		n.connect(t, v, v.Name(), "couple:updates:*", nil)
	}
	n.patch(t, "c5", `{"couple":"Ines & Tom","place":"Barn"}`)
	n.patch(t, "c5", testkit.NextYear(`{"start":"YYYY-05-04T14:00:00+02:00"}`))
	for _, v := range usual {
		testkit.EventuallyEqual(t, v.Name()+"'s deliveries", 1, func() int { return v.Counts().Distinct })
	}
	if a := n.do(t, "GET", "/api/dead-letters", ""); strings.TrimSpace(a.body) != `{"items":[]}` {
		t.Errorf("dead letters: %s", a.body)
	}
	if a := n.do(t, "GET", "/api/channels/couple:updates:c5/history", ""); strings.Count(a.body, `"venue":"Barn"`) != 2 || strings.Contains(a.body, "previous") {
		t.Errorf("the start does not repeat the place: %s", a.body)
	}
}

func TestDryRunsAndParticipantsRevealNoOtherSupplier(t *testing.T) {
	t.Parallel()
	crm := simulators(t).Lookup("studiocloud")
	n := start(t, withWeddings(t, true))
	if a := n.do(t, "PATCH", "/api/settings", `{"movedBy":"anyone"}`, as(apiKey)...); a.status != http.StatusOK {
		t.Fatal(a.body)
	}
	for id, suppliers := range map[string][]string{"c1": {"s1", "s2", "s3"}, "c2": {"s1"}, "c3": {"s2"}, "c4": {"s1"}} {
		n.patch(t, id, `{"couple":"Couple `+id+testkit.NextYear(`","start":"YYYY-05-04T14:00:00+02:00"}`))
		for _, s := range suppliers {
			n.join(t, id, s+"?notify=false", `{}`) // an update would add to the log
		}
	}
	n.patch(t, "c4", `{"status":"cancelled"}`)
	n.patch(t, "c1", testkit.NextYear(`{"start":"YYYY-04-06T14:00:00+02:00"}`))
	for _, s := range []string{"s1", "s2"} {
		n.connect(t, crm, "crm-"+s, "supplier:dashboard:"+s, map[string]string{"supplierId": s})
	}
	move := testkit.NextYear(`{"start":"YYYY-05-04T16:00:00+02:00","dryRun":true}`)
	before := n.appended(t)
	all := n.patch(t, "c1", move)
	if got := fmt.Sprint(all.Notified, all.Unreached, all.Clashes); !all.DryRun || all.Start != testkit.NextYear("YYYY-05-04T16:00:00+02:00") || n.appended(t) != before ||
		got != "[{s1 crm-s1  supplier:dashboard:s1 wedding.date_changed} {s2 crm-s2  supplier:dashboard:s2 wedding.date_changed}] [s3] "+
			testkit.NextYear("[{s1 c2 Couple c2 YYYY-05-04T14:00:00+02:00 YYYY-05-04} {s2 c3 Couple c3 YYYY-05-04T14:00:00+02:00 YYYY-05-04}]") {
		t.Errorf("the product's dry run: %s", got)
	}
	scopes := []access.Scope{access.WeddingsRead, access.WeddingsWrite, access.ChannelsRead}
	supplier, _ := n.key(t, access.Key{Name: "s1", Scopes: scopes, Owner: map[string]string{"supplierId": "s1"}})
	couple, _ := n.key(t, access.Key{Name: "c1", Scopes: scopes, Owner: map[string]string{"coupleId": "c1"}})
	channel, _ := n.key(t, access.Key{Name: "channel", Scopes: scopes, Channels: []string{"supplier:dashboard:s1"}})
	other, _ := n.key(t, access.Key{Name: "s2", Scopes: scopes, Owner: map[string]string{"supplierId": "s2"}, Channels: []string{"supplier:dashboard:s2"}})
	for _, c := range []struct{ key, method, path, body, want, hidden string }{
		{supplier, "PATCH", "weddings/c1", move, `"wedding":"c2"`, "s2 s3 c3"},
		{supplier, "PATCH", "weddings/c1", `{"place":"Barn"}`, "supplier:dashboard:s1", "s2 s3"},
		{supplier, "PATCH", "weddings/c9", `{"guestCount":70}`, problem.WeddingUnknown, ""},
		{supplier, "GET", "weddings/c1/participants", "", `"id":"s1"`, "s2 s3"},
		{supplier, "GET", testkit.NextYear("weddings?from=YYYY-05-04"), "", `"id":"c2"`, `"c1" "c3"`},
		{other, "GET", "weddings/c1", "", `"place":"Barn"`, "s1"},
		{couple, "PATCH", "weddings/c1", move, `"clashes":[]`, `crm- "c2"`},
		{couple, "GET", "weddings/c1/participants", "", `"id":"s3"`, ""},
		{couple, "GET", "weddings/c2", "", problem.WeddingUnknown, ""},
		{channel, "GET", "weddings/c1/participants", "", `"id":"s1"`, "s2 s3"},
		{channel, "GET", "weddings/c3", "", problem.WeddingUnknown, ""},
		{channel, "PATCH", "weddings/c1", `{"guestCount":71}`, problem.ChannelOutOfReach, ""},
		{channel, "PUT", "weddings/c3/participants/s1", `{}`, problem.OwnerBound, ""},
		{apiKey, "GET", "weddings/c1", "", `"source":"api:supplierId=s1"`, ""},
		{apiKey, "DELETE", "weddings/c1/participants/s9", "", problem.ParticipantUnknown, ""},
		{apiKey, "DELETE", "weddings/c1/participants/s1", "", "", "error"},
		{supplier, "GET", "weddings/c1", "", problem.WeddingUnknown, ""},
	} {
		a := n.do(t, c.method, "/api/"+c.path, c.body, as(c.key)...)
		if !strings.Contains(a.body, c.want) || slices.ContainsFunc(strings.Fields(c.hidden), func(s string) bool { return strings.Contains(a.body, s) }) {
			t.Errorf("%s %s: %d %s, want %s without %s", c.method, c.path, a.status, a.body, c.want, c.hidden)
		}
	}
}

func TestPatchUsesTheWeddingsOwnChannelsAndIDs(t *testing.T) {
	t.Parallel()
	n := start(t, withWeddings(t, false))
	n.publish(t, "planner:feed", `{"weddingId":"w8","coupleId":"c8","guestCount":10}`)
	n.publish(t, "couple:timeline:c8", `{"weddingId":"w8","coupleId":"c8","capacity":20}`)
	n.publish(t, "planner:feed", `{"weddingId":"a@b","guestCount":10}`)
	for id, want := range map[string]uint64{"c8": 2, "a@b": 1} {
		testkit.Eventually(t, id+" to have its facts", func() (answer, bool) {
			a := n.do(t, "GET", "/api/weddings/"+id, "")
			return a, a.status == http.StatusOK && into[wedding.View](t, a).Version >= want
		})
	}
	w := n.patch(t, "w8", `{"guestCount":30}`)
	ev, err := n.journal.EventAt(t.Context(), w.Events[0].Seq)
	must(t, err)
	if published(w) != "guest_count.changed couple:timeline:c8" || !strings.Contains(string(ev.Payload), `"coupleId":"c8"`) || len(w.Conflicts) != 1 {
		t.Errorf("published %s as %s, with conflicts %v", ev.Payload, published(w), w.Conflicts)
	}
	if a := n.do(t, "DELETE", "/api/weddings/c8/conflicts/guestCount", ""); a.status != http.StatusNoContent {
		t.Errorf("dismissing the conflict: %d %s", a.status, a.body)
	}
	if a := n.do(t, "DELETE", "/api/weddings/c8/conflicts/place", ""); a.code(t) != problem.ConflictUnknown || len(into[wedding.View](t, n.do(t, "GET", "/api/weddings/w8", "")).Conflicts) != 0 {
		t.Errorf("no conflict: %s", a.body)
	}
	n.do(t, "GET", "/api/weddings?limit=1", "") // waits for the index
	n.do(t, "GET", "/api/deliveries?weddingId=c8", "")
	if q := n.numbers.deliveries; q.WeddingID != "c8" || !slices.Equal(q.Aliases, []string{"w8"}) {
		t.Errorf("deliveries are searched with %+v", q)
	}
	if a := n.do(t, "PATCH", "/api/weddings/a@b", `{"guestCount":11}`); !strings.Contains(a.problem(t).Detail, "add a participant") {
		t.Errorf("without a channel: %s", a.body)
	}
	n.join(t, "a@b", "3", `{}`)
	if w := n.patch(t, "a@b", `{"guestCount":11}`); published(w) != "guest_count.changed supplier:dashboard:3" || *w.GuestCount != 11 {
		t.Errorf("with a participant: %+v", w)
	}
}
