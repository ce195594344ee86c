package weddingstore

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal/internal/disksync"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/stream"
)

// The names of the streams, and the prefixes of their subjects. Each prefix is followed by the key of a wedding.
const (
	Records       = "WED"
	RecordPrefix  = "wed."
	OverlayPrefix = "wedover." // in Records
	Index         = "WEDIX"
	IndexPrefix   = "wedix."
)

const (
	maxWeddingID    = 300     // size of a stored wedding's ID; if exceeded: the wedding is not stored
	maxWeddingBytes = 3 << 20 // size of a stored wedding; if exceeded: the change is not stored. The ID and the headers still fit in a message of 4 MiB.
)

// Log is the part of the journal that changes the store's streams.
type Log interface {
	// Write stores a message without syncing it. repeated reports whether it made more than one attempt. An empty message
	// is stored even if the stream or the disk is full.
	Write(ctx context.Context, name string, m *nats.Msg) (seq uint64, repeated bool, err error)
	// Sync returns when the messages up to seq are on disk. With disksync.All, no copy of a replaced message is left.
	Sync(ctx context.Context, name string, seq uint64) error
	// Remove deletes a message if it exists. With erase, it also overwrites the message on disk.
	Remove(ctx context.Context, name string, seq uint64, erase bool) error
}

// Config connects a Store to the journal.
type Config struct {
	Log    Log
	Client *jsclient.Client
	Pub    *nats.Conn // announces changes
	Node   string     // distinguishes this node's announcements
	Logger zerolog.Logger
	// Unreadable is called for a wedding that is stored but cannot be read.
	Unreadable func(id string)
	// Damaged returns an error if this node's files are known to be damaged.
	Damaged func() error
}

// Store stores one record and one index entry for each wedding. Both are opaque to it. An id is any string of up to 300
// bytes. Its calls wait while the log is unavailable. It is safe for concurrent use.
type Store struct {
	cfg       Config
	jet       *jsclient.Client
	watchers  weddingWatchers
	followers indexProgress
}

// New returns a Store. It does not use the log yet.
func New(cfg Config) *Store { return &Store{cfg: cfg, jet: cfg.Client} }

// weddingKey returns the last token of a wedding's subjects. It is a hash, because JetStream keeps every subject in
// memory, and because a removal marker must not reveal an erased id.
func weddingKey(id string) string {
	sum := sha256.Sum256([]byte(id))
	return base64.RawURLEncoding.EncodeToString(sum[:16])
}

// encodeWedding returns the body of a record or an index entry: the length of the id, the id and the data.
func encodeWedding(id string, data []byte) ([]byte, error) {
	if err := checkSizes(id, data); err != nil {
		return nil, err
	}
	return appendBody(nil, id, data), nil
}

func checkSizes(id string, data []byte) error {
	if len(id) > maxWeddingID {
		return fmt.Errorf("%w: its id has %d bytes, and the limit is %d", stream.ErrTooLarge, len(id), maxWeddingID)
	}
	if len(data) > maxWeddingBytes {
		return fmt.Errorf("%w: it has %d bytes, and the limit is %d", stream.ErrTooLarge, len(data), maxWeddingBytes)
	}
	return nil
}

func appendBody(body []byte, id string, data []byte) []byte {
	body = binary.AppendUvarint(body, uint64(len(id)))
	return append(append(body, id...), data...)
}

// decodeWedding reverses encodeWedding. data is a part of body.
func decodeWedding(body []byte) (id string, data []byte, err error) {
	size, n := binary.Uvarint(body)
	if n <= 0 || size > uint64(len(body[n:])) {
		return "", nil, errors.New("the message does not start with a wedding's id")
	}
	return string(body[n:][:size]), body[n:][size:], nil
}

func (s *Store) fail(doing, id string, err error) error {
	if err == nil {
		return nil
	}
	if errors.Is(err, errUnreadable) {
		s.cfg.Unreadable(id)
	}
	return s.jet.Fail(fmt.Sprintf("%s wedding %.80q", doing, id), err)
}

// Get returns a wedding's current record, or ErrNotFound. It never reads from a lagging replica. It fails with
// ErrUnavailable if the record is damaged.
func (s *Store) Get(ctx context.Context, id string) (stream.Value, error) {
	r, err := s.readRecord(ctx, weddingKey(id))
	if err == nil { // the caller may act on a record whose Save has not returned yet
		err = s.cfg.Log.Sync(ctx, Records, r.Revision&^layered)
	}
	if err != nil {
		return stream.Value{}, s.fail("reading", id, err)
	}
	return r.Value, nil
}

// readLast returns the current message with a subject, or JetStream's error.
func (s *Store) readLast(ctx context.Context, subject string) (body []byte, seq uint64, err error) {
	if s.jet.Replicated() {
		m, err := s.jet.GetFromLeader(ctx, Records, jsclient.Last(subject))
		return m.Data, m.Seq, err
	}
	err = s.jet.Retrier.Read(ctx, stream.TryTimeout, func(ctx context.Context) error {
		m, err := s.jet.Streams[Records].GetLastMsgForSubject(ctx, subject)
		if err == nil {
			body, seq = m.Data, m.Sequence
		}
		return err
	})
	return body, seq, err
}

// Save replaces a wedding's record if it is at the given revision, and returns the new revision once the record is
// durable. Revision 0 creates the record. Save notifies the wedding's watchers.
//
// It fails with ErrConflict, ErrTooLarge, ErrFull, ErrUnavailable, ErrClosed or the context's error. After any of the
// last three, the record may still have been stored.
func (s *Store) Save(ctx context.Context, id string, data []byte, revision uint64) (uint64, error) {
	body, err := encodeWedding(id, data)
	if err != nil {
		return 0, s.fail("saving", id, err)
	}
	return s.saveBody(ctx, id, body, revision)
}

func (s *Store) saveBody(ctx context.Context, id string, body []byte, revision uint64) (uint64, error) {
	seq, err := s.write(ctx, RecordPrefix, weddingKey(id), body, revision)
	return seq, s.fail("saving", id, err)
}

// write stores a record or its overlay if the record is at the given revision. It returns the message's sequence once
// the message is durable.
func (s *Store) write(ctx context.Context, prefix, key string, body []byte, revision uint64) (uint64, error) {
	if revision == 0 && s.cfg.Damaged() != nil { // JetStream would let a new record replace one that it has cut off
		_, _, err := s.read(ctx, prefix+key)
		if ignoreMissing(err) != nil {
			return 0, err
		}
	}
	last := revision &^ layered
	header := nats.Header{jetstream.ExpectedLastSubjSeqHeader: {strconv.FormatUint(last, 10)}}
	switch {
	case revision&layered != 0:
		header.Set(jetstream.ExpectedLastSubjSeqSubjHeader, bothSubjects(key))
	case prefix != RecordPrefix:
		header.Set(jetstream.ExpectedLastSubjSeqSubjHeader, RecordPrefix+key)
	}
	seq, repeated, err := s.cfg.Log.Write(ctx, Records, &nats.Msg{Subject: prefix + key, Header: header, Data: body})
	if repeated && errors.Is(stream.KindOf(err), stream.ErrConflict) { // an earlier attempt may have succeeded without a response
		if stored, at, failed := s.read(ctx, prefix+key); failed == nil && at > last && bytes.Equal(stored, body) {
			seq, err = at, nil
		}
	}
	if err == nil {
		err = s.cfg.Log.Sync(ctx, Records, seq)
	}
	if err != nil {
		return 0, err
	}
	s.notify(key)
	return seq, nil
}

// SaveEntry replaces a wedding's index entry, and returns once it is durable. It fails like Save, but never with
// ErrConflict.
func (s *Store) SaveEntry(ctx context.Context, id string, data []byte) error {
	var seq uint64
	body, err := encodeWedding(id, data)
	if err == nil {
		seq, _, err = s.cfg.Log.Write(ctx, Index, &nats.Msg{Subject: IndexPrefix + weddingKey(id), Data: body})
	}
	if err == nil {
		err = s.cfg.Log.Sync(ctx, Index, seq)
	}
	return s.fail("indexing", id, err)
}

// A removed entry is replaced by an empty message, the removal marker. Followers of the index learn of the removal from
// it. Its header states the records' last sequence at that time, for RemoveRevived, and it lasts until the files that held
// the wedding's revisions have normally been rewritten.
const (
	removedHeader = "Wedsync-Removed"
	markerAge     = 2 * 365 * 24 * time.Hour
)

// DeleteEntry removes only a wedding's index entry, so it cannot harm a wedding that is being created.
func (s *Store) DeleteEntry(ctx context.Context, id string) error {
	header := nats.Header{jetstream.MsgTTLHeader: {markerAge.String()}}
	seq, _, err := s.cfg.Log.Write(ctx, Index, &nats.Msg{Subject: IndexPrefix + weddingKey(id), Header: header})
	if err == nil {
		err = s.cfg.Log.Sync(ctx, Index, seq)
	}
	return s.fail("unlisting", id, err)
}

// Delete removes a wedding's record and index entry, and notifies its watchers and the followers of the index. A
// missing wedding is not an error. After an error, call Delete again.
func (s *Store) Delete(ctx context.Context, id string) error {
	return s.fail("deleting", id, s.remove(ctx, weddingKey(id), false))
}

// Erase is like Delete, but also overwrites the current record and entry on disk. For earlier revisions, see Scrub.
func (s *Store) Erase(ctx context.Context, id string) error {
	return s.fail("erasing", id, s.remove(ctx, weddingKey(id), true))
}

// remove removes the record last, so that a scan of the records finds a wedding whose removal was interrupted.
func (s *Store) remove(ctx context.Context, key string, erase bool) error {
	empty := func(name, subject string) error {
		for { // a concurrent write can replace the message before it is removed
			seq, err := s.jet.Newest(ctx, name, subject)
			if err != nil || seq == 0 {
				return err
			}
			if err := s.cfg.Log.Remove(ctx, name, seq, erase); err != nil {
				return err
			}
		}
	}
	if err := empty(Index, IndexPrefix+key); err != nil {
		return err
	}
	if err := s.markRemoved(ctx, key); err != nil {
		return err
	}
	if err := empty(Records, bothSubjects(key)); err != nil {
		return err
	}
	s.notify(key)
	return s.cfg.Log.Sync(ctx, Records, disksync.All)
}

func (s *Store) markRemoved(ctx context.Context, key string) error {
	_, last, err := s.jet.Bounds(ctx, Records)
	if err == nil { // a power cut must not free these sequences for new records
		err = s.cfg.Log.Sync(ctx, Records, last)
	}
	if err == nil {
		header := nats.Header{jetstream.MsgTTLHeader: {markerAge.String()}, removedHeader: {strconv.FormatUint(last, 10)}}
		_, _, err = s.cfg.Log.Write(ctx, Index, &nats.Msg{Subject: IndexPrefix + key, Header: header})
	}
	if err != nil {
		return err
	}
	return s.cfg.Log.Sync(ctx, Index, disksync.All)
}

// RemoveRevived removes the earlier revisions of removed weddings. JetStream does not note on disk that a message was
// replaced, so after a crash it takes the newest revision that was not deleted for the current one. newest returns the
// sequence of a subject's record in this node's replica, or 0.
func RemoveRevived(ctx context.Context, s *Store, newest func(subject string) uint64) error {
	var revived []uint64
	err := s.jet.Scan(ctx, Index, IndexPrefix+"*", 0, 1<<62, func(m *jetstream.RawStreamMsg) {
		last, err := strconv.ParseUint(m.Header.Get(removedHeader), 10, 64)
		if err != nil {
			return
		}
		for _, prefix := range []string{RecordPrefix, OverlayPrefix} {
			if seq := newest(prefix + strings.TrimPrefix(m.Subject, IndexPrefix)); seq > 0 && seq <= last {
				revived = append(revived, seq)
			}
		}
	})
	for _, seq := range revived {
		err = cmp.Or(err, s.cfg.Log.Remove(ctx, Records, seq, true))
	}
	return s.jet.Fail("removing earlier revisions of removed weddings", err)
}

// Scrub completes the rewriting of records without a person's data: it returns when the new revisions are on disk. It
// cannot overwrite the replaced revisions. As in the buckets, they are unreadable and absent from backups, but stay in
// their file until JetStream rewrites it.
func (s *Store) Scrub(ctx context.Context) error {
	isOverlay := func(id string, _ []byte) bool { return id == "" }
	return s.Search(isOverlay).Scrub(ctx)
}
