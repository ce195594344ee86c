package actors

import (
	"context"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/wedsync/wedsync/actors/internal/quota"
)

// door is where an integration's actor lets direct deliveries in. directs.mu guards it.
type door struct {
	own     *ownership // of the integration's shard
	pid     *actor.PID // the integration's
	entered uint64     // how many came through it
	refusal uint64     // the first of these that the actor refused since it was unlocked, as it will all that follow; 0: none
	refused int        // how many of them are not in the work queue yet
	behind  uint64     // what is in the work queue up to this position must come first
}

// let takes a direct delivery into its lane. Where something waits that goes first, it goes through the work queue after all.
func (in *integration) let(d *direct) {
	if !in.refusing && in.park.Clear() && !in.park.Storing() && in.found == nil && len(in.kept.arrived) == 0 {
		in.push(&task{d: d.delivery, direct: d})
		return
	}
	in.refusing = true
	if w := in.sys.directs.refuse(d); w != nil {
		in.own.works.give(-1) // claim gave it back
		in.kept.arrived = append(in.kept.arrived, w)
		return
	}
	in.work(func(ctx context.Context) any {
		// With those being made: after a crash they must not come behind it. What fails here is done when the shard ends.
		_ = in.sys.directs.enqueue(ctx, func(o *direct) bool { return o.at == d.at })
		return nil
	})
}

// openOrShut has direct deliveries come as long as they can be made at once.
func (in *integration) openOrShut() {
	open := in.sys.cfg.Direct && in.park.Known() && !in.looking && !in.park.Storing() && in.found == nil && len(in.kept.arrived) == 0 && in.room()
	switch {
	case open == in.open:
	case open:
		in.open = in.sys.directs.unlock(in.id, &in.kept.door, in.kept.direct)
		in.refusing = in.refusing && !in.open
	default:
		in.shut()
	}
}

// shut has no more direct deliveries come, and reports whether none is on its way.
func (in *integration) shut() bool {
	in.open = false
	return in.sys.directs.shut(in.id, &in.kept.door, in.kept.direct)
}

// lookAhead has direct deliveries wait until all has come that is in the work queue now.
func (in *integration) lookAhead() {
	in.looking = true
	in.openOrShut()
	in.work(func(ctx context.Context) any {
		m := ahead{incarnation: in.incarnation}
		if in.sys.persist(ctx, "looking for deliveries in the work queue", func(ctx context.Context) (err error) {
			m.position, err = in.sys.cfg.Journal.LastWork(ctx, in.id)
			return err
		}) != nil {
			return nil
		}
		return m
	})
}

// cameFirst has the integration's actor, on whatever node it is, wait for what was just put into the work queue, so that no
// later event passes it.
func (s *System) cameFirst(ctx context.Context, id string) {
	if s.cfg.Direct {
		_ = s.command(ctx, id, queueAhead{}) // else its actor begins anew, and looks itself
	}
}

// unlock has deliveries come in through a door, once those that came through it before are all with the integration's actor, which
// has received so many.
func (l *directs) unlock(id string, at *door, received uint64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if at.entered != received {
		return false
	}
	at.refusal = 0
	l.doors[id] = at
	return true
}

// shut closes a door, and reports whether the integration's actor has received all that came through it.
func (l *directs) shut(id string, at *door, received uint64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.doors[id] == at {
		delete(l.doors, id)
	}
	return at.entered == received
}

// expect has a door wait for what is in the work queue up to a position.
func (l *directs) expect(at *door, position uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	at.behind = max(at.behind, position)
}

// attach makes a direct delivery release its reservation when it finishes or reaches the work queue. A nil delivery
// was not admitted.
func (l *directs) attach(d *direct, r quota.Reservation) {
	if d == nil || r == (quota.Reservation{}) {
		r.Release(false)
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if d.reserved = r; d.settled {
		d.releaseShare()
	}
}

// releaseShare releases the reservation of a settled delivery. The caller must hold directs.mu.
func (d *direct) releaseShare() {
	d.reserved.Release(d.position > 0)
	d.reserved = quota.Reservation{}
}
