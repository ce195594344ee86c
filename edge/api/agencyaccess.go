package api

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/weddingid"
	"github.com/wedsync/wedsync/edge/problem"
)

// An agency is an owner, so the checks of package access and viewerOf decide what it sees. This file adds its powers as a
// planner, and its own space of IDs: an ID means the product's wedding or supplier only if the product has given that one to
// the agency. Any other ID becomes the agency's own, so it can neither collide with another's nor reveal it.

// empower gives a caller who is bound to an agency the powers of its planner.
func (a *API) empower(c *access.Caller) *access.Caller { return c.AsAgency(a.hasAgency) }

func (a *API) hasAgency(id string) bool {
	return id != "" && a.registry != nil && a.registry.Settings.Stored(id) != nil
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
func (a *API) weddings(ctx context.Context) *weddings.Client {
	return a.cfg.Weddings.For(callerOf(ctx).Agency())
}

// scopeWedding replaces an agency's ID with its long form, unless the product has given the agency a wedding with that ID.
func (a *API) scopeWedding(ctx context.Context, id *string) error {
	agency := callerOf(ctx).Agency()
	own := event.AgencyID(agency, event.ParseWeddingName(*id).ID)
	if agency == "" || own == *id {
		return nil
	}
	_, _, err := a.findWedding(ctx, *id)
	if errors.Is(err, facts.ErrNotFound) {
		*id = own
		return nil
	}
	return err
}

// resolveWedding is scopeWedding for an ID that the caller has written, and refuses one that could mean two weddings. kind is that
// of a bare ID, if it is known.
func (a *API) resolveWedding(ctx context.Context, id *string, kind event.IDKind) error {
	if err := a.scopeWedding(ctx, id); err != nil {
		return err
	}
	name := event.ParseWeddingName(*id)
	if own := event.AgencyID(callerOf(ctx).Agency(), name.ID); name.Kind == event.BareID && own != *id {
		switch _, _, err := a.findWedding(ctx, own); {
		case err == nil:
			given, _, err := a.findWedding(ctx, *id)
			if err != nil {
				return err
			}
			return weddingid.Ambiguous(*id, own, weddingid.Of(given))
		case !errors.Is(err, facts.ErrNotFound):
			return err
		}
	}
	name.Kind = cmp.Or(name.Kind, kind)
	return a.requireOneWedding(callerOf(ctx).Caller, name, a.lookupWedding(callerOf(ctx).Caller, name.String()))
}

// exportedID returns the ID by which the caller's import finds a wedding.
func (a *API) exportedID(ctx context.Context, w *wedding.Wedding) string {
	c := callerOf(ctx).Caller
	own := event.AgencyID(c.Agency(), w.ID)
	alsoAgencys := own != w.ID && a.cfg.Weddings.Lookup(own) != nil
	if alsoAgencys || a.requireOneWedding(c, event.ParseWeddingName(w.ID), w.Entry()) != nil {
		return weddingid.Of(w)
	}
	return w.ID
}

// resolvingWedding calls h with the resolved ID of the wedding in the path.
func (a *API) resolvingWedding(h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		id := r.PathValue("id")
		if err := a.resolveWedding(r.Context(), &id, event.BareID); err != nil {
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
func (a *API) resolveOwner(ctx context.Context, w *wedding.Wedding, p *team.Participant, named bool) (facts.Owner, error) {
	agency, owner, present := callerOf(ctx).Agency(), p.Owner, w.Participants.ParticipantByID(p.ID)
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
func ownedBy(agency string, owner facts.Owner) facts.Owner {
	owner = maps.Clone(owner)
	for name, id := range owner {
		owner[name] = event.AgencyID(agency, id)
	}
	return owner
}
