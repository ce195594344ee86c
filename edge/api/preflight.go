package api

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

type preflightInput struct {
	Days int `query:"days" default:"7" minimum:"0" maximum:"90" doc:"The number of days after today to include, in each wedding's local time. 0 checks only today."`
}

func (a *API) routePreflight(h huma.API) {
	handle(h, huma.Operation{
		OperationID: "get-preflight", Method: http.MethodGet, Path: "/api/preflight", Tags: []string{"weddings"}, Security: needs(access.WeddingsRead),
		Summary:     "List what needs attention before the upcoming weddings",
		Description: "A cancelled wedding is listed until everybody knows about the cancellation." + plannersOnlyDoc,
	}, a.getPreflight)
}

func (a *API) getPreflight(ctx context.Context, in *preflightInput) (*body[*wedding.Preflight], error) {
	if err := requireAllOwners(ctx, plannersOnly); err != nil {
		return nil, err
	}
	if in.Days < 0 || in.Days > wedding.MaxPreflightDays {
		return nil, problem.New(problem.FieldInvalid, "days %d must be between 0 and %d", in.Days, wedding.MaxPreflightDays)
	}
	if a.cfg.Weddings == nil {
		return &body[*wedding.Preflight]{wedding.NewPreflight(in.Days, nil)}, nil
	}
	p, err := a.cfg.Weddings.Preflight(ctx, in.Days, a.cfg.Engine.Healths)
	return &body[*wedding.Preflight]{p}, err
}
