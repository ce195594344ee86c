package demo

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/vendors"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// The IDs of the demo's couple, integrations and channels.
const (
	coupleID = "cpl_7Qm2x"

	studio   = "studio-cloud"
	venue    = "venue-master"
	caterer  = "caterer-slack"
	whatsapp = "couple-whatsapp"
	email    = "guests-email"

	studioOwner = "42"
	dashboard   = "supplier:dashboard:" + studioOwner
	updates     = "couple:updates:" + coupleID
	milestone   = "journey:milestone:" + coupleID
)

// system is an integration, its vendor, and its name in the story.
type system struct{ vendor, integration, name string }

var (
	crm      = system{"studiocloud", studio, "Studio Cloud"}
	phone    = system{"whatsapp", whatsapp, "WhatsApp"}
	slack    = system{"slack", caterer, "Slack"}
	guests   = system{"email", email, "Email"}
	location = system{"venuemaster", venue, "VenueMaster"}
)

func (to system) as(name string) system { return system{to.vendor, to.integration, name} }

// stage holds the state of a running demo. Its methods fail through package must.
type stage struct {
	Config
	*must.Scope // of the current scene

	story   *story
	begun   time.Time
	result  Result
	couple  func(ctx context.Context, channel string, e wsclient.Event) // publishes as Amélie
	events  watchList[event.Event]
	notices watchList[event.Event] // to the planner: answers and requests to call
	healths watchList[event.Health]
	due     watchList[expectedDelivery]
}

// year returns the year of the weddings. It lies ahead, because nobody is notified about a wedding that is over.
func (s *stage) year() int { return s.begun.Year() + 1 }

// dated replaces each YYYY in text with the year of the weddings.
func (s *stage) dated(text string) string {
	return strings.ReplaceAll(text, "YYYY", strconv.Itoa(s.year()))
}

// setUp connects the vendors and the clients.
func (s *stage) setUp() {
	s.story.begin("Setting up the demo on %s", s.Node.URL)
	s.connectVendors()
	viewer := s.dial(must.Get(s.Node.Token("jonas", "", []string{"**", event.PlannerChannel + "*"}, nil)))
	for channel, saw := range map[string]func(event.Event){
		dashboard: s.events.add, updates: s.events.add, milestone: s.events.add, herDashboard: s.events.add,
		"integration:health:*": s.sawHealth, event.PlannerChannel + coupleID: s.notices.add,
	} {
		must.Do(viewer.Subscribe(s.Ctx, wsclient.Subscribe{Channel: channel, Publication: func(p wsclient.Publication) {
			if e, err := p.Event(); err == nil {
				saw(*e)
			}
		}}))
	}
	own, by := []string{dashboard, updates, milestone}, "Go client"
	if token := must.Get(s.Node.Token("amelie", coupleID, own, own)); s.SDK != "" {
		s.couple, by = s.startSDK(token).publish, "JavaScript SDK"
	} else {
		client := s.dial(token)
		s.couple = func(ctx context.Context, channel string, e wsclient.Event) { must.Do(client.Publish(ctx, channel, e)) }
	}
	s.story.step("Amélie is connected (%s), Jonas watches (Go client)", by)
}

func (s *stage) webSocketURL() string {
	return "ws" + strings.TrimPrefix(s.Node.URL, "http") + "/connection/websocket"
}

func (s *stage) dial(token string) *wsclient.Client {
	client := must.Get(wsclient.Dial(s.Ctx, s.webSocketURL(), token))
	s.Cleanup(func() { _ = client.Close() })
	return client
}

// call sends a request to the node's API. in and out may be nil.
func (s *stage) call(method, path string, in, out any) {
	must.Do(s.Node.Call(s.Ctx, method, path, in, out))
}

func (s *stage) connect(in event.Integration, secrets event.Secrets) {
	must.Do(s.Node.Connect(s.Ctx, in, secrets))
}

// route stores a mapping that sends one type of events to integrations.
func (s *stage) route(id, pattern, kind string, integrations ...string) {
	m := event.Mapping{ID: id, Pattern: pattern, Types: []string{kind}}
	for _, in := range integrations {
		m.Targets = append(m.Targets, event.Target{Integration: in})
	}
	must.Do(s.Node.Map(s.Ctx, m))
}

func (s *stage) sawHealth(e event.Event) {
	var h event.Health
	if json.Unmarshal(e.Payload, &h) == nil {
		s.healths.add(h)
	}
}

// connectVendors creates an integration for each simulator, and the mappings for the scenes.
func (s *stage) connectVendors() {
	for _, to := range []system{crm, location, slack, phone, guests} {
		in, secrets := s.Vendors.Lookup(to.vendor).Integration(to.integration)
		in.Limits.Unpaced = true // the scenes compress days into seconds
		switch to {
		case crm:
			in.Owner = map[string]string{"supplierId": studioOwner}
		case location:
			in.Channel = "couple:updates:{coupleId}"
		case phone:
			in.Limits.PerRecipient = event.Duration(250 * time.Millisecond) // the default of 6 s would slow the demo down
		}
		s.connect(in, secrets)
	}
	must.Do(s.Node.Map(s.Ctx, event.Mapping{
		ID: "timeline", Pattern: "supplier:dashboard:{supplierId}", Types: []string{"booking.confirmed", "timeline.updated"},
		Targets: []event.Target{{Category: event.PhotographyCRM}},
	}))
	s.route("timeline-guests", dashboard, "timeline.updated", email)
	s.route("capacity", "couple:updates:*", "capacity.changed", caterer)
	s.route("guests", "couple:updates:*", "guest_count.changed", venue)
	s.route("cascade", "journey:milestone:{coupleId}", "wedding.date_changed", studio, venue, whatsapp, caterer, email)
	s.story.step("5 vendors connected: %s", strings.Join([]string{studio, venue, caterer, whatsapp, email}, ", "))
}

// publish publishes an event as the couple, and waits until the viewer receives it.
func (s *stage) publish(channel, kind, id, payload string) {
	s.couple(s.Ctx, channel, wsclient.Event{Type: kind, ID: id, Payload: json.RawMessage(payload)})
	s.seen(id)
}

// seen waits until the viewer has received an event, and returns it.
func (s *stage) seen(id string) event.Event {
	return s.events.await(s.Ctx, "Jonas sees "+id, 1, func(e event.Event) bool { return e.ID == id })[0]
}

// passedOn waits until the wedding has passed an event's change on to a channel, and returns the ID that it has there.
func (s *stage) passedOn(id, channel string) string {
	return s.events.await(s.Ctx, id+" reaches "+channel, 1, func(e event.Event) bool {
		cause := e.OwnIntent().Cause
		return e.Channel == channel && cause != nil && cause.ID == id
	})[0].ID
}

// expectedDelivery is a delivery that must arrive.
type expectedDelivery struct{ vendor, event, delivery string }

// is reports whether a receipt belongs to this delivery. If the vendor's protocol has no delivery ID, it
// compares the event ID.
func (d expectedDelivery) is(r vendors.Receipt) bool {
	return r.Vendor == d.vendor && r.Taken && (r.ID == d.delivery || r.EventID == d.event)
}

// delivered waits until a system has accepted the events' deliveries, checks their order, and returns the receipts.
func (s *stage) delivered(to system, events ...string) []vendors.Receipt {
	all := make([]expectedDelivery, len(events))
	for i, id := range events {
		all[i] = expectedDelivery{to.vendor, id, event.DeliveryID(s.seen(id).Channel, id, to.integration)}
		s.due.add(all[i])
	}
	got := s.Receipts.await(s.Ctx, to.vendor+" accepts the delivery", len(events), func(r vendors.Receipt) bool {
		return r.Repeat == 0 && slices.ContainsFunc(all, func(d expectedDelivery) bool { return d.is(r) })
	})
	for i, d := range all {
		if !d.is(got[i]) {
			must.Failf("%s received %s at position %d, want %s", to.name, got[i].EventID, i+1, d.event)
		}
	}
	return got
}
