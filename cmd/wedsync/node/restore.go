package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/backup"
)

// Restored describes a backup that has been restored.
type Restored struct {
	backup.Manifest
	// Warnings has the problems with the keys that have not stopped the restore.
	Warnings []string `json:"warnings,omitempty"`
}

// Restore creates a node's log from a backup, before the node's first start. The from argument names the backup
// in the audit log.
//
// It only warns if the master key does not decrypt the secrets, because a log whose key is lost is still worth restoring.
func Restore(ctx context.Context, cfg Config, from string, source journal.Restore) (r Restored, err error) {
	keys, err := checkKeys(cfg, source)
	if err != nil {
		return r, err
	}
	r.Warnings = keys.warnings
	r.Manifest, err = restoreLog(ctx, cfg, from, source, func(ctx context.Context, n *Node) error {
		problem, err := keys.undecryptable(ctx, n.Journal)
		if err != nil {
			return err
		}
		if problem != "" {
			r.Warnings = append(r.Warnings, problem+", or set those secrets again")
			return nil
		}
		return n.shareMasterKey(ctx)
	})
	return r, err
}

// restoreLog creates the log, and calls prepare before any other node can open it.
func restoreLog(ctx context.Context, cfg Config, from string, source journal.Restore, prepare func(context.Context, *Node) error) (backup.Manifest, error) {
	n, err := stoppedNode(ctx, cfg)
	if err != nil {
		return backup.Manifest{}, err
	}
	source.Now = n.cfg.Clock.Now
	source.Finish = func(ctx context.Context, j *journal.Journal) error {
		n.Journal = j
		if err := prepare(ctx, n); err != nil {
			return err
		}
		return n.finishRestore(ctx, from)
	}
	return journal.RestoreLog(ctx, n.logConfig(), source)
}

// finishRestore keeps pending deliveries for the review, shares the keys with the other nodes of a cluster, and writes an audit record.
func (n *Node) finishRestore(ctx context.Context, from string) error {
	if err := actors.KeepForReview(ctx, n.Journal); err != nil {
		return err
	}
	if err := n.shareKeys(ctx); err != nil {
		return err
	}
	return n.Journal.Record(ctx, "", &event.Record{V: event.Version, Node: n.cfg.Node.Name, Audit: &event.Audit{
		At: time.Now().UTC(), Actor: "system", Action: "log.restore", Target: n.cfg.Node.Name, Outcome: "ok", Detail: from,
	}})
}

// restoreKeys are the keys with which a restored node would start.
type restoreKeys struct {
	nodeKeys
	warnings []string
}

// checkKeys returns an error if a node could not start with its keys after the restore of a backup. It writes nothing.
func checkKeys(cfg Config, source journal.Restore) (k restoreKeys, err error) {
	if err := newNode(cfg).hasMasterKey(); err != nil {
		return k, err
	}
	consequences := map[string]string{APIKeyFile: "the admin key changes", TokenKeyFile: "clients' tokens are refused"} // #nosec G101 -- these are no keys
	k.nodeKeys, err = loadKeys(cfg, func(path string, generate func() ([]byte, error)) (string, error) {
		if _, err := os.Stat(path); !errors.Is(err, os.ErrNotExist) {
			return keyFile(path, generate)
		}
		key, err := generate()
		k.warn("%s is missing, so %s after the restore", path, consequences[filepath.Base(path)])
		return string(key), err
	})
	if err != nil {
		return k, err
	}
	m, err := backup.Source{Open: source.Open}.Manifest()
	if sealed, ok := m.Shared[sharedKey]; ok {
		err = k.checkClusterKey(cfg, sealed)
	}
	return k, err
}

// checkClusterKey returns an error if cfg's cluster could not decrypt the keys that the backed-up nodes have shared.
func (k *restoreKeys) checkClusterKey(cfg Config, sealed []byte) error {
	if !cfg.Cluster.Enabled() {
		k.warn("this is a cluster's backup, but a single node's configuration, so the cluster key was not checked")
		return nil
	}
	const remedy = "set cluster.key on every node to the key that was in use when the backup was taken"
	ring, err := openKeyring(cfg)
	if err != nil {
		return err
	}
	if _, _, err := ring.Open(sharedPurpose, sealed); err != nil {
		return fmt.Errorf("the cluster key does not fit the backup; %s", remedy)
	}
	configured, _ := cluster.ParseKeys(cfg.Cluster.Key.Reveal()) // without keys, there is no ring
	if ring, err = cluster.NewKeyring(nil, configured...); err == nil {
		_, _, err = ring.Open(sharedPurpose, sealed)
	}
	if err != nil {
		k.warn("only %s fits the backup, and a node with an empty data folder lacks that file; %s", filepath.Join(cfg.Data, clusterKeysFile), remedy)
	}
	return nil
}

// integrationsNamed is the number of integrations that a problem lists at most.
const integrationsNamed = 10

// undecryptable describes the stored secrets that the master key does not decrypt, or returns "" if there are none.
func (k *restoreKeys) undecryptable(ctx context.Context, j *journal.Journal) (problem string, err error) {
	secrets, err := j.KV(ctx, "secrets")
	if err != nil {
		return "", err
	}
	ids, err := registry.Undecryptable(ctx, secrets, k.seal)
	if err != nil || len(ids) == 0 {
		return "", err
	}
	named := strings.Join(ids[:min(len(ids), integrationsNamed)], ", ")
	if more := len(ids) - integrationsNamed; more > 0 {
		named += fmt.Sprintf(" and %d more", more)
	}
	return fmt.Sprintf("the master key does not decrypt the secrets of %s; use the %s that the node had when it took the backup", named, MasterKeyFile), nil
}

func (k *restoreKeys) warn(format string, args ...any) {
	k.warnings = append(k.warnings, fmt.Sprintf(format, args...))
}
