package adapter

import (
	"encoding/json"
	"fmt"

	jsonv2 "github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	jsonv1 "github.com/go-json-experiment/json/v1"
)

// unescaped matches encoding/json, except that it omits optional escapes, even inside json.RawMessage values.
var unescaped = jsonv2.JoinOptions(
	jsonv1.DefaultOptionsV1(), jsontext.EscapeForHTML(false), jsontext.EscapeForJS(false), jsontext.PreserveRawStrings(false),
)

// writeJSON encodes v without escaping '&', '<', '>' or non-ASCII letters, like JSON libraries in other
// languages. A receiver that parses and re-encodes the body before verifying the signature gets the same bytes.
func writeJSON(v any) (json.RawMessage, error) {
	body, err := jsonv2.Marshal(v, unescaped)
	if err != nil {
		return nil, fmt.Errorf("encode the body: %w", err)
	}
	return body, nil
}
