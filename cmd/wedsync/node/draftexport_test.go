package node_test

import (
	"strings"
	"testing"
)

func TestDraftsAreExportedAndErased(t *testing.T) {
	t.Parallel()
	product, rose, _ := openAgencies(t)
	rose.call("PATCH /api/weddings/own2", `{"couple":"Oda & Remi","start":%q}`, rose.day(60))
	rose.call("POST /api/weddings/own2/draft/items", `{"text":"8pm Lanterns"}`)
	rose.call("POST /api/weddings/r1/draft/items", `{"text":"9pm Fireworks\n10pm Write to juno@boats.test"}`)
	product.call("POST /api/weddings/w1/draft/items", `{"text":"7pm Conjurer"}`)
	want := func(owner, words string) {
		t.Helper()
		export := product.get(owner + "/data").text
		for _, word := range []string{"Lanterns", "Fireworks", "juno@boats", "Conjurer"} {
			if has := strings.Contains(export, word); has != strings.Contains(words, word) {
				t.Errorf("the export of %s has %s: %t\n%s", owner, word, has, export)
			}
		}
	}
	want("weddings/w1", "Conjurer")
	want("weddings/r1", "Fireworks juno@boats")
	want("agencies/rose", "Lanterns Fireworks juno@boats")
	want("agencies/lily", "")

	product.call("POST /api/people/erase", `{"person":"juno@boats.test"}`)
	want("weddings/r1", "Fireworks")
	product.call("POST /api/weddings/w1/erase", `{}`)
	want("weddings/w1", "")
	product.call("POST /api/agencies/rose/erase", `{}`)
	want("weddings/r1", "")
	want("weddings/agency.rose.own2", "")
}
