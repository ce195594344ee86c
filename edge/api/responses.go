package api

import (
	"io"

	"github.com/danielgtaylor/huma/v2"
	jsonv2 "github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	jsonv1 "github.com/go-json-experiment/json/v1"

	"github.com/wedsync/wedsync/edge/op"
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
