package analytics

import (
	"context"
	"errors"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"

	"github.com/wedsync/wedsync/actors/event"
)

// TooOld exports tooOld.
var TooOld = tooOld

// TestBatch is a batch of records, to be inserted step by step.
type TestBatch struct {
	store   *Store
	batch   batch
	entries []event.RecordEntry
}

// NewTestBatch makes a batch from the entries.
func NewTestBatch(store *Store, epoch string, entries []event.RecordEntry) TestBatch {
	return TestBatch{store, newBatch(logID{epoch: epoch}, entries[0].Seq, entries, "test"), entries}
}

func (b TestBatch) rows() *rows {
	r := newRows()
	for _, e := range b.entries {
		record, err := decode(e)
		if err != nil {
			panic(err)
		}
		r.add(b.batch.log, place{seq: e.Seq}, record)
	}
	r.count(b.batch.log, nil)
	return r
}

// ErrSuperseded is returned by Propose if another recorder has moved past the batch.
var ErrSuperseded = errSuperseded

// Propose writes the batch to recorder_batches.
func (b TestBatch) Propose(ctx context.Context) error {
	return ledger{b.store.conn}.propose(ctx, b.batch, time.Now())
}

// Insert inserts the rows of all tables and of the rollups with the batch's token and a suffix.
func (b TestBatch) Insert(ctx context.Context, suffix string) error {
	rows := b.rows()
	for _, block := range append(rows.blocks(), rows.rollups.block, rows.problems.block) {
		if err := insert(ctx, b.store.conn, block, b.batch.name(), b.batch.name()+suffix); err != nil {
			return err
		}
	}
	return nil
}

// Repair inserts the rows that the tables and rollups lack, and returns their number.
func (b TestBatch) Repair(ctx context.Context) (int, error) {
	sum := 0
	rows := b.rows()
	for _, block := range rows.blocks() {
		n, err := repairTable(ctx, b.store, block, b.batch)
		if err != nil {
			return sum, err
		}
		sum += n
	}
	n, err := repairRollups(ctx, b.store, &rows.rollups, b.batch)
	problems, err2 := repairProblems(ctx, b.store, &rows.problems, b.batch)
	return sum + n + problems, errors.Join(err, err2)
}

// NewKeyFilter exports newKeyFilter.
var NewKeyFilter = newKeyFilter

// MayHave exports mayHave.
func (f *keyFilter) MayHave(key uint64) bool { return f.mayHave(key) }

// Load exports load.
func (f *keyFilter) Load(ctx context.Context, conn driver.Conn, stored uint64) error {
	return f.load(ctx, conn, stored)
}

// FilterLoaded reports whether the recorder uses its Bloom filter.
func (r *Recorder) FilterLoaded() bool {
	f := r.filter.Load()
	return f != nil && f.loaded.Load()
}

// Decode decodes a record.
var Decode = decode

// StaleAfter sets the age at which the store treats a schema lock as abandoned.
func (s *Store) StaleAfter(age time.Duration) { s.stale = age }

// ReportVersion makes the server appear to have another version.
func (s *Store) ReportVersion(version string) { s.conn = otherVersion{s.conn, version} }

type otherVersion struct {
	driver.Conn
	version string
}

func (c otherVersion) QueryRow(ctx context.Context, query string, args ...any) driver.Row {
	if query == "SELECT version()" {
		query, args = "SELECT ?", []any{c.version}
	}
	return c.Conn.QueryRow(ctx, query, args...)
}

// BeforeQuery makes the store call hook before each query that returns several rows.
func (s *Store) BeforeQuery(hook func(ctx context.Context, query string)) {
	s.conn = hookedConn{s.conn, hook}
}

type hookedConn struct {
	driver.Conn
	hook func(ctx context.Context, query string)
}

func (c hookedConn) Query(ctx context.Context, query string, args ...any) (driver.Rows, error) {
	c.hook(ctx, query)
	return c.Conn.Query(ctx, query, args...)
}

// Pending counts, for each key of the query's dimension, the deliveries that were due at q.Now and are still pending.
// A delivery appears a few seconds after it is due.
func (s *Store) Pending(ctx context.Context, q SLOQuery) (map[string]PendingCount, error) {
	q = q.WithDefaults()
	if err := q.Validate(); err != nil {
		return nil, err
	}
	const oneStep = (1<<32 - 1) * time.Second // the whole range of DateTime
	counts := map[string]PendingCount{}
	err := s.eachPending(ctx, q, oneStep, func(key string, _ time.Time, n PendingCount) { counts[key] = n })
	return counts, err
}

// Counts holds the number of rows in each table.
type Counts struct {
	Attempts   uint64 `json:"attempts"`
	Deliveries uint64 `json:"deliveries"`
	Receipts   uint64 `json:"receipts"`
	Audit      uint64 `json:"audit"`
}

// Counts counts the rows of each table.
func (s *Store) Counts(ctx context.Context) (Counts, error) {
	const query = `SELECT (SELECT count() FROM attempts), (SELECT count() FROM deliveries), (SELECT count() FROM receipts), (SELECT count() FROM audit)`
	var c Counts
	err := s.conn.QueryRow(ctx, query).Scan(&c.Attempts, &c.Deliveries, &c.Receipts, &c.Audit)
	return c, wrap("count rows", err)
}
