// Package clientsync stores which client profiles the vendors have, and the results of each sync. It starts no goroutines.
package clientsync

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
	"github.com/wedsync/wedsync/cluster/journal/internal/space"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Store has the buckets "clients" and "syncs". It is safe for concurrent use.
type Store struct {
	Jet     *jsclient.Client
	Buckets *buckets.Set
	Space   *space.Manager
}

// Client is the sync state of one client at one integration. It prevents resending a profile that the vendor already has, and
// does not contain the profile itself. It expires after 400 days without a change.
type Client struct {
	V      int       `json:"v"`
	ID     string    `json:"client"`
	Had    bool      `json:"had,omitempty"`    // the vendor has accepted a profile for this client
	Hash   string    `json:"hash,omitempty"`   // hash of the profile that the vendor is known to have, if any
	Queued string    `json:"queued,omitempty"` // id of the newest pending profile delivery
	At     time.Time `json:"at"`
}

// Synced is the result for one client in one sync. It expires a week after its last change.
type Synced struct {
	V       int                  `json:"v"`
	ID      string               `json:"client"`
	Hash    string               `json:"hash"` // hash of the submitted profile; "" if it was invalid and may be replaced
	Outcome event.ProfileOutcome `json:"outcome"`
	Reason  string               `json:"reason,omitempty"`
	At      time.Time            `json:"at"`
}

// clientKey returns the key for a client below the given IDs. The client's ID becomes a single segment, without a dot.
func clientKey(id string, below ...string) (key string, err error) {
	if !event.ValidSegment(id) {
		err = fmt.Errorf("client %.80q: an id must have 1 to %d characters from A-Z a-z 0-9 _ . and -", id, event.MaxSegmentBytes)
	}
	for _, parent := range below {
		key, err = key+parent+".", errors.Join(err, event.CheckID(parent))
	}
	return key + strings.ReplaceAll(id, ".", "="), err
}

// Get returns the sync state of a client at an integration. An unknown client has an empty state.
func (st *Store) Get(ctx context.Context, integration, id string) (Client, error) {
	c, _, err := st.client(ctx, integration, id)
	return c, err
}

func (st *Store) client(ctx context.Context, integration, id string) (c Client, revision uint64, err error) {
	c = Client{V: event.Version, ID: id}
	key, err := clientKey(id, integration)
	if err != nil {
		return c, 0, err
	}
	v, err := st.Buckets.Get(layout.BucketClients).Get(ctx, key)
	if errors.Is(err, stream.ErrNotFound) {
		return c, 0, nil
	}
	if err != nil {
		return c, 0, err
	}
	if err := json.Unmarshal(v.Data, &c); err != nil {
		st.Jet.Undecodable(layout.BucketClients, v.Revision, integration, err) // treat the client as unknown, so that the entry is overwritten
		return Client{V: event.Version, ID: id}, v.Revision, nil
	}
	return c, v.Revision, nil
}

// Change applies change to a client's sync state atomically. After a concurrent update it calls change
// again.
func (st *Store) Change(ctx context.Context, integration, id string, change func(*Client)) error {
	for {
		c, revision, err := st.client(ctx, integration, id)
		if err != nil {
			return err
		}
		change(&c)
		data, err := layout.Encode(c)
		if err != nil {
			return err
		}
		key, _ := clientKey(id, integration)
		// With revision 0, Update creates the key.
		if _, err := st.Buckets.Get(layout.BucketClients).Update(ctx, key, data, revision); !errors.Is(err, stream.ErrConflict) {
			return err
		}
	}
}

// Forget removes a client's sync state at an integration and its result in one sync. The stored bytes are
// overwritten.
func (st *Store) Forget(ctx context.Context, integration, syncID, id string) error {
	synced, err := clientKey(id, integration, syncID)
	if err != nil {
		return err
	}
	state, _ := clientKey(id, integration)
	for bucket, key := range map[string]string{layout.BucketClients: state, layout.BucketSyncs: synced} {
		v, err := st.Buckets.Get(bucket).Get(ctx, key)
		if err == nil {
			err = st.Space.RemoveAs(ctx, layout.StreamOf(bucket), v.Revision, space.Overwrite) // a revision is a stream sequence
		}
		if err != nil && !errors.Is(err, stream.ErrNotFound) {
			return err
		}
	}
	return nil
}

// AddSynced stores a client's result in a sync, unless a result for a valid profile is already stored.
func (st *Store) AddSynced(ctx context.Context, integration, syncID string, s Synced) error {
	bucket := st.Buckets.Get(layout.BucketSyncs)
	err := st.putSynced(ctx, integration, syncID, s, func(ctx context.Context, key string, data []byte) (uint64, error) {
		revision, err := bucket.Create(ctx, key, data)
		if !errors.Is(err, stream.ErrConflict) {
			return revision, err
		}
		v, err := bucket.Get(ctx, key)
		if err != nil {
			return 0, err
		}
		if old, err := decodeSynced(v.Data); err == nil && old.Hash != "" {
			return v.Revision, nil
		}
		return bucket.Update(ctx, key, data, v.Revision)
	})
	if errors.Is(err, stream.ErrConflict) {
		return nil
	}
	return err
}

// PutSynced stores a client's result in a sync, replacing any earlier result.
func (st *Store) PutSynced(ctx context.Context, integration, syncID string, s Synced) error {
	return st.putSynced(ctx, integration, syncID, s, st.Buckets.Get(layout.BucketSyncs).Put)
}

func (st *Store) putSynced(ctx context.Context, integration, syncID string, s Synced, put func(context.Context, string, []byte) (uint64, error)) error {
	key, err := clientKey(s.ID, integration, syncID)
	if err != nil {
		return err
	}
	data, err := layout.Encode(s)
	if err != nil {
		return err
	}
	_, err = put(ctx, key, data)
	return err
}

// SyncedClient returns a client's result in a sync, or ErrNotFound.
func (st *Store) SyncedClient(ctx context.Context, integration, syncID, id string) (Synced, error) {
	key, err := clientKey(id, integration, syncID)
	if err != nil {
		return Synced{}, err
	}
	v, err := st.Buckets.Get(layout.BucketSyncs).Get(ctx, key)
	if err != nil {
		return Synced{}, err
	}
	return decodeSynced(v.Data)
}

// Synced returns the results of all clients in a sync, in no particular order.
func (st *Store) Synced(ctx context.Context, integration, syncID string) ([]Synced, error) {
	if err := errors.Join(event.CheckID(integration), event.CheckID(syncID)); err != nil {
		return nil, err
	}
	found := map[string]Synced{} // by subject, because a scan can return a result and then its replacement
	subject := "$KV." + layout.BucketSyncs + "." + integration + "." + syncID + ".*"
	err := st.Jet.Scan(ctx, layout.StreamOf(layout.BucketSyncs), subject, 0, 1<<62, func(m *jetstream.RawStreamMsg) {
		s, err := decodeSynced(m.Data)
		if err != nil {
			st.Jet.Undecodable(layout.StreamOf(layout.BucketSyncs), m.Sequence, m.Subject, err)
			return
		}
		found[m.Subject] = s
	})
	return slices.Collect(maps.Values(found)), st.Jet.Fail("reading the sync "+syncID, err)
}

func decodeSynced(data []byte) (Synced, error) {
	var s Synced
	if err := json.Unmarshal(data, &s); err != nil {
		return s, err
	}
	if s.ID == "" {
		return s, errors.New("the sync result has no client id")
	}
	return s, nil
}
