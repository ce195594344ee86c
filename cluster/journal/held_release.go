package journal

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/actors/event"
)

// MaxJoined is the maximum number of deliveries in one digest. More deliveries are split across several digests.
const MaxJoined = 256

// watchHeld listens for held deliveries that are due before the time that Release returned.
func (s *Shard) watchHeld() error {
	s.earlier = make(chan struct{}, 1)
	s.nextDue.Store(math.MaxInt64)
	return s.subscribe(s.j.sub, fmt.Sprintf("%s%d.*", noticePrefix, s.number), func(m *nats.Msg) {
		if due, ok := dueOf(m.Subject); ok && due.UnixMilli() < s.nextDue.Load() {
			select {
			case s.earlier <- struct{}{}:
			default:
			}
		}
	})
}

// Earlier returns a channel that signals when a delivery may be due before the time that Release returned. A
// signal can be missed while the connection is down.
func (s *Shard) Earlier() <-chan struct{} { return s.earlier }

// Joiner combines several deliveries into a digest.
type Joiner interface {
	// Join combines deliveries of one lane into a digest, based on the last of them. It returns nil if they must
	// be sent separately.
	Join(ctx context.Context, ds []*event.Delivery) (*event.Delivery, error)
	// Joined records that a digest has replaced these deliveries. It may be called more than once for them.
	Joined(ctx context.Context, ds []*event.Delivery) error
}

// Lifter is an optional method of a Joiner. It lets Release move deliveries before they are due.
type Lifter interface {
	// Lifted reports whether the rule that holds a delivery has been removed. d may have no body.
	Lifted(ctx context.Context, d *event.Delivery) bool
}

func lifted(ctx context.Context, joiner Joiner, d *event.Delivery) bool {
	lifter, ok := joiner.(Lifter)
	return ok && lifter.Lifted(ctx, d)
}

// Release moves the held deliveries that are due into the work queue. It keeps the order of each lane and
// combines the entries of a digest. It returns when the next delivery is due, or the zero time if none is held.
//
// If Release is interrupted, the next call moves the rest. Deliveries that were already moved are deduplicated
// for ten minutes, and a digest keeps the same contents.
func (s *Shard) Release(ctx context.Context, now time.Time, joiner Joiner) (next time.Time, err error) {
	s.nextDue.Store(math.MaxInt64) // signal every delivery that is held from now on
	subjects, _, err := s.j.heldSubjects(ctx, fmt.Sprintf("wait.%d.>", s.number))
	if err != nil {
		return time.Time{}, err
	}
	firsts, kept := map[string]*event.Delivery{}, map[string]bool{} // kept has the lanes with a delivery that stays held
	for _, subject := range subjects {
		var early time.Time
		if subject.due.After(now) {
			lane, _ := subject.lane()
			over, isLifted := false, false
			if !kept[lane] {
				first, err := s.firstOf(ctx, subject, firsts)
				if err != nil {
					return time.Time{}, err
				}
				over, isLifted = subject.over(first, now), first != nil && lifted(ctx, joiner, first)
			}
			if !over && !isLifted {
				kept[lane] = true
				if next.IsZero() {
					next = subject.due
					s.nextDue.Store(next.UnixMilli())
				}
				continue
			}
			if isLifted {
				early = now
			}
		}
		if err := s.release(ctx, subject, joiner, early); err != nil {
			return time.Time{}, err
		}
	}
	s.firsts = firsts
	return next, nil
}

// clocksDiffer is the tolerated difference between the clocks of nodes.
const clocksDiffer = time.Minute

// firstOf returns the first delivery under a subject without its contents, or nil if there is none. It adds the result
// to firsts, the cache for the next call of Release.
func (s *Shard) firstOf(ctx context.Context, subject heldSubject, firsts map[string]*event.Delivery) (*event.Delivery, error) {
	first := s.firsts[subject.name]
	if first == nil {
		held, err := s.j.deliveriesOf(ctx, subject.name, 0, 1)
		if err != nil || len(held) == 0 {
			return nil, err
		}
		first = held[0].Delivery
		first.Body, first.Contents = nil, nil
	}
	firsts[subject.name] = first
	return first, nil
}

// over reports whether a digest must be released although it is not due. That is the case if it is due later than its
// window allows, because a node whose clock was ahead opened it. first may be nil.
func (s heldSubject) over(first *event.Delivery, now time.Time) bool {
	if _, told := s.other(kindTold, kindTold); told {
		return true // a crash interrupted its release
	}
	_, open := s.other(kindOpen, kindOpen)
	return open && first != nil && first.Window > 0 && s.due.Sub(now) > time.Duration(first.Window)+clocksDiffer
}

// release releases the deliveries that are held under one subject. Unless early is zero, they become due at that time,
// and those whose rule has been removed lose their quiet hours.
func (s *Shard) release(ctx context.Context, subject heldSubject, joiner Joiner, early time.Time) error {
	for after := uint64(0); ; {
		held, err := s.j.deliveriesOf(ctx, subject.name, after, MaxJoined)
		if err != nil || len(held) == 0 {
			return err
		}
		select {
		case <-s.life.Done():
			return ErrClosed // the next owner releases them
		default:
		}
		after = held[len(held)-1].Seq
		for _, h := range held {
			if early.IsZero() {
				break
			}
			if h.Delivery.NotBefore = early.UTC(); lifted(ctx, joiner, h.Delivery) {
				h.Delivery.Quiet = nil
			}
		}
		if err := s.move(ctx, subject, held, joiner); err != nil {
			return err
		}
	}
}

// move writes held deliveries, or their digest, to the work queue, and then removes the held entries.
func (s *Shard) move(ctx context.Context, subject heldSubject, held []Parked, joiner Joiner) error {
	if open, told := subject.other(kindTold, kindOpen); told {
		return s.releaseDigests(ctx, held, open, joiner)
	}
	ds := make([]*event.Delivery, len(held))
	for i, h := range held {
		ds[i] = h.Delivery
	}
	if told, open := subject.other(kindOpen, kindTold); open {
		members := distinct(ds)
		one := members[0]
		if len(members) > 1 {
			var err error
			if one, err = joiner.Join(ctx, members); err != nil {
				return err
			}
		}
		if one != nil {
			return s.close(ctx, one, held[0].Seq, subject.name, told, joiner)
		}
	}
	for _, h := range held {
		if err := s.enqueue(ctx, h); err != nil {
			return err
		}
	}
	return nil
}

// enqueue moves one held entry to the work queue.
func (s *Shard) enqueue(ctx context.Context, h Parked) error {
	prefix := heldPrefix
	if h.Delivery.Sequenced {
		prefix = entryPrefix(prefix, h.Seq)
	}
	if _, err := s.j.putWork(ctx, "releasing", prefix, s.j.workSubject, []*event.Delivery{h.Delivery}); err != nil {
		return err
	}
	return s.j.Unpark(ctx, h.Seq)
}

// entryPrefix makes a message id specific to one held entry. A delivery that is held twice must be released twice, or
// its lane could end on an older one.
func entryPrefix(prefix string, seq uint64) string { return prefix + strconv.FormatUint(seq, 10) + ":" }

// close stores a digest beside its members. That fixes its contents and its ID, even if a crash interrupts the release
// and more members arrive. first is the position of its first member.
func (s *Shard) close(ctx context.Context, digest *event.Delivery, first uint64, open, told string, joiner Joiner) error {
	subject := func(*event.Delivery) string { return told }
	if _, err := s.j.putWork(ctx, "closing a digest", entryPrefix(toldPrefix, first), subject, []*event.Delivery{digest}); err != nil {
		return err
	}
	held, err := s.j.deliveriesOf(ctx, told, 0, MaxJoined)
	if err != nil {
		return err
	}
	if len(held) == 0 {
		return fmt.Errorf("closing a digest: %w: the stored digest is not visible yet", ErrUnavailable)
	}
	return s.releaseDigests(ctx, held, open, joiner)
}

// releaseDigests removes the members of closed digests, and then moves the digests to the work queue.
func (s *Shard) releaseDigests(ctx context.Context, digests []Parked, open string, joiner Joiner) error {
	for _, digest := range digests {
		members, err := s.j.deliveriesOf(ctx, open, 0, MaxJoined)
		if err != nil {
			return err
		}
		members = slices.DeleteFunc(members, func(h Parked) bool { return !slices.Contains(digest.Delivery.Digest, h.Delivery.EventSeq) })
		var joined []*event.Delivery
		seqs := make([]uint64, len(members))
		for i, h := range members {
			seqs[i] = h.Seq
			if h.Delivery.EventSeq != digest.Delivery.EventSeq {
				joined = append(joined, h.Delivery)
			}
		}
		if len(joined) > 0 {
			if err := joiner.Joined(ctx, distinct(joined)); err != nil {
				return err
			}
		}
		if _, err := s.j.removeWork(ctx, seqs); err != nil { // in any order, because the digest replaces them all
			return err
		}
		if err := s.enqueue(ctx, digest); err != nil {
			return err
		}
	}
	return nil
}

// distinct returns the first delivery of each event. An event is held twice if it was routed again after a crash.
func distinct(ds []*event.Delivery) []*event.Delivery {
	seen := map[uint64]bool{}
	return slices.DeleteFunc(slices.Clone(ds), func(d *event.Delivery) bool {
		repeated := seen[d.EventSeq]
		seen[d.EventSeq] = true
		return repeated
	})
}
