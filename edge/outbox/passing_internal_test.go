package outbox

import (
	"fmt"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/actors/event/priority"
)

func TestPassing(t *testing.T) {
	t.Parallel()
	of := func(class priority.Class, names ...string) outline {
		return outline{kind: aWedding, class: class, names: names}
	}
	today, summer, load := of(priority.Urgent, "today"), of(priority.Normal, "summer"), of(priority.Bulk, "load")
	today.booked = []string{"rosa"}
	removal := func(supplier string) outline { return outline{kind: aContactRemoval, booked: []string{supplier}} }
	flood := func(n int) []outline { return slices.Repeat([]outline{of(priority.Normal, "flood", "flood")}, n) }
	for name, c := range map[string]struct {
		backlog []outline
		want    []int64
	}{
		"in order already":           {[]outline{today, summer, load}, nil},
		"by class":                   {[]outline{load, summer, today}, []int64{2, 1}},
		"behind its own load":        {[]outline{load, of(priority.Bulk, "summer"), summer}, []int64{1, 2}},
		"linked by a channel":        {[]outline{summer, of(0, "a"), of(0, "a", "today"), today, of(0, "a")}, []int64{1, 2, 3}},
		"named only by a channel":    {[]outline{summer, {guesses: []string{"today"}}, today}, []int64{1, 2}},
		"behind a contact":           {[]outline{summer, {kind: aContact}, today, {kind: aContact}}, []int64{1, 2}},
		"its supplier is removed":    {[]outline{summer, removal("rosa"), today}, nil},
		"past a flooded wedding":     {append(flood(101), summer, of(0, "flood", "a")), []int64{101}},
		"not past a busy one":        {append(flood(100), summer), nil},
		"another supplier's removal": {[]outline{summer, removal("ida"), today}, []int64{2}},
	} {
		for i := range c.backlog {
			c.backlog[i].key, c.backlog[i].seq = fmt.Sprint(i, " false"), int64(i)
		}
		var got []int64
		for _, o := range passing(c.backlog) {
			got = append(got, o.seq)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %v go first, want %v", name, got, c.want)
		}
	}
}
