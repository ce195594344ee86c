package outbox

import (
	"context"
	_ "embed"
	"errors"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

// Schema is the SQL that creates the outbox. It ends with example triggers in a comment.
//
//go:embed schema.sql
var Schema string

const (
	batchRows     = 256
	maxChangeRows = 2000             // writes of one transaction to one wedding; if exceeded: they take effect in parts
	batchBytes    = 4 << 20          // a batch ends with the row that exceeds this size
	queryTimeout  = 15 * time.Second // limits connecting and each statement
	settleGrace   = time.Second      // how long a reader that stops waits for its last deletion
)

// subjectSQL is the subject of a write.
const subjectSQL = `coalesce('wedding ' || (event ->> 'wedding'), 'contact ' || (event ->> 'id'), '')`

// table runs the reader's statements. It connects when necessary, and is not safe for concurrent use.
type table struct {
	config *pgx.ConnConfig
	conn   *pgx.Conn // nil while disconnected
}

// use calls f with the connection. It disconnects after an error, because the server may have become a standby.
func (t *table) use(ctx context.Context, f func(context.Context, *pgx.Conn) error) (err error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	if t.conn == nil {
		if t.conn, err = pgx.ConnectConfig(ctx, t.config); err != nil {
			return err
		}
	}
	if err = f(ctx, t.conn); err != nil {
		t.close(ctx)
	}
	return err
}

// query returns the rows of one statement.
func query[T any](ctx context.Context, t *table, scan pgx.RowToFunc[T], sql string, args ...any) (all []T, err error) {
	err = t.use(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		rows, _ := conn.Query(ctx, sql, args...) // CollectRows returns the error
		all, err = pgx.CollectRows(rows, scan)
		return err
	})
	return all, err
}

// queryValue returns the result of a statement that has one row and one column.
func queryValue[T any](ctx context.Context, t *table, sql string, args ...any) (value T, err error) {
	err = t.use(ctx, func(ctx context.Context, conn *pgx.Conn) error { return conn.QueryRow(ctx, sql, args...).Scan(&value) })
	return value, err
}

func (t *table) close(ctx context.Context) {
	if t.conn != nil {
		_ = t.conn.Close(ctx) // the connection is closed even after an error
		t.conn = nil
	}
}

// hasPending reports whether any row is pending. An idle reader sends little else, so the statement and its result are as short as possible.
func (t *table) hasPending(ctx context.Context) (found bool, err error) {
	err = t.use(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		tag, err := conn.Exec(ctx, `SELECT FROM wedsync.outbox WHERE error IS NULL LIMIT 1`)
		found = tag.RowsAffected() > 0
		return err
	})
	return found, err
}

// oldest returns the first pending rows that meet a condition, whose arguments begin with $4.
func (t *table) oldest(ctx context.Context, limit int, condition string, args ...any) ([]row, error) {
	return t.rows(ctx, limit, `''`, `error IS NULL AND (`+condition+`)`, args...)
}

// subject returns the pending writes of a subject, its marks that are set aside and its waiting rows. The same statement reads the
// product's tables, so the tables show the effect of exactly those transactions.
func (t *table) subject(ctx context.Context, subject string) ([]row, error) {
	return t.rows(ctx, maxChangeRows, `wedsync.node_read($4)::text`,
		`event ->> 'change' IS NOT NULL AND right(event ->> 'change', 32) = md5($4::text)
		AND (error IS NULL OR mark IS NOT NULL OR `+waitsSQL+` OR `+lacksRoomSQL+`)`, subject)
}

// rows returns the first rows that meet a condition. Claimed rows come first, so that no other row passes one that is partly done.
// The schema of an earlier release lacks the column mark.
func (t *table) rows(ctx context.Context, limit int, tables, condition string, args ...any) ([]row, error) {
	asked := time.Now()
	rows, err := query(ctx, t, pgx.RowToStructByPos[row], `
		SELECT seq, id::text, (extract(epoch FROM created_at) * 1e6)::bigint, extract(epoch FROM clock_timestamp() - created_at)::float8,
			log_position, size, CASE WHEN size <= $2 THEN event::text ELSE '' END, event ->> 'operation' IS NOT NULL, event ->> 'change',
			`+subjectSQL+`, coalesce(event ->> 'quiet' = 'true', false),
			coalesce(CASE WHEN event ->> 'change' IS NOT NULL THEN to_jsonb(sized.*) ->> 'mark' END, ''), coalesce(error, ''),
			coalesce(event ->> 'waiting', ''), coalesce(event ->> 'approved' = 'true', false),
			CASE WHEN bytes_before = 0 THEN `+tables+` ELSE '' END
		FROM (
			SELECT *, sum(size) OVER (ORDER BY log_position, seq) - size AS bytes_before
			FROM (
				SELECT *, octet_length(event::text) AS size FROM wedsync.outbox o
				WHERE `+condition+` ORDER BY log_position, seq LIMIT $1
			) oldest
		) sized
		WHERE bytes_before < $3 ORDER BY log_position, seq`, append([]any{limit, maxRowBytes, batchBytes}, args...)...)
	for i := range rows {
		rows[i].inserted = rows[i].insertedAt(asked, time.Now())
		rows[i].wait = decodeWait(rows[i].Waiting)
	}
	return rows, err
}

// insertedAt returns when a row was inserted, by this node's clock. The database has measured its age at some moment
// between asked and answered. Its own timestamp is exact, unless that shows that the clocks differ.
func (r row) insertedAt(asked, answered time.Time) time.Time {
	age := time.Duration(r.Age * float64(time.Second))
	earliest, latest := asked.Add(-age), answered.Add(-age)
	if stated := time.UnixMicro(r.Created); stated.After(earliest) && !stated.After(latest) {
		return stated
	}
	return earliest // in doubt, a row does not undo an erasure
}

// pending returns the next batch. Of a change with several rows it has only the last, which gives the change its turn: a transaction that has
// waited for another one's lock may have the earlier first row, but has the later last one. It leaves out the postponed changes.
func (t *table) pending(ctx context.Context, postponed []string) ([]row, error) {
	// Only the index outbox_changes has this order, so the plan does not depend on the table's statistics.
	return t.oldest(ctx, batchRows, `event ->> 'change' IS NULL OR event ->> 'change' <> ALL($4::text[]) AND event ->> 'change' IS DISTINCT FROM (
		SELECT event ->> 'change' FROM wedsync.outbox
		WHERE error IS NULL AND event ->> 'change' IS NOT NULL AND (event ->> 'change', seq) > (o.event ->> 'change', o.seq)
		ORDER BY event ->> 'change', seq LIMIT 1)`, postponed)
}

// change returns the pending rows of a change.
func (t *table) change(ctx context.Context, key string) ([]row, error) {
	return t.oldest(ctx, maxChangeRows, `event ->> 'change' = $4`, key)
}

// countLoading returns the number of pending rows that belong to a first load.
func (t *table) countLoading(ctx context.Context) (int64, error) {
	return queryValue[int64](ctx, t, `SELECT count(*) FROM wedsync.outbox WHERE error IS NULL AND event ->> 'quiet' = 'true'`)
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
	waiting   []string // for each invalid row, the removals that it keeps
	blocked   []bool   // for each invalid row, whether it is blocked
}

func (r results) empty() bool { return len(r.published.seqs)+len(r.invalid.seqs) == 0 }

// setAside notes an invalid row. One that is set aside already is left alone if nothing changes, because it may have been approved since.
func (r *results) setAside(invalid row, reason error, kept wait) {
	text := strings.ToValidUTF8(reason.Error(), "?")
	if text == invalid.Error && kept.encode() == invalid.wait.encode() {
		return
	}
	r.invalid.add(invalid)
	r.reasons = append(r.reasons, text)
	r.waiting = append(r.waiting, kept.encode())
	r.blocked = append(r.blocked, kept.blocked)
}

// settle deletes the published rows and sets the invalid ones aside. An invalid write loses its claim, because it has had no effect.
// A write that lacks room keeps it, and one that is blocked keeps its first claim as heldAt.
func (t *table) settle(ctx context.Context, r results) error {
	if r.empty() {
		return nil
	}
	late, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(settleGrace, cancel) })()
	_, err := query(late, t, pgx.RowTo[int64], `
		WITH published AS (DELETE FROM wedsync.outbox WHERE seq = ANY($1) AND id::text = ($2::text[])[array_position($1, seq)])
		UPDATE wedsync.outbox o SET error = i.reason,
			log_position = CASE WHEN event ->> 'operation' IS NULL OR starts_with(i.reason, '`+noRoomPrefix+`') THEN log_position END,
			event = CASE WHEN event ->> 'change' IS NULL THEN event
				ELSE (event - 'waiting' - 'approved' - 'heldAt') || jsonb_strip_nulls(jsonb_build_object('waiting', nullif(i.waiting, '')::jsonb,
					'heldAt', CASE WHEN i.held THEN coalesce(event -> 'heldAt', to_jsonb(log_position)) END)) END
		FROM unnest($3::bigint[], $4::text[], $5::text[], $6::text[], $7::boolean[]) i(seq, id, reason, waiting, held)
		WHERE o.seq = i.seq AND o.id::text = i.id`,
		r.published.seqs, r.published.ids, r.invalid.seqs, r.invalid.ids, r.reasons, r.waiting, r.blocked)
	return err
}

var errRowSecurity = errors.New("row-level security can hide its rows; run ALTER TABLE wedsync.outbox DISABLE ROW LEVEL SECURITY")

// countInvalid returns the number of rows that are set aside, and how many of them wait for approval. It fails with errRowSecurity if
// the table may only look empty.
func (t *table) countInvalid(ctx context.Context) (invalid, waiting int64, err error) {
	var hidden bool
	err = t.use(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		return conn.QueryRow(ctx, `SELECT row_security_active('wedsync.outbox'), count(*), count(nullif(event -> 'waiting', '[]'))
			FROM wedsync.outbox WHERE error IS NOT NULL`).Scan(&hidden, &invalid, &waiting)
	})
	if hidden {
		return 0, 0, errRowSecurity
	}
	return invalid, waiting, err
}
