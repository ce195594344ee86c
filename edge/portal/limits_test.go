package portal_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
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
