package journal_test

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/backup"
	"github.com/wedsync/wedsync/cluster/journal/retention"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// smallEventLog has room for about 100 events of largeEvent, in two shards.
func smallEventLog(c *journal.Config) { c.Shards, c.EventBytes = 2, 1<<20 }

// largeEvent returns an event of 10 kB in the given shard.
func largeEvent(j *journal.Journal, shard int) *event.Event {
	for i := 0; ; i++ {
		if channel := fmt.Sprint("c:", i); j.ShardOf(channel) == shard {
			ev := newEvent(channel)
			ev.Payload = []byte(`"` + strings.Repeat("x", 10_000) + `"`)
			return ev
		}
	}
}

// appendRouted appends n large events to shard 0, and marks each as routed.
func appendRouted(t *testing.T, j *journal.Journal, n int) {
	t.Helper()
	for range n {
		must(t, j.PutOffset(t.Context(), 0, mustAppend(t, j, largeEvent(j, 0)).Seq+1))
	}
}

func firstEvent(t *testing.T, j *journal.Journal) uint64 {
	t.Helper()
	first, _, err := j.Bounds(t.Context())
	must(t, err)
	return first
}

// afterEventAge returns a time at which all stored events are older than the default EventAge.
func afterEventAge() time.Time { return time.Now().Add(73 * time.Hour) }

func eventFill(t *testing.T, j *journal.Journal) retention.Fill {
	t.Helper()
	fills, err := j.Retention.Fills(t.Context())
	must(t, err)
	for _, f := range fills {
		if f.Part == "events" {
			return f
		}
	}
	t.Fatalf("the events are missing from %+v", fills)
	return retention.Fill{}
}

func TestOnlyRoutedEventsExpire(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		if age, err := j.AgeLimit(t.Context()); age != 0 || err != nil {
			t.Fatalf("JetStream expires events after %v (error %v), whether or not they are routed", age, err)
		}
		for _, shard := range []int{1, 0, 0, 0, 0, 0, 1, 0} {
			mustAppend(t, j, largeEvent(j, shard))
		}
		for _, step := range []struct {
			name  string
			do    func() error
			first uint64
		}{
			{"no shard has a mark", func() error { return nil }, 1},
			{"shard 0 has no mark", func() error { return j.PutOffset(t.Context(), 1, 2) }, 2},
			{"events 3 and 5 are open", func() error { return j.PutOffset(t.Context(), 0, 9, 3, 5) }, 3},
			{"the open event 3 is erased", func() error { return j.DeleteEvent(t.Context(), 3) }, 5},
			{"shard 1 has been quiet up to event 7", func() error { return j.PutOffset(t.Context(), 0, 9) }, 7},
			{"all events are routed", func() error { return j.PutOffset(t.Context(), 1, 8) }, 9},
		} {
			must(t, step.do())
			before := firstEvent(t, j)
			must(t, j.Expire(t.Context(), time.Now().Add(71*time.Hour)))
			if first := firstEvent(t, j); first != before {
				t.Fatalf("%s: events %d to %d expired before their time", step.name, before, first-1)
			}
			err := j.Expire(t.Context(), afterEventAge())
			if first := firstEvent(t, j); first != step.first {
				t.Fatalf("%s: the log starts at %d (error %v), want %d", step.name, first, err, step.first)
			}
		}
		if at := mustAppend(t, j, newEvent("a:b")); at.Seq != 9 {
			t.Errorf("the next event has the sequence %d, want 9", at.Seq)
		}
	}, smallEventLog)
}

func TestYoungerEventsOutliveExpiredOnes(t *testing.T) {
	t.Parallel()
	j := open(t, smallEventLog)
	appendRouted(t, j, 3)
	between := time.Now()
	appendRouted(t, j, 2)
	must(t, j.Expire(t.Context(), between.Add(72*time.Hour)))
	if first, r := firstEvent(t, j), status(t, j).Retention; first != 4 || r.Shortened {
		t.Errorf("the log starts at %d with %+v, want 4 and a retention that is not shortened", first, r)
	}
}

func TestNearlyFullLogMakesRoomAndReportsIt(t *testing.T) {
	t.Parallel()
	reg := prometheus.NewRegistry()
	j := open(t, smallEventLog, func(c *journal.Config) { c.Metrics = reg })
	gauge := func(name string) float64 {
		families, err := reg.Gather()
		must(t, err)
		for _, f := range families {
			if f.GetName() == name {
				return f.GetMetric()[0].GetGauge().GetValue()
			}
		}
		return -1
	}
	appendRouted(t, j, 85)
	must(t, j.CheckEvents(t.Context()))
	if f := eventFill(t, j); firstEvent(t, j) != 1 || f.Ratio < 0.8 || !f.MakesRoom || status(t, j).Retention.Shortened {
		t.Errorf("with room left, the log starts at %d, and its fill is %+v", firstEvent(t, j), f)
	}
	testkit.EventuallyEqual(t, "the metric with room left", 0, func() float64 { return gauge("wedsync_log_retention_shortened") })

	appendRouted(t, j, 10)
	must(t, j.CheckEvents(t.Context()))
	first := firstEvent(t, j)
	if first < 2 || first > 12 {
		t.Errorf("the log starts at %d, want a few of the oldest events removed", first)
	}
	testkit.EventuallyEqual(t, "the count of removed events", float64(first-1), func() float64 {
		return partMetric(t, reg, "wedsync_log_removed_total", "events")
	})
	testkit.EventuallyEqual(t, "the metric after making room", 1, func() float64 { return gauge("wedsync_log_retention_shortened") })
	testkit.Eventually(t, "the metric of the age", func() (float64, bool) {
		age := gauge("wedsync_log_retention_seconds")
		return age, age >= 0
	})
	r, err := j.RetentionAt(t.Context(), time.Now().Add(time.Hour))
	if err != nil || !r.Shortened || r.Seconds < 3600 || r.Seconds > 7200 || r.ConfiguredSeconds != 72*3600 {
		t.Errorf("an hour later, the retention is %+v, error %v", r, err)
	}
	if r, err := j.RetentionAt(t.Context(), afterEventAge()); err != nil || r.Shortened {
		t.Errorf("when the removed events would have expired anyway, the retention is %+v, error %v", r, err)
	}
}

func TestLogOfUnroutedEventsCannotMakeRoom(t *testing.T) {
	t.Parallel()
	j := open(t, smallEventLog)
	mustAppend(t, j, largeEvent(j, 1))
	appendRouted(t, j, 95)
	if err := j.CheckEvents(t.Context()); err == nil || !strings.Contains(err.Error(), "(1, in shard 1) has not been routed") {
		t.Errorf("making room: %v, want an error that names the event and its shard", err)
	}
	if f := eventFill(t, j); firstEvent(t, j) != 1 || f.MakesRoom {
		t.Errorf("the log starts at %d, and its fill is %+v", firstEvent(t, j), f)
	}
}

func TestLoweredSizeRemovesRoutedEvents(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
	smallEventLog(&cfg)
	j := openWith(t, cfg)
	appendRouted(t, j, 60)
	closeJournal(t, j)
	cfg.EventBytes = 300_000
	j = openWith(t, cfg)
	must(t, j.CheckEvents(t.Context()))
	if s := streamStatus(t, j, "EV"); s.Bytes > 300_000 || s.Bytes < 200_000 {
		t.Errorf("the events use %d bytes, want a little less than 300,000", s.Bytes)
	}
}

// The ids of removed events are still recognized after a restart.
func TestDeduplicationOutlastsRemoval(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
	smallEventLog(&cfg)
	j := openWith(t, cfg)
	ev := largeEvent(j, 0)
	mustAppend(t, j, ev)
	appendRouted(t, j, 95)
	must(t, j.CheckEvents(t.Context()))
	for _, when := range []string{"before", "after"} {
		if at, first := mustAppend(t, j, ev), firstEvent(t, j); !at.Duplicate || at.Seq != 1 || first == 1 {
			t.Errorf("%s a restart: %+v in a log that starts at %d, want a duplicate of the removed event 1", when, at, first)
		}
		closeJournal(t, j)
		j = openWith(t, cfg)
	}
}

// A node of an earlier release sets the age limit whenever it starts.
func TestAgeLimitOfEarlierReleaseIsRemoved(t *testing.T) {
	t.Parallel()
	j := open(t)
	must(t, j.SetAgeLimit(t.Context(), 72*time.Hour))
	awaitSuccess(t, "the check", func() error { return j.CheckEvents(t.Context()) })
	if age, err := j.AgeLimit(t.Context()); age != 0 || err != nil {
		t.Errorf("the age limit is %v, error %v", age, err)
	}
}

func TestRestoreKeepsOldUnroutedEvents(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	j := open(t)
	mustAppend(t, j, newEvent("a:b"))
	stored := time.Now()
	f := backUp(t, j, false)
	m, err := backup.ParseManifest(f[backup.ManifestFile].Bytes())
	must(t, err)
	const age = 100 * time.Millisecond // the minimum
	for i, s := range m.Streams {
		if s.Name == "EV" {
			m.Streams[i].Config.MaxAge, m.Streams[i].Config.Duplicates = age, age
		}
	}
	data, err := json.Marshal(m)
	must(t, err)
	testkit.EventuallyEqual(t, "the event to pass the age limit", true, func() bool { return time.Since(stored) > age })
	cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
	must(t, f.with(backup.ManifestFile, data).restore(t, cfg))
	if n := streamStatus(t, openWith(t, cfg), "EV").Messages; n != 1 {
		t.Errorf("the restored log has %d events, want 1", n)
	}
}

// The backup has the routing offsets from before the removal, and the events from after it.
func TestRemovalDuringBackup(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	j := open(t, smallEventLog)
	appendRouted(t, j, 5)
	must(t, j.PutOffset(t.Context(), 0, 6, 1))
	f := folder{}
	must(t, j.Backup(t.Context(), true, func(name string) (io.Writer, error) {
		if name == "EV.snapshot" {
			must(t, j.PutOffset(t.Context(), 0, 6, 3))
			must(t, j.Expire(t.Context(), afterEventAge()))
		}
		return f.create(name)
	}, nil))
	cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
	smallEventLog(&cfg)
	must(t, f.restore(t, cfg))
	j = openWith(t, cfg)
	if first := firstEvent(t, j); first != 3 {
		t.Errorf("the restored log starts at %d, want 3", first)
	}
	must(t, j.Expire(t.Context(), afterEventAge()))
	if n := streamStatus(t, j, "EV").Messages; n != 0 {
		t.Errorf("an open event that no longer exists keeps %d events from expiring", n)
	}
}

func TestMaxStoreScalesTheParts(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	const gib = 1 << 30
	for name, tc := range map[string]struct {
		cfg      journal.Config
		from, to uint64 // the expected size of the event stream
	}{
		"up":                {journal.Config{MaxStore: 60 * gib}, 16 * gib, 18 * gib},
		"down":              {journal.Config{MaxStore: 6 * gib}, gib, 2 * gib},
		"events are set":    {journal.Config{MaxStore: 60 * gib, EventBytes: gib}, gib, gib},
		"other part is set": {journal.Config{MaxStore: 60 * gib, RecordBytes: gib}, 25 * gib, 27 * gib},
	} {
		j := open(t, func(c *journal.Config) {
			c.MaxStore, c.EventBytes, c.RecordBytes = tc.cfg.MaxStore, tc.cfg.EventBytes, tc.cfg.RecordBytes
		})
		var sum uint64
		for _, s := range status(t, j).Streams {
			sum += s.MaxBytes
			if s.Name == "EV" && (s.MaxBytes < tc.from || s.MaxBytes > tc.to) {
				t.Errorf("%s: %s has %d bytes", name, s.Name, s.MaxBytes)
			}
		}
		if limit := uint64(tc.cfg.MaxStore); sum > limit || sum < limit-100 {
			t.Errorf("%s: the parts have %d bytes together, want %d", name, sum, limit)
		}
	}
}
