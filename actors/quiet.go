package actors

import (
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
)

// A delivery that is still pending when quiet hours begin, for example because the vendor was down, keeps its
// place in its lane. The lane is paused until the quiet hours end.

// pausedRoom is the extra memory for deliveries in paused lanes, as a multiple of Config.Hold. It prevents lanes that
// are waiting for a retry or for the end of quiet hours from crowding out deliveries that can be sent.
const pausedRoom = 15

// quietHours are parsed quiet hours, and the end of the last period in which they held a delivery.
type quietHours struct {
	delivery.Quiet
	held time.Time
}

// hours returns the quiet hours of a delivery, or nil if it has none.
func (in *integration) hours(d *event.Delivery) *quietHours {
	if d.Quiet == nil {
		return nil
	}
	q := in.quiets[*d.Quiet]
	if q == nil {
		read, err := delivery.NewQuiet(*d.Quiet)
		if err != nil {
			return nil // unreachable: the registry has validated them
		}
		q = &quietHours{Quiet: read}
		in.quiets[*d.Quiet] = q
	}
	return q
}

// quietUntil returns the end of a delivery's current quiet hours, or the zero time if it is not in quiet hours.
func (in *integration) quietUntil(d *event.Delivery, now time.Time) time.Time {
	if q := in.hours(d); q != nil {
		if until := q.Until(now); until.After(now) {
			return until
		}
	}
	return time.Time{}
}

// holdQuiet pauses a lane until the quiet hours of its first delivery end. Critical deliveries can still pass.
func (in *integration) holdQuiet(key string, d *event.Delivery, until time.Time) {
	in.hours(d).held = until
	in.lanes.Pause(key, until)
	in.overtake(key)
}

// overtake moves the first critical delivery of a lane to the front if the lane's head is in quiet hours.
func (in *integration) overtake(key string) {
	now := in.sys.cfg.Now()
	in.lanes.Overtake(key, func(head, t **task) bool {
		return (*t).d.Critical && !in.quietUntil((*head).d, now).IsZero()
	})
}

// push adds a delivery to its lane.
func (in *integration) push(t *task) {
	in.lanes.Push(t.d.Lane(), in.kept.add(t))
	in.sys.inMemory.Add(int64(t.bytes))
	if t.d.Critical {
		in.overtake(t.d.Lane())
	}
}

// countQuiet returns the number of deliveries in memory that are in quiet hours, and when the first of them is due.
func (in *integration) countQuiet(now time.Time) (n uint64, until time.Time) {
	for _, t := range in.kept.tasks {
		if end := in.quietUntil(t.d, now); !end.IsZero() {
			if n++; until.IsZero() || end.Before(until) {
				until = end
			}
		}
	}
	return n, until
}

// memoryLoad returns the number of deliveries in memory that count against Config.Hold.
func (in *integration) memoryLoad() int {
	return len(in.kept.tasks) - min(in.lanes.Paused(), pausedRoom*in.sys.cfg.Hold)
}

// record returns a record for a delivery. Its latency excludes delays caused by quiet hours or an admin's pause.
func (in *integration) record(d *event.Delivery) *event.DeliveryRecord {
	r := event.RecordOf(d)
	if q := in.hours(d); q != nil && d.Due().Before(q.held) {
		r.NotBefore = q.held
	}
	if in.entry == nil {
		return r
	}
	for _, of := range []*event.Integration{&in.entry.Integration, in.account} {
		if of == nil {
			continue
		}
		until := of.Resumed
		if of.Paused.Wanted() {
			until = in.sys.cfg.Now().UTC()
		}
		if until.After(r.AcceptedAt) && until.After(r.PausedUntil) {
			r.PausedUntil = until
		}
	}
	return r
}

// waited returns how long a delivery has been due, excluding quiet hours.
func (in *integration) waited(d *event.Delivery, now time.Time) time.Duration {
	if q := in.hours(d); q != nil {
		return q.Outside(d.Due(), now)
	}
	return now.Sub(d.Due())
}
