package node_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

// wantScopeRequired checks that a request is refused for lack of a scope.
func (a agency) wantScopeRequired(scope, request, body string) {
	a.t.Helper()
	if status, text := a.try(request, "%s", body); status != http.StatusForbidden || !strings.Contains(text, scope+" is required") {
		a.t.Errorf("%s %s: %d %s; want it to require %s", request, body, status, text, scope)
	}
}

// countingHook starts a server. It returns the number of its requests, and a function that describes an integration for it.
func countingHook(t *testing.T) (calls *atomic.Int64, integration func(fields string) string) {
	t.Helper()
	calls = new(atomic.Int64)
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { calls.Add(1) }))
	t.Cleanup(server.Close)
	return calls, func(fields string) string {
		return fmt.Sprintf(`{"vendor":"webhook","settings":{"url":%q,"signature":"none"},%s}`, server.URL, fields)
	}
}

func TestRedirectingRequiresTheRightToRead(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ pattern, has, needs, publish, body string }{
		{"wedsync:planner:**", "channels:read mappings:write", "weddings:read", "POST /api/preflight", `{}`},
		{"notes:*", "", "channels:read", "POST /api/channels/notes:a/publish", `{"type":"note.added","payload":{}}`},
	} {
		t.Run(c.needs, func(t *testing.T) {
			t.Parallel()
			const put, desk, spare = "PUT /api/integrations/", `"everybody":true,"category":"desk"`, `"everybody":true,"category":"spare"`
			product := openAgency(t)
			atHome, home := countingHook(t)
			elsewhere, other := countingHook(t)
			wantCalls := func(want string) {
				t.Helper()
				if status, text := product.try(c.publish, "%s", c.body); status >= 300 {
					t.Fatal(text)
				}
				product.flush()
				if got := fmt.Sprint(atHome.Load(), elsewhere.Load()); got != want {
					t.Errorf("the two servers got %s calls, want %s", got, want)
				}
			}
			product.call(put+"crm", "%s", home(spare))
			product.call("PUT /api/mappings/m", `{"pattern":%q,"targets":[{"integration":"crm"},{"category":"desk"}]}`, c.pattern)
			key := product.withKey("integrations:write secrets:write "+c.has, "")

			key.call(put+"crm", "%s", home(spare+`,"name":"Renamed","limits":{"perSecond":5}`))
			key.call("POST /api/integrations/crm/secrets/signing/rotate", "")
			key.call(put+"unmapped", "%s", other(spare))
			key.call(put+"hers", "%s", other(`"category":"desk","owner":{"supplierId":"cake"}`))
			key.wantScopeRequired(c.needs, put+"crm", other(spare))
			key.wantScopeRequired(c.needs, put+"crm", `{"vendor":"webhook","account":"unmapped",`+spare+`}`)
			key.wantScopeRequired(c.needs, put+"crm/secrets", `{"bearer_token":"of-another-account"}`)
			key.wantScopeRequired(c.needs, put+"unmapped", other(desk))
			key.wantScopeRequired(c.needs, put+"hers", other(desk))
			key.wantScopeRequired(c.needs, "POST /api/integrations", other(desk))
			wantCalls("1 0")

			key.call("DELETE /api/integrations/crm", "")
			key.wantScopeRequired(c.needs, put+"crm", other(spare))
			product.call(put+"account", "%s", home(spare))
			product.call(put+"crm", `{"vendor":"webhook","account":"account",%s}`, spare)
			key.wantScopeRequired(c.needs, put+"account", other(spare))
			wantCalls("2 0")

			product.withKey("integrations:write "+c.needs, "").call(put+"account", "%s", other(spare))
			wantCalls("2 1")
		})
	}
}

func TestOwnersRedirectOnlyWhatTheyMayRead(t *testing.T) {
	t.Parallel()
	product, _, _ := openAgencies(t)
	_, home := countingHook(t)
	calls, other := countingHook(t)
	connect := func(id, owner, pattern string) agency {
		product.call("PUT /api/integrations/"+id, "%s", home(`"category":"desk","owner":`+owner))
		product.call("PUT /api/mappings/"+id, `{"pattern":%q,"targets":[{"integration":%q}]}`, pattern, id)
		return product.withKey("integrations:write", `,"owner":`+owner)
	}
	rose := connect("rose", `{"agencyId":"rose"}`, "wedsync:planner:agency:rose:*")
	rose.wantScopeRequired("weddings:read", "PUT /api/integrations/rose", other(`"category":"desk"`))
	baker := connect("cake", `{"supplierId":"cake"}`, "supplier:dashboard:cake")
	baker.call("PUT /api/integrations/cake", "%s", other(`"category":"desk"`))
	product.emit("supplier:dashboard:cake", "note.added", 0, "")
	if calls.Load() != 1 {
		t.Errorf("the supplier's new server got %d calls, want 1", calls.Load())
	}
}

func TestRedirectingInSeveralSteps(t *testing.T) {
	t.Parallel()
	const desk = `"everybody":true,"category":"desk"`
	product := openAgency(t)
	_, home := countingHook(t)
	calls, other := countingHook(t)
	product.call("PUT /api/integrations/crm", "%s", home(desk))
	product.call("PUT /api/integrations/crm/secrets", `{"bearer_token":"of-the-product"}`)
	product.call("PUT /api/mappings/m", `{"pattern":"notes:*","targets":[{"integration":"crm"}]}`)

	key := product.withKey("integrations:write secrets:write", "")
	key.call("PUT /api/integrations/crm", "%s", other(desk))
	key.wantScopeRequired("channels:read", "POST /api/integrations/crm/secrets/signing/rotate", "") // it would drop the token
	product.emit("notes:a", "note.added", 0, "")
	if calls.Load() != 0 {
		t.Error("a server got an event before its secrets were entered")
	}

	product.call("PUT /api/mappings/m", `{"pattern":"wedsync:planner:*","targets":[{"integration":"crm"}]}`)
	key = product.withKey("mappings:write", "")
	key.wantScopeRequired("weddings:read", "DELETE /api/mappings/m", "")
	key.wantScopeRequired("weddings:read", "PUT /api/mappings/m", `{"pattern":"notes:*","targets":[{"integration":"crm"}]}`)
}

func TestRedirectingThePlannersMail(t *testing.T) {
	t.Parallel()
	product := openStudio(t)
	key := product.withKey("integrations:write settings:write channels:read", "")
	reader := product.withKey("integrations:write settings:write weddings:read", "")
	key.call("PATCH /api/settings", `{"name":"Harbor Weddings"}`)
	key.wantScopeRequired("weddings:read", "PATCH /api/settings", `{"plannerEmail":"eve@other.test"}`)
	reader.call("PATCH /api/settings", `{"plannerEmail":"pia@harbor.test"}`)

	const put = "PUT /api/integrations/email"
	moved := func() string {
		return strings.Replace(product.get("integrations/email").text, `"inbox:`, `"inbox:new-`, 1)
	}
	key.wantScopeRequired("weddings:read", put, moved())
	reader.call(put, "%s", moved())
	product.call("POST /api/people", `{"email":"pia@harbor.test","name":"Pia","role":"admin"}`)
	reader.wantScopeRequired("admin", put, moved())
}
