// Package weddings reads and changes the facts of weddings, and finds what needs a planner's attention.
package weddings

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/settings"
)

// Config holds the service's dependencies.
type Config struct {
	Weddings  *weddings.Client
	Registry  *registry.Registry
	Settings  *settings.Service
	Publisher Publisher
	Engine    Engine
	Audit     *op.Audit
	Now       func() time.Time
}

// Publisher is implemented by *ingest.Ingest.
type Publisher interface {
	ingest.Preparer
	Throttle(sender string, events int) error
}

// Engine is implemented by *actors.System.
type Engine interface {
	Healths(ctx context.Context) []event.Health
}

// Service has the operations. Its fields are those that in-process callers use. It is safe for concurrent use.
type Service struct {
	AcceptProposal  op.Func[SettleInput, PatchedWedding]
	Assign          op.Func[AssignInput, wedding.View]
	Attention       op.Func[AttentionInput, Attention]
	Delete          op.Action[DeleteInput]
	DismissConflict op.Action[ConflictInput]
	Find            op.Func[Filter, op.Page[FoundWedding]]
	Get             op.Func[op.Wedding, wedding.View]
	Merge           op.Action[MergeInput]
	Patch           op.Func[PatchInput, PatchedWedding]
	Preflight       op.Func[PreflightInput, readiness.Preflight]
	Review          op.Func[op.Wedding, Reviewed]
	ReviewAll       op.Func[op.None, Reviewed]
	Twins           op.Func[op.Wedding, op.Page[Twin]]
	UndoConflict    op.Func[SettleInput, PatchedWedding]
	Unreviewed      op.Func[op.PageInput, Unreviewed]

	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	svc.declareFindWeddings(set.Under("weddings"))
	svc.declarePatchWedding(set.Under("weddings"))
	svc.declareAssign(set.Under("agencies"))
	svc.declareConflicts(set.Under("weddings"))
	svc.declareDuplicates(set.Under("weddings"))
	svc.declarePreflight(set.Under("weddings"))
	svc.declareReview(set.Under("weddings"))
	svc.declareAttention(set.Under("weddings"))
	return svc
}

// tagged gives a response the ETag of its wedding.
func tagged() op.Option { return op.Tagged(func(v *wedding.View) uint64 { return v.Version }) }

// changed gives a response the ETag and the status of a change.
func changed() op.Option { return op.Changes((*PatchedWedding).Outcome) }
