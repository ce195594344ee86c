package access

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
)

// revokedPrefix begins the bucket key of a revocation. The rest is a hash, so that the log does not store user ids.
const revokedPrefix = "revoked."

// RevocationConfig configures [OpenRevocations]. Bucket is required.
type RevocationConfig struct {
	Bucket Bucket // the log's bucket "config"; pass its Reserved view, so that Revoke works when it is full
	Logger zerolog.Logger
	Now    func() time.Time // default time.Now
	Nodes  journal.Nodes    // the other nodes; nil on a standalone node
}

// Revocations tracks, for each user, the time before which client tokens are no longer valid. It is safe for
// concurrent use.
type Revocations struct {
	watcher
	cfg RevocationConfig

	mu     sync.RWMutex
	before map[string]time.Time // by the user's hash
}

// revocation is the record stored in the bucket.
type revocation struct {
	V      int       `json:"v"`
	Before time.Time `json:"before"`
}

// OpenRevocations loads the revocations and watches for changes until Close. ctx limits only the initial load.
func OpenRevocations(ctx context.Context, cfg RevocationConfig) (*Revocations, error) {
	if cfg.Bucket == nil {
		return nil, errors.New("access: RevocationConfig.Bucket is missing")
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	r := &Revocations{cfg: cfg, before: map[string]time.Time{}}
	watching := r.start(ctx, cfg.Nodes, "access.revocations", cfg.Logger)
	if err := journal.Follow(ctx, watching, &r.watch, r.follow); err != nil {
		r.Close()
		return nil, fmt.Errorf("load revoked tokens: %w", err)
	}
	return r, nil
}

// Revoke makes all nodes reject the tokens issued to the user so far.
func (r *Revocations) Revoke(ctx context.Context, user string) error {
	data, err := json.Marshal(revocation{event.Version, r.cfg.Now().UTC()})
	if err != nil {
		return err
	}
	revision, err := r.cfg.Bucket.Put(ctx, revokedPrefix+hashOf(user), data)
	if err != nil {
		return err
	}
	_, err = r.seen.await(ctx, func(at uint64) bool { return at >= revision })
	if err == nil {
		r.readers.Await(ctx, "", revision)
	}
	return err
}

// Revoked reports whether a token issued to the user at the given time is revoked. A zero time counts as
// earlier than any revocation.
func (r *Revocations) Revoked(user string, issued time.Time) bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return len(r.before) > 0 && issued.Before(r.before[hashOf(user)])
}

func hashOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

// follow watches the bucket. A record that cannot be decoded, such as one from a later release, revokes nothing.
func (r *Revocations) follow(ctx context.Context, loaded func()) error {
	return r.cfg.Bucket.WatchKeys(ctx, revokedPrefix+">", func(c journal.Change) {
		user := strings.TrimPrefix(c.Key, revokedPrefix)
		var v revocation
		if !c.Deleted && (json.Unmarshal(c.Data, &v) != nil || v.V != event.Version) {
			r.cfg.Logger.Error().Str("key", c.Key).Uint64("revision", c.Revision).Msg("ignoring an unreadable token revocation")
		}
		r.seen.reach(c.Revision, func() {
			r.mu.Lock()
			defer r.mu.Unlock()
			if r.before[user] = v.Before; v.Before.IsZero() {
				delete(r.before, user)
			}
		})
	}, loaded)
}
