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

// resumeIfRoom makes the writes that lacked room pending again, unless the log is still full.
func (s *session) resumeIfRoom(ctx context.Context) error {
	if s.cfg.HasRoom == nil || !s.cfg.HasRoom(ctx) {
		return nil
	}
	_, err := query(ctx, s.table, pgx.RowTo[int64], `UPDATE wedsync.outbox SET error = NULL WHERE `+lacksRoomSQL)
	return err
}
