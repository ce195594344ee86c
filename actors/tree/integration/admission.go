package integration

import (
	"context"
	"slices"

	"github.com/wedsync/wedsync/actors/delivery/turns"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/queue/admission"
)

// After an outage, a takeover or quiet hours, thousands of integrations can have work at the same time. Their requests to the
// log and to weddings therefore pass the node's window. Calls to vendors do not.

// The sizes of that work, in requests.
const (
	askSize  = 1
	syncSize = 4
	// storesPerRequest is the number of stored deliveries that cost as much as one request.
	storesPerRequest = 4
)

// workInTurn runs an exclusive worker once the window admits it.
func (in *integration) workInTurn(size int, do func(ctx context.Context) (then func())) {
	ticket := in.cfg.Window.TryEnter(size)
	if ticket == nil {
		rank := in.rank()
		ticket = in.cfg.Window.Enter(admission.Request{Rank: rank, Size: size})
		in.tickets = append(in.tickets, ticket)
		in.promoted = min(in.promoted, rank)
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

// rank returns the rank of the integration's requests. They are heavy while its vendor or the proxy fails, because that delays its
// deliveries anyway.
func (in *integration) rank() turns.Rank {
	if in.Own.Closing() { // a whole shard waits for the handover
		return turns.HighestRank
	}
	rank, holds := in.inbox.Rank(), in.holds()
	return turns.RankOf(rank.Class(), rank.Heavy() || in.vendorFails(holds) || holds.Applies(event.HoldProxy))
}

// promoteTickets keeps a new delivery from waiting behind the integration's earlier requests of a lower rank.
func (in *integration) promoteTickets() {
	in.tickets = slices.DeleteFunc(in.tickets, (*admission.Ticket).Admitted)
	if len(in.tickets) == 0 || in.rank() <= in.promoted {
		return
	}
	in.promoted = in.rank()
	for _, ticket := range in.tickets {
		ticket.Promote(in.promoted)
	}
}
