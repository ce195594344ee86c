package index

import "github.com/wedsync/wedsync/actors/wedding"

// assumedBytes is the size of a wedding whose entry an earlier release has stored.
const assumedBytes = 12 << 10

// LacksAttention reports whether an earlier release has stored a wedding's entry without Entry.Attention.
func (x *Index) LacksAttention(key string, w *wedding.Wedding) bool {
	e := x.At(key)
	return e != nil && !e.Attention && w.MayNeedPlanner()
}
