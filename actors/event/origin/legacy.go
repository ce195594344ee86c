package origin

import (
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// This file exists only for deliveries that release 1.4 or an earlier one has stored. Those nodes write no kind, and drop it
// when they store a delivery again. They recognize the kinds by the same signs, so new deliveries must keep them.

func legacyKind(d *event.Delivery) string {
	hasBody := len(d.Body) > 0 && string(d.Body) != "null"
	switch {
	case d.Profile != "":
		return KindProfile
	case d.Run == KindCorrection:
		return KindCorrection
	case !strings.HasPrefix(d.Channel, event.RemindersChannel), !Unmapped(d):
		return KindEvent
	case d.EventType == event.WeddingReminder:
		return KindReminder
	case len(d.Contents) == 0: // to a system
		return KindRemoval
	case d.Unencoded && hasBody && d.Replay == 0: // no other message to a person is written before its first attempt
		return KindRemoval
	}
	return KindUpdate
}

// legacyNoticeKind cannot recognize a removal. That matters only once its wedding has been deleted.
func legacyNoticeKind(ev *event.Event) string {
	if ev.Type == event.WeddingReminder {
		return KindReminder
	}
	return KindUpdate
}
