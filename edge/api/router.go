package api

import (
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/mappings"
)

const (
	securityScheme = "key"
	specKey        = "spec" // in an operation's Metadata
)

// security returns the OpenAPI form of an operation's scopes.
func security(alternatives op.Scopes) []map[string][]string {
	all := []map[string][]string{}
	for _, scopes := range alternatives {
		all = append(all, map[string][]string{securityScheme: lists.Map(scopes, func(s access.Scope) string { return string(s) })})
	}
	return all
}

// register documents an operation, and serves it.
func register(h huma.API, spec *op.Spec) {
	operation := huma.Operation{
		OperationID: spec.ID, Method: spec.Method, Path: spec.Path, Tags: []string{spec.Tag}, Summary: spec.Summary, Description: spec.Description,
		Security: security(spec.Scopes), DefaultStatus: spec.Status, MaxBodyBytes: spec.MaxBody, SkipValidateBody: spec.ValidatesOwnBody,
		Responses: map[string]*huma.Response{"default": problemResponse(h.OpenAPI())},
		Metadata:  map[string]any{specKey: spec},
	}
	if spec.Writes() {
		operation.Parameters = append(operation.Parameters, idempotencyParam())
	}
	if spec.Timeout > 0 {
		operation.Extensions = map[string]any{"x-timeout-seconds": int(spec.Timeout.Seconds())}
	}
	if spec.Produces != nil {
		operation.Responses["200"] = textResponse(spec.Produces)
	}
	spec.Register(h, operation)
	correctResponses(spec, operation.Responses)
}

// authMux adapts the mux for huma, and puts each operation behind its API key check.
type authMux struct {
	*http.ServeMux
	api   *API
	forks map[string]*fork // by method
}

// Handle registers an operation.
func (d authMux) Handle(operation *huma.Operation, h func(huma.Context)) {
	operation.BodyReadTimeout = -1 // prepareBody has read the body; huma's deadline would cancel a slow handler
	parameters := queryParameters(operation)
	serve := func(w http.ResponseWriter, r *http.Request) {
		err := prepareBody(w, r, operation)
		if err == nil && operation.Security != nil { // the OpenAPI document has no Security, and is served like a file
			err = checkQuery(r, parameters...)
		}
		if err != nil {
			problem.Write(w, r, err)
			return
		}
		h(humago.NewContext(operation, r, w))
	}
	if strings.HasPrefix(operation.Path, openAPIPath+"-3.0") { // serve only OpenAPI 3.1
		return
	}
	if spec, ok := operation.Metadata[specKey].(*op.Spec); ok && len(spec.Scopes) > 0 {
		serve = d.api.conditional(spec, operation, serve)
		if strings.HasPrefix(spec.Path, "/api/weddings/{id}") {
			serve = d.api.resolvingWedding(serve)
		}
		serve = d.api.guarded(spec, serve)
	}
	if !d.join(operation, serve) {
		d.HandleFunc(operation.Method+" "+operation.Path, serve)
	}
}

const ofIntegration = "/api/integrations/{id}/"

// fork routes one method's requests between /api/integrations/{id}/<action> and
// /api/integrations/channel-config/{id}. ServeMux rejects these two patterns as conflicting, because neither
// is more specific than the other.
type fork struct {
	config http.HandlerFunc
	other  map[string]http.HandlerFunc // by last path segment
}

// join registers an operation with its method's fork. It returns false if the operation's path needs no fork.
func (d authMux) join(operation *huma.Operation, serve http.HandlerFunc) bool {
	last, other := strings.CutPrefix(operation.Path, ofIntegration)
	config := operation.Path == mappings.ChannelConfigPath+"/{id}"
	otherPath := !config && (!other || strings.Contains(last, "/"))
	if otherPath || operation.Method == http.MethodPost { // channel-config/{id} has no POST and no subpaths
		return false
	}
	f := d.forks[operation.Method]
	if f == nil {
		f = &fork{other: map[string]http.HandlerFunc{}}
		d.forks[operation.Method] = f
		d.HandleFunc(operation.Method+" "+ofIntegration+"{last}", f.serve)
	}
	named := func(w http.ResponseWriter, r *http.Request) {
		r.Pattern = operation.Method + " " + operation.Path
		serve(w, r)
	}
	if config {
		f.config = named
	} else {
		f.other[last] = named
	}
	return true
}

func (f *fork) serve(w http.ResponseWriter, r *http.Request) {
	last := r.PathValue("last")
	if r.PathValue("id") == "channel-config" && f.config != nil {
		r.SetPathValue("id", last)
		f.config(w, r)
		return
	}
	if serve, ok := f.other[last]; ok {
		serve(w, r)
		return
	}
	problem.Write(w, r, problem.New(problem.NotFound, "no endpoint at %.200q; see /api/openapi.json for the list of endpoints", r.URL.Path))
}
