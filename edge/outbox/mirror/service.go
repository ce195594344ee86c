// Package mirror applies the changes that a product's database reports through the outbox to weddings and contacts.
//
// For a mirrored table it reconciles state. It compares the committed rows of one wedding or contact with its baseline, which has a checksum
// of each value that was read last time, and writes the values that differ. A planner's edit thus stays until the product changes that value.
//
//	tables.go ─┬─> plan.go ─> writes ─> wedding.go, items.go, people.go
//	baseline.go┘                ^
//	SQL functions ──────────────┘
//
// The writes are carried out as one change, without the rows and fields that are invalid, and without the removals that wait for
// approval (guard.go). If the change would be incomplete without such a removal, all of it waits (blocked.go).
package mirror

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/planning/contacts"
	stored "github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/directory"
	"github.com/wedsync/wedsync/edge/service/participants"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

// Config holds the service's dependencies.
type Config struct {
	Outbox
	Weddings *stored.Client
	Contacts *contacts.Service
	Country  string // for phone numbers without a country code
	Audit    *op.Audit
	Now      func() time.Time

	// The writes are calls of these, so they get the same checks as a request.
	Facts        *weddings.Service
	Participants *participants.Service
	Directory    *directory.Service
}

// Outbox gives access to the product's tables, and to what was last read from them. It is zero on a node without an outbox.
type Outbox struct {
	Baselines *buckets.Bucket
	Approvals Approvals
	Gaps      func(context.Context) ([]layout.Gap, error)
	// AwaitMessages waits a few seconds at most for a supplier's pending messages to be sent.
	AwaitMessages func(ctx context.Context, supplier string)
	// Inspect calls f with the subjects that have rows, and with a function that returns [Reading.Tables] for a subject.
	Inspect func(ctx context.Context, f func(subjects []string, read func(context.Context, string) (string, error)) error) error
}

// Service applies the product's writes, and has the operations with which an admin inspects them. It is safe for concurrent use.
type Service struct{ cfg Config }

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg}
	r := set.Under("weddings")
	op.Add(r, "list-outbox-differences", "GET /api/outbox/differences", svc.listOutboxDifferences, op.Needs(access.Admin),
		"Compare the product's mirrored tables with wedsync",
		op.Details("Each page covers some weddings and contacts, so it can be empty although more follow. The node must have the setting outbox.dsn."))
	op.Add(r, "list-outbox-removals", "GET /api/outbox/removals", svc.listOutboxRemovals, op.Needs(access.Admin),
		"List the product's removals that wait for approval",
		op.Details("The node must have the setting outbox.dsn."))
	op.Add(r, "approve-outbox-removals", "POST /api/outbox/removals/approve", svc.approveOutboxRemovals, op.Needs(access.Admin),
		"Approve removals that wait",
		op.Details("They take effect shortly afterwards, unless their rows have returned. An ID that no longer waits is left out of the response."))
	return svc
}

// environment is what one call uses.
type environment struct {
	Config
	shortage *shortage // set by Apply
}

// begin returns a context whose caller is the outbox.
func (svc *Service) begin(ctx context.Context) (context.Context, environment) {
	return op.WithCaller(ctx, op.Caller{Caller: access.Everybody("outbox"), ChangedBy: op.ByOutbox}), environment{Config: svc.cfg}
}

// requireOutbox checks that the caller may see the outbox, and that this node is connected to it.
func requireOutbox(ctx context.Context, connected bool) error {
	if err := op.RequireAllOwners(ctx, "the outbox covers all weddings and contacts"); err != nil || connected {
		return err
	}
	return problem.New(problem.Conflict, "this node reads no outbox; ask a node that has the setting outbox.dsn")
}
