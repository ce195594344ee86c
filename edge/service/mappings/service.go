// Package mappings has the rules that route events to integrations.
package mappings

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/channels"
)

// Config holds the service's dependencies.
type Config struct {
	Registry   *registry.Registry
	Contacts   *contacts.Service
	EventTypes *eventtypes.Catalogue
	Channels   *channels.Service
	Engine     Engine
	Audit      *op.Audit
}

// Engine is implemented by *actors.System.
type Engine interface {
	Compare(ctx context.Context, m event.Mapping, events []*event.Event) (routing.Comparison, error)
}

// Service has the operations. Its fields are those that in-process callers use. It is safe for concurrent use.
type Service struct {
	List    op.Func[op.PageInput, op.Page[Mapping]]
	Get     op.Func[Ref, Mapping]
	Create  op.Func[op.Body[Mapping], Mapping]
	Put     op.Func[PutInput, Mapping]
	Delete  op.Action[Ref]
	Preview op.Func[op.Body[PreviewMappingInputBody], routing.Comparison]

	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	svc.declareMappings(set.Under("mappings"))
	svc.declareMappingPreview(set.Under("mappings"))
	return svc
}

// tagged gives a response the ETag of its mapping.
func tagged() op.Option { return op.Tagged(func(m *Mapping) uint64 { return m.Revision }) }
