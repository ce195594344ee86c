package registry

import (
	"bytes"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/cluster/stream"
)

// Remapped returns a channel that is closed when a mapping, the settings or a contact's role next change.
func (r *Registry) Remapped() <-chan struct{} {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.remapped
}

// Changed returns a channel that is closed when any part of the configuration next changes.
func (r *Registry) Changed() <-chan struct{} {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.changed
}

// applyChange applies one change to the index, wakes the goroutines that are waiting for it and notifies subscribers.
func (r *Registry) applyChange(bucket string, c stream.Change) {
	apply, id, err := r.decodeChange(bucket, c)
	r.changing.Lock()
	defer r.changing.Unlock()
	for _, id := range r.updateIndex(bucket, c, apply, id, err) {
		r.notify(id)
	}
}

// updateIndex applies the results of decodeChange, and returns the integrations that have changed.
func (r *Registry) updateIndex(bucket string, c stream.Change, apply func() bool, id string, err error) (affected []string) {
	key, charge := recordKey{bucket, c.Key}, chargeOf(bucket, c)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.index.book(r.index.integrations[id].charge(), -1)
	r.noteProblem(key, c.Revision, err)
	role, existed := r.index.roleAt(c.Key), r.revision(key) != 0
	changed := err == nil && apply()
	if changed && existed && bucket == configBucket {
		r.Basis.noteReplaced(c.Key)
	}
	r.index.book(r.index.integrations[id].charge(), 1)
	r.index.setCharge(key, charge)
	r.index.noteDeletion(bucket, c)
	if changed && id != "" && !strings.HasSuffix(id, grantSuffix) {
		affected = append([]string{id}, r.index.invalidateAccountUsers(id)...)
	}
	r.applied[bucket] = max(r.applied[bucket], c.Revision)
	close(r.changed)
	r.changed = make(chan struct{})
	if strings.HasPrefix(c.Key, mappingPrefix) || strings.HasPrefix(c.Key, settingsKey) || r.index.roleAt(c.Key) != role {
		close(r.remapped)
		r.remapped = make(chan struct{})
	}
	return affected
}

// Subscribe calls fn with an integration's ID whenever the integration or its secrets are changed or deleted. The
// change is visible to Lookup by then. Calls are made one at a time, in the order of the changes. fn must not
// block or write to the registry. No new call starts after stop returns, but one may still be running.
func (r *Registry) Subscribe(fn func(id string)) (stop func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.subscribers = append(slices.Clip(r.subscribers), &fn)
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.subscribers = slices.DeleteFunc(slices.Clone(r.subscribers), func(x *func(string)) bool { return x == &fn })
	}
}

// notify calls the subscribers. The caller must not hold r.mu.
func (r *Registry) notify(id string) {
	r.mu.RLock()
	list := r.subscribers
	r.mu.RUnlock()
	for _, fn := range list {
		(*fn)(id)
	}
}

// Names of the key-value buckets, as they appear in errors and in Problem.
const (
	configBucket  = "config"
	secretsBucket = "secrets"
)

// recordKey names a stored record.
type recordKey struct{ bucket, key string }

// Problem is a stored record that the registry ignores, because it is corrupt or was written by a newer release.
// If an earlier value of the key was loaded, it stays in effect until the node restarts.
type Problem struct {
	Bucket   string `json:"bucket"` // "config" or "secrets"
	Key      string `json:"key"`
	Revision uint64 `json:"revision"`
	Reason   string `json:"reason"`
}

// decodeChange decodes a change without holding r.mu. It returns a function that applies the change to the index and
// reports whether anything changed; that function must be called with r.mu held. integration is the affected
// integration's ID, or "" for another record. err is set if the record cannot be read.
func (r *Registry) decodeChange(bucket string, c stream.Change) (apply func() bool, integration string, err error) {
	if id, ok := strings.CutPrefix(c.Key, mappingPrefix); ok && bucket == configBucket {
		if c.Deleted {
			return func() bool { return r.index.dropMapping(id) }, "", nil
		}
		route, err := decodeRoute(id, c.Data, c.Revision)
		return func() bool { return r.index.putMapping(route) }, "", err
	}
	if id, ok := strings.CutPrefix(c.Key, contactPrefix); ok && bucket == configBucket {
		contact, err := decodeContact(id, c)
		return func() bool { return r.index.setContact(id, contact) }, "", err
	}
	if name, agency, _ := strings.Cut(c.Key, "."); name == settingsKey && bucket == configBucket {
		s := &Stored{}
		if !c.Deleted {
			s.revision, err = c.Revision, decodeRecord(c.Data, s, &s.V)
		}
		return func() bool { return r.Settings.set(agency, *s) }, "", err
	}
	id, ok := strings.CutPrefix(c.Key, integrationPrefix)
	switch {
	case !ok: // the key belongs to another package
		return func() bool { return false }, "", nil
	case c.Deleted && bucket == configBucket:
		return func() bool { return r.index.dropIntegration(id) }, id, nil
	case c.Deleted:
		return func() bool { return r.index.putSecrets(id, nil, 0) }, id, nil
	case bucket == configBucket:
		in, err := decodeIntegration(id, c.Data, c.Revision)
		return func() bool { return r.index.putIntegration(in, bytes.Clone(c.Data)) }, id, err
	}
	return func() bool { return r.index.putSecrets(id, bytes.Clone(c.Data), c.Revision) }, id, checkSealed(c.Data)
}

// noteProblem records why a record is ignored, or that it is not if err is nil. The caller must hold r.mu.
func (r *Registry) noteProblem(key recordKey, revision uint64, err error) {
	if err == nil {
		delete(r.problems, key)
	} else if p := (Problem{Bucket: key.bucket, Key: key.key, Revision: revision, Reason: err.Error()}); r.problems[key] != p {
		r.problems[key] = p
		r.log.Error().Str("bucket", p.Bucket).Str("key", p.Key).Uint64("revision", revision).
			Str("reason", p.Reason).Msg("ignoring a stored configuration record that cannot be read")
	}
}
