package cluster

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/memberlist"
)

// maxKeys is the capacity of a keyring: the primary key, and one key that is being added or removed. A second
// reason for the limit is that memberlist can remove only the last key of its list without modifying a slice
// that readers still use.
const maxKeys = 2

// ErrNoKey means that the keyring has no key with the given id.
var ErrNoKey = errors.New("no such cluster key")

// ErrKeyInUse means that a key cannot be removed because it is the primary key.
var ErrKeyInUse = errors.New("this cluster key is in use")

// ErrKeyringFull means that the keyring already has two keys.
var ErrKeyringFull = errors.New("the keyring is full")

// KeyInfo describes a key in a keyring.
type KeyInfo struct {
	ID      string `json:"id"`
	Primary bool   `json:"primary"` // the primary key encrypts and signs; the other key only decrypts and verifies
}

// Keyring stores the keys with which this node accepts messages and certificates from other nodes. The node
// encrypts and signs with the primary key. A Keyring is safe for concurrent use, and changes apply from the next
// message or handshake.
//
// To rotate a key, call Add, Use and Remove. Complete each step on all nodes before starting the next.
type Keyring struct {
	save   func(text string) error
	gossip *memberlist.Keyring
	trust  atomic.Pointer[trust]

	mu   sync.Mutex
	keys []Key // the primary key comes first
}

// NewKeyring returns a keyring with one or two keys, the first of which is primary. Before each change, the
// keyring calls save with its new contents in the format of ParseKeys, so that they survive a restart. save may
// be nil.
func NewKeyring(save func(text string) error, keys ...Key) (*Keyring, error) {
	if len(keys) == 0 || slices.ContainsFunc(keys, func(k Key) bool { return k.ID() == "" }) {
		return nil, errors.New("a keyring needs a cluster key")
	}
	if len(keys) > maxKeys {
		return nil, fmt.Errorf("%w: got %d keys, the limit is %d", ErrKeyringFull, len(keys), maxKeys)
	}
	if len(keys) == 2 && keys[0].ID() == keys[1].ID() {
		return nil, fmt.Errorf("the keyring was given the key %s twice", keys[0].ID())
	}
	if save == nil {
		save = func(string) error { return nil }
	}
	var others [][]byte
	for _, k := range keys[1:] {
		others = append(others, gossipKey(k))
	}
	gossip, err := memberlist.NewKeyring(others, gossipKey(keys[0]))
	if err != nil {
		return nil, err
	}
	r := &Keyring{save: save, gossip: gossip, keys: slices.Clone(keys)}
	t, err := newTrust(r.keys)
	r.trust.Store(t)
	return r, err
}

// gossipKey returns the AES-256 key that memberlist encrypts with.
func gossipKey(k Key) []byte { return k.derive("gossip", KeyBytes) }

// ParseKeys parses a keyring file: one key per line, with the primary key first. It skips empty lines and lines
// that begin with #.
func ParseKeys(text string) ([]Key, error) {
	var keys []Key
	for n, line := range strings.Split(text, "\n") {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		k, err := ParseKey(line)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", n+1, err)
		}
		keys = append(keys, k)
	}
	return keys, nil
}

// List returns the keys, the primary one first.
func (r *Keyring) List() []KeyInfo {
	var list []KeyInfo
	for i, k := range r.all() {
		list = append(list, KeyInfo{k.ID(), i == 0})
	}
	return list
}

// Add adds a secondary key. Adding an existing key does nothing. Add returns ErrKeyringFull if there is already
// a different secondary key.
func (r *Keyring) Add(k Key) error {
	if k.ID() == "" {
		return errors.New("the key to add is empty")
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.index(k.ID()) >= 0 {
		return nil
	}
	if len(r.keys) == maxKeys {
		return fmt.Errorf("%w: it contains %s and %s; remove the unused key first", ErrKeyringFull, r.keys[0].ID(), r.keys[1].ID())
	}
	return r.change(append(slices.Clone(r.keys), k), func() error { return r.gossip.AddKey(gossipKey(k)) })
}

// Use makes the key with the given id the primary key.
func (r *Keyring) Use(id string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	i := r.index(id)
	if i < 0 {
		return fmt.Errorf("%w: %q; add it first", ErrNoKey, id)
	}
	if i == 0 {
		return nil
	}
	k := r.keys[i]
	return r.change([]Key{k, r.keys[0]}, func() error { return r.gossip.UseKey(gossipKey(k)) })
}

// Remove removes the key with the given id, if it exists. It returns ErrKeyInUse for the primary key.
func (r *Keyring) Remove(id string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	i := r.index(id)
	if i < 0 {
		return nil
	}
	if i == 0 {
		return fmt.Errorf("%w: %s; switch to another key first", ErrKeyInUse, id)
	}
	k := r.keys[i]
	return r.change(r.keys[:1:1], func() error { return r.gossip.RemoveKey(gossipKey(k)) })
}

func (r *Keyring) index(id string) int {
	return slices.IndexFunc(r.keys, func(k Key) bool { return k.ID() == id })
}

// change saves keys and, if that succeeds, makes them the keyring's keys.
func (r *Keyring) change(keys []Key, gossip func() error) error {
	t, err := newTrust(keys)
	if err != nil {
		return err
	}
	var text strings.Builder
	for _, k := range keys {
		text.WriteString(k.Reveal() + "\n")
	}
	if err := r.save(text.String()); err != nil {
		return fmt.Errorf("saving the keyring: %w", err)
	}
	r.keys = keys
	r.trust.Store(t)
	return gossip()
}
