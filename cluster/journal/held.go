package journal

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
)

// Deliveries that are not to be sent before some time are held under
//
//	wait.<shard>.<channel>.<integration>.<recipient>.<kind>.<due, in Unix milliseconds>
//
// until the shard's owner moves them into the work queue. The kind is "each" of those that are told by
// themselves; "open" and a wedding of those that gather for its digest; "told" and that wedding of a digest
// that is made of some and in which nothing changes any more. JetStream's own message schedules would do the
// same, but are not to be had in a stream that refuses what it has no room for (nats-server 2.15:
// "message scheduling cannot use discard new").

// heldTokens is how many parts such a subject has.
const heldTokens = 7

// heldPrefix tells the message id of a delivery that was moved from that under which it was held.
const heldPrefix = "w:"

// toldPrefix tells that of a digest from those of the deliveries that it is made of.
const toldPrefix = "t:"

// noticePrefix begins the subject on which the shard's owner is told of what is held, outside of all streams.
const noticePrefix = "held."

// The kinds of what is held. What is told goes before what is still open.
const (
	kindEach = "each"
	kindOpen = "open"
	kindTold = "told"
)

// lanePrefix begins the subjects of what is held of a delivery's lane; the channel's token is its third.
func (j *Journal) lanePrefix(d *event.Delivery) string {
	return fmt.Sprintf("wait.%d.%s.%s.%s.", j.ShardOf(d.Integration), tokenOf(d.Channel), d.Integration, tokenOf(d.Recipient))
}

// kindToken names a delivery's kind; a digest tells of one wedding, so that it can be erased with that.
func kindToken(d *event.Delivery) string {
	if len(d.Digest) == 0 {
		return kindEach
	}
	return kindOpen + tokenOf(d.WeddingID)
}

// heldSubject is where a delivery waits for its time.
func (j *Journal) heldSubject(d *event.Delivery) string {
	return j.lanePrefix(d) + kindToken(d) + "." + strconv.FormatInt(d.NotBefore.UnixMilli(), 10)
}

// heldFilterOf returns the subject filter for an integration's held deliveries.
func (j *Journal) heldFilterOf(integration string) string {
	return fmt.Sprintf("wait.%d.*.%s.>", j.ShardOf(integration), integration)
}

// tokenOf is what stands for a text in subjects.
func tokenOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return base64.RawURLEncoding.EncodeToString(sum[:16])
}

// dueOf reads the time from a subject.
func dueOf(subject string) (time.Time, bool) {
	ms, err := strconv.ParseInt(subject[strings.LastIndexByte(subject, '.')+1:], 10, 64)
	return time.UnixMilli(ms).UTC(), err == nil
}

// heldShare is the part, one of so many, of the work stream that is not to be filled by what is held. To
// release is to store anew: a log that is full of what is held could never be emptied.
const heldShare = 8

// roomToHold fails with ErrFull where there is no more room to hold deliveries.
func (j *Journal) roomToHold(ctx context.Context) error {
	const doing = "storing held deliveries"
	info, err := j.info(ctx, streamWork)
	if err != nil {
		return j.fail(doing, err)
	}
	if size := info.Config.MaxBytes; size > 0 && int64(info.State.Bytes) > size-size/heldShare {
		return fmt.Errorf("%s: %w: %d of %d bytes are used, and 1/%d is reserved for releasing held deliveries", doing, ErrFull, info.State.Bytes, size, heldShare)
	}
	return nil
}

// Held is a snapshot of one channel's held deliveries.
type Held struct {
	Last uint64 // last position of the work queue in the snapshot; all released deliveries are at or before it

	j     *Journal
	lanes map[string]map[string]time.Time // the latest times, by lane and kind
}

// NothingHeld reports whether there are no held deliveries at all. If so, every released delivery is at or
// before position last in the work queue.
func (j *Journal) NothingHeld(ctx context.Context) (last uint64, nothing bool, err error) {
	const doing = "checking for held deliveries"
	newest, err := j.newest(ctx, streamWork, "wait.>")
	if err != nil || newest > 0 {
		return 0, false, j.fail(doing, err)
	}
	_, last, err = j.bounds(ctx, streamWork)
	return last, err == nil, j.fail(doing, err)
}

// HeldOn returns a snapshot of a channel's held deliveries.
func (j *Journal) HeldOn(ctx context.Context, channel string) (Held, error) {
	h := Held{j: j, lanes: map[string]map[string]time.Time{}}
	subjects, last, err := j.heldSubjects(ctx, "wait.*."+tokenOf(channel)+".>")
	h.Last = last
	for _, s := range subjects {
		lane, kind := s.lane()
		if h.lanes[lane] == nil {
			h.lanes[lane] = map[string]time.Time{}
		}
		h.lanes[lane][kind] = s.due
	}
	return h, err
}

// None reports whether the channel has no held deliveries.
func (h Held) None() bool { return len(h.lanes) == 0 }

// Behind returns the time until which d must be held so that it follows the held deliveries of its lane and is
// not sent before its NotBefore time. It returns the zero time if d need not be held. A digest entry joins its
// wedding's open digest if no other delivery is held behind that digest. Digests of other weddings do not affect
// it.
func (h Held) Behind(d *event.Delivery, now time.Time) time.Time {
	own, others := kindToken(d), time.Time{}
	lane := h.lanes[h.j.lanePrefix(d)]
	for kind, due := range lane {
		if kind != own && (own == kindEach || kind == kindEach) && due.After(others) {
			others = due
		}
	}
	open := lane[own]
	if own != kindEach && open.After(now) && open.After(others) {
		return open
	}
	until := d.NotBefore
	if !others.IsZero() && !others.Before(until) {
		until = others.Add(time.Millisecond) // what is due at one time comes by kind
	}
	if own == kindEach && open.After(until) {
		until = open
	}
	return until
}

type heldSubject struct {
	name  string
	due   time.Time
	count uint64
}

// lane splits a subject into the prefix of its lane and the kind.
func (s heldSubject) lane() (prefix, kind string) {
	rest := s.name[:strings.LastIndexByte(s.name, '.')]
	at := strings.LastIndexByte(rest, '.') + 1
	return rest[:at], rest[at:]
}

// other is the subject of the same digest in another kind; false where it is not of that kind.
func (s heldSubject) other(kind, other string) (subject string, ok bool) {
	lane, own := s.lane()
	wedding, ok := strings.CutPrefix(own, kind)
	return lane + other + wedding + s.name[strings.LastIndexByte(s.name, '.'):], ok
}

// heldSubjects returns the subjects that a filter selects, the earliest due first, and the stream's last position.
func (j *Journal) heldSubjects(ctx context.Context, filter string) (all []heldSubject, last uint64, err error) {
	info, err := j.info(ctx, streamWork, jetstream.WithSubjectFilter(filter))
	if err != nil {
		return nil, 0, j.fail("listing held deliveries", err)
	}
	all = make([]heldSubject, 0, len(info.State.Subjects))
	for name, count := range info.State.Subjects {
		if due, ok := dueOf(name); ok {
			all = append(all, heldSubject{name, due, count})
		}
	}
	// Where a digest is told, that comes before what is gathered for the next one.
	slices.SortFunc(all, func(a, b heldSubject) int {
		return cmp.Or(a.due.Compare(b.due), cmp.Compare(b.name, a.name))
	})
	return all, info.State.LastSeq, nil
}

// noticeHeld tells the shard's owner of what is held now, once it is stored.
func (j *Journal) noticeHeld(ds []*event.Delivery) {
	for _, d := range ds {
		if !d.NotBefore.IsZero() {
			subject := fmt.Sprintf("%s%d.%d", noticePrefix, j.ShardOf(d.Integration), d.NotBefore.UnixMilli())
			_ = j.pub.Publish(subject, nil) // the owner looks by itself, too
		}
	}
}

// HeldCount gives the number of held deliveries and the time at which the first is due.
type HeldCount struct {
	Count uint64
	Next  time.Time
}

// HeldFor counts the held deliveries of an integration, or of all integrations if integration is "".
// Integrations without held deliveries are omitted from the result.
func (j *Journal) HeldFor(ctx context.Context, integration string) (map[string]HeldCount, error) {
	filter := "wait.>"
	if integration != "" {
		if err := event.CheckID(integration); err != nil {
			return nil, err
		}
		filter = j.heldFilterOf(integration)
	}
	subjects, _, err := j.heldSubjects(ctx, filter)
	counts := map[string]HeldCount{}
	for _, s := range subjects {
		if tokens := strings.Split(s.name, "."); len(tokens) == heldTokens {
			c := counts[tokens[3]]
			if c.Count == 0 {
				c.Next = s.due
			}
			c.Count += s.count
			counts[tokens[3]] = c
		}
	}
	return counts, err
}
