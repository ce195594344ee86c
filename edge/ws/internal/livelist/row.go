package livelist

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/internal/present"
)

// row is a wedding that at least one list has.
type row struct {
	key     string
	id      string                   // according to the index
	lists   map[*list]*wedding.Entry // with the entry that each list's query has returned
	unwatch func()
	failed  int // the number of reads that have failed
	content
}

// pending reports whether a list must wait for the row before it opens. It waits for one retry, but not for a wedding that
// stays unreadable.
func (r *row) pending() bool { return !r.loaded && r.failed < 2 }

// content is the result of reading a wedding.
type content struct {
	loaded bool
	// stored is derived from the stored wedding, which the index can be ahead of. It is nil if there is none.
	stored               *wedding.Entry
	forPlanner, forOwner json.RawMessage

	withdrawn    []facts.Owner // the suppliers whose bookings are cancelled
	forWithdrawn json.RawMessage
}

func (r *row) read(ctx context.Context, source Source) (content, error) {
	w, err := source.Get(ctx, r.id)
	merged := err == nil && w.Key() != r.key
	if merged || errors.Is(err, facts.ErrNotFound) {
		return content{loaded: true}, nil
	}
	if err != nil {
		return content{}, err
	}
	listed := present.ListedOf(w)
	c := content{loaded: true, stored: w.Entry()}
	c.forPlanner, err = event.Encode(listed)
	c.forOwner = c.forPlanner
	if err == nil && listed.ForOwner() != listed {
		c.forOwner, err = event.Encode(listed.ForOwner())
	}
	for _, p := range w.Participants.Active() {
		if w.Snapshot().Withdrawn(p.Owner) {
			c.withdrawn = append(c.withdrawn, p.Owner)
		}
	}
	if err == nil && len(c.withdrawn) > 0 {
		listed.BookingCancelled = true
		c.forWithdrawn, err = event.Encode(listed.ForOwner())
	}
	return c, err
}

func (c content) equal(other content) bool {
	sameRows := bytes.Equal(c.forPlanner, other.forPlanner) && slices.EqualFunc(c.withdrawn, other.withdrawn, maps.Equal)
	return c.loaded == other.loaded && sameRows && sameLists(c.stored, other.stored)
}

// itemFor returns the row as a list shows it, or nil if the list must not show it.
func (c content) itemFor(q Query) json.RawMessage {
	if !q.matches(c.stored) {
		return nil
	}
	if len(q.Owner) == 0 || (&wedding.Wedding{Agency: c.stored.Agency}).PlannedBy(q.Owner) {
		return c.forPlanner
	}
	if slices.ContainsFunc(c.withdrawn, func(supplier facts.Owner) bool { return supplier.Includes(q.Owner) }) {
		return c.forWithdrawn
	}
	return c.forOwner
}
