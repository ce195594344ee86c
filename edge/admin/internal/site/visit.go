package site

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

// Trimmed returns a query parameter without surrounding spaces.
func (v *Visit) Trimmed(name string) string { return strings.TrimSpace(v.Query(name)) }

// who returns the name of the signed-in person or key.
func (v *Visit) who() string {
	return cmp.Or(v.Server.Config.API.Keys.PersonName(v.Caller().PersonID()), v.Caller().Actor())
}

// Visit is a request with a valid session.
type Visit struct {
	*http.Request
	*api.Services
	Server *Server
	page   *Page // nil for an action
	Token  string
	caller op.Caller
}

// Context returns the request's context, in which the services act for the visitor.
func (v *Visit) Context() context.Context { return op.WithCaller(v.Request.Context(), v.caller) }

// Caller returns the signed-in key or person.
func (v *Visit) Caller() *access.Caller { return v.caller.Caller }

// May reports whether the signed-in key has a scope.
func (v *Visit) May(s access.Scope) bool { return v.Caller().Has(s) }

// AllOwners reports whether the key is neither bound to an owner nor restricted to some channels.
func (v *Visit) AllOwners() bool { return !v.Caller().Limited() }

// RequirePlanner returns a problem unless the visitor is a planner.
func (v *Visit) RequirePlanner() error {
	if !v.Caller().Plans() {
		return problem.New(problem.OwnerBound, "this page is for planners, but your access is limited to one owner or to some channels")
	}
	return nil
}

// Now returns the node's time.
func (v *Visit) Now() time.Time { return v.Server.Config.Clock.Now() }

// Query returns a query parameter.
func (v *Visit) Query(name string) string { return v.URL.Query().Get(name) }

// htmx reports whether htmx made the request and expects a fragment.
func (v *Visit) htmx() bool { return isHTMX(v.Request) }

// Streams reports whether the visit renders a page for its live stream.
func (v *Visit) Streams() bool { return v.page != nil && v.Pattern == "GET "+v.page.Path+"/live" }

func isHTMX(r *http.Request) bool { return r.Header.Get("HX-Request") == "true" }

// menu returns the navigation entries that the signed-in key may see.
func (v *Visit) menu() []*Page {
	return slices.DeleteFunc(slices.Clone(v.Server.router.pages), func(p *Page) bool { return p.Name == "" || p.refusal(v) != nil })
}

// SeesWeddings reports whether the key may open the planner's pages.
func (v *Visit) SeesWeddings() bool { return v.May(access.WeddingsRead) && v.Caller().Plans() }

// PlannerOnly reports whether Weddings is the key's only page, apart from People. Such a visitor is shown nothing technical.
func (v *Visit) PlannerOnly() bool {
	return v.SeesWeddings() && len(slices.DeleteFunc(v.menu(), func(p *Page) bool { return p.Path == PeoplePath })) == 1
}
