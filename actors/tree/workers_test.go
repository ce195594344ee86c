package tree_test

import (
	"context"
	"testing"

	"github.com/wedsync/wedsync/actors/tree"
)

func newWorkers(t *testing.T) *tree.Workers {
	t.Helper()
	r := tree.NewRuntime(tree.Config{})
	t.Cleanup(r.Close)
	return r.NewWorkers()
}

func TestFinishWaitsForWorkers(t *testing.T) {
	t.Parallel()
	c := newWorkers(t)
	release, finished := make(chan struct{}), make(chan struct{})
	done := false
	if !c.Go(func(context.Context) { <-release; done = true }) {
		t.Fatal("a new group takes no work")
	}
	go func() { c.Finish(context.Background()); close(finished) }()
	close(release)
	<-finished
	if !done {
		t.Error("finish returned before the worker had ended")
	}
	if c.Go(func(context.Context) {}) {
		t.Error("a finished group takes work")
	}
}

func TestFinishCancelsSlowWorkers(t *testing.T) {
	t.Parallel()
	c := newWorkers(t)
	calledOff := false
	c.Go(func(ctx context.Context) { <-ctx.Done(); calledOff = true })
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	c.Finish(ctx)
	if !calledOff {
		t.Error("the worker's context did not end")
	}
}
