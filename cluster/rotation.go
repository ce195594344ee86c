package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

// KeysKind is the request kind with which nodes change each other's keyrings.
const KeysKind = "cluster.keys"

// askTimeout is how long a node may take to change its keyring.
const askTimeout = 5 * time.Second

// NodeKeys lists the keys in one node's keyring.
type NodeKeys struct {
	Node string    `json:"node"`
	Keys []KeyInfo `json:"keys" nullable:"false"`
}

// UnevenError lists the nodes that failed to apply a keyring change or that prevent it. Nodes that did apply the
// change keep it, and the operation can be retried.
type UnevenError struct {
	What  string           // the problem, such as "these nodes do not have the key 12ab"
	Nodes map[string]error // the cause for each node; may be nil
}

func (e *UnevenError) Error() string {
	all := make([]string, 0, len(e.Nodes))
	for node, why := range e.Nodes {
		if why != nil {
			node += ": " + why.Error()
		}
		all = append(all, node)
	}
	slices.Sort(all)
	return e.What + ": " + strings.Join(all, "; ")
}

// Rotation changes the keyrings of all nodes. Set its fields before first use. It is safe for concurrent use.
type Rotation struct {
	Node    string // name of this node
	Ring    *Keyring
	Members interface{ View() *View }
	// Ask sends a request to Serve on another node. The context has a deadline.
	Ask func(ctx context.Context, node, kind string, body []byte) ([]byte, error)
	// Reseal re-encrypts the shared secrets with the primary key. It is called before a key is removed.
	Reseal func(ctx context.Context) error
}

// keyChange is a request to change a keyring. The zero value only lists the keys.
type keyChange struct {
	Add    string `json:"add,omitempty"` // the key in base64
	Use    string `json:"use,omitempty"` // a key id, as is Remove
	Remove string `json:"remove,omitempty"`
}

// Serve applies a change requested by another node to this node's keyring and returns the resulting key list.
func (r *Rotation) Serve(_ context.Context, _ string, body []byte) ([]byte, error) {
	var c keyChange
	if err := json.Unmarshal(body, &c); err != nil {
		return nil, errors.New("malformed keyring request") // the JSON error could quote a key
	}
	if err := c.apply(r.Ring); err != nil {
		return nil, err
	}
	return json.Marshal(r.Ring.List())
}

func (c keyChange) apply(r *Keyring) error {
	switch {
	case c.Add != "":
		k, err := ParseKey(c.Add)
		if err != nil {
			return err
		}
		return r.Add(k)
	case c.Use != "":
		return r.Use(c.Use)
	case c.Remove != "":
		return r.Remove(c.Remove)
	}
	return nil
}

// List returns the keys of every node. Nodes that do not respond are reported in an *UnevenError.
func (r *Rotation) List(ctx context.Context) ([]NodeKeys, error) {
	return r.all(ctx, keyChange{}, "these nodes did not report their keys")
}

// Add adds a secondary key to every node's keyring. The nodes then accept the key but do not encrypt with it.
func (r *Rotation) Add(ctx context.Context, k Key) ([]NodeKeys, error) {
	return r.all(ctx, keyChange{Add: k.Reveal()}, "these nodes have not added the key "+k.ID())
}

// Use makes the key with the given id primary on every node. Every node must already have the key.
func (r *Rotation) Use(ctx context.Context, id string) ([]NodeKeys, error) {
	err := r.check(ctx, id, "these nodes do not have the key "+id, func(_ []KeyInfo, at int) bool { return at >= 0 })
	if err != nil {
		return nil, err
	}
	return r.all(ctx, keyChange{Use: id}, "these nodes do not use the key "+id)
}

// Remove removes the key with the given id from every node. It must not be the primary key of any node.
func (r *Rotation) Remove(ctx context.Context, id string) ([]NodeKeys, error) {
	err := r.check(ctx, id, "these nodes use the key "+id, func(keys []KeyInfo, at int) bool { return at < 0 || !keys[at].Primary })
	if err != nil {
		return nil, err
	}
	if err := r.Reseal(ctx); err != nil {
		return nil, err
	}
	return r.all(ctx, keyChange{Remove: id}, "these nodes have not removed the key "+id)
}

// check returns an error unless every node responds, at least one has the key, and ready is true for all of
// them. at is the key's index in a node's keyring, or -1.
func (r *Rotation) check(ctx context.Context, id, problem string, ready func(keys []KeyInfo, at int) bool) error {
	nodes, err := r.List(ctx)
	if err != nil {
		return err
	}
	known, unready := false, map[string]error{}
	for _, n := range nodes {
		at := slices.IndexFunc(n.Keys, func(k KeyInfo) bool { return k.ID == id })
		known = known || at >= 0
		if !ready(n.Keys, at) {
			unready[n.Node] = nil
		}
	}
	switch {
	case !known:
		return fmt.Errorf("%w: no node has %q", ErrNoKey, id)
	case len(unready) > 0:
		return &UnevenError{problem, unready}
	}
	return nil
}

// all applies a change on every node, including this one, and returns the resulting key lists.
func (r *Rotation) all(ctx context.Context, c keyChange, problem string) ([]NodeKeys, error) {
	body, _ := json.Marshal(c) // strings always encode
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	members := r.Members.View().Members()
	nodes, errs := make([]NodeKeys, len(members)), make([]error, len(members))
	var wg sync.WaitGroup
	for i, m := range members {
		wg.Go(func() {
			nodes[i].Node, nodes[i].Keys = m.Name, []KeyInfo{}
			var text []byte
			if m.Name == r.Node {
				text, errs[i] = r.Serve(ctx, r.Node, body)
			} else {
				text, errs[i] = r.Ask(ctx, m.Name, KeysKind, body)
			}
			if errs[i] == nil {
				errs[i] = json.Unmarshal(text, &nodes[i].Keys)
			}
		})
	}
	wg.Wait()
	failed := map[string]error{}
	for i, err := range errs {
		if err != nil {
			failed[nodes[i].Node] = err
		}
	}
	if len(failed) > 0 {
		return nodes, &UnevenError{problem, failed}
	}
	return nodes, nil
}
