package admin

import (
	"embed"
	"net/http"

	"github.com/wedsync/wedsync/edge/admin/internal/operator"
	"github.com/wedsync/wedsync/edge/admin/internal/planner"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
)

// Config configures [New].
type Config = site.Config

// OIDCConfig lets people sign in with OpenID Connect, if Issuer is set.
type OIDCConfig = site.OIDCConfig

// static holds the files that browsers load. The files under static/vendor are unmodified copies from the npm
// packages htmx.org and uplot. Their names include the version.
//
//go:embed static
var static embed.FS

// Admin serves /admin. It is safe for concurrent use.
type Admin struct{ *site.Server }

// New returns the admin page.
func New(cfg Config) *Admin { return &Admin{site.New(cfg, static)} }

// Mount registers the admin page's routes on mux.
func (a *Admin) Mount(mux *http.ServeMux) {
	router := a.Server.Mount(mux)
	new(planner.Handler).Route(router) // the navigation lists the pages in this order
	new(operator.Handler).Route(router)
}

// UPlot returns the script and style sheet of the uPlot chart library, for use in other pages.
func UPlot() (script, style string) { return site.UPlot(static) }
