package bystander_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

const (
	strangers     = 40 // the integrations that get each event of a burst
	strangerHosts = 8
	largestBatch  = 1000 // the API's limit
)

// notes describes events for the strangers.
type notes struct {
	count    int
	channels int // default: one for each event
	padding  int // bytes that are added to each text
}

// publish starts publishing the notes, on the channels busy:{supplierId}:N.
func (s *stage) publish(client *nodeproc.Client, n notes) {
	events := make([]object, n.count)
	for i := range events {
		events[i] = note(fmt.Sprintf("busy:max:%d", i%cmp.Or(n.channels, n.count)), i, n.padding)
	}
	s.publishEvents(client, events)
}

func note(channel string, number, padding int) object {
	text := fmt.Sprintf("Enquiry %d%s", number, strings.Repeat(".", padding))
	return object{"id": fmt.Sprintf("note-%d", number), "channels": []string{channel}, "type": "note.added", "payload": object{"notes": text}}
}

func (s *stage) publishEvents(client *nodeproc.Client, events []object) {
	for batch := range slices.Chunk(events, largestBatch) {
		s.cause(func() error {
			return s.insist(func() error { return s.publishBatch(client, batch) })
		})
	}
}

// publishBatch returns the first event's error as a *nodeproc.StatusError. The events have IDs, so it may be repeated.
func (s *stage) publishBatch(client *nodeproc.Client, events []object) error {
	var results struct {
		Items []struct {
			Error struct {
				Status int
				Detail string
			}
		}
	}
	if err := client.Call(s.ctx, http.MethodPost, "/api/events", object{"events": events}, &results); err != nil {
		return err
	}
	for _, item := range results.Items {
		if item.Error.Status != 0 {
			return &nodeproc.StatusError{Method: http.MethodPost, Path: "/api/events", Status: item.Error.Status, Body: []byte(item.Error.Detail)}
		}
	}
	return nil
}

// insist repeats a request while the node asks for that. Unlike the bystander, a stranger who causes a backlog may be refused.
func (s *stage) insist(request func() error) error {
	for {
		err := request()
		refusal, ok := errors.AsType[*nodeproc.StatusError](err)
		if !ok || refusal.Status != http.StatusServiceUnavailable && refusal.Status != http.StatusTooManyRequests {
			return err
		}
		select {
		case <-time.After(time.Second):
		case <-s.ctx.Done():
			return err
		}
	}
}

// route sends the notes to the integrations.
func (s *stage) route(ids []string, quiet *event.QuietHours) {
	const targetsPerMapping = 100
	for some := range slices.Chunk(ids, targetsPerMapping) {
		m := event.Mapping{ID: "busy-" + some[0], Pattern: "busy:{supplierId}:*"}
		for _, id := range some {
			m.Targets = append(m.Targets, event.Target{Integration: id, QuietHours: quiet})
		}
		s.must(s.admin.Map(s.ctx, m))
	}
}

// connect stores the integrations that build returns, and returns their IDs.
func (s *stage) connect(name string, count int, build func(id string, i int) (event.Integration, event.Secrets)) []string {
	ids := make([]string, count)
	s.forEach(count, func(i int) error {
		ids[i] = fmt.Sprintf("%s-%d", name, i)
		in, secrets := build(ids[i], i)
		if secrets == nil {
			in.Everybody = len(in.Owner) == 0
			return s.admin.Call(s.ctx, http.MethodPut, "/api/integrations/"+in.ID, in, nil)
		}
		return s.admin.Connect(s.ctx, in, secrets)
	})
	return ids
}

// webhooks connects the strangers' webhooks, whose hosts have the fault.
func (s *stage) webhooks(fault vendors.Fault) []string {
	return s.webhooksAt(s.hosts(fault), strangers)
}

func (s *stage) hosts(fault vendors.Fault) []*vendors.AnySystem {
	hosts := make([]*vendors.AnySystem, strangerHosts)
	for i := range hosts {
		hosts[i] = s.newVendor(vendors.Config{Discard: true, Notify: s.countSent})
		hosts[i].Faults().Add(fault)
	}
	return hosts
}

func (s *stage) webhooksAt(hosts []*vendors.AnySystem, count int) []string {
	return s.connect("hook", count, func(id string, i int) (event.Integration, event.Secrets) {
		return hosts[i%len(hosts)].Integration(id)
	})
}

// addresses connects mailboxes that use the bystander's mail account.
func (s *stage) addresses(count int) []string {
	return s.connect("address", count, func(id string, _ int) (event.Integration, event.Secrets) {
		settings := json.RawMessage(fmt.Sprintf(`{"to":"%s@example.org"}`, id))
		return event.Integration{ID: id, Vendor: "email", Category: event.EmailService, Account: account, Settings: settings}, nil
	})
}

// slowMail delays the strangers' mails, so that they queue for the account's connections.
func (s *stage) slowMail(latency time.Duration) {
	s.mail.Faults().Add(vendors.Fault{Latency: event.Duration(latency), Match: func(r *vendors.Receipt) bool { return !isForBystander(r) }})
}

func (s *stage) paused(ids []string) []string {
	s.forEach(len(ids), func(i int) error {
		return s.admin.Call(s.ctx, http.MethodPost, "/api/integrations/"+ids[i]+"/pause", object{"reason": "maintenance"}, nil)
	})
	return ids
}

// stuck returns a function that reports whether an integration has pending deliveries, and is in the given condition.
func (s *stage) stuck(id string, condition func(event.Health) bool) func() bool {
	return func() bool {
		h := s.health(id)
		return h.InLine() > 0 && condition(h)
	}
}

// burst sends each note to each of the integrations.
func (s *stage) burst(client *nodeproc.Client, ids []string, n notes) trouble {
	s.route(ids, nil)
	s.publish(client, n)
	return trouble{backlog: n.count * len(ids)}
}

// stuckBurst sends notes to integrations that deliver nothing. The backlog is therefore that of routing, and a working webhook
// that also gets each note shows its progress.
func (s *stage) stuckBurst(ids []string, condition func(event.Health) bool) trouble {
	witness := s.newVendor(vendors.Config{Discard: true, Notify: s.countSent})
	witnesses := s.connect("witness", 1, func(id string, _ int) (event.Integration, event.Secrets) { return witness.Integration(id) })
	n := notes{count: 2000} // routing them takes much longer than one of her edits
	s.burst(s.stranger, slices.Concat(ids, witnesses), n)
	isStuck := func(id string) bool { return s.stuck(id, condition)() }
	return trouble{backlog: n.count, bursts: true, active: func() bool { return slices.ContainsFunc(ids, isStuck) }}
}

// importWeddings imports weddings whose florists each get an introduction.
func (s *stage) importWeddings(count int) trouble {
	s.slowMail(200 * time.Millisecond)
	file := []byte("Couple,Date,Start,Venue,Florist,Florist email\n")
	for i := range count {
		day := time.Now().AddDate(0, 2, i%300).Format(time.DateOnly)
		file = fmt.Appendf(file, "Ida%[1]d & Max%[1]d,%[2]s,15:00,Hall %[1]d,Florist %[1]d,florist%[1]d@example.org\n", i, day)
	}
	s.cause(func() error {
		var report struct{ Created int }
		err := s.admin.Call(s.ctx, http.MethodPost, "/api/imports", object{"file": file, "timeZone": "UTC"}, &report)
		if err == nil && report.Created != count {
			return fmt.Errorf("the import created %d weddings, want %d", report.Created, count)
		}
		return err
	})
	return trouble{backlog: count}
}

// replay turns a burst into dead letters, and replays them all to vendors that then have the fault.
func (s *stage) replay(fault vendors.Fault, n notes) trouble {
	hosts := s.hosts(vendors.Fault{Status: http.StatusUnprocessableEntity})
	ids := s.webhooksAt(hosts, strangers)
	burst := s.burst(s.stranger, ids, n)
	for _, id := range ids {
		s.await("the dead letters", func() bool { return s.health(id).DeadLetters == uint64(n.count) })
	}
	for _, host := range hosts {
		host.Faults().Clear()
		host.Faults().Add(fault)
	}
	s.cause(func() error {
		for {
			var page struct{ Items []struct{} }
			err := s.insist(func() error {
				return s.admin.Call(s.ctx, http.MethodPost, "/api/dead-letters/replay", object{"limit": 1000}, &page)
			})
			if err != nil || len(page.Items) == 0 {
				return err
			}
		}
	})
	return burst
}

// endQuietHours holds mails for the strangers, and releases them all. Quiet hours end only on a full minute, so it removes them instead.
func (s *stage) endQuietHours(n notes) trouble {
	s.slowMail(50 * time.Millisecond)
	ids := s.addresses(strangers)
	now := time.Now().UTC()
	s.route(ids, &event.QuietHours{From: now.Add(-time.Hour).Format("15:04"), To: now.Add(time.Hour).Format("15:04"), TimeZone: "UTC"})
	s.publish(s.stranger, n)
	for _, id := range ids {
		s.await("the mails to be held", func() bool { return s.health(id).Scheduled == uint64(n.count) })
	}
	s.route(ids, nil)
	return trouble{backlog: n.count * len(ids)}
}

// refuseAddress makes the mail server give the reply to every mail for one stranger. There are enough of them to open a circuit breaker.
func (s *stage) refuseAddress(status int, reply string) trouble {
	s.mail.Faults().Add(vendors.Fault{Status: status, Code: reply, Match: func(r *vendors.Receipt) bool { return !isForBystander(r) }})
	ids := s.addresses(1)
	s.burst(s.stranger, ids, notes{count: 10})
	isPending := s.stuck(ids[0], func(event.Health) bool { return true })
	return trouble{active: func() bool { return s.mail.Counts().Refused >= 3 && isPending() }}
}

// expireToken sends mail through a stranger's own account at the bystander's provider, which no longer renews its token.
func (s *stage) expireToken() trouble {
	ids := s.connect("expired", 1, func(id string, _ int) (event.Integration, event.Secrets) {
		in, secrets := s.mail.OAuthIntegration(id)
		secrets["refresh_token"][0] = event.SecretOf("expired")
		return in, secrets
	})
	s.burst(s.stranger, ids, notes{count: 20})
	return trouble{active: s.stuck(ids[0], isPaused)}
}

// fillShare uses up one owner's share of the call slots and of the work queue.
func (s *stage) fillShare() trouble {
	vendor := s.newVendor(vendors.Config{Discard: true})
	vendor.Faults().Add(vendors.Fault{Hang: true})
	ids := s.connect("hoarder", 4, func(id string, _ int) (event.Integration, event.Secrets) {
		in, secrets := vendor.Integration(id)
		in.Owner = map[string]string{"supplierId": "max"}
		return in, secrets
	})
	s.burst(s.stranger, ids, notes{count: 100, padding: 4000})
	isHanging := func(id string) bool { return s.health(id).InFlight > 0 }
	return trouble{active: func() bool {
		var dead struct{ Items []struct{} }
		s.call(http.MethodGet, "/api/dead-letters?reason=owner_queue_full&limit=1", nil, &dead)
		return len(dead.Items) > 0 && slices.ContainsFunc(ids, isHanging)
	}}
}
