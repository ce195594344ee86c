package registry

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/actors/internal/shorthash"
)

// Fingerprint returns a hash of the integrations, secrets, mappings, contacts and settings that are in effect, and of the
// master key's IDs. It depends only on their contents, so it survives a restart. changes counts how often it has changed
// since Open. Both take constant time.
func (r *Registry) Fingerprint() (hash, changes uint64) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.fingerprint.sum, r.fingerprint.changes
}

// fingerprint is a sum of digests, one for each record, so that the order of the changes does not matter.
type fingerprint struct{ sum, changes uint64 }

// newFingerprint returns the fingerprint of a registry without records.
func newFingerprint(c *Config) fingerprint {
	fixed, _ := json.Marshal(c.Fixed) // text cannot fail
	return fingerprint{sum: shorthash.Number(string(fixed), fmt.Sprint(c.Sealer.keys))}
}

// replace exchanges the digest of one record.
func (f *fingerprint) replace(before, after uint64) {
	if before != after {
		f.sum += after - before
		f.changes++
	}
}

// digestOf returns the digest of a stored record, or 0 if data is nil.
func digestOf(key string, data []byte) uint64 {
	if data == nil {
		return 0
	}
	return shorthash.Number(key, string(data))
}

// digest returns the digest of the record that is in effect under a key, or 0. The caller must hold r.mu.
func (r *Registry) digest(key recordKey) uint64 {
	if id, ok := strings.CutPrefix(key.key, integrationPrefix); ok {
		switch s := r.index.integrations[id]; {
		case s == nil, strings.HasSuffix(id, grantSuffix): // a renewed token is not a change of the configuration
			return 0
		case key.bucket == secretsBucket:
			return digestOf(key.key, s.sealed)
		default:
			return digestOf(key.key, s.data)
		}
	}
	if id, ok := strings.CutPrefix(key.key, mappingPrefix); ok {
		return cmp.Or(r.index.mappings[id], &route{}).digest
	}
	if id, ok := strings.CutPrefix(key.key, contactPrefix); ok {
		return cmp.Or(r.index.contacts[id], &Contact{}).digest
	}
	if name, agency, _ := strings.Cut(key.key, "."); name == settingsKey {
		return cmp.Or(r.Settings.Stored(agency), &Stored{}).digest
	}
	return 0
}
