package index

import (
	"bytes"
	"cmp"
	"math"
	"math/bits"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

const (
	// leastBytes is what the smallest wedding counts as. It covers the usual growth, so that few saves rewrite the entry.
	leastBytes = 8 << 10
	// indexFactor is how much smaller the index is than the store; see journal.Config.WeddingBytes.
	indexFactor = 16
)

// AliasEntry replaces the index entry of a wedding that has become an alias.
const AliasEntry = "null"

// indexed is an entry with the values that queries compare.
type indexed struct {
	*wedding.Entry
	start int64
	day   int // see dayNumber
	name  string
	bytes int64 // see storedEntry
}

func newIndexed(e *wedding.Entry) indexed {
	x := indexed{Entry: e, start: math.MaxInt64, day: dayNumber(e.Day()), name: facts.Fold(e.Couple)}
	if start, err := event.ReadMoment(e.Start); e.Start != "" && err == nil {
		x.start = start.Unix()
	}
	return x
}

// dayNumber returns 20270612 for 2027-06-12, and 0 for "". Comparing numbers lets a search by date skip the other
// entries without following a pointer.
func dayNumber(day string) int {
	n, _ := strconv.Atoi(strings.ReplaceAll(day, "-", ""))
	return n
}

func (x indexed) compare(other indexed) int {
	return cmp.Or(cmp.Compare(x.start, other.start), strings.Compare(x.ID, other.ID))
}

// storedEntry is an index entry as it is stored.
type storedEntry struct {
	wedding.Entry
	Bytes int64 `json:"bytes,omitempty"` // what the wedding counts as, if an agency pays for it
}

// EncodeEntry returns the index entry of a wedding, given its stored form.
func EncodeEntry(w *wedding.Wedding, saved []byte) ([]byte, error) {
	e := storedEntry{Entry: *w.Entry()}
	e.Early = e.Early && e.Due != 1 // it makes no difference to a wedding that is due, and would cost a write
	data, err := event.Encode(&e)
	if err != nil || payerOf(&e.Entry) == "" {
		return data, err
	}
	e.Bytes = RoundSize(max(len(saved), indexFactor*len(data)))
	return event.Encode(&e)
}

// Agrees reports whether the index has the entry that a wedding calls for, given its key and its stored form. An alias has none.
func (x *Index) Agrees(key string, w *wedding.Wedding, saved []byte) bool {
	listed := x.storedAt(key)
	if w.AliasOf != "" {
		return listed == nil
	}
	has, err1 := event.Encode(listed)
	want, err2 := EncodeEntry(w, saved)
	return err1 == nil && err2 == nil && bytes.Equal(has, want)
}

// storedAt returns the entry with a key as it is stored, or nil.
func (x *Index) storedAt(key string) *storedEntry {
	x.mu.RLock()
	defer x.mu.RUnlock()
	at, ok := x.at[key]
	if !ok {
		return nil
	}
	return &storedEntry{Entry: *x.entries[at].Entry, Bytes: x.entries[at].bytes}
}

// RoundSize rounds a size up to a multiple of leastBytes, and a large size by at most a quarter.
func RoundSize(size int) int64 {
	step := max(1<<bits.Len(uint(max(size, 0)))/8, leastBytes)
	return int64((size + step - 1) / step * step)
}
