package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

// weddings measures a node that stores many weddings, and what facts cost an event.
func weddings(ctx context.Context, b *bench) ([]row, error) {
	stored, err := storedWeddings(ctx, b)
	if err != nil {
		return nil, err
	}
	rates, err := factRates(ctx, b)
	return append(stored, rates...), err
}

// seasonDays is the number of days over which the weddings are spread.
const seasonDays = 365

// ceremonyOf returns the nth of the season's ceremony times. The season begins tomorrow.
func ceremonyOf(n int) time.Time {
	return time.Now().UTC().Truncate(24*time.Hour).AddDate(0, 0, 1+n%seasonDays).Add(10*time.Hour + time.Duration(n/seasonDays%480)*time.Minute)
}

// factsBody is like eventBody, for an event that states facts. The number at the end of its ID chooses one of count
// weddings.
func factsBody(count int) func(channel, id string) string {
	return func(_, id string) string { return timelineBody(id, numberIn(id)%count) }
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

// stating is a target whose publishers send events with facts.
type stating struct {
	target
	weddings int
}

func (s stating) publisher() (*publisher, error) {
	p, err := s.target.publisher()
	if err == nil {
		p.body = factsBody(s.weddings)
	}
	return p, err
}

// storedWeddings creates the weddings by publishing one event for each, waits until their actors are idle, and reads
// them. The node does not sync, which speeds up loading and does not affect reads.
func storedWeddings(ctx context.Context, b *bench) ([]row, error) {
	n, err := b.start(ctx, "--set", "log.syncAlways=false")
	if err != nil {
		return nil, err
	}
	defer func() { _ = n.stop(context.WithoutCancel(ctx)) }()
	begun := time.Now()
	err = floodTo(ctx, many.clients, []stating{{n, b.weddings}}, prefixOf(0), int64(b.weddings), func(_ context.Context, i int64) (supplier, lane string) {
		return "s" + strconv.FormatInt(i%1000, 10), "x"
	})
	if err != nil {
		return nil, err
	}
	if _, err := n.awaitMetric(ctx, "wedsync_events_routed_total", longest, func(routed float64) bool { return routed >= float64(b.weddings) }); err != nil {
		return nil, err
	}
	took := time.Since(begun)
	busy, err := n.rss()
	if err != nil {
		return nil, err
	}
	actors, err := n.awaitMetric(ctx, "wedsync_wedding_actors", 3*time.Minute, func(actors float64) bool { return actors == 0 })
	if err != nil {
		return nil, err
	}
	idle, err := n.rss()
	if err != nil {
		return nil, err
	}
	reads, err := readWeddings(ctx, n, b.weddings)
	return append([]row{
		{fmt.Sprintf("creating %d weddings from events, unsynced", b.weddings), fmt.Sprintf("%.0f/s", float64(b.weddings)/took.Seconds()), ""},
		{"wedding actors in memory once idle", fmt.Sprintf("%.0f", actors), "0"},
		{"resident memory", fmt.Sprintf("%.0f MB; %.0f MB right after creating them", idle, busy), "< 400 MB"},
	}, reads...), err
}

// awaitMetric polls a metric without labels until done accepts its value or the time is up. It returns the last value.
func (n *node) awaitMetric(ctx context.Context, name string, limit time.Duration, done func(float64) bool) (float64, error) {
	for end := time.Now().Add(limit); ; {
		text, err := n.api.Send(ctx, http.MethodGet, "/metrics", nil)
		if err != nil {
			return 0, err
		}
		var value float64
		_, rest, _ := strings.Cut(string(text), "\n"+name+" ")
		if _, err := fmt.Sscan(rest, &value); err != nil {
			return 0, fmt.Errorf("read the metric %s: %w", name, err)
		}
		if done(value) || time.Now().After(end) {
			return value, nil
		}
		if err := nodeproc.Sleep(ctx, 500*time.Millisecond); err != nil {
			return 0, err
		}
	}
}

// readWeddings times reading random weddings, and listing each day. The lists must add up to all weddings.
func readWeddings(ctx context.Context, n *node, count int) ([]row, error) {
	one, day, listed := newHistogram(), newHistogram(), 0
	for range 2000 {
		id, begun := "w"+strconv.Itoa(rand.IntN(count)), time.Now() // #nosec G404 -- any wedding will do
		_, err := n.api.Send(ctx, http.MethodGet, "/api/weddings/"+id, nil)
		if err := errors.Join(err, one.RecordValue(time.Since(begun).Microseconds())); err != nil {
			return nil, err
		}
	}
	for i := range seasonDays + 1 { // one more, in case midnight has passed since loading began
		begun := time.Now()
		found, err := n.listDay(ctx, ceremonyOf(0).AddDate(0, 0, i-1).Format(time.DateOnly))
		if err := errors.Join(err, day.RecordValue(time.Since(begun).Microseconds())); err != nil {
			return nil, err
		}
		listed += found
	}
	if listed != count {
		return nil, fmt.Errorf("the days' lists have %d weddings, want %d", listed, count)
	}
	return []row{
		{"reading one wedding: p50, p99", fmt.Sprintf("%v, %v", quantile(one, 50), quantile(one, 99)), "< 5 ms"},
		{fmt.Sprintf("listing a day's %d weddings, all pages: p50, p99", count/seasonDays), fmt.Sprintf("%v, %v", quantile(day, 50), quantile(day, 99)), "< 100 ms"},
	}, nil
}

// listDay reads every page of a day's weddings, and returns their number.
func (n *node) listDay(ctx context.Context, day string) (count int, err error) {
	query := url.Values{"from": {day}, "to": {day}, "limit": {"1000"}}
	for {
		var page struct {
			Items []json.RawMessage
			Next  string
		}
		if err := n.api.Call(ctx, http.MethodGet, "/api/weddings?"+query.Encode(), nil, &page); err != nil {
			return 0, err
		}
		if count += len(page.Items); page.Next == "" {
			return count, nil
		}
		query.Set("after", page.Next)
	}
}

// factRates compares the delivery rates of events with and without facts, and of an earlier build. Each event with
// facts changes a different wedding than the others of its turn.
func factRates(ctx context.Context, b *bench) ([]row, error) {
	events := min(windowEvents, max(b.weddings, turns))
	synced := func(b *bench) startSide { return b.one(1, "--set", "log.syncAlways=true") }
	starts := []startSide{synced(b), func(ctx context.Context, s *side) error {
		err := synced(b)(ctx, s)
		for i, t := range s.targets {
			s.targets[i] = stating{t, events / turns}
		}
		return err
	}}
	if b.before != "" {
		old, err := b.earlier(ctx)
		if err != nil {
			return nil, err
		}
		starts = append(starts, synced(old))
	}
	runs, err := inTurnsOf(ctx, events, 1000, starts...)
	if err != nil {
		return nil, err
	}
	rows := []row{
		{"events without facts: rate, CPU time per 1,000, memory", runs[0].String(), ""},
		{"events with facts", runs[1].String(), ""},
		{"  the rate relative to events without facts", fmt.Sprintf("%.2f", runs[1].rate/runs[0].rate), ">= 0.6"},
	}
	if b.before == "" {
		return rows, nil
	}
	return append(rows,
		row{"events without facts, on the earlier build", runs[2].String(), ""},
		row{"  this build's rate relative to the earlier build", fmt.Sprintf("%.2f", runs[0].rate/runs[2].rate), ">= 0.95"},
	), nil
}
