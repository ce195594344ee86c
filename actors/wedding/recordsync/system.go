// Package recordsync decides what is written to a system that keeps a record of a wedding, and which values in that system's webhooks
// are changes.
package recordsync

import (
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/brief"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// System is one system at one wedding. It is valid until the wedding changes. All fields are required.
type System struct {
	Recipient *tracking.Recipient
	Snapshot  *brief.Snapshot
}

// hours are the facts that a booking may have values of its own for.
var hours = []string{facts.Start, facts.End, facts.SetupTime}

// storedAs returns the name under which recipients have one of a record's facts.
func (s System) storedAs(name string) string {
	if name == facts.Start {
		return s.Snapshot.Facts.StartFact()
	}
	return name
}

// current returns a fact as recipients have it.
func (s System) current(name string) event.Fact {
	name = s.storedAs(name)
	v := s.Snapshot.Current(name)
	return event.Fact{Name: name, Value: v.Value, Stamp: v.Stamp}
}

// delivered returns the value of a fact that the system was last known to have, or "".
func (s System) delivered(name string) string { return s.Recipient.Delivered[s.storedAs(name)].Value }

// local converts a time to the wedding's zone, and returns any other value as it is.
func (s System) local(name, value string) string {
	if slices.Contains(hours, name) {
		return s.Snapshot.Facts.Local(value).Text
	}
	return value
}
