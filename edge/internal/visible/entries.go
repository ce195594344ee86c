package visible

import (
	"context"

	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
)

// RowReaders is the number of rows of one list that may wait for the log at a time.
const RowReaders = 50

// Entries returns the index entries that match a query and that the caller may see. If private is set, a private
// record replaces a wedding that the caller cannot see.
func Entries(ctx context.Context, ws *weddings.Client, q wedding.Query, private bool) ([]*wedding.Entry, error) {
	c := op.CallerOf(ctx).Caller
	q.Owner, q.AllPrivate = c.Principal(), private && !c.Bound()
	wanted := q.Match
	q.Match = func(e *wedding.Entry) bool {
		listed := private || e.Private == ""
		return listed && (wanted == nil || wanted(e)) && (c.Bound() || SeesWedding(c, e))
	}
	var found []*wedding.Entry
	for listed := map[string]bool{}; ; { // Match runs under the index's lock, so it cannot look up other entries
		some, err := Weddings(ctx, ws).Find(ctx, q)
		if err != nil {
			return nil, err
		}
		for _, e := range some {
			if id := facts.PublicID(e.ID); e.Private == "" || !listed[id] && !SeesWedding(c, ws.Lookup(id)) {
				found, listed[id] = append(found, e), true
			}
		}
		if q.Limit == 0 || len(some) < q.Limit || len(found) >= q.Limit {
			return found, nil
		}
		q.After = some[len(some)-1]
	}
}

// IncidentViewer describes which weddings a caller may see.
func IncidentViewer(c *access.Caller) incidents.Viewer {
	return incidents.Viewer{Owner: c.Principal(), Sees: func(e *wedding.Entry) bool { return SeesWedding(c, e) }}
}
