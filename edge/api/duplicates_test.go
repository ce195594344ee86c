package api_test

import (
	"net/http"
	"testing"

	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

func TestAnAgencyIsWarnedOnlyOfItsOwnTwins(t *testing.T) {
	t.Parallel()
	n, keys, _ := twoAgencies(t)
	alpha, beta := as(keys["alpha"]), as(keys["beta"])
	const couple = `{"couple":"Uma & Kai"}`
	n.patch(t, "products", couple)
	n.patch(t, "first", couple, alpha...)
	n.patch(t, "second", couple, alpha...)
	n.patch(t, "only", couple, beta...)

	twins := into[struct{ Items []weddings.Twin }](t, n.do(t, "GET", "/api/weddings/second/twins", "", alpha...)).Items
	if len(twins) != 1 || twins[0].ID != "agency.alpha.first" {
		t.Errorf("the twins are %+v", twins)
	}
	if a := n.do(t, "DELETE", "/api/weddings/only?unlessTwin=true", "", beta...); a.status != http.StatusNoContent {
		t.Errorf("without a twin: %d %s", a.status, a.body)
	}
	if a := n.do(t, "DELETE", "/api/weddings/second?unlessTwin=true", "", alpha...); a.code(t) != problem.WeddingHasTwin {
		t.Errorf("with a twin: %d %s", a.status, a.body)
	}
	if a := n.do(t, "DELETE", "/api/weddings/second", "", alpha...); a.status != http.StatusNoContent {
		t.Errorf("without the parameter: %d %s", a.status, a.body)
	}
}
