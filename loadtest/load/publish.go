package load

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/history"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/vendors"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// publisher publishes the plan's events.
type publisher struct {
	plan   *plan
	ledger *ledger
	crowd  *crowd
	nodes  []*node
	sims   *vendors.Set

	seats map[string][]int // clients by channel
}

// answerWithin is the publish timeout. It is longer than a node waits for its log.
const answerWithin = 25 * time.Second

// maxInFlight limits concurrent publishes. Time spent waiting for a slot counts toward the measured latency.
const maxInFlight = 4096

// run publishes each event at its scheduled time, and returns when all have finished. Cancelling ctx skips the
// events that have not started.
func (p *publisher) run(ctx context.Context) {
	p.seats = map[string][]int{}
	for i, channels := range p.plan.people.channels {
		for _, c := range channels {
			p.seats[c] = append(p.seats[c], i)
		}
	}
	var all sync.WaitGroup
	defer all.Wait()
	places := make(chan struct{}, maxInFlight)
	for i, a := range p.plan.arrivals {
		if nodeproc.Sleep(ctx, time.Until(p.ledger.begun.Add(a.at))) != nil {
			return
		}
		select {
		case places <- struct{}{}:
		case <-ctx.Done():
			return
		}
		all.Go(func() {
			defer func() { <-places }()
			p.ledger.published(i, p.one(i))
		})
	}
}

// one publishes an event. If it cannot connect, nothing was sent, so it fails over to the next node as a real
// client would.
func (p *publisher) one(i int) checker.Op {
	ctx, cancel := context.WithTimeout(context.Background(), answerWithin)
	defer cancel()
	a := &p.plan.arrivals[i]
	op := checker.Op{Channel: a.channel, ID: a.id, Client: i, States: p.plan.statement(i, p.ledger.begun), Start: time.Now()}
	var err error
	for k := range p.nodes {
		n := p.nodes[(i+k)%len(p.nodes)]
		op.Node = n.name
		if op.Seq, err = p.send(ctx, n, i, &op); !history.Unsent(err) {
			break
		}
	}
	op.End, op.Outcome = time.Now(), history.Outcome(err)
	if op.Outcome != checker.Accepted {
		p.ledger.failed(publishError(err), fmt.Sprintf("%s: publishing %s failed after %v: %v", op.Node, op.ID, op.End.Sub(op.Start).Round(time.Millisecond), err))
	}
	return op
}

func (p *publisher) send(ctx context.Context, n *node, i int, op *checker.Op) (seq uint64, err error) {
	a := &p.plan.arrivals[i]
	e := wsclient.Event{ID: a.id, Type: a.kind, Payload: p.plan.payload(i), OccurredAt: a.occurredAt(p.ledger.begun)}
	switch kinds()[a.kind].way {
	case byWebhook:
		in := p.plan.people.integrations[p.plan.people.couples[a.couple].venue]
		from, ok := p.sims.Lookup(in.vendor).(vendors.Sender)
		if !ok {
			return 0, fmt.Errorf("%s sends no webhooks", in.vendor)
		}
		return history.SendWebhook(ctx, from, n.api.URL, "/api/webhooks/"+in.vendor+"/"+in.id, sampleWebhook(from, a, p.plan.people.couples[a.couple].id))
	case overWebSocket:
		if seats := p.seats[a.channel]; len(seats) > 0 {
			at := seats[i%len(seats)]
			op.Node = p.crowd.node(at)
			return 0, p.crowd.clients[at].Publish(ctx, a.channel, e)
		}
	case overHTTP:
	}
	var at struct{ Seq uint64 }
	err = n.api.Call(ctx, http.MethodPost, "/api/channels/"+a.channel+"/publish", e, &at)
	return at.Seq, err
}

// sampleWebhook returns the vendor's sample webhook for the event type, rewritten for the given couple.
func sampleWebhook(from vendors.Sender, a *arrival, couple string) vendors.Webhook {
	for _, w := range from.Webhooks() {
		if w.Type != a.kind {
			continue
		}
		for field, value := range w.Data {
			if value == "cpl_7Qm2x" { // the couple ID in all samples
				w.Data[field] = couple
			}
		}
		w.ID = a.webhook
		return w
	}
	return vendors.Webhook{ID: a.webhook, Type: a.kind}
}
