package backend

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal/integrity"
	"github.com/wedsync/wedsync/cluster/journal/internal/damage"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsconn"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/logerr"
)

// heardWithin is how recently a leader must have heard from a healthy replica. It sends a heartbeat every second.
const heardWithin = 3 * time.Second

// replaceReplica sets a core node's damaged files aside, so that its server starts empty and copies the log. Until that is
// safe, the server does not run, so damaged nodes can neither vote nor found a new log.
func (b *Cluster) replaceReplica(ctx context.Context, found []damage.Finding) error {
	const remedy = "start the other core nodes; if most of them are damaged or lost, restore a backup (see docs/operate/backup.md)"
	damaged := integrity.Error(found)
	if len(b.cfg.Servers) == 0 {
		return logerr.Store(b.Path, damaged, "set Cluster.Servers, so that this node can copy the log from the other core nodes")
	}
	b.Logger.Error().Err(damaged).Msg("this node's replica is damaged; it will copy the log once the other core nodes are a healthy majority")
	b.Step("a healthy majority of other core nodes, to replace the damaged replica")
	if err := b.awaitSources(ctx, remedy); err != nil {
		return logerr.Store(b.Path, fmt.Errorf("%w, and it cannot be copied yet: %w", damaged, err), remedy)
	}
	folder, err := damage.SetAside(b.Dir, integrity.Describe(found))
	if err != nil {
		return logerr.Store(b.Path, fmt.Errorf("%w, and it cannot be set aside: %w", damaged, err), "check the disk for errors and free space")
	}
	b.Logger.Warn().Str("folder", folder).Msg("set the damaged replica aside; copying the log from the other core nodes")
	return nil
}

// awaitSources connects to the other core nodes as a client, and waits until checkSources passes.
func (b *Cluster) awaitSources(ctx context.Context, remedy string) error {
	nc, err := b.Dialer.Dial("repair")
	if err != nil {
		return err
	}
	defer nc.Close()
	log := b.Logger.With().Str("remedy", remedy).Logger()
	return logerr.Retry(ctx, log, "this node's replica is damaged, and it cannot copy the log yet", func() error {
		err := b.checkSources(ctx, nc)
		if errors.Is(err, logerr.ErrDamaged) { // do not keep that node's disk busy
			backoff.Sleep(ctx, integrity.ReverifyAfter)
		}
		return err
	}, func(err error) bool { return err != nil })
}

// checkSources fails unless every stream has a current majority without this node and a leader with intact files, and
// the disk has room for a copy.
func (b *Cluster) checkSources(ctx context.Context, nc *nats.Conn) error {
	streams, err := b.healthyStreams(ctx, nc)
	if err != nil {
		return err
	}
	disk, _, err := datadir.NewDisk(b.Path)
	if err != nil {
		return err
	}
	needed := disk.Reserve
	for _, info := range streams {
		needed += int64(info.State.Bytes)
	}
	if free := disk.Available(); free < needed {
		return fmt.Errorf("the copy needs %d MiB, and the disk has %d MiB free; enlarge it, or stop this node and move %s to another disk", needed>>20, free>>20, b.Path)
	}
	for _, info := range streams {
		if err := integrity.VerifyLeader(ctx, nc, info); err != nil {
			return err
		}
	}
	_, err = b.healthyStreams(ctx, nc) // the verification may have taken minutes
	return err
}

// healthyStreams returns the state of all streams. It fails if a stream has no current majority without this node.
func (b *Cluster) healthyStreams(ctx context.Context, nc *nats.Conn) (all []*jetstream.StreamInfo, _ error) {
	if !nc.IsConnected() {
		return nil, errors.New("no other core node is serving the log")
	}
	for _, name := range append(layout.AllStreams(), layout.StreamOf(layout.BucketMarker)) {
		info, err := natsconn.LeaderInfo(ctx, nc, name)
		if err != nil {
			return nil, fmt.Errorf("the other core nodes have not elected a leader: stream %s: %w", name, err)
		}
		current, replicas := 1, 1+len(info.Cluster.Replicas)
		for _, r := range info.Cluster.Replicas {
			reachable := !r.Offline && r.Active < heardWithin
			if r.Name != b.Node && r.Current && reachable {
				current++
			}
		}
		if current <= replicas/2 {
			return nil, fmt.Errorf("only %d of %d replicas of %s are up to date", current, replicas, layout.Contents[name])
		}
		all = append(all, info)
	}
	return all, nil
}
