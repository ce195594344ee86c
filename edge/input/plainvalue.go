package input

import "encoding/json"

// PlainValue returns a JSON string as text, and any other value as JSON.
func PlainValue(raw json.RawMessage) (text string) {
	if json.Unmarshal(raw, &text) != nil {
		return string(raw)
	}
	return text
}
