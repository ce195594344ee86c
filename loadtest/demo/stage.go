package demo

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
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

	dashboard = "supplier:dashboard:42"
	updates   = "couple:updates:" + coupleID
	milestone = "journey:milestone:" + coupleID
)

// stage holds the state of a running demo.
type stage struct {
	cfg     Config
	story   *story
	couple  couple
	viewer  *wsclient.Client // subscribes to every channel
	events  watchList[event.Event]
	planner watchList[event.Event] // answers and requests to call
	healths watchList[event.Health]
	due     watchList[expectedDelivery]

	superseded int // deliveries that were rightly skipped
}

func (s *stage) close() {
	if s.couple != nil {
		_ = s.couple.Close()
	}
	if s.viewer != nil {
		_ = s.viewer.Close()
	}
}

// setStage connects the vendors and the clients.
func setStage(ctx context.Context, cfg Config) (_ *stage, err error) {
	s := &stage{cfg: cfg, story: &story{out: cfg.Out, colour: cfg.Colour, from: time.Now()}}
	defer func() {
		if err != nil {
			s.close()
		}
	}()
	s.story.begin("Setting up the demo on %s", cfg.Node.URL)
	if err := s.connectVendors(ctx); err != nil {
		return nil, err
	}
	ws := "ws" + strings.TrimPrefix(cfg.Node.URL, "http") + "/connection/websocket"
	token, err := cfg.Node.Token("jonas", []string{"**", event.PlannerChannel + "*"}, nil)
	if err != nil {
		return nil, err
	}
	if s.viewer, err = wsclient.Dial(ctx, ws, token); err != nil {
		return nil, err
	}
	for channel, saw := range map[string]func(event.Event){
		dashboard: s.events.add, updates: s.events.add, milestone: s.events.add, herDashboard: s.events.add,
		"integration:health:*": s.sawHealth, event.PlannerChannel + coupleID: s.planner.add,
	} {
		if err := s.viewer.Subscribe(ctx, wsclient.Subscribe{Channel: channel, Publication: func(p wsclient.Publication) {
			if e, err := p.Event(); err == nil {
				saw(*e)
			}
		}}); err != nil {
			return nil, err
		}
	}
	if token, err = cfg.Node.Token("amelie", []string{dashboard, updates, milestone}, []string{dashboard, updates, milestone}); err != nil {
		return nil, err
	}
	couple, by, err := newCouple(ctx, cfg.SDK, ws, token)
	if err != nil {
		return nil, err
	}
	s.couple = couple
	s.story.step("Amélie is connected (%s), Jonas watches (Go client)", by)
	return s, nil
}

func (s *stage) sawHealth(e event.Event) {
	var h event.Health
	if json.Unmarshal(e.Payload, &h) == nil {
		s.healths.add(h)
	}
}

// connectVendors creates an integration for each simulator, and the mappings for the scenes.
func (s *stage) connectVendors(ctx context.Context) error {
	v := s.cfg.Vendors
	for id, vendor := range map[string]vendors.Vendor{
		studio: v.StudioCloud, venue: v.VenueMaster, caterer: v.Slack, whatsapp: v.WhatsApp, email: v.Email,
	} {
		in, secrets := vendor.Integration(id)
		in.Limits.Unpaced = true // the scenes compress days into seconds
		switch id {
		case studio:
			in.Owner = map[string]string{"supplierId": "42"}
		case venue:
			in.Channel = "couple:updates:{coupleId}"
		case whatsapp:
			in.Limits.PerRecipient = event.Duration(250 * time.Millisecond) // the default of 6 s would slow the demo down
		}
		if err := s.cfg.Node.Connect(ctx, in, secrets); err != nil {
			return fmt.Errorf("integration %s: %w", id, err)
		}
	}
	for _, m := range []event.Mapping{
		{
			ID: "timeline", Pattern: "supplier:dashboard:{supplierId}", Types: []string{"timeline.updated"},
			Targets: []event.Target{{Category: event.PhotographyCRM}},
		},
		{ID: "timeline-guests", Pattern: dashboard, Types: []string{"timeline.updated"}, Targets: []event.Target{{Integration: email}}},
		{ID: "capacity", Pattern: "couple:updates:*", Types: []string{"capacity.changed"}, Targets: []event.Target{{Integration: caterer}}},
		{ID: "guests", Pattern: "couple:updates:*", Types: []string{"guest_count.changed"}, Targets: []event.Target{{Integration: venue}}},
		{
			ID: "cascade", Pattern: "journey:milestone:{coupleId}", Types: []string{"wedding.date_changed"},
			Targets: []event.Target{{Integration: studio}, {Integration: whatsapp}, {Integration: caterer}, {Integration: email}},
		},
	} {
		if err := s.cfg.Node.Map(ctx, m); err != nil {
			return fmt.Errorf("mapping %s: %w", m.ID, err)
		}
	}
	s.story.step("5 vendors connected: %s", strings.Join([]string{studio, venue, caterer, whatsapp, email}, ", "))
	return nil
}

// publish publishes an event as the couple, and waits until the viewer receives it.
func (s *stage) publish(ctx context.Context, channel, kind, id, payload string) error {
	err := s.couple.Publish(ctx, channel, wsclient.Event{Type: kind, ID: id, Payload: json.RawMessage(payload)})
	if err != nil {
		return err
	}
	_, err = s.events.await(ctx, "Jonas sees "+id, 1, func(e event.Event) bool { return e.ID == id })
	return err
}

// expectedDelivery is a delivery that must arrive.
type expectedDelivery struct{ vendor, event, delivery string }

// dueOf returns the expected delivery of an event that the viewer has received.
func (s *stage) dueOf(vendor, integration, id string) expectedDelivery {
	d := expectedDelivery{vendor: vendor, event: id}
	events, _ := s.events.now()
	for _, e := range events {
		if e.ID == id {
			d.delivery = event.DeliveryID(e.Channel, id, integration)
		}
	}
	return d
}

// is reports whether a receipt belongs to this delivery. If the vendor's protocol has no delivery ID, it
// compares the event ID.
func (d expectedDelivery) is(r vendors.Receipt) bool {
	return r.Vendor == d.vendor && r.Taken && (r.ID == d.delivery || r.EventID == d.event)
}

// delivered waits until a vendor has accepted the events' deliveries, and returns the receipts in arrival order.
func (s *stage) delivered(ctx context.Context, vendor, integration string, events ...string) ([]vendors.Receipt, error) {
	all := make([]expectedDelivery, len(events))
	for i, id := range events {
		all[i] = s.dueOf(vendor, integration, id)
		s.due.add(all[i])
	}
	return s.cfg.Receipts.await(ctx, vendor+" accepts the delivery", len(events), func(r vendors.Receipt) bool {
		return r.Repeat == 0 && slices.ContainsFunc(all, func(d expectedDelivery) bool { return d.is(r) })
	})
}
