package main

import (
	"encoding/json"
	"slices"
	"testing"
)

// wantIncidents checks the IDs of the active incidents.
func (o *weddingOffice) wantIncidents(when string, want ...string) {
	o.t.Helper()
	var list struct{ Items []struct{ ID string } }
	if err := json.Unmarshal([]byte(o.send("", "GET", "/api/incidents", "")), &list); err != nil {
		o.t.Fatal(err)
	}
	var got []string
	for _, incident := range list.Items {
		got = append(got, incident.ID)
	}
	if !slices.Equal(got, want) {
		o.t.Errorf("%s: the incidents are %q, want %q", when, got, want)
	}
}

func TestAnIncidentNamesEachMissingSetting(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.withMail()
	change := func(method, path, body string) { o.has(o.send("", method, path, body)) }

	change("PATCH", "/api/weddings/c1", `{"couple":"Ida & Per","start":"YEAR-06-12T15:00:00Z"}`)
	change("PUT", "/api/weddings/c1/participants/dj1", `{"role":"dj"}`)
	change("PUT", "/api/integrations/crm", `{"vendor":"webhook","category":"project-management","owner":{"supplierId":"dj1"},"settings":{"url":"http://127.0.0.1:9/"}}`)
	change("PATCH", "/api/weddings/c2", `{"couple":"Liv & Ole","start":"2023-06-12T15:00:00Z"}`)
	change("PUT", "/api/weddings/c2/participants/band2", `{"role":"band","email":"band@example.org"}`)
	o.wantIncidents("while no supplier of an upcoming wedding gets messages")

	change("PUT", "/api/weddings/c1/participants/rosa1", `{"role":"florist","email":"rosa@example.org"}`)
	o.wantIncidents("without the settings", "setup:planner", "setup:url")
	o.has(o.send("", "GET", "/api/incidents", ""), "set portal.url", "set planner.email")

	change("PATCH", "/api/settings", `{"url":"https://sync.example.com"}`)
	o.wantIncidents("with the public address", "setup:planner")
	change("PATCH", "/api/settings", `{"plannerEmail":"mia@example.org"}`)
	o.wantIncidents("with both settings")

	change("PATCH", "/api/agencies/linden", `{"name":"Linden"}`)
	change("PUT", "/api/weddings/c1/agency", `{"agency":"linden"}`)
	o.wantIncidents("with an agency that has no planner", "setup:agencies")
	o.has(o.send("", "GET", "/api/incidents", ""), "plannerMobile for linden")
	change("PATCH", "/api/agencies/linden", `{"plannerEmail":"kai@example.org"}`)
	o.wantIncidents("with the agency's planner")
}

func TestAMappingToThePlannerReplacesHerAddress(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.withMail()
	change := func(method, path, body string) { o.has(o.send("", method, path, body)) }
	change("PATCH", "/api/settings", `{"url":"https://sync.example.com"}`)
	change("PATCH", "/api/weddings/c1", `{"couple":"Ida & Per","start":"YEAR-06-12T15:00:00Z"}`)
	change("PUT", "/api/weddings/c1/participants/rosa1", `{"role":"florist","email":"rosa@example.org"}`)
	o.wantIncidents("without a planner", "setup:planner")
	change("PUT", "/api/mappings/planner", `{"pattern":"wedsync:planner:*","types":["wedding.declined"],"targets":[{"integration":"post"}]}`)
	o.wantIncidents("with the mapping")
}
