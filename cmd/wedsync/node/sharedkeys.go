package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
)

// sharedKeys maps key file names to the keys that all nodes of a cluster must share. The first node stores them
// in the log, encrypted with the cluster key, and the other nodes read them from there.
type sharedKeys map[string]string

const (
	sharedBucket  = "wedsync"
	sharedKey     = "keys"
	sharedPurpose = "wedsync keys"
)

// shareKeys writes this node's missing key files from the cluster's keys. If the cluster has no keys yet, it
// stores this node's keys.
func (n *Node) shareKeys(ctx context.Context) error {
	if n.ring == nil {
		return nil
	}
	bucket, err := n.Journal.KV(ctx, sharedBucket)
	if err != nil {
		return err
	}
	store := keyStore{bucket, n.ring}
	for {
		keys, err := store.read(ctx)
		if err != nil && !errors.Is(err, journal.ErrNotFound) {
			return err
		}
		if lost := n.refuseLostKey(ctx, keys[MasterKeyFile]); lost != nil {
			return lost
		}
		if err == nil {
			return keys.keep(n.cfg.Data, func(name string) {
				n.log.Warn().Str("file", filepath.Join(n.cfg.Data, name)).
					Msg("this node's key differs from the cluster's; delete the file to adopt the cluster's key at the next start")
			})
		}
		if keys, err = generateShared(n.cfg.Data); err != nil {
			return err
		}
		if err = store.write(ctx, keys, 0); err != nil && !errors.Is(err, journal.ErrConflict) {
			return err
		}
	}
}

// shareMasterKey replaces the cluster's copy of the master key file with this node's, which is newer after a rotation. No other node
// may be using the log.
func (n *Node) shareMasterKey(ctx context.Context) error {
	if n.ring == nil {
		return nil
	}
	own, err := ReadKey(filepath.Join(n.cfg.Data, MasterKeyFile))
	if errors.Is(err, os.ErrNotExist) { // every node has the key in its configuration
		return nil
	}
	if err != nil {
		return err
	}
	bucket, err := n.Journal.KV(ctx, sharedBucket)
	if err != nil {
		return err
	}
	store := keyStore{bucket, n.ring}
	keys, err := store.read(ctx)
	if errors.Is(err, journal.ErrNotFound) { // a single node's backup has none
		return nil
	}
	if err != nil {
		return err
	}
	stored, err := bucket.Get(ctx, sharedKey)
	if err != nil {
		return err
	}
	keys[MasterKeyFile] = string(own)
	return store.write(ctx, keys, stored.Revision)
}

// keyStore keeps the shared keys in the log.
type keyStore struct {
	bucket *buckets.Bucket
	ring   *cluster.Keyring
}

// read returns the cluster's keys, and re-encrypts them if the cluster key has changed.
func (s keyStore) read(ctx context.Context) (sharedKeys, error) {
	v, err := s.bucket.Get(ctx, sharedKey)
	if err != nil {
		return nil, err
	}
	plain, primary, err := s.ring.Open(sharedPurpose, v.Data)
	if err != nil {
		return nil, err
	}
	var keys sharedKeys
	if err := json.Unmarshal(plain, &keys); err != nil {
		return nil, fmt.Errorf("cannot decode the cluster's keys: %w", err)
	}
	if !primary {
		err = s.write(ctx, keys, v.Revision)
		if errors.Is(err, journal.ErrConflict) { // another node was faster
			err = nil
		}
	}
	return keys, err
}

func (s keyStore) write(ctx context.Context, keys sharedKeys, revision uint64) error {
	plain, err := json.Marshal(keys)
	if err != nil {
		return err
	}
	_, err = s.bucket.Update(ctx, sharedKey, s.ring.Seal(sharedPurpose, plain), revision)
	return err
}

// generateShared returns the keys found in dir, and generates the missing ones.
func generateShared(dir string) (sharedKeys, error) {
	keys := sharedKeys{}
	for name, generate := range keyMakers {
		text, err := os.ReadFile(filepath.Join(dir, name)) // #nosec G304 -- the operator chooses the folder
		if errors.Is(err, os.ErrNotExist) {
			text, err = generate()
		}
		if err != nil {
			return nil, fmt.Errorf("keys: %w", err)
		}
		keys[name] = strings.TrimSpace(string(text))
	}
	return keys, nil
}

// keep writes the key files that are missing, and calls differs for each existing file that has a different
// key.
func (k sharedKeys) keep(dir string, differs func(name string)) error {
	for name, key := range k {
		if _, known := keyMakers[name]; !known {
			continue // a key that only a newer release uses
		}
		had, err := keyFile(filepath.Join(dir, name), func() ([]byte, error) { return []byte(key), nil })
		if err != nil {
			return fmt.Errorf("keys: %w", err)
		}
		if had != key {
			differs(name)
		}
	}
	return nil
}
