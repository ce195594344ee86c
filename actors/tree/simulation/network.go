package simulation

import (
	"time"

	"github.com/wedsync/wedsync/actors/delivery/core"
)

// path is one direction between a shard and an integration. Without faults, its messages arrive in order.
type path struct {
	shard, integration int
	back               bool
}

func (w *world) transmit(p path, arrive func()) {
	switch {
	case w.chance(w.Loss):
		w.disrupt("fault: message lost", nil)
	case w.chance(w.Reorder):
		w.disrupt("fault: message delayed out of order", nil)
		w.after(nil, w.upTo(pick(w, 4*w.Network, 3*time.Second)), arrive)
	default:
		at := max(w.fifo[p], w.now+w.upTo(w.Network))
		w.fifo[p] = at
		w.after(nil, at-w.now, arrive)
	}
}

// offer sends an offer to a node that believes it owns the integration's shard.
func (w *world) offer(m *core.Offer) {
	in := w.integrations[m.Link.Integration[1]-'0']
	w.transmit(path{m.Link.Shard, in.index, false}, func() {
		leaseholders := in.shard.running()
		if len(leaseholders) == 0 {
			w.note("link: no owner", in)
			w.reply(in, m.Link, core.Absent{Link: m.Link})
			return
		}
		o := pick(w, leaseholders...)
		if o.closing {
			o.refuse(in, m.Link)
			return
		}
		o.withActor(in, func(a *actor) {
			if !o.valid && w.chance(0.5) {
				return
			}
			w.note("link: offer received", a, m)
			w.result.Counts["state: Offered -> Received"] += len(m.Deliveries)
			a.step(*m)
		})
	})
}

func (w *world) reply(from *integration, link core.Link, m core.OffersInput) {
	w.transmit(path{link.Shard, from.index, true}, func() {
		for _, o := range w.shards[link.Shard].running() {
			w.note("link: reply received", o, m)
			o.step(m)
		}
	})
}

// notify reports a write to an integration's actor. A notice is late, but it is lost only between leaseholders.
func (w *world) notify(in *integration, m core.InboxInput) {
	w.after(w.power, w.upTo(w.Notice), func() {
		for _, o := range in.shard.running() {
			o.withActor(in, func(a *actor) { a.step(m) })
		}
	})
}
