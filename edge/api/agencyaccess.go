package api

import (
	"context"
	"errors"
	"maps"
	"net/http"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

// An agency is an owner, so the checks of package access and viewerOf decide what it sees. This file adds its powers as a
// planner, and its own space of IDs: an ID means the product's wedding or supplier only if the product has given that one to
// the agency. Any other ID becomes the agency's own, so it can neither collide with another's nor reveal it.

// empower gives a caller who is bound to an agency the powers of its planner.
func (a *API) empower(c *access.Caller) *access.Caller { return c.AsAgency(a.hasAgency) }

func (a *API) hasAgency(id string) bool {
	return id != "" && a.registry != nil && a.registry.Stored(id) != nil
}

// requirePlanner is like requireAllOwners, but accepts an agency. The handler must then use only [API.weddings] and the weddings
// that the caller may see.
func requirePlanner(ctx context.Context, what string) error {
	if callerOf(ctx).Plans() {
		return nil
	}
	return requireAllOwners(ctx, what)
}

// weddings returns the client whose lists have only the weddings of the caller's agency, if it is one.
func (a *API) weddings(ctx context.Context) *actors.Weddings {
	return a.cfg.Weddings.For(callerOf(ctx).Agency())
}

// A tie says what a short ID means if an agency has both a wedding of its own and one of the product's with that ID.
type tie int

const (
	ambiguous   tie = iota // in a request
	itsOwn                 // in its spreadsheet
	theProducts            // on a page, which uses the long form for its own
)

// resolveWedding replaces an ID with the one that the caller means by it.
func (a *API) resolveWedding(ctx context.Context, id *string, ifBoth tie) error {
	agency, name := callerOf(ctx).Agency(), event.ParseWeddingName(*id)
	own := event.AgencyID(agency, name.ID)
	if agency == "" || own == *id {
		return nil
	}
	given, _, err := a.readWedding(ctx, *id)
	if errors.Is(err, wedding.ErrNotFound) {
		*id = own
		return nil
	}
	if err != nil || name.Kind != event.BareID || ifBoth == theProducts {
		return err
	}
	switch _, _, err = a.readWedding(ctx, own); {
	case errors.Is(err, wedding.ErrNotFound):
		return nil
	case err == nil && ifBoth == ambiguous:
		return problem.New(problem.FieldInvalid, "two weddings have the id %q; use %s for the agency's own, or %s for the one that it was given", *id, own, explicitID(given))
	}
	*id = own
	return err
}

// explicitID returns an ID of one of the product's weddings that no agency's own can have.
func explicitID(w *wedding.Wedding) string { return w.Entry().Names()[0].String() }

// exportedID returns the ID by which the caller's import finds a wedding.
func (a *API) exportedID(ctx context.Context, w *wedding.Wedding) string {
	if a.cfg.Weddings.Lookup(event.AgencyID(callerOf(ctx).Agency(), w.ID)) == nil { // the agency has no wedding with the same short ID
		return w.ID
	}
	if id := w.ID; a.resolveWedding(ctx, &id, itsOwn) == nil && id == w.ID {
		return id
	}
	return explicitID(w)
}

// resolvingWedding calls h with the resolved ID of the wedding in the path.
func (a *API) resolvingWedding(h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		id := r.PathValue("id")
		if err := a.resolveWedding(r.Context(), &id, ambiguous); err != nil {
			problem.Write(w, r, problemOf(err))
			return
		}
		r.SetPathValue("id", id)
		h(w, r)
	}
}

// mayCreateWedding reports whether the caller may create a wedding with a resolved ID.
func mayCreateWedding(c *access.Caller, id string) bool {
	return c.Author("", nil) == nil || c.Agency() != "" && event.AgencyOfID(id) == c.Agency()
}

// resolveOwner returns the supplier whom the caller means by a participant. named reports whether the request has an owner.
// An agency means one of the product's suppliers only if she is that participant already, or if it names her as the owner
// and she works or has worked on one of its weddings.
func (a *API) resolveOwner(ctx context.Context, w *wedding.Wedding, p *wedding.Participant, named bool) (wedding.Owner, error) {
	agency, owner, present := callerOf(ctx).Agency(), p.Owner, w.ParticipantByID(p.ID)
	agencysOwn := present != nil && event.AgencyOf(present.Owner) != ""
	switch {
	case agency == "" && !named && agencysOwn:
		return nil, problem.New(problem.FieldInvalid, "the participant %q is the agency's own supplier %s; name the owner that you mean, "+
			"with another participant id if you want to keep her", p.ID, present.Owner)
	case agency == "":
		return owner, nil
	case !named && present != nil:
		return present.Owner, nil
	case !named:
		return ownedBy(agency, owner), nil
	}
	known, err := a.weddings(ctx).Find(ctx, wedding.Query{Limit: 1, Match: func(e *wedding.Entry) bool { return e.HasHad(owner) }})
	if len(known) > 0 || err != nil {
		return owner, err
	}
	return ownedBy(agency, owner), nil
}

// ownedBy returns an owner with an agency's form of each ID.
func ownedBy(agency string, owner wedding.Owner) wedding.Owner {
	owner = maps.Clone(owner)
	for name, id := range owner {
		owner[name] = event.AgencyID(agency, id)
	}
	return owner
}
