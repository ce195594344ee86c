package op

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"reflect"
	"strings"
	"sync"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/edge/problem"
)

// Func is an operation that in-process callers use. Its errors are problems, and its result is zero after an error.
type Func[I, O any] func(context.Context, I) (O, error)

// Action is a [Func] without a result.
type Action[I any] func(context.Context, I) error

// Set collects the operations that have routes.
type Set struct {
	Audit  *Audit
	Routes []*Spec
}

// Under returns a router for the operations that the OpenAPI document lists under a tag.
func (s *Set) Under(tag string) Router { return Router{s, tag} }

// Router adds operations to a set.
type Router struct {
	set *Set
	tag string
}

// NoRoute is the route of an operation that HTTP does not serve.
const NoRoute = ""

// Add declares an operation whose response has f's result as its body. route has the form "GET /api/keys". The tags of I's fields
// say where a request has their values, and which values are valid.
func Add[I, O any](r Router, id, route string, f func(context.Context, *I) (*O, error), scopes Scopes, summary string, options ...Option) Func[I, O] {
	spec := r.declare(id, route, scopes, summary, options)
	var outcomeOf func(*O) Outcome
	if spec.outcome != nil {
		outcomeOf = spec.outcome.(func(*O) Outcome) //nolint:errcheck // a function for another type is a mistake in the declaration
	}
	spec.Register = handler(func(ctx context.Context, in *I) (*response[O], error) {
		out, err := f(ctx, in)
		if err != nil {
			return nil, err
		}
		resp := &response[O]{Status: cmp.Or(spec.Status, http.StatusOK), Body: out}
		if outcomeOf != nil {
			resp.describe(outcomeOf(out))
		}
		return resp, nil
	})
	return checked(spec, f)
}

// AddAction declares an operation whose response has no body.
func AddAction[I any](r Router, id, route string, f func(context.Context, *I) error, scopes Scopes, summary string, options ...Option) Action[I] {
	do := AddRaw(r, id, route, func(ctx context.Context, in *I) (*None, error) { return &None{}, f(ctx, in) }, scopes, summary, options...)
	return func(ctx context.Context, in I) error { return Err(do(ctx, in)) }
}

// AddRaw declares an operation whose result is the whole response, with its headers, such as a stream or a file.
func AddRaw[I, O any](r Router, id, route string, f func(context.Context, *I) (*O, error), scopes Scopes, summary string, options ...Option) Func[I, O] {
	spec := r.declare(id, route, scopes, summary, options)
	spec.Register = handler(f)
	return checked(spec, f)
}

func (r Router) declare(id, route string, scopes Scopes, summary string, options []Option) *Spec {
	spec := &Spec{ID: id, Scopes: scopes, audit: r.set.Audit, Tag: r.tag, Summary: summary}
	spec.Method, spec.Path, _ = strings.Cut(route, " ")
	for _, apply := range options {
		apply(spec)
	}
	if route != NoRoute {
		r.set.Routes = append(r.set.Routes, spec)
	}
	return spec
}

// checked returns f with the checks that package api and huma make for a request.
func checked[I, O any](spec *Spec, f func(context.Context, *I) (*O, error)) Func[I, O] {
	checkBody := bodyChecker[I]()
	return func(ctx context.Context, in I) (O, error) {
		return guarded(ctx, spec.Guard, func(ctx context.Context) (none O, _ error) {
			if !spec.ValidatesOwnBody {
				if err := checkBody(&in); err != nil {
					return none, err
				}
			}
			out, err := f(ctx, &in)
			if err != nil {
				return none, err
			}
			return *out, nil
		})
	}
}

func handler[I, O any](f func(context.Context, *I) (*O, error)) func(huma.API, huma.Operation) {
	return func(api huma.API, operation huma.Operation) {
		huma.Register(api, operation, func(ctx context.Context, in *I) (*O, error) {
			out, err := f(ctx, in)
			if err != nil {
				return nil, ProblemOf(err)
			}
			return out, nil
		})
	}
}

// response is the HTTP response of an operation that [Add] has declared.
type response[O any] struct {
	Status int
	ETag   string `header:"ETag"`
	Body   *O
}

func (r *response[O]) describe(o Outcome) {
	r.ETag = ETag(o.Version)
	if o.Incomplete {
		r.Status = http.StatusAccepted
	}
}

// Err returns only the error of an operation.
func Err[O any](_ O, err error) error { return err }

// bodyChecker returns the function that validates an input's field Body, if it has one.
func bodyChecker[I any]() func(*I) error {
	field, ok := reflect.TypeFor[I]().FieldByName("Body")
	if !ok {
		return func(*I) error { return nil }
	}
	schemaOf := sync.OnceValues(func() (huma.Registry, *huma.Schema) {
		r := huma.NewMapRegistry("#/components/schemas/", huma.DefaultSchemaNamer)
		return r, r.Schema(field.Type, true, "Body")
	})
	return func(in *I) error {
		text, err := json.Marshal(reflect.ValueOf(in).Elem().FieldByIndex(field.Index).Interface())
		if err != nil {
			return err
		}
		var value any
		if err := json.Unmarshal(text, &value); err != nil {
			return err
		}
		var result huma.ValidateResult
		r, schema := schemaOf()
		huma.Validate(r, schema, huma.NewPathBuffer(nil, 0), huma.ModeWriteToServer, value, &result)
		return invalidBody(result.Errors)
	}
}

func invalidBody(wrong []error) error {
	if len(wrong) == 0 {
		return nil
	}
	p := problem.New(problem.FieldInvalid, "some fields are missing or invalid")
	for _, err := range wrong {
		if d, ok := errors.AsType[*huma.ErrorDetail](err); ok {
			p.Errors = append(p.Errors, problem.Field{Field: d.Location, Reason: d.Message})
		}
	}
	return p
}
