package actors_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// desk is a vendor that overwrites its values with those in each request that it accepts.
type desk struct {
	t        testing.TB
	mu       sync.Mutex
	answer   func(venue string) int // may block
	accepted []string               // the venue and the guest count of each request, or else its type
}

// desk connects a desk to the channels that match a pattern.
func (n *node) desk(pattern string, targets ...event.Target) *desk {
	n.t.Helper()
	d := &desk{t: n.t, answer: func(string) int { return http.StatusOK }}
	server := httptest.NewServer(d)
	n.t.Cleanup(server.Close)
	settings := json.RawMessage(fmt.Sprintf(`{"url":%q,"signature":"none"}`, server.URL))
	if _, err := n.registry.Put(n.t.Context(), event.Integration{ID: "desk", Vendor: "webhook", Category: event.VenueManagement, Everybody: true, Settings: settings}); err != nil {
		n.t.Fatal(err)
	}
	targets = append(targets, event.Target{})[:1]
	targets[0].Integration = "desk"
	if _, err := n.registry.PutMapping(n.t.Context(), event.Mapping{ID: "desk", Pattern: pattern, Targets: targets}); err != nil {
		n.t.Fatal(err)
	}
	return d
}

func (d *desk) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var body struct {
		Type string
		Data struct {
			Venue      string
			GuestCount json.Number
		}
	}
	if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
		d.t.Error(err)
	}
	d.mu.Lock()
	answer := d.answer
	d.mu.Unlock()
	status := answer(body.Data.Venue)
	d.mu.Lock()
	defer d.mu.Unlock()
	if status == http.StatusOK {
		d.accepted = append(d.accepted, cmp.Or(body.Data.Venue+body.Data.GuestCount.String(), body.Type))
	}
	w.WriteHeader(status)
}

// on sets the response to requests with one venue. The desk accepts all others.
func (d *desk) on(venue string, answer func() int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.answer = func(got string) int {
		if got == venue {
			return answer()
		}
		return http.StatusOK
	}
}

// stall delays the requests with one venue until release is called, and then responds with status. arrived waits for
// the first request.
func (d *desk) stall(venue string, status int) (arrived, release func()) {
	first, gate := make(chan struct{}), make(chan struct{})
	note, release := sync.OnceFunc(func() { close(first) }), sync.OnceFunc(func() { close(gate) })
	d.t.Cleanup(release)
	d.on(venue, func() int {
		note()
		<-gate
		return status
	})
	return func() {
		d.t.Helper()
		select {
		case <-first:
		case <-time.After(testkit.Timeout):
			d.t.Fatalf("no request with %s", venue)
		}
	}, release
}

func (d *desk) got() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return strings.Join(d.accepted, " ")
}

func (d *desk) await(want string) {
	d.t.Helper()
	testkit.EventuallyEqual(d.t, "the accepted requests", want, d.got)
}

// news is an event about the wedding "lena4", unless its payload names another.
type news struct {
	channel, kind, payload string // by default, timeline.updated on couple:updates:lena
	late                   time.Duration
	supplier               string // its author, if that is not the product
}

const (
	lenaUpdates = "couple:updates:lena4"
	lenaPlans   = "couple:plans:lena4"
)

// announce appends an event and returns its position.
func (n *node) announce(e news) uint64 {
	n.t.Helper()
	now := n.now().UTC()
	ev := &event.Event{
		V: event.Version, ID: fmt.Sprint("e", time.Now().UnixNano()), Channel: cmp.Or(e.channel, lenaUpdates), Type: cmp.Or(e.kind, "timeline.updated"),
		Payload: json.RawMessage("{" + e.payload + "}"), OccurredAt: now.Add(-e.late), AcceptedAt: now, Source: "api",
	}
	if e.supplier != "" {
		ev.Author = facts.Owner{facts.SupplierVar: e.supplier}
	}
	done, err := n.journal.Append(n.t.Context(), ev)
	if err != nil {
		n.t.Fatal(err)
	}
	return done.Seq
}

// record waits until a wedding's record satisfies want, and returns it.
func (n *node) record(id string, want func(*wedding.Wedding) bool) (w *wedding.Wedding) {
	n.t.Helper()
	testkit.Eventually(n.t, "the expected record of "+id, func() (string, bool) {
		var err error
		w, err = n.Weddings().Get(n.t.Context(), id)
		data, _ := json.Marshal(w)
		return fmt.Sprint(string(data), err), err == nil && want(w)
	})
	return w
}

// converged waits until a wedding is at a place and has no delivery left, and all its recipients know the place.
func (n *node) converged(id, place string) *wedding.Wedding {
	n.t.Helper()
	return n.record(id, func(w *wedding.Wedding) bool {
		return w.Facts.Location() == place && !slices.ContainsFunc(w.Recipients, func(r *tracking.Recipient) bool {
			return len(r.Pending)+len(r.Owed) > 0 || !w.Tracker().HasCurrent(r, facts.Place)
		})
	})
}

// knows waits until a recipient of the wedding "lena4" holds a place.
func (n *node) knows(place string) {
	n.t.Helper()
	n.record("lena4", func(w *wedding.Wedding) bool {
		return slices.ContainsFunc(w.Recipients, func(r *tracking.Recipient) bool { return r.Delivered[facts.Place].Value == place })
	})
}
