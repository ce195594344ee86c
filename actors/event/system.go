package event

import (
	"slices"
	"strings"
	"time"
)

// The channels on which the system tells how it does itself, and nobody else may publish.
const (
	HealthChannel    = "integration:health:" // what state an integration is in; its id follows
	BurnChannel      = "slo:burn:"           // that an error budget burns; the vendor follows
	IncidentsChannel = "wedsync:incidents"   // that something is wrong with the nodes or their log
	ErasedChannel    = "wedsync:erased"      // which couples were erased
)

// SystemSource is the source of what the system tells.
const SystemSource = "system"

// CheckNotSystem returns a *ChannelError where nobody but the system may publish on a channel.
func CheckNotSystem(name string) error {
	if strings.HasPrefix(name, HealthChannel) || strings.HasPrefix(name, BurnChannel) || name == IncidentsChannel || name == ErasedChannel {
		return &ChannelError{Name: name, Reason: "this channel is reserved for system events"}
	}
	return nil
}

// The events by which the system itself tells that an error budget burns, and that it does not any more.
const (
	BurnStarted = "slo.burn_started"
	BurnEnded   = "slo.burn_ended"
)

// The events by which it tells that something is wrong with the nodes or their log, and that it is over.
const (
	IncidentStarted = "incident.started"
	IncidentEnded   = "incident.ended"
)

// IsAlert reports whether an event of a type tells people all that there is to say in the status of its payload. Such events
// are about no wedding.
func IsAlert(eventType string) bool {
	return slices.Contains([]string{BurnStarted, BurnEnded, IncidentStarted, IncidentEnded}, eventType)
}

// What else the system tells.
const (
	HealthChanged    = "integration.health_changed" // of Health
	DeliveriesFailed = "integration.deliveries_failed"
	WeddingErased    = "wedding.erased"
	OutageStarted    = "integration.outage_started" // of Outage
	OutageEnded      = "integration.outage_ended"   // of Outage
)

// Outage is what an owner is told of a system of theirs that has taken nothing for an hour, or that works again.
type Outage struct {
	Integration string    `json:"integrationId"`
	System      string    `json:"system"`            // its name
	Since       time.Time `json:"since"`             // when it began to take nothing, or to work again
	Waiting     uint64    `json:"waiting,omitempty"` // deliveries
}

// Failures are deliveries of an integration that were given up.
type Failures struct {
	Integration string           `json:"integration"`
	Vendor      string           `json:"vendor"`
	Count       int              `json:"count"`
	Deliveries  []FailedDelivery `json:"deliveries"` // the first of them
}

// FailedDelivery is one of them. The dead letter has the rest.
type FailedDelivery struct {
	ID        string    `json:"id"`
	EventID   string    `json:"eventId"`
	Channel   string    `json:"channel"`
	Type      string    `json:"type"`
	WeddingID string    `json:"weddingId,omitempty"`
	Reason    string    `json:"reason"`
	At        time.Time `json:"at"`
}
