package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// quietSize is the size of the measurement of quiet channels.
type quietSize struct {
	mb       int // of events in the log before the measurement
	channels int
}

// quietPadding keeps the text of an event that fills the log below the limit for one string.
const quietPadding = 50_000

// quiet compares events that are scattered over many quiet channels with events on a few busy ones. Both go to the same
// three nodes, in turns. Each quiet channel gets at most one event, so its previous event is always an old one.
func quiet(ctx context.Context, b *bench) ([]row, error) {
	if b.quiet.channels < 100 || b.quiet.mb < 1 {
		return nil, fmt.Errorf("-quiet-channels is %d and -quiet-mb is %d; they must be at least 100 and 1", b.quiet.channels, b.quiet.mb)
	}
	rows, err := b.measureQuiet(ctx, b.quiet, "")
	if err != nil || b.before == "" {
		return rows, err
	}
	old, err := b.earlier(ctx)
	if err != nil {
		return nil, err
	}
	more, err := old.measureQuiet(ctx, b.quiet, "the earlier build, ")
	return append(rows, more...), err
}

func (b *bench) measureQuiet(ctx context.Context, size quietSize, title string) ([]row, error) {
	t, err := b.startTrio(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { _ = t.stop(context.WithoutCancel(ctx)) }()
	if err := t.fillQuiet(ctx, size); err != nil {
		return nil, err
	}
	leader, err := t.logLeader(ctx)
	if err != nil {
		return nil, err
	}
	filled, err := t[leader].rss()
	if err != nil {
		return nil, err
	}
	const busySide, quietSide = 0, 1
	each, order := size.channels/(1+turns), rand.Perm(size.channels)
	var read [2]int64
	both := &side{targets: []target{t[0], t[1], t[2]}}
	var memory float64
	uses, err := takeTurns([]*side{both, both}, func(side, turn int) error {
		before, err := t[leader].bytesRead()
		if err != nil {
			return err
		}
		flooded := floodTo(ctx, windowConnections, t, prefixOf(turn), int64(each), func(_ context.Context, i int64) (supplier, lane string) {
			if side == busySide {
				return "busy", strconv.FormatInt(i%windowChannels, 10)
			}
			return "quiet", strconv.Itoa(order[turn*each+int(i)-1])
		})
		after, err := t[leader].bytesRead()
		if turn > 0 {
			read[side] += after - before
		}
		mb, unread := t[leader].rss()
		memory = max(memory, mb)
		return errors.Join(flooded, err, unread)
	})
	if err != nil {
		return nil, err
	}
	took, err := t[(leader+1)%len(t)].liveLatency(ctx)
	if err != nil {
		return nil, err
	}
	events := float64(each * turns)
	result := func(side int) string {
		u := uses[side]
		return fmt.Sprintf("%.0f/s, %.2f s, %.1f KB", events/u.took.Seconds(), u.cpu.Seconds()*1000/events, float64(read[side])/1024/events)
	}
	return []row{
		{fmt.Sprintf("%sthree nodes, %d MB log, busy channels: rate, CPU time per 1,000, the leader's reads per event", title, size.mb), result(busySide), ""},
		{fmt.Sprintf("  %d quiet channels", size.channels), result(quietSide), ""},
		{"  the rate of quiet channels relative to busy ones", fmt.Sprintf("%.2f", uses[busySide].took.Seconds()/uses[quietSide].took.Seconds()), ">= 0.9"},
		{"  the leader's memory: before the turns, and the most after any turn", fmt.Sprintf("%.0f MB, %.0f MB", filled, memory), ""},
		{"  published to received by a client of a follower: p50, p99", took, ""},
	}, nil
}

// fillQuiet spreads one or more large events for each quiet channel over the whole log, and waits until the nodes are idle.
// They create the channels' weddings, which would otherwise be most of the cost of the measured events.
func (t trio) fillQuiet(ctx context.Context, size quietSize) error {
	count := max(size.channels, size.mb<<20/quietPadding)
	text := strings.Repeat("x", size.mb<<20/count)
	padded := make([]paddedNode, len(t))
	for i, n := range t {
		padded[i] = paddedNode{n, text}
	}
	err := floodTo(ctx, windowConnections, padded, "fill-", int64(count), func(_ context.Context, i int64) (supplier, lane string) {
		return "quiet", strconv.FormatInt(i%int64(size.channels), 10)
	})
	if err != nil {
		return err
	}
	for _, n := range t { // takes a minute, which is longer than NATS keeps an unused block in memory
		if _, err := n.awaitMetric(ctx, "wedsync_wedding_actors", longest, func(actors float64) bool { return actors == 0 }); err != nil {
			return err
		}
	}
	return nil
}

// paddedNode is a node whose publishers send the given text in every event.
type paddedNode struct {
	*node
	text string
}

func (n paddedNode) publisher() (*publisher, error) {
	p, err := n.node.publisher()
	if err == nil {
		p.body = func(channel, id string) string {
			return strings.Replace(eventBody(channel, id), notes, n.text, 1)
		}
	}
	return p, err
}

var leaderMetric = regexp.MustCompile(`(?m)^wedsync_log_peer_leader\{.*"n([123])".*\} 1$`)

// logLeader returns the index of the node that leads the log.
func (t trio) logLeader(ctx context.Context) (int, error) {
	text, err := t[0].api.Send(ctx, "GET", "/metrics", nil)
	if err != nil {
		return 0, err
	}
	found := leaderMetric.FindSubmatch(text)
	if found == nil {
		return 0, errors.New("the metrics name no leader of the log")
	}
	return int(found[1][0] - '1'), nil
}

// bytesRead returns how much the node has read from files and sockets, including reads from the page cache.
func (n *node) bytesRead() (read int64, err error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/io", n.PID()))
	if err == nil {
		_, err = fmt.Sscanf(string(text), "rchar: %d", &read)
	}
	return read, err
}

// liveLatency publishes events one at a time, and reports how long they take to reach a client of the same node.
func (n *node) liveLatency(ctx context.Context) (string, error) {
	client, err := wsclient.Config{URL: n.WebSocketURL()}.Dial(ctx)
	if err != nil {
		return "", err
	}
	defer func() { _ = client.Close() }()
	took := make([]time.Duration, 300)
	arrived := make(chan time.Time, len(took))
	err = client.Subscribe(ctx, wsclient.Subscribe{Channel: "supplier:dashboard:live:1", Publication: func(wsclient.Publication) { arrived <- time.Now() }})
	if err != nil {
		return "", err
	}
	for i := range took {
		begun := time.Now()
		if err := n.publish(ctx, "live", "1", strconv.Itoa(i)); err != nil {
			return "", err
		}
		select {
		case at := <-arrived:
			took[i] = at.Sub(begun).Round(10 * time.Microsecond)
		case <-ctx.Done():
			return "", ctx.Err()
		}
	}
	slices.Sort(took)
	return fmt.Sprintf("%v, %v", took[len(took)/2], took[len(took)*99/100]), nil
}
