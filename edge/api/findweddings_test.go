package api_test

import (
	"net/url"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/weddings"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// weddings returns the ids on all pages of a list, which it reads one item at a time.
func (n *node) weddings(t *testing.T, query string, header ...string) string {
	t.Helper()
	var ids []string
	for after := ""; ; {
		p := into[list[weddings.FoundWedding]](t, n.do(t, "GET", "/api/weddings?limit=1&after="+after+"&"+query, "", header...))
		for _, w := range p.Items {
			ids = append(ids, w.ID)
		}
		if after = p.Next; after == "" {
			return strings.Join(ids, " ")
		}
	}
}

func TestWeddingsAreListedByDateAndName(t *testing.T) {
	t.Parallel()
	n := start(t, withWeddings(t, false))
	n.patch(t, "late", testkit.NextYear(`{"couple":"Jörg Müller & Li","start":"YYYY-05-04T23:30:00-07:00"}`))
	n.patch(t, "early", testkit.NextYear(`{"couple":"Eva & Max","start":"YYYY-05-04T00:30:00+09:00"}`))
	n.patch(t, "next", testkit.NextYear(`{"couple":"Ann Muller & Bo","start":"YYYY-05-06"}`))
	n.patch(t, "open", `{"couple":"Kim & Lee"}`)
	for query, want := range map[string]string{
		"": "early late next open", testkit.NextYear("from=YYYY-05-04&to=YYYY-05-04"): "early late", testkit.NextYear("from=YYYY-05-05"): "next", testkit.NextYear("to=YYYY-05-03"): "",
		"name=MULLER": "late next", "name=li+jorg": "late", testkit.NextYear("name=m%C3%BCller&from=YYYY-05-06"): "next",
	} {
		if got := n.weddings(t, query); got != want {
			t.Errorf("%s: %q, want %q", query, got, want)
		}
	}
	for _, query := range []string{"from=May", testkit.NextYear("to=YYYY-02-30"), testkit.NextYear("from=YYYY-05-04&to=YYYY-05-03"), "after=x", "limit=0"} {
		if a := n.do(t, "GET", "/api/weddings?"+query, ""); a.code(t) != problem.FieldInvalid {
			t.Errorf("%s: %d %s", query, a.status, a.body)
		}
	}
}

func TestPlannerListsOneSuppliersWeddings(t *testing.T) {
	t.Parallel()
	n := start(t, withWeddings(t, false))
	for _, path := range []string{"a/participants/4", "a/participants/42", "b/participants/42", "c/participants/4", "d/participants/4"} {
		id, supplier, _ := strings.Cut(path, "/participants/")
		n.join(t, id, supplier, `{}`)
	}
	n.do(t, "DELETE", "/api/weddings/d/participants/4", "")
	for owner, want := range map[string]string{"supplierId=4": "a c", "supplierId=42,team=north": "a b", "supplierId=5": "", "coupleId=b": "b"} {
		if got := n.weddings(t, "owner="+owner); got != want {
			t.Errorf("%s: %q, want %q", owner, got, want)
		}
	}
	for _, owner := range []string{"42", "supplierId=", ",", "supplierId=4,supplierId=42"} {
		if a := n.do(t, "GET", "/api/weddings?owner="+owner, ""); a.code(t) != problem.FieldInvalid {
			t.Errorf("%s: %d %s", owner, a.status, a.body)
		}
	}
	key, _ := n.key(t, access.Key{Name: "s4", Owner: map[string]string{"supplierId": "4"}, Scopes: []access.Scope{access.WeddingsRead}})
	if a := n.do(t, "GET", "/api/weddings?owner=supplierId=42", "", as(key)...); a.status != 403 {
		t.Errorf("a supplier asks for a colleague's weddings: %d %s", a.status, a.body)
	}
}

func TestAWrongIndexEntryShowsNoStrangersWedding(t *testing.T) {
	t.Parallel()
	n := start(t, withWeddings(t, false))
	n.join(t, "a", "4", `{}`)
	if err := n.journal.Weddings().SaveEntry(t.Context(), "a", []byte(`{"owners":["supplierId=4","supplierId=5"]}`)); err != nil {
		t.Fatal(err)
	}
	for _, c := range [][2]string{{"supplierId=5", ""}, {"supplierId=4", "a"}} {
		if got := n.weddings(t, "owner="+c[0]); got != c[1] {
			t.Errorf("%s: %q, want %q", c[0], got, c[1])
		}
	}
}

// A supplier who names a stranger's wedding finds only what she has said herself, and only by name.
func TestPrivateRecordsAreOnlyFoundByName(t *testing.T) {
	t.Parallel()
	n := start(t, withWeddings(t, false))
	n.patch(t, "c1", testkit.NextYear(`{"couple":"Eva & Max","start":"YYYY-05-04"}`))
	key, _ := n.key(t, access.Key{
		Name: "s9", Owner: map[string]string{"supplierId": "9"}, Channels: []string{"supplier:dashboard:9"}, Scopes: []access.Scope{access.ChannelsPublish, access.WeddingsRead},
	})
	for _, id := range []string{"c1", "c2"} {
		into[struct{}](t, n.do(t, "POST", "/api/channels/supplier:dashboard:9/publish", `{"type":"timeline.updated","payload":{"coupleId":"`+id+`","coupleName":"Guess"}}`, as(key)...))
	}
	testkit.Eventually(t, "the supplier to find her own words", func() (string, bool) {
		got := n.weddings(t, "name=guess", as(key)...)
		return got, got == "c1 c2"
	})
	for _, c := range []struct{ key, query, want string }{{key, "name=eva", ""}, {key, "", ""}, {apiKey, "", "c1"}, {apiKey, "name=guess", "c2"}} {
		if got := n.weddings(t, c.query, as(c.key)...); got != c.want {
			t.Errorf("%q: %q, want %q", c.query, got, c.want)
		}
	}
	for _, who := range []string{key, apiKey} {
		if a := n.do(t, "GET", "/api/weddings/"+url.PathEscape("c1<supplierId=9"), "", as(who)...); a.code(t) != problem.WeddingUnknown {
			t.Errorf("a private record: %s", a.body)
		}
	}
}

func TestADamagedWeddingFailsTheExportButNotTheList(t *testing.T) {
	t.Parallel()
	n := start(t, withWeddings(t, false))
	n.patch(t, "intact", `{"couple":"Eva & Max"}`)
	if a := n.do(t, "GET", "/api/weddings.csv", ""); a.status != 200 {
		t.Fatalf("the export: %d %s", a.status, a.body)
	}
	_, err := n.journal.Weddings().Save(t.Context(), "damaged", []byte("{"), 0)
	must(t, err)
	must(t, n.journal.Weddings().SaveEntry(t.Context(), "damaged", []byte("{}")))
	if got := n.weddings(t, ""); got != "intact" {
		t.Errorf("the list has %q", got)
	}
	if a := n.do(t, "GET", "/api/weddings.csv", ""); a.status < 500 {
		t.Errorf("the export: %d %s", a.status, a.body)
	}
}

func TestAPageFindsWeddingsWithoutALimit(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	n.patch(t, "c5", `{"couple":"Ann & Ben"}`)
	ctx := op.WithCaller(t.Context(), op.Caller{Caller: access.Everybody("planner")})
	if found, err := n.api.Weddings.Find(ctx, weddings.Filter{Name: "Ann"}); err != nil || len(found.Items) != 1 {
		t.Errorf("found %+v, %v", found, err)
	}
}
