package upgrade_test

import (
	"context"
	"net/http"
)

type request struct{ method, path, body string }

// send sends requests that must succeed.
func (p *place) send(ctx context.Context, all ...request) {
	p.t.Helper()
	for _, r := range all {
		if _, err := p.API.Send(ctx, r.method, r.path, []byte(r.body)); err != nil {
			p.t.Error(err)
		}
	}
}

// The requests that each release has made possible. Each list builds on those before it.
var (
	sinceThird = []request{
		{http.MethodPatch, "/api/weddings/fjord", `{"couple":"Liv & Åke","start":"2091-07-07T14:00:00+02:00","timeZone":"Europe/Oslo","guestCount":40}`},
		{http.MethodPatch, "/api/weddings/fjord", `{"schedule":[{"time":"17:00","title":"Toast"}]}`},
		{http.MethodPut, "/api/weddings/fjord/participants/ferry", `{"role":"transport"}`},
		{http.MethodPatch, "/api/weddings/twin", `{"couple":"Liv & Åke"}`},
		{http.MethodPatch, "/api/weddings/typo", `{"couple":"Lvi"}`},
		{http.MethodPost, "/api/people/erase", `{"person":"gone@fjord.test","dryRun":true}`},
	}
	sinceFourth = []request{
		{http.MethodPut, "/api/weddings/fjord/participants/fiddle?notify=true", `{}`},
		{http.MethodDelete, "/api/weddings/fjord/participants/ferry?notify=true", ``},
		{http.MethodPatch, "/api/weddings/fjord?combine=true", `{"place":"Naust"}`},
		{http.MethodPatch, "/api/weddings/fjord", `{"guestCount":null}`},
		{http.MethodPut, "/api/weddings/fjord/schedule/photos", `{"title":"Photos","after":"ceremony","offset":45}`},
		{http.MethodPut, "/api/weddings/fjord/delay", `{"minutes":15}`},
		{http.MethodPatch, "/api/weddings/fjord", `{"status":"postponed"}`},
		{http.MethodPatch, "/api/weddings/wedding:31", `{"couple":"Ida & Per"}`},
		{http.MethodPost, "/api/weddings/fjord/merge", `{"duplicate":"twin"}`},
		{http.MethodDelete, "/api/weddings/typo", ``},
		{http.MethodPost, "/api/contacts", `{"owner":{"supplierId":"fiddle"},"name":"Knut"}`},
		{http.MethodPatch, "/api/settings", `{"name":"Nordlys"}`},
		{http.MethodPatch, "/api/agencies/vest", `{"name":"Vest"}`},
		{http.MethodPut, "/api/weddings/fjord/agency", `{"agency":"vest"}`},
		{http.MethodPost, "/api/people", `{"email":"siv@fjord.test","name":"Siv","role":"planner","quiet":true}`},
		{http.MethodPut, "/api/integrations/capped", `{"vendor":"webhook","everybody":true,"category":"project-management","settings":{"url":"http://127.0.0.1:9/"},"limits":{"perDay":5}}`},
		{http.MethodPost, "/api/people/erase", `{"person":"gone@fjord.test"}`},
	}
)

// sinceFifth has requests that the fifth release has made possible.
var sinceFifth = []request{
	{http.MethodPost, "/api/keys", `{"name":"vest","scopes":["weddings:erase"],"owner":{"agencyId":"vest"}}`},
	{http.MethodPatch, "/api/weddings/skog", `{"guestCount":41,"confirm":[]}`},
	{http.MethodPatch, "/api/settings", `{"minorFacts":["guestCount"]}`},
	{http.MethodPost, "/api/agencies/vest/erase", `{}`},
}

// sinceSeventh returns requests that release 1.6 has made possible. They connect the vendor at a URL.
func sinceSeventh(url string) []request {
	return []request{
		{http.MethodPut, "/api/integrations/jobs", `{"vendor":"webhook","everybody":true,"category":"project-management","settings":{"url":"` + url + `/{weddingId}"}}`},
	}
}

// sinceNinth has requests that release 1.8 has made possible.
var sinceNinth = []request{
	{http.MethodPut, "/api/event-types/menu.chosen", `{"message":{"subject":"'Menu'"}}`},
	{http.MethodPut, "/api/mappings/menus", `{"pattern":"menu:*","targets":[{"participants":true}]}`},
}
