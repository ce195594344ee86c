// Package mappings has the rules that route events to integrations.
package mappings

import (
	"context"
	"net/http"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/channels"
)

// ChannelConfigPath is the second path under which the mappings are served.
const ChannelConfigPath = "/api/integrations/channel-config"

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
	r := set.Under("mappings")
	// The path channel-config is for users who think of a mapping as a channel's notification settings.
	svc.declareAt(r, ChannelConfigPath, "channel-config", "channel-configs", "a channel's notifications",
		"A channel config is another name for the mapping with the same id. Both paths read and write the same data.")
	svc.declareAt(r, "/api/mappings", "mapping", "mappings", "a mapping", "") // last, so that in-process callers get these

	svc.Preview = op.Add(r, "preview-mapping", "POST /api/mappings/preview", svc.previewMapping, op.Needs(access.MappingsRead, access.ChannelsRead),
		"Preview how a mapping change would affect recent events", op.ReadOnly,
		op.Details("Uses the newest events on channels that match the new or the stored mapping. Nothing is sent or stored."))
	return svc
}

// tagged gives a response the ETag of its mapping.
func tagged() op.Option { return op.Tagged(func(m *Mapping) uint64 { return m.Revision }) }

// declareAt declares the mapping operations under path. one and many are the singular and plural used
// in operation ids, and noun is used in summaries.
func (svc *Service) declareAt(r op.Router, path, one, many, noun, description string) {
	item, note := path+"/{id}", op.Details(description)
	svc.List = op.Add(r, "list-"+many, "GET "+path, svc.listMappings, op.Needs(access.MappingsRead), "List "+strings.ReplaceAll(many, "-", " "), note)
	svc.Get = op.Add(r, "get-"+one, "GET "+item, svc.getMapping, op.Needs(access.MappingsRead), "Get "+noun, tagged(), note)
	svc.Create = op.Add(r, "create-"+one, "POST "+path, svc.createMapping, op.Needs(access.MappingsWrite), "Create "+noun+" with a generated id", tagged(), note, op.Responds(http.StatusCreated))
	svc.Put = op.Add(r, "put-"+one, "PUT "+item, svc.putMapping, op.Needs(access.MappingsWrite), "Create or replace "+noun, tagged(),
		op.Details(strings.TrimSpace(description+" An API key that is bound to an owner can only replace existing mappings here, and must use POST to create one.")))
	svc.Delete = op.AddAction(r, "delete-"+one, "DELETE "+item, svc.deleteMapping, op.Needs(access.MappingsWrite), "Delete "+noun, note)
}
