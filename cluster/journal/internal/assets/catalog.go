// Package assets creates, upgrades and opens the log's streams and buckets. It also has what identifies a log: its marker, epoch
// and format, and the gaps of its restores. It starts no goroutines.
package assets

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"uuid"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsconn"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Config has what a node expects of its log.
type Config struct {
	Path         string       // directory or URL, for error messages
	Dir          *datadir.Dir // nil without an embedded server
	Plan         layout.Plan
	WantedShards int  // 0 if any number will do
	Restoring    bool // a backup is being restored into the log
	Logger       zerolog.Logger

	// These decide about the format; see journal.Config.
	LeaseTTL    time.Duration
	FirstFormat bool
	Members     func() (ready, unready []string)
}

// Catalog has the open assets of a log. It changes only while the log is being opened, restored or salvaged.
type Catalog struct {
	Config

	Conns   *natsconn.Conns // nil until Connect, like Buckets
	Buckets *buckets.Set
	Streams map[string]jetstream.Stream
	Marker  Marker

	dirMarker Marker // the marker in Dir; a core node's has no shard count until the node has opened the log
	epoch     string
}

// New returns a Catalog without open assets. If there is a directory, it checks that directory's marker.
func New(cfg Config) (*Catalog, error) {
	ca := &Catalog{Config: cfg, Streams: map[string]jetstream.Stream{}}
	if cfg.Dir == nil {
		return ca, nil
	}
	if err := ca.readDirectory(); err != nil {
		return nil, err
	}
	return ca, nil
}

// Connect lets the catalog make requests, and add the buckets that it opens to a set. It adopts the plan of the connections.
func (ca *Catalog) Connect(conns *natsconn.Conns, set *buckets.Set) {
	ca.Conns, ca.Buckets, ca.Plan = conns, set, conns.Plan
}

// Epoch identifies the event log.
func (ca *Catalog) Epoch() string { return ca.epoch }

// Shards returns the number of shards, once the marker has been read.
func (ca *Catalog) Shards() layout.Shards { return layout.Shards(ca.Marker.Shards) }

// Ensure creates the missing streams and buckets, and updates the configuration of the existing ones.
func (ca *Catalog) Ensure(ctx context.Context) error {
	if !ca.Plan.Alone() {
		if err := ca.MakeMarkerBucket(ctx); err != nil {
			return err
		}
	}
	for _, c := range ca.Plan.Streams() {
		if err := ca.ensureStream(ctx, c); err != nil {
			return logerr.WithRemedy(ca.Path, fmt.Errorf("stream %s: %w", c.Name, err))
		}
	}
	for _, c := range ca.Plan.Buckets() {
		if err := ca.ensureBucket(ctx, c); err != nil {
			return logerr.WithRemedy(ca.Path, fmt.Errorf("bucket %s: %w", c.Bucket, err))
		}
	}
	if err := ca.useErasableBuckets(ctx); err != nil {
		return err
	}
	if !ca.Plan.Distributed() || ca.Marker.Assets >= layout.AssetsVersion {
		return nil
	}
	return ca.ChangeMarker(ctx, func(m *Marker) { m.Assets = layout.AssetsVersion }) // other nodes can now open the assets
}

// useErasableBuckets opens the buckets that are created as plain streams.
func (ca *Catalog) useErasableBuckets(ctx context.Context) error {
	if err := ca.useBucket(ctx, layout.BucketClients); err != nil {
		return err
	}
	return ca.useBucket(ctx, layout.BucketSyncs)
}

func (ca *Catalog) useBucket(ctx context.Context, name string) error {
	kv, err := ca.Conns.ClientOf(name).KeyValue(ctx, name)
	if err != nil {
		return logerr.WithRemedy(ca.Path, fmt.Errorf("bucket %s: %w", name, err))
	}
	ca.Buckets.Add(kv)
	return nil
}

// EpochKey is the stream metadata key of the event log's identity. Because the identity is stored with the
// stream, a recreated log gets a new one and a restored log keeps its own.
const EpochKey = "wedsync.epoch"

// dropStaleOffsets deletes the routing progress of an event log that no longer exists. The progress is created after the
// events, so looking for it first means that a log which another node is creating never appears stale.
func (ca *Catalog) dropStaleOffsets(ctx context.Context) error {
	_, err := ca.Conns.JS.Stream(ctx, layout.StreamOf(layout.BucketRouted))
	if err == nil {
		if _, err = ca.Conns.JS.Stream(ctx, layout.Events); errors.Is(err, jetstream.ErrStreamNotFound) {
			err = ca.Conns.JS.DeleteStream(ctx, layout.StreamOf(layout.BucketRouted))
		}
	}
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return nil
	}
	return err
}

func (ca *Catalog) ensureStream(ctx context.Context, c jetstream.StreamConfig) error {
	if c.Name == layout.Events {
		if err := ca.dropStaleOffsets(ctx); err != nil {
			return err
		}
		c.Metadata = map[string]string{EpochKey: uuid.New().String()}
	}
	s, err := ca.Conns.JS.Stream(ctx, c.Name)
	switch {
	case errors.Is(err, jetstream.ErrStreamNotFound):
		s, err = ca.Conns.JS.CreateStream(ctx, c)
	case err == nil && s.CachedInfo().Config.Retention != c.Retention:
		s, err = ca.recreateStream(ctx, c, s.CachedInfo())
	case err == nil:
		if c.Name == layout.Events {
			c.Metadata[EpochKey] = cmp.Or(s.CachedInfo().Config.Metadata[EpochKey], ca.Marker.Epoch, c.Metadata[EpochKey])
		}
		c.MaxBytes, c.Replicas = ca.Plan.KeepBytes(c.Name, c.MaxBytes, s.CachedInfo()), ca.Plan.KeepReplicas(s.CachedInfo())
		s, err = ca.Conns.JS.UpdateStream(ctx, c)
	}
	if err != nil {
		return err
	}
	ca.use(s)
	return nil
}

// use registers an opened stream.
func (ca *Catalog) use(s jetstream.Stream) {
	c := s.CachedInfo().Config
	if c.Name == layout.Events {
		ca.epoch = c.Metadata[EpochKey]
	}
	ca.Streams[c.Name] = s
}

func (ca *Catalog) ensureBucket(ctx context.Context, c jetstream.KeyValueConfig) error {
	if s, err := ca.Conns.JS.Stream(ctx, layout.StreamOf(c.Bucket)); err == nil {
		c.MaxBytes, c.Replicas = ca.Plan.KeepBytes(layout.StreamOf(c.Bucket), c.MaxBytes, s.CachedInfo()), ca.Plan.KeepReplicas(s.CachedInfo())
	} else if !errors.Is(err, jetstream.ErrStreamNotFound) {
		return err
	}
	kv, err := ca.Conns.ClientOf(c.Bucket).CreateOrUpdateKeyValue(ctx, c)
	if err != nil {
		return err
	}
	ca.Buckets.Add(kv)
	return nil
}

// UseStopped prepares the backup of a stopped single node, without changing its store. It finds the epoch, and opens those
// streams of the weddings that exist.
func (ca *Catalog) UseStopped(ctx context.Context) error {
	events, err := ca.Conns.JS.Stream(ctx, layout.Events)
	if err != nil {
		return logerr.WithRemedy(ca.Path, err)
	}
	ca.epoch = cmp.Or(events.CachedInfo().Config.Metadata[EpochKey], ca.Marker.Epoch)
	for _, name := range layout.WeddingStreams() {
		switch s, err := ca.Conns.JS.Stream(ctx, name); {
		case err == nil:
			ca.use(s)
		case !errors.Is(err, jetstream.ErrStreamNotFound):
			return logerr.WithRemedy(ca.Path, fmt.Errorf("stream %s: %w", name, err))
		}
	}
	return nil
}

// Use opens the existing assets and applies any configured sizes. It adds the wedding streams to a cluster
// that lacks them. It fails with ErrNotFound if another asset is missing or has not yet been upgraded to layout.AssetsVersion.
func (ca *Catalog) Use(ctx context.Context) error {
	if err := ca.readMarker(ctx); err != nil {
		return err
	}
	if ca.Marker.Assets < layout.AssetsVersion && ca.Marker.Assets != agelessAssets {
		return fmt.Errorf("streams and buckets of version %d: %w", layout.AssetsVersion, stream.ErrNotFound)
	}
	for _, c := range ca.Plan.Streams() {
		s, err := ca.Conns.JS.Stream(ctx, c.Name)
		if errors.Is(err, jetstream.ErrStreamNotFound) && slices.Contains(layout.WeddingStreams(), c.Name) {
			s, err = ca.addStream(ctx, c)
		}
		if err != nil {
			return logerr.WithRemedy(ca.Path, fmt.Errorf("stream %s: %w", c.Name, err))
		}
		if s, err = ca.resize(ctx, s); err != nil {
			return err
		}
		ca.use(s)
	}
	for _, c := range ca.Plan.Buckets() {
		if err := ca.useBucket(ctx, c.Bucket); err != nil {
			return err
		}
		if ca.Plan.Configured[layout.StreamOf(c.Bucket)] == 0 {
			continue
		}
		s, err := ca.Conns.JS.Stream(ctx, layout.StreamOf(c.Bucket))
		if err != nil {
			return logerr.WithRemedy(ca.Path, fmt.Errorf("bucket %s: %w", c.Bucket, err))
		}
		if _, err := ca.resize(ctx, s); err != nil {
			return err
		}
	}
	return ca.useErasableBuckets(ctx)
}

// resize applies the configured size of a stream, if there is one. The request may go unanswered when another
// node updates the stream at the same time, in which case the caller retries.
func (ca *Catalog) resize(ctx context.Context, s jetstream.Stream) (jetstream.Stream, error) {
	c := s.CachedInfo().Config
	wanted := ca.Plan.Configured[c.Name]
	if wanted == 0 {
		return s, nil
	}
	if wanted = ca.Plan.KeepBytes(c.Name, wanted, s.CachedInfo()); wanted == c.MaxBytes {
		return s, nil
	}
	c.MaxBytes = wanted
	s, err := ca.Conns.JS.UpdateStream(ctx, c)
	if err != nil {
		return nil, logerr.WithRemedy(ca.Path, fmt.Errorf("size of stream %s: %w", c.Name, err))
	}
	return s, nil
}

// Statuses returns the state of each of the log's own streams, sorted by name.
func (ca *Catalog) Statuses(ctx context.Context) ([]layout.StreamStatus, error) {
	var all []layout.StreamStatus
	streams := ca.Conns.JS.ListStreams(ctx)
	for info := range streams.Info() {
		c, s := &info.Config, &info.State
		if bucket, isBucket := strings.CutPrefix(c.Name, "KV_"); ca.Streams[c.Name] != nil || isBucket && ca.Buckets.Get(bucket) != nil {
			all = append(all, layout.StreamStatus{Name: c.Name, Messages: s.Msgs, Bytes: s.Bytes, MaxBytes: uint64(max(c.MaxBytes, 0)), FirstSeq: s.FirstSeq, LastSeq: s.LastSeq})
		}
	}
	if err := streams.Err(); err != nil {
		return nil, ca.Conns.Fail("reading the log's status", err)
	}
	slices.SortFunc(all, func(a, b layout.StreamStatus) int { return strings.Compare(a.Name, b.Name) })
	// Every replica of a stream without a leader lists it.
	return slices.CompactFunc(all, func(a, b layout.StreamStatus) bool { return a.Name == b.Name }), nil
}
