package analytics_test

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// The log is restored from a backup, so it loses records that ClickHouse already has and reuses their
// sequence numbers. The new records are recorded too, and no delivery counts twice.
func TestLogRolledBack(t *testing.T) {
	t.Parallel()
	season := shortSeason()
	first, other := season.records(0, 300), season.records(5000, 150)
	for name, c := range map[string]struct {
		to     uint64 // the log is rolled back to this sequence number
		after  int    // new records logged before the recorder starts
		intact int    // end of the last batch that the log still has in full
	}{
		"to the end of a batch":           {200, 0, 200},
		"into a batch":                    {150, 0, 100},
		"and grown to its old length":     {150, 150, 100},
		"to nothing":                      {0, 0, 0},
		"into the last batch, then grown": {250, 150, 200},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dsn := engine.MigratedDSN(t)
			log := newLog()
			cfg := quick()
			cfg.BatchRecords = 100
			log.append(first...)
			r := run(t, openStore(t, dsn), log, cfg)
			r.reaches(t, 300, time.Minute)
			r.stop()

			log.setBack(c.to)
			log.append(other[:c.after]...)
			r = run(t, openStore(t, dsn), log, cfg)
			r.awaitStatus(t, "the recorder to resume", connected)
			log.append(other[c.after:]...)
			r.reaches(t, c.to+150, time.Minute)
			r.stop()
			exactly(t, connect(t, dsn), wantedAfterRepeat(slices.Concat(first, other), first[c.intact:c.to]))

			// The next recorder continues in the new generation.
			r = run(t, openStore(t, dsn), log, cfg)
			r.reaches(t, c.to+150, time.Minute)
			log.append(season.record(9000))
			r.reaches(t, c.to+151, time.Minute)
		})
	}
}

// Records are erased from the log while no recorder runs. Rows that ClickHouse already has do not change, and
// each remaining record is recorded once.
func TestErasedFromTheLog(t *testing.T) {
	t.Parallel()
	records := shortSeason().records(0, 300)
	for name, erased := range map[string][]uint64{
		"of an earlier batch":        {5, 99},
		"of the last batch":          {150, 151},
		"the last batch's last":      {200},
		"all of the last batch":      between(101, 200),
		"what was not recorded yet":  {201, 240},
		"from batch to what follows": between(190, 210),
		"the log's end":              between(291, 300),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dsn := engine.MigratedDSN(t)
			log := newLog()
			cfg := quick()
			cfg.BatchRecords = 100
			log.append(records[:200]...)
			r := run(t, openStore(t, dsn), log, cfg)
			r.reaches(t, 200, time.Minute)
			r.stop()

			log.append(records[200:]...)
			log.erase(erased...)
			r = run(t, openStore(t, dsn), log, cfg)
			r.reaches(t, 300, time.Minute)
			left := slices.Clone(records[:200])
			for i := 200; i < 300; i++ {
				if !slices.Contains(erased, uint64(i+1)) {
					left = append(left, records[i])
				}
			}
			exactly(t, connect(t, dsn), wanted(left))
		})
	}
}

// A full log drops its oldest records during a ClickHouse outage, including part of an interrupted batch.
// The remaining records are recorded, and the dropped ones are counted as lost.
func TestRemovedFromAFullLog(t *testing.T) {
	t.Parallel()
	dsn := engine.MigratedDSN(t)
	records, log, cfg, reg := shortSeason().records(0, 500), newLog(), quick(), prometheus.NewRegistry()
	cfg.BatchRecords = 100
	log.append(records[:300]...)
	r := run(t, openStore(t, dsn), log, cfg)
	r.reaches(t, 300, time.Minute)
	r.stop()
	conn := connect(t, dsn)
	for _, table := range []string{"attempts", "deliveries", "receipts", "audit"} {
		execute(t, conn, "ALTER TABLE "+table+" DELETE WHERE log_seq > 200 SETTINGS mutations_sync = 2")
	}

	if err := log.PurgeRecords(t.Context(), 240); err != nil {
		t.Fatal(err)
	}
	proxy, through := newProxy(t, dsn)
	cfg.Registerer = reg
	r = run(t, openStore(t, through), log, cfg)
	log.append(records[300:350]...)
	r.reaches(t, 350, time.Minute)
	exactly(t, conn, wanted(append(slices.Clone(records[:200]), records[240:350]...)))

	proxy.setCut(true)
	log.append(records[350:]...)
	r.awaitStatus(t, "recording to stop", func(s analytics.RecorderStatus) bool { return !s.Connected })
	if err := log.PurgeRecords(t.Context(), 420); err != nil {
		t.Fatal(err)
	}
	proxy.setCut(false)
	r.reaches(t, 500, time.Minute)
	r.stop()
	families, err := reg.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if lost := f.GetMetric()[0].GetCounter().GetValue(); f.GetName() == "wedsync_recorder_lost_records_total" && lost != 70 {
			t.Errorf("%v records are counted as lost, want 70", lost)
		}
	}
}

func between(from, to uint64) (all []uint64) {
	for seq := from; seq <= to; seq++ {
		all = append(all, seq)
	}
	return all
}

// A recreated log starts at sequence number 1 again. Its records are read, but known deliveries count once.
func TestNewLog(t *testing.T) {
	t.Parallel()
	dsn := engine.MigratedDSN(t)
	records := shortSeason().records(0, 200)
	for range 2 {
		log := newLog()
		log.append(records...)
		r := run(t, openStore(t, dsn), log, quick())
		r.reaches(t, 200, time.Minute)
		r.stop()
	}
	exactly(t, connect(t, dsn), wantedAfterRepeat(records, records))
}

// clock is a fake clock.
type clock struct{ at atomic.Pointer[time.Time] }

func newClock() *clock {
	c, now := &clock{}, time.Now()
	c.at.Store(&now)
	return c
}

func (c *clock) now() time.Time { return *c.at.Load() }

func (c *clock) advance(d time.Duration) {
	later := c.now().Add(d)
	c.at.Store(&later)
}

// Records are purged ten minutes after they were committed, and no earlier. That also holds after a restart
// and while the log is idle.
func TestPurge(t *testing.T) {
	t.Parallel()
	dsn := engine.MigratedDSN(t)
	log, c := newLog(), newClock()
	cfg := quick()
	cfg.Now = c.now
	season := shortSeason()
	first := func() uint64 { f, _, _ := log.RecordBounds(t.Context()); return f }

	r := run(t, openStore(t, dsn), log, cfg)
	log.append(season.records(0, 100)...)
	r.reaches(t, 100, time.Minute)
	c.advance(9 * time.Minute)
	log.append(season.records(100, 100)...)
	r.reaches(t, 200, time.Minute)
	c.advance(58 * time.Second) // 9:58 after the first hundred
	log.append(season.record(200))
	r.reaches(t, 201, time.Minute)
	if p := log.purges(); len(p) != 0 {
		t.Errorf("purged up to %v too early", p)
	}
	r.stop()

	// The next recorder relies on recorder_batches. The second hundred was proposed at 9:00, so the first
	// was committed by then.
	c.advance(9*time.Minute + 32*time.Second) // 19:30
	r = run(t, openStore(t, dsn), log, cfg)
	testkit.EventuallyEqual(t, "the first hundred records to be purged", 101, first)
	c.advance(11 * time.Minute)
	testkit.EventuallyEqual(t, "all records to be purged", 202, first)
	r.stop()

	// An empty log does not start a new generation.
	log.append(season.record(201))
	r = run(t, openStore(t, dsn), log, cfg)
	r.reaches(t, 202, time.Minute)
	exactly(t, connect(t, dsn), wanted(season.records(0, 202)))
}

// An error from the log stops recording and appears in the status. Recording resumes when the log recovers.
func TestLogFails(t *testing.T) {
	t.Parallel()
	dsn := engine.MigratedDSN(t)
	log := newLog()
	r := run(t, openStore(t, dsn), log, quick())
	records := shortSeason().records(0, 20)
	log.append(records[:10]...)
	r.reaches(t, 10, time.Minute)
	log.failWith(errTest)
	r.awaitStatus(t, "the error in the status", func(s analytics.RecorderStatus) bool {
		return !s.Connected && strings.Contains(s.LastError, errTest.Error())
	})
	log.failWith(nil)
	log.append(records[10:]...)
	r.reaches(t, 20, time.Minute)
	exactly(t, connect(t, dsn), wanted(records))
}
