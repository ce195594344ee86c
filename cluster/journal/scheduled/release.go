package scheduled

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/internal/signal"
	"github.com/wedsync/wedsync/cluster/stream"
)

// DigestSize limits the deliveries in one digest; if exceeded: several digests are sent, in order.
const DigestSize = 256

// Shard releases the scheduled deliveries of one shard, for its owner. Release and ReleaseDue must be called from only one
// goroutine.
type Shard struct {
	store     *Store
	number    int
	life      context.Context // done when the node gives up the shard
	scheduled scheduledIndex
	unchecked bool          // the next release must check every lane
	earlier   chan struct{} // signals a change of the scheduled deliveries
}

// Open listens for notices of a shard's scheduled deliveries until life is done.
func (st *Store) Open(life context.Context, shard int) (*Shard, error) {
	s := &Shard{store: st, number: shard, life: life, earlier: make(chan struct{}, 1)}
	sub, err := st.Client.Sub.Subscribe(fmt.Sprintf("%s%d.*", NoticePrefix, shard), func(m *nats.Msg) {
		if strings.HasSuffix(m.Subject, noticeErased) {
			s.scheduled.outdated.Store(true)
		}
		signal.Wake(s.earlier)
	})
	if err == nil {
		context.AfterFunc(life, func() { _ = sub.Unsubscribe() })
	}
	return s, err
}

// Earlier returns a channel that signals when the scheduled deliveries have changed, so that one may be due before the time
// that Release returned. A signal can be missed while the connection is down.
func (s *Shard) Earlier() <-chan struct{} { return s.earlier }

// Joiner combines several deliveries into a digest.
type Joiner interface {
	// Join combines deliveries of one lane into a digest, based on the last of them. It returns nil if they must
	// be sent separately.
	//
	// For a batch, Join is also called with one delivery. The result may cover only some, which its Digest lists, and Join is
	// then called with the rest. A result without an ID is not sent: Join has finished the deliveries that it covers.
	Join(ctx context.Context, ds []*event.Delivery) (*event.Delivery, error)
	// Joined records that a digest has replaced these deliveries, which have their DigestID set. It may be called more than
	// once for them.
	Joined(ctx context.Context, ds []*event.Delivery) error
	// Lifted reports whether the rule that delays a delivery has been removed, so that Release may move it before it is due.
	// d may have no body.
	Lifted(ctx context.Context, d *event.Delivery) bool
}

// Release moves the scheduled deliveries that are due into the work queue. It keeps the order of each lane and
// combines the entries of a digest. It returns when the next delivery is due, or the zero time if none is scheduled.
//
// Release also moves the deliveries that need not be scheduled any longer, which it checks for each lane.
//
// If Release is interrupted, the next call moves the rest. Deliveries that were already moved are deduplicated
// for ten minutes, and a digest keeps the same contents.
func (s *Shard) Release(ctx context.Context, now time.Time, joiner Joiner) (next time.Time, err error) {
	s.unchecked = true
	return s.ReleaseDue(ctx, now, joiner)
}

// ReleaseDue is like Release, but normally checks only the deliveries that were scheduled since the last call. Its cost does
// not depend on the other deliveries.
func (s *Shard) ReleaseDue(ctx context.Context, now time.Time, joiner Joiner) (next time.Time, err error) {
	all := s.unchecked
	s.unchecked = true // until this call has succeeded
	added, err := s.updateScheduled(ctx)
	for err == nil && len(s.scheduled.byDue) > 0 && !s.scheduled.byDue[0].due.After(now) {
		err = s.release(ctx, s.scheduled.byDue[0], joiner, time.Time{})
	}
	isFree := func(e *scheduledEntry) bool {
		free, _ := e.free(ctx, now, joiner)
		return free
	}
	added = slices.DeleteFunc(added, func(e *scheduledEntry) bool { return !e.due.After(now) })
	if err == nil && (all || slices.ContainsFunc(added, isFree)) {
		err = s.releaseEarly(ctx, now, joiner)
	}
	if s.unchecked = err != nil; err != nil || len(s.scheduled.byDue) == 0 {
		return time.Time{}, err
	}
	return s.scheduled.byDue[0].due, nil
}

// releaseEarly releases the deliveries at the head of each lane that need not wait until they are due.
func (s *Shard) releaseEarly(ctx context.Context, now time.Time, joiner Joiner) error {
	kept := map[string]bool{} // the lanes with a delivery that stays scheduled
	for _, e := range slices.Clone(s.scheduled.byDue) {
		lane, _ := e.lane()
		if kept[lane] {
			continue
		}
		if free, early := e.free(ctx, now, joiner); !free {
			kept[lane] = true
		} else if err := s.release(ctx, e, joiner, early); err != nil {
			return err
		}
	}
	return nil
}

// free reports whether an entry may be released before it is due. If that is because its rule has been removed, early
// is now.
func (e *scheduledEntry) free(ctx context.Context, now time.Time, joiner Joiner) (free bool, early time.Time) {
	if e.first != nil && joiner.Lifted(ctx, e.first) {
		return true, now
	}
	return e.over(e.first, now), time.Time{}
}

// clocksDiffer is the tolerated difference between the clocks of nodes.
const clocksDiffer = time.Minute

// over reports whether a digest must be released although it is not due. That is the case if it is due later than its
// window allows, because a node whose clock was ahead opened it. first may be nil.
func (s scheduledSubject) over(first *event.Delivery, now time.Time) bool {
	if _, told := s.other(kindTold, kindTold); told {
		return true // a crash interrupted its release
	}
	_, open := s.other(kindOpen, kindOpen)
	hasWindow := first != nil && first.Window > 0
	return open && hasWindow && s.due.Sub(now) > time.Duration(first.Window)+clocksDiffer
}

// release releases the deliveries that are scheduled under one subject. Unless early is zero, they become due at that time,
// and those whose rule has been removed lose their quiet hours.
func (s *Shard) release(ctx context.Context, e *scheduledEntry, joiner Joiner, early time.Time) error {
	for after := uint64(0); ; {
		scheduled, err := s.store.Queue.Read(ctx, e.name, after)
		if err != nil {
			return err
		}
		if len(scheduled) == 0 {
			return s.forgetScheduled(ctx, e, after)
		}
		if s.life.Err() != nil {
			return stream.ErrClosed // the next leaseholder releases them
		}
		after = scheduled[len(scheduled)-1].Seq
		for _, h := range scheduled {
			if early.IsZero() {
				break
			}
			if h.Delivery.NotBefore = early.UTC(); joiner.Lifted(ctx, h.Delivery) {
				h.Delivery.Quiet = nil
			}
		}
		if err := s.move(ctx, e.scheduledSubject, scheduled, joiner); err != nil {
			return err
		}
	}
}

// move writes scheduled deliveries, or their digest, to the work queue, and then removes the scheduled entries.
func (s *Shard) move(ctx context.Context, subject scheduledSubject, scheduled []event.QueueEntry, joiner Joiner) error {
	if open, told := subject.other(kindTold, kindOpen); told {
		return s.releaseDigests(ctx, scheduled, open, joiner)
	}
	if told, open := subject.other(kindOpen, kindTold); open {
		if _, kind := subject.lane(); kind == kindMany {
			return s.moveBatch(ctx, scheduled, subject.name, told, joiner)
		}
		members := distinct(deliveries(scheduled))
		one := members[0]
		if len(members) > 1 {
			var err error
			if one, err = joiner.Join(ctx, members); err != nil {
				return err
			}
		}
		if one != nil {
			return s.close(ctx, one, scheduled[0].Seq, subject.name, told, joiner)
		}
	}
	return s.enqueueEach(ctx, scheduled)
}

// moveBatch is like move, for the members of a batch.
func (s *Shard) moveBatch(ctx context.Context, scheduled []event.QueueEntry, open, told string, joiner Joiner) error {
	for len(scheduled) > 0 {
		one, err := joiner.Join(ctx, distinct(deliveries(scheduled)))
		if err != nil {
			return err
		}
		var covered []uint64
		scheduled = slices.DeleteFunc(scheduled, func(h event.QueueEntry) bool {
			in := one != nil && slices.Contains(one.Digest, h.Delivery.EventSeq)
			if in {
				covered = append(covered, h.Seq)
			}
			return in
		})
		switch {
		case len(covered) == 0:
			return s.enqueueEach(ctx, scheduled)
		case one.ID == "":
			err = s.store.Queue.Remove(ctx, covered...)
		default:
			err = s.close(ctx, one, covered[0], open, told, joiner)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func deliveries(scheduled []event.QueueEntry) []*event.Delivery {
	ds := make([]*event.Delivery, len(scheduled))
	for i, h := range scheduled {
		ds[i] = h.Delivery
	}
	return ds
}

func (s *Shard) enqueueEach(ctx context.Context, scheduled []event.QueueEntry) error {
	for _, h := range scheduled {
		if err := s.enqueue(ctx, h); err != nil {
			return err
		}
	}
	return nil
}

// enqueue moves one scheduled entry to the work queue.
func (s *Shard) enqueue(ctx context.Context, h event.QueueEntry) error {
	prefix := scheduledPrefix
	if h.Delivery.Sequenced {
		prefix = entryPrefix(prefix, h.Seq)
	}
	if err := s.store.Queue.Put(ctx, prefix, "", h.Delivery); err != nil {
		return err
	}
	return s.store.Queue.Remove(ctx, h.Seq)
}

// entryPrefix makes a message id specific to one scheduled entry. A delivery that is scheduled twice must be released twice, or
// its lane could end on an older one.
func entryPrefix(prefix string, seq uint64) string { return prefix + strconv.FormatUint(seq, 10) + ":" }

// close stores a digest beside its members. That fixes its contents and its ID, even if a crash interrupts the release
// and more members arrive. first is the position of its first member.
func (s *Shard) close(ctx context.Context, digest *event.Delivery, first uint64, open, told string, joiner Joiner) error {
	if err := s.store.Queue.Put(ctx, entryPrefix(toldPrefix, first), told, digest); err != nil {
		return err
	}
	scheduled, err := s.store.Queue.Read(ctx, told, 0)
	if err != nil {
		return err
	}
	if len(scheduled) == 0 {
		return fmt.Errorf("closing a digest: %w: the stored digest is not visible yet", stream.ErrUnavailable)
	}
	return s.releaseDigests(ctx, scheduled, open, joiner)
}

// releaseDigests removes the members of closed digests, and then moves the digests to the work queue.
func (s *Shard) releaseDigests(ctx context.Context, digests []event.QueueEntry, open string, joiner Joiner) error {
	for _, digest := range digests {
		members, err := s.store.Queue.Read(ctx, open, 0)
		if err != nil {
			return err
		}
		members = slices.DeleteFunc(members, func(h event.QueueEntry) bool { return !slices.Contains(digest.Delivery.Digest, h.Delivery.EventSeq) })
		var joined []*event.Delivery
		seqs := make([]uint64, len(members))
		for i, h := range members {
			seqs[i] = h.Seq
			if h.Delivery.EventSeq != digest.Delivery.EventSeq {
				h.Delivery.DigestID = digest.Delivery.ID
				joined = append(joined, h.Delivery)
			}
		}
		if len(joined) > 0 {
			if err := joiner.Joined(ctx, distinct(joined)); err != nil {
				return err
			}
		}
		if err := s.store.Queue.Remove(ctx, seqs...); err != nil { // in any order, because the digest replaces them all
			return err
		}
		if err := s.enqueue(ctx, digest); err != nil {
			return err
		}
	}
	return nil
}

// distinct returns the first delivery of each event, in the order of the log. An event that was routed again after a crash can be scheduled
// twice, or behind later ones although it has been sent. A digest must not take that delivery's ID.
func distinct(ds []*event.Delivery) []*event.Delivery {
	sorted := slices.SortedStableFunc(slices.Values(ds), func(a, b *event.Delivery) int { return cmp.Compare(a.EventSeq, b.EventSeq) })
	return slices.CompactFunc(sorted, func(a, b *event.Delivery) bool { return a.EventSeq == b.EventSeq })
}
