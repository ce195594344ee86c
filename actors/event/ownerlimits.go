package event

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// OwnerLimits bounds how much of the shared resources one owner can use. Integrations without an owner are exempt.
type OwnerLimits struct {
	MaxIntegrations int // default 100
	MaxMappings     int // default 500
	ConfigPercent   int // share of the space for configuration and secrets; default 5
	CallPercent     int // share of a node's call slots; default 25
	QueuePercent    int // share of the work queue; default 5
	DeadPercent     int // share of the space for dead letters; default 5
	MessagesPerDay  int // messages through shared accounts per UTC day; default 500
	CeilingPercent  int // an agency's share of a shared account's daily ceiling; default 50
	WeddingPercent  int // an agency's share of the space for weddings; default 25
}

// WithDefaults returns the limits with each zero field set to its default.
func (l OwnerLimits) WithDefaults() OwnerLimits {
	l.MaxIntegrations = cmp.Or(l.MaxIntegrations, 100)
	l.MaxMappings = cmp.Or(l.MaxMappings, 500)
	l.ConfigPercent = cmp.Or(l.ConfigPercent, 5)
	l.CallPercent = cmp.Or(l.CallPercent, 25)
	l.QueuePercent = cmp.Or(l.QueuePercent, 5)
	l.DeadPercent = cmp.Or(l.DeadPercent, 5)
	l.MessagesPerDay = cmp.Or(l.MessagesPerDay, 500)
	l.CeilingPercent = cmp.Or(l.CeilingPercent, 50)
	l.WeddingPercent = cmp.Or(l.WeddingPercent, 25)
	return l
}

// OwnerLimitError reports that an owner has reached one of the [OwnerLimits].
type OwnerLimitError struct {
	Tenant  string // see [Integration.Tenant]
	Setting string // the configuration key of the limit, such as "owners.maxIntegrations"
	Limit   int    // the value of that setting
	Remedy  string // what the owner can do, such as "delete an integration"
}

func (e *OwnerLimitError) Error() string {
	if !strings.HasPrefix(e.Setting, "owners.") { // a fixed limit, which Setting describes in words
		return fmt.Sprintf("%s has reached the limit %s (%d); %s", e.Tenant, e.Setting, e.Limit, e.Remedy)
	}
	return fmt.Sprintf("%s has reached the limit %s (%d); %s, or ask an admin to raise the limit", e.Tenant, e.Setting, e.Limit, e.Remedy)
}

// TenantOf returns the name under which an owner's usage is counted, such as "supplierId=42". It returns "" if
// owner is empty.
func TenantOf(owner map[string]string) string {
	if len(owner) <= 1 { // the common case, which needs no sorting
		for name, value := range owner {
			return name + "=" + value
		}
		return ""
	}
	names := slices.Sorted(maps.Keys(owner))
	for i, name := range names {
		names[i] = name + "=" + owner[name]
	}
	return strings.Join(names, ",")
}

// Tenant returns the owner whose limits apply to the integration, or "" if it has no owner.
func (in *Integration) Tenant() string {
	if in.ChargedTo != "" {
		return in.ChargedTo
	}
	return TenantOf(in.Owner)
}
