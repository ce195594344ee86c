package mirror

import (
	"context"
	"time"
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
