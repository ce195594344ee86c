package api

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/wedsync/wedsync/actors/fact"
)

// publishWarnings returns the warnings about a published event. ofIngest is the one in its receipt, if any.
func (a *API) publishWarnings(eventType string, payload []byte, ofIngest string) []string {
	warnings := a.misnamedFields(eventType, payload)
	if ofIngest != "" {
		warnings = append(warnings, ofIngest)
	}
	return warnings
}

// misnamedFields lists the fields of a built-in or declared event that have a fact's name in the weddings API, such as "start", in
// place of its name in events. Such a field changes nothing.
func (a *API) misnamedFields(eventType string, payload []byte) (warnings []string) {
	var suspects []*fact.Declaration // a search spares most payloads from being decoded
	for _, d := range fact.All() {
		if d.Name != d.Field && bytes.Contains(payload, []byte(d.Name+`"`)) {
			suspects = append(suspects, d)
		}
	}
	if len(suspects) == 0 {
		return nil
	}
	if t, err := a.cfg.EventTypes.Get(eventType); err != nil || !t.BuiltIn && !t.StatesFacts {
		return nil
	}
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(payload, &fields) // an accepted payload is an object
	for _, d := range suspects {
		if fields[d.Name] != nil && fields[d.Field] == nil {
			warnings = append(warnings, fmt.Sprintf("the field %s does not change the wedding; in events, its name is %s", d.Name, d.Field))
		}
	}
	return warnings
}
