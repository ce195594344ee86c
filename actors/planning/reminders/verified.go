package reminders

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/internal/shorthash"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/cluster/backoff"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
)

const (
	// verifiedKey is the key of the stored verifiedSet in the bucket "seen". All nodes share it.
	verifiedKey = "verified-weddings"
	// mostVerified keeps the stored set below 1 MB. Further entries are compared each time.
	mostVerified = 120_000
	// buildIDWithin is how many bytes of a program the go command searches for its build ID.
	buildIDWithin = 32 << 10

	saveEvery   = time.Minute
	saveTimeout = time.Second // a shutdown must not wait for an unavailable log
)

// verifiedSet caches which index entries agree with a configuration, so that a node need not compare them again when it starts.
//
// A member is a hash of all that the comparison reads from the index, and holds only for the configuration with the set's
// fingerprint. It therefore stays true whatever is stored later, by any release. A set that is old or lost costs only time.
type verifiedSet struct {
	mu          sync.Mutex
	fingerprint uint64
	members     map[uint64]struct{}
	unsaved     bool
}

// memberOf hashes what [Dispatcher.disagrees] reads from the index. A channel can name another wedding, whose agency decides
// whom the channel reaches.
func (d *Dispatcher) memberOf(e *wedding.Entry) uint64 {
	texts := []string{e.ID, e.Agency, e.Private, e.Ways, e.ContactRoles, strings.Join(e.Owners, "\n")}
	for _, channel := range e.Channels {
		texts = append(texts, channel, d.Registry.Agencies.OfWeddingOn(channel))
	}
	return shorthash.Number(texts...)
}

func (v *verifiedSet) has(fingerprint, member uint64) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	_, ok := v.members[member]
	return ok && v.fingerprint == fingerprint
}

// add adds a member. If the fingerprint is new, it first empties the set.
func (v *verifiedSet) add(fingerprint, member uint64) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.members == nil || v.fingerprint != fingerprint {
		v.fingerprint, v.members = fingerprint, map[uint64]struct{}{}
	}
	if len(v.members) < mostVerified {
		v.members[member] = struct{}{}
		v.unsaved = true
	}
}

// load replaces the set with the stored one, if there is one. That has the fingerprint and then the members, in eight bytes each.
func (v *verifiedSet) load(ctx context.Context, from *buckets.Bucket) error {
	stored, err := from.Get(ctx, verifiedKey)
	if errors.Is(err, journal.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	if len(stored.Data) == 0 || len(stored.Data)%8 != 0 {
		return errors.New("the stored value is damaged")
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.fingerprint, v.members = binary.BigEndian.Uint64(stored.Data), map[uint64]struct{}{}
	for member := range slices.Chunk(stored.Data[8:], 8) {
		v.members[binary.BigEndian.Uint64(member)] = struct{}{}
	}
	return nil
}

// save stores the set if it has new members.
func (v *verifiedSet) save(ctx context.Context, to *buckets.Bucket) error {
	data := v.takeUnsaved()
	if data == nil {
		return nil
	}
	_, err := to.Put(ctx, verifiedKey, data)
	if err != nil {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.unsaved = true
	}
	return err
}

// takeUnsaved returns the stored form of the set and marks it as saved. It returns nil if there are no new members.
func (v *verifiedSet) takeUnsaved() []byte {
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.unsaved {
		return nil
	}
	v.unsaved = false
	data := binary.BigEndian.AppendUint64(nil, v.fingerprint)
	for member := range v.members {
		data = binary.BigEndian.AppendUint64(data, member)
	}
	return data
}

// buildHash identifies the program, because another version may derive other ways from the same configuration.
func buildHash() uint64 {
	path, _ := os.Executable() // programHash cannot read ""
	return programHash(path)
}

// programHash hashes the start of a program's file, which has its build ID. A release's build information would not do,
// because it names neither the version nor the commit. A program that cannot be read equals no other.
func programHash(path string) uint64 {
	if f, err := os.Open(path); err == nil { // #nosec G304 -- this program
		defer func() { _ = f.Close() }() // it is only read
		if start, err := io.ReadAll(io.LimitReader(f, buildIDWithin)); err == nil {
			return shorthash.Number(string(start))
		}
	}
	return shorthash.Number(rand.Text())
}

// configuration identifies all that [Dispatcher.disagrees] reads besides the index.
type configuration struct {
	fingerprint uint64
	changes     uint64 // reveals a change that has been undone
}

func (d *Dispatcher) configuration() configuration {
	registry, edits := d.Registry.Fingerprint()
	suppressions, revision := d.Weddings.Suppressions.Fingerprint()
	return configuration{fingerprint: d.build + registry + suppressions, changes: edits + revision}
}

// keepSaved stores the verified entries periodically, until ctx is done.
func (d *Dispatcher) keepSaved(ctx context.Context) {
	for backoff.Sleep(ctx, saveEvery) {
		d.save(ctx)
	}
}

// Flush stores which weddings agree with the configuration, for the next start. Call it after Run has returned.
func (d *Dispatcher) Flush(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()
	d.save(ctx)
}

func (d *Dispatcher) save(ctx context.Context) {
	if err := d.verified.save(ctx, d.Seen()); err != nil {
		d.Log.Debug().Err(err).Msg("cannot store which weddings agree with the configuration; the next start may compare them again")
	}
}
