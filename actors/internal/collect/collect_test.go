package collect_test

import (
	"maps"
	"slices"
	"strconv"
	"testing"

	"github.com/wedsync/wedsync/actors/internal/collect"
)

func even(n int) bool { return n%2 == 0 }

func TestSlices(t *testing.T) {
	t.Parallel()
	all := []int{1, 2, 3, 4}
	if got := collect.First(all, even); got != 2 || collect.First(all[:1], even) != 0 {
		t.Errorf("First returns %d", got)
	}
	if got := collect.Filter(all, even); !slices.Equal(got, []int{2, 4}) || collect.Filter(all[:1], even) != nil {
		t.Errorf("Filter returns %v", got)
	}
	if got := collect.Map(all[:2], strconv.Itoa); !slices.Equal(got, []string{"1", "2"}) || collect.Map(all[:0], strconv.Itoa) != nil {
		t.Errorf("Map returns %q", got)
	}
	if got := collect.AppendNew(all, 5, 1, 5); !slices.Equal(got, []int{1, 2, 3, 4, 5}) {
		t.Errorf("AppendNew returns %v", got)
	}
}

func TestPutCreatesTheMap(t *testing.T) {
	t.Parallel()
	var m map[string]int
	collect.Put(&m, "a", 1)
	collect.Put(&m, "b", 2)
	if !maps.Equal(m, map[string]int{"a": 1, "b": 2}) {
		t.Errorf("the map is %v", m)
	}
}
