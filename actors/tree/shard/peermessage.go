package shard

import (
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/cluster/journal/shards"
	"github.com/wedsync/wedsync/cluster/peers/remote"
)

// Offers and replies are addressed to shards. They go through the mailbox of the shard's actor if it runs on this
// node, and otherwise to the node that has the shard's lease.

const (
	peerKind = "actors.shard"
	// batchWait lets the offers or the acknowledgements of one change share a batch.
	batchWait = 2 * time.Millisecond
)

// peerMessage is a message between shards on different nodes. One of Offer, Reply and Refused is set.
type peerMessage struct {
	Offer   *core.Offer `json:"offer,omitempty"`
	Reply   *core.Reply `json:"reply,omitempty"`
	Refused *core.Link  `json:"refused,omitempty"`

	// Events has the events of the offer's deliveries by sequence, as far as their messages are written from them.
	Events map[uint64]*event.Event `json:"-" cbor:"events,omitempty"`
}

// offer sends an offer to the shard of its integration, unless the lease is not valid. Offers recovers from a
// lost offer.
func (h *Handle) offer(m core.Offer) {
	to := h.cfg.Journal.ShardOf(m.Link.Integration)
	if !h.own.MayAct() || h.cfg.sendHere(to, m) {
		return
	}
	l := peerMessage{Offer: &m}
	for _, d := range m.Deliveries {
		if d.Event != nil {
			collect.Put(&l.Events, d.EventSeq, d.Event)
		}
	}
	if !h.post(to, l) {
		h.cfg.sendHere(h.Number, core.Absent{Link: m.Link})
	}
}

func (h *Handle) reply(m core.Reply) {
	if !h.cfg.sendHere(m.Link.Shard, m) {
		h.post(m.Link.Shard, peerMessage{Reply: &m})
	}
}

// refuse reports to a shard's Offers that this shard accepts no more offers.
func (h *Handle) refuse(link core.Link) {
	if !h.cfg.sendHere(link.Shard, core.Absent{Link: link}) {
		h.post(link.Shard, peerMessage{Refused: &link})
	}
}

// post sends a message to the node that has a shard's lease. It returns false if there is none.
func (h *Handle) post(shard int, l peerMessage) bool {
	node := h.cfg.Journal.Leases().Holder(shards.ShardLease(shard))
	if h.cfg.Peers == nil || node == "" {
		return false
	}
	h.cfg.tell(node, l)
	return true
}

func (c *Config) tell(node string, l peerMessage) {
	data, err := remote.Marshal(l)
	if err == nil {
		err = c.Peers.Tell(node, peerKind, data, c.Runtime.Clock.Slack(batchWait))
	}
	if err != nil {
		c.Runtime.Log.Debug().Err(err).Str("to", node).Msg("cannot send a message to a shard; it will be repeated")
	}
}

// Listen passes the messages from other nodes to this node's shards.
func (c *Config) Listen() {
	if c.Peers == nil {
		return
	}
	c.Peers.Listen(peerKind, func(from string, data []byte) {
		var l peerMessage
		if err := remote.Unmarshal(data, &l); err != nil {
			c.Runtime.Log.Warn().Err(err).Str("from", from).Msg("cannot decode a message from another node")
			return
		}
		if !c.deliver(l) && l.Offer != nil {
			c.tell(from, peerMessage{Refused: &l.Offer.Link})
		}
	})
}

// deliver passes a message to its shard's actor, and reports whether that runs on this node.
func (c *Config) deliver(l peerMessage) bool {
	switch {
	case l.Offer != nil:
		for _, d := range l.Offer.Deliveries {
			if ev := l.Events[d.EventSeq]; ev != nil && d.Unencoded {
				ev.Seq = d.EventSeq
				d.Event = ev
			}
		}
		return c.sendHere(c.Journal.ShardOf(l.Offer.Link.Integration), *l.Offer)
	case l.Reply != nil:
		return c.sendHere(l.Reply.Link.Shard, *l.Reply)
	case l.Refused != nil:
		return c.sendHere(l.Refused.Shard, core.Absent{Link: *l.Refused})
	}
	return false
}

// sendHere sends a message to a shard's actor if it runs on this node, and reports whether it did.
func (c *Config) sendHere(shard int, message any) bool {
	pid := c.Directory.Entry(shard).Mail.Load()
	if pid != nil {
		c.Runtime.Send(pid, message)
	}
	return pid != nil
}
