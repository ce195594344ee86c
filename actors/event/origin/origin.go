// Package origin records and proves how a delivery came about. It has the keys that sign delivery references, the
// mark of a delivery that needs no mapping, and the kinds of senders. The adapters, the registry and the actors share it.
package origin

import (
	"cmp"

	"github.com/wedsync/wedsync/actors/event"
)

// unmappedVar marks a delivery that was requested without a mapping. No pattern can capture a variable with this
// name. The mark is a variable, because nodes of an older release drop unknown fields when they store a delivery again.
const unmappedVar = "!unmapped"

// UnmappedVars returns the variables of a delivery that was requested without a mapping.
func UnmappedVars() map[string]string { return map[string]string{unmappedVar: "true"} }

// Unmapped reports whether d was requested without a mapping.
func Unmapped(d *event.Delivery) bool { return d.Vars[unmappedVar] != "" }

// These variables name the route that takes a wedding's own message to a system, or whose quiet hours delay it.
const (
	channelVar = "!channel"
	typeVar    = "!type"
)

// NoteRoute notes that d, which has [UnmappedVars], follows the mappings' rules for another event.
func NoteRoute(d *event.Delivery, ev *event.Event) {
	d.Vars[channelVar] = ev.Channel
	d.Vars[typeVar] = ev.Type
}

// Route returns the channel and the event type whose mappings' rules apply to d.
func Route(d *event.Delivery) (channel, eventType string) {
	return cmp.Or(d.Vars[channelVar], d.Channel), cmp.Or(d.Vars[typeVar], d.EventType)
}

// These variables say what a removal marks in a system. The wedding may be gone when it is sent.
const (
	duplicateVar = "!duplicate"
	recordVar    = "!record"
)

// NoteRemoved notes that d, which has [UnmappedVars], closes a duplicate's job, or marks a linked record. Either ID may be empty.
func NoteRemoved(d *event.Delivery, duplicate, record string) {
	if duplicate != "" {
		d.Vars[duplicateVar] = duplicate
	}
	if record != "" {
		d.Vars[recordVar] = record
	}
}

// Removed returns the IDs that were passed to NoteRemoved.
func Removed(d *event.Delivery) (duplicate, record string) {
	return d.Vars[duplicateVar], d.Vars[recordVar]
}

// RefusalError reports that an integration must not receive a stored event.
type RefusalError struct {
	Reason string // a reason code, such as event.ReasonOther
	Detail string
}

func (e *RefusalError) Error() string { return e.Reason + ": " + e.Detail }
