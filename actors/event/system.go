package event

import (
	"slices"
	"strings"
	"time"
)

// System channels. Only wedsync itself may publish on them.
const (
	HealthChannel = "integration:health:" // prefix for an integration's state changes, followed by its ID

	RecipientsChannel = "wedsync:recipients:" // prefix for who has which of a wedding's facts, followed by its ID
	BurnChannel       = "slo:burn:"           // prefix for error budget alerts, followed by the vendor
	IncidentsChannel  = "wedsync:incidents"   // incidents that affect the nodes or the log
	ErasedChannel     = "wedsync:erased"      // erased weddings
	CalendarsChannel  = "wedsync:calendars"   // removals of erased weddings from connected calendars
	WeddingChannel    = "wedsync:wedding:"    // prefix for a wedding's current facts, followed by its ID
	WeddingsChannel   = "wedsync:weddings"    // the list of the weddings that the subscriber may see; one or two dates may follow
)

// System channels that only the planner may read; see [IsPlannerChannel].
const (
	PlannerChannel   = "wedsync:planner:"           // prefix for a wedding's answers and calls, followed by its ID
	PreflightChannel = PlannerChannel + "preflight" // the problems of the upcoming weddings
	RemindersChannel = "wedsync:reminders:"         // prefix for a wedding's reminders, followed by its ID
	ProposalsChannel = "wedsync:proposals:"         // prefix for the events that only propose a change, followed by a hash of their channel
)

// Event types on the planner's channels.
const (
	WeddingConfirmed  = "wedding.confirmed"   // on a PlannerChannel; the payload is a PlannerNotice
	WeddingDeclined   = "wedding.declined"    // on a PlannerChannel; the payload is a PlannerNotice
	WeddingCallNeeded = "wedding.call_needed" // on a PlannerChannel; the payload is a PlannerNotice
	WeddingConflict   = "wedding.conflict"    // on a PlannerChannel; the payload is a PlannerNotice
	WeddingReplied    = "wedding.replied"     // on a PlannerChannel; the payload is a PlannerNotice
	WeddingPreflight  = "wedding.preflight"   // on the PreflightChannel
	WeddingReminder   = "wedding.reminder"    // on a RemindersChannel
	WeddingUpdate     = "wedding.update"      // on a RemindersChannel; see WeddingSummary.Occasion
)

// ParticipantChanged is the type of the events on a PlannerChannel that report the participants' states to a product.
// They are published only if a mapping names this type, and only such mappings take them.
const ParticipantChanged = "wedding.participant_changed"

// IsPlannerType reports whether events of a type are published on the planner's channels.
func IsPlannerType(eventType string) bool {
	return slices.Contains(systemTypes[PlannerChannel], eventType) || slices.Contains(systemTypes[RemindersChannel], eventType)
}

// PlannerNotice notifies the planner that a person has answered or replied, must be called, or has caused a conflict.
type PlannerNotice struct {
	CoupleID     string `json:"coupleId"` // the wedding's ID
	CoupleName   string `json:"coupleName,omitempty"`
	CeremonyTime string `json:"ceremonyTime,omitempty"`
	Participant  string `json:"participant,omitempty"` // empty if the person is not a participant
	Name         string `json:"name"`
	Role         string `json:"role,omitempty"`
	Phone        string `json:"phone,omitempty"`
	Email        string `json:"email,omitempty"` // replies to the planner's mail go there
	State        string `json:"state"`           // of the person's row, such as declined or unreachable
	Comment      string `json:"comment,omitempty"`
	Via          string `json:"via,omitempty"`
	By           string `json:"by,omitempty"`
	Version      uint64 `json:"version"`

	// For a conflict, State is its kind, and Value is what the person has stated for the fact in place of Previous.
	Fact     string `json:"fact,omitempty"`
	Value    string `json:"value,omitempty"`
	Previous string `json:"previous,omitempty"` // for a confirmation that withdraws a decline, it is declined
	Link     string `json:"link,omitempty"`     // the wedding's page; it is set for every type

	// For a reply, Comment is its text. See answers.Remark for these fields.
	Kind       string `json:"kind,omitempty"`
	Unverified bool   `json:"unverified,omitempty"`
	Unclear    bool   `json:"unclear,omitempty"`
	Withheld   bool   `json:"withheld,omitempty"`
}

// IsPlannerChannel reports whether only the planner may read the channel. Whatever their patterns are, its events
// reach no integration or caller with an owner, unless that is the channel's agency.
func IsPlannerChannel(name string) bool {
	return strings.HasPrefix(name, PlannerChannel) || strings.HasPrefix(name, RemindersChannel) || strings.HasPrefix(name, ProposalsChannel)
}

// Hides reports whether a pattern that matches or covers name must leave it out. A pattern includes the planner's
// channels only if it spells out their prefix, so "**" does not.
func Hides(pattern, name string) bool { return IsPlannerChannel(name) && !IsPlannerChannel(pattern) }

// WeddingChanged is the type of the events on a [WeddingChannel].
const WeddingChanged = "wedding.changed"

// RecipientsChanged is the type of the events on a [RecipientsChannel].
const RecipientsChanged = "wedding.recipients_changed"

// IsStateChannel reports whether the channel presents the current state of a wedding or a list of weddings. Its events are not in the log.
func IsStateChannel(name string) bool {
	isList := name == WeddingsChannel || strings.HasPrefix(name, WeddingsChannel+":")
	return isList || strings.HasPrefix(name, WeddingChannel) || strings.HasPrefix(name, RecipientsChannel)
}

// SystemSource is the Source of events that wedsync itself publishes.
const SystemSource = "system"

// CheckNotSystem returns a *ChannelError if name is a system channel.
func CheckNotSystem(name string) error {
	status := strings.HasPrefix(name, HealthChannel) || strings.HasPrefix(name, BurnChannel)
	notices := name == IncidentsChannel || name == ErasedChannel || name == CalendarsChannel
	weddings := IsStateChannel(name) || IsPlannerChannel(name)
	if status || notices || weddings {
		return &ChannelError{Name: name, Reason: "this channel is reserved for system events"}
	}
	return nil
}

// Event types for the start and end of an error budget burn alert.
const (
	BurnStarted = "slo.burn_started"
	BurnEnded   = "slo.burn_ended"
)

// Event types for the start and end of an incident that affects the nodes or the log.
const (
	IncidentStarted = "incident.started"
	IncidentEnded   = "incident.ended"
)

// IsAlert reports whether eventType is an alert. An alert is not about a wedding, and the status field of its
// payload holds the complete message.
func IsAlert(eventType string) bool {
	return slices.Contains([]string{BurnStarted, BurnEnded, IncidentStarted, IncidentEnded}, eventType)
}

// Other system event types.
const (
	HealthChanged    = "integration.health_changed" // the payload is a Health
	DeliveriesFailed = "integration.deliveries_failed"
	WeddingErased    = "wedding.erased"
	OutageStarted    = "integration.outage_started" // the payload is an Outage
	OutageEnded      = "integration.outage_ended"   // the payload is an Outage
)

// Outage notifies an owner that one of their systems has accepted no deliveries for an hour, or has recovered.
type Outage struct {
	Integration string    `json:"integrationId"`
	System      string    `json:"system"`            // display name of the system
	Since       time.Time `json:"since"`             // when the outage began, or when the system recovered
	Waiting     uint64    `json:"waiting,omitempty"` // number of pending deliveries
	Notes       string    `json:"notes,omitempty"`   // what the owner must do, if that is known
}

// Failures summarizes the new dead letters of an integration.
type Failures struct {
	Integration string           `json:"integration"`
	Vendor      string           `json:"vendor"`
	Count       int              `json:"count"`
	Deliveries  []FailedDelivery `json:"deliveries"` // only the first few
}

// FailedDelivery identifies a dead-lettered delivery. Its dead letter has the details.
type FailedDelivery struct {
	ID        string    `json:"id"`
	EventID   string    `json:"eventId"`
	Channel   string    `json:"channel"`
	Type      string    `json:"type"`
	WeddingID string    `json:"weddingId,omitempty"`
	Reason    string    `json:"reason"`
	At        time.Time `json:"at"`
}

// ChannelUpdatePrefix begins the ID of an event for which [IsChannelUpdate] is true.
const ChannelUpdatePrefix = "update-"

// IsChannelUpdate reports whether a wedding has published an event to introduce, repair or remove itself on a participant's channel.
// It is only for subscribers and matches no mapping, because each recipient gets its own introduction, repair and removal.
func IsChannelUpdate(ev *Event) bool {
	return ev.Source == SystemSource && strings.HasPrefix(ev.ID, ChannelUpdatePrefix)
}
