package outbox

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/outbox/mirror"
)

// A receipt has one of these bytes for each row of its change.
const (
	tookEffect = '+'
	wasRefused = '-'
)

// change is a group of rows that take effect together.
type change struct {
	rows      []row
	oneOfMany bool   // its transaction changes other weddings too
	subject   string // set together with tables
	tables    string // the subject's committed rows, if the change has marks
	outdated  bool   // the tables also show transactions that the change leaves out
}

// pending returns the rows that are not set aside.
func (c change) pending() []row {
	return slices.DeleteFunc(slices.Clone(c.rows), func(r row) bool { return r.Error != "" })
}

// quiet reports whether the change belongs to a first load.
func (c change) quiet() bool {
	rows := c.pending()
	if len(rows) == 0 {
		rows = c.rows
	}
	return !slices.ContainsFunc(rows, row.notifies)
}

// waited returns how long the change's first transaction has been in the outbox.
func (c change) waited() time.Duration {
	rows := c.pending()
	for _, r := range slices.Backward(rows) {
		if r.transaction() == rows[0].transaction() {
			return time.Since(r.pendingSince())
		}
	}
	return 0
}

// interrupted returns the value of [mirror.Writes.Interrupted]. If rows have been added since that attempt, their values count as newer
// than anything in the log.
func (c change) interrupted() *uint64 {
	rows := slices.DeleteFunc(slices.Clone(c.rows), func(r row) bool { return r.refusal() != "" })
	if len(rows) == 0 || rows[0].Position == nil {
		return nil
	}
	return cmp.Or(rows[len(rows)-1].Position, new(uint64(math.MaxUint64)))
}

// writeChange carries out the change that ends with a row. It deletes the rows before the next change begins, so that no change is
// repeated after a later one.
func (s *session) writeChange(ctx context.Context, last row) error {
	for {
		c, err := s.readChange(ctx, last)
		if err != nil || len(c.pending()) == 0 {
			return err
		}
		c.oneOfMany = last.oneOfMany
		done, err := s.carryOut(ctx, c)
		if err != nil || !done || slices.ContainsFunc(c.rows, func(r row) bool { return r.ID == last.ID }) {
			return err
		}
	}
}

// readChange returns what is left of the change that ends with a row, and the waiting rows of its subject, which it may undo.
func (s *session) readChange(ctx context.Context, last row) (change, error) {
	if last.Change == nil {
		return change{rows: []row{last}}, nil
	}
	rows, err := s.table.change(ctx, *last.Change)
	if len(rows) > 0 && !slices.ContainsFunc(rows, row.isMark) {
		var waiting []row
		waiting, err = s.table.waitingWith(ctx, *last.Change)
		rows = orderBlocked(append(waiting, rows...))
	}
	if at := slices.IndexFunc(rows, row.isMark); err == nil && at >= 0 {
		c, err := s.readSubject(ctx, rows[at].Subject)
		if err != nil || len(c.pending()) > 0 { // otherwise the mark's key has been edited by hand
			return c, err
		}
	}
	return change{rows: rows}, err
}

// carryOut claims a change's rows, makes them take effect and deletes them. It reports false if the change has to wait.
func (s *session) carryOut(ctx context.Context, c change) (done bool, err error) {
	if waits, err := s.awaitsFarewell(ctx, c); waits || err != nil {
		return false, err
	}
	if strings.HasPrefix(c.subject, weddingPrefix) {
		if err := s.writeContacts(ctx); err != nil {
			return false, err
		}
	}
	if rows := c.pending(); len(rows) > 0 {
		if !c.quiet() {
			s.noteLag(rows)
		} else if err := s.followLoad(ctx); err != nil {
			return false, err
		}
		if err := s.claim(ctx, rows); err != nil {
			return false, err
		}
	}
	if err := s.noteOverflow(ctx, c); err != nil {
		return false, err
	}
	if c.tables != "" && c.subject == everySubject {
		s.unsettled, err = s.sweep(ctx, c)
	} else {
		s.unsettled, err = s.writeOnce(ctx, c)
	}
	if err != nil {
		return false, err
	}
	return true, s.settle(ctx)
}

// writeOnce is like write, but leaves out the rows that have taken effect according to a receipt.
func (s *session) writeOnce(ctx context.Context, c change) (done results, _ error) {
	rows := c.rows
	key := receiptKey(rows)
	receipt, err := s.cfg.Receipts.Get(ctx, key)
	if err != nil && !errors.Is(err, stream.ErrNotFound) {
		return done, err
	}
	var open []row
	for i, row := range rows {
		if i >= len(receipt.Data) || receipt.Data[i] != tookEffect {
			open = append(open, row)
		}
	}
	if c.outdated && len(open) > 0 { // the marks take the place of the tables, so none may be missing
		open = rows
	}
	c.rows = open
	g := &guard{session: s, kept: map[string]wait{}}
	refusals, err := s.write(ctx, c, g)
	if err != nil {
		return done, fmt.Errorf("carrying out a write: %w", err)
	}
	outcomes := slices.Repeat([]byte{tookEffect}, len(rows))
	for i, row := range rows {
		if reason := refusals[row.ID]; reason != nil {
			outcomes[i] = wasRefused
			done.setAside(row, reason, g.kept[row.ID])
		} else {
			done.published.add(row)
		}
	}
	s.published.Add(float64(len(open) - len(refusals)))
	_, _ = s.cfg.Receipts.Put(ctx, key, outcomes) // without it, a repeat counts as an interrupted attempt
	return done, nil
}

func receiptKey(rows []row) string {
	sum := sha256.New()
	for _, row := range rows {
		sum.Write([]byte(row.ID))
	}
	return "outbox." + hex.EncodeToString(sum.Sum(nil)[:16])
}

// write carries out the rows of one change, and returns the reasons for the invalid ones by ID. It drops the values of the rows that
// were inserted before their wedding was erased or deleted.
func (s *session) write(ctx context.Context, c change, g *guard) (refusals map[string]error, _ error) {
	erased, err := s.tombstones(ctx)
	if err != nil {
		return nil, err
	}
	refusals = map[string]error{}
	writes := mirror.Writes{Quiet: c.quiet(), OneOfMany: c.oneOfMany, Interrupted: c.interrupted(), Tombstones: erased}
	reading := &writes.Reading
	reading.Subject, reading.Tables, reading.Outdated, reading.At = c.subject, c.tables, c.outdated, time.Now()
	var sent []row
	var deleted time.Time
	for _, row := range c.rows {
		w, err := row.write()
		if err != nil && row.isMark() && c.tables != "" { // such a mark is too large, but the tables have its values
			w, err = checkOf(c.subject), nil
			reading.Outdated = false
		}
		if err == nil && len(sent) == 0 {
			writes.Wedding = string(w.Wedding)
			reading.Erased = lastErasure(erased, writes.Wedding, c.rows)
			if deleted, err = s.lastDeletion(ctx, writes.Wedding); err != nil {
				return nil, err
			}
		}
		if err == nil && string(w.Wedding) != writes.Wedding {
			err = errors.New("an earlier row of its change is about another wedding; leave out the change")
		}
		if err != nil {
			refusals[row.ID] = err
			continue
		}
		if reading.Erased.After(row.inserted) || deleted.After(row.inserted) {
			s.cfg.Logger.Info().Int64("row", row.Seq).Msg("dropping a row of the outbox, because its wedding has been erased or deleted since")
			if !row.isMark() || c.tables == "" {
				continue
			}
			reading.Deleted = !deleted.IsZero()
			w, row.wait = checkOf(c.subject), wait{} // the baseline must note the tables' values, or a later load would write them
		}
		if !reading.Erased.IsZero() { // a later write brings back only what it changes
			w.Unchanged = nil
		}
		given, refusal := w.forMirror(), row.refusal()
		given.Inserted = row.inserted
		if row.wait.blocked {
			given.Blocked, given.BlockedAt = true, w.BlockedAt
			refusal = ""
			writes.Quiet = writes.Quiet && row.Quiet
		}
		writes.List = append(writes.List, given)
		reading.AddRow(row.Mark, refusal)
		sent = append(sent, row)
	}
	if len(sent) == 0 {
		return refusals, nil
	}
	if sent[0].Change != nil { // nothing relates a row that was inserted by hand to the one that undoes it
		g.rows = sent
		writes.Guard = g
	}
	if err := s.countAhead(ctx, sent, writes); err != nil {
		return nil, err
	}
	if writes.Quiet {
		ctx = s.cfg.Weddings.WithOutboxWait(priority.NewContext(ctx, priority.Bulk), 0)
	} else {
		ctx = s.cfg.Weddings.WithOutboxWait(ctx, c.waited())
	}
	reasons, err := s.mirror(ctx, writes)
	for i, reason := range reasons {
		if reason != nil {
			refusals[sent[i].ID] = reason
		}
	}
	return refusals, err
}
