package collect_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/internal/collect"
)

func TestRecentKeepsTwoGenerations(t *testing.T) {
	t.Parallel()
	var r collect.Recent[string, int]
	want := func(a, b int) {
		t.Helper()
		if r.Get("a") != a || r.Get("b") != b {
			t.Fatalf("a is %d and b is %d, want %d and %d", r.Get("a"), r.Get("b"), a, b)
		}
	}
	want(0, 0)
	r.Put("a", 1)
	r.Put("b", 2)
	r.RotateAt(2)
	want(1, 2)
	r.Put("b", 3)
	r.RotateAt(2) // the newer generation has only one key
	want(1, 3)
	r.Rotate()
	want(0, 3)
	r.Rotate()
	want(0, 0)
}
