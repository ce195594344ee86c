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
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/outbox/mirror"
)

// successorPrefix and a key are the reason of the rows that are blocked because the wedding with that key has only got a new one. They are
// retried like all marks.
const successorPrefix = "it waits with the removal of the wedding that it replaces, which has the same couple and start: "

// predecessor returns the former key of the row's wedding, if the row is blocked for that reason.
func (r row) predecessor() (key string, ok bool) { return strings.CutPrefix(r.Error, successorPrefix) }

// mirror carries out some writes, unless they must wait for the removal of the wedding that they replace.
func (s *session) mirror(ctx context.Context, writes mirror.Writes) (refusals []error, _ error) {
	former, err := s.findPredecessor(ctx, writes)
	if err != nil {
		return nil, err
	}
	if former == "" {
		return s.cfg.Mirror(ctx, writes)
	}
	for i := range writes.List {
		writes.Guard.Block(i)
		refusals = append(refusals, errors.New(successorPrefix+former))
	}
	return refusals, nil
}

// findPredecessor returns the key of a wedding whose removal waits, if some writes create one with its couple and start. Otherwise it
// returns "".
func (s *session) findPredecessor(ctx context.Context, writes mirror.Writes) (string, error) {
	var couple, start string
	for _, w := range writes.List {
		if w.Operation == "set_wedding" { // a field that is missing or no text keeps the earlier value
			_ = json.Unmarshal(w.Fields[facts.Couple], &couple)
			_ = json.Unmarshal(w.Fields[facts.Start], &start)
		}
	}
	if couple == "" || writes.Reading.Tables == "" || s.entryOf(writes.Wedding) != nil {
		return "", nil
	}
	const deletionsSQL = `SELECT event ->> 'wedding' FROM wedsync.outbox WHERE ` + waitsSQL + `
		AND event -> 'waiting' @> '[{"action": "remove", "kind": "wedding"}]'`
	if found, err := query(ctx, s.table, pgx.RowTo[string], deletionsSQL+` LIMIT 1`); len(found) == 0 {
		return "", err
	}
	twins, err := s.cfg.Weddings.Find(ctx, wedding.Query{Match: func(e *wedding.Entry) bool { return e.Couple == couple && sameStart(e.Start, start) }})
	if len(twins) == 0 {
		return "", err
	}
	var keys []string
	for _, e := range twins {
		for _, id := range slices.Concat([]string{e.ID}, e.Aliases) {
			keys = append(keys, id, event.ParseWeddingName(id).ID)
		}
	}
	found, err := query(ctx, s.table, pgx.RowTo[string], deletionsSQL+` AND event ->> 'wedding' = ANY($1::text[]) LIMIT 1`, keys)
	return cmp.Or(found...), err
}

// sameStart compares wedsync's start with the product's, which is a local time if it has no offset.
func sameStart(current, given string) bool {
	a, _ := event.ReadMoment(current) // it is valid or empty
	if b, err := event.ReadMoment(given); err == nil {
		return a.Equal(b.Time)
	}
	return current == given || given != "" && strings.HasPrefix(current, given)
}
