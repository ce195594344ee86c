package index_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/index"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

func TestAnOwnersQueryLooksOnlyAtItsWeddings(t *testing.T) {
	t.Parallel()
	x := index.New(nil)
	for i := range 100 {
		index.ChangeEntry(x, fmt.Sprint("other", i), []byte(`{"owners":["supplierId=other"]}`))
	}
	for key, entry := range map[string]string{
		"w1":       `{"weddingId":"w1","coupleIds":["c1"],"aliases":["c1"],"owners":["supplierId=1"]}`,
		"w2":       `{"weddingId":"w2","coupleIds":["c1"],"owners":["supplierId=1,team=north"]}`,
		"8":        `{"weddingId":"8","strict":true}`,
		"couple:8": `{"coupleIds":["8"]}`,
		"old":      `{"id":"new","aliases":["wedding:9"],"agency":"rose"}`,
	} {
		index.ChangeEntry(x, key, []byte(entry))
	}
	for _, name := range []string{
		"coupleId=c1", "weddingId=w2", "coupleId=w1", "weddingId=8", "coupleId=8", "coupleId=new", "weddingId=9", "coupleId=c1,weddingId=w2",
		"supplierId=1", "supplierId=1,team=north", "coupleId=c1,supplierId=1", event.AgencyVar + "=rose",
	} {
		q := wedding.Query{Owner: event.OwnerOfTenant(name)}
		want := x.Find(wedding.Query{Match: func(e *wedding.Entry) bool { return e.Admits(q.Owner) }})
		if got := x.Find(q); len(want) == 0 || !slices.Equal(got, want) || x.Candidates(q) > 2 {
			t.Errorf("%s: found %d weddings among %d, want %d", name, len(got), x.Candidates(q), len(want))
		}
	}
	index.ChangeEntry(x, "w2", nil)
	if n := x.Candidates(wedding.Query{Owner: facts.Owner{"coupleId": "c1"}}); n != 1 {
		t.Errorf("%d candidates after a removal, want 1", n)
	}
}

func TestWorkloadsLeaveOutPrivateCopiesAndOtherAgencies(t *testing.T) {
	t.Parallel()
	x := index.New(nil)
	index.ChangeEntry(x, "a", []byte(`{"agency":"rose","owners":["supplierId=1"]}`))
	index.ChangeEntry(x, "b", []byte(`{"owners":["supplierId=1","supplierId=2"]}`))
	index.ChangeEntry(x, "c", []byte(`{"private":"supplierId=3","owners":["supplierId=3"]}`))
	for agency, want := range map[string]map[string]int{"": {"supplierId=1": 2, "supplierId=2": 1}, "rose": {"supplierId=1": 1}} {
		if got := x.Workloads(agency); !maps.Equal(got, want) {
			t.Errorf("agency %q: got %v, want %v", agency, got, want)
		}
		for _, owner := range []string{"supplierId=1", "supplierId=2", "supplierId=3"} {
			if got := len(x.WorkedBy(agency, owner)); got != want[owner] {
				t.Errorf("agency %q: %s works on %d weddings, want %d", agency, owner, got, want[owner])
			}
		}
	}
}
