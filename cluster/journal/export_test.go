package journal

import (
	"bytes"
	"context"
	"errors"
	"io"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/stream"
)

// For the tests of what no real disk or server gives on demand.
var (
	Sequences = sequences
	Redact    = redact
)

// What may wait for the log at once.
const (
	MaxWaiting      = stream.MaxWaiting
	MaxWaitingBytes = stream.MaxWaitingBytes
)

// NewServerLog returns what the embedded server logs to.
func NewServerLog(log zerolog.Logger) server.Logger { return &serverLog{log: log} }

// SetDiskFree has the log believe that so many bytes are free.
func (j *Journal) SetDiskFree(free *atomic.Int64) {
	j.disk.free = func(string) (int64, error) { return free.Load(), nil }
	j.disk.next.Store(0)
}

// Overdue is when a node makes what is missing though it does not lead.
const Overdue = createFallback

// Examine looks once whether this node's part of the log works.
func (j *Journal) Examine() { j.updateFailed() }

// Server is the embedded one.
func (j *Journal) Server() *server.Server { return j.server }

// Disable has the embedded server stop the log, as it does on a full disk.
func (j *Journal) Disable() error { return j.server.DisableJetStream() }

// DiskReserve returns what the log keeps free.
func (j *Journal) DiskReserve() int64 { return j.disk.reserve }

// LookAgain has the log look at the disk at its next write.
func (j *Journal) LookAgain() { j.disk.next.Store(0) }

// RunDecoders runs every decoder of stored bytes, and of what other nodes send.
func RunDecoders(data []byte) {
	_, _ = decodeEvent(data)
	_, _ = decodeDelivery(data)
	_, _ = decodeLetter(data)
	_, _ = decodeMark(data)
	_, _ = parseMarker("", data)
	_ = removed(data)
	_, _ = ParseManifest(data)
	_, _ = decodeCores(data)
	_ = writeWithGap(io.Discard, bytes.NewReader(data), 1)
}

// ChooseSizes returns the bounds of EV, DL, REC, DEAD and of the buckets together.
func ChooseSizes(cfg Config, room int64) (store int64, streams [4]int64, buckets int64, err error) {
	s, err := chooseSizes(cfg, "dir", room)
	return s.store, [4]int64{s.events, s.work, s.records, s.dead}, s.config + s.secrets + s.shards + s.routed + s.seen, err
}

// Move puts deliveries into the work queue as Release does, and leaves them where they are held.
func (j *Journal) Move(ctx context.Context, ds ...*event.Delivery) error {
	_, err := j.putWork(ctx, "releasing", heldPrefix, j.workSubject, ds)
	return err
}

// DeleteEvent deletes one event.
func (j *Journal) DeleteEvent(ctx context.Context, seq uint64) error {
	return j.remove(ctx, streamEvents, seq)
}

// PatientSince is Patient, called at some time.
var PatientSince = stream.PatientSince

// Publish stores a message past the line.
func Publish(ctx context.Context, j *Journal, subject string) error {
	_, err := j.writer.Publish(ctx, subject, "", nil)
	return err
}

// Leads are the names of the nodes that lead a stream.
func Leads(j *Journal) map[string]bool {
	leads := map[string]bool{}
	for _, l := range j.raftGroups() {
		leads[l.leader] = true
	}
	return leads
}

// Whole fails unless there are as many copies of the log as there are to be.
func Whole(ctx context.Context, j *Journal) error {
	missing, err := j.missingReplicas(ctx)
	if err == nil && missing != "" {
		err = errors.New(missing)
	}
	return err
}

// What lets nodes connect in turn.
var (
	InTurn = staggerRoutes
	TurnOf = staggerDelay
)

// ListEvery has watches tell all again so often.
func ListEvery(j *Journal, d time.Duration) { j.listEvery = d }

// AppendedSince is what Claim does with a claim that is older than what Append knows.
func (j *Journal) AppendedSince(ctx context.Context, channel, id string, since time.Time) (uint64, error) {
	return j.appendedSince(ctx, channel, id, since)
}

// SetAckTimeout says how long the log waits for an answer that never comes.
func (c *Config) SetAckTimeout(d time.Duration) { c.ackTimeout = d }

// GiveLead has another node lead what this one leads.
func GiveLead(ctx context.Context, j *Journal, next string) { j.giveLead(ctx, next) }

// RecentBytes is how much of a shard is kept for its owner.
const RecentBytes = recentBytes

// MissAcknowledgement has the log believe that one came too late.
func (j *Journal) MissAcknowledgement() { j.stored(nil, stream.Ack{}) }

// ForgetIDs has JetStream forget the ids of events after a tenth of a second.
func (j *Journal) ForgetIDs(ctx context.Context) error {
	c := j.streams[streamEvents].CachedInfo().Config
	c.Duplicates = 100 * time.Millisecond
	_, err := j.js.UpdateStream(ctx, c)
	return err
}

// AppendPast appends an event of that id past all that knows ids but JetStream, and reports whether that knew it.
func (j *Journal) AppendPast(ctx context.Context, channel, id string) (bool, error) {
	a, err := j.js.PublishMsg(ctx, stream.NewMessage(j.eventSubject(channel), id, nil))
	return err == nil && a.Duplicate, err
}

// SaveIDs writes the file of ids.
func (j *Journal) SaveIDs() error { return j.saveKnown(j.known.all()) }

// IDsFile is that file, in DirOf the log.
const IDsFile = idsFile

func DirOf(j *Journal) string { return j.dir.path }

// KnownFor reports whether the id of an event is known so long after it was appended.
func KnownFor(d time.Duration) bool {
	k, now := known{}, time.Now()
	k.stored(stream.NewMessage("ev.0.a:b", "id", nil), stream.Ack{Seq: 1})
	seq, _ := k.find("id", now.Add(d))
	return seq == 1
}

// PreviousKnownFor reports whether a channel's event of some hour is known so many hours later, while another channel has one every hour.
func PreviousKnownFor(kept time.Duration, begun, hours int) bool {
	p := previous{kept: kept}
	at := func(hour int) time.Time { return time.Unix(0, 0).Add(time.Duration(hour) * time.Hour) }
	for hour := range begun + hours {
		if p.swap("busy", 1, at(hour)); hour == begun {
			p.swap("quiet", 2, at(hour))
		}
	}
	return p.swap("quiet", 3, at(begun+hours)) == 2
}

// ReadsEvents reports whether a shard's events are read from the log.
func ReadsEvents(s *Shard) bool {
	s.events.mu.Lock()
	defer s.events.mu.Unlock()
	return s.events.feed != nil
}
