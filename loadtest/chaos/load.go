package main

import (
	"context"
	"fmt"
	"time"

	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/history"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/rig"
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
	s       *stage
	round   string
	ledger  rig.Ledger
	clients map[*rig.Node][]*wsclient.Client // the subscribers
	nodeOf  map[string]string                // the node of each subscriber, by their names
	logs    map[string][]checker.Entry
}

func (l *load) channel(i int) string { return channelName(l.round, i) }

// listen subscribes on every node to every channel.
func (l *load) listen() {
	l.ledger.EventID = markIn
	l.clients, l.nodeOf = map[*rig.Node][]*wsclient.Client{}, map[string]string{}
	names := make([]string, channels)
	for ch := range names {
		names[ch] = l.channel(ch)
	}
	for _, n := range l.s.nodes {
		for k := range subscribers {
			who := fmt.Sprintf("subscriber %d of %s", k+1, n.Name)
			client := must.Get(l.ledger.Watch(l.s.Ctx, who, wsclient.Config{URL: n.WebSocketURL(), MaxDelay: time.Second}, names))
			l.clients[n] = append(l.clients[n], client)
			l.nodeOf[who] = n.Name
		}
	}
}

// read reads the channels' histories in turn until ctx is done. Failed reads are ignored.
func (l *load) read(ctx context.Context) {
	var after [channels]uint64
	for n := range ticks(ctx, 2*l.s.pace) {
		ch := n % channels
		node := n / channels % l.s.size()
		r := checker.Read{Channel: l.channel(ch), Node: nodeName(node), Client: channels + planners, After: after[ch], Start: time.Now()}
		asked, cancel := context.WithTimeout(ctx, time.Second)
		entries, more, err := history.Behind(asked, l.s.nodes[node].API, r.Channel, r.After, markIn)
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
		l.ledger.Update(func(h *checker.History) { h.Reads = append(h.Reads, r) })
	}
}

// readLogs reads each channel's complete history.
func (l *load) readLogs() {
	logs := map[string][]checker.Entry{}
	for ch := range allChannels {
		logs[l.channel(ch)] = must.Get(history.Log(l.s.Ctx, l.s.nodes[ch%l.s.size()].API, l.channel(ch), markIn))
	}
	l.logs = logs
}

// settle waits until every accepted or stored event has arrived everywhere and arrivals have stopped, or until
// settleFor has passed. The checker reports anything that is still missing.
func (l *load) settle() {
	seen, since := l.arrivals(), time.Now()
	for end := since.Add(settleFor); time.Now().Before(end); l.s.Sleep(quiet / 10) {
		if now := l.arrivals(); now != seen {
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

// arrivals counts the calls that vendors have received, and the events that subscribers have seen.
func (l *load) arrivals() int { return int(l.s.arrivals.Load()) + len(l.ledger.History().Sightings) }

// history returns the observations so far.
func (l *load) history(faults []checker.Window) *checker.History {
	h := l.ledger.History()
	h.Logs, h.Receipts, h.Values = l.logs, l.s.receiptsOf(l.round, l.logs), l.s.valuesOf(l.round)
	h.Faults, h.Unsteady = faults, []string{flakyVendor, digestVendor}
	h.Routes, h.Indirect = map[string][]string{}, map[string][]string{}
	for ch := range allChannels {
		h.Routes[l.channel(ch)] = l.s.routesOf(ch, l.channel(ch))
		if ch >= channels {
			h.Indirect[l.channel(ch)] = []string{passedOnVendor}
		}
	}
	return h
}

func (l *load) close() {
	for _, ofNode := range l.clients {
		for _, c := range ofNode {
			_ = c.Close()
		}
	}
}
