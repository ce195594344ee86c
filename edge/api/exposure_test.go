package api_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
)

// wantStored sends an integration to put-integration and to check-configuration. Both must refuse it with a text that
// contains says, or accept it if that is empty.
func (n *node) wantStored(t *testing.T, id, fields, says string) {
	t.Helper()
	body := fmt.Sprintf(`{"id":%q,%s}`, id, fields)
	checked := n.do(t, "POST", "/api/check", `{"integrations":[`+body+`]}`)
	if accepted := strings.Contains(checked.body, `"refused":[]`); accepted != (says == "") || !strings.Contains(checked.body, says) {
		t.Errorf("checking %s: %s", body, checked.body)
	}
	a := n.do(t, "PUT", "/api/integrations/"+id, body)
	if accepted := a.status == 200; accepted != (says == "") || !strings.Contains(a.body, says) {
		t.Errorf("storing %s: %d %s", body, a.status, a.body)
	}
}

func crmAt(url string) string { return `"vendor":"studiocloud","settings":{"url":"` + url + `"}` }

func TestASystemNeedsAnOwnerOrEverybody(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	system := crmAt("https://crm.example.com/x")
	n.wantStored(t, "a", system, "owner: is required")
	n.wantStored(t, "a", system+`,"everybody":false`, "owner: is required")
	n.wantStored(t, "a", `"vendor":"webhook","category":"email-service","settings":{"url":"https://a.example.com"}`, "owner: is required")
	n.wantStored(t, "a", system+`,"everybody":true,"owner":{"supplierId":"42"}`, "cannot be combined")
	n.wantStored(t, "a", system+`,"owner":{"supplierId":"42"}`, "")
	n.wantStored(t, "a", system, "owner: is required")
	n.wantStored(t, "b", system+`,"everybody":true`, "")
	n.wantStored(t, "chat", `"vendor":"slack","settings":{"channel":"#a"}`, "")
	n.wantStored(t, "copy", `"vendor":"client-communications","settings":{"channel":"inbox"}`, "")

	_, err := n.registry.Put(t.Context(), event.Integration{ID: "old", Vendor: "studiocloud", Settings: json.RawMessage(`{"url":"https://a.example.com"}`)})
	must(t, err)
	n.wantStored(t, "old", system+`,"name":"Renamed"`, "")
}

func TestAnOwnerVariableNeedsAChannel(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	studio := crmAt("https://crm.example.com/x") + `,"owner":{"studioId":"3"}`
	const mapping = `{"id":"m","pattern":"studio:{studioId}","targets":[{"category":"photography-crm"}]}`
	n.wantStored(t, "a", studio, "captures {studioId}")
	if a := n.do(t, "POST", "/api/check", `{"integrations":[{"id":"a",`+studio+`}],"mappings":[`+mapping+`]}`); !strings.Contains(a.body, `"refused":[]`) {
		t.Errorf("beside its mapping: %s", a.body)
	}
	n.do(t, "PUT", "/api/mappings/m", mapping)
	n.wantStored(t, "a", studio, "")
	n.do(t, "DELETE", "/api/mappings/m", "")
	n.wantStored(t, "a", studio+`,"name":"Renamed"`, "")
	n.wantStored(t, "b", studio, "captures {studioId}")
}

// The integrations have no secrets and no mappings, so nothing calls them.
func TestAPublicAddressWithoutTLSMustBeAskedFor(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	const refused, everybody = "does not use TLS", `,"everybody":true,"disabled":true`
	for i, c := range []struct{ url, says string }{
		{"http://crm.example.com/x", refused},
		{"HTTP://CRM.Example.com.:8080/x", refused},
		{"http://localhost.example.com/x", refused},
		{"http://203.0.113.7/x", refused},
		{"http://[2001:db8::7]/x", refused},
		{"https://crm.example.com/x", ""},
		{"http://127.0.0.1:9/x", ""},
		{"http://10.1.2.3/x", ""},
		{"http://crm:8080/x", ""},
		{"http://crm.internal/x", ""},
	} {
		n.wantStored(t, fmt.Sprint("i", i), crmAt(c.url)+everybody, c.says)
		n.wantStored(t, fmt.Sprint("j", i), crmAt(c.url)+everybody+`,"unencrypted":true`, "")
	}
	const mail = `"vendor":"email","disabled":true,"settings":{"host":"smtp.example.com","from":"a@example.com","to":"b@example.com"%s}`
	n.wantStored(t, "mail", fmt.Sprintf(mail, ""), "")
	n.wantStored(t, "mail", fmt.Sprintf(mail, `,"tls":"none"`), refused)

	old := event.Integration{ID: "old", Vendor: "studiocloud", Disabled: true, Settings: json.RawMessage(`{"url":"http://old.example.com/x"}`)}
	_, err := n.registry.Put(t.Context(), old)
	must(t, err)
	n.wantStored(t, "old", crmAt("http://old.example.com/y")+everybody, "")
	n.wantStored(t, "old", crmAt("http://new.example.com/y")+everybody, refused)
}
