package shard

import (
	"context"
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/actors/delivery/core"
	"github.com/wedsync/wedsync/actors/event"
)

// A program may share a log between Systems that have no actors.Peers, or one that cannot batch. Each message is then sent as
// JSON on its shard's subject. wedsync's own nodes never use this path.

func (h *Handle) listenUnbatched(ctx context.Context) error {
	if h.cfg.Peers != nil {
		return nil
	}
	return h.queue.Listen(ctx, h.receiveUnbatched, h.bounce)
}

// postUnbatched sends a message. If no node listens for an offer, bounce gets its tag.
func (h *Handle) postUnbatched(shard int, l peerMessage) {
	tag := ""
	if l.Offer != nil {
		link := l.Offer.Link
		tag = fmt.Sprint(link.Epoch, ".", link.Number, ".", link.Integration)
	}
	data, err := event.Encode(l)
	if err == nil {
		err = h.queue.Send(shard, data, tag)
	}
	if err != nil {
		h.cfg.Runtime.Log.Debug().Err(err).Int("shard", shard).Msg("cannot send a message to a shard; it will be repeated")
	}
}

func (h *Handle) receiveUnbatched(data []byte) {
	var l peerMessage
	if err := event.Decode(data, &l); err != nil {
		h.cfg.Runtime.Log.Warn().Err(err).Int("shard", h.Number).Msg("cannot decode a message from another node")
		return
	}
	h.cfg.deliver(l)
}

func (h *Handle) bounce(tag string) {
	link := core.Link{Shard: h.Number}
	if _, err := fmt.Sscan(strings.Replace(tag, ".", " ", 2), &link.Epoch, &link.Number, &link.Integration); err == nil {
		h.cfg.sendHere(h.Number, core.Absent{Link: link})
	}
}
