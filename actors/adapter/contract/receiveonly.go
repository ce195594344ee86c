package contract

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// ReceivesOnly reports whether an integration has a channel for its webhooks, but no URL. Only the vendors that have the setting
// incoming allow that.
func ReceivesOnly(in *event.Integration) bool {
	if in.Channel == "" || in.Account != "" {
		return false
	}
	vendor, err := Lookup(in.Vendor)
	if err != nil || !slices.ContainsFunc(vendor.Describe().Settings, func(f Field) bool { return f.Name == "incoming" }) {
		return false
	}
	var settings struct{ URL string }
	valid := len(in.Settings) == 0 || json.Unmarshal(in.Settings, &settings) == nil
	return valid && strings.TrimSpace(settings.URL) == ""
}
