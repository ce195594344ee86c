package api

import (
	"net/http"
	"sync/atomic"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/edge/access"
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

	wrongKeys wrongKeys

	analyticsDown atomic.Bool // the last SLO query to ClickHouse failed, and that was logged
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
func (a *API) Mount(mux *http.ServeMux) {
	h := huma.NewAPI(config(a.cfg.Version), authMux{mux, a, map[string]*fork{}})
	a.routeChannels(router{h, "channels"})
	a.routeListeners(router{h, "channels"})
	a.routeIntegrations(router{h, "integrations"})
	a.routeControls(router{h, "integrations"})
	a.routeMappings(router{h, "mappings"})
	a.routePreviews(router{h, "integrations"})
	a.routeCheck(router{h, "integrations"})
	a.routeProfiles(router{h, "integrations"})
	a.routeBackfill(router{h, "integrations"})
	a.routeDead(router{h, "dead letters"})
	a.routeDeliveries(router{h, "deliveries"})
	a.routeProgress(router{h, "deliveries"})
	a.routeEventTypes(router{h, "channels"})
	a.routeWaiting(router{h, "deliveries"})
	a.routeIncidents(router{h, "about"})
	a.routeAnalytics(router{h, "analytics"})
	a.routeLive(router{h, "analytics"})
	a.routeAudit(router{h, "audit"})
	a.routeKeys(router{h, "keys"})
	a.routePeople(router{h, "keys"})
	a.routePortal(router{h, "portal"})
	a.routeWeddings(router{h, "weddings"})
	a.routeFindWeddings(router{h, "weddings"})
	a.routePatchWedding(router{h, "weddings"})
	a.routeDuplicates(router{h, "weddings"})
	a.routeImports(router{h, "weddings"})
	a.routeSchedule(router{h, "weddings"})
	a.routeParticipants(router{h, "weddings"})
	a.routeContacts(router{h, "contacts"})
	a.routeRecipients(router{h, "weddings"})
	a.routePreflight(router{h, "weddings"})
	a.routeReview(router{h, "weddings"})
	a.routeExport(router{h, "weddings"})
	a.routeAgencies(router{h, "agencies"})
	a.routeMembers(router{h, "cluster"})
	a.routeActors(router{h, "cluster"})
	a.routeClusterKeys(router{h, "cluster"})
	a.routeAbout(router{h, "about"})
	a.routeSettings(router{h, "about"})
	a.routeBackup(router{h, "about"})
	mux.HandleFunc("POST /api/channels/{name}/publish", a.publish)
	mux.HandleFunc("POST /api/events", a.publishEvents)
	document(h.OpenAPI())
}

// body is a response with a body.
type body[T any] struct{ Body T }

// tagged is a response with a body and its ETag.
type tagged[T any] struct {
	ETag string `header:"ETag"`
	Body T
}

// page is one page of a list.
type page[T any] struct {
	Items []T    `json:"items" nullable:"false"`
	Next  string `json:"next,omitempty" doc:"Pass this as after to get the next page. Omitted on the last page."`
}

// pageInput selects one page of a list that has no filters.
type pageInput struct {
	After string `query:"after" doc:"Pagination cursor: the value of next from the previous page."`
	Limit int    `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"The maximum number of items to return."`
}

var _ huma.StatusError = (*problem.Problem)(nil)
