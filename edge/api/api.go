package api

import (
	"context"
	"net/http"
	"sync/atomic"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/problem"
)

// API serves /api. It is safe for concurrent use.
type API struct {
	cfg    Config
	limits ingest.Limits // of a publish body

	insecure *access.Caller // who everybody is where Insecure says so

	operations map[string]*huma.Operation // by id; written by Mount

	wrongKeys wrongKeys
	waits     waitingBook
	told      toldBook
	spells    spells

	numbersAway atomic.Bool // ClickHouse did not answer last; it has been logged
}

// New returns the API, or an error that names what is wrong with the configuration.
func New(cfg Config) (*API, error) {
	cfg = cfg.WithDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	return &API{cfg: cfg, limits: ingest.Limits{}.Around(), insecure: access.Everybody("insecure"), operations: map[string]*huma.Operation{}}, nil
}

// Mount puts the API into the mux.
func (a *API) Mount(mux *http.ServeMux) {
	h := huma.NewAPI(config(a.cfg.Version), doors{mux, a, map[string]*fork{}})
	a.routeChannels(h)
	a.routeListeners(h)
	a.routeIntegrations(h)
	a.routeControls(h)
	a.routeMappings(h)
	a.routePreviews(h)
	a.routeCheck(h)
	a.routeProfiles(h)
	a.routeBackfill(h)
	a.routeDead(h)
	a.routeDeliveries(h)
	a.routeProgress(h)
	a.routeEventTypes(h)
	a.routeWaiting(h)
	a.routeIncidents(h)
	a.routeAnalytics(h)
	a.routeLive(h)
	a.routeAudit(h)
	a.routeKeys(h)
	a.routePortal(h)
	a.routeWeddings(h)
	a.routeFindWeddings(h)
	a.routeExport(h)
	a.routeMembers(h)
	a.routeClusterKeys(h)
	a.routeAbout(h)
	a.routeBackup(h)
	mux.HandleFunc("POST /api/channels/{name}/publish", a.publish)
	mux.HandleFunc("POST /api/events", a.publishEvents)
	document(h.OpenAPI())
}

// handle registers an operation whose errors are told by problemOf.
func handle[I, O any](h huma.API, op huma.Operation, f func(context.Context, *I) (*O, error)) {
	op.Responses = map[string]*huma.Response{"default": problemResponse(h.OpenAPI())}
	if writes(&op) {
		op.Parameters = append(op.Parameters, idempotencyParam())
	}
	huma.Register(h, op, func(ctx context.Context, in *I) (*O, error) {
		out, err := f(ctx, in)
		if err != nil {
			return nil, problemOf(err)
		}
		return out, nil
	})
}

// body is an answer with a body.
type body[T any] struct{ Body T }

// tagged is one with the ETag of what it shows.
type tagged[T any] struct {
	ETag string `header:"ETag"`
	Body T
}

// page is one page of a list.
type page[T any] struct {
	Items []T    `json:"items" nullable:"false"`
	Next  string `json:"next,omitempty" doc:"Pass this as after to get the next page. Omitted on the last page."`
}

var _ huma.StatusError = (*problem.Problem)(nil)
