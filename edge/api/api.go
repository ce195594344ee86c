package api

import (
	"net/http"
	"sync/atomic"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api/internal/roster"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/problem"
)

// API serves /api. It is safe for concurrent use.
type API struct {
	cfg    Config
	limits ingest.Limits // for the body of a publish request

	registry *registry.Registry // nil if the integrations are kept elsewhere
	insecure *access.Caller     // the identity of every caller if Config.Insecure is set

	operations map[string]*huma.Operation // by id; written by Mount

	wrongKeys       wrongKeys
	supplierDetails roster.Cache

	analyticsDown atomic.Bool // the last SLO query to ClickHouse failed, and that was logged
	profiling     atomic.Bool // a CPU profile or an execution trace is being recorded
}

// New returns the API. It fails if the configuration is invalid.
func New(cfg Config) (*API, error) {
	cfg = cfg.WithDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if cfg.Incidents == nil {
		cfg.Incidents = cfg.newFinder()
	}
	a := &API{cfg: cfg, limits: ingest.Limits{}.Around(), insecure: access.Everybody("insecure"), operations: map[string]*huma.Operation{}}
	a.registry, _ = cfg.Integrations.(*registry.Registry)
	return a, nil
}

// Mount registers the API's routes on mux.
func (a *API) Mount(mux *http.ServeMux) { a.mount(mux) }

func (a *API) mount(mux *http.ServeMux) *huma.OpenAPI {
	h := huma.NewAPI(config(a.cfg.Version), authMux{mux, a, map[string]*fork{}})
	under := func(tag string, routes ...func(router)) {
		for _, route := range routes {
			route(router{h, tag})
		}
	}
	under("channels", a.routeChannels, a.routeListeners, a.routeEventTypes)
	under("integrations", a.routeIntegrations, a.routeControls, a.routePreviews, a.routeCheck, a.routeProfiles, a.routeBackfill)
	under("mappings", a.routeMappings)
	under("dead letters", a.routeDead)
	under("deliveries", a.routeDeliveries, a.routeProgress, a.routeWaiting)
	under("analytics", a.routeAnalytics, a.routeLive)
	under("audit", a.routeAudit)
	under("keys", a.routeKeys, a.routePeople)
	under("portal", a.routePortal)
	under("weddings", a.routeWeddings, a.routeFindWeddings, a.routePatchWedding, a.routeConflicts, a.routeDuplicates, a.routeImports, a.routeExport)
	under("weddings", a.routeSchedule, a.routeParticipants, a.routeRecipients, a.routeRemarks, a.routePreflight, a.routeReview)
	under("weddings", a.routeDrafts, a.routeCouple, a.routeAttention, a.routeOutbox)
	under("contacts", a.routeContacts, a.routeContactImport)
	under("agencies", a.routeAgencies)
	under("cluster", a.routeMembers, a.routeActors, a.routeClusterKeys)
	under("about", a.routeAbout, a.routeIncidents, a.routeSettings, a.routeBackup, a.routePprof)
	mux.HandleFunc("POST /api/channels/{name}/publish", a.publish)
	mux.HandleFunc("POST /api/events", a.publishEvents)
	document(h.OpenAPI())
	return h.OpenAPI()
}

// body is a response with a body.
type body[T any] struct{ Body T }

// tagged is a response with a body and its ETag.
type tagged[T any] struct {
	ETag string `header:"ETag"`
	Body T
}

// changed is the response to a change of a wedding. Its status says whether the change is complete.
type changed[T any] struct {
	Status int
	ETag   string `header:"ETag"`
	Body   T
}

// page is one page of a list.
type page[T any] struct {
	Items []T    `json:"items" nullable:"false"`
	Next  string `json:"next,omitempty" doc:"Pass this as after to get the next page. Omitted on the last page."`
}

// listed returns the response with a page of items, which may be nil.
func listed[T any](items []T, next string) *body[page[T]] {
	return &body[page[T]]{page[T]{append([]T{}, items...), next}}
}

// pageInput selects one page of a list that has no filters.
type pageInput struct {
	After string `query:"after" doc:"Pagination cursor: the value of next from the previous page."`
	Limit int    `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"The maximum number of items to return."`
}

var _ huma.StatusError = (*problem.Problem)(nil)
