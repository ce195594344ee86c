package mirror

import (
	"cmp"
	"context"
	"fmt"
	"strconv"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

func (svc *Service) declare(r op.Router) {
	op.Add(r, "list-outbox-differences", "GET /api/outbox/differences", svc.listOutboxDifferences, op.Needs(access.Admin),
		"Compare the product's mirrored tables with wedsync",
		op.Details("Each page covers some weddings and contacts, so it can be empty although more follow. The node must have the setting outbox.dsn."))
	op.Add(r, "list-outbox-removals", "GET /api/outbox/removals", svc.listOutboxRemovals, op.Needs(access.Admin),
		"List the product's removals that wait for approval",
		op.Details("The node must have the setting outbox.dsn."))
	op.Add(r, "approve-outbox-removals", "POST /api/outbox/removals/approve", svc.approveOutboxRemovals, op.Needs(access.Admin),
		"Approve removals that wait",
		op.Details("They take effect shortly afterwards, unless their rows have returned. An ID that no longer waits is left out of the response."))
}

// requireOutbox checks that the caller may see the outbox, and that this node is connected to it.
func requireOutbox(ctx context.Context, connected bool) error {
	if err := op.RequireAllOwners(ctx, "the outbox covers all weddings and contacts"); err != nil || connected {
		return err
	}
	return problem.New(problem.Conflict, "this node reads no outbox; ask a node that has the setting outbox.dsn")
}

type outboxDifferencesInput struct {
	After string `query:"after" doc:"The value of next from the previous page."`
	Limit int    `query:"limit" minimum:"1" maximum:"500" default:"500" doc:"The number of weddings and contacts to compare."`
}

func (svc *Service) listOutboxDifferences(ctx context.Context, in *outboxDifferencesInput) (*op.Page[OutboxDifference], error) {
	if err := requireOutbox(ctx, svc.cfg.Inspect != nil); err != nil {
		return nil, err
	}
	ctx, e := svc.begin(ctx)
	all, next, err := differences(ctx, e, in.After, in.Limit, e.Country)
	return op.Listed(all, next), err
}

type outboxRemovalsInput struct {
	After string `query:"after" pattern:"^[0-9]{0,18}$" doc:"The value of next from the previous page."`
	Limit int    `query:"limit" minimum:"1" maximum:"500" default:"500" doc:"The number of entries on a page."`
}

func (svc *Service) listOutboxRemovals(ctx context.Context, in *outboxRemovalsInput) (*op.Page[OutboxWait], error) {
	if err := requireOutbox(ctx, svc.cfg.Approvals != nil); err != nil {
		return nil, err
	}
	after, _ := strconv.ParseInt(in.After, 10, 64) // it is 0 for the first page
	all, err := svc.cfg.Approvals.Waiting(ctx, after, in.Limit)
	if err != nil {
		return nil, err
	}
	for i, wait := range all {
		explicit := event.WeddingName{Kind: event.WeddingID, ID: wait.Wedding}.String()
		if e := cmp.Or(svc.cfg.Weddings.Lookup(explicit), svc.cfg.Weddings.Lookup(wait.Wedding)); e != nil {
			all[i].Couple = e.Couple
			all[i].Day = e.Day()
		}
	}
	next := ""
	if len(all) == in.Limit {
		next = strconv.FormatInt(all[len(all)-1].Seq, 10)
	}
	return op.Listed(all, next), nil
}

type outboxApproval struct {
	IDs []string `json:"ids" maxItems:"1000" doc:"IDs from the list of removals that wait."`
}

func (svc *Service) approveOutboxRemovals(ctx context.Context, in *op.Body[outboxApproval]) (_ *outboxApproval, err error) {
	var approved []string
	defer func() {
		svc.cfg.Audit.Record(ctx, nil, "outbox.approve", "outbox", fmt.Sprintf("%d of %d rows", len(approved), len(in.Body.IDs)), err)
	}()
	if err := requireOutbox(ctx, svc.cfg.Approvals != nil); err != nil {
		return nil, err
	}
	if approved, err = svc.cfg.Approvals.Approve(ctx, in.Body.IDs); err != nil {
		return nil, err
	}
	return &outboxApproval{IDs: approved}, nil
}
