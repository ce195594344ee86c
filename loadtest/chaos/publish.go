package main

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"net/http"
	"sync"
	"time"

	"github.com/wedsync/wedsync/loadtest/history"
	"github.com/wedsync/wedsync/loadtest/rig"
	"github.com/wedsync/wedsync/loadtest/vendors"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// eventType is an event type that every vendor supports.
const eventType = "timeline.updated"

// answerWithin is the publish timeout. It is longer than a node waits for its log.
const answerWithin = 25 * time.Second

// ticks yields 0, 1, 2 and so on at an interval, until ctx is done.
func ticks(ctx context.Context, interval time.Duration) iter.Seq[int] {
	return func(yield func(int) bool) {
		for n, tick := 0, time.Tick(interval); ; n++ {
			select {
			case <-tick:
			case <-ctx.Done():
			}
			if ctx.Err() != nil || !yield(n) {
				return
			}
		}
	}
}

// publishDuring runs a reader, and one publisher per channel, while do runs. Each publishes one event at a time.
func (l *load) publishDuring(do func()) {
	traffic := rig.Traffic{Nodes: l.s.nodes, Ledger: &l.ledger, Publishers: allChannels, Pace: l.s.pace, Event: l.event}
	traffic.Start(l.s.Ctx)
	defer traffic.Stop()

	var reading sync.WaitGroup
	defer reading.Wait()
	ctx, stop := context.WithCancel(l.s.Ctx)
	defer stop()
	reading.Go(func() { l.read(ctx) })
	do()
}

// event returns a channel's nth event.
func (l *load) event(_ context.Context, ch, n int) rig.Event {
	e := rig.Event{Channel: l.channel(ch), ID: markOf(l.round, ch, n)}
	if ch >= channels {
		e.States = l.change(ch, n, time.Now())
	}
	e.Send = func(ctx context.Context, to *rig.Node) (uint64, error) {
		ctx, cancel := context.WithTimeout(ctx, answerWithin)
		defer cancel()
		return l.send(ctx, to, ch, e)
	}
	return e
}

// send publishes an event on a node. Two channels use WebSocket, two use vendor webhooks, and the rest use HTTP.
func (l *load) send(ctx context.Context, to *rig.Node, ch int, e rig.Event) (seq uint64, err error) {
	// A space precedes each mark, because Slack's JSON has "\n" there, which is no word boundary. Only planners state
	// facts, because facts cost several synced writes for each event.
	payload := map[string]any{"coupleId": fmt.Sprintf("%sc%d", l.round, ch), "reference": "no. " + e.ID, "notes": "no. " + e.ID}
	body := wsclient.Event{ID: e.ID, Type: eventType}
	if s := e.States; s != nil {
		payload = map[string]any{"coupleId": s.Wedding, "ceremonyTime": s.Facts["ceremonyTime"], "notes": e.ID}
		body.OccurredAt = s.OccurredAt
	}
	body.Payload, _ = json.Marshal(payload) // a map of strings always encodes

	switch ch {
	case 4, 5: // as the node's first subscriber
		if c := l.clients[to][0]; c.Connected() {
			return 0, c.Publish(ctx, e.Channel, body)
		}
		return 0, history.ErrNoConnection
	case 7, 9: // webhooks publish on couples' channels
		hook := vendors.Webhook{ID: e.ID, Type: eventType, Data: payload}
		return history.SendWebhook(ctx, l.s.sims.AnySystem, to.URL(), "/api/webhooks/"+inbound+"/"+inbound, hook)
	}
	var stored rig.Stored
	err = to.API.Call(ctx, http.MethodPost, "/api/channels/"+e.Channel+"/publish", body, &stored)
	return stored.Seq, err
}
