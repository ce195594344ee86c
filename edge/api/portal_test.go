package api_test

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

func TestPortalLinks(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	into[integration](t, n.do(t, "PUT", "/api/integrations/mail", `{"vendor":"email","everybody":true,"settings":{"host":"smtp.example.com","from":"a@example.com","to":"b@example.com"}}`))
	into[integration](t, n.do(t, "PUT", "/api/integrations/crm", crm))
	for body, want := range map[string]string{
		`{"owner":{"supplierId":"42"},"name":"Planner","logo":"https://planner.example/logo.svg","color":"#2858b8","language":"de","accounts":["mail"]}`: "",
		`{"owner":{"coupleId":"c1"}}`:                              "",
		`{"owner":{"venueId":"7"},"channels":["venue:{venueId}"]}`: "",
		`{}`:                             "owner",
		`{"owner":{}}`:                   "owner",
		`{"owner":{"supplierId":"a:b"}}`: "owner",
		`{"owner":{"supplierId":"42"},"channels":["supplier:dashboard:*"]}`:      "channels[0]",
		`{"owner":{"supplierId":"42"},"color":"red;}"}`:                          "color",
		`{"owner":{"supplierId":"42"},"logo":"javascript:alert(1)"}`:             "logo",
		`{"owner":{"supplierId":"42"},"logo":"http://planner.example/logo.svg"}`: "logo",
		`{"owner":{"supplierId":"42"},"accounts":["nothing"]}`:                   "accounts[0]",
		`{"owner":{"supplierId":"42"},"accounts":["crm"]}`:                       "accounts[0]",
	} {
		a := n.do(t, "POST", "/api/portal-links", body)
		if want == "" && (a.status != 201 || !strings.Contains(a.body, `"url":"`+n.url+"/portal/enter?link=")) {
			t.Errorf("%s: %d %s", body, a.status, a.body)
		}
		if want != "" && (a.code(t) != problem.FieldInvalid || !strings.Contains(a.body, want)) {
			t.Errorf("%s: %d %s", body, a.status, a.body)
		}
	}
	ended := into[struct{ Ended int }](t, n.do(t, "POST", "/api/portal-links/revoke", `{"owner":{"supplierId":"42"}}`))
	if ended.Ended != 1 {
		t.Errorf("ended %d", ended.Ended)
	}
	if a := n.do(t, "POST", "/api/portal-links/revoke", `{"owner":{}}`); a.code(t) != problem.FieldInvalid {
		t.Errorf("everybody's visits: %d %s", a.status, a.body)
	}
	alice, _ := n.key(t, access.Key{Name: "alice", Scopes: []access.Scope{access.PortalsWrite}, Owner: map[string]string{"supplierId": "42"}, Channels: []string{"supplier:dashboard:{supplierId}"}})
	if a := n.do(t, "POST", "/api/portal-links", `{"owner":{"supplierId":"77"}}`, as(alice)...); a.code(t) != problem.GrantExceeded {
		t.Errorf("for another owner: %d %s", a.status, a.body)
	}
	if a := n.do(t, "POST", "/api/portal-links", `{"owner":{"supplierId":"42"},"accounts":["mail"]}`, as(alice)...); a.code(t) != problem.FieldInvalid {
		t.Errorf("through an account of somebody else: %d %s", a.status, a.body)
	}
}

// A supplier's key cannot use the planner's account to message arbitrary recipients.
func TestSharedAccountCannotMessageOtherRecipients(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	into[integration](t, n.do(t, "PUT", "/api/integrations/planner", `{"vendor":"email","everybody":true,"settings":{"host":"smtp.example.com","from":"a@example.com","to":"b@example.com"}}`))
	const told = `{"vendor":"email","owner":{"supplierId":"42"},"account":"planner","settings":{"to":"alice@example.com"}}`
	into[integration](t, n.do(t, "PUT", "/api/integrations/alice-mail", told))
	if a := n.do(t, "GET", "/api/integrations/alice-mail", ""); !strings.Contains(a.body, `"account":"planner"`) || strings.Contains(a.body, "problems") {
		t.Errorf("shown %s", a.body)
	}
	text, _ := n.key(t, access.Key{Name: "alice", Scopes: everyScope(), Owner: map[string]string{"supplierId": "42"}, Channels: []string{"supplier:dashboard:{supplierId}"}})
	alice := as(text)
	for path, body := range map[string]string{
		"POST /api/integrations":           told,
		"PUT /api/integrations/alice-mail": strings.Replace(told, "alice@", "mallory@", 1),
		"POST /api/mappings":               `{"pattern":"supplier:dashboard:42","targets":[{"integration":"alice-mail","recipients":["mallory@example.com"]}]}`,
	} {
		method, path, _ := strings.Cut(path, " ")
		if a := n.do(t, method, path, body, alice...); a.status != 422 {
			t.Errorf("%s %s: %d %s", method, path, a.status, a.body)
		}
	}
	into[mappingSeen](t, n.do(t, "POST", "/api/mappings", `{"pattern":"supplier:dashboard:42","targets":[{"integration":"alice-mail"}]}`, alice...))
}
