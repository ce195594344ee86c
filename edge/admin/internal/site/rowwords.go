package site

import (
	"cmp"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// PersonName returns a row's name. The API gives an unnamed participant's ID instead.
func PersonName(name, row, kind string) string {
	if kind == tracking.KindParticipant && name == row {
		return "Supplier " + name
	}
	return name
}

// StateWords returns the label of a row's state.
func StateWords(kind string, s tracking.State) string {
	if s == tracking.Delivered && kind != tracking.KindParticipant {
		return "Up to date"
	}
	return map[tracking.State]string{
		tracking.Unreachable: "Cannot be reached", tracking.Declined: "Cannot make it", tracking.Failed: "Message did not arrive",
		tracking.NotNotified: "Not told yet", tracking.StatePending: "Message on its way", tracking.Delivered: "No answer yet", tracking.StateConfirmed: "Confirmed",
		tracking.BookingCancelled: "Not coming",
	}[s]
}

// OverLimitWords explains a message that the daily limit has stopped.
const OverLimitWords = "Not sent, because the day's messages were used up. Please call, ask again tomorrow, or have your administrator raise the limit."

// RowWords explains a row's state, or returns "".
func RowWords(r *messaging.Row) string {
	switch {
	case r.Untold == tracking.StatePending:
		return "The message about the cancellation is on its way."
	case r.Untold != "":
		return "Has not been told, and may still turn up. Please call."
	case r.Cancellation != nil:
		return ""
	case r.Decline != nil && r.Answer == nil:
		return "Declined before the latest change."
	case r.State == tracking.Unreachable && r.Reason == messaging.ReasonNoMapping:
		return "There is no address to write to."
	case r.State == tracking.Unreachable && r.Reason == event.ReasonRevoked:
		return "Ask the supplier to connect it again in the portal."
	case r.State == tracking.NotNotified && r.Reason == event.ReasonUnsupported && r.Kind == tracking.KindSystem:
		return "This system cannot receive this kind of change. Pass it on yourself."
	case r.State == tracking.NotNotified && r.Reason == event.ReasonUnsupported:
		return "Their system cannot receive this kind of change. Please call."
	case r.Reason == record.ReasonNotLinked:
		return "Nothing is sent until the wedding is linked to its booking."
	case r.Reason == record.ReasonOtherDay:
		return "The booking is on another day. Check the link, or call."
	case r.Reason == record.ReasonEdited:
		return "The booking was changed in their system, and no longer matches the wedding. Please call, or ask again to change it back."
	case r.Reason == record.ReasonReleased:
		return "The booking is marked as lost in their system. Please call."
	case r.Reason == record.ReasonRefused:
		return "Their system does not accept this change. Pass it on yourself."
	case r.Reason == record.ReasonOwnHours:
		return "The booking has its own hours, which were not changed. Pass the change on, then ask again."
	case r.Reason == record.ReasonNoField:
		return "The system has no field for this change. Pass it on, then ask again."
	case r.Omitted[facts.Start] == record.ReasonOwnHours && r.State == tracking.Delivered:
		return "The booking has its own hours."
	case r.Retrying:
		return "The provider has not accepted the message. We keep trying; please call if it is urgent."
	case r.OverLimit():
		return OverLimitWords
	case r.State == tracking.Failed && !slices.ContainsFunc(r.Methods, reachesPerson):
		return "Pass the change on yourself, and tell your administrator."
	case r.State == tracking.Failed:
		return "Check the address, then ask again."
	case r.CallNeeded && r.Reminders == 0:
		return "Please call."
	case r.CallNeeded:
		return "Reminders did not help. Please call."
	case r.Reminders > 0:
		return "Reminded " + cmp.Or(map[int]string{1: "once", 2: "twice"}[r.Reminders], Count(r.Reminders)+" times") + "."
	}
	return ""
}

func reachesPerson(m tracking.Method) bool { return m.Kind != tracking.KindSystem }
