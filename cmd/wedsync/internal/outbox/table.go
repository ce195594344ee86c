package outbox

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/jackc/pgx/v5"
)

// Schema is the SQL that creates the outbox. It ends with an example trigger in a comment.
//
//go:embed schema.sql
var Schema string

const (
	batchRows    = 256
	batchBytes   = 4 << 20          // a batch ends with the row that exceeds this size
	queryTimeout = 15 * time.Second // limits connecting and each statement
	settleGrace  = time.Second      // how long a reader that stops waits for its last deletion
)

// ParseDSN returns the settings for a connection that also works through a pooler in transaction mode. Its error does not
// quote dsn, which may contain a password.
func ParseDSN(dsn string) (*pgx.ConnConfig, error) {
	c, err := pgx.ParseConfig(dsn)
	if file, ok := errors.AsType[*fs.PathError](err); ok {
		return nil, fmt.Errorf("names a file that cannot be read: %w", file)
	} else if err != nil {
		return nil, errors.New("must be a URL such as postgres://user:password@host:5432/database; " +
			"percent-encode special characters in the password, and check the parameters")
	}
	c.DefaultQueryExecMode = pgx.QueryExecModeExec // a prepared statement would belong to one session
	c.RuntimeParams["client_encoding"] = "UTF8"
	if c.RuntimeParams["application_name"] == "" {
		c.RuntimeParams["application_name"] = "wedsync"
	}
	return c, nil
}

// table runs the reader's statements. It connects when necessary, and is not safe for concurrent use.
type table struct {
	config *pgx.ConnConfig
	conn   *pgx.Conn // nil while disconnected
}

// query returns the rows of one statement. It disconnects after an error, because the server may have become a standby.
func query[T any](ctx context.Context, t *table, scan pgx.RowToFunc[T], sql string, args ...any) (all []T, err error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	if t.conn == nil {
		if t.conn, err = pgx.ConnectConfig(ctx, t.config); err != nil {
			return nil, err
		}
	}
	rows, _ := t.conn.Query(ctx, sql, args...) // CollectRows returns the error
	if all, err = pgx.CollectRows(rows, scan); err != nil {
		t.close(ctx)
	}
	return all, err
}

func (t *table) close(ctx context.Context) {
	if t.conn != nil {
		_ = t.conn.Close(ctx) // the connection is closed even after an error
		t.conn = nil
	}
}

// pending returns the next batch. Claimed rows come first, so that no other row passes one that is partly published.
func (t *table) pending(ctx context.Context) ([]row, error) {
	return query(ctx, t, pgx.RowToStructByPos[row], `
		SELECT seq, id::text, (extract(epoch FROM created_at) * 1e6)::bigint, extract(epoch FROM clock_timestamp() - created_at)::float8,
			log_position, size, CASE WHEN size <= $2 THEN event::text ELSE '' END
		FROM (
			SELECT *, sum(size) OVER (ORDER BY log_position, seq) - size AS bytes_before
			FROM (SELECT *, octet_length(event::text) AS size FROM wedsync.outbox WHERE error IS NULL ORDER BY log_position, seq LIMIT $1) oldest
		) sized
		WHERE bytes_before < $3 ORDER BY log_position, seq`, batchRows, maxRowBytes, batchBytes)
}

// rowKeys identifies rows. A number alone does not, because a failover or RESTART IDENTITY gives it to another row. The
// numbers are still needed, because only they have an index.
type rowKeys struct {
	seqs []int64
	ids  []string
}

func (k *rowKeys) add(r row) {
	k.seqs = append(k.seqs, r.Seq)
	k.ids = append(k.ids, r.ID)
}

// claim stores the log's position in the rows. It lowers a position that is ahead of the log, as after a power cut or in a
// new log. The claim is durable even if the database's commits are asynchronous.
func (t *table) claim(ctx context.Context, rows rowKeys, position uint64) error {
	claimed, err := query(ctx, t, pgx.RowTo[int64], `
		UPDATE wedsync.outbox SET log_position = least(log_position, $2)
		WHERE seq = ANY($1) AND id::text = ($3::text[])[array_position($1, seq)]
			AND error IS NULL AND set_config('synchronous_commit', 'on', true) = 'on' RETURNING seq`, rows.seqs, position, rows.ids)
	if err == nil && len(claimed) < len(rows.seqs) {
		return errors.New("rows changed before they were claimed; if this persists, check for other readers of the table")
	}
	return err
}

// results are the finished rows of a batch.
type results struct {
	published rowKeys
	invalid   rowKeys
	reasons   []string // one for each invalid row
}

func (r results) empty() bool { return len(r.published.seqs)+len(r.invalid.seqs) == 0 }

// settle deletes the published rows and sets the invalid ones aside.
func (t *table) settle(ctx context.Context, r results) error {
	if r.empty() {
		return nil
	}
	late, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(settleGrace, cancel) })()
	_, err := query(late, t, pgx.RowTo[int64], `
		WITH published AS (DELETE FROM wedsync.outbox WHERE seq = ANY($1) AND id::text = ($2::text[])[array_position($1, seq)])
		UPDATE wedsync.outbox o SET error = i.reason FROM unnest($3::bigint[], $4::text[], $5::text[]) i(seq, id, reason)
		WHERE o.seq = i.seq AND o.id::text = i.id`,
		r.published.seqs, r.published.ids, r.invalid.seqs, r.invalid.ids, r.reasons)
	return err
}

var errRowSecurity = errors.New("row-level security can hide its rows; run ALTER TABLE wedsync.outbox DISABLE ROW LEVEL SECURITY")

// countInvalid returns the number of rows that are set aside. It fails with errRowSecurity if the table may only look empty.
func (t *table) countInvalid(ctx context.Context) (int64, error) {
	counts, err := query(ctx, t, pgx.RowTo[int64], `
		SELECT CASE WHEN row_security_active('wedsync.outbox') THEN -1 ELSE count(*) END FROM wedsync.outbox WHERE error IS NOT NULL`)
	if err != nil {
		return 0, err
	}
	if counts[0] < 0 {
		return 0, errRowSecurity
	}
	return counts[0], nil
}
