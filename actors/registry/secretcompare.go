package registry

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// maxWrongValues limits the wrong values that a caller compares with one secret, per day and node; if exceeded: the secret counts as changed.
const maxWrongValues = 5

// Unchanged returns the sorted names of the values that SetSecrets need not store, if in is stored first. The caller, which by
// identifies, must have the right to set secrets.
//
// After a few wrong values, a secret counts as changed for that caller whatever its value is, so that it cannot be guessed.
// The caller can still set it.
func (v *SecretStore) Unchanged(by string, in *event.Integration, values map[string]event.Secret) (names []string) {
	was := v.snapshot(in.ID)
	secrets, err := v.r.config.Sealer.Open(in.ID, was.sealed)
	if was.entry == nil || err != nil {
		return nil
	}
	toStore := v.r.grants.sparingCopy(in.ID, secrets, values)
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if isTransmitted(in.Vendor, name) && v.r.enteredFor(in) != nil { // it must be entered again
			continue
		}
		current := secrets.Current(name)
		if current.Reveal() == "" && values[name].Reveal() != "" { // there is nothing to guess, or the name is unknown
			continue
		}
		_, replaces := toStore[name]
		same := !replaces || values[name].Equal(current)
		if v.comparisons.confirm(comparison{by, in.ID, name, secretDigest(current)}, values[name], same, v.r.config.Now()) {
			names = append(names, name)
		}
	}
	return names
}

// comparison identifies a caller and a stored value.
type comparison struct{ by, integration, name, digest string }

// comparisons remembers the wrong values that callers have compared with the secrets.
type comparisons struct {
	mu    sync.Mutex
	wrong map[comparison][]string // digests
	since time.Time
}

// confirm returns same, or false if the caller has used up its wrong values. Repeating a wrong value uses up nothing.
func (c *comparisons) confirm(key comparison, value event.Secret, same bool, now time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if now.Sub(c.since) >= 24*time.Hour {
		c.wrong, c.since = map[comparison][]string{}, now
	}
	if len(c.wrong[key]) >= maxWrongValues {
		return false
	}
	if digest := secretDigest(value); !same && !slices.Contains(c.wrong[key], digest) {
		c.wrong[key] = append(c.wrong[key], digest)
	}
	return same
}
