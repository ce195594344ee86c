package outbox

import (
	"context"
	"encoding/json"

	"github.com/jackc/pgx/v5"

	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

// A row that is set aside lists its waiting removals in its event, which works with the schema and the grants of every release.
const (
	// waitsSQL is the condition for such a row.
	waitsSQL = `(error IS NOT NULL AND event ->> 'change' IS NOT NULL AND event -> 'waiting' IS NOT NULL)`
	// waitIDSQL identifies the row together with its removals.
	waitIDSQL = `left(md5(id::text || (event ->> 'waiting')), 12)`
	// approveSQL makes the rows pending again. The wait for a person is neither lag nor latency.
	approveSQL = `UPDATE wedsync.outbox SET error = NULL, created_at = clock_timestamp(), event = event || '{"approved": true}' WHERE ` + waitsSQL
)

func decodeRemovals(text string) (all []api.OutboxRemoval) {
	if text == "" || json.Unmarshal([]byte(text), &all) != nil {
		return nil
	}
	return all
}

func encodeRemovals(all []api.OutboxRemoval) string {
	if len(all) == 0 {
		return ""
	}
	text, _ := json.Marshal(all) // they have only strings
	return string(text)
}

// waitingWith returns the rows that wait for approval or for room, and have the same subject as a change.
func (t *table) waitingWith(ctx context.Context, change string) ([]row, error) {
	return t.rows(ctx, maxChangeRows, `''`, `(`+waitsSQL+` OR `+lacksRoomSQL+`)
		AND event ->> 'change' IS NOT NULL AND right(event ->> 'change', 32) = right($4::text, 32)`, change)
}

// weddingsLosing returns the keys of the weddings whose own removal waits, or that of a participant.
func (t *table) weddingsLosing(ctx context.Context, participant string) ([]string, error) {
	return query(ctx, t, pgx.RowTo[string], `
		SELECT DISTINCT coalesce(event ->> 'wedding', '') FROM wedsync.outbox WHERE `+waitsSQL+` AND (
			event -> 'waiting' @> '[{"action": "remove", "kind": "wedding"}]' OR
			event -> 'waiting' @> jsonb_build_array(jsonb_build_object('kind', 'participant', 'id', $1::text)))`, participant)
}

func (t *table) approveAll(ctx context.Context) error {
	_, err := query(ctx, t, pgx.RowTo[int64], approveSQL)
	return err
}

// Waiting returns the rows after a number whose removals wait for approval. It works on any node that has the database's address.
func (r *Reader) Waiting(ctx context.Context, after int64, limit int) ([]api.OutboxWait, error) {
	scan := func(row pgx.CollectableRow) (wait api.OutboxWait, _ error) {
		var removals string
		err := row.Scan(&wait.ID, &wait.Seq, &wait.Since, &wait.Wedding, &removals)
		wait.Removals = decodeRemovals(removals)
		return wait, err
	}
	return queryForRequest(ctx, r, scan, `SELECT `+waitIDSQL+`, seq, created_at, coalesce(event ->> 'wedding', ''), event ->> 'waiting'
		FROM wedsync.outbox WHERE `+waitsSQL+` AND seq > $1 ORDER BY seq LIMIT $2`, after, limit)
}

// Approve releases the rows with some IDs from [Reader.Waiting], and returns the IDs of those that were still waiting.
func (r *Reader) Approve(ctx context.Context, ids []string) ([]string, error) {
	return queryForRequest(ctx, r, pgx.RowTo[string], approveSQL+` AND `+waitIDSQL+` = ANY($1::text[]) RETURNING `+waitIDSQL, ids)
}

// queryForRequest runs a statement on a connection of its own. Its error names no host and no user.
func queryForRequest[T any](ctx context.Context, r *Reader, scan pgx.RowToFunc[T], sql string, args ...any) ([]T, error) {
	t := &table{config: r.cfg.Database}
	defer t.close(ctx)
	all, err := query(ctx, t, scan, sql, args...)
	if err != nil {
		r.cfg.Logger.Error().Err(err).Msg("cannot reach the outbox's waiting removals")
		return nil, problem.New(problem.Conflict, "the node cannot use wedsync.outbox, and its log says why; check the database, and try again")
	}
	return all, nil
}
