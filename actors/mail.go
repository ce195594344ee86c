package actors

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

// bounced reports that no node was listening for an offer on the link.
type bounced struct{ link core.Link }

// offer sends an offer to the shard of its integration, unless the lease is not valid. The Outbox recovers from a
// lost offer.
func (o *ownership) offer(m core.Offer) {
	to := o.sys.cfg.Journal.ShardOf(m.Link.Integration)
	switch {
	case !o.mayAct(), o.sendHere(to, m):
	case o.sys.cfg.Journal.Alone():
		o.sendHere(o.shard, core.Absent{Link: m.Link})
	default:
		o.post(to, letter{Offer: &m}, fmt.Sprint(m.Link.Epoch, ".", m.Link.Number, ".", m.Link.Integration))
	}
}

func (o *ownership) reply(m core.Reply) {
	if !o.sendHere(m.Link.Shard, m) {
		o.post(m.Link.Shard, letter{Reply: &m}, "")
	}
}

// refuse reports to an Outbox that this shard accepts no more offers.
func (o *ownership) refuse(link core.Link) {
	if !o.sendHere(link.Shard, core.Absent{Link: link}) {
		o.post(link.Shard, letter{Refused: &link}, "")
	}
}

// sendHere sends a message to a shard's actor if it runs on this node, and reports whether it did.
func (o *ownership) sendHere(shard int, message any) bool {
	pid := o.sys.mailboxes[shard].Load()
	if pid != nil {
		o.sys.root.Send(pid, message)
	}
	return pid != nil
}

// post sends a letter to the node that owns a shard. If there is none and tag is not empty, bounce gets the tag.
func (o *ownership) post(shard int, l letter, tag string) {
	data, err := event.Encode(l)
	if err == nil {
		err = o.queue.Send(shard, data, tag)
	}
	if err != nil {
		o.sys.log.Debug().Err(err).Int("shard", shard).Msg("cannot send a message to a shard; it will be repeated")
	}
}

// receive passes a letter from another node to the shard's actor.
func (o *ownership) receive(data []byte) {
	var l letter
	switch err := event.Decode(data, &l); {
	case err != nil:
		o.sys.log.Warn().Err(err).Int("shard", o.shard).Msg("cannot decode a message from another node")
	case l.Offer != nil:
		o.sendHere(o.shard, *l.Offer)
	case l.Reply != nil:
		o.sendHere(o.shard, *l.Reply)
	case l.Refused != nil:
		o.sendHere(o.shard, core.Absent{Link: *l.Refused})
	}
}

func (o *ownership) bounce(tag string) {
	link := core.Link{Shard: o.shard}
	if _, err := fmt.Sscan(strings.Replace(tag, ".", " ", 2), &link.Epoch, &link.Number, &link.Integration); err == nil {
		o.sendHere(o.shard, bounced{link})
	}
}
