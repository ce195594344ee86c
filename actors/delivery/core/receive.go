package core

import "slices"

// session is the Inbox's side of a Link.
type session struct {
	Link
	received uint64
	taken    uint64 // see Reply.Taken
	replies  uint64
	acks     []uint64 // not sent yet
	replaced bool     // the shard has started a later link
}

// Look is the input that reports that another writer has added deliveries to the log. Later offers do not pass them.
type Look struct{}

func (Look) apply(in *Inbox) { in.looks.wanted++ }

func (m Offer) apply(in *Inbox) {
	s := in.sessions[m.Link.Shard]
	if s != nil && m.Link.before(s.Link) {
		return
	}
	if m.Inbox == in.cfg.ID && (s == nil || s.Link != m.Link) {
		if s != nil {
			s.replaced = true
		}
		s = &session{Link: m.Link}
		in.sessions[m.Link.Shard] = s
		in.looks.wanted++ // an earlier leaseholder of that shard may have written to the queue
	}
	switch {
	case m.Inbox != in.cfg.ID || m.First > s.received:
		in.refuse(m)
		return
	case m.First < s.received:
		return
	case len(m.Deliveries) == 0:
		in.reply(s)
	}
	for _, d := range m.Deliveries {
		t := in.newTask(d)
		t.state, t.session, t.offer, t.look, t.volatile = Received, s, s.received, in.looks.wanted, true
		t.granted = slices.Contains(m.Granted, d.ID)
		s.received++
		in.received = append(in.received, t)
	}
	if m.Flush {
		in.sweeps.spillTo = in.count
	}
}

// refuse asks the sender of an offer for a new link.
func (in *Inbox) refuse(m Offer) {
	r := Reply{Link: m.Link, Restart: in.cfg.ID}
	if len(m.Deliveries) > 0 {
		r.Refused = &m.First
	}
	if in.when.Lease {
		in.effects = append(in.effects, r)
	}
}

func (in *Inbox) reply(s *session) {
	s.replies++
	in.effects = append(in.effects, Reply{Link: s.Link, Number: s.replies, Acks: s.acks, Taken: s.taken})
	s.acks = nil
}

// acknowledge replies to the offers of tasks that no longer depend on their events.
func (in *Inbox) acknowledge(tasks []*Task) {
	var sessions []*session
	for _, t := range tasks {
		if !t.volatile {
			continue
		}
		if t.volatile = false; t.release != nil {
			t.release(t.position != 0)
		}
		if s := t.session; !s.replaced {
			if len(s.acks) == 0 {
				sessions = append(sessions, s)
			}
			s.acks = append(s.acks, t.offer)
		}
	}
	for _, s := range sessions {
		in.reply(s)
	}
	in.volatile = slices.DeleteFunc(in.volatile, func(t *Task) bool { return !t.volatile })
}

// admit puts each received task into its lane, or defers it to be stored.
func (in *Inbox) admit() {
	for len(in.received) > 0 && in.received[0].look <= in.looks.done {
		t := in.received[0]
		in.received[0] = nil
		in.received = in.received[1:]
		switch {
		case t.session.replaced: // the next link offers it again
			in.uncount(t)
		case in.queue.backlog || in.blocked[t.lane] || in.mustLineUp(t) || !in.hasRoom() || !in.reserve(t):
			in.blocked[t.lane] = true
			in.deferred = append(in.deferred, t)
			in.deferredBytes += t.size
		default:
			in.volatile = append(in.volatile, t)
			in.enter(t)
		}
	}
}

// mustLineUp reports whether a task is not due yet, or may have to wait for scheduled deliveries of its lane.
func (in *Inbox) mustLineUp(t *Task) bool {
	d := t.Delivery
	if !d.NotBefore.IsZero() {
		return true
	}
	return !d.Critical && len(in.scheduled) > 0 && in.scheduled[in.cfg.ScheduleKey(d)]
}

func (in *Inbox) hasRoom() bool {
	if !in.when.Accept || in.when.Closing || in.crowded() {
		return false
	}
	return in.load() < in.cfg.Capacity || in.when.Spare && in.bytes < in.cfg.CapacityBytes
}

func (in *Inbox) reserve(t *Task) (ok bool) {
	if in.cfg.Reserve == nil {
		return true
	}
	t.release, ok = in.cfg.Reserve(t.Delivery)
	return ok
}

// Discard releases the reservations of an Inbox that will not be used again.
func (in *Inbox) Discard() {
	for _, t := range in.volatile {
		if t.release != nil {
			t.release(true) // a write may be in progress
		}
	}
	in.volatile = nil
}

// reconsider returns the deferred tasks that are not stored to the front of the received ones.
func (in *Inbox) reconsider() {
	if len(in.deferred) == 0 {
		return
	}
	rest := slices.DeleteFunc(in.deferred, func(t *Task) bool { return t.state != Received })
	in.received, in.deferred = append(rest, in.received...), nil
	in.deferredBytes = 0
	clear(in.blocked)
}
