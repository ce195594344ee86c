package circuits

import (
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery/circuit"
	"github.com/wedsync/wedsync/actors/event"
)

// A failure belongs to the account, to the address or to its own delivery. The response suggests which, and package circuit
// compares it with the results of other deliveries.

// blamer is a connection that can determine whom a response blames. Both methods report false if that is unclear.
type blamer interface {
	// BlamesAccount reports whether the response cannot depend on the recipient or the text.
	BlamesAccount(v contract.Verdict) bool
	// BlamesAddress reports whether the response concerns only its recipient.
	BlamesAddress(v contract.Verdict) bool
}

// accountFailure returns the class of a failure that may belong to the account, and "" for any other verdict.
func accountFailure(conn contract.Connection, v contract.Verdict, responded bool) circuit.Class {
	blamed := v.Kind == contract.KindPause
	if b, ok := conn.(blamer); ok && responded {
		blamed = b.BlamesAccount(v)
	}
	switch {
	case v.Throttled:
		return circuit.Throttled
	case v.Reason == event.ReasonMisconfigured: // the invalid field may be one message's
		return ""
	case blamed && v.Kind == contract.KindPause:
		return circuit.Denied
	case blamed, v.Fault:
		return circuit.Fault
	}
	return ""
}

// isUnclear reports whether a response refuses a message to a person, and blames neither the address nor the server.
func isUnclear(conn contract.Connection, v contract.Verdict) bool {
	switch {
	case v.Kind == contract.KindDelivered, v.Kind == contract.KindInstead, v.Fault:
		return false
	case v.Reason == event.ReasonOptedOut, v.Reason == event.ReasonUnsupported:
		return false
	}
	b, ok := conn.(blamer)
	return ok && !b.BlamesAddress(v)
}
