package site

import (
	"bytes"
	"compress/gzip"
	"context"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
)

// Router is the registry of pages and routes.
type Router struct {
	Server    *Server
	mux       *http.ServeMux
	pages     []*Page  // in navigation order
	endpoints []string // ServeMux patterns of the other routes that need a session
}

// Page describes one page of the site.
type Page struct {
	Path  string       // ServeMux path pattern
	Name  string       // label in the navigation; empty if the page is not listed
	Icon  string       // name of the icon next to the label
	Group string       // heading in the navigation; empty for the planner's pages
	Under string       // path of the navigation entry to highlight
	Scope access.Scope // scope required to see the page
	Show  func(*Visit) (Screen, error)

	OrScope  access.Scope // a scope that is enough instead; optional
	Planners bool         // see access.Caller.Plans
}

// The headings in the navigation.
const (
	IntegrationsGroup = "Integrations"
	OperationsGroup   = "Operations"
)

// refusal returns the reason why the key may not see the page, or nil.
func (p *Page) refusal(v *Visit) error {
	switch {
	case !v.May(p.Scope) && (p.OrScope == "" || !v.May(p.OrScope)):
		return problem.New(problem.ScopeMissing, "this page requires the scope %s; you have %s", p.Scope, v.Caller().Scopes())
	case p.Planners:
		return v.RequirePlanner()
	}
	return nil
}

// Screen is the content of a page for one request.
type Screen struct {
	Title  string
	Body   templ.Component
	Live   []Part
	Charts bool // load the chart library
}

// Part is a piece of a screen that is sent again whenever it changes. Its component must be one element with the
// part's ID. It is shared by all keys with the same rights, so it must not identify the signed-in user.
type Part struct {
	ID   string
	Body templ.Component
}

// MaxForm limits the size of a form sent from the admin page; if exceeded: body_too_large.
const MaxForm = 256 << 10

// Page registers a page and its live stream.
func (s *Router) Page(p Page) {
	s.pages = append(s.pages, &p)
	s.mux.Handle("GET "+p.Path, s.Server.signedIn(func(w http.ResponseWriter, v *Visit) { s.Server.showPage(w, v, &p) }))
	s.mux.Handle("GET "+p.Path+"/live", s.Server.signedIn(func(w http.ResponseWriter, v *Visit) { s.Server.showLive(w, v, &p) }))
}

// Redirect makes a path lead to a page, with or without a final slash.
func (s *Router) Redirect(path, to string) {
	s.mux.Handle("GET "+path, http.RedirectHandler(to, http.StatusSeeOther))
	s.mux.Handle("GET "+path+"/{$}", http.RedirectHandler(to, http.StatusSeeOther))
}

// Part registers a fragment that a page loads with hx-get.
func (s *Router) Part(path string, component func(*Visit) (templ.Component, error)) {
	s.Endpoint("GET "+path, func(w http.ResponseWriter, v *Visit) { s.Answer(w, v, component) })
}

// Endpoint registers any other route that needs a session.
func (s *Router) Endpoint(pattern string, h func(http.ResponseWriter, *Visit)) {
	s.endpoints = append(s.endpoints, pattern)
	s.mux.Handle(pattern, s.Server.signedIn(h))
}

// Act registers a POST action. The component that do returns is swapped into the form's target, unless do also returns
// an error, which is then shown instead.
func (s *Router) Act(path string, do func(*Visit) (templ.Component, error)) {
	s.Endpoint("POST "+path, func(w http.ResponseWriter, v *Visit) {
		if err := v.ParseForm(); err != nil {
			s.Server.Fail(w, v, FormProblem(err))
			return
		}
		s.Answer(w, v, do)
	})
}

// About returns a handler that first finds its subject in the request.
func About[T, R any](find func(*Visit) (T, error), do func(*Visit, T) (R, error)) func(*Visit) (R, error) {
	return func(v *Visit) (none R, err error) {
		subject, err := find(v)
		if err != nil {
			return none, err
		}
		return do(v, subject)
	}
}

// ForPlanners refuses a visitor who is not a planner before it calls do.
func ForPlanners(do func(*Visit) (templ.Component, error)) func(*Visit) (templ.Component, error) {
	return func(v *Visit) (templ.Component, error) {
		if err := v.RequirePlanner(); err != nil {
			return nil, err
		}
		return do(v)
	}
}

// GoTo is a component that redirects to another page. Both actions and pages can return it.
type GoTo string

// Render writes nothing. Server.respond sends the redirect.
func (GoTo) Render(context.Context, io.Writer) error { return nil }

// AsNotice wraps an action's result to show it among the notices instead of in the form's target.
type AsNotice struct{ templ.Component }

// Answer sends a component as a fragment to htmx, and as a full page to any other client.
func (s *Router) Answer(w http.ResponseWriter, v *Visit, component func(*Visit) (templ.Component, error)) {
	body, err := component(v)
	if _, ok := body.(AsNotice); ok {
		toNotices(w)
	}
	s.Server.respond(w, v, Screen{Title: "wedsync", Body: body}, body, err)
}

// open checks the page's scope and builds its screen. A planner's page reads each wedding from the log only once.
func (p *Page) open(v *Visit) (Screen, error) {
	if p.Planners {
		v.Request = v.WithContext(v.Server.Config.API.StoredWeddings().WithReadCache(v.Context()))
	}
	switch err := p.refusal(v); {
	case err == nil:
		return p.Show(v)
	case p.Path == HomePath && v.SeesWeddings():
		return Screen{Body: GoTo(WeddingsPath)}, nil
	default:
		return Screen{}, err
	}
}

func (srv *Server) showPage(w http.ResponseWriter, v *Visit, p *Page) {
	v.page = p
	s, err := p.open(v)
	srv.respond(w, v, s, content(v, s), err)
}

// respond sends an error, a redirect or a screen. htmx gets the fragment instead of the whole screen.
func (srv *Server) respond(w http.ResponseWriter, v *Visit, s Screen, fragment templ.Component, err error) {
	to, leads := s.Body.(GoTo)
	switch {
	case err != nil:
		srv.Fail(w, v, err)
	case leads && v.htmx():
		w.Header().Set("HX-Redirect", string(to))
	case leads:
		http.Redirect(w, v.Request, string(to), http.StatusSeeOther)
	case v.htmx():
		srv.send(w, v.Request, http.StatusOK, fragment)
	default:
		srv.send(w, v.Request, http.StatusOK, v.layout(s))
	}
}

// Fail shows an error, as a notice for htmx requests and as a full page otherwise.
func (srv *Server) Fail(w http.ResponseWriter, v *Visit, err error) {
	p := v.Problem(err)
	p.RequestID = w.Header().Get(problem.RequestIDHeader)
	p.Notify(w)
	if v.htmx() {
		toNotices(w)
		srv.send(w, v.Request, p.Status, failure(p))
		return
	}
	srv.send(w, v.Request, p.Status, v.layout(Screen{Title: titleOf(p), Body: errorPage(p)}))
}

// toNotices makes htmx insert the response among the notices.
func toNotices(w http.ResponseWriter) {
	w.Header().Set("HX-Retarget", "#notices")
	w.Header().Set("HX-Reswap", "afterbegin")
}

// minCompressed is the smallest body that is worth compressing, in bytes.
const minCompressed = 1400

// send renders and sends a response that must not be cached.
func (srv *Server) send(w http.ResponseWriter, r *http.Request, status int, body templ.Component) {
	var b bytes.Buffer
	if err := body.Render(r.Context(), &b); err != nil {
		srv.Config.Logger.Error().Err(err).Str("route", r.Pattern).Msg("could not render a page")
		problem.Write(w, r, problem.New(problem.Internal, "the page could not be rendered; see the node's log for details"))
		return
	}
	h := w.Header()
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Cache-Control", "no-store")
	if b.Len() < minCompressed {
		w.WriteHeader(status)
		_, _ = w.Write(b.Bytes())
		return
	}
	sendZipped(w, r, status, b.Bytes(), zip(b.Bytes(), gzip.BestSpeed))
}

// notFound handles every unknown path.
func (srv *Server) notFound(w http.ResponseWriter, v *Visit) {
	srv.Fail(w, v, problem.New(problem.NotFound, "there is no page at %.200q", v.URL.Path))
}

// isAdminURL reports whether a URL is a local path under /admin/. It rejects backslashes because browsers treat
// them as slashes, so "/admin/../\evil.example" would lead to another site.
func isAdminURL(to string) bool {
	u, err := url.Parse(to)
	if err != nil || strings.Contains(to, `\`) {
		return false
	}
	relative := u.Scheme == "" && u.Host == ""
	return relative && strings.HasPrefix(u.Path, "/admin/") && u.Path != "/admin/"
}
