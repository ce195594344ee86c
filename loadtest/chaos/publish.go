package main

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"net/http"
	"sync"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/history"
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
	var all sync.WaitGroup
	defer all.Wait()
	ctx, stop := context.WithCancel(l.s.Ctx)
	defer stop()
	for ch := range allChannels {
		all.Go(func() {
			node := ch % l.s.size()
			for n := range ticks(ctx, l.s.pace) {
				op := l.one(ch, n, &node)
				l.mu.Lock()
				l.ops = append(l.ops, op)
				l.mu.Unlock()
			}
		})
	}
	all.Go(func() { l.read(ctx) })
	do()
}

// one publishes an event. If it cannot connect, nothing was sent, so it fails over to the next node as a real
// client would.
func (l *load) one(ch, n int, node *int) checker.Op {
	ctx, cancel := context.WithTimeout(context.Background(), answerWithin)
	defer cancel()
	op := checker.Op{Channel: l.channel(ch), ID: markOf(l.round, ch, n), Client: ch, Start: time.Now()}
	if ch >= channels {
		op.States = l.change(ch, n, op.Start)
	}
	var err error
	for range l.s.size() {
		if op.Seq, err = l.send(ctx, *node, ch, &op); !history.Unsent(err) {
			break
		}
		*node = (*node + 1) % l.s.size()
	}
	op.End, op.Node, op.Outcome = time.Now(), nodeName(*node), history.Outcome(err)
	op.Retryable = history.Retryable(err)
	if op.Outcome != checker.Accepted {
		l.note("%s: publishing %s failed after %v: %v", op.Node, op.ID, op.End.Sub(op.Start), err)
		*node = (*node + 1) % l.s.size()
	}
	return op
}

// send publishes an event on a node. It returns the event's sequence, or 0 if the response does not include it. Two
// channels use WebSocket, two use vendor webhooks, and the rest use HTTP.
func (l *load) send(ctx context.Context, node, ch int, op *checker.Op) (seq uint64, err error) {
	// A space precedes each mark, because Slack's JSON has "\n" there, which is no word boundary. Only planners state
	// facts, because facts cost several synced writes for each event.
	payload := map[string]any{"coupleId": fmt.Sprintf("%sc%d", l.round, ch), "reference": "no. " + op.ID, "notes": "no. " + op.ID}
	e := wsclient.Event{ID: op.ID, Type: eventType}
	if s := op.States; s != nil {
		payload, e.OccurredAt = map[string]any{"coupleId": s.Wedding, "ceremonyTime": s.Facts["ceremonyTime"], "notes": op.ID}, s.OccurredAt
	}
	e.Payload, _ = json.Marshal(payload) // a map of strings always encodes
	switch ch {
	case 4, 5: // as the node's first subscriber
		if c := l.clients[node*subscribers]; c.Connected() {
			return 0, c.Publish(ctx, op.Channel, e)
		}
		return 0, history.ErrNoConnection
	case 7, 9: // webhooks publish on couples' channels
		hook := vendors.Webhook{ID: op.ID, Type: eventType, Data: payload}
		return history.SendWebhook(ctx, l.s.sims.AnySystem, l.s.clients[node].URL, "/api/webhooks/"+inbound+"/"+inbound, hook)
	}
	var at struct{ Seq uint64 }
	err = l.s.clients[node].Call(ctx, http.MethodPost, "/api/channels/"+op.Channel+"/publish", e, &at)
	return at.Seq, err
}
