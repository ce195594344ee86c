package outbox

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/outbox/mirror"
	"github.com/wedsync/wedsync/edge/problem"
)

// A row that is set aside lists its waiting removals in its event, which works with the schema and the grants of every release.
const (
	// waitsSQL is the condition for such a row.
	waitsSQL = `(error IS NOT NULL AND event ->> 'change' IS NOT NULL AND event -> 'waiting' IS NOT NULL)`
	// listedSQL leaves out the rows that are only blocked.
	listedSQL = waitsSQL + ` AND event -> 'waiting' <> '[]'`
	// waitIDSQL identifies the row together with its removals.
	waitIDSQL = `left(md5(id::text || (event ->> 'waiting')), 12)`
	// approveSQL makes the rows pending again.
	approveSQL = `UPDATE wedsync.outbox SET error = NULL, event = event || '{"approved": true}' WHERE ` + listedSQL
)

// wait is what a row keeps until an approval. It is zero for other rows.
type wait struct {
	removals []mirror.OutboxRemoval
	blocked  bool // none of the row's own write has taken effect
}

// storedRemoval is an entry of a row's list. The list of a row that is only blocked is empty.
type storedRemoval struct {
	mirror.OutboxRemoval
	Blocked bool `json:"held,omitempty"`
}

func decodeWait(text string) (w wait) {
	var stored []storedRemoval
	if text == "" || json.Unmarshal([]byte(text), &stored) != nil {
		return w
	}
	w.blocked = len(stored) == 0 || stored[0].Blocked
	for _, r := range stored {
		w.removals = append(w.removals, r.OutboxRemoval)
	}
	return w
}

func (w wait) encode() string {
	if len(w.removals) == 0 && !w.blocked {
		return ""
	}
	stored := lists.Map(w.removals, func(r mirror.OutboxRemoval) storedRemoval { return storedRemoval{r, w.blocked} })
	text, _ := json.Marshal(stored) // they have only strings and booleans
	return string(text)
}

// orderBlocked puts the rows of a change in the order of their inserts if any is blocked, so that no older value replaces a newer one.
func orderBlocked(rows []row) []row {
	if slices.ContainsFunc(rows, func(r row) bool { return r.wait.blocked }) {
		slices.SortFunc(rows, func(a, b row) int { return cmp.Compare(a.Seq, b.Seq) })
	}
	return rows
}

// waitingWith returns the other rows of a change's subject that wait for approval or for room, or have just been approved.
func (t *table) waitingWith(ctx context.Context, change string) ([]row, error) {
	return t.rows(ctx, maxChangeRows, `''`, `(event -> 'waiting' IS NOT NULL OR `+lacksRoomSQL+`) AND (error IS NOT NULL OR event ->> 'change' <> $4)
		AND event ->> 'change' IS NOT NULL AND right(event ->> 'change', 32) = right($4::text, 32)`, change)
}

// releaseBlocked makes blocked rows pending again if no removal of their subject is left. They have not fitted into the change that ended
// the wait, or the removal's row has been deleted. A subject with a blocked mark needs no release, because it is retried.
func (t *table) releaseBlocked(ctx context.Context) error {
	_, err := query(ctx, t, pgx.RowTo[int64], `
		UPDATE wedsync.outbox SET error = NULL WHERE `+waitsSQL+` AND right(event ->> 'change', 32) NOT IN (
			SELECT right(event ->> 'change', 32) FROM wedsync.outbox o WHERE event ->> 'change' IS NOT NULL AND event -> 'waiting' IS NOT NULL
				AND (event -> 'waiting' <> '[]' OR to_jsonb(o.*) ->> 'mark' IS NOT NULL))`)
	return err
}

// noteOverflow takes heldAt from the blocked rows that do not fit into a change. Otherwise its values would count as newer than theirs.
func (s *session) noteOverflow(ctx context.Context, c change) error {
	at := slices.IndexFunc(c.rows, func(r row) bool { return r.wait.blocked })
	if at < 0 {
		return nil
	}
	var included rowKeys
	for _, r := range c.rows {
		included.add(r)
	}
	left, err := query(ctx, s.table, pgx.RowTo[int64], `
		UPDATE wedsync.outbox SET event = event - 'heldAt' WHERE event -> 'waiting' IS NOT NULL AND seq <> ALL($2::bigint[])
			AND event ->> 'change' IS NOT NULL AND right(event ->> 'change', 32) = right($1::text, 32) RETURNING seq`, c.rows[at].Change, included.seqs)
	if len(left) > 0 {
		s.counted = time.Time{} // the next step may release them
	}
	return err
}

// describeToday describes the waiting removals from today's weddings, or returns "".
func (s *session) describeToday(ctx context.Context) (string, error) {
	type waitingWedding struct {
		Key       string
		CalledOff bool
	}
	all, err := query(ctx, s.table, pgx.RowToStructByPos[waitingWedding], `
		SELECT event ->> 'wedding', bool_or(event -> 'waiting' @> ANY (ARRAY[
			'[{"action": "cancel"}]', '[{"action": "postpone"}]', '[{"action": "remove", "kind": "wedding"}]']::jsonb[]))
		FROM wedsync.outbox WHERE `+listedSQL+` AND event ->> 'wedding' IS NOT NULL GROUP BY 1`)
	all = slices.DeleteFunc(all, func(w waitingWedding) bool {
		e := s.entryOf(w.Key)
		return e == nil || e.Cancelled || !e.Urgent(s.cfg.Now())
	})
	if len(all) == 0 {
		return "", err
	}
	what := "has removed suppliers or details from"
	if slices.ContainsFunc(all, func(w waitingWedding) bool { return w.CalledOff }) {
		what = "has cancelled, postponed or deleted"
		all = slices.DeleteFunc(all, func(w waitingWedding) bool { return !w.CalledOff })
	}
	return fmt.Sprintf(`your database %s %d of the weddings today or tomorrow, and nobody has been told; `+
		`restore the rows, or run "wedsync outbox approve" now`, what, len(all)), nil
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
func (r *Reader) Waiting(ctx context.Context, after int64, limit int) ([]mirror.OutboxWait, error) {
	scan := func(row pgx.CollectableRow) (wait mirror.OutboxWait, _ error) {
		var removals string
		err := row.Scan(&wait.ID, &wait.Seq, &wait.Since, &wait.Wedding, &removals)
		wait.Removals = decodeWait(removals).removals
		return wait, err
	}
	return queryForRequest(ctx, r, scan, `SELECT `+waitIDSQL+`, seq, created_at, coalesce(event ->> 'wedding', ''), event ->> 'waiting'
		FROM wedsync.outbox WHERE `+listedSQL+` AND seq > $1 ORDER BY seq LIMIT $2`, after, limit)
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
