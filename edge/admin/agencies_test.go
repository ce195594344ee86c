package admin_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// No page, action or live stream shows an agency another one's wedding, although they share a supplier.
func TestPagesKeepAgenciesApart(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	s, planners := startSeason(t), map[string]*browser{}
	var scopes []access.Scope
	for _, kind := range access.Scopes() {
		if !kind.Unbound {
			scopes = append(scopes, kind.Scope)
		}
	}
	for agency, couple := range map[string]string{"one": "Hidden", "two": "Shown"} {
		id := map[string]string{"one": "c-beta", "two": "c-two"}[agency] // routeCases are about c-beta and its row beta
		s.send("PATCH", "/api/agencies/"+agency, `{"name":"`+couple+` Weddings"}`)
		s.send("PUT", "/api/weddings/"+id+"/agency", `{"agency":"`+agency+`"}`)
		s.send("PATCH", "/api/weddings/"+id, `{"couple":"`+couple+` and Co","start":"`+s.day.Format(time.DateOnly)+`"}`)
		s.send("PUT", "/api/weddings/"+id+"/participants/beta", `{"name":"Kim"}`)
		s.send("PUT", "/api/weddings/"+id+"/participants/own", `{"name":"`+couple+` Florist","owner":{"supplierId":"agency.`+agency+`.1"}}`)
		planners[agency] = s.signedIn(t, s.key(t, access.Key{Name: agency, Scopes: scopes, Owner: event.AgencyOwner(agency)}))
	}
	one, two, all := planners["one"], planners["two"], routeCases(1, 1, "http://127.0.0.1:1", "none", "none")
	pages, endpoints := routesOf(s.admin)
	for _, endpoint := range endpoints {
		p, known := all[endpoint]
		if !known {
			t.Errorf("%s: unknown route; add it to routeCases", endpoint)
			continue
		}
		tries := []func(*browser, string, *routeCase, string) response{(*browser).tries}
		if slices.Contains(pages, endpoint) {
			tries = append(tries, (*browser).hears)
		}
		missing := p
		missing.path = strings.Replace(p.path, "c-beta", "c-none", 1)
		for _, try := range tries {
			got := try(two, endpoint, &p, p.alpha)
			if strings.Contains(got.body, "Hidden") || got.status >= 500 && !p.public {
				t.Errorf("%s: the other agency is shown %d %s", endpoint, got.status, got.body)
			}
			if missing.path == p.path {
				continue
			}
			if none := try(two, endpoint, &missing, ""); got.status != none.status || strings.ReplaceAll(got.body, "c-beta", "c-none") != none.body {
				t.Errorf("%s: the other agency got %d %s\nand for a missing wedding %d %s", endpoint, got.status, got.body, none.status, none.body)
			}
			if !strings.HasPrefix(endpoint, "GET") {
				continue
			}
			if own := try(one, endpoint, &p, ""); own.status != http.StatusOK {
				t.Errorf("%s: its own agency got %d %s", endpoint, own.status, own.body)
			}
		}
	}
	two.get("/admin/weddings").text().shows(t, "Shown and Co", "Has another wedding that day")
	two.get("/admin/suppliers").text().shows(t, "Shown Florist", "Kim")
	two.get("/admin/setup").text().shows(t, "Shown Weddings", "Reply address")
}
