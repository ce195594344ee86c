package eventtypes

import (
	"bytes"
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

	"github.com/wedsync/wedsync/actors/wording/custom"
	"github.com/wedsync/wedsync/cluster/job"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/stream"
)

// ErrUnknown means that there is no such type.
var ErrUnknown = errors.New("there is no such event type")

// Catalogue contains the built-in and custom event types. It is safe for concurrent use.
type Catalogue struct {
	bucket  *buckets.Bucket
	log     zerolog.Logger
	builtIn map[string]Type
	cancel  context.CancelFunc
	watch   sync.WaitGroup

	mu  sync.RWMutex
	own map[string]customType // by name
}

// customType is a type that a user has stored.
type customType struct {
	Type
	schema  *jsonschema.Schema // nil if the type has none
	message *custom.Template   // likewise
}

// BuiltIn returns a read-only catalog of the built-in types.
func BuiltIn() *Catalogue {
	return &Catalogue{builtIn: builtIn(), own: map[string]customType{}, cancel: func() {}, log: zerolog.Nop()}
}

// Open loads the custom types and watches for changes until Close. ctx limits only the initial load. jobs, which may be nil,
// restarts the watch after a panic.
func Open(ctx context.Context, bucket *buckets.Bucket, jobs *job.Supervisor, log zerolog.Logger) (*Catalogue, error) {
	c := BuiltIn()
	life, cancel := context.WithCancel(context.WithoutCancel(ctx))
	c.bucket, c.log, c.cancel = bucket, log, cancel
	watch := jobs.Watch("event-types-watch", func(ctx context.Context, ready func()) error {
		return bucket.WatchKeys(ctx, prefix+">", c.applyChange, ready)
	})
	if err := buckets.Follow(ctx, life, &c.watch, watch); err != nil {
		c.Close()
		return nil, fmt.Errorf("load event types: %w", err)
	}
	return c, nil
}

// Close stops watching the log. It is safe to call more than once.
func (c *Catalogue) Close() {
	c.cancel()
	c.watch.Wait()
}

const prefix = "type."

// keyOf returns a type's bucket key. It replaces dots, because type names allow them in places where keys do not.
func keyOf(name string) string { return prefix + strings.ReplaceAll(name, ".", "/") }

// applyChange applies a change from the bucket.
func (c *Catalogue) applyChange(change stream.Change) {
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

// keep compiles and caches a type. The caller must hold mu.
func (c *Catalogue) keep(t Type) error {
	schema, err := t.compile()
	if err != nil {
		return err
	}
	message, err := t.Message.Compile()
	if err != nil { // a later release may have stored it
		c.log.Warn().Err(err).Str("type", t.Name).Msg("cannot read the event type's message; its events get the default wording")
	}
	t.Check = nil
	c.own[t.Name] = customType{t, schema, message}
	return nil
}

// All returns all types, sorted by name.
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

// Wording implements [custom.Types].
func (c *Catalogue) Wording(name string) custom.Type {
	c.mu.RLock()
	defer c.mu.RUnlock()
	t := c.own[name]
	return custom.Type{Title: t.Title, StatesFacts: t.StatesFacts, Internal: t.Internal, Message: t.message}
}

// Offered returns the sorted names of the custom types that suppliers and couples can choose in the portal.
func (c *Catalogue) Offered() (names []string) {
	for _, t := range c.All() {
		if c.Wording(t.Name).Offered() {
			names = append(names, t.Name)
		}
	}
	return names
}

// Put stores a custom type, replacing any type with the same name. It fails with an [*event.FieldError] if
// the type is invalid. Other nodes see the change shortly afterward.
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

// Delete removes a custom type, or fails with [ErrUnknown]. If the type overrode a built-in type, that
// applies again.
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

// Check validates a payload against the schema of its custom type, if there is one.
func (c *Catalogue) Check(eventType string, payload []byte) error {
	c.mu.RLock()
	t := c.own[eventType]
	c.mu.RUnlock()
	if t.schema == nil {
		return nil
	}
	v, err := jsonschema.UnmarshalJSON(bytes.NewReader(payload))
	if err == nil {
		err = checkNumbers(v)
	}
	if err != nil {
		return err
	}
	return validate(t.schema, v)
}
