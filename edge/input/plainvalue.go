package input

import (
	"bytes"
	"encoding/json"
)

// PlainValue returns a JSON string as text, and any other value as JSON.
func PlainValue(raw json.RawMessage) (text string) {
	if json.Unmarshal(raw, &text) != nil {
		return string(raw)
	}
	return text
}

// Indent pretty-prints JSON. It returns any other text unchanged.
func Indent(text string) string {
	var b bytes.Buffer
	if json.Indent(&b, []byte(text), "", "  ") != nil {
		return text
	}
	return b.String()
}
