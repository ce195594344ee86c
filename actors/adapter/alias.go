package adapter

import (
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
)

// The types that a program needs to use a vendor. Package [contract] documents them.
type (
	Adapter    = contract.Adapter
	Connection = contract.Connection
	Inbound    = contract.Inbound
	Receiver   = contract.Receiver
)

// TypeTimelineUpdated is the type of the event that says when and where a wedding is.
const TypeTimelineUpdated = event.TypeTimelineUpdated

// ErrUnsupported is returned by Encode for event types that the vendor does not accept.
var ErrUnsupported = contract.ErrUnsupported
