package api_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/contacts"
)

func TestContactsOfEarlierReleasesAreAdopted(t *testing.T) {
	t.Parallel()
	d := startDirectory(t)
	put := func(id, owner, name, account, settings string) {
		vendor := map[string]string{"mail": "email", "sms": "sms", "": "studiocloud"}[account]
		_, err := d.registry.Put(t.Context(), event.Integration{ID: id, Name: name, Vendor: vendor, Account: account, Owner: supplier(owner), Settings: json.RawMessage(settings)})
		must(t, err)
	}
	route := func(id, owner, target string, change func(*event.Mapping)) {
		m := event.Mapping{ID: id, Pattern: "supplier:dashboard:" + owner, Types: []string{"timeline.updated"}, Targets: []event.Target{{Integration: target}}}
		change(&m)
		_, err := d.registry.PutMapping(t.Context(), m)
		must(t, err)
	}
	byOwner := func(m *event.Mapping) {
		m.ChargedTo = "supplierId=" + strings.TrimPrefix(m.Pattern, "supplier:dashboard:")
		m.Targets[0].QuietHours = &event.QuietHours{From: "20:00", To: "08:00", TimeZone: "Europe/Rome"}
	}
	plain := func(*event.Mapping) {}
	d.join(t, "c1", "1", `{"name":"Fiori Rossi","role":"florist"}`)

	// The portal of release 1.2, and an admin's addition.
	put("int_a", "1", "", "sms", `{"to":"+39 333 1234567"}`)
	put("int_b", "1", "", "mail", `{"to":"rosa@fiori.example","language":"it","time_zone":"Europe/Rome"}`)
	put("int_crm", "1", "", "", `{"url":"https://crm.example.com/hook"}`)
	route("map_a", "1", "int_a", byOwner)
	route("map_b", "1", "int_b", byOwner)
	route("map_crm", "1", "int_crm", byOwner)
	route("map_admins1", "1", "int_b", func(m *event.Mapping) { m.Pattern = "venue:3" })
	// The portal of the first releases.
	put("int_c", "2", "", "mail", `{"to":"dj@musik.example"}`)
	route("map_c", "2", "int_c", plain)
	// "Correct address" of release 1.2 has derived these IDs.
	put("int_ztc2hltznzcs6vct", "3", "", "mail", `{"to":"foto@licht.example"}`)
	route("map_bqwwaqapcu5y5jrp", "3", "int_ztc2hltznzcs6vct", func(m *event.Mapping) { m.Types = nil })
	// Admins.
	put("hof", "4", "", "mail", `{"to":"info@hof.example"}`)
	route("map_admins2", "4", "hof", byOwner)
	put("int_named", "5", "Kitchen", "mail", `{"to":"chef@hof.example"}`)
	route("map_admins3", "5", "int_named", plain)
	put("int_d", "6", "", "mail", `{"to":"bar@hof.example"}`)
	route("map_admins4", "6", "int_d", func(m *event.Mapping) { m.When = "payload.guestCount > 100" })
	route("map_admins5", "6", "int_d", func(m *event.Mapping) { m.Types = nil })

	people := contacts.New(d.registry, d.weddings)
	adopt := func(want int) {
		t.Helper()
		before := d.routing()
		if got, err := people.Adopt(t.Context()); got != want || err != nil || d.routing() != before {
			t.Errorf("adopted %d, %v; want %d and no other change", got, err, want)
		}
		for _, m := range d.registry.Mappings() {
			if admins := strings.HasPrefix(m.ID, "map_admins") || m.Pattern == "office:news"; admins != (people.OfMapping(&m) == "") {
				t.Errorf("%s belongs to %q", m.ID, people.OfMapping(&m))
			}
		}
	}
	adopt(3)
	d.wantAddresses("1", "email:rosa@fiori.example, sms:+39 333 1234567") // the order that reminders had
	florist, photographer := people.Of(contacts.Editor{}, supplier("1")), people.Of(contacts.Editor{}, supplier("3"))
	if florist.Name != "Fiori Rossi" || florist.Language != "it" || florist.TimeZone != "Europe/Rome" || florist.QuietHours.From != "20:00" ||
		!florist.Addresses[0].Verified || !photographer.Addresses[0].Managed || photographer.Addresses[0].Verified {
		t.Errorf("%+v\n%+v", florist, photographer)
	}
	adopt(0)

	// What a supplier has verified stays when the product names another address.
	d.join(t, "c1", "1", `{"email":"ufficio@fiori.example"}`)
	d.wantAddresses("1", "email:rosa@fiori.example, sms:+39 333 1234567, email:ufficio@fiori.example")
	d.join(t, "c1", "3", `{"email":"neu@licht.example"}`)
	d.wantAddresses("3", "email:neu@licht.example")
}

func TestCreatingAContactCompletesAnEarlierReleasesAttempt(t *testing.T) {
	t.Parallel()
	d := startDirectory(t)
	_, err := d.registry.Put(t.Context(), event.Integration{
		ID: "int_ztc2hltznzcs6vct", Vendor: "email", Account: "mail", Owner: supplier("3"), Settings: json.RawMessage(`{"to":"foto@licht.example"}`),
	})
	must(t, err)
	into[contacts.Contact](t, d.do(t, "POST", "/api/contacts", `{"owner":{"supplierId":"3"},"addresses":[{"address":"Foto@licht.example"}]}`))
	d.wantAddresses("3", "email:foto@licht.example")
	d.join(t, "c1", "3", `{}`)
	d.patch(t, "c1", `{"start":"`+inDays(3)+`"}`)
	d.awaitMessage("email", "foto@licht.example")
}
