package buckets

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/internal/blockfile"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/durability"
	"github.com/wedsync/wedsync/cluster/journal/layout"
)

// The server does not record that it has replaced a value. After a crash, it keeps the newest message of each key that it finds in its
// files. A delete marker must therefore stay until compaction has removed its key's earlier values from the files of every replica.

const (
	// expiresHeader has the time after which a delete marker may be removed.
	expiresHeader = "Wedsync-Expires"
	// oldestSubject is followed by a node's name. A request lists subjects of the config bucket, and gets the result of blockfile.Oldest.
	oldestSubject = "wedsync.oldest."
	oldestBatch   = 10_000 // subjects in one request
	oldestTimeout = 2 * time.Minute
)

// ExpiringAt returns a view of the bucket whose DeleteWithNote and DeleteRevision write markers that expire; see [Set.ExpireDeletions].
// The zero time means never.
func (b *Bucket) ExpiringAt(at time.Time) *Bucket {
	view := *b
	view.expires = at
	return &view
}

// ExpireDeletions removes the expired delete markers of the config bucket, except those that still hide a value. It does nothing on
// external servers, whose files it cannot read.
func (s *Set) ExpireDeletions(ctx context.Context, now time.Time) error {
	if s.Conns.Plan.Mode == layout.External {
		return nil
	}
	markers := map[string]uint64{}
	err := s.Jet.Scan(ctx, layout.StreamOf(layout.BucketConfig), layout.KeysOf(layout.BucketConfig), 0, math.MaxInt, func(m *jetstream.RawStreamMsg) {
		if at, err := time.Parse(time.RFC3339, m.Header.Get(expiresHeader)); err == nil && at.Before(now) {
			markers[m.Subject] = m.Sequence
		}
	})
	if err != nil {
		return s.Jet.Fail("reading the delete markers", err)
	}
	for subjects := range slices.Chunk(slices.Collect(maps.Keys(markers)), oldestBatch) {
		if err := s.purgeMarkers(ctx, subjects, markers); err != nil {
			return s.Jet.Fail("removing expired delete markers", err)
		}
	}
	return nil
}

// purgeMarkers removes the marker of each subject that has no older record on any replica.
func (s *Set) purgeMarkers(ctx context.Context, subjects []string, markers map[string]uint64) error {
	nodes, err := s.configReplicas(ctx)
	if len(nodes) == 0 {
		return err
	}
	for _, node := range nodes {
		oldest, err := s.askOldest(ctx, node, subjects)
		if err != nil {
			return fmt.Errorf("asking node %s: %w", node, err)
		}
		subjects = slices.DeleteFunc(subjects, func(subject string) bool { return oldest[subject] != markers[subject] })
	}
	for _, subject := range subjects {
		// The sequence spares a value that has been stored since.
		if _, err := s.Space.Purge(ctx, layout.StreamOf(layout.BucketConfig), fmt.Sprintf(`"filter":%q,"seq":%d`, subject, markers[subject]+1)); err != nil {
			return err
		}
	}
	return nil
}

// configReplicas returns the names of the nodes that store the config bucket, or nil if any of them is offline.
func (s *Set) configReplicas(ctx context.Context) ([]string, error) {
	if s.Jet.Alone {
		return []string{s.Node}, nil
	}
	info, err := s.Conns.AwaitLeaderInfo(ctx, layout.StreamOf(layout.BucketConfig))
	if err != nil {
		return nil, err
	}
	nodes := []string{info.Cluster.Leader}
	for _, r := range info.Cluster.Replicas {
		if r.Offline { // its name may be unknown
			return nil, nil
		}
		nodes = append(nodes, r.Name)
	}
	return nodes, nil
}

// askOldest returns nil if the node is stopped or cannot read its files.
func (s *Set) askOldest(ctx context.Context, node string, subjects []string) (oldest map[string]uint64, _ error) {
	ctx, cancel := context.WithTimeout(ctx, oldestTimeout)
	defer cancel()
	m, err := s.Conns.Query.RequestWithContext(ctx, oldestSubject+node, []byte(strings.Join(subjects, " ")))
	if errors.Is(err, nats.ErrNoResponders) {
		return nil, nil
	}
	if err == nil {
		err = json.Unmarshal(m.Data, &oldest)
	}
	return oldest, err
}

// ServeOldest lets other nodes ask about the configuration's files in dir, until the connections close.
func (s *Set) ServeOldest(dir *datadir.Dir) error {
	_, err := s.Conns.Query.Subscribe(oldestSubject+s.Node, func(m *nats.Msg) { s.handleOldest(m, dir) })
	return err
}

func (s *Set) handleOldest(m *nats.Msg, d *datadir.Dir) {
	dir := durability.StreamDir(d, layout.StreamOf(layout.BucketConfig))
	oldest, err := blockfile.Oldest(dir, strings.Fields(string(m.Data)))
	if err != nil {
		s.Logger.Warn().Err(err).Msg("cannot read the configuration's files; keeping its expired delete markers")
	}
	data, _ := json.Marshal(oldest) // it has only strings and numbers
	_ = m.Respond(data)             // the sender times out
}
