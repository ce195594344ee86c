package main

import (
	"context"
	"encoding/json"
	"fmt"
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

// way publishes an event on a node. It returns the event's sequence, or 0 if the response does not include it.
type way func(ctx context.Context, node, ch int, mark string) (seq uint64, err error)

// way returns a channel's transport. Two channels use WebSocket, two use vendor webhooks, and the rest use HTTP.
func (l *load) way(ch int) way {
	switch ch {
	case 4, 5:
		return l.overWebSocket
	case 7, 9: // webhooks publish on couples' channels
		return l.asVendor
	}
	return l.overHTTP
}

// publish starts one publisher per channel. Each publishes one event at a time until ctx is done.
func (l *load) publish(ctx context.Context) *sync.WaitGroup {
	var all sync.WaitGroup
	for ch := range l.s.channels() {
		all.Go(func() {
			tick := time.NewTicker(pace)
			defer tick.Stop()
			node := ch % l.s.size()
			for n := 0; ; n++ {
				select {
				case <-tick.C:
				case <-ctx.Done():
					return
				}
				op := l.one(ch, n, &node)
				if op.Outcome != checker.Accepted {
					node = (node + 1) % l.s.size()
				}
				l.mu.Lock()
				l.ops = append(l.ops, op)
				l.mu.Unlock()
			}
		})
	}
	all.Go(func() { l.read(ctx) })
	return &all
}

// one publishes an event. If it cannot connect, nothing was sent, so it fails over to the next node as a real
// client would.
func (l *load) one(ch, n int, node *int) checker.Op {
	ctx, cancel := context.WithTimeout(context.Background(), answerWithin)
	defer cancel()
	op := checker.Op{Channel: l.channel(ch), ID: markOf(l.round, ch, n), Client: ch, Start: time.Now()}
	send := l.way(ch)
	if ch >= channels {
		op.States = l.change(ch, n, op.Start)
		send = l.asPlanner(op.States)
	}
	var err error
	for range l.s.size() {
		if op.Seq, err = send(ctx, *node, ch, op.ID); !history.Unsent(err) {
			break
		}
		*node = (*node + 1) % l.s.size()
	}
	op.End, op.Node, op.Outcome = time.Now(), nodeName(*node), history.Outcome(err)
	if op.Outcome != checker.Accepted {
		l.note("%s: publishing %s failed after %v: %v", op.Node, op.ID, op.End.Sub(op.Start), err)
	}
	return op
}

// payload puts a space before each mark, because Slack's JSON has "\n" there, which is no word boundary.
// It states no facts, because they cost several synced writes for each event, and the planners already cover them.
func (l *load) payload(ch int, mark string) map[string]any {
	id := fmt.Sprintf("%sc%d", l.round, ch)
	return map[string]any{"coupleId": id, "reference": "no. " + mark, "notes": "no. " + mark}
}

func (l *load) overHTTP(ctx context.Context, node, ch int, mark string) (uint64, error) {
	var at struct{ Seq uint64 }
	err := l.client(node).Call(ctx, http.MethodPost, "/api/channels/"+l.channel(ch)+"/publish",
		map[string]any{"id": mark, "type": eventType, "payload": l.payload(ch, mark)}, &at)
	return at.Seq, err
}

// overWebSocket publishes as the node's first subscriber.
func (l *load) overWebSocket(ctx context.Context, node, ch int, mark string) (uint64, error) {
	c := l.clients[node*subscribers]
	if !c.Connected() {
		return 0, history.ErrNoConnection
	}
	payload, err := json.Marshal(l.payload(ch, mark))
	if err != nil {
		return 0, err
	}
	return 0, c.Publish(ctx, l.channel(ch), wsclient.Event{ID: mark, Type: eventType, Payload: payload})
}

func (l *load) asVendor(ctx context.Context, node, ch int, mark string) (uint64, error) {
	return history.SendWebhook(ctx, l.s.sims.AnySystem, l.client(node).URL, "/api/webhooks/"+inbound+"/"+inbound,
		vendors.Webhook{ID: mark, Type: eventType, Data: l.payload(ch, mark)})
}
