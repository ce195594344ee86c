package visible

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/monitoring/incidents"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/weddingid"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

// MayReadWeddings reports whether a caller has one of the scopes that read weddings.
func MayReadWeddings(c *access.Caller) bool {
	return c.Has(access.WeddingsRead) || c.Has(access.ChannelsRead)
}

// idsOf returns a wedding's ID, followed by its aliases.
func idsOf(e *wedding.Entry) []string { return append([]string{facts.PublicID(e.ID)}, e.Aliases...) }

// ViewerOf reports whether a caller may see a wedding, and as which owner. The owner is nil for the product and the wedding's agency.
func ViewerOf(c *access.Caller, e *wedding.Entry) (viewer facts.Owner, ok bool) {
	if c.Agency() != "" {
		return nil, e.Agency == c.Agency()
	}
	if !c.SomeChannels() {
		viewer = c.Principal()
		return viewer, e.Admits(viewer)
	}
	if c.CoversName(event.WeddingName{}) && e.Private == "" {
		return nil, true
	}
	names := e.Names()
	if at := slices.IndexFunc(names, func(n event.WeddingName) bool { return reachesCouple(c, e, n) }); at >= 0 && e.Private == "" {
		return facts.Owner{string(names[at].Kind) + "Id": names[at].ID}, true
	}
	if at := slices.IndexFunc(e.Channels, c.Reaches); at >= 0 {
		return c.Author(e.Channels[at], nil), true
	}
	return nil, false
}

// reachesCouple reports whether a caller can access a channel that has one of a wedding's names.
func reachesCouple(c *access.Caller, e *wedding.Entry, n event.WeddingName) bool {
	return c.CoversName(n) || slices.ContainsFunc(e.Channels, func(channel string) bool {
		return c.Reaches(channel) && event.MayName(channel, n)
	})
}

// SeesWedding reports whether a caller may see a wedding, which may be nil.
func SeesWedding(c *access.Caller, e *wedding.Entry) bool {
	if e == nil {
		return false
	}
	_, ok := ViewerOf(c, e)
	return ok
}

// SeesParticipant reports whether a caller who sees a wedding as viewer may know about one of its participants.
func SeesParticipant(c *access.Caller, viewer facts.Owner, p *team.Participant) bool {
	if c.SomeChannels() && viewer.Couple() == "" && len(viewer) > 0 {
		return slices.ContainsFunc(p.Channels, c.Reaches)
	}
	return len(viewer) == 0 || viewer.Couple() != "" || p.Owner.Includes(viewer)
}

// UnknownWedding returns the problem for a wedding that is missing or hidden.
func UnknownWedding(id string) error {
	return problem.New(problem.WeddingUnknown, "there is no wedding %.140q", id)
}

// RequireOneWedding refuses a name that leads to found, if it could also mean another wedding that the caller may know. found may be nil.
func RequireOneWedding(ws *weddings.Client, c *access.Caller, name event.WeddingName, found *wedding.Entry) error {
	if found == nil || found.Private != "" {
		return nil
	}
	if viewer, _ := ViewerOf(c, found); name.Kind == event.BareID && viewer.Name().ID == name.ID { // a couple means their own ID
		name.Kind = viewer.Name().Kind
	}
	couples := slices.DeleteFunc(ws.OfCouple(name.ID), func(e *wedding.Entry) bool { return !SeesWedding(c, e) })
	return weddingid.Check(name, found, couples)
}

// ReadWedding is [FindWedding] for an operation. Unless the ID is the wedding's own, as in a page's links, it must mean no other wedding.
func ReadWedding(ctx context.Context, ws *weddings.Client, id string) (*wedding.Wedding, facts.Owner, error) {
	w, viewer, err := FindWedding(ctx, ws, id)
	if err != nil || id == w.ID {
		return w, viewer, err
	}
	if err := RequireOneWedding(ws, op.CallerOf(ctx).Caller, event.ParseWeddingName(id), w.Entry()); err != nil {
		return nil, nil, err
	}
	return w, viewer, nil
}

// FindWedding returns a wedding's record and the owner as whom the caller sees it. It returns [facts.ErrNotFound] if
// there is no such wedding, and errHidden, which wraps that error, if the caller may not see it.
func FindWedding(ctx context.Context, ws *weddings.Client, id string) (*wedding.Wedding, facts.Owner, error) {
	if id != facts.PublicID(id) {
		return nil, nil, facts.ErrNotFound
	}
	w, err := ws.Get(ctx, id)
	if err != nil {
		return nil, nil, err
	}
	viewer, ok := ViewerOf(op.CallerOf(ctx).Caller, w.Entry())
	if !ok {
		return nil, nil, errHidden
	}
	return w, viewer, nil
}

var errHidden = fmt.Errorf("the caller may not see it: %w", facts.ErrNotFound)

// Wedding is like [ReadWedding], but reports a missing or hidden wedding as a problem.
func Wedding(ctx context.Context, ws *weddings.Client, id string) (*wedding.Wedding, facts.Owner, error) {
	w, viewer, err := ReadWedding(ctx, ws, id)
	if errors.Is(err, facts.ErrNotFound) {
		err = UnknownWedding(id)
	}
	return w, viewer, err
}

// RequireWedding returns a problem unless the caller sees the wedding. It waits for an event that may be about to create it.
func RequireWedding(ctx context.Context, ws *weddings.Client, id string) error {
	_, _, err := Wedding(ctx, ws, id)
	if err == nil {
		return nil
	}
	routing, cancel := context.WithTimeout(ctx, op.LogWait)
	defer cancel()
	_ = ws.AwaitAccepted(routing) // a backlog of other weddings must not hold up the answer
	_, _, err = Wedding(ctx, ws, id)
	return err
}

// ManagedWedding is like [Wedding], but requires a planner; see [op.RequirePlanner].
func ManagedWedding(ctx context.Context, ws *weddings.Client, id, why string) (*wedding.Wedding, error) {
	if err := op.RequirePlanner(ctx, why); err != nil {
		return nil, err
	}
	w, _, err := Wedding(ctx, ws, id)
	return w, err
}

// WeddingOrNew returns a wedding that the caller may see or, if there is none and the caller may create it, its first record.
func WeddingOrNew(ctx context.Context, ws *weddings.Client, id string) (*wedding.Wedding, error) {
	w, _, err := ReadWedding(ctx, ws, id)
	if errors.Is(err, facts.ErrNotFound) {
		return FirstRecord(ctx, id, err)
	}
	return w, err
}

// FirstRecord is [WeddingOrNew] for a wedding that [ReadWedding] has not found, with the error notFound.
func FirstRecord(ctx context.Context, id string, notFound error) (*wedding.Wedding, error) {
	if errors.Is(notFound, errHidden) || !mayCreateWedding(op.CallerOf(ctx).Caller, id) {
		return nil, UnknownWedding(id)
	}
	w := wedding.New(id)
	w.Agency = op.CallerOf(ctx).Agency()
	return w, checkNewWedding(id)
}

// checkNewWedding returns a problem if no wedding can be created with the ID.
func checkNewWedding(id string) error {
	if !event.ValidSegment(event.ParseWeddingName(id).ID) {
		return problem.New(problem.FieldInvalid, "the id %.140q of a new wedding becomes part of its channel's name, so it must have 1 to %d characters from A-Z a-z 0-9 _ - and .",
			id, event.MaxSegmentBytes)
	}
	return nil
}

// LookupWedding returns the index entry of a wedding that the caller may see, or nil. If there is none, it returns
// what the caller or one of the authors has said about the wedding in their own events.
func LookupWedding(ws *weddings.Client, c *access.Caller, id string, authors ...facts.Owner) *wedding.Entry {
	if id == "" || id != facts.PublicID(id) {
		return nil
	}
	if e := ws.Lookup(id); SeesWedding(c, e) {
		return e
	}
	for _, author := range append([]facts.Owner{c.Principal()}, authors...) {
		if e := ws.Lookup(facts.PrivateID(id, author)); SeesWedding(c, e) {
			return e
		}
	}
	return nil
}

// WeddingIDs returns all ids of a wedding that the caller may see, and otherwise only the given one.
func WeddingIDs(ws *weddings.Client, c *access.Caller, id string) []string {
	if e := LookupWedding(ws, c, id); e != nil {
		return idsOf(e)
	}
	return []string{id}
}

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
