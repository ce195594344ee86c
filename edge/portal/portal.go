package portal

import (
	"errors"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/internal/window"
)

// Config configures [New]. API, Sessions, Calendars and Codes are required.
type Config struct {
	API       *api.API // must be mounted before the portal serves requests
	Sessions  *access.Sessions
	Calendars *Calendars
	Codes     Codes    // the event log's short-lived "answers" bucket
	Frames    []string // origins that may embed the portal in a frame, such as https://planner.example
	URL       string   // the public URL, for the addresses of calendars; by default, taken from each request
	Logger    zerolog.Logger
	Now       func() time.Time // default time.Now

	Live         LiveTokens // if nil, open call sheets notice changes only once a minute
	PlannerPhone string     // shown on call sheets, with its country code, such as +49 171 2345678; may be empty

	Google adapter.OAuthClient // if it has an ID, suppliers can connect a Google calendar; it must be the registry's too
}

// Portal serves /portal and the confirmation pages below /c/. It is safe for concurrent use.
type Portal struct {
	cfg       Config
	assets    assets
	frames    string // value of the frame-ancestors directive
	same      *http.CrossOriginProtection
	badLinks  *window.Counter[netip.Addr]
	endpoints []string // ServeMux patterns of the routes that need a session
}

// New returns a portal. It fails if a required field of cfg is missing.
func New(cfg Config) (*Portal, error) {
	if cfg.API == nil || cfg.Sessions == nil || cfg.Calendars == nil || cfg.Codes == nil {
		return nil, errors.New("portal: Config.API, Sessions, Calendars and Codes are required")
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Calendars.use(cfg.API.EngineWeddings())
	p := &Portal{cfg: cfg, assets: loadAssets(), frames: "'none'", same: http.NewCrossOriginProtection()}
	p.badLinks = window.New[netip.Addr](time.Minute)
	if len(cfg.Frames) > 0 {
		p.frames = strings.Join(cfg.Frames, " ")
	}
	p.same.SetDenyHandler(http.HandlerFunc(p.refuseOrigin))
	return p, nil
}

// home is the path of the start page.
const home = "/portal"

// Mount registers the portal's routes on mux.
func (p *Portal) Mount(mux *http.ServeMux) {
	p.routeLinks(mux)
	p.routeEntry(mux)
	p.routeNext(mux)
	p.routeSent(mux)
	p.routeNotify(mux)
	p.routeCalendar(mux)
	p.routeSystems(mux)
	mux.HandleFunc("GET /portal/assets/{name}", p.assets.serve)
	mux.HandleFunc("GET /portal/colors/{color}", serveColors)
	mux.Handle("/portal/", p.guest(p.notFound))
}

// endpoint registers a route that needs a guest session.
func (p *Portal) endpoint(mux *http.ServeMux, pattern string, h handler) {
	p.endpoints = append(p.endpoints, pattern)
	mux.Handle(pattern, p.guest(h))
}
