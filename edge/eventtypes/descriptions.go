package eventtypes

// descriptions says when each built-in type is published: by products, by chat vendors, or by wedsync itself.
var descriptions = map[string]string{
	"booking.cancelled":    "A supplier's booking is cancelled. The wedding still takes place.",
	"booking.confirmed":    "A supplier is booked for a wedding.",
	"booking.updated":      "The details of a supplier's booking have changed.",
	"capacity.changed":     "The venue has room for a different number of guests.",
	"client.message":       "A message to or about a couple, for a supplier's CRM.",
	"event.details":        "All details of a wedding, to or from a venue's system.",
	"guest_count.changed":  "The number of guests has changed.",
	"setup.changed":        "The room's layout or the time to set up has changed.",
	"timeline.updated":     "The time of the ceremony, the venue or the schedule has changed.",
	"wedding.cancelled":    "The wedding is cancelled.",
	"wedding.date_changed": "The wedding has a new date. If it lists ceremonyTime as cleared, it is postponed.",

	"message.deleted":   "A person has deleted a chat message.",
	"message.edited":    "A person has edited a chat message.",
	"message.received":  "A person has sent a message.",
	"reaction.received": "A person has reacted to a chat message.",

	"integration.deliveries_failed": "wedsync has dead-lettered deliveries of an integration.",
	"integration.health_changed":    "wedsync reports an integration's new state.",
	"integration.outage_ended":      "wedsync notifies a supplier that their system works again.",
	"integration.outage_started":    "wedsync notifies a supplier that their system accepts no deliveries.",
	"wedding.call_needed":           "wedsync has sent its last reminder, and the person has not answered.",
	"wedding.changed":               "wedsync sends a wedding's current facts to the subscribers of its live channel.",
	"wedding.confirmed":             "wedsync notifies the planner that a person has confirmed.",
	"wedding.conflict":              "wedsync notifies the planner of a proposed value, or of a supplier's move or cancellation.",
	"wedding.declined":              "wedsync notifies the planner that a person cannot make it, or that somebody else has cancelled a supplier's booking.",
	"wedding.erased":                "wedsync has erased a couple's data.",
	"wedding.participant_changed":   "wedsync reports a participant's current state to your product.",
	"wedding.preflight":             "wedsync lists the problems of the upcoming weddings.",
	"wedding.recipients_changed":    "wedsync sends subscribers the current state of a wedding's recipients.",
	"wedding.reminder":              "wedsync reminds a person to answer.",
	"wedding.replied":               "wedsync notifies the planner that a person has replied in words.",
	"wedding.update":                "wedsync sends a person changes that no other event has brought them.",
}
