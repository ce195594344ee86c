package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/internal/weddingid"
	"github.com/wedsync/wedsync/edge/problem"
)

// readsWeddings is the Security of the operations that read weddings. Either scope is enough.
func readsWeddings() []map[string][]string {
	return append(needs(access.WeddingsRead), needs(access.ChannelsRead)...)
}

func mayReadWeddings(c *access.Caller) bool {
	return c.Has(access.WeddingsRead) || c.Has(access.ChannelsRead)
}

// idsOf returns a wedding's ID, followed by its aliases.
func idsOf(e *wedding.Entry) []string { return append([]string{facts.PublicID(e.ID)}, e.Aliases...) }

// viewerOf reports whether a caller may see a wedding, and as which owner. The owner is nil for the product and the wedding's agency.
func viewerOf(c *access.Caller, e *wedding.Entry) (viewer facts.Owner, ok bool) {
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

func seesWedding(c *access.Caller, e *wedding.Entry) bool {
	if e == nil {
		return false
	}
	_, ok := viewerOf(c, e)
	return ok
}

// seesParticipant reports whether a caller who sees a wedding as viewer may know about one of its participants.
func seesParticipant(c *access.Caller, viewer facts.Owner, p *team.Participant) bool {
	if c.SomeChannels() && viewer.Couple() == "" && len(viewer) > 0 {
		return slices.ContainsFunc(p.Channels, c.Reaches)
	}
	return len(viewer) == 0 || viewer.Couple() != "" || p.Owner.Includes(viewer)
}

func unknownWedding(id string) error {
	return problem.New(problem.WeddingUnknown, "there is no wedding %.140q", id)
}

// requireOneWedding refuses a name that leads to found, if it could also mean another wedding that the caller may know. found may be nil.
func (a *API) requireOneWedding(c *access.Caller, name event.WeddingName, found *wedding.Entry) error {
	if found == nil || found.Private != "" {
		return nil
	}
	if viewer, _ := viewerOf(c, found); name.Kind == event.BareID && viewer.Name().ID == name.ID { // a couple means their own ID
		name.Kind = viewer.Name().Kind
	}
	couples := slices.DeleteFunc(a.cfg.Weddings.OfCouple(name.ID), func(e *wedding.Entry) bool { return !seesWedding(c, e) })
	return weddingid.Check(name, found, couples)
}

// readWedding is findWedding for an operation. Unless the ID is the wedding's own, as in a page's links, it must mean no other wedding.
func (a *API) readWedding(ctx context.Context, id string) (*wedding.Wedding, facts.Owner, error) {
	w, viewer, err := a.findWedding(ctx, id)
	if err != nil || id == w.ID {
		return w, viewer, err
	}
	if err := a.requireOneWedding(callerOf(ctx).Caller, event.ParseWeddingName(id), w.Entry()); err != nil {
		return nil, nil, err
	}
	return w, viewer, nil
}

// findWedding returns a wedding's record and the owner as whom the caller sees it. It returns wedding.ErrNotFound if
// there is no such wedding, and errHidden, which wraps that error, if the caller may not see it.
func (a *API) findWedding(ctx context.Context, id string) (*wedding.Wedding, facts.Owner, error) {
	if a.cfg.Weddings == nil || id != facts.PublicID(id) {
		return nil, nil, facts.ErrNotFound
	}
	w, err := a.cfg.Weddings.Get(ctx, id)
	if err != nil {
		return nil, nil, err
	}
	viewer, ok := viewerOf(callerOf(ctx).Caller, w.Entry())
	if !ok {
		return nil, nil, errHidden
	}
	return w, viewer, nil
}

var errHidden = fmt.Errorf("the caller may not see it: %w", facts.ErrNotFound)

// visibleWedding is like readWedding, but reports a missing or hidden wedding as a problem.
func (a *API) visibleWedding(ctx context.Context, id string) (*wedding.Wedding, facts.Owner, error) {
	w, viewer, err := a.readWedding(ctx, id)
	if errors.Is(err, facts.ErrNotFound) {
		err = unknownWedding(id)
	}
	return w, viewer, err
}

// requireWedding returns a problem unless the caller sees the wedding. It waits for an event that may be about to create it.
func (a *API) requireWedding(ctx context.Context, id string) error {
	_, _, err := a.visibleWedding(ctx, id)
	if err == nil || a.cfg.Weddings == nil {
		return err
	}
	routing, cancel := context.WithTimeout(ctx, logWait)
	defer cancel()
	_ = a.cfg.Weddings.AwaitAccepted(routing) // a backlog of other weddings must not hold up the answer
	_, _, err = a.visibleWedding(ctx, id)
	return err
}

// managedWedding is like visibleWedding, but requires a planner; see requirePlanner.
func (a *API) managedWedding(ctx context.Context, id, why string) (*wedding.Wedding, error) {
	if err := requirePlanner(ctx, why); err != nil {
		return nil, err
	}
	w, _, err := a.visibleWedding(ctx, id)
	return w, err
}

// weddingOrNew returns a wedding that the caller may see or, if there is none and the caller may create it, its first record.
func (a *API) weddingOrNew(ctx context.Context, id string) (*wedding.Wedding, error) {
	w, _, err := a.readWedding(ctx, id)
	if errors.Is(err, facts.ErrNotFound) {
		return a.firstRecord(ctx, id, err)
	}
	return w, err
}

// firstRecord is weddingOrNew for a wedding that readWedding has not found, with the error notFound.
func (a *API) firstRecord(ctx context.Context, id string, notFound error) (*wedding.Wedding, error) {
	if errors.Is(notFound, errHidden) || !mayCreateWedding(callerOf(ctx).Caller, id) {
		return nil, unknownWedding(id)
	}
	w := wedding.New(id)
	w.Agency = callerOf(ctx).Agency()
	return w, a.checkNewWedding(id)
}

// checkNewWedding returns a problem if no wedding can be created with the ID.
func (a *API) checkNewWedding(id string) error {
	switch {
	case a.cfg.Weddings == nil:
		return problem.New(problem.NotFound, "this node keeps no weddings")
	case !event.ValidSegment(event.ParseWeddingName(id).ID):
		return problem.New(problem.FieldInvalid, "the id %.140q of a new wedding becomes part of its channel's name, so it must have 1 to %d characters from A-Z a-z 0-9 _ - and .",
			id, event.MaxSegmentBytes)
	}
	return nil
}

// lookupWedding returns the index entry of a wedding that the caller may see, or nil. If there is none, it returns
// what the caller or one of the authors has said about the wedding in their own events.
func (a *API) lookupWedding(c *access.Caller, id string, authors ...facts.Owner) *wedding.Entry {
	if a.cfg.Weddings == nil || id == "" || id != facts.PublicID(id) {
		return nil
	}
	if e := a.cfg.Weddings.Lookup(id); seesWedding(c, e) {
		return e
	}
	for _, author := range append([]facts.Owner{c.Principal()}, authors...) {
		if e := a.cfg.Weddings.Lookup(facts.PrivateID(id, author)); seesWedding(c, e) {
			return e
		}
	}
	return nil
}

// isNamed reports whether a couple's name contains every word of text, ignoring case and accents.
func isNamed(couple, text string) bool {
	couple = facts.Fold(couple)
	return couple != "" && !slices.ContainsFunc(strings.Fields(facts.Fold(text)), func(word string) bool { return !strings.Contains(couple, word) })
}

// sanitize cleans the strings in a JSON object in place, as they would be in an event's payload.
func sanitize[T any](p Publisher, object *T) error {
	payload, err := event.Encode(object)
	if err != nil {
		return err
	}
	ev, err := p.Prepare(ingest.Draft{Channel: "wedding", Type: event.TypeTimelineUpdated, Payload: payload}) // without a source, no schema applies
	if err != nil {
		return err
	}
	*object = *new(T)
	return json.Unmarshal(ev.Payload, object)
}

// EngineWeddings returns the weddings of Config.Engine, or nil if it has none. They check no permissions.
func (a *API) EngineWeddings() *weddings.Client {
	if engine, ok := a.cfg.Engine.(interface{ Weddings() *weddings.Client }); ok {
		return engine.Weddings()
	}
	return nil
}
