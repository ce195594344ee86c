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
