package mirror

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/op"
)

// Approvals gives access to the removals that wait in the outbox.
type Approvals interface {
	// Waiting returns up to limit rows whose Seq is greater than after, in that order.
	Waiting(ctx context.Context, after int64, limit int) ([]OutboxWait, error)
	// Approve releases the rows with some IDs, and returns the IDs of those that were waiting.
	Approve(ctx context.Context, ids []string) ([]string, error)
}

// OutboxWait is a row of the outbox whose removals wait for approval.
type OutboxWait struct {
	ID       string          `json:"id" doc:"Approves exactly these removals. It changes if they do."`
	Seq      int64           `json:"seq" doc:"The row's number in wedsync.outbox."`
	Since    time.Time       `json:"since"`
	Wedding  string          `json:"wedding,omitempty" doc:"The wedding's key in the product. Omitted for a contact."`
	Couple   string          `json:"couple,omitempty"`
	Day      string          `json:"day,omitempty" doc:"The wedding's local date."`
	Removals []OutboxRemoval `json:"removals"`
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
