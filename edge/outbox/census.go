package outbox

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/edge/outbox/mirror"
)

// admittedKey is the receipt that has tally.admitted, for the next reader.
const admittedKey = "outbox.admitted"

// admit reports whether the reported removals of a change may take effect, because none is one of many.
func (s *session) admit(ctx context.Context, rows []row, removals []mirror.OutboxRemoval) (bool, error) {
	if slices.ContainsFunc(rows, s.isUncounted) {
		if err := s.takeCensus(ctx); err != nil {
			return false, err
		}
	}
	var own []sighting
	for _, r := range rows {
		for _, seen := range s.tally.pending[*r.Change] {
			applies := slices.ContainsFunc(removals, func(r mirror.OutboxRemoval) bool { return categoryOf(r) == seen.Category })
			if applies && r.isFresh() && !slices.Contains(own, seen) {
				own = append(own, seen)
			}
		}
	}
	if slices.ContainsFunc(own, s.tally.isOneOfMany) {
		return false, nil
	}
	for _, seen := range own {
		s.tally.admit(seen)
	}
	data, _ := json.Marshal(s.tally.admitted)         // it has only strings and numbers
	_, _ = s.cfg.Receipts.Put(ctx, admittedKey, data) // without it, the next reader only counts fewer
	return true, nil
}

// isFresh reports whether a row is a trigger's or a function's write that has not been reviewed yet.
func (r row) isFresh() bool {
	return r.Change != nil && r.Error == "" && r.Waiting == "" && r.Mark != "load"
}

func (s *session) isUncounted(r row) bool {
	if !r.isFresh() {
		return false
	}
	_, counted := s.tally.pending[*r.Change]
	return !counted
}

// countAhead counts a transaction's removals before the first of its rows is deleted, even if that row's removal has been undone.
func (s *session) countAhead(ctx context.Context, rows []row, writes mirror.Writes) error {
	if e := s.entryOf(writes.Wedding); s.cfg.AutoApprove || e != nil && isPast(e, s.cfg.Now()) {
		return nil
	}
	isRare := func(r mirror.OutboxRemoval) bool { return r.Action != "clear" } // most inserts have an empty field
	for i, r := range rows {
		if s.isUncounted(r) && slices.ContainsFunc(writes.List[i].Removals(), isRare) {
			return s.takeCensus(ctx)
		}
	}
	return nil
}

// entryOf returns the wedding with a key of the product, or nil.
func (s *session) entryOf(key string) *wedding.Entry {
	return cmp.Or(s.cfg.Weddings.Lookup(event.WeddingName{Kind: event.WeddingID, ID: key}.String()), s.cfg.Weddings.Lookup(key))
}

// takeCensus replaces the tally. It reads the whole outbox, so that the first of many removals waits too.
func (s *session) takeCensus(ctx context.Context) error {
	if err := s.recallAdmitted(ctx); err != nil {
		return err
	}
	upcoming, isUpcoming, err := s.upcomingSubjects(ctx)
	if err != nil {
		return err
	}
	next := tally{pending: map[string][]sighting{}, admitted: s.tally.admitted, upcoming: upcoming}
	changes := map[string]*netRemovals{}
	err = s.table.scanWrites(ctx, func(r scannedRow) {
		switch change := *r.Change; {
		case r.Error != "":
			ofMany := slices.DeleteFunc(decodeWait(r.Waiting).removals, func(r mirror.OutboxRemoval) bool { return r.Reason != reasonMany })
			next.waiting = append(next.waiting, s.sightings(r.row, netRemovals{removals: ofMany})...)
		case !r.isFresh():
		case !isUpcoming(r.Subject):
			next.pending[change] = nil
		default:
			if changes[change] == nil {
				changes[change] = &netRemovals{}
			}
			changes[change].add(r)
			next.pending[change] = s.sightings(r.row, *changes[change])
		}
	})
	if err != nil {
		return err
	}
	next.inherit(&s.tally)
	s.tally = next
	return nil
}

// recallAdmitted reads what the previous reader has admitted, before the first census.
func (s *session) recallAdmitted(ctx context.Context) error {
	if s.tally.pending != nil {
		return nil
	}
	stored, err := s.cfg.Receipts.Get(ctx, admittedKey)
	if err != nil && !errors.Is(err, stream.ErrNotFound) {
		return err
	}
	_ = json.Unmarshal(stored.Data, &s.tally.admitted) // a missing receipt has none
	return nil
}

// upcomingSubjects returns the number of upcoming weddings, and a test for them and their suppliers' contacts.
func (s *session) upcomingSubjects(ctx context.Context) (weddings int, includes func(subject string) bool, _ error) {
	now := s.cfg.Now()
	entries, err := s.cfg.Weddings.Find(ctx, wedding.Query{Match: func(e *wedding.Entry) bool { return !isPast(e, now) }})
	booked := set{}
	for _, e := range entries {
		booked.add(e.Owners...)
	}
	return len(entries), func(subject string) bool {
		if supplier, ok := strings.CutPrefix(subject, contactPrefix); ok {
			return booked[ownerOf(supplier)]
		}
		e := s.entryOf(strings.TrimPrefix(subject, weddingPrefix))
		return e != nil && !isPast(e, now)
	}, err
}

// netRemovals is what the rows of a change remove together. A row that is deleted and inserted again is no removal.
type netRemovals struct {
	removals                    []mirror.OutboxRemoval
	deletedItems, insertedItems int
}

func (n *netRemovals) add(r scannedRow) {
	w, _ := r.write() // an invalid row removes nothing
	n.removals = append(slices.DeleteFunc(n.removals, w.forMirror().Overrides), w.forMirror().Removals()...)
	switch {
	case w.Operation == "remove_item":
		n.deletedItems++
	case w.Operation == "set_item" && r.Whole:
		n.insertedItems++
	}
}

// sightings returns one sighting for each category of the removals in a row's change.
func (s *session) sightings(r row, net netRemovals) (all []sighting) {
	seen := sighting{Subject: (*r.Change)[strings.LastIndexByte(*r.Change, ' ')+1:], Transaction: r.transaction(), At: r.Created}
	if key, ok := strings.CutPrefix(r.Subject, weddingPrefix); ok && len(net.removals) > 0 {
		e := s.entryOf(key)
		seen.Unstaffed = e != nil && len(e.Owners) == 0
	}
	for _, removal := range net.removals {
		seen.Category = categoryOf(removal)
		seen.saved = removal.Kind == "item" && removal.Field == "" && net.insertedItems > 0
		seen.replaced = seen.saved && r.isMark() && net.insertedItems >= net.deletedItems // a function's whole row may be an update
		if !slices.Contains(all, seen) {
			all = append(all, seen)
		}
	}
	return all
}

// scannedRow is a row without its unchanged fields.
type scannedRow struct {
	row
	Whole bool // it has none, as after an insert
}

// scanWrites visits the writes in the order of their inserts. It reads them in pages, so that no backlog exceeds a statement's time limit.
func (t *table) scanWrites(ctx context.Context, visit func(scannedRow)) error {
	for after := int64(0); ; {
		page, err := query(ctx, t, pgx.RowToStructByNameLax[scannedRow], `
			SELECT seq, (extract(epoch FROM created_at) * 1e6)::bigint AS created, event ->> 'change' AS change, `+subjectSQL+` AS subject,
				CASE WHEN error IS NULL THEN left((event - 'unchanged')::text, $3) ELSE '' END AS event, coalesce(error, '') AS error,
				coalesce(to_jsonb(page.*) ->> 'mark', '') AS mark, coalesce(event ->> 'waiting', '') AS waiting, event ->> 'unchanged' IS NULL AS whole
			FROM (SELECT * FROM wedsync.outbox WHERE seq > $1 AND event ->> 'change' IS NOT NULL ORDER BY seq LIMIT $2) page
			ORDER BY seq`, after, maxChangeRows, maxRowBytes)
		for _, r := range page {
			visit(r)
			after = r.Seq
		}
		if err != nil || len(page) < maxChangeRows {
			return err
		}
	}
}
