// Package runsheets has a wedding's schedule and its draft.
package runsheets

import (
	"time"

	stored "github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/settings"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

// Config holds the service's dependencies.
type Config struct {
	Weddings *stored.Client
	Editor   *weddings.Service
	Settings *settings.Service
	Audit    *op.Audit
	Now      func() time.Time
}

// Service has the operations. Its fields are those that in-process callers use. It is safe for concurrent use.
type Service struct {
	Draft         op.Func[op.Wedding, editing.DraftView]
	PutDraft      op.Func[op.WeddingWith[editing.DraftEdit], editing.DraftView]
	AddDraftItems op.Func[op.WeddingWith[ItemSource], FilledDraft]
	DeleteDraft   op.Action[op.Wedding]
	PutDelay      op.Func[DelayInput, ChangedSchedule]

	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	svc.declareSchedule(set.Under("weddings"))
	svc.declareDrafts(set.Under("weddings"))
	return svc
}

// changed gives a response the ETag and the status of a change.
func changed() op.Option { return op.Changes((*ChangedSchedule).Outcome) }
