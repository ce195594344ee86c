package assets

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Marker identifies a store and records its fixed settings.
type Marker struct {
	Format  int       `json:"format"`
	Mode    string    `json:"mode"`
	Shards  int       `json:"shards"`
	Created time.Time `json:"created"`
	Assets  int       `json:"assets,omitempty"` // layout.AssetsVersion of a cluster's log; 0 until all assets exist
	Epoch   string    `json:"epoch,omitempty"`  // only for event logs created before the epoch moved to the stream metadata
	// Restoring is true while a restore is in progress, and after an interrupted one.
	Restoring bool `json:"restoring,omitempty"`
	// Salvage is set while a salvage is in progress, and after an interrupted one.
	Salvage *SalvagePlan `json:"salvage,omitempty"`
	// Switching is true if release 1.5 has raised Format to keep earlier releases out, but no node may write that format yet.
	Switching bool `json:"switching,omitempty"`
}

// dataFormat returns the format that nodes may write.
func (m Marker) dataFormat() int {
	if m.Switching {
		return m.Format - 1
	}
	return m.Format
}

// ParseMarker decodes a marker. path is for errors.
func ParseMarker(path string, data []byte) (Marker, error) {
	var m Marker
	err := json.Unmarshal(data, &m)
	unreadable := err != nil || m.Format < 1
	if unreadable || m.Format <= layout.Format && !m.hasValidShards() {
		return m, logerr.Store(path, fmt.Errorf("%w: its marker %q is not readable", logerr.ErrForeign, datadir.MarkerFile), "keep this directory, and restore a backup into a new one")
	}
	return m, nil
}

func (m Marker) hasValidShards() bool {
	inRange := m.Shards >= 1 && m.Shards <= layout.MaxShards
	return inRange || m.Shards == 0 && m.Mode == layout.Cluster
}

// check returns an error if the store cannot be opened with the wanted settings.
func (m Marker) check(path string, wanted Marker) error {
	switch {
	case m.Format > layout.Format:
		return logerr.Store(path, fmt.Errorf("%w (format %d; this release reads up to %d)", logerr.ErrNewer, m.Format, layout.Format), "start the newer release")
	case m.Mode != wanted.Mode:
		return logerr.Store(path, fmt.Errorf("%w: it is a %q store but was opened as %q", logerr.ErrForeign, m.Mode, wanted.Mode), "start the node as before, which loses nothing, or move the data with a backup (see docs/operate/backup.md)")
	case m.Shards != wanted.Shards && m.Shards != 0 && wanted.Shards != 0:
		return &logerr.ShardCountError{Path: path, Stored: m.Shards, Wanted: wanted.Shards}
	case m.Restoring && !wanted.Restoring:
		return logerr.Store(path, logerr.ErrRestoring, "wait for the restore to finish, or run it again if it was interrupted")
	}
	return nil
}

// readDirectory checks the marker in the directory of an embedded log. It writes the marker of a new log.
func (ca *Catalog) readDirectory() error {
	wanted := ca.wanted()
	wanted.Restoring = wanted.Restoring && ca.Plan.Alone()               // a shared log keeps this flag in its marker bucket
	data, err := os.ReadFile(filepath.Join(ca.Path, datadir.MarkerFile)) // #nosec G304 -- the operator chooses the directory
	if errors.Is(err, os.ErrNotExist) {
		if ca.Plan.Alone() {
			wanted.Shards = ca.newShardCount()
		} else {
			wanted.Format = layout.FirstFormat // until the log's own format is known
		}
		ca.Marker, err = wanted, ca.writeMarkerFile(wanted)
	} else if err == nil {
		if ca.Marker, err = ParseMarker(ca.Path, data); err != nil {
			return err
		}
	}
	if err != nil {
		return logerr.Store(ca.Path, err, "check that the path is correct and that this user can write there")
	}
	ca.dirMarker = ca.Marker
	return ca.Marker.check(ca.Path, wanted)
}

// sharedMarker reads the marker of a shared log from the leader.
func (ca *Catalog) sharedMarker(ctx context.Context) (m Marker, revision uint64, err error) {
	v, err := buckets.FromLeader(ctx, ca.Buckets.Get(layout.BucketMarker), MarkerKey)
	if err == nil {
		m, err = ParseMarker(ca.Path, v.Data)
	}
	return m, v.Revision, err
}

// ChangeMarker changes the marker of a shared log without undoing another node's change. Only Open and RestoreLog call it.
func (ca *Catalog) ChangeMarker(ctx context.Context, change func(*Marker)) error {
	for {
		m, revision, err := ca.sharedMarker(ctx)
		if err != nil {
			return err
		}
		change(&m)
		if _, err = ca.Buckets.Get(layout.BucketMarker).Update(ctx, MarkerKey, m.data(), revision); err == nil {
			ca.Marker = m
		}
		if !errors.Is(err, stream.ErrConflict) {
			return err
		}
	}
}

func (ca *Catalog) writeMarkerFile(m Marker) error {
	return ca.Dir.Replace(datadir.MarkerFile, m.encode)
}

func (m Marker) encode(w io.Writer) error {
	out := json.NewEncoder(w)
	out.SetIndent("", "  ")
	return out.Encode(m)
}

// data returns the marker as the bucket stores it.
func (m Marker) data() []byte {
	data, _ := json.Marshal(m) // its fields always encode
	return data
}

// wanted returns the marker that this journal expects. Its shard count is 0 if any count will do.
func (ca *Catalog) wanted() Marker {
	return Marker{Format: ca.newFormat(), Mode: ca.Plan.Mode, Shards: ca.WantedShards, Created: time.Now().UTC().Truncate(time.Second), Restoring: ca.Restoring}
}

// MakeMarkerBucket creates the marker of a shared log if it does not exist, and reads it.
func (ca *Catalog) MakeMarkerBucket(ctx context.Context) error {
	c := jetstream.KeyValueConfig{Bucket: layout.BucketMarker, Storage: jetstream.FileStorage, History: 1, MaxBytes: layout.MarkerBytes, Replicas: ca.Plan.Replicas}
	var kv jetstream.KeyValue
	var err error
	if !ca.Plan.Distributed() { // otherwise an update could collide with other nodes, or remove replicas
		kv, err = ca.Conns.JS.CreateOrUpdateKeyValue(ctx, c)
	} else if kv, err = ca.Conns.JS.KeyValue(ctx, layout.BucketMarker); errors.Is(err, jetstream.ErrBucketNotFound) {
		kv, err = ca.Conns.JS.CreateKeyValue(ctx, c)
	}
	if err != nil {
		return logerr.WithRemedy(ca.Path, fmt.Errorf("bucket %s: %w", layout.BucketMarker, err))
	}
	m := ca.wanted()
	m.Shards = ca.newShardCount()
	if _, err := kv.Create(ctx, MarkerKey, m.data()); err != nil && !errors.Is(err, jetstream.ErrKeyExists) {
		return logerr.WithRemedy(ca.Path, err)
	}
	return ca.readMarker(ctx)
}

func (ca *Catalog) readMarker(ctx context.Context) error {
	if err := ca.useBucket(ctx, layout.BucketMarker); err != nil {
		return err
	}
	stored, err := ca.Buckets.Get(layout.BucketMarker).Get(ctx, MarkerKey)
	if err != nil {
		return err
	}
	if ca.Marker, err = ParseMarker(ca.Path, stored.Data); err != nil {
		return err
	}
	return ca.Marker.check(ca.Path, ca.wanted())
}

// BeginRestore marks the store as being restored. The marker of a shared log has had that flag since it was created.
func (ca *Catalog) BeginRestore(ctx context.Context) error {
	ca.Marker.Restoring = true
	if !ca.Plan.Alone() {
		return nil
	}
	return ca.writeMarker(ctx)
}

// FinishRestore lets nodes open a log that was restored from a backup in the given format.
func (ca *Catalog) FinishRestore(ctx context.Context, format int) error {
	ca.Marker.Restoring = false
	ca.Marker.Format = max(ca.Marker.Format, format) // an earlier release may have created the marker
	return ca.writeMarker(ctx)
}

// SetSalvage stores the plan of a salvage, or removes it if plan is nil.
func (ca *Catalog) SetSalvage(ctx context.Context, plan *SalvagePlan) error {
	ca.Marker.Salvage = plan
	return ca.writeMarker(ctx)
}

// writeMarker stores ca.Marker.
func (ca *Catalog) writeMarker(ctx context.Context) error {
	if ca.Plan.Alone() {
		return ca.writeMarkerFile(ca.Marker)
	}
	_, err := ca.Buckets.Get(layout.BucketMarker).Put(ctx, MarkerKey, ca.Marker.data())
	return err
}

// The keys of the marker bucket that a backup leaves out.
const (
	MarkerKey = "marker"
	SetupKey  = "setup" // names the node that is creating or upgrading the assets of an external log
)

// SingleNodeMarker returns the marker in dir, which must contain a single node's log. ifClustered is the remedy for a replica.
func SingleNodeMarker(dir, ifClustered string) (Marker, error) {
	data, err := os.ReadFile(filepath.Join(dir, datadir.MarkerFile)) // #nosec G304 -- the operator chooses the directory
	if errors.Is(err, os.ErrNotExist) {
		return Marker{}, logerr.Store(dir, fmt.Errorf("%w: %s is missing", stream.ErrNotFound, datadir.MarkerFile), "specify the node's data folder")
	}
	if err != nil {
		return Marker{}, err
	}
	m, err := ParseMarker(dir, data)
	if err == nil && m.Mode != layout.Standalone {
		err = logerr.Store(dir, fmt.Errorf("%w: it is one replica of a clustered log", logerr.ErrForeign), ifClustered)
	}
	return m, err
}

// SalvagePlan is in the marker from before the first change of a salvage until after its last. Rewriting the files removes the
// evidence of their damage, so a repeat depends on it.
type SalvagePlan struct {
	Damage string     `json:"damage"`
	Folder string     `json:"folder"`       // in the log's directory
	Gap    layout.Gap `json:"gap,omitzero"` // zero if the damage cannot affect weddings
}

// The number of shards in a new log, unless Config.Shards is set. A shard has one owner, so the number limits how many
// nodes can share the work.
const (
	shardsAlone  = 8
	shardsShared = 64
)

// newShardCount returns the number of shards for a log that this node creates.
func (ca *Catalog) newShardCount() int {
	if ca.Plan.Distributed() {
		return cmp.Or(ca.WantedShards, ca.dirMarker.Shards, shardsShared)
	}
	return cmp.Or(ca.WantedShards, shardsAlone)
}

// AdoptShardCount notes the log's number of shards in a core node's directory, where earlier releases expect it.
func (ca *Catalog) AdoptShardCount() error {
	if ca.Plan.Mode != layout.Cluster || ca.Dir == nil || ca.dirMarker.Shards == ca.Marker.Shards {
		return nil
	}
	ca.dirMarker.Shards = ca.Marker.Shards
	return ca.writeMarkerFile(ca.dirMarker)
}
