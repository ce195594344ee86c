package outbox

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// retryEvery is how often a subject with an invalid row is tried although its circumstances seem unchanged.
const retryEvery = time.Hour

// Rows can return without a mark, so the subjects with waiting removals are read again after a pause that grows with their number.
const (
	recheckPause      = 10 * time.Second
	recheckPerSubject = time.Second / 2
)

// retries tracks the subjects whose marks are set aside. A change of the product's rows brings a new mark, but the remedy may also lie
// in wedsync or in a trigger. Each failed attempt is audited, so a subject is tried only when its circumstances have changed.
type retries struct {
	tried  map[string]circumstances // by subject
	listed time.Time                // when the subjects were read
	due    []string

	waiting   []string // the subjects with removals that wait
	rechecked time.Time
}

// circumstances are what decides whether a row is valid, besides the product's rows.
type circumstances struct {
	triggers      string
	configuration <-chan struct{}
	wedding       string
	period        int64
}

// planRetries finds the subjects that are due, given the number of rows that are set aside.
func (s *session) planRetries(ctx context.Context, invalid int64) error {
	if invalid == 0 || len(s.retries.due) > 0 {
		return nil
	}
	if err := s.listRetries(ctx); err != nil || len(s.retries.tried) == 0 {
		return err
	}
	triggers, err := s.table.read(ctx, everySubject)
	if err != nil {
		return err
	}
	s.retries.expireWaiting()
	for subject, last := range s.retries.tried {
		now := circumstances{triggers: triggers, configuration: s.cfg.Reconfigured(), period: time.Now().Truncate(retryEvery).Unix()}
		if e := s.cfg.Weddings.Lookup(string(checkOf(subject).Wedding)); e != nil {
			now.wedding = fmt.Sprintln(e.Start, e.Cancelled, e.Agency, e.Owners)
		}
		if now != last {
			s.retries.tried[subject] = now
			s.retries.due = append(s.retries.due, subject)
		}
	}
	return nil
}

// expireWaiting makes the subjects with waiting removals due, if their pause is over.
func (r *retries) expireWaiting() {
	if time.Since(r.rechecked) < recheckPause+time.Duration(len(r.waiting))*recheckPerSubject {
		return
	}
	r.rechecked = time.Now()
	for _, subject := range r.waiting {
		r.tried[subject] = circumstances{}
	}
}

// listRetries reads the subjects again, unless the reader has been idle since.
func (s *session) listRetries(ctx context.Context) error {
	if s.retries.listed.After(s.worked) {
		return nil
	}
	type subject struct {
		Name  string
		Waits bool
	}
	subjects, err := query(ctx, s.table, pgx.RowToStructByPos[subject], `SELECT `+subjectSQL+`, bool_or(`+waitsSQL+`)
		FROM wedsync.outbox o WHERE error IS NOT NULL AND to_jsonb(o.*) ->> 'mark' IS NOT NULL GROUP BY 1`)
	if err != nil {
		return err
	}
	next := retries{tried: map[string]circumstances{}, listed: time.Now(), rechecked: s.retries.rechecked}
	for _, subject := range subjects {
		next.tried[subject.Name] = s.retries.tried[subject.Name]
		if subject.Waits {
			next.waiting = append(next.waiting, subject.Name)
		}
	}
	s.retries = next
	return nil
}

// retryOne reconciles one subject that is due, so that retries do not delay pending rows for long.
func (s *session) retryOne(ctx context.Context) error {
	if len(s.retries.due) == 0 {
		return nil
	}
	subject := s.retries.due[0]
	s.retries.due = s.retries.due[1:]
	c, err := s.readSubject(ctx, subject)
	if err == nil && len(c.rows) > 0 && len(c.pending()) == 0 {
		_, err = s.carryOut(ctx, c)
	}
	if err != nil || len(c.pending()) > 0 { // pending rows keep their turn
		s.retries.tried[subject] = circumstances{}
	}
	return err
}
