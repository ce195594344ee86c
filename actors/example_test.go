package actors_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"runtime"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// embedded holds the components of a program that embeds wedsync.
type embedded struct {
	journal  *journal.Journal
	registry *registry.Registry
	sender   *delivery.Sender
	system   *actors.System
	dir      string
}

// embed opens the components, starting with the log.
func embed(ctx context.Context) *embedded {
	e := &embedded{dir: must(os.MkdirTemp("", "wedsync"))}
	e.journal = must(journal.Open(ctx, journal.Config{Dir: e.dir, Shards: 1}))
	e.registry = must(registry.Open(ctx, registry.Config{
		Store:  registry.Store{Config: must(e.journal.KV(ctx, "config")), Secrets: must(e.journal.KV(ctx, "secrets"))},
		Sealer: must(registry.NewSealer(must(registry.GenerateKey()))),
	}))
	// The example vendors run on loopback, which the guard blocks by default.
	e.sender = delivery.NewSender(delivery.SenderConfig{Guard: delivery.NewGuard([]netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")})})
	e.system = must(actors.New(actors.Config{
		Node: "example", Journal: e.journal, Registry: e.registry, Caller: e.sender, Placement: cluster.NewSolo("example"),
	}))
	e.system.Start()
	return e
}

// close closes the components in reverse order.
func (e *embedded) close(ctx context.Context) {
	err := e.system.Stop(ctx)
	e.registry.Close()
	e.sender.Close()
	if err := errors.Join(err, e.journal.Close(ctx), os.RemoveAll(e.dir)); err != nil {
		panic(err)
	}
}

// connect connects a studio's CRM.
func (e *embedded) connect(ctx context.Context, url string) {
	must(e.registry.Put(ctx, event.Integration{ID: "crm", Vendor: "studiocloud", Settings: json.RawMessage(`{"url":"` + url + `"}`)}))
	if err := e.registry.SetSecrets(ctx, "crm", map[string]event.Secret{"signing": event.SecretOf(whsec)}); err != nil {
		panic(err)
	}
}

// publish appends an event. To accept events from untrusted senders, use ingest.Publish instead.
func (e *embedded) publish(ctx context.Context, id string) *event.Event {
	now := time.Now().UTC()
	ev := &event.Event{
		V: event.Version, ID: id, Channel: "supplier:dashboard:42", Type: "timeline.updated",
		Payload:    json.RawMessage(`{"coupleId":"c1","ceremonyTime":"2027-06-12T16:00:00+02:00","venue":"Old Mill"}`),
		OccurredAt: now, AcceptedAt: now, Source: "system",
	}
	ev.Seq = must(e.journal.Append(ctx, ev)).Seq
	return ev
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// crm starts a fake vendor that reports each request and responds with the given status.
func crm(status func() int) (*httptest.Server, <-chan string) {
	got := make(chan string, 10)
	return httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		w.WriteHeader(status())
		got <- string(body)
	})), got
}

// Subscribe to the events of every dashboard.
func ExampleSystem_Subscribe() {
	ctx := context.Background()
	e := embed(ctx)
	defer e.close(ctx)
	seen := make(chan struct{})
	stop := must(e.system.Subscribe("supplier:dashboard:{supplierId}", func(_ context.Context, ev *event.Event, vars map[string]string) {
		fmt.Println(ev.Type, "for supplier", vars["supplierId"])
		close(seen)
	}))
	e.publish(ctx, "evt-1")
	<-seen
	stop()
	// Output: timeline.updated for supplier 42
}

// Send one event to one integration, without a mapping.
func ExampleSystem_Deliver() {
	ctx := context.Background()
	e := embed(ctx)
	defer e.close(ctx)
	vendor, got := crm(func() int { return http.StatusOK })
	defer vendor.Close()
	e.connect(ctx, vendor.URL)

	d := must(e.system.Deliver(ctx, "crm", e.publish(ctx, "evt-1")))
	fmt.Println(d.Vendor, "is to get", d.EventID)
	fmt.Println(<-got)
	// Output:
	// studiocloud is to get evt-1
	// {"client_id":"c1","shoot_date":"2027-06-12T16:00:00+02:00","location":"Old Mill","status":"planned","wedding_id":"c1"}
}

// A delivery that the vendor rejects permanently becomes a dead letter. Fix the cause, then replay it.
func ExampleSystem_Replay() {
	ctx := context.Background()
	e := embed(ctx)
	defer e.close(ctx)
	answers := make(chan int, 2)
	answers <- http.StatusUnprocessableEntity
	answers <- http.StatusOK
	vendor, got := crm(func() int { return <-answers })
	defer vendor.Close()
	e.connect(ctx, vendor.URL)
	failures := make(chan struct{}, 10)
	must(e.system.Deliver(ctx, "crm", e.publish(ctx, "evt-1")))
	<-got

	// The record log has the result of each delivery.
	for after := uint64(0); len(failures) == 0; {
		for _, r := range must(e.journal.Records(ctx, after, 100, time.Second)) {
			after = r.Seq
			if d := r.Record.Delivery; d != nil && d.Result != nil && d.Result.Outcome == event.Dead {
				fmt.Println(d.EventID, "for", d.Integration, "is dead:", d.Result.Reason)
				failures <- struct{}{}
			}
		}
	}
	letter := must(e.journal.DeadLetters(ctx, journal.DeadQuery{Limit: 1}))[0]
	d := must(e.system.Replay(ctx, letter.Seq))
	<-got
	fmt.Println("replayed under the same id:", d.ID == letter.Letter.Delivery.ID)
	// Output:
	// evt-1 for crm is dead: http_422
	// replayed under the same id: true
}

// Send client profiles to a studio's CRM. A later sync sends only the profiles that have changed.
func ExampleSystem_SyncClientProfiles() {
	ctx := context.Background()
	e := embed(ctx)
	defer e.close(ctx)
	vendor, got := crm(func() int { return http.StatusCreated })
	defer vendor.Close()
	e.connect(ctx, vendor.URL)
	ended := func(syncID string) event.ProfileSync {
		for {
			if s := must(e.system.ClientProfileSync(ctx, "crm", syncID)); s.Pending == 0 {
				return s
			}
			runtime.Gosched()
		}
	}

	clients := []event.Profile{{ClientID: "c1", Name: "Amélie & Jonas"}}
	must(e.system.SyncClientProfiles(ctx, "crm", "night-1", clients))
	fmt.Println(<-got)
	fmt.Println("created:", ended("night-1").Created)
	must(e.system.SyncClientProfiles(ctx, "crm", "night-2", clients))
	fmt.Println("unchanged:", ended("night-2").Unchanged)
	// Output:
	// {"client_id":"c1","name":"Amélie & Jonas"}
	// created: 1
	// unchanged: 1
}

// Get the health of an integration.
func ExampleSystem_Health() {
	ctx := context.Background()
	e := embed(ctx)
	defer e.close(ctx)
	vendor, got := crm(func() int { return http.StatusOK })
	defer vendor.Close()
	e.connect(ctx, vendor.URL)
	must(e.system.Deliver(ctx, "crm", e.publish(ctx, "evt-1")))
	<-got

	h := must(e.system.Health(ctx, "crm"))
	fmt.Println(h.Integration, h.State, h.SuccessRate)
	for _, h := range e.system.Healths(ctx) {
		fmt.Println(h.Integration, h.Vendor)
	}
	// Output:
	// crm healthy 1
	// crm studiocloud
}

// Use a mapping to decide who is notified of a channel's events, and how.
func ExampleSystem_notifications() {
	ctx := context.Background()
	e := embed(ctx)
	defer e.close(ctx)
	sim := must(vendors.StartWhatsApp(ctx, vendors.Config{}))
	defer sim.Close()
	in, secrets := sim.Integration("whatsapp")
	must(e.registry.Put(ctx, in))
	if err := e.registry.SetSecrets(ctx, in.ID, map[string]event.Secret{"access_token": secrets.Current("access_token")}); err != nil {
		panic(err)
	}
	must(e.registry.PutMapping(ctx, event.Mapping{ID: "couple", Pattern: "supplier:dashboard:*", Targets: []event.Target{{
		Category:   event.WhatsAppBusiness,
		Recipients: []string{"+33600000001", "+33600000002"},
		QuietHours: &event.QuietHours{From: "22:00", To: "07:00", TimeZone: "Europe/Paris"},
		Critical:   []string{"timeline.updated"},
	}}}))

	ev := e.publish(ctx, "evt-1")
	if err := sim.Wait(ctx, 2); err != nil {
		panic(err)
	}
	fmt.Println("told:", sim.Counts().Distinct)
	p := must(e.system.Preview(ev, "whatsapp"))
	fmt.Println(p.Mapping, p.Sends, p.Reason == routing.ReasonScheduled)
	// Output:
	// told: 2
	// couple true false
}
