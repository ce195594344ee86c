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
// approval (guard.go). If the change would be incomplete without such a removal, all of it waits (hold.go).
package mirror

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/edge/internal/resource"
	"github.com/wedsync/wedsync/edge/problem"
)

// Env is what [Apply] uses.
type Env struct {
	Backend
	Outbox
	Weddings *weddings.Client
	Contacts *contacts.Service
	Now      func() time.Time

	shortage *shortage // set by Apply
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

// Backend has the API's operations. They apply the same checks as they do for a request.
type Backend interface {
	Finder
	Editor
	Validator
	People
	ContactStore
	Reporter
}

// Finder reads weddings.
type Finder interface {
	// ReadWedding also returns the owner as whom the caller sees it. The error may be [wedding.ErrNotFound].
	ReadWedding(ctx context.Context, id string) (*wedding.Wedding, facts.Owner, error)
	// WeddingOrNew returns an empty wedding if none is stored.
	WeddingOrNew(ctx context.Context, id string) (*wedding.Wedding, error)
}

// Editor changes weddings.
type Editor interface {
	// Edit applies the edit that fill describes, unless it has no changes. It calls fill again after a concurrent change.
	Edit(ctx context.Context, id string, fill func(*wedding.Wedding, *weddings.Edit) error) error
	Assign(ctx context.Context, id, agency string) error
	DeleteWedding(ctx context.Context, id string) error
}

// Validator checks the parts of an edit.
type Validator interface {
	// Field reports whether a wedding's patch has such a field, and whether that field is a fact.
	Field(name string) (known, isFact bool)
	// ReadFacts checks and sanitizes new values.
	ReadFacts(changes facts.Changes) (facts.Changes, error)
	// ItemChanges returns the changes that set the given fields of items, and remove the items that are nil.
	ItemChanges(w *wedding.Wedding, items map[string]Fields) (facts.Changes, error)
}

// People changes a wedding's participants and its couple's addresses.
type People interface {
	PutParticipant(ctx context.Context, id, participant string, p resource.Participant, notify bool) error
	RemoveParticipant(ctx context.Context, id, participant string, quiet bool) error
	SetCoupleAddresses(ctx context.Context, id string, addresses []string) error
}

// ContactStore changes contacts.
type ContactStore interface {
	// PutContact creates or changes a contact. An address that is nil stays as it is.
	PutContact(ctx context.Context, owner facts.Owner, change resource.ContactChange, email, mobile *string) error
	DeleteContact(ctx context.Context, id string) error
}

// Reporter reports results.
type Reporter interface {
	// AuditContact returns the function that records a change of a contact in the audit log.
	AuditContact(ctx context.Context, id string) func(detail string, err *error)
	// ProblemOf returns the response that the API gives for an error.
	ProblemOf(err error) *problem.Problem
}
