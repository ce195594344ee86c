package main

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

const (
	adminIntegrations = 10_000
	adminRate         = 1_000 // deliveries a second
	overviewPage      = "/admin/integrations/channels"
)

// adminPages measures the admin page of a node with 10,000 integrations, 100 of which share 1,000 deliveries a
// second.
func adminPages(n *node) []row {
	v := n.startVendor()
	n.connectAll(v, adminIntegrations)
	return append(n.measurePages(), n.measurePageCost(v))
}

// adminPage names a page to open and says what to measure on it.
type adminPage struct {
	Name  string `json:"name"`
	Path  string `json:"path"`
	Find  string `json:"find,omitempty"`  // a search term that matches exactly one row
	Watch int    `json:"watch,omitempty"` // seconds to keep the page open
}

// pageStats is what loadtest/js/admin-bench.mjs reports for one page.
type pageStats struct {
	Name         string
	Bytes        float64
	Ready        float64 // ms
	Updates      float64
	Find, Filter float64 // ms
}

// most returns the page with the highest value.
func most(all []pageStats, of func(pageStats) float64) pageStats {
	return slices.MaxFunc(all, func(a, b pageStats) int { return cmp.Compare(of(a), of(b)) })
}

// measurePages opens every page once in Chromium, and then the live pages while events are published.
func (n *node) measurePages() []row {
	all := n.browse([]adminPage{
		{Name: "overview", Path: overviewPage, Find: "s7777"},
		{Name: "integration", Path: "/admin/integration/s7"},
		{Name: "SLO", Path: "/admin/slo"},
		{Name: "channel", Path: "/admin/channel/supplier:dashboard:s7:x"},
		{Name: "connecting", Path: "/admin/connect?vendor=whatsapp"},
		{Name: "mapping", Path: "/admin/mapping/all"},
		{Name: "cluster", Path: "/admin/cluster"},
	})
	var busy []pageStats
	n.during(func(i int) string { return "supplier:dashboard:s" + strconv.Itoa(i%suppliers) + ":x" }, func() {
		busy = n.browse([]adminPage{
			{Name: "overview", Path: overviewPage, Watch: 5}, {Name: "integration", Path: "/admin/integration/s7", Watch: 5}, {Name: "SLO", Path: "/admin/slo", Watch: 5},
		})
	})
	n.during(func(int) string { return "bench:tail" }, func() {
		busy = append(busy, n.browse([]adminPage{{Name: "a channel's tail", Path: "/admin/channel/bench:tail", Watch: 5}})...)
	})
	largest, slowest := most(all, func(p pageStats) float64 { return p.Bytes }), most(all, func(p pageStats) float64 { return p.Ready })
	liveliest, overview := most(busy, func(p pageStats) float64 { return p.Updates }), all[0]
	return []row{
		{"admin page with 10,000 integrations: total transfer", fmt.Sprintf("%.0f KB, %.0f KB for %s", overview.Bytes/1000, largest.Bytes/1000, largest.Name), "< 150 KB"},
		{"admin page with 10,000 integrations: time to interactive", fmt.Sprintf("%.0f ms, %.0f ms for %s", overview.Ready, slowest.Ready, slowest.Name), "< 1 s"},
		{"admin page with 10,000 integrations: search, filter by state", fmt.Sprintf("%.0f ms, %.0f ms", overview.Find, overview.Filter), ""},
		{"admin page at 1,000 events/s: updates per second", fmt.Sprintf("at most %.0f times (%s)", liveliest.Updates, liveliest.Name), "<= 10 times"},
	}
}

// during publishes 1,000 events a second while do runs.
func (n *node) during(channel func(i int) string, do func()) {
	var done atomic.Bool
	n.Together(func() {
		defer done.Store(true)
		do()
	}, func() {
		for !done.Load() {
			n.atRate(adminRate, adminRate, func(i int, _ time.Time) { must.Do(n.API.Publish(n.Ctx, channel(i), []byte(eventBody(channel(i), "")))) })
		}
	})
}

// browse opens the pages in Chromium, one at a time.
func (n *node) browse(pages []adminPage) (all []pageStats) {
	input := must.Get(json.Marshal(map[string]any{"url": n.API.URL, "key": n.API.Key, "pages": pages}))
	cmd := exec.CommandContext(n.Ctx, "node", "admin-bench.mjs")
	cmd.Dir, cmd.Stdin, cmd.Stderr = "loadtest/js", bytes.NewReader(input), os.Stderr
	out, err := cmd.Output()
	if err != nil {
		must.Failf("running loadtest/js/admin-bench.mjs (run \"make deps\" first, and start bench from the repository root): %w", err)
	}
	for line := range bytes.Lines(out) {
		var one pageStats
		must.Do(json.Unmarshal(line, &one))
		all = append(all, one)
	}
	return all
}

// measurePageCost compares the node's CPU use with and without 50 open pages, in alternating turns.
func (n *node) measurePageCost(v *vendor) row {
	var pages []string
	for i := range 25 {
		pages = append(pages, overviewPage+[]string{"", "?state=failing", "?q=s7", "?vendor=studiocloud", "?page=2"}[i%5], "/admin/integration/s"+strconv.Itoa(i))
	}
	cookie := n.signIn()
	n.turn(v, cookie, nil) // a warm-up
	const turns = 4        // per variant
	var used, without float64
	for i := range 2 * turns {
		if i%4 < 2 {
			used += 100 * n.turn(v, cookie, pages) / turns
		} else {
			without += 100 * n.turn(v, cookie, nil) / turns
		}
	}
	return row{
		"50 open admin pages, 25 with 10,000 integrations, at 1,000 deliveries/s",
		fmt.Sprintf("%.1f %% of a core (node: %.1f %% with the pages, %.1f %% without)", used-without, used, without), "< 5 %",
	}
}

// turn delivers 1,000 events a second while the pages are open, and returns the node's CPU use in cores.
func (n *node) turn(v *vendor, cookie *http.Cookie, pages []string) float64 {
	var watchers sync.WaitGroup
	defer watchers.Wait()
	watching, stop := context.WithCancel(n.Ctx)
	defer stop()
	open := newCounter(1)
	for _, page := range pages {
		watchers.Go(func() { n.Try(func() { n.watch(watching, cookie, page, open.increment) }) })
	}
	must.Do(open.await(n.Ctx, int64(len(pages))))
	const count = 5 * adminRate
	end := v.taken.Load() + count
	return useOf([]target{n.target()}, func() {
		n.atRate(adminRate, count, func(i int, _ time.Time) { n.publish("s"+strconv.Itoa(i%suppliers), "x", "") })
		must.Do(v.taken.await(n.Ctx, end))
	}).processors()
}

// signIn begins a session of the admin page.
func (n *node) signIn() *http.Cookie {
	req := must.Get(http.NewRequestWithContext(n.Ctx, http.MethodPost, n.API.URL+"/admin/sign-in", strings.NewReader(url.Values{"key": {n.API.Key}}.Encode())))
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	resp := must.Get(http.DefaultTransport.RoundTrip(req))
	_ = resp.Body.Close()
	if len(resp.Cookies()) == 0 {
		must.Failf("sign-in returned %s and no cookie", resp.Status)
	}
	return resp.Cookies()[0]
}

// watch reads a page's live updates until ctx is done. It calls begun after the first update.
func (n *node) watch(ctx context.Context, cookie *http.Cookie, page string, begun func()) {
	path, query, _ := strings.Cut(page, "?")
	req := must.Get(http.NewRequestWithContext(ctx, http.MethodGet, n.API.URL+path+"/live?"+query, nil))
	req.AddCookie(cookie)
	req.Header.Set("Accept-Encoding", "gzip") // set explicitly, because the transport's own decompression buffers
	resp := must.Get(http.DefaultTransport.RoundTrip(req))
	defer func() { _ = resp.Body.Close() }()
	unzipped, err := gzip.NewReader(resp.Body)
	if err != nil {
		must.Failf("%s returned %s without gzip compression: %w", page, resp.Status, err)
	}
	lines := bufio.NewScanner(unzipped)
	lines.Buffer(nil, 1<<20)
	for first := true; lines.Scan(); {
		if first && strings.HasPrefix(lines.Text(), "event: ") {
			first = false
			begun()
		}
	}
	if ctx.Err() == nil {
		must.Failf("%s ended (%s): %w", page, resp.Status, lines.Err())
	}
}
