package portal_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

func TestCodeGoesToOneAddress(t *testing.T) {
	t.Parallel()
	n := start(t)
	mail := n.planner(t)
	sms, err := vendors.StartSMS(t.Context(), vendors.Config{})
	must(t, err)
	t.Cleanup(func() { must(t, sms.Close()) })
	whatsApp, err := vendors.StartWhatsApp(t.Context(), vendors.Config{})
	must(t, err)
	t.Cleanup(func() { must(t, whatsApp.Close()) })
	for id, of := range map[string]func(string) (event.Integration, event.Secrets){"sms": sms.Integration, "whatsapp": whatsApp.Integration} {
		in, secrets := of(id)
		in.V, in.Everybody = event.Version, true
		_, err = n.registry.Put(t.Context(), in)
		must(t, err)
		values := map[string]event.Secret{}
		for name := range secrets {
			values[name] = secrets.Current(name)
		}
		must(t, n.registry.SetSecrets(t.Context(), id, values))
	}
	const accounts = `,"accounts":["planner","sms","whatsapp"]`
	for supplier, c := range map[string][2]string{
		"1": {"planner", "a@example.com,b@example.com"},
		"2": {"planner", "team: a@example.com, b@example.com;"},
		"3": {"planner", "A <a@example.com>, B <b@example.com>"},
		"4": {"sms", "+4915112345678, +4915112345679"},
		"5": {"whatsapp", "+4915112345678 +4915112345679"},
	} {
		form := wished(c[1])
		form.Set("account", c[0])
		a := n.visitor(t, supplier, accounts).post("/portal/notify", form)
		if a.status != http.StatusUnprocessableEntity || !strings.Contains(a.body, "Please enter one valid") || strings.Contains(a.body, "Enter the code") {
			t.Errorf("%q: %d %s", c, a.status, a.body)
		}
	}
	if sent := len(mail.Received()) + len(sms.Received()) + len(whatsApp.Received()); sent > 0 {
		t.Errorf("%d codes were sent", sent)
	}
	n.visitor(t, "6", accounts).post("/portal/notify", wished(`"Bloom, Ada" <ada@example.com>`)).shows(t, "Enter the code")
	form := wished("+49 151 12345678")
	form.Set("account", "sms")
	n.visitor(t, "7", accounts).post("/portal/notify", form).shows(t, "Enter the code")
}

func TestOversizedFormIsRefused(t *testing.T) {
	t.Parallel()
	n := start(t)
	alice := n.visitor(t, "42", `,"language":"de"`)
	large := url.Values{"address": {strings.Repeat("x", 64<<10)}}
	for path, want := range map[string]string{"/portal/notify": "Eingabe ist zu lang", "/portal/connect/webhook": "Eingabe ist zu lang", "/portal/enter": "entry is too long"} {
		if a := alice.post(path, large); a.status != http.StatusRequestEntityTooLarge || !strings.Contains(a.body, want) {
			t.Errorf("%s: %d %s", path, a.status, a.body)
		}
	}
}

// refuses fails unless the response is a 429 with the given text.
func (a response) refuses(t *testing.T, text string) {
	t.Helper()
	if a.status != http.StatusTooManyRequests || !strings.Contains(a.body, text) {
		t.Errorf("got %d, want 429 with %q:\n%s", a.status, text, a.body)
	}
}

func TestSetupLimitIsExplained(t *testing.T) {
	t.Parallel()
	n := startLimited(t, event.OwnerLimits{MaxIntegrations: 2, MaxMappings: 3})
	form := url.Values{"settings.url": {"https://crm.example.com/hooks"}}
	one, two := n.visitor(t, "1", ""), n.visitor(t, "2", channels("couple:updates:k1")+`,"language":"de"`)
	one.connectWebhook(n)
	one.connectWebhook(n)
	one.post("/portal/connect/webhook", form).refuses(t, "You cannot add any more systems")
	two.connectWebhook(n)
	two.post("/portal/connect/webhook", form).refuses(t, "keine weiteren Systeme") // its second mapping is one too many
	if systems, mappings := len(n.registry.Integrations()), len(n.registry.Mappings()); systems != 3 || mappings != 4 {
		t.Errorf("%d systems and %d mappings are stored, want 3 and 4", systems, mappings)
	}
}

func TestMessageBudgetIsExplained(t *testing.T) {
	t.Parallel()
	n := startLimited(t, event.OwnerLimits{MessagesPerDay: 1})
	n.later.Store(int64(time.Until(time.Now().Truncate(24 * time.Hour).Add(36 * time.Hour)))) // noon, far from a new budget
	mail := n.planner(t)
	alice := n.visitor(t, "42", viaPlanner)
	form := url.Values{"account": {"planner"}, "address": {"alice@example.com"}, "type": {"timeline.updated"}}
	alice.post("/portal/notify", form).shows(t, "Enter the code")
	alice.post("/portal/notify/confirm", url.Values{"code": {sixDigits.FindString(string(mail.Received()[0].Body))}}).shows(t, "Confirmed")
	alice.post("/portal/notify/"+n.registry.Mappings()[0].Targets[0].Integration+"/test", nil).refuses(t, "daily message limit")
	refused := n.visitor(t, "42", viaPlanner+`,"language":"de"`).post("/portal/notify", form)
	refused.refuses(t, "Tageslimit")
	refused.hides(t, "Code eingeben")
	n.wedding(t, "supplier:dashboard:42", `"coupleId":"k1"`, "Ada & Bo")
	testkit.Eventually(t, "the reason on the page", func() (string, bool) {
		page := alice.get(updates).body
		return page, strings.Contains(page, "Your daily message limit had been reached")
	})
}

func TestBoundKeyAddsLimitedNumberOfOwners(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := start(t)
	var made struct{ Key string }
	must(t, json.Unmarshal([]byte(n.admin(t, "POST", "/api/keys", `{"name":"own","scopes":["portals:write"],"owner":{"supplierId":"51"}`+channels()+`}`)), &made))
	link := func(key string, desk int) int {
		status, _ := n.call(t, key, "POST", "/api/portal-links", fmt.Sprintf(`{"owner":{"supplierId":"51","desk":"%d"}}`, desk))
		return status
	}
	for desk := range 100 {
		if status := link(made.Key, desk); status != http.StatusCreated {
			t.Fatalf("owner %d: %d", desk, status)
		}
	}
	if got := [3]int{link(made.Key, 100), link(made.Key, 0), link(adminKey, 101)}; got != [3]int{429, 201, 201} {
		t.Errorf("a new owner, a known owner and the admin's new owner got %v", got)
	}

	// What such an owner stores in the portal counts toward the key's owner.
	var issued struct{ URL string }
	_, text := n.call(t, made.Key, "POST", "/api/portal-links", `{"owner":{"supplierId":"51","desk":"0"}}`)
	must(t, json.Unmarshal([]byte(text), &issued))
	guest := n.browser(t)
	guest.enter(issued.URL)
	if e, _ := n.registry.Lookup(guest.connectWebhook(n)); e.Integration.Tenant() != "supplierId=51" {
		t.Errorf("the guest's system counts toward %q", e.Integration.Tenant())
	}
}

func TestFullQueueShareIsExplained(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.connect(t, "crm", "42")
	letter, err := n.journal.DeadLetter(t.Context(), n.addDeadLetter(t, "crm", "42", "e1", "timeline.updated"))
	must(t, err)
	letter.Letter.Reason, letter.Letter.Delivery.ID = event.ReasonQueueShare, event.DeliveryID("supplier:dashboard:42", "e2", "crm")
	must(t, n.journal.AddDeadLetter(t.Context(), letter.Letter))
	n.visitor(t, "42", "").get(updates).shows(t, "Too many updates were already waiting")
	n.visitor(t, "42", `,"language":"de"`).get(updates).shows(t, "Es warteten bereits zu viele")
}
