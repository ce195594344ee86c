package shard

import (
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/core"
)

// Offers and replies are addressed to shards. They go through the mailbox of the shard's actor if it runs on this
// node, and over the log's connection otherwise.

// letter is a message between shards on different nodes. One field is set.
type letter struct {
	Offer   *core.Offer `json:"offer,omitempty"`
	Reply   *core.Reply `json:"reply,omitempty"`
	Refused *core.Link  `json:"refused,omitempty"`
}

// offer sends an offer to the shard of its integration, unless the lease is not valid. The Outbox recovers from a
// lost offer.
func (h *Handle) offer(m core.Offer) {
	to := h.cfg.Journal.ShardOf(m.Link.Integration)
	switch {
	case !h.own.MayAct(), h.sendHere(to, m):
	case h.cfg.Journal.Alone():
		h.sendHere(h.Number, core.Absent{Link: m.Link})
	default:
		h.post(to, letter{Offer: &m}, fmt.Sprint(m.Link.Epoch, ".", m.Link.Number, ".", m.Link.Integration))
	}
}

func (h *Handle) reply(m core.Reply) {
	if !h.sendHere(m.Link.Shard, m) {
		h.post(m.Link.Shard, letter{Reply: &m}, "")
	}
}

// refuse reports to an Outbox that this shard accepts no more offers.
func (h *Handle) refuse(link core.Link) {
	if !h.sendHere(link.Shard, core.Absent{Link: link}) {
		h.post(link.Shard, letter{Refused: &link}, "")
	}
}

// sendHere sends a message to a shard's actor if it runs on this node, and reports whether it did.
func (h *Handle) sendHere(shard int, message any) bool {
	pid := h.cfg.Directory.Entry(shard).Mail.Load()
	if pid != nil {
		h.cfg.Runtime.Send(pid, message)
	}
	return pid != nil
}

// post sends a letter to the node that owns a shard. If there is none and tag is not empty, bounce gets the tag.
func (h *Handle) post(shard int, l letter, tag string) {
	data, err := event.Encode(l)
	if err == nil {
		err = h.queue.Send(shard, data, tag)
	}
	if err != nil {
		h.cfg.Runtime.Log.Debug().Err(err).Int("shard", shard).Msg("cannot send a message to a shard; it will be repeated")
	}
}

// receive passes a letter from another node to the shard's actor.
func (h *Handle) receive(data []byte) {
	var l letter
	switch err := event.Decode(data, &l); {
	case err != nil:
		h.cfg.Runtime.Log.Warn().Err(err).Int("shard", h.Number).Msg("cannot decode a message from another node")
	case l.Offer != nil:
		h.sendHere(h.Number, *l.Offer)
	case l.Reply != nil:
		h.sendHere(h.Number, *l.Reply)
	case l.Refused != nil:
		h.sendHere(h.Number, core.Absent{Link: *l.Refused})
	}
}

func (h *Handle) bounce(tag string) {
	link := core.Link{Shard: h.Number}
	if _, err := fmt.Sscan(strings.Replace(tag, ".", " ", 2), &link.Epoch, &link.Number, &link.Integration); err == nil {
		h.sendHere(h.Number, core.Absent{Link: link})
	}
}
