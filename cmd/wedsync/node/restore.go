package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

// Restore creates a node's log from a backup, before the node's first start. The from argument names the backup
// in the audit log.
func Restore(ctx context.Context, cfg Config, from string, backup journal.Restore) (journal.Manifest, error) {
	n, err := stoppedNode(ctx, cfg)
	if err != nil {
		return journal.Manifest{}, err
	}
	if err := n.hasMasterKey(); err != nil {
		return journal.Manifest{}, err
	}
	backup.Finish = func(ctx context.Context, j *journal.Journal) error { return n.finishRestore(ctx, j, from) }
	return journal.RestoreLog(ctx, n.logConfig(), backup)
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

// finishRestore shares the keys with the other nodes of a cluster, and writes an audit record.
func (n *Node) finishRestore(ctx context.Context, j *journal.Journal, from string) error {
	n.Journal = j
	if err := n.shareKeys(ctx); err != nil {
		return err
	}
	return j.Record(ctx, "", &event.Record{V: event.Version, Node: n.cfg.Node.Name, Audit: &event.Audit{
		At: time.Now().UTC(), Actor: "system", Action: "log.restore", Target: n.cfg.Node.Name, Outcome: "ok", Detail: from,
	}})
}
