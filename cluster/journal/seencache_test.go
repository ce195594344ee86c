package journal_test

import (
	"bytes"
	"fmt"
	"testing"
)

// An update reads what has changed, however many entries there are.
func TestSeenCacheReadsOnlyChanges(t *testing.T) {
	t.Parallel()
	j := open(t)
	seen, err := j.KV(t.Context(), "seen")
	must(t, err)
	put := func(key string, data []byte) {
		_, err := seen.Put(t.Context(), key, data)
		must(t, err)
	}
	c, large := j.Buckets.SeenCache("inbox."), bytes.Repeat([]byte("x"), 4000)
	for _, size := range []int{3, 50} {
		for i := range size {
			put(fmt.Sprint("inbox.i", i), large)
		}
		must(t, c.Update(t.Context()))
		put("inbox.i0", []byte("new"))
		put("other.i2", []byte("other"))
		must(t, seen.Delete(t.Context(), "inbox.i1"))
		before := j.BytesRead()
		must(t, c.Update(t.Context()))
		if read := j.BytesRead() - before; read > 30_000 { // the margin covers the journal's periodic requests
			t.Errorf("with %d entries, an update read %d bytes", size, read)
		}
		if string(c.Get("i0")) != "new" || c.Get("i1") != nil || !bytes.Equal(c.Get("i2"), large) {
			t.Errorf("the entries are %.9q, %.9q and %.9q", c.Get("i0"), c.Get("i1"), c.Get("i2"))
		}
	}
}
