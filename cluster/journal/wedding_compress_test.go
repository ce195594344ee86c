package journal_test

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/wedsync/wedsync/cluster/journal"
)

func largeRecord() []byte { return bytes.Repeat([]byte(`{"place":"Orangery"}`), 500) }

func TestCompressedAndPlainRecordsReplaceEachOther(t *testing.T) {
	t.Parallel()
	ctx, j, data := t.Context(), open(t, patient), largeRecord()
	var revision uint64
	s := j.Weddings()
	for _, compressed := range []bool{false, true, false} {
		save := s.Save
		if compressed {
			save = s.SaveCompressed
		}
		saved, err := save(ctx, "w1", data, revision)
		must(t, err)
		if _, err := save(ctx, "w1", data, revision); !errors.Is(err, journal.ErrConflict) {
			t.Errorf("a save at an old revision: %v, want ErrConflict", err)
		}
		revision = saved
		body := recordBody(t, j, "w1")
		if compressed && len(body) > len(data)/10 {
			t.Errorf("%d bytes are stored as %d", len(data), len(body))
		}
		if !compressed && string(body) != "\x02w1"+string(data) {
			t.Errorf("an earlier release cannot read %.40q", body)
		}

		got, err := s.Get(ctx, "w1")
		must(t, err)
		listed := map[string][]byte{}
		must(t, s.Each(ctx, func(id string, data []byte) error {
			listed[id] = data
			return nil
		}))
		if !bytes.Equal(got.Data, data) || !bytes.Equal(listed["w1"], data) {
			t.Errorf("Get returned %.40q, and Each %.40q", got.Data, listed)
		}
	}
}

func TestSizeLimitAppliesBeforeCompression(t *testing.T) {
	t.Parallel()
	if _, err := open(t, patient).Weddings().SaveCompressed(t.Context(), "w1", make([]byte, 3<<20+1), 0); !errors.Is(err, journal.ErrTooLarge) {
		t.Errorf("got %v, want ErrTooLarge", err)
	}
}

func TestErasureOverwritesACompressedRecord(t *testing.T) {
	t.Parallel()
	ctx, dir := t.Context(), t.TempDir()
	j := open(t, patient, func(c *journal.Config) { c.Dir = dir })
	s := j.Weddings()
	_, err1 := s.SaveCompressed(ctx, "w1", largeRecord(), 0)
	_, err2 := s.Save(ctx, "w2", []byte("keeps the file in use"), 0)
	must(t, errors.Join(err1, err2))
	body := recordBody(t, j, "w1")
	onDisk := func() (found bool) {
		must(t, filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
			data, _ := os.ReadFile(path) // it may be a directory
			found = found || bytes.Contains(data, body)
			return nil
		}))
		return found
	}
	before := onDisk()
	must(t, s.Erase(ctx, "w1"))
	if after := onDisk(); !before || after {
		t.Errorf("on disk before the erasure: %v; after it: %v", before, after)
	}
}
