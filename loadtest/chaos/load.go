package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/history"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

const (
	channels    = 12
	subscribers = 2               // on each node
	fewEnough   = 500             // once a history read returns more events than this, later reads start after them
	settleFor   = 3 * time.Minute // how long accepted events may take to arrive; a fifth retry waits for two
	quiet       = 3 * time.Second // this long without an arrival means that no more will come
)

// load runs the clients of one round and records what they observe.
type load struct {
	s        *stage
	round    string
	clients  []*wsclient.Client
	watchers []string          // the names of the clients
	nodeOf   map[string]string // the node of each client, by its name
	logs     map[string][]checker.Entry

	mu        sync.Mutex
	ops       []checker.Op
	sightings []checker.Sighting
	reads     []checker.Read
	strange   []string
}

func (l *load) channel(i int) string { return channelName(l.round, i) }

// listen subscribes on every node to every channel.
func (l *load) listen() {
	l.nodeOf = map[string]string{}
	for i := range l.s.size() {
		for k := range subscribers {
			who := fmt.Sprintf("subscriber %d of %s", k+1, nodeName(i))
			c := must.Get(wsclient.Config{URL: l.s.nodes[i].WebSocketURL(), MaxDelay: time.Second}.Dial(l.s.Ctx))
			l.clients, l.watchers = append(l.clients, c), append(l.watchers, who)
			l.nodeOf[who] = nodeName(i)
			for ch := range channels {
				must.Do(c.Subscribe(l.s.Ctx, wsclient.Subscribe{
					Channel:     l.channel(ch),
					Publication: func(p wsclient.Publication) { l.saw(who, p) },
					Subscribed: func(s wsclient.Subscribed) {
						if s.WasRecovering && !s.Recovered {
							l.note("%s: %s was not recovered", who, l.channel(ch))
						}
					},
					Lost: func(err error) {
						if !errors.Is(err, wsclient.ErrClosed) {
							l.note("%s: subscription to %s was lost: %v", who, l.channel(ch), err)
						}
					},
				}))
			}
		}
	}
}

func (l *load) note(format string, args ...any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.strange = append(l.strange, fmt.Sprintf(format, args...))
}

func (l *load) saw(who string, p wsclient.Publication) {
	mark, _ := marked(p.Data)
	l.s.arrivals.Add(1)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.sightings = append(l.sightings, checker.Sighting{Subscriber: who, Channel: p.Channel, EventID: mark, Seq: p.Offset, At: time.Now()})
}

// read reads the channels' histories in turn until ctx is done. Failed reads are ignored.
func (l *load) read(ctx context.Context) {
	var after [channels]uint64
	for n := range ticks(ctx, 2*l.s.pace) {
		ch := n % channels
		node := n / channels % l.s.size()
		r := checker.Read{Channel: l.channel(ch), Node: nodeName(node), Client: channels + planners, After: after[ch], Start: time.Now()}
		asked, cancel := context.WithTimeout(ctx, time.Second)
		entries, more, err := history.Behind(asked, l.s.clients[node], r.Channel, r.After, markIn)
		cancel()
		if err != nil {
			continue
		}
		r.End = time.Now()
		for _, e := range entries {
			r.Seqs = append(r.Seqs, e.Seq)
		}
		if len(entries) > fewEnough {
			after[ch] = entries[len(entries)-1].Seq
		}
		if more {
			continue // a partial page does not show where the log ends
		}
		l.mu.Lock()
		l.reads = append(l.reads, r)
		l.mu.Unlock()
	}
}

// readLogs reads each channel's complete history.
func (l *load) readLogs() {
	logs := map[string][]checker.Entry{}
	for ch := range allChannels {
		logs[l.channel(ch)] = must.Get(history.Log(l.s.Ctx, l.s.clients[ch%l.s.size()], l.channel(ch), markIn))
	}
	l.logs = logs
}

// settle waits until every accepted or stored event has arrived everywhere and arrivals have stopped, or until
// settleFor has passed. The checker reports anything that is still missing.
func (l *load) settle() {
	seen, since := l.s.arrivals.Load(), time.Now()
	for end := since.Add(settleFor); time.Now().Before(end); l.s.Sleep(quiet / 10) {
		if now := l.s.arrivals.Load(); now != seen {
			seen, since = now, time.Now()
		}
		if time.Since(since) < quiet {
			continue
		}
		since = time.Now()
		if must.Catch(l.readLogs) == nil && checker.Missing(l.history(nil)) == 0 {
			return
		}
	}
	l.readLogs()
}

// history returns the observations so far.
func (l *load) history(faults []checker.Window) *checker.History {
	l.mu.Lock()
	defer l.mu.Unlock()
	h := &checker.History{
		Ops: slices.Clone(l.ops), Sightings: slices.Clone(l.sightings), Reads: slices.Clone(l.reads), Logs: l.logs,
		Receipts: l.s.receiptsOf(l.round, l.logs), Values: l.s.valuesOf(l.round), Faults: faults, Unsteady: []string{flakyVendor, digestVendor},
		Routes: map[string][]string{}, Watchers: map[string][]string{},
	}
	for ch := range allChannels {
		h.Routes[l.channel(ch)] = l.s.routesOf(ch, l.channel(ch))
	}
	for ch := range channels {
		h.Watchers[l.channel(ch)] = l.watchers
	}
	return h
}

func (l *load) close() {
	for _, c := range l.clients {
		_ = c.Close()
	}
}
