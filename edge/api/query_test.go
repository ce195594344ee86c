package api_test

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/problem"
)

func TestIgnoredQueryParametersAreRefused(t *testing.T) {
	t.Parallel()
	n := start(t, withWeddings(t, false))
	const event = `"type":"a.b","payload":{"note":"stray"}}`
	for _, c := range []struct{ route, body, says string }{
		{"POST /api/channels/a:1/publish?dryRun=true", `{` + event, "query.dryRun"},
		{"POST /api/events?dryRun=true", `{"channels":["a:1"],` + event, "query.dryRun"},
		{"POST /api/events?wait=1s;dryRun=true", `{"channels":["a:1"],` + event, "cannot read the query"},
		{"PATCH /api/weddings/w1?dryRun", `{"guestCount":1}`, "is empty"},
		{"GET /api/weddings?owner=", "", "is empty"},
		{"GET /api/weddings?owner=supplierId=1&owner=supplierId=2", "", "twice"},
		{"GET /api/integrations?vendr=slack", "", "vendor"},
	} {
		method, path, _ := strings.Cut(c.route, " ")
		if a := n.do(t, method, path, c.body); a.code(t) != problem.FieldInvalid || !strings.Contains(a.body, c.says) {
			t.Errorf("%s: %d %s", c.route, a.status, a.body)
		}
	}
	if a := n.do(t, "GET", "/api/channels/a:1/history", ""); a.status != 200 || strings.Contains(a.body, "stray") {
		t.Errorf("a refused event was published: %d %s", a.status, a.body)
	}
	if a := n.do(t, "GET", "/api/weddings?after=&name=", ""); a.status != 200 || strings.Contains(a.body, "w1") {
		t.Errorf("an empty cursor and search: %d %s", a.status, a.body)
	}
}
