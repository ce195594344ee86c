// Package turns decides which class of waiting work is served next, so that higher classes go first and none starves.
package turns

import "github.com/wedsync/wedsync/actors/event/priority"

// patience is how many times in a row a waiting rank may be passed over.
const patience = 9

// ByClass has one value for each class, such as its queue.
type ByClass[T any] [3]T

// Of returns the value of a class.
func (b *ByClass[T]) Of(c priority.Class) *T { return &b[c-priority.Bulk] }

// Turns gives each waiting rank about a tenth of the turns, and the highest all others. The zero value is ready for use.
type Turns struct{ passed ByRank[int] }

// Next returns the class that the caller must serve, or false if none is waiting. All work counts as light.
func (t *Turns) Next(waiting func(priority.Class) bool) (next priority.Class, ok bool) {
	r, ok := t.NextRank(func(r Rank) bool { return !r.Heavy() && waiting(r.Class()) })
	return r.Class(), ok
}

// NextRank returns the rank that the caller must serve, or false if none is waiting.
func (t *Turns) NextRank(waiting func(Rank) bool) (next Rank, ok bool) {
	for r := HighestRank; r >= LowestRank; r-- {
		passed := t.passed.Of(r)
		if !waiting(r) {
			*passed = 0
			continue
		}
		if !ok || *passed >= patience {
			next, ok = r, true
		}
		*passed++
	}
	*t.passed.Of(next) = 0
	return next, ok
}

// Highest returns the highest class whose count is positive, or Normal if there is none.
func Highest(counts ByClass[int]) priority.Class {
	for c := priority.Urgent; c >= priority.Bulk; c-- {
		if *counts.Of(c) > 0 {
			return c
		}
	}
	return priority.Normal
}
