package api

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/wedsync/wedsync/edge/problem"
)

// router registers operations under one OpenAPI tag.
type router struct {
	api huma.API
	tag string
}

// under returns a router for another tag.
func (r router) under(tag string) router { return router{r.api, tag} }

// handle registers f as the operation with the given id, and converts its errors with problemOf. route has the form
// "GET /api/keys". security comes from needs or public.
func handle[I, O any](r router, id, route string, f func(context.Context, *I) (*O, error), security []map[string][]string, summary string, options ...option) {
	method, path, _ := strings.Cut(route, " ")
	op := huma.Operation{
		OperationID: id, Method: method, Path: path, Tags: []string{r.tag}, Security: security, Summary: summary, Metadata: map[string]any{},
		Responses: map[string]*huma.Response{"default": problemResponse(r.api.OpenAPI())},
	}
	for _, apply := range options {
		apply(&op)
	}
	if writes(&op) {
		op.Parameters = append(op.Parameters, idempotencyParam())
	}
	huma.Register(r.api, op, func(ctx context.Context, in *I) (*O, error) {
		out, err := f(ctx, in)
		if err != nil {
			return nil, problemOf(err)
		}
		return out, nil
	})
	if out, ok := any(new(O)).(responseDocumenter); ok {
		out.documentResponses(op.Responses)
	}
}

// option sets an optional property of an operation.
type option func(*huma.Operation)

func details(text string) option { return func(op *huma.Operation) { op.Description = text } }
func responds(status int) option { return func(op *huma.Operation) { op.DefaultStatus = status } }
func maxBody(bytes int64) option { return func(op *huma.Operation) { op.MaxBodyBytes = bytes } }

// timeout replaces the default time limit. The document states it, so that clients wait long enough.
func timeout(d time.Duration) option {
	return func(op *huma.Operation) {
		op.Metadata[timeoutKey] = d
		op.Extensions = map[string]any{"x-timeout-seconds": int(d.Seconds())}
	}
}

func returnsSecret(op *huma.Operation) { op.Metadata[shownOnce] = true }
func readOnly(op *huma.Operation)      { op.Metadata[changesNothing] = true }

// validatesOwnBody turns off huma's validation of the body, which would ignore a null.
func validatesOwnBody(op *huma.Operation) { op.SkipValidateBody = true }

// authMux adapts the mux for huma, and puts each operation behind its API key check.
type authMux struct {
	*http.ServeMux
	api   *API
	forks map[string]*fork // by method
}

// Handle registers an operation.
func (d authMux) Handle(op *huma.Operation, h func(huma.Context)) {
	op.BodyReadTimeout = -1 // prepareBody has read the body; huma's deadline would cancel a slow handler
	parameters := queryParameters(op)
	serve := func(w http.ResponseWriter, r *http.Request) {
		err := prepareBody(w, r, op)
		if err == nil && op.Security != nil { // the OpenAPI document has no Security, and is served like a file
			err = checkQuery(r, parameters...)
		}
		if err != nil {
			problem.Write(w, r, err)
			return
		}
		h(humago.NewContext(op, r, w))
	}
	switch path := op.Path; {
	case path == openAPIPath+"-3.0.json", path == openAPIPath+"-3.0.yaml": // serve only OpenAPI 3.1
		return
	case path == openAPIPath+".json", path == openAPIPath+".yaml":
	case op.Security == nil:
		panic("api: the operation " + op.OperationID + " has no Security; set it with needs or public")
	case len(op.Security) > 0:
		serve = d.api.conditional(op, serve)
		if strings.HasPrefix(path, "/api/weddings/{id}") {
			serve = d.api.resolvingWedding(serve)
		}
		serve = d.api.guarded(op, serve)
		d.api.operations[op.OperationID] = op
	}
	if !d.join(op, serve) {
		d.HandleFunc(op.Method+" "+op.Path, serve)
	}
}
