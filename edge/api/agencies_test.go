package api_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/participants"
	"github.com/wedsync/wedsync/edge/service/runsheets"
	"github.com/wedsync/wedsync/edge/service/settings"
	"github.com/wedsync/wedsync/edge/service/weddings"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// twoAgencies starts a node on which the agencies alpha and beta each have one resource of every kind. The supplier kim works
// on both of their weddings, which are tomorrow. It returns their keys and the ID of a second key of alpha's.
func twoAgencies(t *testing.T) (n *node, keys map[string]string, spare string) {
	t.Helper()
	n, keys = start(t, withWeddings(t, true)), map[string]string{}
	for i, agency := range []string{"alpha", "beta"} {
		into[settings.Agency](t, n.do(t, "PATCH", "/api/agencies/"+agency, `{"name":"Agency `+agency+`"}`))
		spec := access.Key{Name: agency, Scopes: everyScope(), Owner: event.AgencyOwner(agency)}
		keys[agency], _ = n.key(t, spec)
		if _, id := n.key(t, spec); i == 0 {
			spare = id
		}
		own, day, channel := as(keys[agency]), agency+"-day", "supplier:dashboard:agency."+agency+".1"
		into[integration](t, n.do(t, "PUT", "/api/integrations/"+agency+"-crm",
			`{"vendor":"studiocloud","settings":{"url":"http://127.0.0.1:1/"},"owner":{"agencyId":"`+agency+`"}}`))
		for _, path := range []string{"mappings/" + agency + "-map", "integrations/channel-config/" + agency + "-config"} {
			into[event.Mapping](t, n.do(t, "PUT", "/api/"+path, fmt.Sprintf(`{"pattern":%q,"types":["no.such"],"targets":[{"integration":"%s-crm"}]}`, channel, agency)))
		}
		n.do(t, "POST", "/api/channels/"+channel+"/publish", `{"type":"a.b","payload":{},"id":"`+agency+`"}`)
		into[wedding.View](t, n.do(t, "PUT", "/api/weddings/"+day+"/agency", `{"agency":"`+agency+`"}`))
		n.join(t, day, "kim", `{"name":"Kim"}`)
		n.patch(t, day, fmt.Sprintf(`{"couple":"Ada & %s","start":%q}`, agency, time.Now().UTC().AddDate(0, 0, 1).Format(time.DateOnly)), own...)
		into[participants.Participant](t, n.do(t, "PUT", "/api/weddings/"+day+"/participants/"+agency, `{"owner":{"supplierId":"1"}}`, own...))
		for _, item := range []string{"set-up", "pack-up"} {
			into[runsheets.ChangedSchedule](t, n.do(t, "PUT", "/api/weddings/"+day+"/schedule/"+item, `{"title":"Flowers","time":"09:00","participants":["`+agency+`"]}`, own...))
		}
		into[contacts.Contact](t, n.do(t, "POST", "/api/contacts", `{"owner":{"supplierId":"1"},"name":"`+agency+`"}`, own...))
		n.engine.healths = append(n.engine.healths, event.Health{Integration: agency + "-crm", State: event.Healthy})
		for j := range 2 {
			must(t, n.journal.AddDeadLetter(t.Context(), &event.DeadLetter{
				V: event.Version, DiedAt: time.Now(), Event: event.Event{V: event.Version, ID: agency, Payload: json.RawMessage(`{}`)},
				Delivery: event.Delivery{V: event.Version, ID: fmt.Sprint("dlv_", agency, j), Integration: agency + "-crm", Body: json.RawMessage(`{}`)},
			}))
		}
		n.numbers.summary = append(n.numbers.summary, analytics.IntegrationSummary{Integration: agency + "-crm"})
		n.numbers.rows = append(n.numbers.rows, model.SLORow{Key: agency + "-crm"})
	}
	n.numbers.attempts = []analytics.AttemptRow{{DeliveryID: "dlv_alpha", Integration: "alpha-crm"}}
	return n, keys, spare
}

// asAgency returns a crossing's path and body for one of the resources of the agency alpha, and for one that does not exist.
func (c *crossing) asAgency() (path, missing, body string) {
	own := strings.NewReplacer("dashboard:alpha", "dashboard:agency.alpha.1", "dashboard:{supplierId}", "dashboard:agency.alpha.1",
		`"supplierId":"alpha"`, `"supplierId":"agency.alpha.1"`, "beta-day", "alpha-day",
		registry.ContactID(map[string]string{"supplierId": "alpha"}), registry.ContactID(map[string]string{"supplierId": "agency.alpha.1"}))
	if c.nothing == "" {
		return c.path, strings.Replace(c.path, "alpha", "gamma", 1), own.Replace(c.body)
	}
	return own.Replace(fmt.Sprintf(c.path, c.alpha)), fmt.Sprintf(c.path, c.nothing), own.Replace(c.body)
}

// alphasData returns what the agency alpha has stored.
func (n *node) alphasData(t *testing.T, key string) (all string) {
	t.Helper()
	for _, path := range []string{
		"integrations", "mappings", "weddings", "weddings/alpha-day", "weddings/alpha-day/participants", "weddings/alpha-day/recipients",
		"contacts", "keys", "people", "dead-letters", "settings",
	} {
		all += times.ReplaceAllString(n.do(t, "GET", "/api/"+path, "", as(key)...).body, "")
	}
	return all
}

// Every operation in the document must treat one agency's resources as nonexistent for another, and let their own agency in.
func TestAgenciesDoNotSeeEachOther(t *testing.T) {
	t.Parallel()
	n, keys, spare := twoAgencies(t)
	person := into[access.Key](t, n.do(t, "POST", "/api/people", `{"email":"alpha@example.com","name":"alpha","role":"viewer"}`, as(keys["alpha"])...)).ID
	all, ops, before := crossings(1, spare, person), n.operations(t), n.alphasData(t, keys["alpha"])
	kim, _ := n.key(t, access.Key{Name: "kim", Scopes: everyScope(), Owner: map[string]string{"supplierId": "kim"}})
	// Reading comes first, because beta can create a wedding of its own with the ID of alpha's.
	slices.SortStableFunc(ops, func(a, b operation) int { return strings.Count(b.method, "GET") - strings.Count(a.method, "GET") })
	for _, o := range ops {
		c, known := all[o.id]
		if !known {
			t.Errorf("%s %s (%s): this test does not know the operation: say in crossings what it shows to whom", o.method, o.path, o.id)
		}
		if !known || c.public {
			continue
		}
		path, missing, body := c.asAgency()
		beta := n.do(t, o.method, path, body, as(keys["beta"])...)
		switch {
		case path != missing:
			none := n.do(t, o.method, missing, body, as(keys["beta"])...)
			if got, want := unnamed(t, beta, path), unnamed(t, none, missing); beta.status != none.status || beta.status >= 300 && got != want {
				t.Errorf("%s: of alpha's, beta is answered %s\nof what does not exist  %s", o.id, got, want)
			}
			if beta.status < 300 && beta.body != none.body && !strings.Contains(beta.body, "agency.beta.") {
				t.Errorf("%s: beta is answered %d %s", o.id, beta.status, beta.body)
			}
		case beta.status < 300 && strings.Contains(strings.NewReplacer("agency.beta.alpha-day", "", "agency.beta.agency.alpha", "").Replace(beta.body), "alpha"):
			t.Errorf("%s: beta is shown %d %s", o.id, beta.status, beta.body)
		}
		if c.refused == "" {
			continue // the shared supplier has a participant's rights in both weddings
		}
		if a := n.do(t, o.method, path, body, as(kim)...); a.status != 403 {
			t.Errorf("%s: the shared supplier is answered %d %s", o.id, a.status, a.body)
		}
	}
	if after := n.alphasData(t, keys["alpha"]); !strings.Contains(before, "Ada \\u0026 alpha") && !strings.Contains(before, "Ada & alpha") || after != before {
		t.Errorf("alpha's data has changed from\n%s\nto\n%s", before, after)
	}
	last := map[string]int{"delete-participant": 3, "delete-wedding": 4}
	slices.SortStableFunc(ops, func(a, b operation) int {
		return cmp.Or(last[a.id], ending(all[a.id])) - cmp.Or(last[b.id], ending(all[b.id]))
	})
	for _, o := range ops {
		c := all[o.id]
		if c.public {
			continue
		}
		path, _, body := c.asAgency()
		a := n.do(t, o.method, path, body, as(keys["alpha"])...)
		// An agency cannot make a key or a person of a supplier's, or remove a wedding that it was given.
		forbidden := c.refused == problem.ScopeMissing || slices.Contains([]string{"assign-wedding", "create-key", "invite-person", "merge-wedding", "delete-wedding"}, o.id)
		hidden := a.status == 404 && slices.Contains([]string{problem.WeddingUnknown, problem.IntegrationUnknown, problem.MappingUnknown, problem.ContactUnknown}, a.code(t))
		if (a.status == 403) != forbidden || hidden || a.status >= 500 {
			t.Errorf("%s: alpha is answered %d %s", o.id, a.status, a.body)
		}
	}
}

// unnamed returns a response without the ID that follows the kind of resource in a path.
func unnamed(t *testing.T, a answer, path string) string {
	t.Helper()
	path, query, _ := strings.Cut(strings.Replace(path, "integrations/channel-config", "configs", 1), "?")
	if _, key, ok := strings.Cut(query, "key="); ok {
		return said(t, a, key)
	}
	return said(t, a, strings.Split(path, "/")[3])
}

func TestAnAgencyHasItsOwnIDs(t *testing.T) {
	t.Parallel()
	n, keys, _ := twoAgencies(t)
	n.patch(t, "8", `{"couple":"The product's"}`)
	for _, agency := range []string{"alpha", "beta"} {
		for _, id := range []string{"8", "agency." + agency + ".8", "wedding:8"} {
			if w := n.patch(t, id, `{"couple":"Of `+agency+`"}`, as(keys[agency])...); w.ID != "agency."+agency+".8" || w.Agency != agency || w.Version != 1 {
				t.Errorf("%s patches %s: %+v", agency, id, w.View)
			}
		}
	}
	if w := into[wedding.View](t, n.do(t, "GET", "/api/weddings/8", "")); w.Couple != "The product's" || w.Agency != "" {
		t.Errorf("the product's wedding is %+v", w)
	}
	n.join(t, "8", "stranger", `{}`)
	for body, want := range map[string]string{
		`{"owner":{"supplierId":"kim"}}`:           "kim",
		`{"owner":{"supplierId":"stranger"}}`:      "agency.alpha.stranger",
		`{"owner":{"supplierId":"agency.beta.1"}}`: "agency.alpha.agency.beta.1",
	} {
		if p := into[participants.Participant](t, n.do(t, "PUT", "/api/weddings/8/participants/x", body, as(keys["alpha"])...)); p.Owner["supplierId"] != want {
			t.Errorf("%s adds %v, want %s", body, p.Owner, want)
		}
	}
	couple, _ := n.key(t, access.Key{Name: "couple", Scopes: everyScope(), Owner: map[string]string{"coupleId": "agency.alpha.8"}})
	posing, _ := n.key(t, access.Key{Name: "posing", Scopes: everyScope(), Owner: map[string]string{"supplierId": "kim"}}, as(couple)...)
	for _, c := range []struct{ key, method, path, body, says string }{
		{posing, "GET", "/api/weddings/alpha-day", "", "there is no wedding"},
		{keys["alpha"], "PUT", "/api/weddings/8/participants/y", `{"channels":["couple:updates:beta-day"]}`, "cannot choose the channel"},
		{keys["alpha"], "PUT", "/api/weddings/alpha-day/participants/kim", `{"email":"me@alpha.test"}`, "only she or an admin"},
		{keys["alpha"], "PUT", "/api/weddings/alpha-day/recipients/kim/address", `{"address":"me@alpha.test"}`, "only she or an admin"},
		{keys["alpha"], "POST", "/api/keys", `{"name":"k","scopes":["weddings:read"],"owner":{"supplierId":"kim"}}`, "no access to this owner"},
		{keys["alpha"], "POST", "/api/integrations", `{"vendor":"studiocloud","owner":{"supplierId":"kim"}}`, "must be the agency"},
		{keys["alpha"], "POST", "/api/portal-links", `{"owner":{"agencyId":"alpha","supplierId":"kim"}}`, "no access to this owner"},
		{keys["alpha"], "POST", "/api/mappings", `{"pattern":"wedsync:planner:**","targets":[{"integration":"alpha-crm"}]}`, "cannot access"},
		{keys["alpha"], "GET", "/api/channels/wedsync:planner:agency:beta:preflight/history", "", "no access"},
		{keys["alpha"], "PATCH", "/api/settings", `{"messagesPerDay":9999}`, "ask an admin"},
		{keys["alpha"], "PATCH", "/api/settings", `{"accounts":["beta-crm"]}`, "create it first"},
		{keys["alpha"], "PATCH", "/api/settings", `{"name":" "}`, "is required"},
		{keys["alpha"], "PATCH", "/api/settings", `{"factOwners":{"weather":"api"}}`, "is not a fact"},
		{apiKey, "PUT", "/api/weddings/alpha-day/participants/alpha", `{"name":"Nina"}`, "the agency's own supplier"},
		{apiKey, "POST", "/api/people", `{"email":"x@alpha.test","name":"X","role":"viewer","owner":{"agency":"alpha"}}`, "an agency's is agencyId"},
		{apiKey, "PATCH", "/api/settings", `{"color":"#112233"}`, "a setting of agencies"},
		{apiKey, "PATCH", "/api/agencies/a.b", `{"name":"Dotted"}`, "1 to 36 characters"},
		{apiKey, "PUT", "/api/weddings/8/agency", `{"agency":"gamma"}`, "there is no agency"},
		{apiKey, "PUT", "/api/weddings/agency.alpha.8/agency", `{"agency":"beta"}`, "cannot move"},
		{apiKey, "PUT", "/api/weddings/alpha-day/agency", `{"agency":"beta"}`, "remove her first"},
		{apiKey, "POST", "/api/weddings/alpha-day/merge", `{"duplicate":"beta-day"}`, "another agency"},
	} {
		if a := n.do(t, c.method, c.path, c.body, as(c.key)...); a.status < 400 || !strings.Contains(a.body, c.says) {
			t.Errorf("%s %s %s: %d %s", c.method, c.path, c.body, a.status, a.body)
		}
	}
}

// The product may give an agency a wedding or a supplier with a number that the agency has used already.
func TestAnAgencysIDsOutlastTheProducts(t *testing.T) {
	t.Parallel()
	n, keys, _ := twoAgencies(t)
	alpha := as(keys["alpha"])
	n.patch(t, "42", testkit.NextYear(`{"couple":"Her own","start":"YYYY-06-12"}`), alpha...)
	wantSupplier := func(path, want string) {
		t.Helper()
		if p := into[participants.Participant](t, n.do(t, "PUT", "/api/weddings/"+path, `{"name":"Flora"}`, alpha...)); p.Owner["supplierId"] != want {
			t.Errorf("%s is %v, want %s", path, p.Owner, want)
		}
	}
	wantSupplier("42/participants/7", "agency.alpha.7")
	into[wedding.View](t, n.do(t, "PUT", "/api/weddings/42/agency", `{"agency":"alpha"}`))
	n.patch(t, "42", testkit.NextYear(`{"couple":"The product's","start":"YYYY-07-12"}`))
	n.join(t, "42", "7", `{"name":"Sam"}`)
	wantSupplier("agency.alpha.42/participants/7", "agency.alpha.7")
	wantSupplier("agency.alpha.42/participants/kim", "agency.alpha.kim")
	wantSupplier("couple:42/participants/7", "7")

	if a := n.do(t, "PATCH", "/api/weddings/42", `{"guestCount":5}`, alpha...); a.status != 422 || !strings.Contains(a.body, "use agency.alpha.42 or wedding:42") {
		t.Errorf("the ambiguous ID gets %d %s", a.status, a.body)
	}
	file := n.do(t, "GET", "/api/weddings.csv", "", alpha...).body
	if !strings.Contains(file, "\nwedding:42,The product's") || !strings.Contains(file, "\nagency.alpha.42,Her own") || !strings.Contains(file, "\nalpha-day,") {
		t.Errorf("the export is %s", file)
	}
}

func TestADoubleBookingDoesNotNameAnotherAgencysCouple(t *testing.T) {
	t.Parallel()
	n, keys, _ := twoAgencies(t)
	for key, want := range map[string]string{keys["beta"]: "Has another wedding that day.", apiKey: "Also works on the wedding of Ada"} {
		if a := n.do(t, "GET", "/api/preflight", "", as(key)...); !strings.Contains(a.body, want) || key != apiKey && strings.Contains(a.body, "alpha") {
			t.Errorf("the preflight is %s, want %q", a.body, want)
		}
	}
	w := n.patch(t, "beta-day?dryRun=true", `{"guestCount":3}`, as(keys["beta"])...)
	if len(w.Clashes) != 1 || w.Clashes[0] != (weddings.WeddingClash{Participant: "kim", Date: w.Start}) {
		t.Errorf("the clashes are %+v", w.Clashes)
	}
}

func TestAnOlderKeyGainsNoRights(t *testing.T) {
	t.Parallel()
	n := start(t, withWeddings(t, true))
	key, id := n.key(t, access.Key{Name: "old", Scopes: everyScope(), Owner: event.AgencyOwner("7")})
	if a := n.do(t, "PATCH", "/api/agencies/7", `{"name":"Seven"}`); a.status != 422 || !strings.Contains(a.body, id) {
		t.Errorf("creating the agency: %d %s", a.status, a.body)
	}
	for request, want := range map[[3]string]int{
		{"GET", "/api/preflight"}: 403, {"PATCH", "/api/weddings/w1", `{"couple":"A & B"}`}: 404,
		{"GET", "/api/channels/couple:updates:agency.7.w1/history"}: 403,
	} {
		if a := n.do(t, request[0], request[1], request[2], as(key)...); a.status != want {
			t.Errorf("%v: %d %s", request, a.status, a.body)
		}
	}
}
