package api_test

import (
	"strings"
	"testing"
)

// The steps run in order. One that says nothing must succeed.
func TestMisspelledAndEmptyFiltersAreRefused(t *testing.T) {
	t.Parallel()
	n := start(t, nil)
	const (
		mapping = `{"pattern":"a:*","targets":[{"category":"florist"}],`
		hook    = `{"vendor":"webhook","settings":{"url":"https://crm.example.com/x"},`
		key     = `{"name":"k","scopes":["channels:read"],`
	)
	for _, step := range []struct{ route, body, says string }{
		{"PUT /api/mappings/m", mapping + `"types":["timeline.update"]}`, "did you mean timeline.updated?"},
		{"PUT /api/mappings/m", mapping + `"types":["a.b","wedding.canceled"]}`, "did you mean wedding.cancelled?"},
		{"PUT /api/mappings/m", mapping + `"types":["timeilne.updated"]}`, "did you mean timeline.updated?"},
		{"PUT /api/mappings/m", mapping + `"types":[]}`, "body.types"},
		{"PUT /api/mappings/m", mapping + `"types":["booking.created","wedding.updated","timeline.updated"]}`, ""},
		{"PUT /api/mappings/m", `{"pattern":"a:*","targets":[{"category":"florist","digest":{"window":"1h"},"critical":["wedding.canceled"]}]}`, "targets[0].critical[0]"},

		{"PUT /api/mappings/m", `{"pattern":"a:*","targets":[{"category":"photography-crms"}]}`, "did you mean photography-crm?"},
		{"PUT /api/integrations/a", hook + `"category":"photography-crms","everybody":true}`, ""},
		{"PUT /api/mappings/m", `{"pattern":"a:*","targets":[{"category":"photography-crms"}]}`, ""},

		{"PUT /api/integrations/a", hook + `"category":"florist","owner":{}}`, "body.owner"},
		{"PUT /api/integrations/a", hook + `"category":"florist","owner":{"supplierID":"42"}}`, "did you mean supplierId?"},
		{"PUT /api/integrations/a", hook + `"category":"florist","owner":{"supplierId":"42","vendorId":"1"}}`, "captures {vendorId}"},
		{"PUT /api/mappings/m", `{"pattern":"supplier:{supplierID}","targets":[{"category":"florist"}]}`, ""},
		{"PUT /api/integrations/a", hook + `"category":"florist","owner":{"supplierID":"42"}}`, ""},

		{"POST /api/keys", key + `"owner":{}}`, "body.owner"},
		{"POST /api/keys", key + `"channels":[]}`, "body.channels"},
	} {
		method, path, _ := strings.Cut(step.route, " ")
		a := n.do(t, method, path, step.body)
		if refused := a.status == 422; refused != (step.says != "") || !strings.Contains(a.body, step.says) || !refused && a.status != 200 {
			t.Errorf("%s %s: %d %s", step.route, step.body, a.status, a.body)
		}
	}
}
