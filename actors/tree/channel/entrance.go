package channel

import (
	"slices"

	"github.com/wedsync/wedsync/actors/delivery/turns"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/queue/admission"
	"github.com/wedsync/wedsync/actors/tree"
)

// entrance is a channel's place in the node's window.
type entrance struct {
	ticket *admission.Ticket // of the oldest event; the shard ends it once it has the deliveries
	queued bool              // see keeper.Routing

	classified uint64                // the sequence up to which the events' classes are known
	newest     turns.ByClass[uint64] // the sequence of the newest such event of each class
}

// admitted reports whether the oldest event may be routed. If not, the actor gets a tree.Resume when it may.
func (ch *channel) admitted() bool {
	if ch.ticket == nil {
		ch.ticket = ch.window.TryEnter(0)
		ch.queued = false
	}
	if ch.ticket != nil && ch.ticket.Admitted() {
		return true
	}
	oldest := ch.events[0].Event
	rank := turns.RankOf(ch.class(), oldest.Heavy)
	ch.queued = rank.Class() != priority.Urgent
	if ch.ticket == nil {
		wake := func() { ch.Runtime.Send(ch.Self, tree.Resume{}) }
		ch.ticket = ch.window.Enter(admission.Request{Rank: rank, Order: oldest.Seq, Wake: wake})
	} else {
		ch.ticket.Promote(rank)
	}
	return false
}

// class returns the highest class of the channel's events, because they all wait for the oldest.
func (ch *channel) class() priority.Class {
	for _, u := range slices.Backward(ch.events) {
		if u.Event.Seq <= ch.classified {
			break
		}
		newest := ch.newest.Of(ch.router.ClassOf(u.Event))
		*newest = max(*newest, u.Event.Seq)
	}
	ch.classified = ch.events[len(ch.events)-1].Event.Seq

	class := priority.Urgent
	for class > priority.Bulk && *ch.newest.Of(class) < ch.events[0].Event.Seq {
		class--
	}
	return class
}

func (ch *channel) cancelTicket() {
	if ch.ticket != nil {
		ch.ticket.Cancel()
	}
}
