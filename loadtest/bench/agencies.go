package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
)

const agencyCount, agencyWeddings = 1000, 100

// agencies times one agency's list and preflight, first alone and then among the other agencies.
func agencies(b *bench) []row {
	n, count := b.with(noSync).start(), max(2, b.scaled(agencyCount))
	n.addAgencies(0, 1)
	var created struct{ Key string }
	n.call(http.MethodPost, "/api/keys", json.RawMessage(`{"name":"a0","owner":{"agencyId":"a0"},"scopes":["weddings:read"]}`), &created)
	own := nodeproc.NewClient(n.API.URL, created.Key)
	median := func(path string, want int) time.Duration {
		n.checkWeddings(own, path, want)
		return timings(300, func(int) { must.Get(own.Send(n.Ctx, http.MethodGet, path, nil)) }).Percentile(50)
	}
	list, preflight := median("/api/weddings", agencyWeddings), median("/api/preflight", 1)
	n.addAgencies(1, count)
	compare := func(what string, alone, among time.Duration) row {
		what = fmt.Sprintf("one agency's %s, p50: alone, among %d agencies with %d weddings", what, count, count*agencyWeddings)
		return row{what, fmt.Sprintf("%v, %v: %.2f times", alone, among, float64(among)/float64(alone)), "<= 1.3 times"}
	}
	return []row{compare("list", list, median("/api/weddings", agencyWeddings)), compare("preflight", preflight, median("/api/preflight", 1))}
}

// addAgencies creates the agencies from first to end-1 with their weddings, and waits until those are idle. A wedding
// belongs to the agency that its ID names.
func (n *node) addAgencies(first, end int) {
	n.Parallel(32, end-first, func(i int) {
		n.call(http.MethodPatch, "/api/agencies/a"+strconv.Itoa(first+i), map[string]string{"name": "Rose Weddings"}, nil)
	})
	n.createWeddings(first*agencyWeddings, end*agencyWeddings, func(id string, wedding int) string {
		return strings.Replace(timelineBody(id, wedding), `"coupleId":"`, fmt.Sprintf(`"coupleId":"agency.a%d.`, wedding/agencyWeddings), 1)
	})
	n.awaitIdleWeddings(longest)
	n.checkWeddings(n.API, "/api/weddings?agency=a"+strconv.Itoa(end-1), agencyWeddings)
}

// checkWeddings fails unless a list or a preflight has at least the wanted number of weddings, and no further page.
func (n *node) checkWeddings(api *nodeproc.Client, path string, want int) {
	var got struct {
		Items, Weddings []json.RawMessage
		Next            string
	}
	must.Do(api.Call(n.Ctx, http.MethodGet, path, nil, &got))
	if count := len(got.Items) + len(got.Weddings); count < want || got.Next != "" {
		must.Failf("%s has %d weddings and the next page %q, want at least %d on one page", path, count, got.Next, want)
	}
}
