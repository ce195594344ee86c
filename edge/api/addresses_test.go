package api_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/adapter"
	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/service/participants"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// startErasingDesk is like startPlannerDesk, but has one account and really erases.
func startErasingDesk(t *testing.T, vendor string) *plannerDesk {
	t.Helper()
	d := &plannerDesk{t: t, vendors: simulators(t)}
	d.node = start(t, func(cfg *api.Config) {
		log, _ := cfg.Log.(*journal.Journal)
		reg := cfg.Registry
		sender := delivery.NewSender(delivery.SenderConfig{Guard: delivery.NewGuard([]netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")})})
		t.Cleanup(sender.Close)
		system, err := actors.New(actors.Config{Node: "n1", Journal: log, Registry: reg, Caller: sender, Placement: cluster.NewSolo("n1"), Logger: zerolog.Nop(), Direct: true})
		must(t, err)
		system.Start()
		t.Cleanup(func() { must(t, system.Stop(context.Background())) })
		testkit.Eventually(t, "the node to own its shards", func() (int, bool) {
			held, wanted := system.Ready()
			return held, wanted > 0 && held == wanted
		})
		cfg.Engine, cfg.Weddings, cfg.Contacts = system, system.Weddings(), system.Contacts()
		cfg.Portal.Accounts, d.weddings = []string{"account"}, system.Weddings()
	})
	d.connect(t, d.vendors.Lookup(vendor), "account", "office:news", nil)
	return d
}

func TestEveryAcceptedAddressCanBeCorrectedMarkedExportedAndErased(t *testing.T) {
	t.Parallel()
	addresses := []string{
		"o'neil+fest@Torten.example", "zoë@bücher.example", "Ida Berg <ida@xn--mller-kva.example>", `"eva maria"@hof.example`,
		"+49 (0)152 2881-7386", "+44 07700 900461", "+39 06 6988 4857", "+1 (202) 555-0143", "FR.13491208655302741918", "#blüten-2027", "C024BE91L7",
	}
	for _, vendor := range contract.Vendors() {
		a, err := adapter.Lookup(vendor)
		must(t, err)
		addresser, ok := a.(contract.Addresser)
		if !ok {
			continue
		}
		t.Run(vendor, func(t *testing.T) {
			t.Parallel()
			d, accepted := startErasingDesk(t, vendor), 0
			for i, address := range addresses {
				if addresser.CheckRecipient(address) == nil {
					accepted++
					d.followAddress(vendor, a.Describe().Reach, fmt.Sprint("s", i), address)
				}
			}
			if accepted == 0 {
				t.Error("add an address that this vendor accepts")
			}
		})
	}
}

// slackBot is a Slack simulator whose integrations can post to any channel.
type slackBot struct{ *vendors.Slack }

func (s slackBot) Integration(id string) (event.Integration, event.Secrets) {
	return s.BotIntegration(id)
}

// followAddress takes a new supplier's address from a correction to an erasure.
func (d *plannerDesk) followAddress(vendor string, reach contract.Reach, id, address string) {
	t, name := d.t, "Name of "+id
	t.Helper()
	slack, ownIntegration := d.vendors.Lookup(vendor).(*vendors.Slack)
	if ownIntegration { // a contact cannot have a channel
		d.connect(t, slackBot{slack}, id, "supplier:dashboard:"+id, nil)
	}
	d.patch(t, "w"+id, `{"start":"`+inDays(3)+`"}`)
	d.join(t, "w"+id, id, `{"name":"`+name+`"}`)
	quoted, err := json.Marshal(address)
	must(t, err)
	row := into[messaging.Row](t, d.act("PUT", "weddings/w"+id+"/recipients/"+id+"/address", `{"address":`+string(quoted)+`}`))
	must(t, d.weddings.Suppressions().Add(t.Context(), suppression.Address{Kind: reach.Kind, To: address}, event.ReasonBounced))
	d.awaitRow("w"+id, id, tracking.Unreachable)

	person := `{"person":` + string(quoted) + `}`
	if data := string(into[struct{ Data json.RawMessage }](t, d.act("POST", "people/data", person)).Data); !strings.Contains(data, name) {
		t.Errorf("the export of %s, stored as %s, is %s", address, contactsOf(row), data)
	}
	if left := into[struct {
		Left struct{ Weddings, Deliveries int }
	}](t, d.act("POST", "people/erase", person)).Left; left.Weddings+left.Deliveries > 0 {
		t.Errorf("erasing %s leaves %+v", address, left)
	}
	after := fmt.Sprint(into[participants.Recipients](t, d.act("GET", "weddings/w"+id+"/recipients", "")).Items)
	if !ownIntegration { // the contact is gone, so a new one shows whether the mark is
		after += fmt.Sprint(into[contacts.Contact](t, d.act("POST", "contacts", `{"owner":{"supplierId":"new-`+id+`"},"addresses":[{"address":`+string(quoted)+`}]}`)))
	}
	if strings.Contains(after, name) || strings.Contains(after, event.ReasonBounced) {
		t.Errorf("after erasing %s, the rows are %s", address, after)
	}
}
