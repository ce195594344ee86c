package turns_test

import (
	"slices"
	"testing"

	"github.com/wedsync/wedsync/actors/delivery/turns"
	"github.com/wedsync/wedsync/actors/event/priority"
)

func TestShares(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		waiting []priority.Class
		want    turns.ByClass[int]
	}{
		{nil, turns.ByClass[int]{}},
		{[]priority.Class{priority.Bulk}, turns.ByClass[int]{101, 0, 0}},
		{[]priority.Class{priority.Bulk, priority.Normal}, turns.ByClass[int]{10, 91, 0}},
		{[]priority.Class{priority.Bulk, priority.Normal, priority.Urgent}, turns.ByClass[int]{10, 10, 81}},
	} {
		var order turns.Turns
		var got turns.ByClass[int]
		for range 101 {
			if c, ok := order.Next(func(c priority.Class) bool { return slices.Contains(tt.waiting, c) }); ok {
				*got.Of(c)++
			}
		}
		if got != tt.want {
			t.Errorf("with %v waiting, the turns from bulk to urgent are %v, want %v", tt.waiting, got, tt.want)
		}
	}
}

func TestRanksAreOrderedByClassAndThenByWeight(t *testing.T) {
	t.Parallel()
	want := turns.LowestRank
	for class := priority.Bulk; class <= priority.Urgent; class++ {
		for _, heavy := range []bool{true, false} {
			if r := turns.RankOf(class, heavy); r != want || r.Class() != class || r.Heavy() != heavy {
				t.Errorf("%v, heavy %t: got the rank %d (%v, heavy %t), want %d", class, heavy, r, r.Class(), r.Heavy(), want)
			}
			want++
		}
	}
}
