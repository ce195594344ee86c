package turns

import "github.com/wedsync/wedsync/actors/event/priority"

// Rank refines a class: its light work goes before its heavy work; see event.Event.Heavy. A higher rank goes first, and the zero
// value is light work of the normal class.
type Rank int8

// The lowest and the highest rank.
const (
	LowestRank  = 2*Rank(priority.Bulk) - 1
	HighestRank = 2 * Rank(priority.Urgent)
)

// RankOf returns the rank of light or heavy work of a class.
func RankOf(class priority.Class, heavy bool) Rank {
	if heavy {
		return 2*Rank(class) - 1
	}
	return 2 * Rank(class)
}

// Class returns the class that the rank belongs to.
func (r Rank) Class() priority.Class { return priority.Class((r + 1) >> 1) }

// Heavy reports whether the rank is the lower one of its class.
func (r Rank) Heavy() bool { return r%2 != 0 }

// ByRank has one value for each rank, such as its queue.
type ByRank[T any] [HighestRank - LowestRank + 1]T

// Of returns the value of a rank.
func (b *ByRank[T]) Of(r Rank) *T { return &b[r-LowestRank] }
