package simulation

const (
	nodeBehind  = 0.1 // the chance that a read or a sweep finds its node overloaded
	urgentShare = 0.4 // the chance that a channel in a backlog is handed out ahead
)

// read hands the shard's new events to their channels.
func (o *leaseholder) read() {
	w := o.w
	if !o.behind && w.chance(nodeBehind) {
		o.behind = true
		w.after(o.routing, w.upTo(300*ms), func() {
			o.behind = false
			o.read()
		})
	}
	if o.behind {
		o.readAhead()
		return
	}
	for ; !o.closing && o.next <= uint64(len(w.log.events)); o.next++ {
		if p := w.log.events[o.next-1]; p.channel.shard == o.shard {
			if settled, ok := o.tracker.Give(p.seq); ok {
				o.route(p, settled)
			} else {
				o.scheduleSave()
			}
		}
	}
}

// readAhead may treat the newest event as urgent, and hand out its channel's backlog.
func (o *leaseholder) readAhead() {
	unread := o.w.log.events[min(o.next-1, uint64(len(o.w.log.events))):]
	if o.closing || len(unread) == 0 || !o.w.chance(urgentShare) {
		return
	}
	urgent := unread[len(unread)-1].channel
	for _, p := range unread {
		if p.channel != urgent || urgent.shard != o.shard {
			continue
		}
		if settled, ok := o.tracker.GiveAhead(p.seq); ok {
			o.w.note("event: handed out ahead", o, p.id)
			o.route(p, settled)
		}
	}
}
