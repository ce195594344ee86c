package api

import (
	"context"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/problem"
)

// requireOwnWedding returns a problem if the caller is an agency, and the product has given it the wedding. The agency plans
// such a wedding, but does not decide whether it exists.
func requireOwnWedding(ctx context.Context, w *wedding.Wedding, remedy string) error {
	if agency := callerOf(ctx).Agency(); agency != "" && !w.CreatedBy(agency) {
		return productsWedding(w.ID, remedy)
	}
	return nil
}

func productsWedding(id, remedy string) error {
	return problem.New(problem.OwnerBound, "the wedding %.140q was assigned to your agency, which cannot remove it; %s", id, remedy)
}
