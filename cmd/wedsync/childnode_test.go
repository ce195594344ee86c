package main

import (
	"context"
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// childNode is a node that runs in a child process, so that a test can kill it.
type childNode struct {
	t   *testing.T
	cfg node.Config
	*nodeproc.Node
}

func (a *childNode) ready() {
	a.t.Helper()
	ctx, cancel := context.WithTimeout(a.t.Context(), testkit.Timeout)
	defer cancel()
	if err := a.Ready(ctx); err != nil {
		a.t.Fatalf("%s: %v", a.cfg.Node.Name, err)
	}
}
