package portal

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
)

// Config is what New needs. API, Sessions, Calendars and Codes must be given.
type Config struct {
	API       *api.API // its Mount must be called before the page is asked for
	Sessions  *access.Sessions
	Calendars *Calendars
	Codes     Codes    // the log's bucket "answers": a code is good for minutes
	Frames    []string // origins whose pages may show this one in a frame, such as https://planner.example
	Logger    zerolog.Logger
	Now       func() time.Time // default time.Now
}

// Portal serves /portal. It is safe for concurrent use.
type Portal struct {
	cfg       Config
	assets    assets
	frames    string // as a policy names them
	same      *http.CrossOriginProtection
	endpoints []string // what is served to guests, as http.ServeMux takes it
}

// New returns the page, or an error that names what is missing in the configuration.
func New(cfg Config) (*Portal, error) {
	if cfg.API == nil || cfg.Sessions == nil || cfg.Calendars == nil || cfg.Codes == nil {
		return nil, errors.New("portal: Config.API, Sessions, Calendars and Codes are required")
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	p := &Portal{cfg: cfg, assets: loadAssets(), frames: "'none'", same: http.NewCrossOriginProtection()}
	if len(cfg.Frames) > 0 {
		p.frames = strings.Join(cfg.Frames, " ")
	}
	p.same.SetDenyHandler(http.HandlerFunc(p.refuseOrigin))
	return p, nil
}

// home is the first page.
const home = "/portal"

// Mount puts the page into the mux.
func (p *Portal) Mount(mux *http.ServeMux) {
	p.routeEntry(mux)
	p.routeSent(mux)
	p.routeNotify(mux)
	p.routeCalendar(mux)
	p.routeSystems(mux)
	mux.HandleFunc("GET /portal/assets/{name}", p.assets.serve)
	mux.HandleFunc("GET /portal/colors/{color}", serveColors)
	mux.Handle("/portal/", p.guest(p.nothing))
}

// door adds what is served to guests.
func (p *Portal) endpoint(mux *http.ServeMux, pattern string, h func(http.ResponseWriter, *visit)) {
	p.endpoints = append(p.endpoints, pattern)
	mux.Handle(pattern, p.guest(h))
}
