package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/checker"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// Even-numbered channels belong to suppliers and odd-numbered ones to couples. Each kind has its own
// integrations, which are named after their vendors.
var kinds = [2]struct{ prefix, pattern string }{
	{"supplier:dashboard:", "supplier:dashboard:{supplierId}"},
	{"couple:updates:", "couple:updates:{coupleId}"},
}

func routes(kind int) []string {
	return [2][]string{{"studiocloud", "venuemaster", "webhook"}, {"eventplanning", "slack"}}[kind]
}

// owned is the vendor whose integration belongs to one couple of the first round. A mapping targets it for all
// couples, but it must not receive other couples' events.
const owned = "irisworks"

var ownedBy = strings.TrimPrefix(channelName("r0", 1), kinds[1].prefix)

// routesOf returns the integrations that must receive a channel's events.
func (s *stage) routesOf(ch int, channel string) []string {
	if ch >= channels {
		return plannerRoutes()
	}
	if channel == kinds[1].prefix+ownedBy {
		return append(routes(ch%2), owned)
	}
	return routes(ch % 2)
}

// inbound is the vendor that sends webhooks, which are published on couples' channels.
const inbound = "webhook"

const (
	// flakyVendor goes down periodically, independent of other faults, so that its deliveries are parked.
	flakyVendor = "venuemaster"
	// digestVendor receives digests, so that its deliveries are held in the log until they are due.
	digestVendor = "slack"
	window       = 2 * time.Second
)

// outages repeatedly takes flakyVendor down for a few seconds, until ctx is done.
func (s *stage) outages(ctx context.Context, rng *rand.Rand) {
	faults := s.sims.Lookup(flakyVendor).Faults()
	for nodeproc.Sleep(ctx, time.Duration(6+rng.IntN(10))*time.Second) == nil {
		restore := faults.Add(vendors.Fault{Status: http.StatusServiceUnavailable})
		_ = nodeproc.Sleep(ctx, time.Duration(2+rng.IntN(7))*time.Second)
		restore()
	}
}

// fillQueue fills the work queue with deliveries for a paused integration, and then disables that integration.
func fillQueue(s *stage) []int {
	in, secrets := s.sims.Lookup(inbound).Integration("hoarder")
	in.Paused = &event.Pause{Reason: "chaos", By: "admin:chaos"}
	c := s.nodes[s.rng.IntN(s.size())].API
	must.Do(c.Connect(s.Ctx, in, secrets))
	must.Do(c.Map(s.Ctx, event.Mapping{ID: "hoard", Pattern: "hoard:{n}", Targets: []event.Target{{Integration: in.ID}}}))
	large := must.Get(json.Marshal(map[string]any{"type": eventType, "payload": map[string]any{"coupleId": "h", "a": longText, "b": longText, "c": longText}}))
	for range 100 {
		must.Do(c.Publish(s.Ctx, "hoard:1", large))
	}
	s.Sleep(10 * time.Second)
	in.Disabled = true
	must.Do(c.Connect(s.Ctx, in, secrets))
	return nil
}

var longText = strings.Repeat("x", 60<<10)

// connect creates the integrations, each backed by its vendor's simulator.
func (s *stage) connect() {
	ceremonyTime := fmt.Sprint(time.Now().Year()+1, "-06-12T16:00:00+02:00")
	for kind, k := range kinds {
		var targets []event.Target
		if kind == 1 {
			in, secrets := s.integration(owned)
			in.Owner, in.Limits.PerSecond, in.Limits.Burst = map[string]string{"coupleId": ownedBy}, 1000, 1000
			must.Do(s.nodes[0].API.Connect(s.Ctx, in, secrets))
			targets = append(targets, event.Target{Integration: owned})
		}
		for _, name := range routes(kind) {
			in, secrets := s.integration(name)
			in.Limits.PerSecond, in.Limits.Burst = 1000, 1000 // Slack's own is one a second
			if name == inbound {
				in.Channel, in.Limits.WebhooksPerHour = kinds[1].pattern, 1_000_000
			}
			must.Do(s.nodes[0].API.Connect(s.Ctx, in, secrets))
			target := event.Target{Integration: name}
			if name == digestVendor {
				target.Digest = &event.Digest{Window: event.Duration(window)}
			}
			targets = append(targets, target)
		}
		id := fmt.Sprintf("kind-%d", kind)
		fields := map[string]string{"ceremonyTime": strconv.Quote(ceremonyTime)} // the vendors require one
		m := event.Mapping{ID: id, Pattern: k.pattern, When: "not (" + ofPlannedWedding + ")", Targets: targets, Fields: fields}
		must.Do(s.nodes[0].API.Map(s.Ctx, m))
	}
	s.mapPlanners()
	must.Do(s.nodes[0].API.Publish(s.Ctx, "chaos:begins", []byte(`{"type":"chaos.begins","payload":{}}`))) // see history.Behind
}

// A mark identifies an event across all protocols. It appears in the notes and in a field that digests list. Neither
// is a fact of the wedding, so a mark never causes an event to be superseded.
var marks = regexp.MustCompile(`\b(r\d+)c(\d+)-\d+\b`)

func markOf(round string, ch, n int) string { return fmt.Sprintf("%sc%d-%d", round, ch, n) }

// channelName returns the name of one of a round's channels.
func channelName(round string, ch int) string {
	if ch >= channels {
		return fmt.Sprintf("%s%sc%d", plannerPrefix, round, ch)
	}
	return fmt.Sprintf("%s%sc%d", kinds[ch%2].prefix, round, ch)
}

// marked returns the first mark in text and its channel, or empty strings if there is none.
func marked(text []byte) (mark, channel string) {
	found := marks.FindSubmatch(text)
	if found == nil {
		return "", ""
	}
	ch, err := strconv.Atoi(string(found[2]))
	if err != nil {
		return "", ""
	}
	return string(found[0]), channelName(string(found[1]), ch)
}

// markIn is the mark in an event.
func markIn(event []byte) string {
	mark, _ := marked(event)
	return mark
}

// received records a call to a vendor.
func (s *stage) received(r vendors.Receipt) {
	all := marks.FindAllString(string(r.Body), -1) // a digest has several
	_, channel := marked(r.Body)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.arrivals.Add(1)
	switch {
	case r.Vendor == flakyVendor && r.Status == http.StatusServiceUnavailable:
	case s.notePassedOn(r):
	case !r.Taken || len(all) == 0:
		s.strange = append(s.strange, fmt.Sprintf("%s responded %d to %s: %.300s", r.Vendor, r.Status, r.ID, r.Body))
	case strings.HasPrefix(channel, plannerPrefix) && s.noteValues(r, channel, all[0]): // a correction has no receipt
	default:
		all = lastOccurrences(all)
		for _, mark := range all {
			s.receipts = append(s.receipts, checker.Receipt{Integration: r.Vendor, Channel: channel, EventID: mark, DeliveryID: r.ID, At: r.At})
		}
		if more := uncounted.FindSubmatch(r.Body); more != nil && r.Vendor == digestVendor {
			n, _ := strconv.Atoi(string(more[1]))
			s.truncated = append(s.truncated, truncatedDigest{s.receipts[len(s.receipts)-len(all)], n})
		}
	}
}

// lastOccurrences removes duplicate marks, keeping the last of each. A digest's title repeats one of its events.
func lastOccurrences(marks []string) []string {
	var last []string
	for i, mark := range marks {
		if !slices.Contains(marks[i+1:], mark) {
			last = append(last, mark)
		}
	}
	return last
}

// truncatedDigest is a digest that counts its oldest events instead of listing them.
type truncatedDigest struct {
	first checker.Receipt // the first event that it lists
	more  int             // the number of unlisted events before first
}

var uncounted = regexp.MustCompile(`(\d+) more\b`)

// receiptsOf returns the vendors' receipts for a round. Those for the events that a digest only counts are looked up in
// the round's logs, and precede those for the events that it lists.
func (s *stage) receiptsOf(round string, logs map[string][]checker.Entry) (all []checker.Receipt) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.truncated {
		log := logs[c.first.Channel]
		at := slices.IndexFunc(log, func(e checker.Entry) bool { return e.EventID == c.first.EventID })
		for _, e := range log[max(0, at-c.more):max(0, at)] {
			r := c.first
			r.EventID = e.EventID
			all = append(all, r)
		}
	}
	return slices.DeleteFunc(append(all, s.receipts...), func(r checker.Receipt) bool { return !strings.HasPrefix(r.EventID, round+"c") })
}

// deliveries returns the IDs of the deliveries that vendors received.
func (s *stage) deliveries() map[string]bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	ids := map[string]bool{}
	for _, r := range s.receipts {
		ids[r.DeliveryID] = true
	}
	return ids
}
