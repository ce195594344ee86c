package admin

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

// site is the registry of pages and routes.
type site struct {
	admin     *Admin
	mux       *http.ServeMux
	pages     []*page  // in navigation order
	endpoints []string // ServeMux patterns of the other routes that need a session
}

// page describes one page of the site.
type page struct {
	path  string       // ServeMux path pattern
	name  string       // label in the navigation; empty if the page is not listed
	icon  string       // name of the icon next to the label
	group string       // heading in the navigation; empty for the planner's pages
	under string       // path of the navigation entry to highlight
	scope access.Scope // scope required to see the page
	show  func(*visit) (screen, error)

	orScope  access.Scope // a scope that is enough instead; optional
	planners bool         // see access.Caller.Plans
}

// The headings in the navigation.
const (
	integrationsGroup = "Integrations"
	operationsGroup   = "Operations"
)

// refusal returns the reason why the key may not see the page, or nil.
func (p *page) refusal(v *visit) error {
	switch {
	case !v.may(p.scope) && (p.orScope == "" || !v.may(p.orScope)):
		return problem.New(problem.ScopeMissing, "this page requires the scope %s; you have %s", p.scope, v.Caller().Scopes())
	case p.planners:
		return v.requirePlanner()
	}
	return nil
}

// screen is the content of a page for one request.
type screen struct {
	title  string
	body   templ.Component
	live   []part
	charts bool // load the chart library
}

// part is a piece of a screen that is sent again whenever it changes. Its component must be one element with the
// part's ID. It is shared by all keys with the same rights, so it must not identify the signed-in user.
type part struct {
	id   string
	body templ.Component
}

// visit is a request with a valid session.
type visit struct {
	*http.Request
	api.Local
	admin *Admin
	page  *page // nil for an action
	token string
}

// may reports whether the signed-in key has a scope.
func (v *visit) may(s access.Scope) bool { return v.Caller().Has(s) }

// allOwners reports whether the key is neither bound to an owner nor restricted to some channels.
func (v *visit) allOwners() bool { return !v.Caller().Limited() }

func (v *visit) requirePlanner() error {
	if !v.Caller().Plans() {
		return problem.New(problem.OwnerBound, "this page is for planners, but your access is limited to one owner or to some channels")
	}
	return nil
}

func (v *visit) now() time.Time { return v.admin.cfg.Now() }

// query returns a query parameter.
func (v *visit) query(name string) string { return v.URL.Query().Get(name) }

// htmx reports whether htmx made the request and expects a fragment.
func (v *visit) htmx() bool { return isHTMX(v.Request) }

func isHTMX(r *http.Request) bool { return r.Header.Get("HX-Request") == "true" }

// menu returns the navigation entries that the signed-in key may see.
func (v *visit) menu() []*page {
	return slices.DeleteFunc(slices.Clone(v.admin.site.pages), func(p *page) bool { return p.name == "" || p.refusal(v) != nil })
}

// maxForm is the maximum size of a request body, in bytes.
const maxForm = 256 << 10

// page registers a page and its live stream.
func (s *site) page(p page) {
	s.pages = append(s.pages, &p)
	s.mux.Handle("GET "+p.path, s.admin.signedIn(func(w http.ResponseWriter, v *visit) { s.admin.showPage(w, v, &p) }))
	s.mux.Handle("GET "+p.path+"/live", s.admin.signedIn(func(w http.ResponseWriter, v *visit) { s.admin.showLive(w, v, &p) }))
}

// part registers a fragment that a page loads with hx-get.
func (s *site) part(path string, component func(*visit) (templ.Component, error)) {
	s.endpoint("GET "+path, func(w http.ResponseWriter, v *visit) { s.answer(w, v, component) })
}

// endpoint registers any other route that needs a session.
func (s *site) endpoint(pattern string, h func(http.ResponseWriter, *visit)) {
	s.endpoints = append(s.endpoints, pattern)
	s.mux.Handle(pattern, s.admin.signedIn(h))
}

// act registers a POST action. The component that do returns is swapped into the form's target, unless do also returns
// an error, which is then shown instead.
func (s *site) act(path string, do func(*visit) (templ.Component, error)) {
	s.endpoint("POST "+path, func(w http.ResponseWriter, v *visit) {
		if err := v.ParseForm(); err != nil {
			s.admin.fail(w, v, formProblem(err))
			return
		}
		s.answer(w, v, do)
	})
}

// about returns a handler that first finds its subject in the request.
func about[T, R any](find func(*visit) (T, error), do func(*visit, T) (R, error)) func(*visit) (R, error) {
	return func(v *visit) (none R, err error) {
		subject, err := find(v)
		if err != nil {
			return none, err
		}
		return do(v, subject)
	}
}

// forPlanners refuses a visitor who is not a planner before it calls do.
func forPlanners(do func(*visit) (templ.Component, error)) func(*visit) (templ.Component, error) {
	return func(v *visit) (templ.Component, error) {
		if err := v.requirePlanner(); err != nil {
			return nil, err
		}
		return do(v)
	}
}

// goTo is a component that redirects to another page. Both actions and pages can return it.
type goTo string

// Render writes nothing. Admin.respond sends the redirect.
func (goTo) Render(context.Context, io.Writer) error { return nil }

// asNotice wraps an action's result to show it among the notices instead of in the form's target.
type asNotice struct{ templ.Component }

// answer sends a component as a fragment to htmx, and as a full page to any other client.
func (s *site) answer(w http.ResponseWriter, v *visit, component func(*visit) (templ.Component, error)) {
	body, err := component(v)
	if _, ok := body.(asNotice); ok {
		toNotices(w)
	}
	s.admin.respond(w, v, screen{title: "wedsync", body: body}, body, err)
}

func formProblem(err error) error {
	if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return problem.Of(err)
	}
	return problem.New(problem.FieldInvalid, "the form could not be read; reload the page")
}

// open checks the page's scope and builds its screen.
func (p *page) open(v *visit) (screen, error) {
	switch err := p.refusal(v); {
	case err == nil:
		return p.show(v)
	case p.path == home && v.seesWeddings():
		return screen{body: goTo(weddingsPath)}, nil
	default:
		return screen{}, err
	}
}

func (a *Admin) showPage(w http.ResponseWriter, v *visit, p *page) {
	v.page = p
	s, err := p.open(v)
	a.respond(w, v, s, content(v, s), err)
}

// respond sends an error, a redirect or a screen. htmx gets the fragment instead of the whole screen.
func (a *Admin) respond(w http.ResponseWriter, v *visit, s screen, fragment templ.Component, err error) {
	to, leads := s.body.(goTo)
	switch {
	case err != nil:
		a.fail(w, v, err)
	case leads && v.htmx():
		w.Header().Set("HX-Redirect", string(to))
	case leads:
		http.Redirect(w, v.Request, string(to), http.StatusSeeOther)
	case v.htmx():
		a.send(w, v.Request, http.StatusOK, fragment)
	default:
		a.send(w, v.Request, http.StatusOK, v.layout(s))
	}
}

// fail shows an error, as a notice for htmx requests and as a full page otherwise.
func (a *Admin) fail(w http.ResponseWriter, v *visit, err error) {
	p := problem.Of(err)
	told := *p
	told.RequestID = w.Header().Get(problem.RequestIDHeader)
	if o, ok := w.(problem.Observer); ok {
		o.Observe(&told)
	}
	if v.htmx() {
		toNotices(w)
		a.send(w, v.Request, p.Status, failure(&told))
		return
	}
	a.send(w, v.Request, p.Status, v.layout(screen{title: titleOf(p), body: errorPage(&told)}))
}

// toNotices makes htmx insert the response among the notices.
func toNotices(w http.ResponseWriter) {
	w.Header().Set("HX-Retarget", "#notices")
	w.Header().Set("HX-Reswap", "afterbegin")
}

// minCompressed is the smallest body that is worth compressing, in bytes.
const minCompressed = 1400

// send renders and sends a response that must not be cached.
func (a *Admin) send(w http.ResponseWriter, r *http.Request, status int, body templ.Component) {
	var b bytes.Buffer
	if err := body.Render(r.Context(), &b); err != nil {
		a.cfg.Logger.Error().Err(err).Str("route", r.Pattern).Msg("could not render a page")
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
func (a *Admin) notFound(w http.ResponseWriter, v *visit) {
	a.fail(w, v, problem.New(problem.NotFound, "there is no page at %.200q", v.URL.Path))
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

// newForm returns an idempotency token for a form that creates an object. The token is part of the page's URL, so
// going back or clicking twice leads to the existing object instead of creating another.
func newForm() string { return rand.Text() }

// wrongField returns a problem that is shown next to one form field.
func wrongField(code, field, reason string) error {
	return wrongFields(code, reason, []problem.Field{{Field: field, Reason: reason}})
}

// wrongFields is like wrongField, for several fields.
func wrongFields(code, detail string, wrong []problem.Field) error {
	p := problem.New(code, "%s", detail)
	p.Errors = wrong
	return p
}

// pageOf returns the requested page of a list, starting at 1, and the number of pages.
func (v *visit) pageOf(items, size int) (page, pages int) {
	pages = max(1, (items+size-1)/size)
	page, _ = strconv.Atoi(v.query("page"))
	return min(max(page, 1), pages), pages
}

// pager is the place of a page in a list of the items found. Pages start at 1.
type pager struct{ page, pages, found int }

// shownOf returns the items on the requested page of a list.
func shownOf[T any](v *visit, all []T) ([]T, pager) {
	page, pages := v.pageOf(len(all), shownAtOnce)
	return all[(page-1)*shownAtOnce : min(page*shownAtOnce, len(all))], pager{page, pages, len(all)}
}
