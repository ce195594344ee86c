package registry

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// setField writes one of a mapping's fields into a payload. A fact to which the mapping gives another value is no longer cleared.
func setField(payload *map[string]json.RawMessage, name string, value json.RawMessage) {
	isFact := slices.ContainsFunc(fact.All(), func(f *fact.Declaration) bool { return f.Field == name })
	if isFact && !facts.IsBlank(value) && !bytes.Equal((*payload)[name], value) {
		facts.SetCleared(*payload, name, false)
	}
	collect.Put(payload, name, value)
}

// dropPrevious removes the previous values of the facts that a mapping sets, unless the mapping sets those too. They would otherwise
// reveal what it hides. dropPrevious returns the names of all fields that the mapping has set or removed.
func dropPrevious(payload map[string]json.RawMessage, set []string) (replaced []string) {
	replaced = slices.Clip(set)
	for _, f := range fact.All() {
		if slices.Contains(set, f.Field) && !slices.Contains(set, f.PreviousField()) {
			delete(payload, f.PreviousField())
			replaced = append(replaced, f.PreviousField())
		}
	}
	return replaced
}
