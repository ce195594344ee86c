package main

import (
	"fmt"
	"testing"

	"github.com/wedsync/wedsync/loadtest/vendors"
)

// TestBridgesKeepTheWedding reads what a photographer's CRM and a rental company's system hold after each change.
func TestBridgesKeepTheWedding(t *testing.T) {
	t.Parallel()
	c := testConfig(t)
	c.Delivery.AllowPrivate = []string{"127.0.0.0/8"}
	d := &desk{t: t, node: startNode(t, c)}
	sims := d.node.StartVendors()
	crm, rental := sims.ShootQ, sims.PartyRental
	for supplier, sim := range map[string]vendors.Vendor{"1": crm, "2": rental} {
		in, secrets := sim.Integration("system-" + supplier)
		d.do("apply", "-y", "-f", d.manifest(fmt.Sprintf(`
integrations: [{id: %[1]s, vendor: %[2]s, owner: {supplierId: "%[3]s"}, settings: %[4]s, secrets: {signing: %[5]s}}]
mappings: [{id: %[1]s, pattern: "supplier:dashboard:%[3]s", targets: [{integration: %[1]s}]}]
`, in.ID, in.Vendor, supplier, in.Settings, secrets.Current("signing").Reveal())))
	}
	d.followRecord([]recordStep{
		{"PATCH", "c1", `{"couple":"Zoë & Kai","start":"2031-06-14T15:00:00+02:00","place":"Old Mill","address":"1 Mill Lane","guestCount":60}`, nil},
		{"PUT", "c1/participants/1?notify=true", `{"name":"Lea"}`, []string{"location:Old Mill", "client_name:Zoë & Kai", "wedding_id:c1"}},
		{"PUT", "c1/participants/2?notify=true", `{"name":"Tents"}`, []string{"customer_name:Zoë & Kai", "head_count:60", "site_address:1 Mill Lane"}},
		{"PATCH", "c1", `{"items":{"p":{"title":"Portraits","time":"11:00","participants":["1"]}}}`, []string{"Portraits"}},
		{"PATCH", "c1", `{"place":"Elm Barn"}`, []string{"location:Elm Barn", "site_name:Elm Barn", "Portraits", "!Mill Lane"}},
		{"PATCH", "c1", `{"setupTime":"2031-06-14T09:00:00+02:00"}`, []string{"delivery_time:2031-06-14T09:00"}},
		{"PATCH", "c1", `{"status":"postponed"}`, []string{"special_requests:[Postponed]", "status:postponed", "shoot_date:2031-06-14"}},
		{"PATCH", "c1", `{"start":"2031-07-05T16:00:00+02:00"}`, []string{"shoot_date:2031-07-05", "event_start:2031-07-05", "!ostponed"}},
		{"PATCH", "c1", `{"status":"cancelled"}`, []string{"special_requests:[Cancelled]", "status:cancelled"}},
		{"PATCH", "c1", `{"status":"planned"}`, []string{"!ancelled"}},
		{"DELETE", "c1/participants/1?notify=true", "", []string{"special_requests:[No longer booked]", "location:Elm Barn", "status:removed", "status:planned"}},
		{"PUT", "c1/participants/1?notify=true", `{"name":"Lea"}`, []string{"!No longer booked"}},
		{"DELETE", "c1/participants/2?notify=true", "", []string{"status:removed", "site_name:Elm Barn"}},
	}, func() string { return fmt.Sprint(crm.Record("c1"), rental.Record("c1")) })
}
