package analytics

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"
	"github.com/ClickHouse/clickhouse-go/v2/ext"
	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/analytics/queries"
)

// PendingCount counts the deliveries and replays that are due and have not finished.
type PendingCount struct {
	Pending uint64 `json:"pending"`
	Late    uint64 `json:"late"` // part of Pending: those that already count against the latency objective
}

// eachPending calls found with the pending deliveries of each key, grouped by the step in which they were due.
func (s *Store) eachPending(ctx context.Context, q SLOQuery, step time.Duration, found func(key string, at time.Time, n PendingCount)) error {
	p := q.parameters(q.start(), q.end())
	p["now"], p["late"], p["step"] = micros(q.Now), micros(q.lateBefore()), number(uint64(step/time.Second))
	ctx = with(ctx, p)
	var key string
	var at uint32
	var n PendingCount
	err := eachRow(ctx, s.conn, queries.PendingCounts, []any{&key, &at, &n.Pending, &n.Late}, func() { found(key, time.Unix(int64(at), 0).UTC(), n) })
	return wrap("count pending deliveries", err)
}

// lateCounts has the late pending deliveries of each key.
type lateCounts struct {
	all      map[string]uint64
	recorded map[string][]SLOPoint // by the minute in which they were due
}

// since returns how many of a key's late deliveries were due at or after from.
func (l lateCounts) since(key string, from time.Time) uint64 {
	n := l.all[key]
	for _, p := range l.recorded[key] {
		if p.At.Before(from) {
			n -= min(n, p.Waiting)
		}
	}
	return n
}

// late returns the late pending deliveries for a query; see SLOQuery.Late.
func (s *Store) late(ctx context.Context, q SLOQuery) (lateCounts, error) {
	supported := slices.Contains([]model.Dimension{model.ByOverall, model.ByVendor, model.ByCategory, model.ByIntegration}, q.By)
	fromNodes := len(q.Late) > 0 || q.Late != nil && supported
	if fromNodes && (len(q.Late) == 0 || q.burnOnly) {
		return lateCounts{all: q.Late}, nil
	}
	l := lateCounts{all: map[string]uint64{}, recorded: map[string][]SLOPoint{}}
	err := s.eachLate(ctx, q, func(key string, at time.Time, n uint64) {
		l.all[key] += n
		l.recorded[key] = append(l.recorded[key], SLOPoint{at, model.Tally{Waiting: n}})
	})
	if fromNodes {
		l.all = q.Late
	}
	return l, err
}

// eachLate calls found with the late pending deliveries of each key and minute. There are usually none, which a query of the
// table shows several times faster than a query of the view.
func (s *Store) eachLate(ctx context.Context, q SLOQuery, found func(key string, at time.Time, late uint64)) error {
	var overdue bool
	err := s.conn.QueryRow(with(ctx, clickhouse.Parameters{"late": micros(q.lateBefore())}), queries.PendingOverdue).Scan(&overdue)
	if !overdue {
		return wrap("look for late deliveries", err)
	}
	return s.eachPending(ctx, q, time.Minute, func(key string, at time.Time, n PendingCount) {
		if n.Late > 0 {
			found(key, at, n.Late)
		}
	})
}

// lateTable returns the external table late_pending of worst.sql.
func lateTable(late lateCounts, from time.Time) (*ext.Table, error) {
	table, err := ext.NewTable("late_pending", ext.Column("key", "String"), ext.Column("waiting", "UInt64"))
	if err != nil {
		return nil, err
	}
	for key := range late.all {
		if err := table.Append(key, late.since(key, from)); err != nil {
			return nil, err
		}
	}
	return table, nil
}

// pendingRows holds a batch's rows of the table pending_changes.
type pendingRows struct {
	*block
	reports []*event.DeliveryRecord // the records that report a delivery as pending or withdrawn
}

func newPendingRows() pendingRows {
	return pendingRows{block: newUnplacedBlock("pending_changes",
		value("key", func(o *origin) uint64 { return o.change.key }),
		value("sign", func(o *origin) int8 { return o.change.sign }),
		value("delivery_id", func(o *origin) string { return o.Delivery.ID }),
		value("replay", func(o *origin) uint16 { return small(o.Delivery.Replay) }),
		value("due_at", func(o *origin) time.Time { return instant(o.Delivery.CountsFrom()) }),
		label("excluded", func(o *origin) string { return string(exclusionWhilePending(o.Delivery)) }),
		value("event_id", func(o *origin) string { return o.Delivery.EventID }),
		value("channel", func(o *origin) string { return o.Delivery.Channel }),
		value("wedding_id", wedding), label("agency", agency), value("causes", causes),
		value("received_at", receivedAt), value("other_weddings", otherWeddings), label("owner", owner), label("publisher", publisher),
		label("event_type", eventType), label("integration", integration), label("vendor", vendor), label("category", category))}
}

// pendingChange starts a pending delivery if its sign is 1, and ends it if its sign is -1.
type pendingChange struct {
	key  uint64
	sign int8
}

// exclusionWhilePending returns the exclusion that applies to a delivery even if it succeeds.
func exclusionWhilePending(d *event.DeliveryRecord) event.Exclusion {
	succeeded := *d
	succeeded.Result = &event.Result{Outcome: event.Delivered}
	return succeeded.Excluded()
}

func (p *pendingRows) reset() {
	p.block.reset()
	clear(p.reports)
	p.reports = p.reports[:0]
}

// updatePending brings pending_changes up to date with a batch, whatever the outcome of earlier attempts. It runs before
// the batch's results are inserted, so that no query counts a delivery as both pending and finished.
func (r *Recorder) updatePending(ctx context.Context, rows *rows, of batch) error {
	if len(rows.results)+len(rows.pending.reports) == 0 {
		return nil
	}
	return r.timed(ctx, rows.pending.table, func(ctx context.Context) error {
		starts, ends, err := r.pendingStates(ctx, rows, of)
		if err != nil {
			return fmt.Errorf("look for the results of pending deliveries: %w", err)
		}
		_, err = insertMissing(ctx, r.server.conn, rows.pending.block, of, func() error { return rows.pending.compare(ctx, r.server.conn, starts, ends) })
		return err
	})
}

// pendingStates returns the deliveries that are pending after the batch, and the keys of those that the batch ends.
func (r *Recorder) pendingStates(ctx context.Context, rows *rows, of batch) (starts map[uint64]*event.DeliveryRecord, ends []uint64, err error) {
	starts = map[uint64]*event.DeliveryRecord{}
	var reported []resultID
	for _, d := range rows.pending.reports {
		switch id := resultIDOf(d); {
		case d.Withdrawn:
			ends = append(ends, id.key())
		case d.Channel != event.Erased && starts[id.key()] == nil:
			starts[id.key()], reported = d, append(reported, id)
		}
	}
	for _, res := range rows.results {
		ends = append(ends, res.id.key())
	}
	if len(starts) == 0 {
		return starts, ends, nil
	}
	for _, key := range ends {
		delete(starts, key)
	}
	finished, err := r.server.storedResults(ctx, r.filter.Load(), reported, of)
	for _, row := range finished {
		delete(starts, row.id.key())
	}
	return starts, ends, err
}

// compare fills the block with the starts and ends that the table lacks.
func (p *pendingRows) compare(ctx context.Context, conn driver.Conn, starts map[uint64]*event.DeliveryRecord, ends []uint64) error {
	p.block.reset()
	keys := slices.AppendSeq(slices.Clip(ends), maps.Keys(starts))
	missing := maps.Clone(starts)
	blank := &event.Record{Delivery: &event.DeliveryRecord{}}
	var key uint64
	if err := eachKeyRow(ctx, conn, queries.PendingLookup, keys, []any{&key}, func() {
		if delete(missing, key); starts[key] == nil {
			p.add(&origin{Record: blank, change: pendingChange{key, -1}})
		}
	}); err != nil {
		return fmt.Errorf("look for pending deliveries: %w", err)
	}
	for key, d := range missing {
		p.add(&origin{Record: &event.Record{Delivery: d}, change: pendingChange{key, 1}})
	}
	return nil
}
