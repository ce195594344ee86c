package ws_test

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/centrifugal/protocol"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/ws"
)

// Clients that recover at the same time share history reads, and each gets exactly what it missed. That includes
// a client that must catch up in pages.
func TestRecoveriesShareOneRead(t *testing.T) {
	t.Parallel()
	log := &badLog{Journal: openJournal(t)}
	n := startNode(t, log.Journal, func(c *ws.Config) { c.Log, c.MaxRecover = log, 20 })
	const clients, events = 30, 25
	seqs := publishN(n, channel, 1, events)
	first := dialConnected(t, n, all(t))
	held, release := make(chan struct{}), make(chan struct{})
	var readings atomic.Int32
	begun := sync.OnceFunc(func() { close(held) })
	log.set(func(l *badLog) {
		l.history = func(context.Context, uint64) ([]journal.Entry, bool, error) {
			readings.Add(1)
			begun()
			<-release
			return nil, false, nil
		}
	})
	recovering := func(offset uint64) string {
		return fmt.Sprintf(`{"id":9,"subscribe":{"channel":%q,"recover":true,"offset":%d,"epoch":%q}}`, channel, offset, n.journal.Epoch())
	}
	result := func(c *rawConn) *protocol.SubscribeResult {
		t.Helper()
		r := c.mustNext()
		if r.Error != nil || r.Subscribe == nil {
			t.Fatalf("answered %v", r)
		}
		return r.Subscribe
	}
	first.send(recovering(seqs[events-2]))
	<-held
	conns := make([]*rawConn, clients)
	for i := range conns {
		conns[i] = dialConnected(t, n, all(t))
		conns[i].send(recovering(seqs[events-1-i%15])) // an up-to-date client needs no read
	}
	waitMetric(t, n, clients+1, "wedsync_ws_subscriptions")
	late := dialConnected(t, n, all(t))
	late.send(recovering(seqs[0])) // 24 missed, and an answer has 20
	waitMetric(t, n, clients+2, "wedsync_ws_subscriptions")
	close(release)
	if r := result(first); !r.Recovered || len(r.Publications) != 1 {
		t.Errorf("the first one: %v", r)
	}
	for i, c := range conns {
		r := result(c)
		if missed := i % 15; !r.Recovered || len(r.Publications) != missed || missed > 0 && number(t, r.Publications[0].Data) != events-missed+1 {
			t.Errorf("client %d: %v, want the last %d", i, r, missed)
		}
	}
	if r := result(late); !r.Recovered || len(r.Publications) != 1 || r.Offset != seqs[0] {
		t.Errorf("in parts: %v", r)
	}
	// Expect the first read, one shared read that is too large, and a few retries.
	if got := readings.Load(); got > clients/2 {
		t.Errorf("%d readings for %d clients", got, clients+2)
	}
	n.publish(channel, `{"n":26}`)
	for _, c := range conns {
		if r := c.mustNext(); number(t, r.Push.GetPub().GetData()) != 26 {
			t.Errorf("then came %v", r)
		}
	}
}

// If events expire while a client catches up, it is asked to resubscribe, and that recovery then fails.
func TestEventsExpireDuringCatchUp(t *testing.T) {
	t.Parallel()
	log := &badLog{Journal: openJournal(t)}
	n := startNode(t, log.Journal, func(c *ws.Config) { c.Log, c.MaxRecover = log, 5 })
	seqs := publishN(n, channel, 1, 20)
	reads := 0
	log.set(func(l *badLog) {
		l.history = func(context.Context, uint64) ([]journal.Entry, bool, error) {
			if reads++; reads == 4 { // after the two reads for the reply and one page
				log.set(func(l *badLog) { l.first = seqs[15] })
			}
			return nil, false, nil
		}
	})
	c := dialConnected(t, n, all(t))
	if r := c.recover(channel, seqs[0], log.Epoch()); !r.Recovered {
		t.Fatalf("answered %v", r)
	}
	at := seqs[0]
	for {
		p := c.mustNext().Push
		if p.Unsubscribe != nil {
			if p.Unsubscribe.Code != ws.UnsubscribeInsufficient {
				t.Errorf("unsubscribed with %v", p.Unsubscribe)
			}
			break
		}
		at = p.GetPub().GetOffset()
	}
	if at >= seqs[15] {
		t.Errorf("got events up to %d, though those before %d are forgotten", at, seqs[15])
	}
	if r := c.recover(channel, at, log.Epoch()); r.Recovered {
		t.Errorf("recovered %v, and events are missing", r)
	}
}

// A subscriber can ask for the latest event. After a successful recovery it gets the missed events instead.
func TestSubscribeWithLatestEvent(t *testing.T) {
	t.Parallel()
	const elsewhere = 4 // the events 1 to 3 are those of the channel
	for name, tt := range map[string]struct {
		request string
		want    []int
		offset  uint64
	}{
		"asked":            {`"data":{"latest":true}`, []int{3}, elsewhere},
		"not asked":        {`"data":"anything"`, nil, elsewhere},
		"recovers":         {`"data":{"latest":true},"recover":true,"offset":1`, []int{2, 3}, 1},
		"missed nothing":   {`"data":{"latest":true},"recover":true,"offset":3`, nil, elsewhere},
		"cannot recover":   {`"data":{"latest":true},"recover":true,"epoch":"another"`, []int{3}, elsewhere},
		"an empty channel": {`"data":{"latest":true}`, nil, elsewhere},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := startNode(t, openJournal(t)) // one node each: a shared read may return an earlier position
			publishN(n, channel, 1, 3)
			n.publish("elsewhere", `{}`)
			on := channel
			if name == "an empty channel" {
				on = "empty"
			}
			c := dialConnected(t, n, all(t))
			r := c.ok(fmt.Sprintf(`"subscribe":{"channel":%q,%s}`, on, tt.request)).Subscribe
			if got := numbers(t, r.Publications); fmt.Sprint(got) != fmt.Sprint(append([]int{}, tt.want...)) || r.Offset != tt.offset {
				t.Errorf("got %v at %d, want %v at %d", got, r.Offset, tt.want, tt.offset)
			}
		})
	}
}
