package api

import (
	"cmp"
	jsonv1 "encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"io"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

// responseOptions encode like encoding/json, except that HTML is not escaped, and an empty list or map is never null.
var responseOptions = jsonv2.JoinOptions(
	jsonv1.DefaultOptionsV1(), jsontext.EscapeForHTML(false), jsonv2.FormatNilSliceAsNull(false), jsonv2.FormatNilMapAsNull(false),
)

func encodeResponse(w io.Writer, v any) error {
	text, err := jsonv2.Marshal(v, responseOptions)
	if err == nil {
		_, err = w.Write(append(text, '\n'))
	}
	return err
}

// textResponse documents a response that is not JSON.
func textResponse(mediaTypes []string) *huma.Response {
	content := map[string]*huma.MediaType{}
	for _, mediaType := range mediaTypes {
		content[mediaType] = &huma.MediaType{Schema: &huma.Schema{Type: huma.TypeString}}
	}
	return &huma.Response{Content: content}
}

// correctResponses documents what huma cannot derive from the type of a response, which all operations share.
func correctResponses(spec *op.Spec, byStatus map[string]*huma.Response) {
	if !spec.Tagged() {
		for _, response := range byStatus {
			delete(response.Headers, "ETag")
		}
	}
	if spec.MayBeIncomplete {
		accepted := *byStatus["200"]
		accepted.Description = "The change is only proposed, or is still pending"
		byStatus["202"] = &accepted
	}
}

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
