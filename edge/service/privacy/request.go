package privacy

import (
	"cmp"
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

// This file decides whose data a request to erase or export may cover.

const coversAllOwners = "erasures and exports cover the installation or an agency"

// personRequest returns the selection for a person's data: at the caller's agency, at the named one, or else everywhere.
func (svc *Service) personRequest(ctx context.Context, person, agency string) (none erasure.Erase, err error) {
	if err := op.RequirePlanner(ctx, coversAllOwners); err != nil {
		return none, err
	}
	if person == "" { // the selection would be the whole agency
		return none, &event.FieldError{Field: "person", Reason: "is required; enter an email address or a phone number"}
	}
	own := op.CallerOf(ctx).Agency()
	agency = cmp.Or(agency, own)
	if own != "" && agency != own {
		return none, problem.New(problem.OwnerBound, "agency: the API key is bound to the agency %s; leave it out", own)
	}
	if agency != "" {
		if _, err := svc.cfg.Settings.Agency(agency); err != nil {
			return none, err
		}
	}
	return erasure.Erase{Person: person, Agency: agency, Country: svc.cfg.Settings.Of(agency).Country}, nil
}

// checkErasable returns a problem if the caller is an agency, and a couple has an ID that it has not chosen. Whatever has one of
// its own IDs is about its couple, so that erasure needs no further limit.
func checkErasable(ctx context.Context, who subjects) error {
	agency := op.CallerOf(ctx).Agency()
	foreign := func(one *event.DataSubject) bool { return one.Wedding != "" && event.AgencyOfID(one.Name) != agency }
	if agency != "" && slices.ContainsFunc(who, foreign) {
		return visible.ProductsWedding(who[0].Wedding, "ask an admin to erase it")
	}
	return nil
}
