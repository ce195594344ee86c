package api_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/suppression"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/participants"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// startDirectory is like startPlannerDesk, in Austria and with the account "whatsapp" as the last choice.
func startDirectory(t *testing.T) *plannerDesk {
	t.Helper()
	d := &plannerDesk{t: t, vendors: simulators(t)}
	d.node = start(t, func(cfg *api.Config) {
		withWeddings(t, true)(cfg)
		cfg.Portal.Accounts, cfg.Country, d.weddings = []string{"mail", "sms", "whatsapp"}, "AT", cfg.Weddings
	})
	for id, vendor := range map[string]string{"mail": "email", "sms": "sms", "whatsapp": "whatsapp"} {
		d.connect(t, d.vendors.Lookup(vendor), id, "office:news", nil)
	}
	key, _ := d.key(t, access.Key{Name: "paula", Scopes: []access.Scope{access.WeddingsRead, access.WeddingsWrite}})
	d.planner = as(key)
	return d
}

func supplier(id string) map[string]string { return map[string]string{"supplierId": id} }

func contactPath(id string) string { return "/api/contacts/" + registry.ContactID(supplier(id)) }

// addressesOf lists a supplier's addresses as kind:address, each followed by the reason why it fails.
func (d *plannerDesk) addressesOf(id string) string {
	d.t.Helper()
	var all []string
	for _, a := range into[contacts.Contact](d.t, d.do(d.t, "GET", contactPath(id), "")).Addresses {
		all = append(all, strings.TrimSpace(a.Kind+":"+a.Address+" "+a.Unreachable))
	}
	return strings.Join(all, ", ")
}

func (d *plannerDesk) wantAddresses(id, want string) {
	d.t.Helper()
	if got := d.addressesOf(id); got != want {
		d.t.Errorf("%s has the addresses %q, want %q", id, got, want)
	}
}

func (d *plannerDesk) row(id, participant string) messaging.Row {
	d.t.Helper()
	rows := into[participants.Recipients](d.t, d.act("GET", "weddings/"+id+"/recipients", "")).Items
	return rows[slices.IndexFunc(rows, func(r messaging.Row) bool { return r.ID == participant })]
}

// routing returns the integrations and the mappings.
func (d *plannerDesk) routing() string {
	data, err := json.Marshal([]any{d.registry.Integrations(), d.registry.Mappings()})
	must(d.t, err)
	return string(data)
}

// configuration returns everything that a refused request must leave unchanged.
func (d *plannerDesk) configuration() string {
	return d.routing() + d.do(d.t, "GET", "/api/contacts", "").body + d.do(d.t, "GET", "/api/weddings", "").body
}

func (d *plannerDesk) awaitMessage(vendor, text string) {
	d.t.Helper()
	testkit.Eventually(d.t, vendor+" to receive "+text, func() (int, bool) {
		all := d.vendors.Lookup(vendor).Received()
		return len(all), slices.ContainsFunc(all, func(r vendors.Receipt) bool { return strings.Contains(string(r.Body), text) })
	})
}

func TestOneCallMakesASupplierReachable(t *testing.T) {
	t.Parallel()
	d := startDirectory(t)
	const body = `{"name":"Jörg Huber","role":"band","email":" joerg@blasmusik.example ","mobile":"0664 / 123 45 67"}`
	var joined sync.WaitGroup
	for _, id := range []string{"c1", "c2", "c3"} { // an import adds one supplier to many weddings at once
		d.patch(t, id, `{"timeZone":"UTC"}`)
		joined.Go(func() {
			if a := d.act("PUT", "weddings/"+id+"/participants/b7", body); a.status != http.StatusOK || !strings.Contains(a.body, `"mobile":"+436641234567"`) {
				t.Errorf("%d %s", a.status, a.body)
			}
		})
	}
	joined.Wait()
	d.wantAddresses("b7", "email:joerg@blasmusik.example, sms:+436641234567")
	d.patch(t, "c1", `{"couple":"Ida & Ben","start":"`+inDays(3)+`"}`)
	if row := d.awaitRow("c1", "b7", tracking.Delivered); row.Phone != "+436641234567" {
		t.Errorf("%+v", row)
	}
	d.awaitMessage("email", "joerg@blasmusik.example")
	d.awaitMessage("sms", "436641234567")

	for text, want := range map[string]int{"0664": 1, "huber 0664 123": 1, "0676": 0, "blasmusik Jörg 0664": 1, "blasmusik rosa": 0} {
		if found := into[list[contacts.Contact]](t, d.do(t, "GET", "/api/contacts?q="+url.QueryEscape(text), "")).Items; len(found) != want {
			t.Errorf("%q finds %+v", text, found)
		}
	}

	// Another wedding needs only the ID.
	d.join(t, "c4", "b7", `{}`)
	if row := d.row("c4", "b7"); row.Name != "Jörg Huber" || row.Role != "band" || len(row.Methods) != 2 {
		t.Errorf("%+v", row)
	}
	before := d.routing()
	d.join(t, "c4", "b7", `{"email":"Joerg@Blasmusik.example","mobile":"+43 (0)664 1234567"}`)
	if d.routing() != before {
		t.Error("other spellings have changed the integrations or mappings")
	}

	own, _ := d.key(t, access.Key{Name: "couple", Scopes: []access.Scope{access.WeddingsRead}, Owner: map[string]string{"coupleId": "c1"}})
	if a := d.do(t, "GET", "/api/weddings/c1/participants", "", as(own)...); a.status != http.StatusOK || strings.Contains(a.body, "blasmusik") || strings.Contains(a.body, "1234567") {
		t.Errorf("the couple sees %s", a.body)
	}
	if a := d.act("GET", "contacts", ""); a.code(t) != problem.ScopeMissing {
		t.Errorf("a key for weddings sees %s", a.body)
	}
}

func TestRefusedAddressesChangeNothing(t *testing.T) {
	t.Parallel()
	d := startDirectory(t)
	d.join(t, "c1", "b7", `{"email":"joerg@blasmusik.example"}`)
	for _, id := range []string{"sms", "whatsapp"} {
		must(t, d.registry.Delete(t.Context(), id))
	}
	d.patch(t, "c2", `{"couple":"Eva & Max"}`)
	before := d.configuration()
	const participant = "/api/weddings/c2/participants/b8"
	for _, c := range [][4]string{
		{"PUT", participant, `{"email":"eva@torten.example","mobile":"0664 7654321"}`, "mobile: no account (phone) can send to \"0664 7654321\"; ask an admin"},
		{"PUT", participant, `{"email":"eva at torten.example"}`, `email: "eva at torten.example" is not an address`},
		{"PUT", participant, `{"email":"a@torten.example, b@torten.example"}`, "email: "},
		{"PUT", "/api/weddings/c1/participants/b7", `{"email":"joerg@blasmusik"}`, "incomplete domain"},
		{"PUT", participant, `{"mobile":"eva@torten.example"}`, "mobile: "},
		{"PUT", participant, `{"email":"eva@torten.example","channels":["couple:updates:c2"]}`, "no channel of their own"},
		{"PUT", "/api/weddings/c1/participants/b7", `{"email":"new@blasmusik.example","mobile":"12"}`, "mobile: "},
		{"POST", "/api/contacts", `{"owner":{"supplierId":"b7"}}`, "already has the contact"},
		{"POST", "/api/contacts", `{"owner":{"supplierId":"b 8"}}`, "owner: "},
		{"POST", "/api/contacts", `{"owner":{"venueId":"3"},"addresses":[{"address":"a@hof.example"}]}`, "portal.channels"},
		{"POST", "/api/contacts", `{"addresses":[{"address":"a@hof.example"},{"address":"A@hof.example"}]}`, "addresses[1]: \"A@hof.example\" is listed twice"},
		{"POST", "/api/contacts", `{"addresses":[{"address":"a@hof.example","kind":"fax"}]}`, "addresses[0].kind: \"fax\" is not one of email"},
		{"POST", "/api/contacts", `{"addresses":[{"address":"+436641234567","kind":"email"}]}`, "exactly one address"},
		{"PATCH", contactPath("b7"), `{"name":"J","language":"Deutsch!"}`, "language: "},
		{"PATCH", contactPath("b7"), `{"timeZone":"Vienna"}`, "timeZone: "},
		{"PATCH", contactPath("b7"), `{"quietHours":{"from":"22:00","to":"07:00"}}`, "timeZone: is required"},
		{"PATCH", contactPath("b7"), `{"timeZone":"Europe/Vienna","quietHours":{"from":"10 pm"}}`, "quietHours: "},
		{"PATCH", contactPath("b7"), `{"addresses":[{"address":"new@blasmusik.example"},{"address":"0664 7654321"}]}`, "addresses[1]: no account"},
	} {
		if p := d.do(t, c[0], c[1], c[2]).problem(t); !strings.Contains(p.Detail, c[3]) || d.configuration() != before {
			t.Fatalf("%s: %s", c[2], p.Detail)
		}
	}
}

func TestPlannerCallsTheCorrectedNumber(t *testing.T) {
	t.Parallel()
	d := startDirectory(t)
	const wrong, right = "+436641234567", "+436641234576"
	phones := map[string]string{"c1": "01 5550000", "national": "0664 123 45 67", "none": "", "office": "01 5550000"}
	for id, phone := range phones {
		d.join(t, id, "b7", `{"mobile":"`+wrong+`","phone":"`+phone+`"}`)
	}
	d.patch(t, "c1", `{"start":"`+inDays(3)+`"}`)
	into[messaging.Row](t, d.act("PUT", "weddings/c1/recipients/b7/address", `{"address":"0664 1234576"}`))
	d.awaitMessage("sms", right[1:])
	d.join(t, "later", "b7", `{"mobile":"`+wrong+`","phone":"`+wrong+`"}`) // the product still has the wrong number
	d.wantAddresses("b7", "sms:"+right)
	for id, want := range map[string]string{"c1": right, "national": right, "none": right, "later": right, "office": phones["office"]} {
		listed := into[list[participants.Participant]](t, d.act("GET", "weddings/"+id+"/participants", "")).Items[0]
		if got := d.row(id, "b7").Phone; got != want || id != "none" && listed.Phone != want {
			t.Errorf("%s: the planner calls %q, and the participant has %q; want %q", id, got, listed.Phone, want)
		}
	}

	// A new number from the product replaces it, and one that returns counts again.
	d.join(t, "c1", "b7", `{"mobile":"0676 1112233","phone":"`+right+`"}`)
	if got := d.row("c1", "b7").Phone; got != "+436761112233" {
		t.Errorf("after a new number, the planner calls %s", got)
	}
	into[contacts.Contact](t, d.do(t, "PATCH", contactPath("b7"), `{"addresses":[{"address":"0676 1112233"},{"address":"`+wrong+`"}]}`))
	if got := d.row("national", "b7").Phone; got != phones["national"] {
		t.Errorf("after the number has returned, the planner calls %s", got)
	}
}

func TestRemindersFollowTheOrderOfAddresses(t *testing.T) {
	t.Parallel()
	d := startDirectory(t)
	d.join(t, "c1", "b7", `{"email":"joerg@blasmusik.example","mobile":"+436641234567"}`)
	before := d.routing()
	into[contacts.Contact](t, d.do(t, "PATCH", contactPath("b7"), `{"addresses":[{"address":"0664 1234567"},{"address":"joerg@blasmusik.example"}]}`))
	if got := contactsOf(d.row("c1", "b7")); got != "+436641234567 joerg@blasmusik.example" || d.routing() != before {
		t.Errorf("the methods are %s, or the new order has changed the configuration", got)
	}
	d.patch(t, "c1", `{"start":"`+inDays(3)+`"}`)
	d.awaitRow("c1", "b7", tracking.Delivered)
	sent := func(vendor string, want int) {
		testkit.Eventually(t, fmt.Sprint(want, " messages by ", vendor), func() (int, bool) {
			got := d.vendors.Lookup(vendor).Counts().Distinct
			return got, got == want
		})
	}
	sent("email", 1)
	sent("sms", 1)
	testkit.Eventually(t, "the wedding to know of both messages", func() (int, bool) {
		w, err := d.weddings.Get(t.Context(), "c1")
		must(t, err)
		return len(w.Recipients), len(slices.DeleteFunc(w.Recipients, func(r *tracking.Recipient) bool { return len(r.Delivered) == 0 })) == 2
	})
	into[messaging.Row](t, d.act("POST", "weddings/c1/recipients/b7/ask", ""))
	sent("sms", 2)
	sent("email", 1)
}

func TestContactSettingsReachItsAddresses(t *testing.T) {
	t.Parallel()
	d := startDirectory(t)
	c := connected(t, unsteady(t, d.node, 1).URL) // the first response is lost
	made, err := c.CreateContact(t.Context(), client.Contact{
		Name: "Café <b>Süß</b>", Language: "de_at", TimeZone: "Europe/Vienna", QuietHours: client.QuietHours{From: "21:30", To: "06:00"},
		Addresses: []client.ContactAddress{{Address: "0664 1234567", Kind: "whatsapp"}, {Address: "büro@süß.example"}},
	})
	must(t, err)
	stored := func(a client.ContactAddress) (string, event.Target) {
		e, _ := d.registry.Lookup(a.Integration)
		m := d.registry.MappingsTo(a.Integration)
		if len(m) != 1 || m[0].Pattern != "supplier:dashboard:"+made.Owner["supplierId"] || !strings.Contains(d.do(t, "GET", "/api/mappings/"+m[0].ID, "").body, made.ID) {
			t.Fatalf("%s has the mappings %+v", a.Address, m)
		}
		return string(e.Integration.Settings), m[0].Targets[0]
	}
	settings, target := stored(made.Addresses[1])
	if made.Name != "Café Süß" || made.Language != "de-AT" || settings != `{"language":"de","time_zone":"Europe/Vienna","to":"büro@süß.example"}` ||
		target.QuietHours.From != "21:30" || !slices.Contains(target.Critical, "wedding.cancelled") {
		t.Errorf("%+v %s %+v", made, settings, target)
	}
	if settings, _ := stored(made.Addresses[0]); strings.Contains(settings, "language") {
		t.Errorf("WhatsApp uses a language without approved templates: %s", settings)
	}

	changed, err := c.ChangeContact(t.Context(), made.ID, client.ContactChange{Language: new("pl"), TimeZone: new("Europe/Warsaw"), Revision: made.Revision})
	must(t, err)
	if settings, target := stored(changed.Addresses[1]); settings != `{"time_zone":"Europe/Warsaw","to":"büro@süß.example"}` || target.QuietHours.TimeZone != "Europe/Warsaw" {
		t.Errorf("%s %+v", settings, target)
	}
	_, err = c.ChangeContact(t.Context(), made.ID, client.ContactChange{Name: new("Stale"), Revision: made.Revision})
	if p, ok := errors.AsType[*client.Problem](err); !ok || p.Status != http.StatusPreconditionFailed {
		t.Errorf("with an old revision: %v", err)
	}
	changed, err = c.ChangeContact(t.Context(), made.ID, client.ContactChange{QuietHours: &client.QuietHours{}, Addresses: []client.ContactAddress{{Address: "cafe@süß.example"}}})
	must(t, err)
	if _, target := stored(changed.Addresses[0]); target.QuietHours != nil || len(changed.Addresses) != 1 || changed.Addresses[0].Integration == made.Addresses[1].Integration {
		t.Errorf("%+v %+v", changed, target)
	}

	for text, want := range map[string]int{"suss CAFE": 1, "CAFE@SÜß.example": 1, "cafe bar": 0, "0664 1234567": 0} {
		if page, err := c.Contacts(t.Context(), client.ContactQuery{Search: text}); err != nil || len(page.Items) != want {
			t.Errorf("%q finds %+v, %v", text, page.Items, err)
		}
	}
	must(t, c.RemoveContact(t.Context(), made.ID))
	if _, err := c.Contact(t.Context(), made.ID); err == nil || len(d.registry.Integrations()) != 3 || len(d.registry.Mappings()) != 3 {
		t.Errorf("%v; left are %+v", err, d.registry.Integrations())
	}
}

// A wedding remembers what each integration has received, which a new address has not.
func TestNewAddressHasReceivedNothing(t *testing.T) {
	t.Parallel()
	d := startDirectory(t)
	d.join(t, "c1", "b7", `{"email":"wrong@blasmusik.example"}`)
	d.patch(t, "c1", `{"start":"`+inDays(3)+`"}`)
	first := d.awaitRow("c1", "b7", tracking.Delivered).Methods[0].Integration
	d.do(t, "DELETE", contactPath("b7"), "")
	d.join(t, "c1", "b7", `{"email":"right@blasmusik.example"}`)
	if row := d.row("c1", "b7"); len(row.Methods) != 1 || row.Methods[0].Integration == first {
		t.Errorf("%+v", row)
	}
}

func TestDeletedIntegrationLeavesNoMapping(t *testing.T) {
	t.Parallel()
	d := startDirectory(t)
	before := d.routing()
	for method, body := range map[string]string{"PATCH": `{"role":"band"}`, "DELETE": ""} {
		d.join(t, "c1", method, `{"email":"joerg@blasmusik.example"}`)
		must(t, d.registry.Delete(t.Context(), d.row("c1", method).Methods[0].Integration))
		if d.do(t, method, contactPath(method), body); d.routing() != before {
			t.Errorf("%s leaves %s", method, d.routing())
		}
	}
}

func TestContactLeavesTheAdminsSetupAlone(t *testing.T) {
	t.Parallel()
	d := startDirectory(t)
	into[integration](t, d.do(t, "PUT", "/api/integrations/hof", `{"vendor":"email","account":"mail","owner":{"supplierId":"v1"},"settings":{"to":"info@hof.example"}}`))
	into[event.Mapping](t, d.do(t, "POST", "/api/mappings", `{"pattern":"supplier:dashboard:v1","targets":[{"integration":"hof"}]}`))
	into[event.Mapping](t, d.do(t, "POST", "/api/mappings", `{"pattern":"supplier:dashboard:v1","targets":[{"integration":"sms","recipients":["+436641234567"]}]}`))
	before := d.routing()

	d.join(t, "c1", "v1", `{"email":"INFO@hof.example","mobile":"0664 1234567"}`) // both are reached already
	d.wantAddresses("v1", "email:info@hof.example")
	d.join(t, "c1", "v1", `{"email":"chef@hof.example"}`)
	d.wantAddresses("v1", "email:info@hof.example, email:chef@hof.example")
	into[contacts.Contact](t, d.do(t, "PATCH", contactPath("v1"), `{"language":"it","timeZone":"Europe/Rome","quietHours":{"from":"23:00","to":"05:00"}}`))
	if p := d.do(t, "PATCH", contactPath("v1"), `{"addresses":[]}`).problem(t); !strings.Contains(p.Detail, "integration hof") {
		t.Errorf("removing the admin's address: %s", p.Detail)
	}
	must(t, d.weddings.Suppressions().Add(t.Context(), suppression.Address{Kind: "email", To: "chef@hof.example"}, "bounced"))
	d.wantAddresses("v1", "email:info@hof.example, email:chef@hof.example bounced")
	d.do(t, "DELETE", contactPath("v1"), "")
	if after := d.routing(); after != before {
		t.Errorf("the configuration was\n%s\nand is\n%s", before, after)
	}
}

func TestOwnersKeyCannotSendToNewAddressesThroughThePlanner(t *testing.T) {
	t.Parallel()
	d := startDirectory(t)
	d.join(t, "c1", "b7", `{"email":"joerg@blasmusik.example","mobile":"+436641234567"}`)
	d.join(t, "c1", "b8", `{"email":"eva@torten.example"}`)
	key, _ := d.key(t, access.Key{Name: "b7", Scopes: []access.Scope{access.ContactsRead, access.ContactsWrite}, Owner: supplier("b7"), Channels: []string{"supplier:dashboard:{supplierId}"}})
	for _, c := range [][3]string{
		{"PATCH", contactPath("b7"), `{"addresses":[{"address":"someone@else.example"}]}`},
		{"POST", "/api/contacts", `{"owner":{"desk":"2"},"addresses":[{"address":"someone@else.example"}]}`},
	} {
		if p := d.do(t, c[0], c[1], c[2], as(key)...).problem(t); !strings.Contains(p.Detail, "add it in the portal") {
			t.Errorf("%s: %s", c[0], p.Detail)
		}
	}
	into[contacts.Contact](t, d.do(t, "PATCH", contactPath("b7"), `{"addresses":[{"address":"+436641234567"}]}`, as(key)...))
	d.wantAddresses("b7", "sms:+436641234567")
	for _, query := range []string{"q=" + url.QueryEscape("eva@torten.example"), "owner=supplierId=b8"} {
		if all := into[list[contacts.Contact]](t, d.do(t, "GET", "/api/contacts?"+query, "", as(key)...)).Items; len(all) > 0 {
			t.Errorf("%s finds %+v", query, all)
		}
	}
}
