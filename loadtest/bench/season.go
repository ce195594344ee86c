package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// The shape of a season. Each supplier has one integration, and one channel for each of its weddings.
const (
	seasonChannels      = 100_000
	channelsPerSupplier = 10
	channelsPerWedding  = 5
	quietEvery          = 10 // every tenth supplier is in quiet hours
	factsEvery          = 5  // every fifth event states facts
	seasonRate          = 500
	seasonTurn          = 3 * time.Second
	// seasonSlots is enough call slots that a burst of events does not wait for one.
	seasonSlots = "delivery.maxConcurrentWebhooks=500"
	// idleWatch covers one evaluation of the alerts.
	idleWatch = 15 * time.Second
)

// scaled multiplies a count by -size.
func (b *bench) scaled(count int) int { return max(1, int(float64(count)*b.size)) }

// installation is a season's suppliers, weddings and channels, with the vendor that their integrations call.
type installation struct {
	channels int
	vendor   *vendor
	// busy picks channels by a Zipf distribution. Its offset keeps the busiest channel below the ten events a second
	// that one lane can deliver to the slow vendor.
	busy *rand.Zipf
}

func newInstallation(channels int, v *vendor) *installation {
	channels = max(channels, channelsPerSupplier*quietEvery)
	v.delay.Store(int64(vendorDelay))
	return &installation{channels, v, rand.NewZipf(rand.New(rand.NewPCG(1, 1)), 1.1, 100, uint64(channels-1))}
}

func (s *installation) suppliers() int { return s.channels / channelsPerSupplier }

// channel returns the parts of a channel's name.
func (s *installation) channel(c int) (supplier, lane string) {
	return "s" + strconv.Itoa(c%s.suppliers()), "w" + strconv.Itoa(c/channelsPerWedding)
}

func (s *installation) quiet(c int) bool { return c%s.suppliers()%quietEvery == quietEvery-1 }

// connect stores the integrations, and a mapping for each supplier who is in quiet hours. The others need mapAll.
func (s *installation) connect(ctx context.Context, n *node) error {
	const clock = "15:04"
	now := time.Now().UTC()
	night := &event.QuietHours{From: now.Add(-time.Hour).Format(clock), To: now.Add(time.Hour).Format(clock), TimeZone: "UTC"}
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(64)
	for i := range s.suppliers() {
		id, _ := s.channel(i)
		g.Go(func() error {
			if !s.quiet(i) {
				return n.connect(ctx, id, s.vendor.url)
			}
			err := n.api.Connect(ctx, event.Integration{
				ID: id, Vendor: "webhook", Category: "phone", Owner: map[string]string{"supplierId": id},
				Settings: json.RawMessage(fmt.Sprintf(`{"url":%q}`, s.vendor.url)),
			}, event.Secrets{"signing": {event.SecretOf(signing)}})
			if err != nil {
				return err
			}
			return n.api.Map(ctx, event.Mapping{ID: id, Pattern: "supplier:dashboard:" + id + ":**", Targets: []event.Target{{Integration: id, QuietHours: night}}})
		})
	}
	return g.Wait()
}

// seasonal is a target whose publishers send events about the wedding of each channel. One in factsEvery states facts.
type seasonal struct{ target }

func (t seasonal) publisher() (*publisher, error) {
	p, err := t.target.publisher()
	if err == nil {
		p.body = seasonBody
	}
	return p, err
}

// seasonBody is like eventBody. The channel ends with its wedding's ID, and the event's ID ends with its number.
func seasonBody(channel, id string) string {
	wedding := channel[strings.LastIndexByte(channel, ':')+1:]
	if n, _ := strconv.Atoi(id[strings.LastIndexByte(id, '-')+1:]); statesFacts(n) {
		n, _ = strconv.Atoi(strings.TrimPrefix(wedding, "w"))
		return timelineBody(id, n)
	}
	return messageBody(id, wedding)
}

func statesFacts(event int) bool { return event%factsEvery == 0 }

// fill gives each channel an event, and so each wedding its facts and participants. Only the suppliers in quiet hours
// have a mapping yet, so their deliveries are held and nothing else is routed.
func (s *installation) fill(ctx context.Context, n *node) error {
	err := floodTo(ctx, many.clients, []seasonal{{n}}, "first-", int64(s.channels), func(_ context.Context, i int64) (supplier, lane string) {
		return s.channel(int(i - 1))
	})
	if err != nil {
		return err
	}
	_, err = n.awaitMetric(ctx, "wedsync_events_routed_total", longest, func(routed float64) bool { return routed >= float64(s.channels) })
	return err
}

// seasonEvent is one event of the load.
type seasonEvent struct {
	id      string
	channel int
	due     time.Time
}

// offer publishes count events at a fixed rate, and waits for their deliveries. It returns the latencies of the events
// that are sure to be sent: a delivery may be held in quiet hours, or superseded if it states facts.
func (s *installation) offer(ctx context.Context, t target, prefix string, rate, count int) (*hdrhistogram.Histogram, error) {
	events := make([]seasonEvent, count)
	for i := range events {
		events[i] = seasonEvent{id: prefix + strconv.Itoa(i), channel: int(s.busy.Uint64())}
	}
	if err := s.publish(ctx, t, rate, events); err != nil {
		return nil, err
	}
	took := newHistogram()
	for i, e := range events {
		if statesFacts(i) || s.quiet(e.channel) {
			continue
		}
		at, ok := s.vendor.at(e.id)
		for ; !ok; at, ok = s.vendor.at(e.id) {
			if err := nodeproc.Sleep(ctx, 10*time.Millisecond); err != nil {
				return nil, fmt.Errorf("event %s was never delivered: %w", e.id, err)
			}
		}
		if err := took.RecordValue(at.Sub(e.due).Microseconds()); err != nil {
			return nil, err
		}
	}
	return took, nil
}

// publish publishes the events at a fixed rate, and sets the times at which they were due.
func (s *installation) publish(ctx context.Context, t target, rate int, events []seasonEvent) error {
	free, hangUp, err := dialPublishers(seasonal{t})
	if err != nil {
		return err
	}
	defer hangUp()
	_, err = atRate(ctx, rate, len(events), func(ctx context.Context, i int, due time.Time) error {
		e := &events[i]
		e.due = due
		select {
		case p := <-free:
			defer func() { free <- p }()
			supplier, lane := s.channel(e.channel)
			return p.publish(supplier, lane, e.id)
		case <-ctx.Done():
			return ctx.Err()
		}
	})
	return err
}

// seasonRun is one size of the season, and its results.
type seasonRun struct {
	*installation
	node       *node
	clickHouse int // its process ID
	latency    *hdrhistogram.Histogram
	restMB     float64 // the node's memory before the load
}

// start starts a node and fills it. It then restarts the node, so that the channels' history is on disk and their actors
// have stopped, as they would in a real season.
func (r *seasonRun) start(ctx context.Context, b *bench, s *side) error {
	n, err := b.start(ctx, "--set", "log.syncAlways=false", "--set", "shutdown=5m") // it may have many weddings to save
	if err != nil {
		return err
	}
	r.node, s.targets = n, []target{n}
	if err := r.connect(ctx, n); err != nil {
		return err
	}
	if err := r.fill(ctx, n); err != nil {
		return err
	}
	if err := errors.Join(n.mapAll(ctx), n.Stop(ctx)); err != nil {
		return err
	}
	n.flags = append(n.flags, "--set", "log.syncAlways=true", "--set", seasonSlots, "--clickhouse", "embedded")
	if err := n.restart(ctx, b); err != nil {
		return err
	}
	if err := n.awaitRecorder(ctx); err != nil {
		return err
	}
	if r.clickHouse, err = childOf(n.PID()); err != nil {
		return err
	}
	r.restMB, err = n.rss()
	return err
}

// awaitRecorder waits until the node's recorder has connected to ClickHouse. Its metrics do not exist before that.
func (n *node) awaitRecorder(ctx context.Context) error {
	for {
		text, err := n.api.Send(ctx, http.MethodGet, "/metrics", nil)
		if err != nil || strings.Contains(string(text), "\nwedsync_recorder_connected 1\n") {
			return err
		}
		if err := nodeproc.Sleep(ctx, 500*time.Millisecond); err != nil {
			return fmt.Errorf("the recorder did not connect to ClickHouse: %w", err)
		}
	}
}

// childOf returns the ID of a process's only child.
func childOf(pid int) (int, error) {
	lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid)) // the pattern is valid
	for _, list := range lists {
		if text, err := os.ReadFile(list); err == nil && len(text) > 0 { // a thread may have exited
			return strconv.Atoi(strings.TrimSpace(string(text)))
		}
	}
	return 0, fmt.Errorf("process %d has no child", pid)
}

// season offers the same load to a node with a season's channels, integrations and weddings, and to one with a tenth of
// them. A cost that differs between the two follows the size of the installation instead of the work.
func season(ctx context.Context, b *bench) ([]row, error) {
	var runs [2]seasonRun
	var starts []startSide
	for i, channels := range []int{seasonChannels / 10, seasonChannels} {
		starts = append(starts, func(ctx context.Context, s *side) error {
			runs[i] = seasonRun{installation: newInstallation(b.scaled(channels), s.vendor), latency: newHistogram()}
			return runs[i].start(ctx, b, s)
		})
	}
	sides, stop, err := startSides(ctx, true, starts...)
	defer stop()
	if err != nil {
		return nil, err
	}
	rate := b.scaled(seasonRate)
	count := rate * int(seasonTurn.Seconds())
	var uses []use
	analytics, err := cpuDuring([]int{runs[0].clickHouse, runs[1].clickHouse}, func() (err error) {
		uses, err = takeTurns(sides, func(i, turn int) error {
			took, err := runs[i].offer(ctx, runs[i].node, prefixOf(turn), rate, count)
			if err == nil && turn > 0 {
				runs[i].latency.Merge(took)
			}
			return err
		})
		return err
	})
	if err != nil {
		return nil, err
	}
	idle, err := idleShares(ctx, []int{runs[0].node.PID(), runs[1].node.PID(), runs[0].clickHouse, runs[1].clickHouse}, idleWatch)
	if err != nil {
		return nil, err
	}
	compare := func(what, format, target string, value func(i int) float64) row {
		return row{"  " + what, fmt.Sprintf(format+", "+format+": %.2f times", value(0), value(1), value(1)/value(0)), target}
	}
	latency := func(q float64) func(int) float64 {
		return func(i int) float64 { return quantile(runs[i].latency, q).Seconds() * 1000 }
	}
	return []row{
		{fmt.Sprintf("a season at %d events/s: channels", rate), fmt.Sprintf("%d, %d", runs[0].channels, runs[1].channels), ""},
		compare("the node's CPU time per 1,000 events", "%.2f s", "<= 1.3 times", func(i int) float64 { return perThousand(uses[i].cpu, turns*count) }),
		compare("ClickHouse's CPU time per 1,000 events", "%.2f s", "", func(i int) float64 { return perThousand(analytics[i], (1+turns)*count) }),
		compare("scheduled to received by the vendor, p50", "%.1f ms", "", latency(50)),
		compare("scheduled to received by the vendor, p99", "%.0f ms", "", latency(99)),
		compare("the node's memory after a restart", "%.0f MB", "", func(i int) float64 { return runs[i].restMB }),
		compare("the node's memory under load", "%.0f MB", "", func(i int) float64 { return uses[i].rss }),
		compare("the node's idle CPU use, in percent of a core", "%.1f %%", "", func(i int) float64 { return idle[i] }),
		compare("ClickHouse's idle CPU use", "%.1f %%", "", func(i int) float64 { return idle[2+i] }),
		compare("restart to ready", "%.1f s", "", func(i int) float64 { return runs[i].node.up.Seconds() }),
	}, nil
}

// perThousand returns the seconds of CPU time for 1,000 of count units of work.
func perThousand(cpu time.Duration, count int) float64 { return cpu.Seconds() * 1000 / float64(count) }

// cpuDuring returns the CPU time that each process uses while do runs.
func cpuDuring(pids []int, do func() error) ([]time.Duration, error) {
	used := make([]time.Duration, len(pids))
	sample := func() error {
		for i, pid := range pids {
			total, err := cpuOf(pid)
			if err != nil {
				return err
			}
			used[i] = total - used[i]
		}
		return nil
	}
	if err := sample(); err != nil {
		return nil, err
	}
	if err := do(); err != nil {
		return nil, err
	}
	return used, sample()
}

// idleShares lets the processes finish their work, and then returns their CPU use in percent of a core.
func idleShares(ctx context.Context, pids []int, watch time.Duration) ([]float64, error) {
	if err := nodeproc.Sleep(ctx, 3*time.Second); err != nil {
		return nil, err
	}
	used, err := cpuDuring(pids, func() error { return nodeproc.Sleep(ctx, watch) })
	shares := make([]float64, len(used))
	for i, cpu := range used {
		shares[i] = 100 * cpu.Seconds() / watch.Seconds()
	}
	return shares, err
}
