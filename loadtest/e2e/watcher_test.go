package e2e_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/centrifugal/centrifuge-go"

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/rig"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// watcher is a WebSocket client that subscribes to every channel of a load and reconnects automatically.
type watcher struct {
	name   string
	ledger rig.Ledger
}

// watch connects a watcher and returns when it is subscribed to all channels.
func watch(ctx context.Context, t *testing.T, url, name string, channels int) *watcher {
	t.Helper()
	w := &watcher{name: name}
	cfg := wsclient.Config{URL: url, MinDelay: 20 * time.Millisecond, MaxDelay: 200 * time.Millisecond}
	client, err := w.ledger.Watch(ctx, name, cfg, channelNames(channels))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = client.Close() })
	return w
}

// watchBySDK is like watch, but uses the Centrifuge Go SDK.
func watchBySDK(ctx context.Context, t *testing.T, url, name string, channels int) *watcher {
	t.Helper()
	w := &watcher{name: name}
	client := centrifuge.NewProtobufClient(url, centrifuge.Config{
		MinReconnectDelay: 20 * time.Millisecond, MaxReconnectDelay: 200 * time.Millisecond,
		ReadTimeout: testkit.Timeout, HandshakeTimeout: testkit.Timeout, WriteTimeout: testkit.Timeout,
	})
	t.Cleanup(client.Close)
	there := make(chan struct{}, 100)
	for _, channel := range channelNames(channels) {
		record := w.ledger.Subscription(name, channel)
		sub, err := client.NewSubscription(channel, centrifuge.SubscriptionConfig{})
		if err != nil {
			t.Fatal(err)
		}
		sub.OnPublication(func(e centrifuge.PublicationEvent) {
			record.Publication(wsclient.Publication{Channel: channel, Data: e.Data})
		})
		sub.OnSubscribed(func(e centrifuge.SubscribedEvent) {
			record.Subscribed(wsclient.Subscribed{Recoverable: e.Recoverable, WasRecovering: e.WasRecovering, Recovered: e.Recovered})
			there <- struct{}{}
		})
		sub.OnUnsubscribed(func(e centrifuge.UnsubscribedEvent) { record.Lost(fmt.Errorf("%d %s", e.Code, e.Reason)) })
		if err := sub.Subscribe(); err != nil {
			t.Fatal(err)
		}
	}
	if err := client.Connect(); err != nil {
		t.Fatal(err)
	}
	for range channels {
		select {
		case <-there:
		case <-ctx.Done():
			t.Fatalf("%s cannot subscribe: %v", name, ctx.Err())
		}
	}
	return w
}

// count returns the number of publications so far.
func (w *watcher) count() int { return len(w.ledger.History().Sightings) }

// wait waits until the watcher has received count publications.
func (w *watcher) wait(ctx context.Context, count int) error {
	if err := w.ledger.Await(ctx, func(h *checker.History) bool { return len(h.Sightings) >= count }); err != nil {
		return fmt.Errorf("%s must see %d events: %w", w.name, count, err)
	}
	return nil
}

// verify checks that the watcher received each event once and in order.
func (w *watcher) verify(t *testing.T, accepted []int) {
	t.Helper()
	problems := w.ledger.Notes()
	seen := map[int][]int{} // event numbers by channel
	for _, s := range w.ledger.History().Sightings {
		channel, number, ok := parseEventID(s.EventID)
		if !ok || s.Channel != channelName(channel) {
			problems = append(problems, fmt.Sprintf("%s had the event %q", s.Channel, s.EventID))
			continue
		}
		seen[channel] = append(seen[channel], number)
	}
	reportSome(t, w.name, problems)
	for channel, want := range accepted {
		checkSequence(t, w.name+", "+channelName(channel), seen[channel], want)
	}
}
