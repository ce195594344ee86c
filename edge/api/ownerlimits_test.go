package api_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

// boundKey returns the header for a new key of one owner.
func (n *node) boundKey(t *testing.T, name, value string) []string {
	t.Helper()
	text, _ := n.key(t, access.Key{Name: "k", Scopes: everyScope(), Owner: map[string]string{name: value}, Channels: []string{"own:" + value}})
	return as(text)
}

func studioWith(fields string) string {
	return `{"vendor":"studiocloud","settings":{"url":"https://studio.example.com/a"},` + fields + `}`
}

type created struct{ ID, Key string }

func TestAddedVariablesDoNotEscapeTheLimits(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	florist := n.boundKey(t, "supplierId", "florist")
	sub, _ := n.key(t, access.Key{Name: "sub", Scopes: everyScope(), Owner: map[string]string{"branch": "north"}}, florist...)
	var first created
	for i := range 100 {
		first = into[created](t, n.do(t, "POST", "/api/integrations", studioWith(fmt.Sprintf(`"owner":{"coupleId":"c%d"}`, i%2)), florist...))
	}
	for name, key := range map[string][]string{"her key": florist, "a key that she created": as(sub)} {
		a := n.do(t, "POST", "/api/integrations", studioWith(`"owner":{"x":"y"}`), key...)
		if a.code(t) != problem.OwnerLimited || !strings.Contains(a.body, "owners.maxIntegrations") {
			t.Errorf("%s: %d %s", name, a.status, a.body)
		}
	}
	if a := n.do(t, "POST", "/api/integrations", studioWith(`"chargedTo":"supplierId=baker"`), florist...); a.code(t) != problem.FieldInvalid {
		t.Errorf("chargedTo in a request: %d %s", a.status, a.body)
	}
	into[created](t, n.do(t, "PUT", "/api/integrations/"+first.ID, studioWith(`"name":"edited","owner":{"coupleId":"c1","supplierId":"florist"}`)))
	if e, _ := n.registry.Lookup(first.ID); e.Integration.Tenant() != "supplierId=florist" {
		t.Errorf("after an admin's edit, the tenant is %q", e.Integration.Tenant())
	}
	m := into[created](t, n.do(t, "POST", "/api/mappings", `{"pattern":"own:florist","targets":[{"integration":"`+first.ID+`"}]}`, florist...))
	into[created](t, n.do(t, "PUT", "/api/mappings/"+m.ID, `{"pattern":"own:florist","name":"edited","targets":[{"integration":"`+first.ID+`"}]}`))
	if tenant := n.registry.Mappings()[0].ChargedTo; tenant != "supplierId=florist" {
		t.Errorf("the mapping's tenant is %q", tenant)
	}
	into[created](t, n.do(t, "POST", "/api/integrations", studioWith(`"name":"ours"`), n.boundKey(t, "coupleId", "c1")...))
	into[created](t, n.do(t, "PUT", "/api/integrations/planner", studioWith(`"everybody":true`)))
}

func TestOwnerCannotPlantResourcesOnAnother(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	couple, baker := n.boundKey(t, "coupleId", "c5"), n.boundKey(t, "supplierId", "baker")
	in := into[created](t, n.do(t, "POST", "/api/integrations", studioWith(`"owner":{"supplierId":"baker"}`), couple...))
	_, key := n.key(t, access.Key{Name: "planted", Scopes: everyScope(), Owner: map[string]string{"supplierId": "baker"}}, couple...)
	for path, id := range map[string]string{"/api/integrations": in.ID, "/api/keys": key} {
		if a := n.do(t, "GET", path, "", baker...); a.status != 200 || strings.Contains(a.body, id) {
			t.Errorf("the supplier's %s: %d %s", path, a.status, a.body)
		}
		if a := n.do(t, "DELETE", path+"/"+id, "", baker...); a.status != 404 {
			t.Errorf("the supplier deletes from %s: %d %s", path, a.status, a.body)
		}
		into[created](t, n.do(t, "GET", path+"/"+id, "", couple...))
		into[created](t, n.do(t, "GET", path+"/"+id, ""))
	}
	for _, record := range n.audited() {
		if record.Owner["coupleId"] != "" && record.Owner["supplierId"] != "" {
			t.Errorf("the supplier's audit log has %+v", record)
		}
	}
}

func TestOwnerCannotRaiseLimits(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	owner := n.boundKey(t, "supplierId", "dj")
	whatsapp := func(limits string) string {
		return `{"vendor":"whatsapp","owner":{"supplierId":"dj"},"settings":{"phone_number_id":"1234567","to":"+15550103"},"limits":{` + limits + `}}`
	}
	id := into[created](t, n.do(t, "POST", "/api/integrations", whatsapp(`"maxInFlight":20,"timeout":"5s","parkLimit":"1h","perSecond":1,"perRecipient":"1h"`), owner...)).ID
	for field, value := range map[string]string{
		"timeout": `"31s"`, "parkLimit": `"9000h"`, "webhooksPerHour": "99000000", "perSecond": "5000", "burst": "5000",
		"perRecipient": `"1ms"`, "recipientBurst": "5000", "perDay": "10", "unpaced": "true", "maxInFlight": "21",
	} {
		body := whatsapp(fmt.Sprintf("%q:%s", field, value))
		if a := n.do(t, "PUT", "/api/integrations/"+id, body, owner...); a.code(t) != problem.IntegrationInvalid || !strings.Contains(a.body, "limits."+field) {
			t.Errorf("the owner sets %s: %d %s", field, a.status, a.body)
		}
		into[created](t, n.do(t, "PUT", "/api/integrations/"+id, body))
		into[created](t, n.do(t, "PUT", "/api/integrations/"+id, body, owner...)) // keeps the admin's value
		if a := n.do(t, "POST", "/api/integrations", body, owner...); a.code(t) != problem.IntegrationInvalid {
			t.Errorf("the owner copies %s to a new integration: %d %s", field, a.status, a.body)
		}
	}
}

// privatePreviews is an engine whose previews name the servers of a shared account.
type privatePreviews struct{ api.Engine }

func (privatePreviews) Preview(*event.Event, string) (routing.Preview, error) {
	return routing.Preview{
		Sends: true, Request: &routing.PreviewRequest{URL: "http://private.example.com"},
		Mail: &routing.PreviewMail{Server: "private.example.com:25", Text: "hello"},
	}, nil
}

func TestViewOmitsTheSharedAccountsSettings(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *api.Config) { c.Engine = privatePreviews{c.Engine} })
	into[created](t, n.do(t, "PUT", "/api/integrations/texts", `{"vendor":"sms","settings":{"account_sid":"AC`+strings.Repeat("0", 32)+
		`","from":"+15550100","to":"+15550101","base_url":"https://private.example.com"}}`))
	into[created](t, n.do(t, "PUT", "/api/integrations/hers", `{"vendor":"sms","account":"texts","owner":{"supplierId":"dj"},"settings":{"to":"+15550102"}}`))
	a := n.do(t, "GET", "/api/integrations/hers", "", n.boundKey(t, "supplierId", "dj")...)
	if strings.Contains(a.body, "private.example.com") || strings.Contains(a.body, "secrets.") || !strings.Contains(a.body, "ask its admin") {
		t.Errorf("the owner's view: %d %s", a.status, a.body)
	}
	const path, ev = "/api/integrations/hers/preview", `{"channel":"own:dj","type":"timeline.updated","payload":{}}`
	if a := n.do(t, "POST", path, ev, n.boundKey(t, "supplierId", "dj")...); strings.Contains(a.body, "private") || !strings.Contains(a.body, "hello") {
		t.Errorf("the owner's preview: %d %s", a.status, a.body)
	}
	if a := n.do(t, "POST", path, ev); strings.Count(a.body, "private") != 2 {
		t.Errorf("an admin's preview: %d %s", a.status, a.body)
	}
}
