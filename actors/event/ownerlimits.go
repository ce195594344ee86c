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
	MaxIntegrations int // integrations (setting owners.maxIntegrations); default 100; if exceeded: owner_limited
	MaxMappings     int // mappings that the owner stored (setting owners.maxMappings); default 500; if exceeded: owner_limited
	ConfigPercent   int // percentage of the space for configuration and secrets (setting owners.configPercent); default 5; if exceeded: owner_limited
	CallPercent     int // percentage of a node's call slots (setting owners.callPercent); default 25; if exceeded: the owner's deliveries wait
	QueuePercent    int // percentage of the work queue (setting owners.queuePercent); default 5; if exceeded: dead-lettered with owner_queue_full
	DeadPercent     int // percentage of the space for dead letters (setting owners.deadPercent); default 5; if exceeded: the owner's oldest are removed
	MessagesPerDay  int // messages through shared accounts per UTC day (setting owners.messagesPerDay); default 500; if exceeded: dead-lettered with owner_budget_spent
	CeilingPercent  int // percentage of an account's daily ceiling for one agency (setting owners.ceilingPercent); default 50; if exceeded: dead-lettered with account_ceiling
	WeddingPercent  int // percentage of the space for weddings for one agency (setting owners.weddingPercent); default 25; if exceeded: owner_limited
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
