package sysevents

import (
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// Outage is the stored state of an outage.
type Outage = outage

// After returns the next state and the type of the event to send to the owner.
func (o outage) After(h event.Health, now time.Time) (Outage, string) { return o.next(&h, now) }
