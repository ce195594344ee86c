package api

import (
	"net/http"
	"net/netip"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/op"
)

// API serves the operations of its services under /api. It is safe for concurrent use.
type API struct {
	*Services

	cfg       Config
	routes    []*op.Spec
	limits    ingest.Limits // for the body of a publish request
	wrongKeys wrongKeys
}

// New returns the API.
func New(cfg Config) *API {
	a := &API{cfg: cfg, limits: ingest.Limits{}.Around()}
	a.Services, a.routes = newServices(cfg)
	return a
}

// Mount registers the API's routes on mux.
func (a *API) Mount(mux *http.ServeMux) { a.mount(mux) }

func (a *API) mount(mux *http.ServeMux) *huma.OpenAPI {
	h := huma.NewAPI(config(a.cfg.Version), authMux{mux, a, map[string]*fork{}})
	for _, spec := range a.routes {
		register(h, spec)
	}
	mux.HandleFunc("POST /api/channels/{name}/publish", a.publishing(a.publishOne))
	mux.HandleFunc("POST /api/events", a.publishing(a.publishAll))
	document(h.OpenAPI())
	return h.OpenAPI()
}

// As returns the caller for whom a page calls the services. The request supplies the address for audit records.
func (a *API) As(who *access.Caller, r *http.Request) op.Caller {
	c := op.Caller{Caller: a.empower(who), From: a.cfg.Source(r)}
	if c.Plans() {
		c.ChangedBy = op.ByPlanner
	}
	return c
}

// SourceOf returns the address of the client that sent a request.
func (a *API) SourceOf(r *http.Request) netip.Addr { return a.cfg.Source(r) }

// StoredWeddings returns all weddings. They check no permissions.
func (a *API) StoredWeddings() *weddings.Client { return a.cfg.Weddings }
