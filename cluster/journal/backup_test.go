package journal_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/backup"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// folder is a backup in memory.
type folder map[string]*bytes.Buffer

func (f folder) create(name string) (io.Writer, error) {
	f[name] = &bytes.Buffer{}
	return f[name], nil
}

func (f folder) open(name string) (io.ReadCloser, error) {
	b := f[name]
	if b == nil {
		return nil, fmt.Errorf("%s: %w", name, fs.ErrNotExist)
	}
	return io.NopCloser(bytes.NewReader(b.Bytes())), nil
}

func (f folder) without(name string) folder {
	return f.with(name, nil)
}

func (f folder) with(name string, data []byte) folder {
	other := folder{}
	maps.Copy(other, f)
	delete(other, name)
	if data != nil {
		other[name] = bytes.NewBuffer(data)
	}
	return other
}

func (f folder) restore(tb testing.TB, cfg journal.Config, change ...func(*journal.Restore)) error {
	tb.Helper()
	ctx, cancel := context.WithTimeout(tb.Context(), 2*within)
	defer cancel()
	r := journal.Restore{Open: f.open}
	for _, c := range change {
		c(&r)
	}
	_, err := journal.RestoreLog(ctx, cfg, r)
	return err
}

func backUp(tb testing.TB, j *journal.Journal, online bool) folder {
	tb.Helper()
	f := folder{}
	if err := j.Backup(tb.Context(), online, f.create, nil); err != nil {
		tb.Fatal(err)
	}
	return f
}

// sampleLog describes the data that populate stores. One channel has four events: one routed and delivered, one
// routed with a pending delivery, one handed out but not acknowledged, and one not yet read.
type sampleLog struct {
	shard, delivers int
	events          [4]journal.Appended
	waits           string // id of the pending delivery
}

func populate(tb testing.TB, j *journal.Journal) (u sampleLog) {
	tb.Helper()
	u.shard, u.delivers = j.ShardOf("a:b"), j.ShardOf("crm")
	for i := range u.events {
		u.events[i] = mustAppend(tb, j, newEvent("a:b"))
	}
	s := mustShard(tb, j, u.shard)
	d := mustShard(tb, j, u.delivers)
	for i, e := range events(tb, s, 3) {
		if i == 2 {
			break // leave it unacknowledged
		}
		delivery := newDelivery(e.Event.Seq, "crm")
		must(tb, j.Work.Enqueue(tb.Context(), delivery))
		e.Ack()
		u.waits = delivery.ID
	}
	for i, w := range deliveries(tb, d, 2) {
		if i == 0 {
			must(tb, w.Ack())
		}
	}
	testkit.EventuallyEqual(tb, "the event and delivery backlog", [2]uint64{2, 1}, func() [2]uint64 {
		shards := status(tb, j).Shards
		return [2]uint64{shards[u.shard].RouteLag, shards[u.delivers].DeliveryLag}
	})
	must(tb, j.AddDeadLetter(tb.Context(), &event.DeadLetter{V: event.Version, Delivery: *newDelivery(9, "crm"), Event: *newEvent("a:b")}))
	must(tb, j.Record(tb.Context(), "r1", newRecord("x")))
	config, err := j.KV(tb.Context(), "config")
	must(tb, err)
	_, err = config.Put(tb.Context(), "in/crm", []byte(`{"id":"crm"}`))
	must(tb, err)
	return u
}

// check fails unless j contains the sample data and redelivers only the unfinished work.
func (u sampleLog) check(tb testing.TB, j *journal.Journal) {
	tb.Helper()
	all, err := j.History(tb.Context(), "a:b", 0, 10)
	must(tb, err)
	for i, e := range all {
		if i >= len(u.events) || e.Seq != u.events[i].Seq {
			tb.Errorf("the history has %d at %d", e.Seq, i)
		}
	}
	s := mustShard(tb, j, u.shard)
	for i, e := range events(tb, s, 2) {
		if e.Event.Seq != u.events[2+i].Seq {
			tb.Errorf("event %d comes to be routed, want %d", e.Event.Seq, u.events[2+i].Seq)
		}
		e.Ack()
	}
	expectNothing(tb, s.NextEvents)
	d := mustShard(tb, j, u.delivers)
	if w := deliveries(tb, d, 1)[0]; w.Delivery.ID != u.waits {
		tb.Errorf("%s comes to be delivered, want %s", w.Delivery.ID, u.waits)
	} else {
		must(tb, w.Ack())
	}
	expectNothing(tb, d.nextEntries)
	letters, err := j.DeadLetters(tb.Context(), journal.DeadQuery{Limit: 10})
	must(tb, err)
	records, err := j.Records(tb.Context(), 0, 10, time.Millisecond)
	must(tb, err)
	if len(letters) != 1 || len(records) != 1 || len(all) != len(u.events) {
		tb.Errorf("there are %d events, %d dead letters, %d records", len(all), len(letters), len(records))
	}
	config, err := j.KV(tb.Context(), "config")
	must(tb, err)
	if v, err := config.Get(tb.Context(), "in/crm"); err != nil || string(v.Data) != `{"id":"crm"}` {
		tb.Errorf("the configuration has %q, %v", v.Data, err)
	}
}

func TestRestoreReproducesTheLog(t *testing.T) {
	t.Parallel()
	old := open(t)
	u := populate(t, old)
	mustClaim(t, old, "0")
	epoch := old.Epoch()
	stopped := func(dir string) (saved folder, err error) {
		saved = folder{}
		return saved, journal.BackupStopped(t.Context(), dir, logger(t), saved.create, nil)
	}
	dir := status(t, old).Store
	if _, err := stopped(dir); !errors.Is(err, logerr.ErrLocked) {
		t.Errorf("backing up a log that is open: %v", err)
	}
	if _, err := stopped(t.TempDir()); !errors.Is(err, journal.ErrNotFound) {
		t.Errorf("backing up no log: %v", err)
	}
	streams := status(t, old).Streams
	closeJournal(t, old)
	saved, err := stopped(dir)
	must(t, err)
	for _, s := range streams {
		if saved[s.Name+".snapshot"] == nil && s.Name != "KV_shards" {
			t.Errorf("the backup lacks %s", s.Name)
		}
	}

	cfg := journal.Config{Dir: filepath.Join(t.TempDir(), "log"), Logger: logger(t)}
	var told []backup.Progress
	must(t, saved.restore(t, cfg, func(r *journal.Restore) { r.Told = func(p backup.Progress) { told = append(told, p) } }))
	if last := told[len(told)-1]; !last.Done || last.File != "KV_secrets.snapshot" || last.Bytes != int64(saved[last.File].Len()) {
		t.Errorf("the last progress report is %+v", last)
	}
	j := openWith(t, cfg)
	if j.Epoch() != epoch {
		t.Errorf("the epoch is %s, was %s", j.Epoch(), epoch)
	}
	u.check(t, j)
	if at := mustAppend(t, j, newEvent("a:b")); at.Seq != u.events[3].Seq+1 {
		t.Errorf("the next event is %d after %d", at.Seq, u.events[3].Seq)
	}
	if l := mustClaim(t, j, "0"); l.Epoch != 1 {
		t.Errorf("a lease of the old log was restored: the next epoch is %d", l.Epoch)
	}
	if err := saved.restore(t, cfg); !errors.Is(err, logerr.ErrLocked) {
		t.Errorf("restoring into an open log: %v", err)
	}
	closeJournal(t, j)
	if err := saved.restore(t, cfg); !errors.Is(err, logerr.ErrNotEmpty) || !strings.Contains(err.Error(), "empty data folder") {
		t.Errorf("restoring over a log: %v", err)
	}
	j = openWith(t, cfg)
	if last, err := j.Last(t.Context(), "a:b"); err != nil || last != u.events[3].Seq+1 {
		t.Errorf("after the refusal, the last event is %d, %v", last, err)
	}
}

// A restore from an online backup starts a new epoch and skips sequences, because clients and deliveries may
// refer to events that the backup lacks.
func TestRestoreOfOnlineBackupStartsNewEpoch(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	for name, empty := range map[string]bool{"empty": true, "used": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			old := open(t)
			var u sampleLog
			if !empty {
				u = populate(t, old)
			}
			saved := backUp(t, old, true)
			cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
			must(t, saved.restore(t, cfg))
			j := openWith(t, cfg)
			if j.Epoch() == old.Epoch() || j.Epoch() == "" {
				t.Errorf("the epoch is %q, was %q", j.Epoch(), old.Epoch())
			}
			if !empty {
				u.check(t, j)
			}
			was := mustAppend(t, old, newEvent("a:b")).Seq
			at := mustAppend(t, j, newEvent("a:b"))
			if at.Seq < was+1<<19 {
				t.Errorf("the next event is %d; the old log had %d", at.Seq, was)
			}
			last, err := j.HistoryLast(t.Context(), "a:b", 2)
			if err != nil || last[len(last)-1].Seq != at.Seq || !empty && (len(last) != 2 || last[1].Prev != u.events[3].Seq) {
				t.Errorf("the end of the channel is %+v, %v", last, err)
			}
		})
	}
}

func TestRestoreRejectsInvalidBackups(t *testing.T) {
	t.Parallel()
	j := open(t)
	populate(t, j)
	saved := backUp(t, j, false)
	manifest := func(change func(m map[string]any)) []byte {
		var m map[string]any
		must(t, json.Unmarshal(saved[backup.ManifestFile].Bytes(), &m))
		change(m)
		data, err := json.Marshal(m)
		must(t, err)
		return data
	}
	damaged := bytes.Clone(saved["EV.snapshot"].Bytes())
	damaged[len(damaged)/2] ^= 1
	for name, c := range map[string]struct {
		from folder
		kind error
		says string
	}{
		"nothing":   {folder{}, logerr.ErrForeign, backup.ManifestFile},
		"partial":   {saved.without(backup.ManifestFile), logerr.ErrForeign, backup.ManifestFile},
		"a file":    {saved.without("DL.snapshot"), logerr.ErrForeign, "DL.snapshot"},
		"damaged":   {saved.with("EV.snapshot", damaged), logerr.ErrForeign, "EV.snapshot"},
		"cut short": {saved.with("EV.snapshot", damaged[:100]), logerr.ErrForeign, "100 bytes"},
		"no JSON":   {saved.with(backup.ManifestFile, []byte("x")), logerr.ErrForeign, "manifest.json"},
		"newer":     {saved.with(backup.ManifestFile, []byte(`{"format":3,"streams":"elsewhere"}`)), logerr.ErrNewer, "format 3"},
		"no stream": {saved.with(backup.ManifestFile, manifest(func(m map[string]any) { m["streams"] = m["streams"].([]any)[1:] })), logerr.ErrForeign, `"KV_seen"`},
		"twice": {saved.with(backup.ManifestFile, manifest(func(m map[string]any) {
			m["streams"] = append(m["streams"].([]any), m["streams"].([]any)[0])
		})), logerr.ErrForeign, `"KV_seen"`},
		"no epoch": {saved.with(backup.ManifestFile, manifest(func(m map[string]any) { delete(m, "epoch") })), logerr.ErrForeign, "epoch"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := filepath.Join(t.TempDir(), "log")
			err := c.from.restore(t, journal.Config{Dir: dir, Logger: logger(t)})
			if !errors.Is(err, c.kind) || !strings.Contains(err.Error(), c.says) {
				t.Errorf("%v, want %v that says %q", err, c.kind, c.says)
			}
			if found, _ := filepath.Glob(dir); len(found) > 0 {
				t.Error("the failed restore created the store")
			}
		})
	}
	var count *logerr.ShardCountError
	if err := saved.restore(t, journal.Config{Dir: t.TempDir(), Shards: 4, Logger: logger(t)}); !errors.As(err, &count) || count.Stored != 8 {
		t.Errorf("another number of shards: %v", err)
	}
}

// An interrupted restore leaves a store that cannot be opened but can be restored into again.
func TestInterruptedRestore(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	old := open(t)
	u := populate(t, old)
	saved := backUp(t, old, false)
	cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
	reads := 0
	broken := errors.New("broken")
	err := saved.restore(t, cfg, func(r *journal.Restore) {
		r.Open = func(file string) (io.ReadCloser, error) {
			if file == "DL.snapshot" {
				if reads++; reads == 2 { // the first read verifies the checksum
					return nil, broken
				}
			}
			return saved.open(file)
		}
	})
	if !errors.Is(err, broken) {
		t.Fatalf("%v, want what the file says", err)
	}
	refused(t, cfg, logerr.ErrRestoring, "run it again")
	err = saved.restore(t, cfg, func(r *journal.Restore) {
		r.Finish = func(context.Context, *journal.Journal) error { return broken }
	})
	if !errors.Is(err, broken) {
		t.Fatalf("%v, want what Finish says", err)
	}
	refused(t, cfg, logerr.ErrRestoring, "run it again")
	must(t, saved.restore(t, cfg))
	u.check(t, openWith(t, cfg))
}

// failingWriter is a file on a full disk.
type failingWriter struct{ err error }

func (f failingWriter) Write([]byte) (int, error) { return 0, f.err }

// A backup that fails to write leaves no manifest, and the next backup still works.
func TestBackupThatCannotBeWritten(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	j := open(t)
	u := populate(t, j)
	broken := errors.New("no space left on device")
	for _, file := range []string{"EV.snapshot", "KV_config.snapshot", backup.ManifestFile} {
		for name, fail := range map[string]func() (io.Writer, error){
			"created": func() (io.Writer, error) { return nil, broken },
			"written": func() (io.Writer, error) { return failingWriter{broken}, nil },
		} {
			f := folder{}
			err := j.Backup(t.Context(), true, func(name string) (io.Writer, error) {
				if name == file {
					return fail()
				}
				return f.create(name)
			}, nil)
			if !errors.Is(err, broken) || f[backup.ManifestFile] != nil {
				t.Errorf("%s cannot be %s: %v, with a manifest: %t", file, name, err, f[backup.ManifestFile] != nil)
			}
		}
	}
	cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
	must(t, backUp(t, j, false).restore(t, cfg))
	u.check(t, openWith(t, cfg))
}

// A single node's backup is restored into a three-node cluster. The other two nodes wait for the restore.
func TestClusterRestoreFromSingleNode(t *testing.T) {
	t.Parallel()
	old := open(t)
	u := populate(t, old)
	epoch := old.Epoch()
	saved := backUp(t, old, false)
	closeJournal(t, old)

	n := newTrio(t)
	for i := range n.cfgs {
		n.cfgs[i].Cluster.Await = i > 0
	}
	var waiting sync.WaitGroup
	t.Cleanup(waiting.Wait)
	waiting.Go(func() { n.start(1) })
	waiting.Go(func() { n.start(2) })
	finished := false
	must(t, saved.restore(t, n.cfgs[0], func(r *journal.Restore) {
		r.Finish = func(ctx context.Context, j *journal.Journal) error {
			finished = n.nodes[1] == nil && n.nodes[2] == nil
			shared, err := j.KV(ctx, "wedsync")
			if err == nil {
				_, err = shared.Put(ctx, "keys", []byte("sealed"))
			}
			return err
		}
	}))
	// As docs/operate/backup.md requires, start the node on which the restore ran. The others may still need its data.
	n.start(0)
	waiting.Wait()
	if t.Failed() || !finished {
		t.Fatalf("others opened the log before it was finished: %t", !finished)
	}
	for i, j := range n.nodes {
		if j.Epoch() != epoch {
			t.Errorf("the epoch of node %d is %s, was %s", i+1, j.Epoch(), epoch)
		}
	}
	u.check(t, n.nodes[2])
	next := expectLive(t, n.nodes[1], "new:one")
	next(mustAppend(t, n.nodes[0], newEvent("new:one")).Seq, 0)
	if err := saved.restore(t, n.cfgs[0]); !errors.Is(err, logerr.ErrLocked) {
		t.Errorf("restoring beside a node that runs: %v", err)
	}
	edgeConfig := n.edgeConfig()
	if err := saved.restore(t, edgeConfig); !errors.Is(err, logerr.ErrNotEmpty) {
		t.Errorf("restoring into a cluster that runs: %v", err)
	}

	if err := journal.BackupStopped(t.Context(), n.cfgs[0].Dir, logger(t), folder{}.create, nil); !errors.Is(err, logerr.ErrForeign) {
		t.Errorf("backing up one node's part: %v", err)
	}

	// Also restore the cluster's backup, with its shared secrets, into an external server.
	again := backUp(t, n.nodes[1], false)
	cfg := journal.Config{URL: startNATS(t).url(), Logger: logger(t)}
	must(t, again.restore(t, cfg))
	j := openWith(t, cfg)
	shared, err := j.KV(t.Context(), "wedsync")
	must(t, err)
	if v, err := shared.Get(t.Context(), "keys"); err != nil || string(v.Data) != "sealed" {
		t.Errorf("what the nodes share is %q, %v", v.Data, err)
	}
	if last, err := j.Last(t.Context(), "a:b"); err != nil || last != u.events[3].Seq || j.Epoch() != epoch {
		t.Errorf("the last event is %d, %v, in epoch %s", last, err, j.Epoch())
	}
}

// A restore needs a replica on every node, so it waits for a node that is down.
func TestClusterRestoreWaitsForAllNodes(t *testing.T) {
	t.Parallel()
	old := open(t)
	u := populate(t, old)
	saved := backUp(t, old, false)

	// First let the nodes form a cluster without creating a log.
	n := newTrio(t)
	met, part := context.WithCancel(t.Context())
	var meeting, waiting sync.WaitGroup
	t.Cleanup(waiting.Wait)
	for i := range n.cfgs {
		n.cfgs[i].Cluster.Await = true
		meeting.Go(func() {
			if j, err := journal.Open(met, n.cfgs[i]); err == nil {
				t.Errorf("node %d has opened a log that is not there", i+1)
				closeJournal(t, j)
			}
		})
	}
	awaitSuccess(t, "the nodes to elect a leader", func() error {
		nc, err := nats.Connect("nats://"+n.cfgs[1].Cluster.Clients, nats.Timeout(testkit.Timeout))
		if err != nil {
			return err
		}
		defer nc.Close()
		js, err := jetstream.New(nc)
		must(t, err)
		_, err = js.AccountInfo(t.Context())
		return err
	})
	part()
	meeting.Wait()

	waiting.Go(func() { n.start(1) })
	var missed sync.Once
	n.cfgs[0].Logger = logger(t).Hook(zerolog.HookFunc(func(_ *zerolog.Event, _ zerolog.Level, said string) {
		if strings.HasSuffix(said, "before restoring the log") {
			missed.Do(func() { waiting.Go(func() { n.start(2) }) })
		}
	}))
	must(t, saved.restore(t, n.cfgs[0]))
	n.start(0)
	waiting.Wait()
	if !t.Failed() {
		u.check(t, n.nodes[2])
	}
}
