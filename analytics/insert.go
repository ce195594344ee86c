package analytics

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"
	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"

	"github.com/wedsync/wedsync/analytics/queries"
	"github.com/wedsync/wedsync/cluster/backoff"
)

// insertContext sets the deduplication token for an insert. It also lifts the partition limit, which records
// with wrong timestamps could exceed. The server stops the insert soon after the deadline of ctx, because later inserts and
// erasures wait for it.
func insertContext(ctx context.Context, id, token string) context.Context {
	seconds := 0 // no limit
	if deadline, ok := ctx.Deadline(); ok {
		seconds = int(max(time.Until(deadline), 0).Seconds()) + 5
	}
	return clickhouse.Context(ctx,
		clickhouse.WithQueryID(id+"-"+uniqueSuffix()), // the server refuses an id that is in use
		clickhouse.WithSettings(clickhouse.Settings{
			"insert_deduplicate":         1,
			"insert_deduplication_token": token,
			"async_insert":               0,
			"max_execution_time":         seconds,
			// Materialized views fill the rollups. Before 26.2 they would count a duplicate insert without this.
			"deduplicate_blocks_in_dependent_materialized_views": 1,
			"max_partitions_per_insert_block":                    0,
			// Combine all chunks of the insert into one block, regardless of size.
			"min_insert_block_size_rows": math.MaxInt32, "min_insert_block_size_bytes": 0,
		}))
}

func uniqueSuffix() string { return rand.Text()[:12] }

// sentRows is the number of rows in each chunk of an insert. The chunks share one buffer.
const sentRows = 4096

// insertRows runs an INSERT with the rows that fill appends. See insertContext for id and token.
func insertRows(ctx context.Context, conn driver.Conn, table, columns, id, token string, fill func(driver.Batch) error) error {
	out, err := conn.PrepareBatch(insertContext(ctx, id, token), "INSERT INTO "+table+" ("+columns+")")
	if err == nil {
		defer out.Close() //nolint:errcheck // Send reports the error.
		if err = fill(out); err == nil {
			err = out.Send()
		}
	}
	return wrap("insert into "+table, err)
}

// insert sends the block in a single INSERT, so that each partition gets either all of its rows or none.
func insert(ctx context.Context, conn driver.Conn, b *block, id, token string) error {
	headers := make([]string, len(b.sent))
	for i, c := range b.sent {
		headers[i] = c.header()
	}
	return insertRows(ctx, conn, b.table, strings.Join(headers, ", "), id, token, func(out driver.Batch) (err error) {
		for from := 0; from < b.len() && err == nil; from += sentRows {
			for i, c := range b.sent {
				if err := c.send(out.Column(i), from, min(from+sentRows, b.len())); err != nil {
					return fmt.Errorf("column %s: %w", c.header(), err)
				}
			}
			if from+sentRows < b.len() {
				err = out.Flush()
			}
		}
		return err
	})
}

// insertMissing inserts the rows of a batch that are not stored, whatever the outcome of earlier inserts, and returns
// their number. compare must leave exactly those rows in b.
func insertMissing(ctx context.Context, conn driver.Conn, b *block, of batch, compare func() error) (missing int, err error) {
	// Try the batch's own token first, so that an insert that is still running is not doubled.
	// That token may exist without its rows (see doc.go), so the second round uses a new one.
	for _, token := range []string{of.name(), of.name() + "-" + uniqueSuffix()} {
		if err := compare(); err != nil || b.len() == 0 {
			return missing, err
		}
		missing = cmp.Or(missing, b.len())
		if err := insert(ctx, conn, b, of.name(), token); err != nil {
			return 0, err
		}
	}
	return missing, nil
}

// repairTable inserts the rows of b that the table lacks, and returns their number. It removes rows from b, so the
// caller must not reuse it.
func repairTable(ctx context.Context, s *Store, b *block, of batch) (int, error) {
	parameters := of.parameters()
	parameters["table"] = b.table
	return insertMissing(ctx, s.conn, b, of, func() error {
		if err := s.catchUp(ctx, b.table); err != nil {
			return err
		}
		present := map[place]struct{}{}
		var p place
		if err := eachRow(with(ctx, parameters), s.conn, queries.Present, []any{&p.seq, &p.pos}, func() { present[p] = struct{}{} }); err != nil {
			return fmt.Errorf("find the batch's rows in %s: %w", b.table, err)
		}
		b.without(present)
		return nil
	})
}

// awaitInserts waits for inserts that are still running on the server after their connection was lost.
func awaitInserts(ctx context.Context, conn driver.Conn, log logID) error {
	return awaitNone(with(ctx, clickhouse.Parameters{"prefix": log.prefix()}), conn, queries.Running)
}

// awaitNone waits until a query that counts running inserts returns 0.
func awaitNone(ctx context.Context, conn driver.Conn, query string) error {
	for {
		var running uint64
		err := conn.QueryRow(ctx, query).Scan(&running)
		if err != nil {
			return fmt.Errorf("look for running inserts: %w", err)
		}
		if running == 0 {
			return nil
		}
		if !backoff.Sleep(ctx, 100*time.Millisecond) {
			return fmt.Errorf("%d earlier inserts are still running: %w", running, ctx.Err())
		}
	}
}
