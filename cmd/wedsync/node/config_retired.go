package node

import (
	"fmt"
	"reflect"
)

// retiredSettings has the former switches whose value true is the only behavior, each with the step for those who had it off.
// It is read-only.
var retiredSettings = map[string]string{
	"api.requireOwner": "give each new system an owner or everybody: true",
	"weddings.notify":  "every participant is kept up to date, so set notify=false on those who must not be",
	"weddings.strict":  "declare the event types that change weddings, and add weddingViewer to the tokens that do",
}

// checkRetired returns an error unless a retired setting has no value, or is true.
func checkRetired(key string, value any) error {
	if value == nil {
		return nil
	}
	kind := reflect.TypeFor[bool]()
	if on, err := convert(kind, value); err == nil && on == true {
		return nil
	}
	reason := fmt.Sprintf("is not supported; %s, and then remove the setting (docs/operate/upgrade.md#from-an-earlier-release)", retiredSettings[key])
	return &ValueError{key, show(kind, value), reason}
}
