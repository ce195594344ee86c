package routing

import (
	"bytes"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
)

// checkForwarded returns an error if an owner's integration would publish a system event whose payload a mapping has changed.
func checkForwarded(in *event.Integration, original, mapped *event.Event) error {
	if len(in.Owner) == 0 || !event.IsSystemType(original.Type) || bytes.Equal(original.Payload, mapped.Payload) {
		return nil
	}
	vendor, err := adapter.Lookup(in.Vendor)
	if err != nil || !vendor.Describe().Internal {
		return err
	}
	var settings map[string]string
	if event.Decode(in.Settings, &settings) == nil && strings.TrimSpace(settings["type"]) != "" {
		return nil
	}
	return &contract.EncodeError{
		Reason: original.Type + " is reserved for wedsync's own events; remove the mapping's fields, or set another type in the integration",
	}
}
