package outbox

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/backoff"
)

const (
	// An idle reader waits for a tenth of the time since its last row, within these limits. LISTEN does not work through a pooler.
	shortestPoll = 50 * time.Millisecond
	longestPoll  = time.Second

	maxPause      = 5 * time.Second // between failed attempts
	pollsPerCount = 20              // the invalid rows are counted once for so many polls
	progressEvery = 5 * time.Second // of a first load
)

// pollAfter returns the pause of a reader that has been idle for a time.
func pollAfter(idle time.Duration) time.Duration { return min(max(idle/10, shortestPoll), longestPoll) }

// session is one call of [Reader.Run].
type session struct {
	*Reader
	table     *table
	unsettled results             // kept while the database is unavailable, so that these rows need no search
	purges    []purge             // postponed, oldest first
	farewells map[string]farewell // by the key of the change that waits
	retries   retries
	tally     tally
	ahead     lookahead
	idle      bool      // the last step found no row
	worked    time.Time // when a step last found one
	counted   time.Time // the invalid rows
	reported  time.Time // the progress of a first load
}

// Run publishes the outbox until ctx is done, and then returns nil. It retries after every error.
func (r *Reader) Run(ctx context.Context) error {
	s := &session{Reader: r, table: &table{config: r.cfg.Database}, farewells: map[string]farewell{}, worked: time.Now()}
	s.ahead.next = time.Now().Add(lookEvery)
	defer s.table.close(ctx)
	r.update(func(s *state) { s.oldest = time.Now() })
	defer r.update(func(s *state) { *s = state{} })
	r.cfg.Logger.Info().Str("host", r.cfg.Database.Host).Str("database", r.cfg.Database.Database).Msg("reading the outbox")
	failures := backoff.Backoff{First: shortestPoll, Max: maxPause}
	for pause := time.Duration(0); backoff.Sleep(ctx, pause); {
		err := s.step(ctx)
		if err == nil {
			failures.Reset()
		}
		if _, overloaded := errors.AsType[*event.OverloadError](err); overloaded { // nothing is wrong, and urgent rows may still be accepted
			r.update(func(s *state) { s.err = nil })
			pause = lookEvery
			continue
		}
		if err != nil && ctx.Err() == nil && fmt.Sprint(r.current().err) != err.Error() {
			r.cfg.Logger.Error().Err(err).Msg("cannot publish the outbox; retrying")
		}
		r.update(func(s *state) { s.err = err })
		switch {
		case err != nil:
			s.purges = nil // the table may have been replaced, so the next step finds them again
			pause = failures.Next()
		case s.idle:
			pause = pollAfter(time.Since(s.worked))
		default:
			pause, s.worked = 0, time.Now()
		}
	}
	_ = s.settle(ctx) // otherwise, the next reader finds out that these rows are done
	return nil
}

// step handles one batch.
func (s *session) step(ctx context.Context) error {
	if err := s.settle(ctx); err != nil {
		return err
	}
	if time.Since(s.counted) >= pollsPerCount*pollAfter(time.Since(s.worked)) {
		if err := s.checkInvalid(ctx); err != nil {
			return err
		}
	}
	if err := s.retryOne(ctx); err != nil {
		return err
	}
	rows, err := s.next(ctx)
	if err != nil {
		return err
	}
	if s.idle = len(rows)+len(s.purges)+len(s.retries.due) == 0; s.idle {
		s.update(func(s *state) { s.oldest = time.Now() })
		s.noteProgress(0)
	}
	postponed := len(s.purges)
	err = s.handleBatch(ctx, rows)
	foundMore := len(s.purges) > postponed // an urgent row may be right behind them
	if err != nil || foundMore || len(s.purges) == 0 {
		return err
	}
	return s.finishPurge(ctx, 0) // one after each batch, so that a busy table is purged too
}

// handleBatch handles rows in order, and between them those that should pass.
func (s *session) handleBatch(ctx context.Context, rows []row) error {
	for len(rows) > 0 {
		passed, err := s.lookAhead(ctx)
		rows = slices.DeleteFunc(rows, func(r row) bool { return passed[r.key()] })
		if err != nil || len(rows) == 0 {
			return err
		}
		n, err := s.handleFirst(ctx, rows)
		if err != nil {
			return err
		}
		rows = rows[n:]
	}
	return nil
}

// handleFirst handles the leading events, or else the first change, and returns how many rows those are.
func (s *session) handleFirst(ctx context.Context, rows []row) (int, error) {
	if events := leadingEvents(rows); len(events) > 0 {
		return len(events), s.publishEvents(ctx, events)
	}
	return 1, s.writeOrPostpone(ctx, rows[0])
}

// checkInvalid counts the rows that are set aside, and arranges for those that may take effect now.
func (s *session) checkInvalid(ctx context.Context) error {
	invalid, waiting, err := s.table.countInvalid(ctx)
	if err != nil {
		return err
	}
	if waiting > 0 && s.cfg.AutoApprove {
		if err := s.table.approveAll(ctx); err != nil {
			return err
		}
	}
	if invalid > 0 {
		if err := s.resumeIfRoom(ctx); err != nil {
			return err
		}
	}
	if invalid > waiting {
		if err := s.table.releaseBlocked(ctx); err != nil {
			return err
		}
	}
	today := ""
	if waiting > 0 {
		if today, err = s.describeToday(ctx); err != nil {
			return err
		}
	}
	s.counted = time.Now()
	s.update(func(s *state) { s.invalid, s.waiting, s.today = invalid, waiting, today })
	return s.planRetries(ctx, invalid)
}

func (s *session) writeOrPostpone(ctx context.Context, last row) error {
	if postponed, err := s.postponePurge(ctx, last); postponed || err != nil {
		return err
	}
	if err := s.finishPurgesBefore(ctx, last); err != nil {
		return err
	}
	return s.writeChange(ctx, last)
}

func (s *session) next(ctx context.Context) ([]row, error) {
	if s.idle {
		if found, err := s.table.hasPending(ctx); !found {
			return nil, err
		}
		s.ahead.next = time.Now().Add(lookEvery)
	}
	rows, err := s.table.pending(ctx, s.postponedChanges())
	return arrange(rows), err
}

func (s *session) publishEvents(ctx context.Context, rows []row) (err error) {
	if err := s.finishPurgesBefore(ctx, rows...); err != nil {
		return err
	}
	s.noteLag(rows)
	if err := s.claim(ctx, rows); err != nil {
		return err
	}
	if s.unsettled, err = s.publish(ctx, rows); err != nil {
		return err
	}
	return s.settle(ctx)
}

func (s *session) noteLag(rows []row) {
	if s.ahead.passing { // older rows are pending
		return
	}
	first := slices.MinFunc(rows, func(a, b row) int { return a.pendingSince().Compare(b.pendingSince()) })
	s.update(func(s *state) { s.oldest = first.pendingSince() })
}

// claim stores the log's position in some rows.
func (s *session) claim(ctx context.Context, rows []row) error {
	var keys rowKeys
	for _, row := range rows {
		keys.add(row)
	}
	_, position, err := s.cfg.Log.Bounds(ctx)
	if err != nil {
		return err
	}
	return s.table.claim(ctx, keys, position)
}

// settle deletes the finished rows, or sets them aside.
func (s *session) settle(ctx context.Context) error {
	if err := s.table.settle(ctx, s.unsettled); err != nil {
		return err
	}
	for _, seq := range s.unsettled.invalid.seqs {
		s.cfg.Logger.Warn().Int64("row", seq).Msg("setting an invalid row of the outbox aside; its error column has the reason")
	}
	s.unsettled = results{}
	return nil
}

// followLoad reports how much of a first load is left. The age of its rows is no lag, because nobody waits for them.
func (s *session) followLoad(ctx context.Context) error {
	s.update(func(s *state) { s.oldest = time.Now() })
	if s.current().loading > 0 && time.Since(s.reported) < progressEvery {
		return nil
	}
	left, err := s.table.countLoading(ctx)
	if err == nil {
		s.noteProgress(left)
	}
	return err
}

func (s *session) noteProgress(left int64) {
	switch {
	case left > 0:
		s.cfg.Logger.Info().Int64("left", left).Msg("loading the rows of a first load")
	case s.current().loading > 0:
		s.cfg.Logger.Info().Msg("the first load is complete")
	}
	s.reported = time.Now()
	s.update(func(s *state) { s.loading = left })
}
