package ws_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/natstest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// sweptLog counts the calls that a sweep can make.
type sweptLog struct {
	*journal.Journal
	sweeps, requests atomic.Int64
}

func (l *sweptLog) Recent(channels []string, after uint64) (newest map[string]uint64, upTo uint64, ok bool) {
	l.sweeps.Add(1)
	return l.Journal.Recent(channels, after)
}

func (l *sweptLog) News(ctx context.Context, channels []string, after uint64) (newest map[string]uint64, upTo uint64, err error) {
	l.requests.Add(1)
	return l.Journal.News(ctx, channels, after)
}

func (l *sweptLog) History(ctx context.Context, channel string, after uint64, limit int) ([]journal.Entry, error) {
	l.requests.Add(1)
	return l.Journal.History(ctx, channel, after, limit)
}

// While other channels get events, the sweep asks the log nothing about idle ones, however many there are.
func TestIdleChannelsCostNoRequests(t *testing.T) {
	t.Parallel()
	for _, shared := range []bool{false, true} {
		for _, channels := range []int{10, 400} {
			t.Run(fmt.Sprintf("shared=%t,channels=%d", shared, channels), func(t *testing.T) {
				t.Parallel()
				log := &sweptLog{Journal: openJournal(t, func(c *journal.Config) {
					if shared {
						c.Dir, c.URL = "", natstest.Serve(t).URL()
					}
				})}
				n := startNode(t, log.Journal, func(c *ws.Config) { c.Log, c.CheckInterval = log, 10*time.Millisecond })
				n.publish("busy", `{}`)
				testkit.Eventually(t, "the node to know of the first event", func() (uint64, bool) {
					_, upTo, ok := log.Journal.Recent(nil, 0)
					return upTo, ok && upTo == 1
				})
				var c *rawConn
				for i := range channels {
					if i%100 == 0 {
						c = dialConnected(t, n, all(t))
					}
					c.subscribe(fmt.Sprint("idle:", i))
				}
				for range 5 {
					n.publish("busy", `{}`)
					swept := log.sweeps.Load()
					testkit.Eventually(t, "two more sweeps", func() (int64, bool) { return log.sweeps.Load(), log.sweeps.Load() >= swept+2 })
				}
				if got := log.requests.Load(); got != 0 {
					t.Errorf("the log was asked %d times, want 0", got)
				}
			})
		}
	}
}

// A quiet channel's last event arrives even if the node misses both the event and the beat that lists it.
func TestLostEventAndLostBeat(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	log := natstest.Serve(t)
	relay, beats := natstest.Between(t, log.Addr()), natstest.Listen(t, log.Connect(t), "caster.beat.*")
	open := func(url string) *journal.Journal {
		return openJournal(t, func(c *journal.Config) { c.Dir, c.URL = "", url })
	}
	f := &remoteLogNode{other: open(log.URL()), relay: relay}
	<-beats // the other node is the broadcaster
	f.node = startNode(t, open(relay.URL()), func(c *ws.Config) { c.CheckInterval = 20 * time.Millisecond })
	quiet := f.listen(t, "quiet")
	relay.Suppress(" cast")
	f.publish(t, "quiet", 1, 1)
	testkit.Eventually(t, "a beat after the one with the event", func() (string, bool) {
		beat := string((<-beats).Data)
		return beat, strings.Contains(beat, `"after":1,`)
	})
	relay.Suppress("")
	hear(t, quiet, 1, 1)
}

// If the broadcaster does not know an entry's predecessor, the feed reads the range that it cannot vouch for.
func TestGapBeforeUnknownPredecessor(t *testing.T) {
	t.Parallel()
	n, l := startBad(t)
	c := dialConnected(t, n, all(t))
	c.subscribe(channel)
	l.set(func(l *badLog) {
		l.live = func(e journal.Entry, fn func(journal.Entry)) {
			if e.Seq > 2 {
				e.Prev, e.Since = 0, e.Seq-1
				fn(e)
			}
		}
	})
	publishN(n, channel, 1, 3)
	wantNumbers(t, c, 1, 3)
	n.publish("other", `{}`) // the next range has no entry of the channel
	publishN(n, channel, 4, 4)
	wantNumbers(t, c, 4, 4)
}
