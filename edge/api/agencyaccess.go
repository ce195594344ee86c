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

// resolveWedding replaces an ID with the one that the caller means by it.
func (a *API) resolveWedding(ctx context.Context, id *string) error {
	agency := callerOf(ctx).Agency()
	own := event.AgencyID(agency, event.ParseWeddingName(*id).ID)
	if agency == "" || own == *id {
		return nil
	}
	for _, candidate := range []string{own, *id} {
		if _, _, err := a.readWedding(ctx, candidate); !errors.Is(err, wedding.ErrNotFound) {
			*id = candidate
			return err
		}
	}
	*id = own
	return nil
}

// resolvingWedding calls h with the resolved ID of the wedding in the path.
func (a *API) resolvingWedding(h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		id := r.PathValue("id")
		if err := a.resolveWedding(r.Context(), &id); err != nil {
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

// resolveOwner returns the supplier or couple whom the caller means. An agency means one of the product's suppliers only if she
// works or has worked on one of its weddings.
func (a *API) resolveOwner(ctx context.Context, owner wedding.Owner) (wedding.Owner, error) {
	agency := callerOf(ctx).Agency()
	if agency == "" || a.cfg.Weddings == nil {
		return owner, nil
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
