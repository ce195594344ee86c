package outbox

import (
	"context"
	"slices"
	"time"

	"github.com/wedsync/wedsync/edge/internal/lists"
)

const (
	// lookEvery is how often a busy reader looks for rows that should pass others. A shorter backlog keeps its order.
	lookEvery = time.Second
	// lookFactor is how many times as long as a look has taken the reader works before the next.
	lookFactor = 4
	// relookEvery is how often it looks while no row has a new number. A transaction may have committed late.
	relookEvery = 10 * time.Second
	// passFactor is how many times as long as the oldest rows the passing ones may occupy the reader.
	passFactor = 9
)

// lookahead is the state of the search for rows that should pass others.
type lookahead struct {
	next    time.Time // of the next look
	inVain  time.Time // when a look last found none
	newest  int64     // the highest number in the table at that time
	passing bool      // such rows are being carried out
}

// lookAhead carries out the rows that should pass the backlog, if it is time to look for them. It returns their keys.
func (s *session) lookAhead(ctx context.Context) (done set, _ error) {
	a, began := &s.ahead, time.Now()
	if s.cfg.ClassOf == nil || began.Before(a.next) {
		return done, nil
	}
	rows, err := s.passingRows(ctx)
	if err != nil && ctx.Err() == nil { // a table that is too large to search must still be emptied
		s.cfg.Logger.Warn().Err(err).Msg("cannot look for urgent rows in the outbox; continuing with the oldest")
	}
	period := max(lookEvery, lookFactor*time.Since(began))
	a.next, a.passing = time.Now().Add(period), true
	defer func() { a.passing = false }()
	done = set{}
	for len(rows) > 0 {
		n, err := s.handleFirst(ctx, rows)
		if err != nil {
			return done, err
		}
		for _, r := range rows[:n] {
			done.add(r.key())
		}
		rows = rows[n:]
		if time.Now().After(a.next) {
			a.next = time.Now().Add(period / passFactor)
			break
		}
	}
	return done, nil
}

// passingRows returns a batch of the rows that should pass others.
func (s *session) passingRows(ctx context.Context) ([]row, error) {
	a := &s.ahead
	newest, err := queryValue[int64](ctx, s.table, `SELECT coalesce(max(seq), 0) FROM wedsync.outbox`)
	if err != nil || newest == a.newest && time.Since(a.inVain) < relookEvery {
		return nil, err
	}
	backlog, err := s.backlog(ctx)
	first := passing(backlog)
	if len(first) == 0 {
		a.newest, a.inVain = newest, time.Now()
		return nil, err
	}
	rows, err := s.table.lastRows(ctx, first[:min(len(first), batchRows)])
	weddings := map[string]int{}
	for _, o := range backlog {
		if o.kind == aWedding {
			weddings[o.transaction()]++
		}
	}
	rows = arrange(rows)
	for i, r := range rows {
		rows[i].oneOfMany = weddings[r.transaction()] > 1
	}
	return rows, err
}

// lastRows returns the last row of each outline. It stops before one that is gone or does not fit in a batch.
func (t *table) lastRows(ctx context.Context, outlines []outline) (rows []row, _ error) {
	seqs := lists.Map(outlines, func(o outline) int64 { return o.seq })
	found, err := t.oldest(ctx, len(seqs), `seq = ANY($4::bigint[])`, seqs)
	for _, o := range outlines {
		at := slices.IndexFunc(found, func(r row) bool { return r.key() == o.key })
		if at < 0 {
			break
		}
		rows = append(rows, found[at])
	}
	return rows, err
}
