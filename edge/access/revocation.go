package access

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal/bus"
	"github.com/wedsync/wedsync/cluster/stream"
)

// revokedPrefix begins the bucket key of a revocation. The rest is a hash, so that the log does not store user ids.
const revokedPrefix = "revoked."

// RevocationConfig configures [OpenRevocations]. Bucket is required.
type RevocationConfig struct {
	Bucket Bucket // the log's bucket "config"; pass its Reserved view, so that Revoke works when it is full
	Logger zerolog.Logger
	Jobs   *job.Supervisor  // optional; supervises the watch and the background writes
	Now    func() time.Time // default time.Now
	Nodes  bus.Nodes        // the other nodes; nil on a standalone node
}

// Revocations tracks, for each user, the time before which client tokens are no longer valid. It is safe for
// concurrent use.
type Revocations struct {
	replica[time.Time] // by the user's hash
	cfg                RevocationConfig
}

// revocation is the record stored in the bucket.
type revocation struct {
	V      int       `json:"v"`
	Before time.Time `json:"before"`
}

// OpenRevocations loads the revocations and watches for changes until Close. ctx limits only the initial load.
func OpenRevocations(ctx context.Context, cfg RevocationConfig) (*Revocations, error) {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	r := &Revocations{cfg: cfg}
	r.replica = replica[time.Time]{bucket: cfg.Bucket, prefix: revokedPrefix, decode: r.read}
	if err := r.open(ctx, cfg.Nodes, "revocations", cfg.Jobs, cfg.Logger); err != nil {
		return nil, fmt.Errorf("load revoked tokens: %w", err)
	}
	return r, nil
}

// Revoke makes all nodes reject the tokens issued to the user so far.
func (r *Revocations) Revoke(ctx context.Context, user string) error {
	data, _ := json.Marshal(revocation{event.Version, r.cfg.Now().UTC()}) // cannot fail
	revision, err := r.cfg.Bucket.Put(ctx, revokedPrefix+hashOf(user), data)
	if err != nil {
		return err
	}
	return r.enforce(ctx, func(at uint64) bool { return at >= revision })
}

// Revoked reports whether a token issued to the user at the given time is revoked. A zero time counts as
// earlier than any revocation.
func (r *Revocations) Revoked(user string, issued time.Time) bool {
	before := r.all()
	return len(before) > 0 && issued.Before(before[hashOf(user)])
}

func hashOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

// read decodes a revocation. A record that cannot be decoded, such as one from a later release, revokes nothing.
func (r *Revocations) read(_ string, v stream.Value, _ time.Time) (time.Time, bool) {
	var one revocation
	if json.Unmarshal(v.Data, &one) != nil || one.V != event.Version {
		r.cfg.Logger.Error().Str("key", v.Key).Uint64("revision", v.Revision).Msg("ignoring an unreadable token revocation")
	}
	return one.Before, !one.Before.IsZero()
}
