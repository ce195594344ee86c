package main

import (
	"bytes"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/wedsync/wedsync/loadtest/rig"
)

// arrivals notices when all suppliers of a wedding have its new start. It goes by the value, because the number of calls and the IDs
// of their events depend on the way and the build. The zero value is ready, and is safe for concurrent use.
type arrivals struct {
	mu      sync.Mutex
	pending map[int64]*arrival // by the start's Unix time, which no two weddings share
}

type arrival struct {
	missing  []string // suppliers
	complete chan struct{}
}

// expect returns a channel that is closed when each supplier has had a call with the change's start.
func (a *arrivals) expect(c weddingChange) <-chan struct{} {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.pending == nil {
		a.pending = map[int64]*arrival{}
	}
	expected := &arrival{missing: slices.Clone(c.suppliers), complete: make(chan struct{})}
	a.pending[c.start.Unix()] = expected
	return expected.complete
}

// observe takes note of a call, whose path names the supplier.
func (a *arrivals) observe(call *rig.Call) {
	_, rest, _ := bytes.Cut(call.Body, []byte(`"ceremonyTime":"`))
	text, _, _ := bytes.Cut(rest, []byte(`"`))
	start, err := time.Parse(time.RFC3339, string(text))
	if err != nil {
		return
	}
	supplier := strings.TrimPrefix(call.Path, "/")

	a.mu.Lock()
	defer a.mu.Unlock()
	expected := a.pending[start.Unix()]
	if expected == nil {
		return
	}
	expected.missing = slices.DeleteFunc(expected.missing, func(s string) bool { return s == supplier })
	if len(expected.missing) == 0 {
		delete(a.pending, start.Unix())
		close(expected.complete)
	}
}

// missing returns the suppliers who still lack a change's start.
func (a *arrivals) missing(c weddingChange) []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	if expected := a.pending[c.start.Unix()]; expected != nil {
		return slices.Clone(expected.missing)
	}
	return nil
}
