package outbox

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/wedsync/wedsync/edge/problem"
)

// A subject is a wedding or a contact, by its key in the product's tables: "wedding 7" or "contact 42".
const (
	weddingPrefix = "wedding "
	contactPrefix = "contact "
	everySubject  = ""
)

// checkOf returns the write of a mark that has no values.
func checkOf(subject string) write {
	if key, ok := strings.CutPrefix(subject, weddingPrefix); ok {
		return write{Operation: "check", Wedding: id(key)}
	}
	return write{Operation: "check", ID: id(strings.TrimPrefix(subject, contactPrefix))}
}

// readSubject returns all rows of a subject as one change. If an ordinary change follows a quiet one, it returns only the quiet one,
// so that people hear of the former alone.
func (s *session) readSubject(ctx context.Context, subject string) (change, error) {
	rows, err := s.table.subject(ctx, subject)
	if err != nil || len(rows) == 0 {
		return change{}, err
	}
	c := change{subject: subject, tables: rows[0].Tables}
	c.rows = orderBlocked(rows)
	if pending := c.pending(); len(pending) > 0 && pending[0].Quiet && pending[0].Waiting == "" && !c.quiet() {
		first := *pending[0].Change
		c.rows = slices.DeleteFunc(pending, func(r row) bool { return *r.Change != first })
		c.outdated = true
	}
	return c, nil
}

// writeContacts carries out the pending changes of mirrored contacts. A wedding's rows may show the transactions that have made them,
// and its messages must go to the new addresses.
func (s *session) writeContacts(ctx context.Context) error {
	rows, err := s.table.oldest(ctx, batchRows, `event ->> 'operation' = 'set_contact' AND mark IS NOT NULL
		AND event ->> 'wedding' IS NULL AND event ->> 'change' <> ALL($4::text[])`, s.postponedChanges())
	if err != nil {
		return err
	}
	for _, r := range rows {
		if err := s.writeChange(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

// sweep carries out the marks that stand for all subjects. While a trigger has a mistake, it sets one of them aside instead.
func (s *session) sweep(ctx context.Context, c change) (done results, _ error) {
	var tables []struct{ Fault string }
	if err := json.Unmarshal([]byte(c.tables), &tables); err != nil {
		return done, err
	}
	var fault error
	for _, t := range tables {
		if t.Fault != "" {
			fault = errors.Join(fault, errors.New(t.Fault))
		}
	}
	missed := slices.IndexFunc(c.rows, func(r row) bool { return r.Mark == "change" }) // -1 if there are only first loads
	kept := c.rows[max(missed, 0)]
	for _, r := range c.rows {
		if fault != nil && r.ID == kept.ID {
			done.setAside(r, fault, wait{})
		} else {
			done.published.add(r)
		}
	}
	if fault != nil {
		return done, nil
	}
	if err := s.markAll(ctx, missed >= 0, kept.Quiet); err != nil {
		return results{}, err
	}
	return done, nil
}

// markAll inserts marks. A first load needs them only for the subjects that have no rows. If changes were missed, every subject needs one.
func (s *session) markAll(ctx context.Context, missed, quiet bool) error {
	known, err := s.cfg.Subjects(ctx)
	if err != nil {
		return err
	}
	listed, err := s.table.subjects(ctx)
	if err != nil {
		return err
	}
	if !missed {
		return s.table.mark(ctx, without(known, listed), true)
	}
	if err := s.table.mark(ctx, without(listed, known), true); err != nil { // they may be older than the triggers
		return err
	}
	return s.table.mark(ctx, known, quiet)
}

// without returns the subjects that a sorted list lacks.
func without(subjects, sorted []string) []string {
	return slices.DeleteFunc(slices.Clone(subjects), func(subject string) bool {
		_, found := slices.BinarySearch(sorted, subject)
		return found
	})
}

// subjects returns the subjects that have rows in the product's tables, sorted.
func (t *table) subjects(ctx context.Context) ([]string, error) {
	all, err := query(ctx, t, pgx.RowTo[string], `SELECT DISTINCT wedsync.node_subjects()`)
	slices.Sort(all)
	return all, err
}

// read returns the committed rows of a subject as JSON.
func (t *table) read(ctx context.Context, subject string) (string, error) {
	return queryValue[string](ctx, t, `SELECT wedsync.node_read($1)::text`, subject)
}

func (t *table) mark(ctx context.Context, subjects []string, quiet bool) error {
	for part := range slices.Chunk(subjects, maxChangeRows) {
		if _, err := query(ctx, t, pgx.RowTo[string], `SELECT wedsync.node_mark($1::text[], $2)::text`, part, quiet); err != nil {
			return err
		}
	}
	return nil
}

// Inspect opens a connection of its own, and calls f with the subjects that have rows and a function that reads a subject's rows. It
// works on any node that has the database's address.
func (r *Reader) Inspect(ctx context.Context, f func(subjects []string, read func(context.Context, string) (string, error)) error) error {
	t := &table{config: r.cfg.Database}
	defer t.close(ctx)
	subjects, err := t.subjects(ctx)
	if err != nil {
		r.cfg.Logger.Error().Err(err).Msg("cannot read the mirrored tables")
		return problem.New(problem.Conflict,
			`the node cannot read the mirrored tables, and its log says why; check the database, and run the SQL from "wedsync outbox init" again`)
	}
	return f(subjects, t.inspect)
}

// inspect returns the committed rows of a subject as JSON. To the description of the tables, it adds a fault for each disabled trigger.
func (t *table) inspect(ctx context.Context, subject string) (string, error) {
	if subject != everySubject {
		return t.read(ctx, subject)
	}
	return queryValue[string](ctx, t, `
		SELECT (wedsync.node_read('') || coalesce(jsonb_agg(jsonb_build_object('fault',
			format('%s: its trigger is disabled; enable it, and run SELECT wedsync.first_load()', tgrelid::regclass))), '[]'))::text
		FROM pg_trigger WHERE tgfoid = 'wedsync.mirror'::regproc AND tgenabled = 'D'`)
}
