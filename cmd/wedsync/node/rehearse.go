package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Rehearsal is what [Rehearse] has found in a backup.
type Rehearsal struct {
	Node string    `json:"node"` // that took the backup
	Made time.Time `json:"made"`
	actors.Inventory
	Integrations int `json:"integrations"`
	// Warnings has the problems that would not stop a restore.
	Warnings []string `json:"warnings,omitempty"`
}

// Rehearse restores a backup into a temporary directory, opens it, decrypts its secrets, and removes it again. It returns an error if
// [Restore] would fail with cfg, or if the node could not use the result.
//
// It only reads cfg's data folder, for the keys. It starts neither a listener nor an actor, and contacts no other node or server.
func Rehearse(ctx context.Context, cfg Config, source journal.Restore) (r Rehearsal, err error) {
	keys, err := checkKeys(cfg, source)
	if err != nil {
		return r, err
	}
	r.Warnings = keys.warnings

	cfg.Cluster = ClusterConfig{}
	cfg.Log.URL, cfg.Log.Replicas = "", 0
	cfg.Log.SyncAlways = false // the temporary log need not survive a power cut, and its file system may be in memory
	if cfg.Data, err = os.MkdirTemp("", "wedsync-rehearsal-"); err != nil {
		return r, fmt.Errorf("%w; set TMPDIR to a directory for the temporary log", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(cfg.Data)) }()

	source.SharesDisk = true
	m, err := restoreLog(ctx, cfg, "a rehearsal", source, func(ctx context.Context, n *Node) error {
		problem, err := keys.undecryptable(ctx, n.Journal)
		if problem != "" {
			return errors.New(problem)
		}
		return err
	})
	if errors.Is(err, journal.ErrFull) {
		return r, fmt.Errorf("cannot create the temporary log: %w; if its disk is too small, set TMPDIR to another", err)
	}
	if err != nil {
		return r, err
	}
	r.Node, r.Made = m.Node, m.Made
	n := newNode(cfg)
	n.keys = keys.nodeKeys
	err = r.inspect(ctx, n)
	return r, err
}

// inspect opens a restored node's log and configuration as Start does, and counts their contents.
func (r *Rehearsal) inspect(ctx context.Context, n *Node) (err error) {
	defer n.closeParts()
	for _, open := range []func(context.Context) error{n.openSelf, n.openJournal, n.openEventTypes, n.openRegistry, n.openAPIKeys} {
		if err := open(ctx); err != nil {
			return err
		}
	}
	r.Integrations = len(n.Registry.Integrations())
	if r.Inventory, err = actors.TakeInventory(ctx, n.Journal); err != nil {
		return err
	}
	if r.Damaged > 0 {
		r.Warnings = append(r.Warnings, fmt.Sprintf("weddings that cannot be decoded: %d; a node rebuilds them from the events that it still has", r.Damaged))
	}
	return nil
}
