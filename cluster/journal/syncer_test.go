package journal_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// fakeDisk records what a power failure would leave of the blocks: the bytes that each had when its last sync
// started, if its directory was synced after it was created. It ignores the server's own timer.
//
// The tests that use it also check the assumptions of package disksync about the server.
type fakeDisk struct {
	mu      sync.Mutex
	content map[string][]byte // by path
	listed  map[string]bool   // by path
	syncs   []string          // the stream of each block sync
	before  func(stream string) error
}

func openOnFakeDisk(t *testing.T, always bool, change ...func(*journal.Config)) (*journal.Journal, *fakeDisk) {
	t.Helper()
	d := &fakeDisk{content: map[string][]byte{}, listed: map[string]bool{}}
	j := open(t, append(change, func(c *journal.Config) {
		c.SyncAlways, c.Patience = always, within
		c.SetFsync(d.fsync)
	})...)
	d.takeSyncs()
	return j, d
}

func streamOfBlock(path string) string { return filepath.Base(filepath.Dir(filepath.Dir(path))) }

func (d *fakeDisk) fsync(f *os.File) error {
	if filepath.Base(f.Name()) == "msgs" {
		names, err := f.Readdirnames(0)
		d.mu.Lock()
		defer d.mu.Unlock()
		for _, name := range names {
			d.listed[filepath.Join(f.Name(), name)] = true
		}
		return err
	}
	if filepath.Ext(f.Name()) != ".blk" {
		return nil
	}
	data, err := io.ReadAll(io.NewSectionReader(f, 0, 1<<30))
	d.mu.Lock()
	before := d.before
	d.mu.Unlock()
	if err == nil && before != nil {
		err = before(streamOfBlock(f.Name()))
	}
	if err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.content[f.Name()], d.syncs = data, append(d.syncs, streamOfBlock(f.Name()))
	return nil
}

// intercept makes each block sync call before, and fail with its error.
func (d *fakeDisk) intercept(before func(stream string) error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.before = before
}

// block stalls all block syncs until release is called. started is closed when the first sync has stalled.
func (d *fakeDisk) block(t *testing.T) (started <-chan struct{}, release func()) {
	t.Helper()
	stalled, released := make(chan struct{}), make(chan struct{})
	start := sync.OnceFunc(func() { close(stalled) })
	d.intercept(func(string) error {
		start()
		<-released
		return nil
	})
	release = sync.OnceFunc(func() { close(released) })
	t.Cleanup(release)
	return stalled, release
}

// takeSyncs returns the stream of each block sync since the last call.
func (d *fakeDisk) takeSyncs() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	syncs := d.syncs
	d.syncs = nil
	return syncs
}

// expect fails the test unless text would survive a power failure in the stream.
func (d *fakeDisk) expect(t *testing.T, stream, text string) {
	t.Helper()
	d.mu.Lock()
	defer d.mu.Unlock()
	for path, data := range d.content {
		if d.listed[path] && streamOfBlock(path) == stream && bytes.Contains(data, []byte(text)) {
			return
		}
	}
	t.Errorf("%q is not synced in %s", text, stream)
}

func TestEachSequentialAppendIsSynced(t *testing.T) {
	t.Parallel()
	// A stream this small has blocks of 32 kB, so the events fill several.
	j, disk := openOnFakeDisk(t, true, func(c *journal.Config) { c.EventBytes = 120_000 })
	for range 100 {
		ev := newEvent("a:b")
		mustAppend(t, j, ev)
		disk.expect(t, "EV", ev.ID)
	}
	if n := len(disk.takeSyncs()); n != 100 {
		t.Errorf("100 appends took %d syncs, want 100", n)
	}
	disk.mu.Lock()
	defer disk.mu.Unlock()
	for path := range disk.content {
		if strings.HasSuffix(path, "/EV/msgs/2.blk") {
			return
		}
	}
	t.Error("the events fit in one block, so the test did not cover a new block")
}

func TestConcurrentAppendsShareASync(t *testing.T) {
	t.Parallel()
	j, disk := openOnFakeDisk(t, true)
	var appends sync.WaitGroup
	defer appends.Wait()
	started, release := disk.block(t)
	defer release()
	start := func(ev *event.Event) {
		appends.Go(func() {
			if _, err := j.Append(t.Context(), ev); err != nil {
				t.Error(err)
			}
			disk.expect(t, "EV", ev.ID)
		})
	}
	first := newEvent("a:b")
	start(first)
	<-started
	start(first) // a duplicate must wait for the original's sync
	for range 98 {
		start(newEvent("a:b"))
	}
	testkit.EventuallyEqual(t, "appends that wait for a sync", 100, func() int { return j.WaitingForSync("EV") })
	release()
	appends.Wait()
	if n := len(disk.takeSyncs()); n != 2 {
		t.Errorf("100 concurrent appends took %d syncs, want 2", n)
	}
}

func TestNoSyncWithoutSyncAlways(t *testing.T) {
	t.Parallel()
	j, disk := openOnFakeDisk(t, false)
	for range 100 {
		mustAppend(t, j, newEvent("a:b"))
	}
	config, err := j.KV(t.Context(), "config")
	must(t, err)
	_, err = config.Put(t.Context(), "key", []byte("value"))
	must(t, err)
	if syncs := disk.takeSyncs(); len(syncs) > 0 {
		t.Errorf("synced %q, want nothing", syncs)
	}
}

func TestWorkIsSyncedAfterItsEvent(t *testing.T) {
	t.Parallel()
	for _, always := range []bool{false, true} {
		t.Run(fmt.Sprint("SyncAlways=", always), func(t *testing.T) {
			t.Parallel()
			j, disk := openOnFakeDisk(t, always)
			ctx := t.Context()
			inOrder := func(ds ...*event.Delivery) error {
				_, err := j.Work.Queue("crm").Append(ctx, "", ds)
				return err
			}
			for _, c := range []struct {
				name    string
				streams []string // that are synced after the event
				write   func(a, b *event.Delivery) error
			}{
				{"singly", []string{"DL"}, func(a, b *event.Delivery) error { return j.Work.Enqueue(ctx, a, b) }},
				{"in a batch", []string{"DL"}, func(a, b *event.Delivery) error { return inOrder(a, b) }},
				{"after a refused batch", []string{"DL", "DL"}, func(a, b *event.Delivery) error { return inOrder(a, a, b) }},
				{"appended to a queue", []string{"DL"}, func(a, b *event.Delivery) error {
					_, err := j.Work.Queue(a.Integration).Append(ctx, "id", []*event.Delivery{a, b})
					return err
				}},
				{"held", []string{"DL"}, func(_, b *event.Delivery) error {
					b.NotBefore = time.Now().Add(time.Hour)
					return j.Work.Enqueue(ctx, b)
				}},
				{"dead letter", []string{"DEAD"}, func(_, b *event.Delivery) error { return j.AddDeadLetter(ctx, &event.DeadLetter{Delivery: *b}) }},
			} {
				seq := mustAppend(t, j, newEvent("a:b")).Seq
				a, b := newDelivery(seq, "crm"), newDelivery(seq, "chat")
				must(t, c.write(a, b))
				disk.expect(t, c.streams[0], b.ID)
				if got, want := disk.takeSyncs(), append([]string{"EV"}, c.streams...); !slices.Equal(got, want) {
					t.Errorf("%s: synced %q, want %q", c.name, got, want)
				}
			}
		})
	}
}

func TestWorkIsNotWrittenBeforeItsEventIsSynced(t *testing.T) {
	t.Parallel()
	j, disk := openOnFakeDisk(t, false)
	d := newDelivery(mustAppend(t, j, newEvent("a:b")).Seq, "crm")
	started, release := disk.block(t)
	done := make(chan error, 1)
	go func() { done <- j.Work.Enqueue(t.Context(), d) }()
	<-started
	if n := storedIn(t, j, "DL"); n != 0 {
		t.Errorf("the work stream has %d messages while the event is being synced, want 0", n)
	}
	release()
	must(t, <-done)
	if n := storedIn(t, j, "DL"); n != 1 {
		t.Errorf("the work stream has %d messages, want 1", n)
	}
}

func storedIn(t *testing.T, j *journal.Journal, stream string) uint64 {
	t.Helper()
	n, err := j.MessagesIn(t.Context(), stream)
	must(t, err)
	return n
}

func TestBucketWritesAreSynced(t *testing.T) {
	t.Parallel()
	j, disk := openOnFakeDisk(t, true)
	for _, name := range []string{"config", "secrets", "seen", "answers", "clients", "syncs"} {
		b, err := j.KV(t.Context(), name)
		must(t, err)
		revision, err := b.Create(t.Context(), "key", []byte("created"))
		must(t, err)
		disk.expect(t, "KV_"+name, "created")
		_, err = b.Update(t.Context(), "key", []byte("updated"), revision)
		must(t, err)
		disk.expect(t, "KV_"+name, "updated")
		_, err = b.Put(t.Context(), "key", []byte("replaced"))
		must(t, err)
		disk.expect(t, "KV_"+name, "replaced")
		must(t, b.Delete(t.Context(), "key"))
		disk.expect(t, "KV_"+name, "KV-Operation")
	}
}

func TestOffsetsRemovalsAndRecordsAreNotSynced(t *testing.T) {
	t.Parallel()
	j, disk := openOnFakeDisk(t, true)
	must(t, j.AddDeadLetter(t.Context(), &event.DeadLetter{Delivery: *newDelivery(0, "crm")}))
	disk.takeSyncs()
	must(t, j.RemoveDeadLetter(t.Context(), 1))
	must(t, j.Record(t.Context(), "id", newRecord("target")))
	must(t, j.PublishTogether(t.Context(), "rec", "{}"))
	routed, err := j.KV(t.Context(), "routed")
	must(t, err)
	_, err = routed.Put(t.Context(), "key", nil)
	must(t, err)
	if syncs := disk.takeSyncs(); len(syncs) > 0 {
		t.Errorf("synced %q, want nothing", syncs)
	}
}

func TestFailedSyncStopsTheLog(t *testing.T) {
	t.Parallel()
	j, disk := openOnFakeDisk(t, true)
	disk.intercept(func(string) error { return syscall.EIO })
	ev := newEvent("a:b")
	if _, err := j.Append(t.Context(), ev); !errors.Is(err, journal.ErrUnavailable) || !errors.Is(err, syscall.EIO) {
		t.Fatalf("Append: %v, want ErrUnavailable and EIO", err)
	}
	disk.intercept(nil)
	if _, err := j.Append(t.Context(), ev); !errors.Is(err, journal.ErrUnavailable) {
		t.Errorf("Append of the same event after the disk has recovered: %v, want ErrUnavailable", err)
	}
	testkit.EventuallyEqual(t, "the log has stopped", true, func() bool { return errors.Is(j.Health.Refuses(), logerr.ErrStopped) })
	if err := j.Health.Refuses(); !strings.Contains(err.Error(), "restart the machine") {
		t.Errorf("Refuses: %v, want the remedy", err)
	}
	if err := j.Vitals().SyncErr; !errors.Is(err, syscall.EIO) {
		t.Errorf("the vitals have the error %v, want EIO, which prevents a restart", err)
	}
}

func TestFailedSyncLeavesNoDeliveryDurable(t *testing.T) {
	t.Parallel()
	j, disk := openOnFakeDisk(t, false)
	disk.intercept(func(string) error { return syscall.EIO })
	if stored, err := j.Work.Queue("crm").Append(t.Context(), "", []*event.Delivery{newDelivery(0, "crm")}); len(stored) != 0 || !errors.Is(err, syscall.EIO) {
		t.Errorf("EnqueueInOrder = %d, %v; want 0 and EIO", stored, err)
	}
}

func TestOpenSyncsWhatAnEarlierProcessLeft(t *testing.T) {
	t.Parallel()
	dir, ev := t.TempDir(), newEvent("a:b")
	j := open(t, func(c *journal.Config) { c.Dir = dir })
	mustAppend(t, j, ev)
	closeJournal(t, j)
	_, disk := openOnFakeDisk(t, true, func(c *journal.Config) { c.Dir = dir })
	disk.expect(t, "EV", ev.ID)
}
