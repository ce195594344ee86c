package journal

import (
	"context"
	"crypto/sha256"
	"encoding/base64"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/weddinglog"
	"github.com/wedsync/wedsync/cluster/journal/internal/weddingstore"
	"github.com/wedsync/wedsync/cluster/journal/journaltest"
	"github.com/wedsync/wedsync/cluster/journal/layout"
)

// DropWeddingStreams makes the log look like that of an earlier release.
func DropWeddingStreams(ctx context.Context, j *Journal) error {
	for _, name := range layout.WeddingStreams() {
		if err := j.conns.JS.DeleteStream(ctx, name); err != nil {
			return err
		}
	}
	return nil
}

// DropEntry removes a wedding's entry or removal marker without notice, as the expiry of a marker does.
func DropEntry(ctx context.Context, j *Journal, id string) error {
	seq, err := j.jet.Newest(ctx, layout.WeddingIndex, weddingstore.IndexPrefix+weddingKey(id))
	if err != nil {
		return err
	}
	return j.space.Remove(ctx, layout.WeddingIndex, seq)
}

// NewestRecord returns the revision of a wedding's record, even if it is not on disk yet.
func (j *Journal) NewestRecord(ctx context.Context, id string) (uint64, error) {
	return j.jet.Newest(ctx, layout.Weddings, weddingstore.RecordPrefix+weddingKey(id))
}

// RecordBody returns the message that holds a wedding's record.
func (j *Journal) RecordBody(ctx context.Context, id string) ([]byte, error) {
	m, err := j.jet.Find(ctx, layout.Weddings, jsclient.Last(weddingstore.RecordPrefix+weddingKey(id)))
	return m.Data, err
}

// weddingKey is the stored form of an id, which must not change.
func weddingKey(id string) string {
	sum := sha256.Sum256([]byte(id))
	return base64.RawURLEncoding.EncodeToString(sum[:16])
}

// SaveLayered saves a wedding as release 1.5 does: as an overlay if its last kept bytes are unchanged, and as a base if kept is 0.
func (j *Journal) SaveLayered(ctx context.Context, id string, data []byte, kept int, revision uint64) (uint64, error) {
	m := journaltest.Base(id, data, revision)
	if kept > 0 {
		m = journaltest.Overlay(id, data, kept, revision)
	}
	log := &weddinglog.Writer{Conns: j.conns, Space: j.space, Syncer: j.syncer, Disk: j.Health.Disk}
	seq, _, err := log.Write(ctx, layout.Weddings, m)
	if err == nil {
		err = log.Sync(ctx, layout.Weddings, seq)
	}
	return seq | journaltest.Layered, j.jet.Fail("saving a layered wedding", err)
}

// NewestOverlay returns the body of the last overlay of any wedding, or nil.
func (j *Journal) NewestOverlay(ctx context.Context) ([]byte, error) {
	m, err := j.jet.Find(ctx, layout.Weddings, jsclient.Last(layout.OverlaySubjects))
	return m.Data, err
}

// ForbidOverlays gives the records' stream the subjects of an earlier release.
func (j *Journal) ForbidOverlays(ctx context.Context) error {
	c := j.catalog.Streams[layout.Weddings].CachedInfo().Config
	c.Subjects = c.Subjects[:1]
	_, err := j.conns.JS.UpdateStream(ctx, c)
	return err
}
