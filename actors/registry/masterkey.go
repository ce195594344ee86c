package registry

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/tink-crypto/tink-go/v2/insecurecleartextkeyset"
	"github.com/tink-crypto/tink-go/v2/keyset"
	tinkpb "github.com/tink-crypto/tink-go/v2/proto/tink_go_proto"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/stream"
)

// nodePrefix is the key prefix in the secrets bucket under which each node reports its master keys.
const nodePrefix = "node."

// keyReportInterval is how often a node reports its master keys.
const keyReportInterval = time.Minute

// SaidFor is how long a node's key report stays valid. It outlasts the node, because a crashed node may restart.
const SaidFor = 5 * time.Minute

// closeTimeout limits how long Close tries to remove the node's key report.
const closeTimeout = 5 * time.Second

// KeyHolder is a node's report of the key IDs in its master key.
type KeyHolder struct {
	Node    string    `json:"node"`
	Primary uint32    `json:"primary" doc:"ID of the key that the node encrypts with."`
	Keys    []uint32  `json:"keys" doc:"IDs of the keys that the node can decrypt with, newest last."`
	SaidAt  time.Time `json:"saidAt" doc:"Time of the node's last report. Nodes report every minute and are considered gone after five minutes without a report."`
}

// keyRecord is the stored form of a KeyHolder.
type keyRecord struct {
	V int `json:"v"`
	KeyHolder
}

// SealedBy counts the integrations whose secrets are encrypted with one key.
type SealedBy struct {
	Key          uint32 `json:"key" doc:"ID of the key, or 0 if the encrypted data does not identify its key."`
	Integrations int    `json:"integrations"`
}

// MasterKeys describes which keys the stored secrets need and which keys each node has.
type MasterKeys struct {
	Sealed []SealedBy  `json:"sealed" nullable:"false" doc:"Number of integrations with stored secrets, by encryption key."`
	Nodes  []KeyHolder `json:"nodes" nullable:"false" doc:"Nodes connected to the log, sorted by name."`
}

// MasterKeys returns the current use of master keys. It reads the log directly, not this node's index.
func (r *Registry) MasterKeys(ctx context.Context) (MasterKeys, error) {
	all, err := buckets.Listed(ctx, r.config.Store.Secrets.Watch)
	if err != nil {
		return MasterKeys{}, err
	}
	out, bad := MasterKeys{Sealed: countSealed(all), Nodes: []KeyHolder{}}, error(nil)
	for _, v := range all {
		name, isNode := strings.CutPrefix(v.Key, nodePrefix)
		if !isNode {
			continue
		}
		var said keyRecord
		if err := decodeRecord(v.Data, &said, &said.V); err != nil {
			bad = errors.Join(bad, fmt.Errorf("master key report of node %.64s: %w", name, err))
		} else if r.config.Now().Sub(said.SaidAt) < SaidFor {
			out.Nodes = append(out.Nodes, said.KeyHolder)
		}
	}
	slices.SortFunc(out.Nodes, func(a, b KeyHolder) int { return strings.Compare(a.Node, b.Node) })
	return out, bad
}

// Sealed counts the secrets in a bucket by the key that encrypted them. It does not need the keys.
func Sealed(ctx context.Context, secrets Bucket) ([]SealedBy, error) {
	all, err := buckets.Listed(ctx, secrets.Watch)
	return countSealed(all), err
}

// Undecryptable returns the sorted IDs of the integrations whose secrets or tokens in a bucket the sealer cannot decrypt.
func Undecryptable(ctx context.Context, secrets Bucket, sealer *Sealer) (ids []string, err error) {
	all, err := buckets.Listed(ctx, secrets.Watch)
	for _, v := range all {
		id, isSecret := strings.CutPrefix(v.Key, integrationPrefix)
		if !isSecret {
			continue
		}
		if _, failed := sealer.Open(id, v.Data); failed != nil {
			ids = append(ids, strings.TrimSuffix(id, grantSuffix))
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids), err
}

func countSealed(all []stream.Value) []SealedBy {
	sealed := map[uint32]map[string]bool{} // an integration's tokens do not count separately
	for _, v := range all {
		if strings.HasPrefix(v.Key, integrationPrefix) {
			integrations := sealed[sealedBy(v.Data)]
			collect.Put(&integrations, strings.TrimSuffix(v.Key, grantSuffix), true)
			sealed[sealedBy(v.Data)] = integrations
		}
	}
	out := []SealedBy{}
	for _, key := range slices.Sorted(maps.Keys(sealed)) {
		out = append(out, SealedBy{key, len(sealed[key])})
	}
	return out
}

// Without returns the names of the nodes that do not have the given key.
func (m MasterKeys) Without(key uint32) []string {
	return m.names(func(n KeyHolder) bool { return !slices.Contains(n.Keys, key) })
}

// NotSealing returns the names of the nodes whose primary key is not the given key.
func (m MasterKeys) NotSealing(key uint32) []string {
	return m.names(func(n KeyHolder) bool { return n.Primary != key })
}

func (m MasterKeys) names(wanted func(KeyHolder) bool) []string {
	return collect.Map(collect.Filter(m.Nodes, wanted), func(n KeyHolder) string { return n.Node })
}

// SealedByOthers returns the number of integrations whose secrets are encrypted with a different key.
func (m MasterKeys) SealedByOthers(key uint32) (integrations int) {
	for _, s := range m.Sealed {
		if s.Key != key {
			integrations += s.Integrations
		}
	}
	return integrations
}

// maintainKeys calls reportAndReseal periodically until ctx is done.
func (v *SecretStore) maintainKeys(ctx context.Context) {
	for tick := time.Tick(keyReportInterval); ; {
		select {
		case <-tick:
			v.reportAndReseal(ctx)
		case <-ctx.Done():
			return
		}
	}
}

// reportAndReseal reports this node's keys and re-encrypts secrets with the primary key. It must be repeated, because
// other nodes may receive the new key later.
func (v *SecretStore) reportAndReseal(ctx context.Context) {
	if err := v.reportKeys(ctx); err != nil {
		v.r.log.Warn().Err(err).Msg("cannot report this node's master key IDs to the other nodes")
	}
	sealed, err := v.Reseal(ctx)
	if sealed > 0 {
		v.r.log.Info().Int("integrations", sealed).Uint32("key", v.r.config.Sealer.primary).Msg("secrets re-encrypted with the new master key")
	}
	if err != nil {
		v.r.log.Error().Err(err).Msg("cannot re-encrypt secrets with the new master key; the old key is still needed")
	}
}

func (v *SecretStore) reportKeys(ctx context.Context) error {
	s := v.r.config.Sealer
	data, err := json.Marshal(keyRecord{event.Version, KeyHolder{v.r.config.Node, s.primary, s.keys, v.r.config.Now().UTC()}})
	if err != nil {
		return err
	}
	_, err = v.r.config.Store.Secrets.Put(ctx, nodePrefix+v.r.config.Node, data)
	return err
}

// removeKeyReport removes this node's key report at shutdown.
func (v *SecretStore) removeKeyReport() {
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	if err := v.r.config.Store.Secrets.Delete(ctx, nodePrefix+v.r.config.Node); err != nil {
		v.r.log.Warn().Err(err).Dur("for", SaidFor).Msg("cannot remove this node's master key report; other nodes will count this node until the report expires")
	}
}

// Reseal re-encrypts all secrets that do not use the primary key, and returns the number of integrations that it
// updated. It is safe to interrupt, because both keys can decrypt until the old one is retired. If any node lacks
// the primary key, Reseal changes nothing and returns an error.
func (v *SecretStore) Reseal(ctx context.Context) (int, error) {
	ids := v.staleIDs()
	if len(ids) == 0 {
		return 0, nil
	}
	all, err := v.r.MasterKeys(ctx)
	if err != nil {
		return 0, err
	}
	if nodes := all.Without(v.r.config.Sealer.primary); len(nodes) > 0 {
		return 0, fmt.Errorf("nodes %s do not have key %d; copy the master key file to them and restart them", strings.Join(nodes, ", "), v.r.config.Sealer.primary)
	}
	done := 0
	for _, id := range ids {
		did, failed := v.resealOne(ctx, id)
		if did {
			done++
		}
		if ctx.Err() != nil {
			return done, failed
		}
		err = errors.Join(err, failed)
	}
	return done, err
}

func (v *SecretStore) resealOne(ctx context.Context, id string) (bool, error) {
	was := v.snapshot(id)
	secrets, err := v.r.config.Sealer.Open(id, was.sealed)
	if err != nil {
		return false, err
	}
	sealed, err := v.r.config.Sealer.Seal(id, secrets)
	if err != nil {
		return false, err
	}
	key := recordKey{secretsBucket, integrationPrefix + id}
	revision, err := v.r.config.Store.Secrets.Update(ctx, key.key, sealed, was.revision)
	switch {
	case errors.Is(err, stream.ErrConflict):
		return false, nil // a concurrent write won; if it used an old key, the next run re-encrypts it
	case err != nil:
		return false, storeError(key.key, err)
	}
	return true, v.r.awaitRevision(ctx, key, revision)
}

func (v *SecretStore) staleIDs() (ids []string) {
	v.r.mu.RLock()
	defer v.r.mu.RUnlock()
	for id, s := range v.r.index.integrations {
		if len(s.sealed) > 0 && checkSealed(s.sealed) == nil && sealedBy(s.sealed) != v.r.config.Sealer.primary {
			ids = append(ids, id)
		}
	}
	return ids
}

// referrer is a connection that sends references to its vendor.
type referrer interface{ UseReferenceKeys(keys *origin.Keys) }

// referenceKeys derives the keys that sign references from the master key, which every node has and no owner can read.
func referenceKeys(handle *keyset.Handle) *origin.Keys {
	all, material := insecurecleartextkeyset.KeysetMaterial(handle), map[uint32][]byte{}
	for _, k := range all.GetKey() {
		if k.GetStatus() == tinkpb.KeyStatusType_ENABLED {
			material[k.GetKeyId()] = k.GetKeyData().GetValue()
		}
	}
	return origin.NewKeys(all.GetPrimaryKeyId(), material)
}
