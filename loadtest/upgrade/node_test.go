package upgrade_test

import (
	"context"
	"path/filepath"
	"testing"

	"github.com/wedsync/wedsync/loadtest/rig"
	"github.com/wedsync/wedsync/loadtest/rig/rigtest"
)

// place is a node on whose data different programs run in turn. Its methods fail the test.
type place struct {
	*rig.Node
	t *testing.T
}

// newPlace returns a single node that does not run yet. The flags go to "wedsync serve".
func newPlace(t *testing.T, flags ...string) *place {
	t.Helper()
	n := rigtest.New(t, rig.Config{Flags: append([]string{"--log-format", "json"}, flags...)}).Nodes[0]
	n.Dir = filepath.Join(t.TempDir(), "data") // an archive has the whole parent directory
	return &place{n, t}
}

// start starts a program on the existing data, and waits until it serves.
func (p *place) start(ctx context.Context, program string) {
	p.t.Helper()
	p.Binary = program
	rigtest.Start(ctx, p.t, p.Node)
}

// stop shuts the node down gracefully.
func (p *place) stop(ctx context.Context) {
	p.t.Helper()
	rigtest.Stop(ctx, p.t, p.Node)
}
