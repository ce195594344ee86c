package analytics

import (
	"context"
	"fmt"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"
	"github.com/ClickHouse/clickhouse-go/v2/ext"
	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"
	"github.com/cespare/xxhash/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/queries"
)

// resultID identifies the result of a delivery, or of one of its replays. ClickHouse stores one result for each.
type resultID struct {
	delivery string
	replay   uint16
}

func resultIDOf(d *event.DeliveryRecord) resultID { return resultID{d.ID, small(d.Replay)} }

// key returns the result's key in the table result_index.
func (id resultID) key() uint64 { return xxhash.Sum64String(id.delivery) + uint64(id.replay) }

// result locates a delivery's result among the rows of a batch.
type result struct {
	resultRow
	duplicate bool
	at        place
	attempts  int // rows of attempts, at consecutive places from at
}

// deduplicate drops the duplicate results of a batch, adds the others to result_index and returns the number of
// duplicates. It runs before the batch's rows are inserted, so that deliveries never has a row that the index lacks.
// It also counts the remaining results for the rollups, and drops repeated confirmations.
func (r *Recorder) deduplicate(ctx context.Context, rows *rows, of batch) (duplicates int, err error) {
	if c := rows.confirmations; c.len() > 0 {
		err = r.timed(ctx, c.table, func(ctx context.Context) error { return c.dropRepeats(ctx, r.server.conn, of) })
	}
	if err != nil || len(rows.results) == 0 {
		return 0, err
	}
	err = r.timed(ctx, rows.index.table, func(ctx context.Context) error {
		stored, err := r.server.storedResults(ctx, r.filter.Load(), rows.relatedResults(), of)
		if err != nil {
			return fmt.Errorf("look for duplicate results: %w", err)
		}
		if duplicates = rows.dropDuplicates(stored); rows.index.len() == 0 {
			return nil
		}
		rows.count(of.log, stored)
		r.filter.Load().add(rows.results)
		// Repeated rows do no harm in the index, so every insert has a token of its own.
		return insert(ctx, r.server.conn, rows.index, of.name(), of.name()+"-"+uniqueSuffix())
	})
	return duplicates, err
}

// relatedResults returns the IDs of the batch's results, and of the other results that their deliveries may have. That includes
// the next one, because a vendor's report of a failure can reach the log before the result that it refers to.
func (r *rows) relatedResults() []resultID {
	ids := make([]resultID, 0, 2*len(r.results))
	for i := range r.results {
		id := r.results[i].id
		for replay := range int(id.replay) + 2 {
			ids = append(ids, resultID{id.delivery, small(replay)})
		}
	}
	return ids
}

// dropDuplicates removes the results that an earlier batch, or an earlier record of this batch, already has, and
// returns their number.
//
// A duplicate that finished at another time was sent to the vendor again, so its attempts stay. A duplicate that
// finished at the same time is a copy of the same record, and its attempts are removed too.
func (r *rows) dropDuplicates(stored []*resultRow) int {
	finished := make(map[resultID]int64, len(r.results)) // Unix microseconds, as ClickHouse stores them
	for _, row := range stored {
		finished[row.id] = row.finished.UnixMicro()
	}
	duplicates, copiedAttempts := map[place]struct{}{}, map[place]struct{}{}
	for n := range r.results {
		res := &r.results[n]
		first, seen := finished[res.id]
		if !seen {
			finished[res.id] = res.finished.UnixMicro()
			continue
		}
		res.duplicate = true
		duplicates[res.at] = struct{}{}
		for i := 0; first == res.finished.UnixMicro() && i < res.attempts; i++ {
			copiedAttempts[place{res.at.seq, res.at.pos + uint16(i)}] = struct{}{}
		}
	}
	if len(duplicates) > 0 {
		for _, b := range []*block{r.deliveries, r.failures, r.index} {
			b.without(duplicates)
		}
		r.attempts.without(copiedAttempts)
	}
	return len(duplicates)
}

// storedResults returns the results with these IDs that were stored before the batch, and possibly others of the same
// deliveries. All earlier batches must be complete. filter may be nil.
func (s *Store) storedResults(ctx context.Context, filter *keyFilter, ids []resultID, of batch) (stored []*resultRow, err error) {
	hours, err := s.lookUpIndex(ctx, filter, ids)
	if err != nil || len(hours) == 0 {
		return nil, err
	}
	hits, err := ext.NewTable("index_hits", ext.Column("delivery_id", "String"), ext.Column("hour", "DateTime('UTC')"))
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		for _, hour := range hours[id.key()] {
			if err := hits.Append(id.delivery, hour); err != nil {
				return nil, err
			}
		}
	}
	ctx = clickhouse.Context(with(ctx, of.parameters()), clickhouse.WithExternalTable(hits))
	var row resultRow
	err = eachRow(ctx, s.conn, queries.StoredResults, row.fields(), func() { stored = append(stored, new(row)) })
	return stored, err
}

// lookUpIndex returns, by key, the hours in which deliveries may have one of the results.
func (s *Store) lookUpIndex(ctx context.Context, filter *keyFilter, ids []resultID) (map[uint64][]time.Time, error) {
	var keys []uint64
	for _, id := range ids {
		if key := id.key(); filter.mayHave(key) {
			keys = append(keys, key)
		}
	}
	hours := map[uint64][]time.Time{}
	var key uint64
	var hour time.Time
	return hours, eachKeyRow(ctx, s.conn, queries.IndexLookup, keys, []any{&key, &hour}, func() { hours[key] = append(hours[key], hour) })
}

// eachKeyRow is like eachRow, with the keys in the external table wanted_keys. Without keys it runs no query.
func eachKeyRow(ctx context.Context, conn driver.Conn, query string, keys []uint64, dest []any, found func()) error {
	if len(keys) == 0 {
		return nil
	}
	ctx, err := withColumn(ctx, "wanted_keys", ext.Column("key", "UInt64"), keys)
	if err != nil {
		return err
	}
	return eachRow(ctx, conn, query, dest, found)
}
