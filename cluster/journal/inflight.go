package journal

import (
	"cmp"
	"slices"
)

// outstanding keeps which messages of a stream a shard has given out, in order, and which of them are done.
type outstanding struct {
	next  uint64 // the sequence after the last one that was given out
	items []outstandingItem
	over  int // how many of the items are done
}

type outstandingItem struct {
	seq  uint64
	done bool
}

// give notes that a sequence is given out. They come ascending.
func (o *outstanding) give(seq uint64) {
	o.items = append(o.items, outstandingItem{seq: seq})
	o.next = max(o.next, seq+1)
}

// done notes that a sequence is done, and reports whether it was outstanding.
func (o *outstanding) done(seq uint64) bool {
	i, found := slices.BinarySearchFunc(o.items, seq, func(i outstandingItem, seq uint64) int { return cmp.Compare(i.seq, seq) })
	if !found || o.items[i].done {
		return false
	}
	o.items[i].done = true
	for o.over++; len(o.items) > 0 && o.items[0].done; o.over-- {
		o.items = o.items[1:]
	}
	if o.over > len(o.items)/2 { // behind one that takes long
		o.items, o.over = slices.DeleteFunc(o.items, func(i outstandingItem) bool { return i.done }), 0
	}
	return true
}

// first returns the first sequence that is not done, or the next one to be given out.
func (o *outstanding) first() uint64 {
	if len(o.items) > 0 {
		return o.items[0].seq
	}
	return o.next
}

// open returns the sequences that are not done.
func (o *outstanding) open() []uint64 {
	var open []uint64
	for _, i := range o.items {
		if !i.done {
			open = append(open, i.seq)
		}
	}
	return open
}
