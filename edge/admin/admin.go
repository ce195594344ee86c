package admin

import (
	"context"
	"errors"
	"net/http"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/internal/window"
)

// Config configures [New]. API and Sessions are required.
type Config struct {
	API      *api.API // must be mounted before the admin page serves requests
	Sessions *access.Sessions
	People   *access.People // the same as the API's; if it is nil, only API keys sign in
	OIDC     OIDCConfig     // requires People
	Node     string         // name of this node
	Version  string         // release version, shown in the navigation
	Logger   zerolog.Logger
	Now      func() time.Time // default time.Now
}

// Admin serves /admin. It is safe for concurrent use.
type Admin struct {
	cfg          Config
	assets       assets
	site         site
	fleets       cache[*fleet]
	incidents    cache[[]alerts.Incident]
	deadCounts   cache[int]
	finished     cache[finishedPage]
	participants cache[map[string]*api.Supplier]
	contacts     cache[[]actors.Contact]
	paces        cache[pace]
	tables       cache[*objectives]
	live         *live
	same         *http.CrossOriginProtection
	link         atomic.Pointer[signInLink]
	codes        *window.Counter[netip.Addr] // sign-in codes by source; the unspecified address counts all
	provider     atomic.Pointer[oidc.Provider]
}

// New returns the admin page. It fails if a required field of cfg is missing.
func New(cfg Config) (*Admin, error) {
	if cfg.API == nil || cfg.Sessions == nil {
		return nil, errors.New("admin: Config.API and Sessions are required")
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	a := &Admin{cfg: cfg, assets: loadAssets(), live: newLive(cfg.Logger), same: http.NewCrossOriginProtection(), codes: window.New[netip.Addr](time.Hour)}
	a.same.SetDenyHandler(http.HandlerFunc(a.refuseOrigin))
	return a, nil
}

// Mount registers the admin page's routes on mux.
func (a *Admin) Mount(mux *http.ServeMux) {
	a.site = site{admin: a, mux: mux}
	a.routeSessions()
	a.routeWeddings(&a.site)
	a.routeSuppliers(&a.site)
	a.routePeople(&a.site)
	a.routeSetup(&a.site)
	a.routeOverview(&a.site)
	a.routeDeliveries(&a.site)
	a.routeDead(&a.site)
	a.routeDelivery(&a.site)
	a.routeIntegration(&a.site)
	a.routeSettings(&a.site)
	a.routeConnect(&a.site)
	a.routeMappings(&a.site)
	a.routeChannels(&a.site)
	a.routeObjectives(&a.site)
	a.routeAudit(&a.site)
	a.routeDownloads(&a.site)
	a.routeAgencies(&a.site)
	a.routeKeys(&a.site)
	a.routePortal(&a.site)
	a.routeCluster(&a.site)
	a.routeActors(&a.site)
	mux.Handle("GET /admin/assets/{name}", http.HandlerFunc(a.assets.serve))
	mux.Handle("GET /{$}", http.RedirectHandler(startPath, http.StatusSeeOther))
	mux.Handle("GET /admin", http.RedirectHandler(startPath, http.StatusSeeOther))
	mux.Handle("/admin/", a.signedIn(a.notFound))
}

// Shutdown closes all live streams, so that browsers reconnect to another node. It waits until the views have
// stopped or ctx is done.
func (a *Admin) Shutdown(ctx context.Context) error { return a.live.shutdown(ctx) }

// home is the overview of integrations. It sends a planner on to Weddings.
const home = "/admin/integrations/channels"
