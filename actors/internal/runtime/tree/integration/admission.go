package integration

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/internal/pipeline/admission"
	"github.com/wedsync/wedsync/actors/priority"
)

// After an outage, a takeover or quiet hours, thousands of integrations can have work at the same time. Their requests to the
// log and to weddings therefore pass the node's window. Calls to vendors do not.

// The sizes of that work, in requests.
const (
	askSize  = 1
	syncSize = 4
)

// workInTurn runs an exclusive worker once the window admits it.
func (in *integration) workInTurn(size int, do func(ctx context.Context) (then func())) {
	ticket := in.cfg.Window.TryEnter(size)
	if ticket == nil {
		class := in.class()
		ticket = in.cfg.Window.Enter(admission.Request{Class: class, Size: size})
		in.tickets = append(in.tickets, ticket)
		in.promoted = min(in.promoted, class)
	}
	started := in.workExclusively(func(ctx context.Context) func() {
		if ticket.Wait(ctx) != nil {
			return nil // the actor is stopping
		}
		defer ticket.Done()
		return do(ctx)
	})
	if !started {
		ticket.Cancel()
	}
}

// class returns the class of the integration's requests.
func (in *integration) class() priority.Class {
	if in.Own.Closing() { // a whole shard waits for the handover
		return priority.Urgent
	}
	return in.inbox.Class()
}

// promoteTickets keeps a new delivery from waiting behind the integration's earlier requests of a lower class.
func (in *integration) promoteTickets() {
	in.tickets = slices.DeleteFunc(in.tickets, (*admission.Ticket).Admitted)
	if len(in.tickets) == 0 || in.class() <= in.promoted {
		return
	}
	in.promoted = in.class()
	for _, ticket := range in.tickets {
		ticket.Promote(in.promoted)
	}
}

// waitsForNode reports whether the lanes are waiting for weddings or for the node's call slots, and not for the vendor. While
// the slots are congested, more deliveries could not be sent anyway.
func (in *integration) waitsForNode() bool {
	if in.calling() == 0 && !in.queued {
		return in.askingWeddings > 0
	}
	return in.cfg.Gate.Congested()
}
