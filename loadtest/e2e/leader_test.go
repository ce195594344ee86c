package e2e_test

import (
	"context"
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/rig"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// TestClusterLeaderKilled kills the leader of the log. Publish requests on the other nodes must wait and then
// succeed, and subscribers there must receive every event once and in order.
func TestClusterLeaderKilled(t *testing.T) {
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	all := startCluster(ctx, t)
	leader, err := rig.Leader(ctx, rigNodes(all)...)
	if err != nil {
		t.Fatal(err)
	}
	left := slices.DeleteFunc(all, func(s *testNode) bool { return s.Node == leader })

	const channels = 8 // half are published over HTTP, half over WebSocket
	watchers := []*watcher{
		watch(ctx, t, left[0].WebSocketURL(), "one watcher", channels),
		watchBySDK(ctx, t, left[1].WebSocketURL(), "the SDK", channels),
	}
	var publishers [channels]func(number int) error
	for c := range publishers {
		publishers[c] = publisherOn(ctx, t, left[c/2%2], c)
	}
	l := newLoad(t, channels, left...)
	l.Retry = func(error) bool { return false }
	l.Event = func(_ context.Context, c, n int) rig.Event {
		send := func(context.Context, *rig.Node) (uint64, error) { return 0, publishers[c](n) }
		return rig.Event{Channel: channelName(c), ID: eventID(c, n), Send: send}
	}
	l.begin(ctx, 20*time.Millisecond)
	defer l.end()

	if err := watchers[0].wait(ctx, 20*channels); err != nil {
		t.Fatal(err)
	}
	killed := time.Now()
	leader.Kill()
	if err := watchers[0].wait(ctx, watchers[0].count()+40*channels); err != nil {
		t.Error(err)
	}
	l.end()
	if t.Failed() {
		return
	}
	var longest time.Duration
	for _, op := range l.Ledger.History().Ops {
		longest = max(longest, op.End.Sub(op.Start))
	}
	t.Logf("%v after the kill; the longest publish took %v", time.Since(killed).Round(time.Millisecond), longest.Round(time.Millisecond))
	for _, w := range watchers {
		if err := w.wait(ctx, l.total()); err != nil {
			t.Error(err)
		}
		w.verify(t, l.byChannel())
	}
}

// publisherOn returns a function that publishes numbered events: over HTTP on even channels, over WebSocket on odd ones.
func publisherOn(ctx context.Context, t *testing.T, s *testNode, channel int) func(number int) error {
	t.Helper()
	name := channelName(channel)
	if channel%2 == 0 {
		return func(number int) error { return s.API.Publish(ctx, name, paddedEvent(eventID(channel, number), 0)) }
	}
	client, err := wsclient.Config{URL: s.WebSocketURL(), CommandTimeout: testkit.Timeout}.Dial(ctx)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = client.Close() })
	return func(number int) error {
		return client.Publish(ctx, name, wsclient.Event{Type: "a.b", ID: eventID(channel, number), Payload: json.RawMessage(`{}`)})
	}
}
