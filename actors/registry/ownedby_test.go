package registry_test

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
)

func TestOwnedByFollowsChanges(t *testing.T) {
	t.Parallel()
	n := start(t)
	type vars = map[string]string
	store := func(id string, owner vars) {
		in := studio(id, "")
		in.Owner = owner
		put(t, n.Registry, in)
	}
	check := func(owner vars, want string) {
		t.Helper()
		var ids []string
		for _, in := range n.OwnedBy(owner) {
			ids = append(ids, in.ID)
		}
		if got := strings.Join(ids, " "); got != want {
			t.Errorf("OwnedBy(%v) = %q, want %q", owner, got, want)
		}
	}
	rosa, both := vars{"supplierId": "rosa"}, vars{"supplierId": "rosa", "coupleId": "c9"}
	store("crm", rosa)
	store("books", rosa)
	store("album", both)
	store("couple", vars{"coupleId": "c9"})
	store("longer", vars{"supplierId": "rosalie"})
	store("planner", nil)
	check(rosa, "album books crm")
	check(both, "album")
	check(vars{"coupleId": "rosa"}, "")
	check(vars{"supplierId": "rosalie", "coupleId": "c9"}, "")
	check(nil, "album books couple crm longer planner")

	store("album", vars{"coupleId": "c9"})
	if err := n.Delete(t.Context(), "crm"); err != nil {
		t.Fatal(err)
	}
	check(rosa, "books")
	check(both, "")
	check(vars{"coupleId": "c9"}, "album couple")

	put(t, n.Registry, event.Integration{ID: "hook", Vendor: "webhook", Category: "phone", Owner: rosa, Settings: []byte(`{"url":"https://example.com/hook"}`)})
	store("album", both)
	check(rosa, "album books hook")
}
