package integration

import (
	"sync"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/planning/records"
)

// writersKept is the number of integrations whose last writes a node remembers at least.
const writersKept = 4096

// writers has the last writes of a node's integrations, which must outlast an actor that stops when it is idle.
type writers struct {
	mu     sync.Mutex
	recent collect.Recent[writer, *records.LastWrites]
}

// writer identifies a period in which only this node has written to a system. Other settings or secrets may lead to another system.
type writer struct {
	integration              string
	epoch, revision, secrets uint64
}

// findLastWrites returns what the current connection has written, or nil if its system keeps no records.
func (in *integration) findLastWrites() *records.LastWrites {
	if contract.FormatOf(in.conn) == nil {
		return nil
	}
	all, key := &in.node.writers, writer{in.id, in.Own.Epoch, in.entry.Revision, in.entry.SecretsRevision}
	all.mu.Lock()
	defer all.mu.Unlock()
	last := all.recent.Get(key)
	if last == nil {
		last = new(records.LastWrites)
	}
	all.recent.RotateAt(writersKept)
	all.recent.Put(key, last)
	return last
}
