package event

import "slices"

// systemTypes has the types of wedsync's own events, by their system channel or its prefix. It is read-only.
var systemTypes = map[string][]string{
	PlannerChannel: {
		WeddingConfirmed, WeddingDeclined, WeddingReplied, WeddingCallNeeded, WeddingConflict, WeddingPreflight, ParticipantChanged,
	},
	RemindersChannel:  {WeddingReminder, WeddingUpdate},
	WeddingChannel:    {WeddingChanged},
	RecipientsChannel: {RecipientsChanged},
	HealthChannel:     {HealthChanged, DeliveriesFailed, OutageStarted, OutageEnded},
	BurnChannel:       {BurnStarted, BurnEnded},
	IncidentsChannel:  {IncidentStarted, IncidentEnded},
	ErasedChannel:     {WeddingErased},
	CalendarsChannel:  {"calendar.erased"},
	"":                {"address.code", "team.invitation", "wedding.links"}, // sent to one person, without a channel
}

// reservedTypes is the set of all systemTypes.
var reservedTypes = func() map[string]bool {
	all := map[string]bool{}
	for _, types := range systemTypes {
		for _, name := range types {
			all[name] = true
		}
	}
	return all
}()

// SystemTypes returns the types of wedsync's own events on a system channel, which is a constant such as [PlannerChannel].
func SystemTypes(channel string) []string { return slices.Clone(systemTypes[channel]) }

// IsSystemType reports whether wedsync uses a type for its own events. Receivers trust those, so clients, owners and vendors
// must not publish them.
func IsSystemType(eventType string) bool { return reservedTypes[eventType] }
