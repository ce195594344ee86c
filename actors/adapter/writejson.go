package adapter

import (
	"encoding/json"
	"fmt"

	jsonv2 "github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	jsonv1 "github.com/go-json-experiment/json/v1"
)

// unescaped is how encoding/json writes, without the escapes that JSON does not need, also in what is JSON already.
var unescaped = jsonv2.JoinOptions(
	jsonv1.DefaultOptionsV1(), jsontext.EscapeForHTML(false), jsontext.EscapeForJS(false), jsontext.PreserveRawStrings(false),
)

// writeJSON writes v as other languages do: '&', '<', '>' and all letters as they are. Receivers that verify the
// signature over JSON which they have read and written again get the same bytes.
func writeJSON(v any) (json.RawMessage, error) {
	body, err := jsonv2.Marshal(v, unescaped)
	if err != nil {
		return nil, fmt.Errorf("write a body: %w", err)
	}
	return body, nil
}
