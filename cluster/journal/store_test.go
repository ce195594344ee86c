package journal_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
	"uuid"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestConfigIsChecked(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		cfg  journal.Config
		want string
	}{
		"neither": {journal.Config{}, `Dir (""), URL ("")`},
		"both":    {journal.Config{Dir: "d", URL: "nats://me:secret@h:4222"}, `Dir ("d"), URL ("nats://h:4222")`},
		"shards":  {journal.Config{Dir: "d", Shards: 257}, "Shards is 257; it must be between 1 and 256"},
		"below":   {journal.Config{Dir: "d", Shards: -1}, "Shards is -1"},
	} {
		if _, err := journal.Open(t.Context(), tc.cfg); err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: %v, want an error with %q", name, err, tc.want)
		}
		if _, err := os.Stat("d"); err == nil {
			t.Fatalf("%s: the directory was made", name)
		}
	}
}

func TestRedact(t *testing.T) {
	t.Parallel()
	for in, want := range map[string]string{
		"":                                      "",
		"nats://h:1":                            "nats://h:1",
		"nats://u:p@h:1":                        "nats://h:1",
		"nats://token@h:1,tls://u:p@s@h2:2,h3:": "nats://h:1,tls://h2:2,h3:",
		"u:p@h":                                 "h",
	} {
		if got := journal.Redact(in); got != want {
			t.Errorf("Redact(%q) = %q, want %q", in, got, want)
		}
	}
}

// refused checks that Open fails with want, that the error gives the path and a remedy, and that the directory
// is unchanged.
func refused(t *testing.T, cfg journal.Config, want error, words ...string) {
	t.Helper()
	before := tree(t, cfg.Dir)
	_, err := journal.Open(t.Context(), cfg)
	var store *logerr.StoreError
	if !errors.Is(err, want) || !errors.As(err, &store) || store.Path != cfg.Dir || store.Do == "" {
		t.Fatalf("%v; want a *StoreError for %s that is %v and says what to do", err, cfg.Dir, want)
	}
	for _, w := range append(words, cfg.Dir) {
		if !strings.Contains(err.Error(), w) {
			t.Errorf("the error %q does not say %q", err, w)
		}
	}
	if after := tree(t, cfg.Dir); after != before {
		t.Errorf("the directory was changed from\n%sto\n%s", before, after)
	}
}

func tree(t *testing.T, dir string) string {
	t.Helper()
	var b strings.Builder
	err := filepath.WalkDir(dir, func(path string, e os.DirEntry, err error) error {
		if filepath.Base(path) == "__msgs__" { // a stopped server may still be removing these purged files
			return filepath.SkipDir
		}
		if err != nil || e.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		fmt.Fprintf(&b, "%s %d %x\n", path, len(data), sha256.Sum256(data))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestLockedStore(t *testing.T) {
	t.Parallel()
	cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
	j := openWith(t, cfg)
	_, err := journal.Open(t.Context(), cfg)
	pid := fmt.Sprintf("pid %d", os.Getpid())
	if !errors.Is(err, logerr.ErrLocked) || !strings.Contains(err.Error(), pid) || !strings.Contains(err.Error(), cfg.Dir) {
		t.Errorf("opening it twice: %v, want ErrLocked with %s", err, pid)
	}
	dupDescriptor(t, filepath.Join(cfg.Dir, "wedsync.lock"))
	closeJournal(t, j)
	if err := os.WriteFile(filepath.Join(cfg.Dir, "wedsync.lock"), []byte("nonsense, but nobody holds it"), 0o600); err != nil {
		t.Fatal(err)
	}
	openWith(t, cfg)
}

// dupDescriptor duplicates an open file's descriptor, as a child process holds it between fork and exec.
func dupDescriptor(t *testing.T, path string) {
	t.Helper()
	testkit.Need(t, testkit.Linux)
	links, _ := filepath.Glob("/proc/self/fd/*")
	for _, link := range links {
		if file, _ := os.Readlink(link); file != path {
			continue
		}
		n, err := strconv.Atoi(filepath.Base(link))
		if err == nil {
			n, err = syscall.Dup(n)
		}
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = syscall.Close(n) })
		return
	}
	t.Fatalf("%s is not open", path)
}

func TestForeignStore(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	write(t, filepath.Join(dir, "photos", "wedding.jpg"), "x")
	refused(t, journal.Config{Dir: dir}, logerr.ErrForeign, `"photos"`)

	for name, marker := range map[string]string{
		"not JSON": "{", "of nothing": "{}", "of another program": `{"name":"x"}`, "empty": "",
		"of a cluster": `{"format":1,"mode":"cluster","shards":8}`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			write(t, filepath.Join(dir, "wedsync.json"), marker)
			write(t, filepath.Join(dir, "wedsync.lock"), fmt.Sprintln(os.Getpid()))
			refused(t, journal.Config{Dir: dir}, logerr.ErrForeign)
		})
	}
	newer := t.TempDir()
	write(t, filepath.Join(newer, "wedsync.json"), `{"format":3,"something":"else"}`)
	write(t, filepath.Join(newer, "wedsync.lock"), fmt.Sprintln(os.Getpid()))
	refused(t, journal.Config{Dir: newer}, logerr.ErrNewer, "format 3")
}

func write(t *testing.T, path, data string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o750); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(data), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestDirectoryThatCannotBeUsed(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "file")
	write(t, file, "x")
	var store *logerr.StoreError
	for _, dir := range []string{file, filepath.Join(file, "below")} {
		if _, err := journal.Open(t.Context(), journal.Config{Dir: dir}); !errors.As(err, &store) || store.Path != dir {
			t.Errorf("%s: %v, want a *StoreError", dir, err)
		}
	}
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "wedsync.json"), 0o700); err != nil {
		t.Fatal(err)
	}
	if _, err := journal.Open(t.Context(), journal.Config{Dir: dir}); !errors.As(err, &store) {
		t.Errorf("a marker that is a directory: %v, want a *StoreError", err)
	}
	dir = t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "wedsync.lock"), 0o700); err != nil {
		t.Fatal(err)
	}
	if _, err := journal.Open(t.Context(), journal.Config{Dir: dir}); !errors.As(err, &store) {
		t.Errorf("a lock that is a directory: %v, want a *StoreError", err)
	}
	dir = t.TempDir()
	closeJournal(t, openWith(t, journal.Config{Dir: dir, Logger: logger(t)}))
	if err := os.RemoveAll(filepath.Join(dir, "log")); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(dir, "log"), "not a directory")
	if _, err := journal.Open(t.Context(), journal.Config{Dir: dir, Logger: logger(t)}); !errors.As(err, &store) {
		t.Errorf("a log that is a file: %v, want a *StoreError", err)
	}
}

func TestFirstStartIgnoresLeftovers(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "made", "on", "the", "way")
	write(t, filepath.Join(dir, "wedsync.lock"), "")
	write(t, filepath.Join(dir, "wedsync.json.123"), "{")                     // left by an interrupted start
	if err := os.Mkdir(filepath.Join(dir, "lost+found"), 0o700); err != nil { // a fresh file system
		t.Fatal(err)
	}
	j := openWith(t, journal.Config{Dir: dir, Logger: logger(t)})
	var m struct {
		Format, Shards int
		Mode           string
		Created        time.Time
	}
	data, err := os.ReadFile(filepath.Join(dir, "wedsync.json"))
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(data, &m); err != nil {
		t.Fatal(err)
	}
	if m.Format != 2 || m.Shards != 8 || m.Mode != "standalone" || time.Since(m.Created) > time.Hour {
		t.Errorf("the marker is %s", data)
	}
	if _, err := uuid.Parse(j.Epoch()); err != nil {
		t.Errorf("the epoch is %q: %v", j.Epoch(), err)
	}
	if s := status(t, j); s.Mode != "standalone" || s.Store != dir || s.Epoch != j.Epoch() || s.DiskFree <= 0 {
		t.Errorf("the status is %+v", s)
	}
}

func TestShardCountIsKept(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	j := openWith(t, journal.Config{Dir: dir, Shards: 3, Logger: logger(t)})
	if j.Shards() != 3 {
		t.Errorf("there are %d shards", j.Shards())
	}
	closeJournal(t, j)
	_, err := journal.Open(t.Context(), journal.Config{Dir: dir, Shards: 8, Logger: logger(t)})
	var count *logerr.ShardCountError
	if !errors.As(err, &count) || count.Stored != 3 || count.Wanted != 8 || count.Path != dir || !strings.Contains(err.Error(), "set the shard count to 3") {
		t.Errorf("opening it with 8: %v, want a *ShardCountError", err)
	}
	openWith(t, journal.Config{Dir: dir, Shards: 3, Logger: logger(t)})
}

// A recreated log reuses sequences, so it needs a new epoch.
func TestLostLogGetsANewEpoch(t *testing.T) {
	t.Parallel()
	cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
	j := openWith(t, cfg)
	epoch := j.Epoch()
	mustAppend(t, j, newEvent("a:b"))
	closeJournal(t, j)
	if err := os.RemoveAll(filepath.Join(cfg.Dir, "log")); err != nil {
		t.Fatal(err)
	}
	j = openWith(t, cfg)
	if j.Epoch() == epoch || j.Epoch() == "" {
		t.Errorf("the epoch is %q, was %q", j.Epoch(), epoch)
	}
	next := j.Epoch()
	closeJournal(t, j)
	if j = openWith(t, cfg); j.Epoch() != next {
		t.Errorf("the new epoch was not kept: %q, was %q", j.Epoch(), next)
	}
}

func TestEveryPartCanBeEnlarged(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t), MaxStore: 32 << 30}
	j := openWith(t, cfg)
	before := status(t, j).Streams
	closeJournal(t, j)
	cfg.MaxStore *= 3
	j = openWith(t, cfg)
	for _, s := range before {
		if after := streamStatus(t, j, s.Name).MaxBytes; after < 2*s.MaxBytes {
			t.Errorf("%s grew from %d to %d bytes in a store of three times the size", s.Name, s.MaxBytes, after)
		}
	}
	closeJournal(t, j)

	cfg.ConfigBytes = 1 << 19
	j = openWith(t, cfg)
	value := make([]byte, 1<<19)
	_, err := bucket(t, j, "config").Put(t.Context(), "large", value)
	if !errors.Is(err, journal.ErrFull) || !strings.Contains(err.Error(), "raise log.configBytes") {
		t.Errorf("writing to a full configuration: %v, want ErrFull with the setting", err)
	}
	closeJournal(t, j)
	cfg.ConfigBytes *= 2
	_, err = bucket(t, openWith(t, cfg), "config").Put(t.Context(), "large", value)
	must(t, err)
}

// Lowering the size limits neither deletes data nor prevents the log from opening.
func TestSmallerSizesDeleteNothing(t *testing.T) {
	t.Parallel()
	cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
	j := openWith(t, cfg)
	fill(t, j, 2000, 10)
	kv := bucket(t, j, "config")
	if _, err := kv.Put(t.Context(), "k", bytes.Repeat([]byte("x"), 100_000)); err != nil {
		t.Fatal(err)
	}
	before := streamStatus(t, j, "EV")
	closeJournal(t, j)
	cfg.MaxStore, cfg.EventBytes = 80<<20, 10_000
	j = openWith(t, cfg)
	if after := streamStatus(t, j, "EV"); after.Messages != before.Messages || after.FirstSeq != 1 || after.MaxBytes != before.Bytes {
		t.Errorf("the events were %+v, are %+v; want the same, in a stream that takes no more", before, after)
	}
	if _, err := j.Append(t.Context(), newEvent("a:b")); !errors.Is(err, journal.ErrFull) {
		t.Errorf("appending to it: %v, want ErrFull", err)
	}
	if _, err := bucket(t, j, "config").Get(t.Context(), "k"); err != nil {
		t.Error(err)
	}
	closeJournal(t, j)
	cfg.MaxStore, cfg.EventBytes = 0, 0
	j = openWith(t, cfg)
	mustAppend(t, j, newEvent("a:b"))
}
