package node_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

const (
	rosaMail  = "rosa@florist.test"
	rosaPhone = "+491712345678"
)

// office is a node with one account of the planner for each kind of message, named after its vendor. Its wedding is w1.
type office struct {
	*testnode.Node
	t     *testing.T
	sims  *vendors.Set
	start time.Time
}

func openOffice(t *testing.T, change ...func(*node.Config)) *office {
	t.Helper()
	o := &office{Node: testnode.Start(t, change...), t: t}
	o.sims = o.StartVendors()
	o.start = o.now().UTC().AddDate(0, 2, 0).Truncate(24 * time.Hour)
	for _, vendor := range []string{"email", "sms", "whatsapp", "slack"} {
		o.account(vendor, vendor, "")
	}
	return o
}

func withReminders(c *node.Config) { c.Reminders.Enabled = true }

func (o *office) must(err error) {
	o.t.Helper()
	if err != nil {
		o.t.Fatal(err)
	}
}

// account stores an integration with its own credentials, which belongs to a supplier if one is named.
func (o *office) account(id, vendor, supplier string, settings ...string) {
	o.t.Helper()
	in, secrets := o.sims.Lookup(vendor).Integration(id)
	all := map[string]any{}
	o.must(json.Unmarshal(in.Settings, &all))
	if vendor == "sms" {
		all["webhook_url"] = o.hook(vendor, id)
	}
	for pair := range slices.Chunk(settings, 2) {
		all[pair[0]] = pair[1]
	}
	in.Settings, _ = json.Marshal(all)
	if in.Channel, in.Owner = "inbox:"+id, nil; supplier != "" {
		in.Owner = map[string]string{"supplierId": supplier}
	}
	in.Everybody = registry.LacksOwner(&in)
	_, err := o.Registry.Put(o.t.Context(), in)
	o.must(err)
	values := map[string]event.Secret{}
	for name := range secrets {
		values[name] = secrets.Current(name)
	}
	o.must(o.Registry.SetSecrets(o.t.Context(), id, values))
}

// share notifies a supplier through the planner's account, as the portal does.
func (o *office) share(supplier, vendor, to string) {
	o.t.Helper()
	_, err := o.Registry.Put(o.t.Context(), event.Integration{
		ID: supplier + "-" + vendor, Vendor: vendor, Account: vendor, Owner: map[string]string{"supplierId": supplier}, Settings: fmt.Appendf(nil, `{"to":%q}`, to),
	})
	o.must(err)
	o.route(supplier, event.Target{Integration: supplier + "-" + vendor})
}

// route makes a supplier a participant who gets only what is routed to her, and maps the supplier's channel to a target.
func (o *office) route(supplier string, to event.Target) {
	o.t.Helper()
	_, err := o.Registry.PutMapping(o.t.Context(), event.Mapping{ID: supplier + "-" + to.Integration, Pattern: "supplier:dashboard:" + supplier, Targets: []event.Target{to}})
	o.must(err)
	_, err = o.Registry.PutMapping(o.t.Context(), event.Mapping{
		ID: "owners", Pattern: "supplier:dashboard:{supplierId}", Targets: []event.Target{{Category: event.PhotographyCRM}},
	})
	o.must(err)
	p := team.Participant{ID: supplier, Owner: facts.Owner{"supplierId": supplier}, Notify: new(false)}
	o.must(o.System.Weddings().SetParticipant(o.t.Context(), "w1", p))
}

func (o *office) publish(supplier, eventType, fields string) {
	o.t.Helper()
	_, err := o.Ingest.Publish(o.t.Context(), ingest.Draft{
		Channel: "supplier:dashboard:" + supplier, Type: eventType, Source: "api", Payload: []byte(`{"coupleId":"w1",` + fields + `}`),
	})
	o.must(err)
	o.Settle()
}

// move tells a supplier that the ceremony is at an hour.
func (o *office) move(supplier string, hour int) {
	o.t.Helper()
	o.publish(supplier, "timeline.updated", fmt.Sprintf(`"ceremonyTime":%q`, o.start.Add(time.Duration(hour)*time.Hour).Format(time.RFC3339)))
}

func (o *office) wedding() *wedding.Wedding {
	o.t.Helper()
	w, err := o.System.Weddings().Get(o.t.Context(), "w1")
	o.must(err)
	return w
}

func (o *office) token(supplier string) string {
	o.t.Helper()
	return o.wedding().Signer().Token(facts.Owner{"supplierId": supplier}.String())
}

func (o *office) row(id string) messaging.Row {
	o.t.Helper()
	rows := o.System.Weddings().Rows(o.wedding())
	return rows[slices.IndexFunc(rows, func(r messaging.Row) bool { return r.ID == id })]
}

func (o *office) awaitRow(id string, want func(messaging.Row) bool) messaging.Row {
	o.t.Helper()
	return testnode.Expect(o.Node, "the expected row of "+id, func() (messaging.Row, bool) {
		row := o.row(id)
		return row, want(row)
	})
}

func inState(state tracking.State) func(messaging.Row) bool {
	return func(r messaging.Row) bool { return r.State == state }
}

func (o *office) wantState(id string, want tracking.State) messaging.Row {
	o.t.Helper()
	row := o.row(id)
	if row.State != want {
		o.t.Fatalf("%s is %s, want %s: %+v", id, row.State, want, row)
	}
	return row
}

// received returns a vendor's nth message, counting from 1.
func (o *office) received(v vendors.Vendor, n int) vendors.Receipt {
	o.t.Helper()
	return testnode.Expect(o.Node, fmt.Sprint("message ", n, " at ", v.Name()), func() (vendors.Receipt, bool) {
		if all := v.Received(); len(all) >= n {
			return all[n-1], true
		}
		return vendors.Receipt{}, false
	})
}

func (o *office) hook(vendor, id string) string {
	return o.URL() + "/api/webhooks/" + vendor + "/" + id
}

// post sends a webhook to an integration, and expects status 200.
func (o *office) post(from vendors.Sender, id string, w vendors.Webhook) {
	o.t.Helper()
	sent, err := from.Send(o.t.Context(), o.hook(from.Name(), id), w)
	o.must(err)
	o.Settle()
	if sent[0].Status != http.StatusOK {
		o.t.Fatalf("%s: %d %s", w.Type, sent[0].Status, sent[0].Body)
	}
}

// awaitReports waits until an account has a number of events. A simulator sends the report of a late failure in the
// background, so the node can settle before it arrives.
func (o *office) awaitReports(account string, count int) {
	o.t.Helper()
	o.flush()
	testkit.EventuallyEqual(o.t, "the reports to "+account, count, func() int { return len(o.events("inbox:" + account)) })
}

// events returns the events on a channel.
func (o *office) events(channel string) (all []*event.Event) {
	o.t.Helper()
	o.must(o.Journal.Eraser.EachEvent(o.t.Context(), func(ev *event.Event) {
		if ev.Channel == channel {
			all = append(all, ev)
		}
	}))
	return all
}
