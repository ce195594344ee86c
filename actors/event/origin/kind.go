package origin

import "github.com/wedsync/wedsync/actors/event"

// The values of event.Delivery.Kind.
const (
	KindEvent      = "event"      // an event or a digest, also if it is sent again
	KindCorrection = "correction" // it repeats values that an older event has overwritten
	KindProfile    = "profile"    // a client profile
	KindIncoming   = "incoming"   // the dead letter of an incoming webhook

	// A wedding's own messages.
	KindUpdate   = "update" // an introduction, or changes that were not routed to the recipient
	KindReminder = "reminder"
	KindRemoval  = "removal"
)

// KindOf returns what a delivery was created for.
func KindOf(d *event.Delivery) string {
	if d.Kind == "" {
		return legacyKind(d)
	}
	return d.Kind
}

// IsNotice reports whether a delivery is a wedding's own update, reminder or removal.
func IsNotice(d *event.Delivery) bool {
	kind := KindOf(d)
	return kind == KindUpdate || kind == KindReminder || kind == KindRemoval
}

// NoticeKind returns the kind of the delivery that an event on a reminders channel stands for.
func NoticeKind(ev *event.Event) string {
	if relay := ev.OwnIntent().Relay; relay != nil && relay.Kind != "" {
		return relay.Kind
	}
	return legacyNoticeKind(ev)
}
