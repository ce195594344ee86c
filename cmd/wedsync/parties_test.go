package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/service/deliveries"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// The product's key "billing" publishes to three suppliers. One endpoint accepts, one refuses and one is down.
func TestDeliveriesHaveOwnersPublishersAndDestinations(t *testing.T) {
	t.Parallel()
	dsn := newDatabase(t)
	d := newDesk(t, clickHouseTime, func(c *node.Config) { c.ClickHouse.DSN = dsn })
	waitComponent(t, d.node.URL(), "clickhouse", "")
	vendor := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/refuses" {
			w.WriteHeader(http.StatusUnprocessableEntity)
		}
	}))
	defer vendor.Close()
	call := func(as http.Header, request, body string, args ...any) string {
		t.Helper()
		method, path, _ := strings.Cut(request, " ")
		status, text := d.asks(method, path, "", "application/json", fmt.Sprintf(body, args...), as.Clone())
		if status >= 300 {
			t.Fatalf("%s: %d %s", request, status, text)
		}
		return text
	}
	product := http.Header{"Authorization": {"Bearer " + cli.ReadKey(d.node.Config().Data+"/"+node.APIKeyFile)}}
	newKey := func(body string) http.Header {
		var created struct{ Key string }
		_ = json.Unmarshal([]byte(call(product, "POST /api/keys", "%s", body)), &created)
		return http.Header{"Authorization": {"Bearer " + created.Key}}
	}
	connect := func(supplier, path string) {
		call(product, "PUT /api/integrations/crm-"+supplier, `{"name":"CRM of %s","vendor":"webhook","category":"florist","owner":{"supplierId":%[1]q},`+
			`"settings":{"url":%q,"signature":"none"}}`, supplier, vendor.URL+path)
	}
	connect("s1", "/wrong/b7x2k9?shop=7&token=t0psecret")
	connect("s2", "/refuses")
	connect("s3", "/in")
	d.do("integrations", "pause", "crm-s3")
	call(product, "PUT /api/mappings/invoices", `{"pattern":"invoices:{supplierId}","targets":[{"category":"florist"}]}`)
	billing := newKey(`{"name":"billing","scopes":["channels:publish"]}`)
	for _, supplier := range []string{"s1", "s2", "s3"} {
		call(billing, "POST /api/events", `{"channels":["invoices:%s"],"type":"invoice.sent","payload":{"n":1,"publisher":"Vogue"}}`, supplier)
	}
	call(product, "POST /api/events", `{"channels":["invoices:s1"],"type":"invoice.paid","payload":{}}`)

	report := func(want string, args ...string) {
		t.Helper()
		testkit.EventuallyEqual(t, fmt.Sprint("the report ", args), want, func() string {
			var r model.SLOReport
			d.read(&r, append([]string{"slo"}, args...)...)
			return fmt.Sprint(cli.Convert(r.Rows, func(r model.SLORow) string { return fmt.Sprintf("%s:%d/%d", r.Key, r.Delivered, r.Total) }))
		})
	}
	report("[:2/2]", "--supplier=s1")
	report("[supplierId=s2:0/1 supplierId=s1:1/1]", "--by=owner", "--publisher=billing")
	report("[key:billing:0/1]", "--by=publisher", "--owner=supplierId=s2")
	report("[]", "--supplier=s")

	t.Log("The list has what is pending, and why.")
	d.waitOutput("crm-s3", "deliveries", "--pending", "--supplier=s3", "--publisher=billing")
	if out := d.do("deliveries"); !regexp.MustCompile(`(?s)crm-s3 .* supplierId=s3 +key:billing +paused.*\n\n.* dead +crm-s2 `).MatchString(out) {
		t.Errorf("the list is\n%s", out)
	}
	if out := d.do("deliveries", "--supplier=s2"); strings.Contains(out, "crm-s3") || strings.Contains(out, "crm-s1") || !strings.Contains(out, "crm-s2") {
		t.Errorf("one supplier's list is\n%s", out)
	}
	var both struct {
		Items   []analytics.DeliveryRow
		Pending cli.Page[deliveries.WaitingDelivery]
	}
	if d.read(&both, "deliveries", "--publisher=key:billing"); len(both.Items) != 2 || len(both.Pending.Items) != 1 {
		t.Fatalf("as JSON, the list is %+v", both)
	}
	for args, want := range map[string]string{"slo --owner=s1": "such as supplierId=42", "deliveries --pending --csv": "finished deliveries"} {
		if got := d.run(strings.Fields(args)...); got.code == exitOK || !strings.Contains(got.errors, want) {
			t.Errorf("%s: %+v", args, got)
		}
	}

	t.Log("An attempt keeps its URL after a correction.")
	connect("s1", "/right")
	d.read(&both, "deliveries", "--supplier=s1", "--publisher=billing")
	testkit.Eventually(t, "the attempt's destination", func() (string, bool) {
		out := d.do("deliveries", "show", both.Items[0].ID)
		return out, strings.Contains(out, vendor.URL+"/wrong/[hidden]?[hidden]")
	})

	t.Log("The pages group and filter in the same way.")
	call(product, "PATCH /api/weddings/w1", `{"couple":"Ada & Bo"}`)
	call(product, "PUT /api/weddings/w1/participants/s3?notify=false", `{"name":"Anna Flowers"}`)
	session := d.signedIn()
	testkit.Eventually(t, "the deliveries of a supplier who has a name but no contact", func() (string, bool) {
		got := call(session, "GET /admin/deliveries?outcome=waiting&owner=anna", "")
		return got, strings.Contains(got, "waits-dlv_")
	})
	for path, want := range map[string][2]string{
		"/admin/slo?by=owner&publisher=billing&key=" + url.QueryEscape("supplierId=s2"): {"Latest failures: supplierId=s2", "No deliveries found"},
		"/admin/slo?by=integration&owner=s2":                                            {"group-crm-s2", "group-crm-s1"},
		"/admin/slo.csv?by=publisher&owner=s2":                                          {"key:billing", "admin:"},
		"/admin/deliveries.csv?owner=s1":                                                {"supplierId=s1,key:billing", "crm-s2"},
		"/admin/deliveries?outcome=waiting&owner=s3":                                    {"waits-dlv_", "No pending"},
		"/admin/deliveries?outcome=waiting&owner=s1":                                    {"No pending", "waits-dlv_"},
	} {
		if got := call(session, "GET "+path, ""); !strings.Contains(got, want[0]) || strings.Contains(got, want[1]) {
			t.Errorf("%s should have %q, but not %q:\n%s", path, want[0], want[1], got)
		}
	}

	t.Log("No supplier learns the name of the product's key.")
	for _, supplier := range []string{"s2", "s3"} {
		hers := newKey(`{"name":"app","owner":{"supplierId":"` + supplier + `"},"channels":["invoices:{supplierId}"],` +
			`"scopes":["deliveries:read","dead-letters:read","channels:read"]}`)
		var seen string
		for _, path := range []string{"deliveries", "deliveries/waiting", "dead-letters", "channels/invoices:" + supplier + "/history", "slo?by=integration"} {
			seen += call(hers, "GET /api/"+path, "")
		}
		seen += call(hers, "GET /api/deliveries/"+regexp.MustCompile(`dlv_\w+`).FindString(seen), "")
		if strings.Contains(seen, "billing") || !strings.Contains(seen, `"publisher":"Vogue"`) {
			t.Errorf("%s sees %s", supplier, seen)
		}
		for _, path := range []string{"deliveries?publisher=billing", "deliveries/waiting?publisher=billing", "slo?by=publisher", "slo?by=integration&publisher=billing"} {
			if status, text := d.asks(http.MethodGet, "/api/"+path, "", "", "", hers.Clone()); status != http.StatusForbidden {
				t.Errorf("%s gets %d for %s: %s", supplier, status, path, text)
			}
		}
	}

	t.Log("A supplier cannot pass her key off as the product's.")
	impostor := newKey(`{"name":"billing","owner":{"supplierId":"s1"},"channels":["invoices:{supplierId}"],"scopes":["channels:publish"]}`)
	call(impostor, "POST /api/events", `{"channels":["invoices:s1"],"type":"invoice.paid","payload":{}}`)
	report("[key:billing (supplierId=s1):1/1]", "--by=publisher", "--publisher=billing (supplierId=s1)")
	report("[:1/1]", "--supplier=s1", "--publisher=billing")

	t.Log("A deleted integration keeps its name in every list.")
	call(product, "DELETE /api/integrations/crm-s2", "")
	d.waitOutput("CRM of s2 (deleted)", "slo", "--by=integration")
	d.waitOutput("crm-s2 (CRM of s2)", "audit", "--action=integration.delete")
	for _, page := range []string{"slo?by=integration", "deliveries?integration=CRM+of+s2", "dead-letters", "audit?action=integration.put"} {
		testkit.Eventually(t, "the name on "+page, func() (string, bool) {
			got := call(session, "GET /admin/"+page, "")
			return got, regexp.MustCompile(`>\s*CRM of s2 \(deleted\)\s*<`).MatchString(got)
		})
	}
	if got := rowsIn(t, dsn)("SELECT name, deleted FROM integrations WHERE integration = 'crm-s2'"); got != "('CRM of s2',true)" {
		t.Errorf("the view has %s", got)
	}
}
