package index

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/wedsync/wedsync/actors/deps"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/internal/waits"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Index is this node's copy of the index of weddings. Its methods may be called concurrently.
type Index struct {
	// Changed, if it is set before Follow starts, is called with the key of each entry that has changed. It must not block.
	Changed func(id string)

	common *deps.Common
	ready  chan struct{}

	mu       sync.RWMutex
	entries  []indexed
	at       map[string]int      // position in entries, by key
	aliases  map[string]string   // key, by each ID that differs from it
	private  map[string]int      // number of private copies, by owner
	byOwner  map[string][]string // keys, by each participant's owner
	byAgency map[string][]string // keys, by agency
	used     map[string]int64    // bytes, by agency; see payerOf
	texts    sharedTexts         // the entries' owners and channels

	dated      map[string]map[*wedding.Entry]struct{} // by each of the entry's dates; see datesOf
	misleading map[string][]*wedding.Entry            // by each person in Entry.SentAway
	byKindID   map[string][]string                    // keys, by each of kindIDs
	byRecord   map[string][]string                    // the shared weddings' keys, by their record keys in lower case

	watchers map[*func(before, after *wedding.Entry)]struct{}
}

// New returns an empty Index.
func New(common *deps.Common) *Index {
	return &Index{
		common: common, ready: make(chan struct{}), at: map[string]int{}, aliases: map[string]string{}, private: map[string]int{},
		byOwner: map[string][]string{}, byAgency: map[string][]string{}, used: map[string]int64{}, dated: map[string]map[*wedding.Entry]struct{}{},
		texts: sharedTexts{},
	}
}

// Follow loads the index and keeps it up to date, until ctx is done or the log is closed.
func (x *Index) Follow(ctx context.Context) error {
	unlisted := x.keys() // a restarted watch does not report the entries that were removed before it began
	change := func(id string, data []byte) {
		delete(unlisted, id)
		x.change(id, data)
	}
	return x.common.Journal.Weddings().FollowIndex(ctx, change, func() {
		for id := range unlisted {
			change(id, nil)
		}
		waits.Close(x.ready)
	})
}

// keys returns a new map with the keys of all entries.
func (x *Index) keys() map[string]int {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return maps.Clone(x.at)
}

// AwaitLoaded returns when the index has been loaded.
func (x *Index) AwaitLoaded(ctx context.Context) error { return waits.Await(ctx, x.ready) }

// Await returns when the index has every entry that was stored before the call.
func (x *Index) Await(ctx context.Context) error {
	if err := x.AwaitLoaded(ctx); err != nil {
		return err
	}
	return x.common.Journal.Weddings().AwaitIndex(ctx)
}

func (x *Index) change(id string, data []byte) {
	var stored *storedEntry
	if data != nil && event.Decode(data, &stored) != nil {
		x.common.Log.Warn().Str("wedding", id).Msg("cannot decode the wedding's index entry; lists leave it out until it changes")
		stored = nil
	}
	if x.Changed != nil {
		defer x.Changed(id)
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	before := x.entryAt(id)
	x.remove(id)
	if stored != nil {
		x.add(id, stored)
	}
	after := x.entryAt(id)
	x.moveOwners(id, ownersOf(before), ownersOf(after))
	if before == nil && after == nil {
		return
	}
	for changed := range x.watchers {
		(*changed)(before, after)
	}
}

// Watch calls changed for each change of an entry, until stop is called. before is nil for a new entry, and after for a
// removed one. changed must neither block nor use the index.
func (x *Index) Watch(changed func(before, after *wedding.Entry)) (stop func()) {
	x.mu.Lock()
	defer x.mu.Unlock()
	collect.Put(&x.watchers, &changed, struct{}{})
	return func() {
		x.mu.Lock()
		defer x.mu.Unlock()
		delete(x.watchers, &changed)
	}
}

func (x *Index) add(id string, stored *storedEntry) {
	e := &stored.Entry
	e.ID = cmp.Or(e.Renamed, id)
	e.Key = id
	e.Owners, e.Channels = x.texts.share(e.Owners), x.texts.share(e.Channels)
	x.at[id] = len(x.entries)
	added := newIndexed(e)
	added.bytes = stored.Bytes
	x.entries = append(x.entries, added)
	x.charge(added, 1)
	for person := range e.SentAway {
		collect.Put(&x.misleading, person, append(x.misleading[person], e))
	}
	for _, kindID := range kindIDs(e) {
		collect.Put(&x.byKindID, kindID, append(x.byKindID[kindID], id))
	}
	for _, alias := range otherIDs(e) {
		x.aliases[alias] = id
	}
	if e.Private != "" {
		x.private[e.Private]++
	} else {
		record := strings.ToLower(e.RecordKey())
		collect.Put(&x.byRecord, record, append(x.byRecord[record], id))
	}
	if e.Agency != "" {
		x.byAgency[e.Agency] = append(x.byAgency[e.Agency], id)
	}
	for _, date := range datesOf(e) {
		if x.dated[date] == nil {
			x.dated[date] = map[*wedding.Entry]struct{}{}
		}
		x.dated[date][e] = struct{}{}
	}
}

func (x *Index) remove(id string) {
	at, ok := x.at[id]
	if !ok {
		return
	}
	old, last := x.entries[at], len(x.entries)-1
	x.texts.release(old.Owners)
	x.texts.release(old.Channels)
	x.charge(old, -1)
	for person := range old.SentAway {
		unlist(x.misleading, person, old.Entry)
	}
	for _, kindID := range kindIDs(old.Entry) {
		unlist(x.byKindID, kindID, id)
	}
	for _, alias := range otherIDs(old.Entry) {
		if x.aliases[alias] == id {
			delete(x.aliases, alias)
		}
	}
	unlist(x.byRecord, strings.ToLower(old.RecordKey()), id)
	x.private[old.Private]--
	if x.private[old.Private] <= 0 {
		delete(x.private, old.Private)
	}
	if old.Agency != "" {
		x.byAgency[old.Agency] = slices.DeleteFunc(x.byAgency[old.Agency], func(key string) bool { return key == id })
	}
	for _, date := range datesOf(old.Entry) {
		delete(x.dated[date], old.Entry)
		if len(x.dated[date]) == 0 {
			delete(x.dated, date)
		}
	}
	x.entries[at], x.at[x.entries[last].Key] = x.entries[last], at
	x.entries = slices.Delete(x.entries, last, last+1)
	delete(x.at, id)
}

// unlist removes an item from the list with a name, and drops that list once it is empty.
func unlist[T comparable](lists map[string][]T, name string, item T) {
	if left := slices.DeleteFunc(lists[name], func(other T) bool { return other == item }); len(left) > 0 {
		lists[name] = left
	} else {
		delete(lists, name)
	}
}

// otherIDs returns an entry's IDs that may differ from its key.
func otherIDs(e *wedding.Entry) []string {
	if e.Renamed == "" {
		return e.Aliases
	}
	return append([]string{e.Renamed}, e.Aliases...)
}

// At returns the entry of the wedding with a key, or nil.
func (x *Index) At(key string) *wedding.Entry {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.entryAt(key)
}

func (x *Index) entryAt(key string) *wedding.Entry {
	if at, ok := x.at[key]; ok {
		return x.entries[at].Entry
	}
	return nil
}

// Lookup returns the entry of the wedding that a caller means by an ID, or nil.
func (x *Index) Lookup(id string) *wedding.Entry {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.lookup(id)
}

// Has reports whether a stored wedding has the name.
func (x *Index) Has(name event.WeddingName) bool { return x.Lookup(name.String()) != nil }

func (x *Index) lookup(id string) *wedding.Entry {
	n := event.ParseWeddingName(id)
	for _, other := range []string{id, n.ID} {
		if at, ok := x.at[cmp.Or(x.aliases[other], other)]; ok && (x.entries[at].ID == id || x.entries[at].Named(id)) {
			return x.entries[at].Entry
		}
	}
	if n.Kind == event.BareID && id == facts.PublicID(id) {
		return x.lookup(event.WeddingName{Kind: event.CoupleID, ID: id}.String())
	}
	return nil
}

// RecordKeyTaken reports whether a wedding other than the one with a key has a record key, in any capitalization.
func (x *Index) RecordKeyTaken(record, key string) bool {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return slices.ContainsFunc(x.byRecord[strings.ToLower(record)], func(other string) bool { return other != key })
}

// Private returns the number of an owner's private copies.
func (x *Index) Private(owner facts.Owner) int {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.private[owner.String()]
}

// Linked reports whether the participant and the alias that a statement implies are known.
func (x *Index) Linked(s *facts.Statement) bool {
	names := s.Named()
	e := x.Lookup(names[0].String())
	if e == nil {
		return false
	}
	knowsNames := len(names) == 1 || e.Knows(names[0]) && e.Knows(names[1])
	return knowsNames && (s.ChannelOwner == nil || slices.Contains(e.Channels, s.Channel))
}
