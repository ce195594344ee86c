package main

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/latency"
	"github.com/wedsync/wedsync/loadtest/internal/must"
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
	v.noting.Store(true)
	return &installation{channels, v, rand.NewZipf(rand.New(rand.NewPCG(1, 1)), 1.1, 100, uint64(channels-1))}
}

func (s *installation) suppliers() int { return s.channels / channelsPerSupplier }

// channel returns the parts of a channel's name.
func (s *installation) channel(c int) (supplier, lane string) {
	return "s" + strconv.Itoa(c%s.suppliers()), "w" + strconv.Itoa(c/channelsPerWedding)
}

func (s *installation) quiet(c int) bool { return c%s.suppliers()%quietEvery == quietEvery-1 }

// connect stores the integrations, and a mapping for each supplier who is in quiet hours. The others need mapAll.
func (s *installation) connect(n *node) {
	const clock = "15:04"
	now := time.Now().UTC()
	night := &event.QuietHours{From: now.Add(-time.Hour).Format(clock), To: now.Add(time.Hour).Format(clock), TimeZone: "UTC"}
	n.Parallel(64, s.suppliers(), func(i int) {
		id, _ := s.channel(i)
		if !s.quiet(i) {
			n.connect(id, s.vendor.url)
			return
		}
		in := integration(id, "webhook", id, s.vendor.url)
		in.Category = "phone"
		n.connectWebhook(in, night)
	})
}

// seasonal returns a target whose publishers send events about the wedding of each channel. One in factsEvery states facts.
func seasonal(n *node) target {
	t := n.target()
	t.body = seasonBody
	return t
}

// seasonBody is like eventBody. The channel ends with its wedding's ID, and the event's ID ends with its number.
func seasonBody(channel, id string) string {
	wedding := channel[strings.LastIndexByte(channel, ':')+1:]
	if statesFacts(numberIn(id)) {
		n, _ := strconv.Atoi(strings.TrimPrefix(wedding, "w"))
		return timelineBody(id, n)
	}
	return messageBody(id, wedding)
}

func statesFacts(event int) bool { return event%factsEvery == 0 }

// fill gives each channel an event, and so each wedding its facts and participants. Only the suppliers in quiet hours
// have a mapping yet, so their deliveries are held and nothing else is routed.
func (s *installation) fill(n *node) {
	n.flood(manyPublishers, []target{seasonal(n)}, "first-", s.channels, func(i int) (supplier, lane string) { return s.channel(i - 1) })
	n.awaitRouted(s.channels)
}

// offer publishes count events at a fixed rate, and waits for their deliveries. It returns the latencies of the events
// that are sure to be sent: a delivery may be held in quiet hours, or superseded if it states facts.
func (s *installation) offer(n *node, prefix string, rate, count int) (took latency.Samples) {
	channels := make([]int, count)
	for i := range channels {
		channels[i] = int(s.busy.Uint64())
	}
	due, _ := n.schedule(seasonal(n), prefix, rate, count, func(i int) (supplier, lane string) { return s.channel(channels[i]) })
	for i, channel := range channels {
		if statesFacts(i) || s.quiet(channel) {
			continue
		}
		id := prefix + strconv.Itoa(i)
		n.Until("event "+id+" is delivered", 10*time.Millisecond, func() bool { return !s.vendor.at(id).IsZero() })
		took = append(took, s.vendor.at(id).Sub(due[i]))
	}
	return took
}

// seasonRun is one size of the season, and its results.
type seasonRun struct {
	*installation
	node       *node
	clickHouse int // its process ID
	latency    latency.Samples
	restMB     float64 // the node's memory before the load
}

// startSeason starts a node and fills it. It then restarts the node, so that the channels' history is on disk and their
// actors have stopped, as they would in a real season.
func (b *bench) startSeason(channels int) seasonRun {
	s := newInstallation(b.scaled(channels), b.startVendor())
	n := b.with(noSync, "shutdown=5m").start() // it may have many weddings to save
	s.connect(n)
	s.fill(n)
	n.mapAll()
	must.Do(n.Stop(b.Ctx))
	n.AddFlags("--set", "log.syncAlways=true", "--clickhouse", "embedded")
	n.restart()
	b.Cleanup(func() { _ = n.stop() }) // after a kill, its ClickHouse could write while the data is removed
	b.Until("the recorder has connected to ClickHouse", 500*time.Millisecond, func() bool {
		return strings.Contains(n.get("/metrics"), "\nwedsync_recorder_connected 1\n") // the metric does not exist before that
	})
	return seasonRun{installation: s, node: n, clickHouse: childOf(n.PID()), restMB: n.rss()}
}

// season offers the same load to a node with a season's channels, integrations and weddings, and to one with a tenth of
// them. A cost that differs between the two follows the size of the installation instead of the work.
func season(b *bench) []row {
	runs := []seasonRun{b.startSeason(seasonChannels / 10), b.startSeason(seasonChannels)}
	rate := b.scaled(seasonRate)
	count := rate * int(seasonTurn.Seconds())
	var uses []use
	analytics := cpuDuring([]int{runs[0].clickHouse, runs[1].clickHouse}, func() {
		uses = takeTurns([]*side{sideOf(nil, runs[0].node), sideOf(nil, runs[1].node)}, func(i, turn int) {
			if took := runs[i].offer(runs[i].node, prefixOf(turn), rate, count); turn > 0 {
				runs[i].latency = append(runs[i].latency, took...)
			}
		})
	})
	idle := b.idleShares([]int{runs[0].node.PID(), runs[1].node.PID(), runs[0].clickHouse, runs[1].clickHouse}, idleWatch)
	compare := func(what, format, target string, value func(i int) float64) row {
		return row{"  " + what, fmt.Sprintf(format+", "+format+": %.2f times", value(0), value(1), value(1)/value(0)), target}
	}
	return []row{
		{fmt.Sprintf("a season at %d events/s: channels", rate), fmt.Sprintf("%d, %d", runs[0].channels, runs[1].channels), ""},
		compare("the node's CPU time per 1,000 events", "%.2f s", "<= 1.3 times", func(i int) float64 { return perThousand(uses[i].cpu, turns*count) }),
		compare("ClickHouse's CPU time per 1,000 events", "%.2f s", "", func(i int) float64 { return perThousand(analytics[i], (1+turns)*count) }),
		compare("scheduled to received by the vendor, p50", "%.1f ms", "", func(i int) float64 { return runs[i].latency.Milliseconds(50) }),
		compare("scheduled to received by the vendor, p99", "%.0f ms", "", func(i int) float64 { return runs[i].latency.Milliseconds(99) }),
		compare("the node's memory after a restart", "%.0f MB", "", func(i int) float64 { return runs[i].restMB }),
		compare("the node's memory under load", "%.0f MB", "", func(i int) float64 { return uses[i].rss }),
		compare("the node's idle CPU use, in percent of a core", "%.1f %%", "", func(i int) float64 { return idle[i] }),
		compare("ClickHouse's idle CPU use", "%.1f %%", "", func(i int) float64 { return idle[2+i] }),
		compare("restart to ready", "%.1f s", "", func(i int) float64 { return runs[i].node.up.Seconds() }),
	}
}
