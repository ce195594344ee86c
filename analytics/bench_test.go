package analytics_test

import (
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"
	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
)

// BenchmarkRecorder measures how fast the recorder drains a log. A record makes 2 rows, or 3 if deliveries need
// several attempts. Records at random times of a day are the worst case, because nearly each adds a rollup row.
func BenchmarkRecorder(b *testing.B) {
	for name, s := range map[string]season{"calm": {days: 1, rate: 20_000, calm: true}, "failing": {days: 1, rate: 20_000}, "any order": {days: 1}} {
		s.base, s.vendors = newSeason().base, newSeason().vendors
		b.Run(name, func(b *testing.B) { benchmarkRecorder(b, s) })
	}
}

// indexedEnv is the number of earlier results that BenchmarkRecorder looks for duplicates among. The default is none.
const indexedEnv = "WEDSYNC_BENCH_INDEXED"

func benchmarkRecorder(b *testing.B, s season) {
	b.Helper()
	store, conn := newStore(b)
	if n := os.Getenv(indexedEnv); n != "" {
		// Random keys in many inserts leave parts that overlap, as the recorder's inserts do.
		const fill = `INSERT INTO result_index SELECT rand64(), toStartOfHour(now()) FROM numbers(toUInt64($1))`
		if err := conn.Exec(b.Context(), fill, n); err != nil {
			b.Fatal(err)
		}
		awaitMerges(b, conn)
	}
	const size = 400_000
	var want analytics.Counts
	var ours, theirs, starting time.Duration
	b.ResetTimer()
	for n := range b.N {
		b.StopTimer()
		records, log := s.records(n*size, size), newLog() // new deliveries, which result_index does not have
		log.epoch, want = "epoch-"+name(), wanted(records)
		if n > 0 {
			for _, table := range []string{"attempts", "deliveries", "receipts", "audit", "failures", "slo_minutes", "slo_hours"} {
				if err := conn.Exec(b.Context(), "TRUNCATE TABLE "+table); err != nil {
					b.Fatal(err)
				}
			}
		}
		begun := time.Now()
		r := run(b, store, log, analytics.RecorderConfig{})
		r.awaitFilter(b)
		starting += time.Since(begun)
		entries := encoded(records)
		runtime.GC()
		node, server := cpuOf(b, os.Getpid()), cpuOf(b, engine.Server(b).PID())
		b.StartTimer()
		log.add(entries...)
		r.reaches(b, size, 5*time.Minute)
		b.StopTimer()
		ours += cpuOf(b, os.Getpid()) - node
		theirs += cpuOf(b, engine.Server(b).PID()) - server
		r.stop()
		exactly(b, conn, want)
	}
	b.ReportMetric(float64(ours.Microseconds())/float64(size*b.N), "node-cpu-us/record")
	b.ReportMetric(float64(theirs.Microseconds())/float64(size*b.N), "engine-cpu-us/record")
	b.ReportMetric(starting.Seconds()/float64(b.N), "start-s")
	seconds := b.Elapsed().Seconds()
	b.ReportMetric(float64(size)*float64(b.N)/seconds, "records/s")
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", engine.Server(b).PID()))
	if err != nil {
		b.Fatal(err)
	}
	for line := range strings.Lines(string(status)) {
		if rest, ok := strings.CutPrefix(line, "VmHWM:"); ok {
			kb, err := strconv.Atoi(strings.Fields(rest)[0])
			if err != nil {
				b.Fatal(err)
			}
			b.ReportMetric(float64(kb)/1024, "engine-MiB")
		}
	}
	b.ReportMetric(float64(want.Attempts+want.Deliveries+want.Receipts+want.Audit)*float64(b.N)/seconds, "rows/s")
}

// awaitMerges waits until ClickHouse has merged the rows that a benchmark has loaded, which takes CPU time.
func awaitMerges(b *testing.B, conn driver.Conn) {
	b.Helper()
	for merges := uint64(1); merges > 0; {
		<-time.After(time.Second)
		if err := conn.QueryRow(b.Context(), "SELECT count() FROM system.merges").Scan(&merges); err != nil {
			b.Fatal(err)
		}
	}
}

// cpuOf returns the CPU time that a process has used.
func cpuOf(b *testing.B, pid int) time.Duration {
	b.Helper()
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		b.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(stat), ") ")
	fields := strings.Fields(rest) // from the third of the file on
	var ticks int
	for _, text := range fields[11:13] {
		n, err := strconv.Atoi(text)
		if err != nil {
			b.Fatal(err)
		}
		ticks += n
	}
	return time.Duration(ticks) * 10 * time.Millisecond
}

// deliveriesEnv sets the table sizes for BenchmarkQuestions, such as 5000000,20000000. The default is one million.
const deliveriesEnv = "WEDSYNC_BENCH_DELIVERIES"

func deliveryNumbers(b *testing.B) []int {
	b.Helper()
	text := os.Getenv(deliveriesEnv)
	if text == "" {
		return []int{1_000_000}
	}
	var all []int
	for part := range strings.SplitSeq(text, ",") {
		n, err := strconv.Atoi(part)
		if err != nil {
			b.Fatal(err)
		}
		all = append(all, n)
	}
	return all
}

// moreDeliveries grows the tables from m to n deliveries, spread randomly over 30 days, 1,000 integrations, 5,000
// channels and 20,000 weddings. It inserts at most a day at a time, with its rollups. The rollups omit latencies,
// which no query reads, and minutes that would have expired.
func moreDeliveries(b *testing.B, conn driver.Conn, m, n int) {
	b.Helper()
	const days, keptMinutes = 30, 8
	ctx := clickhouse.Context(b.Context(), clickhouse.WithSettings(clickhouse.Settings{
		"max_partitions_per_insert_block": 0, "min_insert_block_size_bytes": 64 << 20, // what is sorted takes memory
	}))
	took := map[string]time.Duration{}
	do := func(what, statement string, args ...any) {
		began := time.Now()
		if err := conn.Exec(ctx, fmt.Sprintf(statement, args...)); err != nil {
			b.Fatal(err)
		}
		took[what] += time.Since(began).Round(time.Second / 10)
	}
	parts := days * (1 + (n-m)/days/1_000_000) // a statement has to do with as much memory as any other
	for part := range parts {
		day, from, to := part*days/parts, m+(n-m)*part/parts, m+(n-m)*(part+1)/parts
		do("raw", `INSERT INTO deliveries (finished_at, accepted_at, routed_at, delivery_id, event_id, event_type, outcome, reason,
				channel, vendor, category, integration, wedding_id, node, log_epoch, log_seq)
			SELECT now64(6) - toIntervalMicrosecond(toInt64(30 * 86400 * 1e6 / %d * (%d - number))) AS f, f - toIntervalMillisecond(rand(2) %% 100 = 0 ? 6000 : rand(3) %% 900) AS a, a,
				concat('dlv_', lower(hex(reinterpretAsFixedString(sipHash128(number))))), lower(hex(reinterpretAsFixedString(sipHash128(number, 1)))), concat('type.', toString(rand(4) %% 6)),
				if(rand(5) %% 300 = 0, 'dead', 'delivered') AS o, if(o = 'dead', concat('reason', toString(rand(6) %% 8)), ''),
				concat('supplier:dashboard:', toString(rand(7) %% 5000)), concat('vendor', toString(rand(8) %% 1000 %% 13)), concat('category', toString(rand(8) %% 1000 %% 9)),
				concat('i', toString(rand(8) %% 1000)), concat('couple-', toString(rand(9) %% 20000)), 'node', 'bench', number + 1
			FROM numbers_mt(%d, %d)`, n-m, n, from, to-from)
		begin, minutes := "toStartOfHour", false
		if day >= days-keptMinutes {
			begin, minutes = "toStartOfMinute", true
		}
		do("rollups", `INSERT INTO slo_sums (minute, dimension, key, log_epoch, delivered, dead, in_time, last_seq, minutes, hours)
			SELECT %s(finished_at) AS at, of.1, of.2, log_epoch, countIf(outcome = 'delivered'), countIf(outcome = 'dead'), countIf(outcome = 'delivered' AND latency_us <= 5000000), max(log_seq), %t, true
			FROM deliveries
			ARRAY JOIN [('overall', ''), ('vendor', toString(vendor)), ('category', toString(category)),
				('integration', toString(integration)), ('event_type', toString(event_type)), ('wedding', wedding_id), ('agency', '')] AS of
			WHERE log_seq > %d AND log_seq <= %d AND finished_at > now() - INTERVAL %d DAY AND finished_at < now() - INTERVAL %d DAY
			GROUP BY at, of, log_epoch`, begin, minutes, from, to, days-day+1, days-day-2)
	}
	do("failures", "TRUNCATE TABLE problem_changes")
	do("failures", "%s", listProblems)
	for _, table := range []string{"deliveries", "slo_hours", "slo_minutes"} { // what is merged in a month, while it comes
		do("merges", "OPTIMIZE TABLE %s", table)
	}
	awaitMerges(b, conn)
	b.Logf("%d deliveries made: %v", n-m, took)
	rows, err := conn.Query(b.Context(), "SELECT name, coalesce(total_rows, 0), coalesce(total_bytes, 0) FROM system.tables "+
		"WHERE database = currentDatabase() AND name IN ('deliveries', 'problem_changes', 'slo_minutes', 'slo_hours') ORDER BY name")
	if err != nil {
		b.Fatal(err)
	}
	defer rows.Close()
	for rows.Next() {
		var table string
		var count, bytes uint64
		if err := rows.Scan(&table, &count, &bytes); err != nil {
			b.Fatal(err)
		}
		b.Logf("%s: %d rows, %d MB", table, count, bytes>>20)
	}
}

// BenchmarkQuestions measures queries over a month of deliveries. The targets are 100 ms for rollup queries and
// 1 s for one day of a channel or an integration. The last round has 10,000 late pending deliveries.
func BenchmarkQuestions(b *testing.B) {
	store, conn := newStore(b)
	made := 0
	for _, n := range deliveryNumbers(b) {
		moreDeliveries(b, conn, made, n)
		made = n
		b.Run(strconv.Itoa(n), func(b *testing.B) { benchmarkQuestions(b, store) })
	}
	const outage = `INSERT INTO pending_changes (key, sign, due_at, event_type, integration, vendor, category, wedding_id)
		SELECT rand64(), 1, now() - 60, concat('type.', toString(number % 6)), concat('i', toString(number % 77 * 13)), 'vendor0',
			concat('category', toString(number % 77 * 13 % 9)), concat('couple-', toString(number % 1000))
		FROM numbers(10000)`
	if err := conn.Exec(b.Context(), outage); err != nil {
		b.Fatal(err)
	}
	b.Run("outage", func(b *testing.B) { benchmarkQuestions(b, store) })
}

func benchmarkQuestions(b *testing.B, store *analytics.Store) {
	b.Helper()
	now := time.Now()
	day := model.Page{Since: now.Add(-24 * time.Hour), Limit: 100}
	ask := func(name string, question func() (int, error)) {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if n, err := question(); n == 0 || err != nil {
					b.Fatal(n, err)
				}
			}
		})
	}
	for _, by := range model.Dimensions() {
		q := analytics.SLOQuery{By: by, Now: now}
		if by == model.ByWedding {
			q.Worst = 100 // as the API does
		}
		ask("slo by "+string(by), func() (int, error) {
			report, err := store.SLO(b.Context(), q)
			return len(report.Rows), err
		})
		ask("burn by "+string(by), func() (int, error) {
			rows, err := store.Burn(b.Context(), q)
			return len(rows), err
		})
	}
	ask("a month's chart", func() (int, error) {
		series, err := store.Series(b.Context(), analytics.SLOQuery{By: model.ByVendor, Now: now}, "vendor0")
		return len(series.Points), err
	})
	ask("a month's failures", func() (int, error) {
		month := model.Page{Since: now.Add(-analytics.DefaultSLOPeriod), Limit: 100}
		rows, _, err := store.Deliveries(b.Context(), analytics.DeliveryQuery{Outcome: event.Dead, Page: month})
		return len(rows), err
	})
	ask("a day of a channel", func() (int, error) {
		rows, _, err := store.Deliveries(b.Context(), analytics.DeliveryQuery{Channel: "supplier:dashboard:7", Page: day})
		return len(rows), err
	})
	ask("a day of an integration", func() (int, error) {
		rows, _, err := store.Deliveries(b.Context(), analytics.DeliveryQuery{Integration: "i7", Page: day})
		return len(rows), err
	})
}

// BenchmarkFreshness measures the time from logging a record until it can be queried, with the default settings.
func BenchmarkFreshness(b *testing.B) {
	log := newLog()
	r := run(b, openStore(b, engine.FreshDSN(b)), log, analytics.RecorderConfig{})
	r.awaitStatus(b, "the recorder to connect", connected)
	for n := range b.N {
		log.append(newSeason().record(n))
		r.reaches(b, uint64(n+1), 2*time.Minute)
	}
}
