package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/cluster/journal"
)

// logCloseTimeout limits how long UseSharedLog waits for the log to close.
const logCloseTimeout = 30 * time.Second

// UseSharedLog opens the log of a stopped node, calls use, and closes the log. The log must be replicated or external.
// Nothing else is started, so the node accepts no events and calls no vendors.
func UseSharedLog(ctx context.Context, cfg Config, use func(*journal.Journal) error) error {
	if !cfg.Cluster.Enabled() && cfg.Log.URL == "" {
		return errors.New(`neither cluster.bind nor log.url is set; back up a stopped single node with "wedsync log backup --offline"`)
	}
	n, err := stoppedNode(ctx, cfg)
	if err != nil {
		return err
	}
	c := n.logConfig()
	if c.Dir != "" && journal.EmptyDir(c.Dir) {
		return fmt.Errorf("%s has no log; specify the data folder of a core node", cfg.Data)
	}
	j, err := journal.Open(ctx, c)
	if err != nil {
		return err
	}
	err = use(j)
	closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), logCloseTimeout)
	defer cancel()
	return errors.Join(err, j.Close(closing))
}

// stoppedNode returns a node that has only what opening its log requires: a name and, in a cluster, the keyring.
func stoppedNode(ctx context.Context, cfg Config) (*Node, error) {
	n := newNode(cfg)
	err := n.openSelf(ctx)
	if err == nil && cfg.Cluster.Enabled() {
		n.ring, err = openKeyring(n.cfg)
	}
	return n, err
}

// Salvage makes the damaged log of a stopped single node usable again; see [journal.Salvage].
func Salvage(ctx context.Context, cfg Config) (journal.Salvaged, error) {
	n, err := stoppedNode(ctx, cfg)
	if err != nil {
		return journal.Salvaged{}, err
	}
	return journal.Salvage(ctx, n.logConfig(), actors.KeepForReview)
}

// hasMasterKey returns an error if the node has no master key. Such a node would generate a new key, which
// could not decrypt existing secrets.
func (n *Node) hasMasterKey() error {
	if n.cfg.Secrets.MasterKey.Reveal() != "" || n.cfg.Secrets.MasterKeyFile != "" {
		return nil
	}
	path := filepath.Join(n.cfg.Data, MasterKeyFile)
	_, err := os.Stat(path)
	if errors.Is(err, os.ErrNotExist) {
		err = fmt.Errorf("%s is missing; first copy %s, %s and %s from the backed-up node into that folder", path, MasterKeyFile, APIKeyFile, TokenKeyFile)
	}
	return err
}
