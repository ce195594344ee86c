package eventtypes

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/rs/zerolog"
	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/wedsync/wedsync/cluster/journal"
)

// Bucket is the log's "config" bucket; *journal.Bucket is one.
type Bucket interface {
	Put(ctx context.Context, key string, data []byte) (revision uint64, err error)
	Delete(ctx context.Context, key string) error
	WatchKeys(ctx context.Context, filter string, change func(journal.Change), ready func()) error
}

var _ Bucket = (*journal.Bucket)(nil)

// ErrUnknown means that there is no such type.
var ErrUnknown = errors.New("there is no such event type")

// Catalogue has all event types. It is safe for concurrent use.
type Catalogue struct {
	bucket  Bucket
	log     zerolog.Logger
	builtIn map[string]Type
	cancel  context.CancelFunc
	watch   sync.WaitGroup

	mu  sync.RWMutex
	own map[string]held // by name
}

// held is a type of the team's.
type held struct {
	Type
	schema *jsonschema.Schema // nil: payloads are not checked
}

// BuiltIn returns a catalogue of the built-in types, to which none can be added.
func BuiltIn() *Catalogue {
	return &Catalogue{builtIn: builtIn(), own: map[string]held{}, cancel: func() {}, log: zerolog.Nop()}
}

// Open loads the types of the log and follows them until Close; ctx bounds the loading alone.
func Open(ctx context.Context, bucket Bucket, log zerolog.Logger) (*Catalogue, error) {
	c := BuiltIn()
	life, cancel := context.WithCancel(context.WithoutCancel(ctx))
	c.bucket, c.log, c.cancel = bucket, log, cancel
	if err := journal.Follow(ctx, life, &c.watch, func(ctx context.Context, ready func()) error {
		return bucket.WatchKeys(ctx, prefix+">", c.take, ready)
	}); err != nil {
		c.Close()
		return nil, fmt.Errorf("load event types: %w", err)
	}
	return c, nil
}

// Close stops following the log. It may be called twice.
func (c *Catalogue) Close() {
	c.cancel()
	c.watch.Wait()
}

const prefix = "type."

// keyOf is where a type stands. A name may have dots where the log's keys may not.
func keyOf(name string) string { return prefix + strings.ReplaceAll(name, ".", "/") }

// take brings a change in.
func (c *Catalogue) take(change journal.Change) {
	name := strings.ReplaceAll(strings.TrimPrefix(change.Key, prefix), "/", ".")
	c.mu.Lock()
	defer c.mu.Unlock()
	if change.Deleted {
		delete(c.own, name)
		return
	}
	var t Type
	err := json.Unmarshal(change.Data, &t)
	if err == nil {
		err = c.keep(t)
	}
	if err != nil {
		c.log.Warn().Err(err).Str("type", name).Msg("cannot read the event type; its payloads are not validated")
	}
}

// keep holds a type; mu is held.
func (c *Catalogue) keep(t Type) error {
	schema, err := t.compile()
	if err != nil {
		return err
	}
	if !t.Check {
		schema = nil
	}
	c.own[t.Name] = held{t, schema}
	return nil
}

// All returns all types, by name.
func (c *Catalogue) All() []Type {
	all := maps.Clone(c.builtIn)
	c.mu.RLock()
	for name, t := range c.own {
		all[name] = t.Type
	}
	c.mu.RUnlock()
	return slices.SortedFunc(maps.Values(all), func(a, b Type) int { return strings.Compare(a.Name, b.Name) })
}

// Get returns a type, or ErrUnknown.
func (c *Catalogue) Get(name string) (Type, error) {
	c.mu.RLock()
	t, there := c.own[name]
	c.mu.RUnlock()
	if there {
		return t.Type, nil
	}
	if t, there := c.builtIn[name]; there {
		return t, nil
	}
	return Type{}, fmt.Errorf("%w: %.80q", ErrUnknown, name)
}

// Put stores a type of the team's, in the place of what there is of that name. It fails with an *event.FieldError where
// the type is not valid. Other nodes know it a moment later.
func (c *Catalogue) Put(ctx context.Context, t Type) error {
	t.BuiltIn = false
	if err := t.Validate(); err != nil {
		return err
	}
	if c.bucket == nil {
		return errors.New("this catalog is read-only; it has only the built-in types")
	}
	data, err := json.Marshal(t)
	if err != nil {
		return err
	}
	if _, err := c.bucket.Put(ctx, keyOf(t.Name), data); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.keep(t)
}

// Delete removes what the team has stored of a type, or fails with ErrUnknown. A built-in one is as it was before.
func (c *Catalogue) Delete(ctx context.Context, name string) error {
	c.mu.RLock()
	_, there := c.own[name]
	c.mu.RUnlock()
	if !there {
		return fmt.Errorf("%w: %.80q", ErrUnknown, name)
	}
	if err := c.bucket.Delete(ctx, keyOf(name)); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.own, name)
	return nil
}

// Check returns what is wrong with a payload, where the team wants payloads of that type checked.
func (c *Catalogue) Check(eventType string, payload []byte) error {
	c.mu.RLock()
	t := c.own[eventType]
	c.mu.RUnlock()
	if t.schema == nil {
		return nil
	}
	return meets(t.schema, payload)
}
