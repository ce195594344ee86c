package api

import (
	"cmp"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/wedsync/wedsync/edge/problem"
)

// transform runs on every huma response and converts huma's own errors to problems. It drops the invalid
// value that huma quotes, because the value may be a secret.
func transform(ctx huma.Context, _ string, v any) (any, error) {
	r, w := humago.Unwrap(ctx)
	switch v := v.(type) {
	case *problem.Problem:
		return v.For(w, r), nil
	case *huma.ErrorModel:
		return refusal(v).For(w, r), nil
	}
	return v, nil
}

func refusal(m *huma.ErrorModel) *problem.Problem {
	code := cmp.Or(map[int]string{
		http.StatusRequestEntityTooLarge: problem.BodyTooLarge,
		http.StatusUnsupportedMediaType:  problem.UnsupportedMediaType,
		http.StatusRequestTimeout:        problem.BodyUnreadable,
		http.StatusBadRequest:            problem.JSONMalformed,
		http.StatusInternalServerError:   problem.Internal,
	}[m.Status], problem.FieldInvalid)
	p := problem.New(code, "%s", m.Detail)
	p.Status = m.Status // huma has already set the response status
	for _, e := range m.Errors {
		if e != nil && code != problem.Internal {
			p.Errors = append(p.Errors, problem.Field{Field: e.Location, Reason: e.Message})
		}
	}
	return p
}
