package visible

import (
	"cmp"
	"context"
	"errors"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/weddingid"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

// Weddings returns the client whose lists have only the weddings of the caller's agency, if it is one.
func Weddings(ctx context.Context, ws *weddings.Client) *weddings.Client {
	return ws.For(op.CallerOf(ctx).Agency())
}

// ScopeWedding replaces an agency's ID with its long form, unless the product has given the agency a wedding with that ID.
func ScopeWedding(ctx context.Context, ws *weddings.Client, id *string) error {
	agency := op.CallerOf(ctx).Agency()
	own := event.AgencyID(agency, event.ParseWeddingName(*id).ID)
	if agency == "" || own == *id {
		return nil
	}
	_, _, err := FindWedding(ctx, ws, *id)
	if errors.Is(err, facts.ErrNotFound) {
		*id = own
		return nil
	}
	return err
}

// ResolveWedding is [ScopeWedding] for an ID that the caller has written, and refuses one that could mean two weddings. kind is that
// of a bare ID, if it is known.
func ResolveWedding(ctx context.Context, ws *weddings.Client, id *string, kind event.IDKind) error {
	if err := ScopeWedding(ctx, ws, id); err != nil {
		return err
	}
	name := event.ParseWeddingName(*id)
	if own := event.AgencyID(op.CallerOf(ctx).Agency(), name.ID); name.Kind == event.BareID && own != *id {
		switch _, _, err := FindWedding(ctx, ws, own); {
		case err == nil:
			given, _, err := FindWedding(ctx, ws, *id)
			if err != nil {
				return err
			}
			return weddingid.Ambiguous(*id, own, weddingid.Of(given))
		case !errors.Is(err, facts.ErrNotFound):
			return err
		}
	}
	name.Kind = cmp.Or(name.Kind, kind)
	return RequireOneWedding(ws, op.CallerOf(ctx).Caller, name, LookupWedding(ws, op.CallerOf(ctx).Caller, name.String()))
}

// ExportedID returns the ID by which the caller's import finds a wedding.
func ExportedID(ctx context.Context, ws *weddings.Client, w *wedding.Wedding) string {
	c := op.CallerOf(ctx).Caller
	own := event.AgencyID(c.Agency(), w.ID)
	alsoAgencys := own != w.ID && ws.Lookup(own) != nil
	if alsoAgencys || RequireOneWedding(ws, c, event.ParseWeddingName(w.ID), w.Entry()) != nil {
		return weddingid.Of(w)
	}
	return w.ID
}

// mayCreateWedding reports whether the caller may create a wedding with a resolved ID.
func mayCreateWedding(c *access.Caller, id string) bool {
	return c.Author("", nil) == nil || c.Agency() != "" && event.AgencyOfID(id) == c.Agency()
}

// RequireOwnWedding returns a problem if the caller is an agency, and the product has given it the wedding. The agency plans
// such a wedding, but does not decide whether it exists.
func RequireOwnWedding(ctx context.Context, w *wedding.Wedding, remedy string) error {
	if agency := op.CallerOf(ctx).Agency(); agency != "" && !w.CreatedBy(agency) {
		return ProductsWedding(w.ID, remedy)
	}
	return nil
}

// ProductsWedding returns the problem for an agency that tries to remove a wedding which the product has given it.
func ProductsWedding(id, remedy string) error {
	return problem.New(problem.OwnerBound, "the wedding %.140q was assigned to your agency, which cannot remove it; %s", id, remedy)
}
