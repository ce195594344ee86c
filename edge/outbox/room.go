package outbox

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/wedsync/wedsync/edge/problem"
)

const (
	// noRoomPrefix begins the error of a write that is set aside until the log has room.
	noRoomPrefix = problem.LogFull + ": "
	// lacksRoomSQL is the condition for such a row.
	lacksRoomSQL = `(error IS NOT NULL AND starts_with(error, '` + noRoomPrefix + `'))`
)

// refusal returns why a row is set aside, or "" if it is pending or only lacks room.
func (r row) refusal() string {
	if strings.HasPrefix(r.Error, noRoomPrefix) {
		return ""
	}
	return r.Error
}

// resumeIfRoom makes the writes that lacked room pending again, unless the log is still full. A subject's function calls become
// one change, as its marks do, so that no value takes effect after it has been replaced.
func (s *session) resumeIfRoom(ctx context.Context) error {
	lacking, err := queryValue[bool](ctx, s.table, `SELECT EXISTS (SELECT FROM wedsync.outbox WHERE `+lacksRoomSQL+`)`)
	if !lacking || s.cfg.HasRoom == nil || !s.cfg.HasRoom(ctx) {
		return err
	}
	_, err = query(ctx, s.table, pgx.RowTo[int64], `
		UPDATE wedsync.outbox o SET error = NULL, event = CASE WHEN r.change IS NULL OR to_jsonb(o.*) ->> 'mark' IS NOT NULL THEN event
			ELSE event || jsonb_build_object('change', r.change) END
		FROM (
			SELECT seq, first_value(event ->> 'change') OVER (PARTITION BY right(event ->> 'change', 32) ORDER BY seq DESC) AS change
			FROM wedsync.outbox WHERE `+lacksRoomSQL+`
		) r WHERE o.seq = r.seq`)
	return err
}
