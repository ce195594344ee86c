package scheduled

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

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Queue is the part of the journal that reads and changes the work stream.
type Queue interface {
	// Read returns up to DigestSize deliveries of a subject, after a position.
	Read(ctx context.Context, subject string, after uint64) ([]event.QueueEntry, error)
	// Put stores a delivery durably under subject or, if that is empty, in the work queue. prefix begins its message id.
	Put(ctx context.Context, prefix, subject string, d *event.Delivery) error
	// Remove deletes entries in any order.
	Remove(ctx context.Context, seqs ...uint64) error
}

// Store gives access to all scheduled deliveries. All fields are required. It is safe for concurrent use.
type Store struct {
	Queue   Queue
	Client  *jsclient.Client
	Stream  string     // the work stream
	Pub     *nats.Conn // sends notices
	ShardOf func(integration string) int
	Decode  func([]byte) (*event.Delivery, error)
}

// Tokens is the number of tokens in the subject of a scheduled delivery.
const Tokens = 7

// scheduledPrefix distinguishes the message id of a released delivery from the id under which it was scheduled.
const scheduledPrefix = "w:"

// toldPrefix distinguishes the message id of a digest from those of its members.
const toldPrefix = "t:"

// NoticePrefix begins the subject that notifies a shard's leaseholder of a scheduled delivery. No stream stores it.
const NoticePrefix = "held."

// noticeErased ends the subject of a notice that scheduled deliveries were erased.
const noticeErased = ".erased"

// The kinds of scheduled deliveries. The kind of a digest and of its members is followed by a hash of their wedding.
const (
	kindEach = "each" // sent separately
	kindOpen = "open" // a member of a digest that is still open
	kindTold = "told" // a closed digest; it is released before the members of the next one
)

// The kinds of a batch's members and of its closed digests.
const (
	kindMany     = "many"
	kindToldMany = kindTold + "+"
)

// Batched reports whether a scheduled delivery is combined with its recipient's other such deliveries, whatever their channels and
// weddings. No delivery waits for a batch.
func Batched(d *event.Delivery) bool { return d.Paced && d.Author == "" }

// pacedMark precedes the hash in the kind of a paced digest. Such a digest has one author, and no delivery waits for it.
const pacedMark = "~"

// lanePrefix returns the common prefix of the subjects of a lane's scheduled deliveries.
func (st *Store) lanePrefix(d *event.Delivery) string {
	channel := d.Channel
	switch {
	case Batched(d) && strings.HasPrefix(channel, event.RemindersChannel): // updates are built differently from routed events
		channel = event.RemindersChannel
	case Batched(d):
		channel = ""
	}
	return fmt.Sprintf("wait.%d.%s.%s.%s.", st.ShardOf(d.Integration), tokenOf(channel), d.Integration, tokenOf(d.Recipient))
}

// kindToken returns a delivery's kind. Except in a batch, a digest covers one wedding, so that it can be erased with that wedding.
func kindToken(d *event.Delivery) string {
	if len(d.Digest) == 0 {
		return kindEach
	}
	if Batched(d) {
		return kindMany
	}
	if d.Paced {
		return kindOpen + pacedMark + tokenOf(d.WeddingID+"\x00"+d.Author)
	}
	return kindOpen + tokenOf(d.WeddingID)
}

// Subject returns the subject under which a delivery is scheduled.
func (st *Store) Subject(d *event.Delivery) string {
	return st.lanePrefix(d) + kindToken(d) + "." + strconv.FormatInt(d.NotBefore.UnixMilli(), 10)
}

// Filter returns the subject filter for an integration's scheduled deliveries.
func (st *Store) Filter(integration string) string {
	return fmt.Sprintf("wait.%d.*.%s.>", st.ShardOf(integration), integration)
}

// tokenOf hashes a string for use in a subject.
func tokenOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return base64.RawURLEncoding.EncodeToString(sum[:16])
}

// dueOf reads the time from a subject.
func dueOf(subject string) (time.Time, bool) {
	ms, err := strconv.ParseInt(subject[strings.LastIndexByte(subject, '.')+1:], 10, 64)
	return time.UnixMilli(ms).UTC(), err == nil
}

// Scheduled deliveries may not use the last 1/scheduledShare of the work stream. A release writes a delivery again, so a stream
// that is full of scheduled deliveries could never be emptied.
const scheduledShare = 8

// CheckRoom fails with ErrFull if there is no more room for scheduled deliveries.
func (st *Store) CheckRoom(ctx context.Context) error {
	const doing = "storing held deliveries"
	info, err := st.Client.Info(ctx, st.Stream)
	if err != nil {
		return st.Client.Fail(doing, err)
	}
	if size := info.Config.MaxBytes; size > 0 && int64(info.State.Bytes) > size-size/scheduledShare {
		return fmt.Errorf("%s: %w: %d of %d bytes are used, and 1/%d is reserved for releasing held deliveries; raise log.workBytes",
			doing, stream.ErrFull, info.State.Bytes, size, scheduledShare)
	}
	return nil
}

// Snapshot is a copy of one channel's scheduled deliveries.
type Snapshot struct {
	store *Store
	lanes map[string]map[string]time.Time // the latest times, by lane and kind
}

// On returns a snapshot of a channel's scheduled deliveries.
func (st *Store) On(ctx context.Context, channel string) (Snapshot, error) {
	h := Snapshot{store: st, lanes: map[string]map[string]time.Time{}}
	subjects, err := st.subjects(ctx, "wait.*."+tokenOf(channel)+".>")
	for _, s := range subjects {
		lane, kind := s.lane()
		if strings.Contains(kind, pacedMark) {
			continue
		}
		if h.lanes[lane] == nil {
			h.lanes[lane] = map[string]time.Time{}
		}
		h.lanes[lane][kind] = s.due
	}
	return h, err
}

// Behind returns the time until which d must be scheduled so that it follows the scheduled deliveries of its lane and is
// not sent before its NotBefore time. It returns the zero time if d need not be scheduled. A digest entry joins its
// wedding's open digest if no other delivery is scheduled behind that digest. Digests of other weddings do not affect
// it.
func (h Snapshot) Behind(d *event.Delivery, now time.Time) time.Time {
	if d.Paced { // its author's pace has chosen its digest
		return d.NotBefore
	}
	own, others := kindToken(d), time.Time{}
	lane := h.lanes[h.store.lanePrefix(d)]
	for kind, due := range lane {
		ordered := kind != own && (own == kindEach || kind == kindEach)
		if ordered && due.After(others) {
			others = due
		}
	}
	open := lane[own]
	// An overdue entry also joins an overdue digest. Otherwise a backlog would turn every entry into a digest of its own.
	lastDigest := own != kindEach && open.After(others)
	if lastDigest && (open.After(now) || !d.NotBefore.After(now)) {
		return open
	}
	until := d.NotBefore
	if !others.IsZero() && !others.Before(until) {
		until = others.Add(time.Millisecond) // deliveries that are due at the same time are released by kind
	}
	if own == kindEach && open.After(until) {
		until = open
	}
	return until
}

type scheduledSubject struct {
	name  string
	due   time.Time
	count uint64
}

// lane splits a subject into the prefix of its lane and the kind.
func (s scheduledSubject) lane() (prefix, kind string) {
	rest := s.name[:strings.LastIndexByte(s.name, '.')]
	at := strings.LastIndexByte(rest, '.') + 1
	return rest[:at], rest[at:]
}

// other returns the subject with its kind replaced by other. It returns false if the subject's kind is not kind. A batch
// counts as open.
func (s scheduledSubject) other(kind, other string) (subject string, ok bool) {
	lane, own := s.lane()
	switch {
	case own == kindMany && kind == kindOpen:
		kind, other = own, kindToldMany
	case own == kindToldMany && other == kindOpen:
		kind, other = own, kindMany
	}
	wedding, ok := strings.CutPrefix(own, kind)
	return lane + other + wedding + s.name[strings.LastIndexByte(s.name, '.'):], ok
}

// subjects returns the subjects that a filter selects, the earliest due first.
func (st *Store) subjects(ctx context.Context, filter string) (all []scheduledSubject, err error) {
	info, err := st.Client.Info(ctx, st.Stream, jetstream.WithSubjectFilter(filter))
	if err != nil {
		return nil, st.Client.Fail("listing held deliveries", err)
	}
	all = make([]scheduledSubject, 0, len(info.State.Subjects))
	for name, count := range info.State.Subjects {
		if due, ok := dueOf(name); ok {
			all = append(all, scheduledSubject{name, due, count})
		}
	}
	slices.SortFunc(all, compareScheduled)
	return all, nil
}

// compareScheduled orders subjects by their due times. A closed digest comes before the members of the next one.
func compareScheduled(a, b scheduledSubject) int {
	return cmp.Or(a.due.Compare(b.due), cmp.Compare(b.name, a.name))
}

// Notice notifies the shards' owners of scheduled deliveries that have been stored.
func (st *Store) Notice(ds []*event.Delivery) {
	for _, d := range ds {
		if !d.NotBefore.IsZero() {
			subject := fmt.Sprintf("%s%d.%d", NoticePrefix, st.ShardOf(d.Integration), d.NotBefore.UnixMilli())
			_ = st.Pub.Publish(subject, nil) // the owner also checks periodically
		}
	}
}

// NoticeErased notifies the owners of the given shards that some of their scheduled deliveries were erased.
func (st *Store) NoticeErased(shards map[int]bool) {
	for shard := range shards {
		_ = st.Pub.Publish(NoticePrefix+strconv.Itoa(shard)+noticeErased, nil) // the owner also rereads them periodically
	}
}

// LaneKey identifies a delivery's lane in the result of Store.Lanes.
func LaneKey(d *event.Delivery) string { return tokenOf(d.Channel) + tokenOf(d.Recipient) }

// Lanes returns the LaneKey of each of an integration's lanes that has scheduled deliveries. Keys may be repeated.
func (st *Store) Lanes(ctx context.Context, integration string) (keys []string, err error) {
	subjects, err := st.subjects(ctx, st.Filter(integration))
	for _, s := range subjects {
		if tokens := strings.Split(s.name, "."); len(tokens) == Tokens {
			keys = append(keys, tokens[2]+tokens[4])
		}
	}
	return keys, err
}

// Count gives the number of scheduled deliveries and the time at which the first is due.
type Count struct {
	Count uint64
	Next  time.Time
}

// Counts counts the scheduled deliveries of an integration, or of all integrations if integration is "".
// Integrations without scheduled deliveries are omitted from the result.
func (st *Store) Counts(ctx context.Context, integration string) (map[string]Count, error) {
	filter := "wait.>"
	if integration != "" {
		if err := event.CheckID(integration); err != nil {
			return nil, err
		}
		filter = st.Filter(integration)
	}
	subjects, err := st.subjects(ctx, filter)
	counts := map[string]Count{}
	for _, s := range subjects {
		if tokens := strings.Split(s.name, "."); len(tokens) == Tokens {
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
