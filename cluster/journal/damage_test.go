package journal_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

const sampleWeddings = 20

func sampleID(i int) string { return fmt.Sprintf("w%02d", i) }

func sampleData(id string) string { return "data of " + id + strings.Repeat(".", 2000) }

// saveSamples stores weddings in the first block, and then starts another block.
func saveSamples(t *testing.T, j *journal.Journal) {
	t.Helper()
	for i := range sampleWeddings {
		saveWedding(t, j, sampleID(i), sampleData(sampleID(i)), 0)
		must(t, j.Weddings().SaveEntry(t.Context(), sampleID(i), []byte("entry")))
	}
	for i := 0; len(globIn(t, journal.DirOf(j), weddingBlocks+"*.blk")) < 2; i++ {
		saveWedding(t, j, fmt.Sprint("large", i), strings.Repeat("x", 1<<20), 0)
	}
}

// expectSamples checks that all samples but the lost ones can be read.
func expectSamples(t *testing.T, j *journal.Journal, lost ...string) {
	t.Helper()
	for i := range sampleWeddings {
		id := sampleID(i)
		v, err := j.Weddings().Get(t.Context(), id)
		if slices.Contains(lost, id) {
			expectError(t, err, journal.ErrNotFound)
		} else if err != nil || string(v.Data) != sampleData(id) {
			t.Errorf("wedding %s has %d bytes, error %v", id, len(v.Data), err)
		}
	}
}

const (
	weddingBlocks = "log/jetstream/$G/streams/WED/msgs/"
	sampleBlock   = weddingBlocks + "1.blk"
)

func globIn(t *testing.T, dir, pattern string) []string {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(dir, pattern))
	must(t, err)
	return paths
}

func contentOf(t *testing.T, path ...string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	must(t, err)
	return data
}

// blockFault overwrites the samples, from the data of w05 on.
type blockFault struct {
	bytes []byte
	lost  []string
}

var (
	badByte     = blockFault{[]byte("D"), []string{"w05"}}
	badPage     = blockFault{make([]byte, 4096), []string{"w05", "w06", "w07"}}
	blockFaults = map[string]blockFault{"a bit": badByte, "a page": badPage}
)

func (f blockFault) apply(t *testing.T, dir string) {
	t.Helper()
	file, err := os.OpenFile(filepath.Join(dir, sampleBlock), os.O_WRONLY, 0)
	must(t, err)
	defer file.Close()
	_, err = file.WriteAt(f.bytes, int64(bytes.Index(contentOf(t, dir, sampleBlock), []byte("data of w05"))+1000))
	must(t, err)
}

func stoppedWithSamples(t *testing.T) journal.Config {
	t.Helper()
	cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
	j := openWith(t, cfg)
	saveSamples(t, j)
	closeJournal(t, j)
	return cfg
}

func expectError(t *testing.T, err, want error, texts ...string) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Fatalf("got the error %v, want %v", err, want)
	}
	for _, text := range texts {
		if !strings.Contains(err.Error(), text) {
			t.Errorf("the error %q does not contain %q", err, text)
		}
	}
}

func expectDamaged(t *testing.T, cfg journal.Config, texts ...string) {
	t.Helper()
	j, err := journal.Open(t.Context(), cfg)
	if err == nil {
		closeJournal(t, j)
	}
	expectError(t, err, journal.ErrDamaged, texts...)
}

func salvage(t *testing.T, cfg journal.Config) journal.Salvaged {
	t.Helper()
	s, err := journal.Salvage(t.Context(), cfg, nil)
	must(t, err)
	return s
}

func TestDamagedSingleNodeStartsOnlyAfterASalvage(t *testing.T) {
	t.Parallel()
	for name, fault := range blockFaults {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := stoppedWithSamples(t)
			fault.apply(t, cfg.Dir)
			original := contentOf(t, cfg.Dir, sampleBlock)
			expectDamaged(t, cfg, "affects weddings", "1.blk", "wedsync log restore", "wedsync log salvage")
			expectError(t, journal.BackupStopped(t.Context(), cfg.Dir, cfg.Logger, folder{}.create, nil), journal.ErrDamaged)

			s := salvage(t, cfg)
			if !slices.Equal(s.LostWeddings, fault.lost) {
				t.Errorf("the salvage lost %v, want %v", s.LostWeddings, fault.lost)
			}
			if !bytes.Equal(contentOf(t, s.Folder, strings.TrimPrefix(sampleBlock, "log")), original) {
				t.Error("the original file was not kept")
			}
			if again := salvage(t, cfg); again.Folder != "" {
				t.Errorf("a second salvage found %+v", again)
			}
			j := openWith(t, cfg)
			expectSamples(t, j, fault.lost...)
			saveWedding(t, j, "w05", "entered again", 0)
			backUp(t, j, true)
			if gaps, err := j.Gaps(t.Context()); len(gaps) != 1 {
				t.Errorf("the gaps are %v, %v; want one", gaps, err)
			}
			if trouble := j.Integrity.DamageTrouble(); !strings.Contains(trouble, s.Folder) {
				t.Errorf("the trouble %q does not name %s", trouble, s.Folder)
			}
			must(t, os.RemoveAll(s.Folder))
			if trouble := j.Integrity.DamageTrouble(); trouble != "" {
				t.Errorf("without the folder, the trouble is %q", trouble)
			}
		})
	}
}

func TestInterruptedSalvageMustBeRepeated(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	interrupted := errors.New("interrupted")
	for name, interrupt := range map[string]func(*testing.T, journal.Config) error{
		"between two files": func(t *testing.T, cfg journal.Config) error {
			t.Helper()
			obstacle := filepath.Join(cfg.Dir, weddingBlocks, "2.blk.new", "obstacle")
			must(t, os.MkdirAll(obstacle, 0o700))
			_, err := journal.Salvage(t.Context(), cfg, nil)
			must(t, os.RemoveAll(filepath.Dir(obstacle)))
			return err
		},
		"before the gap": func(t *testing.T, cfg journal.Config) error {
			t.Helper()
			cfg.SetFsync(func(*os.File) error { return interrupted })
			_, err := journal.Salvage(t.Context(), cfg, nil)
			return err
		},
		"after the gap": func(t *testing.T, cfg journal.Config) error {
			t.Helper()
			_, err := journal.Salvage(t.Context(), cfg, func(context.Context, *journal.Journal) error { return interrupted })
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := stoppedWithSamples(t)
			badByte.apply(t, cfg.Dir)
			must(t, os.Remove(filepath.Join(cfg.Dir, weddingBlocks, "2.blk")))
			original := contentOf(t, cfg.Dir, sampleBlock)
			if interrupt(t, cfg) == nil {
				t.Fatal("the salvage has finished")
			}
			expectDamaged(t, cfg, "has not finished", "affects weddings", "wedsync log salvage")
			expectError(t, journal.BackupStopped(t.Context(), cfg.Dir, cfg.Logger, folder{}.create, nil), journal.ErrDamaged)

			var gaps []layout.Gap
			s, err := journal.Salvage(t.Context(), cfg, func(ctx context.Context, j *journal.Journal) (err error) {
				gaps, err = j.Gaps(ctx)
				return err
			})
			if err != nil || !s.NeedsReview || len(gaps) != 1 || !slices.Contains(s.LostWeddings, "w05") {
				t.Fatalf("the repeat returned %+v, %v, with the gaps %v", s, err, gaps)
			}
			if !bytes.Equal(contentOf(t, s.Folder, strings.TrimPrefix(sampleBlock, "log")), original) {
				t.Error("the original file was not kept")
			}
			expectSamples(t, openWith(t, cfg), badByte.lost...)
		})
	}
}

func TestSalvageReusesNoSequenceOfAMissingBlock(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
	j := openWith(t, cfg)
	last := mustAppend(t, j, newEvent("a:b")).Seq
	closeJournal(t, j)
	must(t, os.Remove(filepath.Join(cfg.Dir, "log", "jetstream", "$G", "streams", "EV", "msgs", "1.blk")))
	expectDamaged(t, cfg, "affects events", "is missing")
	salvage(t, cfg)
	if seq := mustAppend(t, openWith(t, cfg), newEvent("a:b")).Seq; seq != last+1 {
		t.Errorf("the next event has the sequence %d, want %d", seq, last+1)
	}
}

func TestWeddingThatIsDamagedWhileRunningIsAnError(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	for name, fault := range blockFaults {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := stoppedWithSamples(t)
			j := openWith(t, cfg) // it has not cached the block
			fault.apply(t, cfg.Dir)
			for range 2 {
				_, err := j.Weddings().Get(t.Context(), "w05")
				expectError(t, err, journal.ErrDamaged)
			}
			if _, err := j.Weddings().Save(t.Context(), "w05", []byte("new"), 0); err == nil {
				t.Error("the wedding was replaced as if it were new")
			}
			_, err := j.Weddings().Get(t.Context(), "new")
			expectError(t, err, journal.ErrNotFound)
			saveWedding(t, j, "new", "data", 0)
			awaitDamaged(t, j)
			if trouble := j.Integrity.DamageTrouble(); !strings.Contains(trouble, `"w05"`) || !strings.Contains(trouble, "1.blk") {
				t.Errorf("the trouble %q does not name the wedding and the file", trouble)
			}
			expectError(t, j.Backup(t.Context(), true, folder{}.create, nil), journal.ErrDamaged)
			closeJournal(t, j)

			expectDamaged(t, cfg)
			salvage(t, cfg)
			expectSamples(t, openWith(t, cfg), fault.lost...)
		})
	}
}

func awaitDamaged(t *testing.T, j *journal.Journal) {
	t.Helper()
	testkit.EventuallyEqual(t, "confirmed damage", true, func() bool { return j.Integrity.Damaged() != nil })
}

func TestBackupFindsDamage(t *testing.T) {
	t.Parallel()
	for name, fault := range blockFaults {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := stoppedWithSamples(t)
			j := openWith(t, cfg)
			fault.apply(t, cfg.Dir)
			expectError(t, j.Backup(t.Context(), true, folder{}.create, nil), journal.ErrDamaged, "affects weddings")
			expectError(t, j.Integrity.Damaged(), journal.ErrDamaged)
		})
	}
}

// Replacing, erasing and deleting make the server compact, rewrite and remove the blocks that are being verified.
func TestBusyLogIsNotMistakenForDamaged(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	cfg := stoppedWithSamples(t)
	j := openWith(t, cfg)
	busy, stop := context.WithCancel(t.Context())
	defer stop()
	result := make(chan error, 1)
	go func() {
		var err error
		for err == nil && busy.Err() == nil {
			err = j.VerifyStream(t.Context(), "WED")
		}
		result <- err
	}()
	var revision uint64
	for i := range 60 {
		revision = saveWedding(t, j, "changing", strings.Repeat("y", 200<<10), revision)
		id := fmt.Sprint("short-lived", i)
		saveWedding(t, j, id, "data", 0)
		switch i % 3 {
		case 0:
			must(t, j.Weddings().Erase(t.Context(), id))
		case 1:
			must(t, j.Weddings().Delete(t.Context(), id))
		}
	}
	stop()
	must(t, receive(t, result))
	closeJournal(t, j)
	expectSamples(t, openWith(t, cfg))
}

func TestTornTailIsNotDamage(t *testing.T) {
	t.Parallel()
	j := open(t)
	saveSamples(t, j)
	dir := copyStore(t, j)
	must(t, os.Truncate(filepath.Join(dir, weddingBlocks, "2.blk"), 5000))
	cfg := journal.Config{Dir: dir, Logger: logger(t)}
	for range 2 { // the second start follows a clean stop, and is strict
		j = openWith(t, cfg)
		expectSamples(t, j)
		backUp(t, j, true)
		closeJournal(t, j)
	}
}
