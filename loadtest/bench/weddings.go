package main

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// weddings measures a node that stores many weddings, and what facts cost an event.
func weddings(b *bench) []row { return append(storedWeddings(b), factRates(b)...) }

// seasonDays is the number of days over which the weddings are spread.
const seasonDays = 365

// ceremonyOf returns the nth of the season's ceremony times. The season begins tomorrow.
func ceremonyOf(n int) time.Time {
	return time.Now().UTC().Truncate(24*time.Hour).AddDate(0, 0, 1+n%seasonDays).Add(10*time.Hour + time.Duration(n/seasonDays%480)*time.Minute)
}

// numberIn returns the number at the end of an event's ID.
func numberIn(id string) int {
	n, _ := strconv.Atoi(id[strings.LastIndexByte(id, '-')+1:])
	return n
}

// timelineBody is an event that moves the start of the nth wedding.
func timelineBody(id string, n int) string {
	start := ceremonyOf(n).Add(time.Duration(crc32.ChecksumIEEE([]byte(id))%3600) * time.Second)
	return fmt.Sprintf(`{"id":%q,"type":"timeline.updated","payload":{"coupleId":"w%d","coupleName":"Amélie & Jonas %d",`+
		`"venue":"Château de Vaux, Orangerie","ceremonyTime":%q,"guestCount":140,"timeZone":"Europe/Paris","notes":%q}}`,
		id, n, n, start.Format(time.RFC3339), notes)
}

// createWeddings publishes one event for each wedding from first to end-1, and waits until all are routed. The node must
// have had no events except those for the earlier weddings.
func (n *node) createWeddings(first, end int, body func(id string, wedding int) string) {
	stating := n.target()
	stating.body = func(_, id string) string { return body(id, first+numberIn(id)%(end-first)) }
	n.flood(manyPublishers, []target{stating}, prefixOf(first), end-first, func(i int) (supplier, lane string) { return "s" + strconv.Itoa(i%1000), "x" })
	n.awaitRouted(end)
}

// storedWeddings creates the weddings, waits until their actors are idle, and reads them. The node does not sync, which
// speeds up loading and does not affect reads.
func storedWeddings(b *bench) []row {
	defer b.Section()()
	n := b.with(noSync).start()
	took := timed(func() { n.createWeddings(0, b.weddings, timelineBody) })
	busy := n.rss()
	actors := n.awaitIdleWeddings(3 * time.Minute)
	rows := []row{
		{fmt.Sprintf("creating %d weddings from events, unsynced", b.weddings), fmt.Sprintf("%.0f/s", float64(b.weddings)/took.Seconds()), ""},
		{"wedding actors in memory once idle", fmt.Sprintf("%.0f", actors), "0"},
		{"resident memory", fmt.Sprintf("%.0f MB; %.0f MB right after creating them", n.rss(), busy), "< 400 MB"},
	}
	return append(rows, readWeddings(n, b.weddings)...)
}

// readWeddings times reading random weddings, and listing each day. The lists must add up to all weddings.
func readWeddings(n *node, count int) []row {
	one := timings(2000, func(int) { n.get("/api/weddings/w" + strconv.Itoa(rand.IntN(count))) })
	listed := 0
	// There is one more day, in case midnight has passed since loading began.
	day := timings(seasonDays+1, func(i int) { listed += n.listDay(ceremonyOf(0).AddDate(0, 0, i-1).Format(time.DateOnly)) })
	if listed != count {
		must.Failf("the days' lists have %d weddings, want %d", listed, count)
	}
	return []row{
		{"reading one wedding: p50, p99", medianAndTail(one), "< 5 ms"},
		{fmt.Sprintf("listing a day's %d weddings, all pages: p50, p99", count/seasonDays), medianAndTail(day), "< 100 ms"},
	}
}

// listDay reads every page of a day's weddings, and returns their number.
func (n *node) listDay(day string) (count int) {
	query := url.Values{"from": {day}, "to": {day}, "limit": {"1000"}}
	for {
		var page struct {
			Items []json.RawMessage
			Next  string
		}
		n.call(http.MethodGet, "/api/weddings?"+query.Encode(), nil, &page)
		if count += len(page.Items); page.Next == "" {
			return count
		}
		query.Set("after", page.Next)
	}
}

// factRates compares the delivery rates of events with and without facts, and of an earlier build. Each event with
// facts changes a different wedding than the others of its turn.
func factRates(b *bench) []row {
	events := min(windowEvents, max(b.weddings, turns))
	b = b.with("log.syncAlways=true")
	sides := []*side{b.one(1), b.one(1)}
	sides[1].targets[0].body = func(_, id string) string { return timelineBody(id, numberIn(id)%(events/turns)) }
	if b.before != "" {
		sides = append(sides, b.earlier().one(1))
	}
	runs := b.inTurns(events, 1000, sides...)
	rows := []row{
		{"events without facts: rate, CPU time per 1,000, memory", runs[0].String(), ""},
		{"events with facts", runs[1].String(), ""},
		{"  the rate relative to events without facts", fmt.Sprintf("%.2f", runs[1].rate/runs[0].rate), ">= 0.6"},
	}
	if b.before == "" {
		return rows
	}
	return append(rows,
		row{"events without facts, on the earlier build", runs[2].String(), ""},
		row{"  this build's rate relative to the earlier build", fmt.Sprintf("%.2f", runs[0].rate/runs[2].rate), ">= 0.95"},
	)
}
