package records

import (
	"errors"
	"hash/maphash"
	"strings"
	"sync"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/record"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// writesKept is the number of records whose last write an integration remembers at least.
const writesKept = 1024

// LastWrites remembers what one connection has last written to each record, so that an equal write can be skipped. It sees every
// attempt, and forgets a record while any attempt's result is unknown. It is kept only in memory, because forgetting costs no more than a
// repeated request. The zero value is empty, and it is safe for concurrent use.
type LastWrites struct {
	mu     sync.Mutex
	writes collect.Recent[recordID, write]
}

type recordID struct{ wedding, recipient string }

// write describes a request. The zero value equals no other.
type write struct {
	request uint64 // a hash of what it says about the wedding
	subject string // see subjectOf
	// recipient is a hash of what the stored wedding said that the system had, before the request.
	recipient uint64
}

// swap sets a record's last write, and returns the one before it.
func (l *LastWrites) swap(id recordID, w write) write {
	l.mu.Lock()
	defer l.mu.Unlock()
	before := l.writes.Get(id)
	l.writes.RotateAt(writesKept)
	l.writes.Put(id, w)
	return before
}

func (l *LastWrites) forgetAll() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.writes = collect.Recent[recordID, write]{}
}

var seed = maphash.MakeSeed()

// errRepeated ends an attempt that would repeat the last write.
var errRepeated = &origin.RefusalError{Reason: event.ReasonSuperseded, Detail: "the system already has the current wedding"}

// skipRepeat returns errRepeated if a call would change nothing in the record. Otherwise the record is unknown until Finish.
func (a *Attempt) skipRepeat(d *event.Delivery, call *event.Call) error {
	a.id = recordID{a.wedding.Key, d.Recipient}
	last := a.last.swap(a.id, write{})
	if _, reads := a.RecordWriter.(contract.Booking); reads || a.written == nil || a.written.Retry { // a system may ignore a retry
		return nil
	}
	state := a.wedding.State
	if state == nil {
		state = call.HTTP.Body
	}
	a.write = write{request: maphash.Bytes(seed, state), subject: subjectOf(d), recipient: hashOf(a.system.Recipient)}

	// The success of the last write may not be stored yet. Nothing that has followed it is then stored either.
	unedited := a.write.recipient == last.recipient || a.system.Has(a.Written())
	typeIsNews := a.write.subject != "" && a.write.subject != last.subject
	sameRecord := a.write.request == last.request && unedited
	saysMore := typeIsNews || a.wedding.HasMessage
	if !sameRecord || saysMore || !onlyUpdates(d) {
		return nil
	}
	a.write, a.err = last, errRepeated
	return a.err
}

// subjectOf identifies the booking or the cancellation that a delivery's type reports, or returns "". A system may act on that type alone.
func subjectOf(d *event.Delivery) string {
	if !record.Cancels(d.EventType) && d.EventType != event.TypeBookingConfirmed {
		return ""
	}
	subject := []string{d.EventType}
	for _, c := range d.Contents {
		for _, f := range c.Facts {
			if facts.IsBooking(f.Name) {
				subject = append(subject, f.Name)
			}
		}
	}
	return strings.Join(subject, " ")
}

// onlyUpdates reports whether a delivery is a routed update. Any other is sent whatever its system is believed to have.
func onlyUpdates(d *event.Delivery) bool {
	routed := origin.KindOf(d) == origin.KindEvent && d.Replay == 0 && !origin.Unmapped(d)
	return routed && len(d.Contents) == 1 && !d.Contents[0].Keep
}

// hashOf returns a hash that changes if a write is noted at a recipient, or if its system reports another value.
func hashOf(r *tracking.Recipient) uint64 {
	type entry struct {
		name  string
		value facts.DeliveredValue
	}
	sum := maphash.Comparable(seed, r.DeliveredAt.UnixNano())
	for name, value := range r.Delivered {
		sum += maphash.Comparable(seed, entry{name, value})
	}
	for name, id := range r.Record.Stated {
		sum += maphash.Comparable(seed, [2]string{name, id})
	}
	return sum
}

// Finish notes the attempt's result, and reports whether it was skipped because it would have repeated the last write.
func (a *Attempt) Finish(delivered bool) (repeated bool) {
	repeated = errors.Is(a.err, errRepeated)
	if !delivered && !repeated {
		a.write = write{} // an overlapping write may have succeeded meanwhile
	}
	if a.id != (recordID{}) {
		a.last.swap(a.id, a.write)
	}
	return repeated
}
