package api

import (
	"cmp"
	"context"
	"fmt"
	"strconv"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/outbox/mirror"
)

func (a *API) routeOutboxApproval(r router) {
	handle(r, "list-outbox-removals", "GET /api/outbox/removals", a.listOutboxRemovals, needs(access.Admin),
		"List the product's removals that wait for approval",
		details("The node must have the setting outbox.dsn."))
	handle(r, "approve-outbox-removals", "POST /api/outbox/removals/approve", a.approveOutboxRemovals, needs(access.Admin),
		"Approve removals that wait",
		details("They take effect shortly afterwards, unless their rows have returned. An ID that no longer waits is left out of the response."))
}

type outboxRemovalsInput struct {
	After string `query:"after" pattern:"^[0-9]{0,18}$" doc:"The value of next from the previous page."`
	Limit int    `query:"limit" minimum:"1" maximum:"500" default:"500" doc:"The number of entries on a page."`
}

func (a *API) listOutboxRemovals(ctx context.Context, in *outboxRemovalsInput) (*body[page[mirror.OutboxWait]], error) {
	if err := requireOutbox(ctx, a.cfg.Outbox.Approvals != nil); err != nil {
		return nil, err
	}
	after, _ := strconv.ParseInt(in.After, 10, 64) // it is 0 for the first page
	all, err := a.cfg.Outbox.Approvals.Waiting(ctx, after, in.Limit)
	if err != nil {
		return nil, err
	}
	for i, wait := range all {
		explicit := event.WeddingName{Kind: event.WeddingID, ID: wait.Wedding}.String()
		if e := cmp.Or(a.cfg.Weddings.Lookup(explicit), a.cfg.Weddings.Lookup(wait.Wedding)); e != nil {
			all[i].Couple = e.Couple
			all[i].Day = e.Day()
		}
	}
	next := ""
	if len(all) == in.Limit {
		next = strconv.FormatInt(all[len(all)-1].Seq, 10)
	}
	return listed(all, next), nil
}

type outboxApproval struct {
	IDs []string `json:"ids" maxItems:"1000" doc:"IDs from the list of removals that wait."`
}

func (a *API) approveOutboxRemovals(ctx context.Context, in *body[outboxApproval]) (_ *body[outboxApproval], err error) {
	var approved []string
	defer func() {
		a.audit(ctx, nil, "outbox.approve", "outbox", fmt.Sprintf("%d of %d rows", len(approved), len(in.Body.IDs)), err)
	}()
	if err := requireOutbox(ctx, a.cfg.Outbox.Approvals != nil); err != nil {
		return nil, err
	}
	if approved, err = a.cfg.Outbox.Approvals.Approve(ctx, in.Body.IDs); err != nil {
		return nil, err
	}
	return &body[outboxApproval]{Body: outboxApproval{IDs: approved}}, nil
}
