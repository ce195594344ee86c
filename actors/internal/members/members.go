// Package members reads and writes JSON objects without changing the order of their members.
package members

import (
	"bytes"
	"encoding/json"
	"iter"
	"maps"
	"slices"
)

// Of yields the members of a JSON object in order. It yields nothing for any other value.
func Of(object json.RawMessage) iter.Seq2[string, json.RawMessage] {
	return func(yield func(string, json.RawMessage) bool) {
		d := json.NewDecoder(bytes.NewReader(object))
		if open, _ := d.Token(); open != json.Delim('{') {
			return
		}
		for d.More() {
			token, _ := d.Token()
			name, ok := token.(string)
			var value json.RawMessage
			if !ok || d.Decode(&value) != nil || !yield(name, value) {
				return
			}
		}
	}
}

// Encode returns an object with the given values, which must be valid JSON. The members that the original has keep their
// order, and the others follow by name.
func Encode(values map[string]json.RawMessage, original json.RawMessage) json.RawMessage {
	left := maps.Clone(values)
	var encoded [][]byte
	add := func(name string) {
		if value, ok := left[name]; ok {
			quoted, _ := json.Marshal(name) // a string cannot fail
			encoded = append(encoded, slices.Concat(quoted, []byte(":"), value))
			delete(left, name)
		}
	}
	for name := range Of(original) {
		add(name)
	}
	for _, name := range slices.Sorted(maps.Keys(left)) {
		add(name)
	}
	return slices.Concat([]byte("{"), bytes.Join(encoded, []byte(",")), []byte("}"))
}
