package testnode

import (
	"context"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// Now returns the node's time.
func (n *Node) Now() time.Time { return n.clock.Now() }

// Settle returns when the node has done everything that is due now. It does nothing in real time.
func (n *Node) Settle() {
	n.tb.Helper()
	if n.clock.Manual() {
		n.must(n.drive(n.clock.Settle))
	}
}

// AdvanceTo returns when the node has done everything that is due until a time. It needs the manual clock.
func (n *Node) AdvanceTo(end time.Time) {
	n.tb.Helper()
	if !n.clock.Manual() {
		n.tb.Fatal("cannot advance the real time; start the node without RealTime")
	}
	n.must(n.drive(func(ctx context.Context) error { return n.clock.AdvanceTo(ctx, end) }))
}

// Flush lets a minute pass, which ends the waits for further edits and for rate limits. It does nothing in real time.
func (n *Node) Flush() {
	n.tb.Helper()
	if n.clock.Manual() {
		n.AdvanceTo(n.Now().Add(time.Minute))
	}
}

// drive calls a function that settles the clock, with the lock and a time limit.
func (n *Node) drive(settle func(context.Context) error) error {
	n.settling.Lock()
	defer n.settling.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), testkit.Timeout)
	defer cancel()
	return settle(ctx)
}

// Expect lets a minute pass and observes once. It returns the value, and fails the test unless observe reports true.
// In real time, it polls instead.
func Expect[T any](n *Node, description string, observe func() (T, bool)) T {
	n.tb.Helper()
	return ExpectAfter(n, time.Minute, description, observe)
}

// ExpectAfter is like [Expect], but lets the given time pass.
func ExpectAfter[T any](n *Node, wait time.Duration, description string, observe func() (T, bool)) T {
	n.tb.Helper()
	if !n.clock.Manual() {
		return testkit.Eventually(n.tb, description, observe)
	}
	n.AdvanceTo(n.Now().Add(wait))
	value, ok := observe()
	if !ok {
		n.tb.Fatalf("expected %s, but the node has settled with: %+v", description, value)
	}
	return value
}

// ExpectEqual is like [Expect], for an observation that must equal want.
func ExpectEqual[T comparable](n *Node, description string, want T, observe func() T) {
	n.tb.Helper()
	Expect(n, fmt.Sprintf("%s (%+v)", description, want), func() (T, bool) {
		got := observe()
		return got, got == want
	})
}
