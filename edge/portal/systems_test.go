package portal_test

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/eventtypes"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestSupplierConnectsSystem(t *testing.T) {
	t.Parallel()
	n := start(t)
	in, secrets := n.sim.Integration("sim")
	var settings struct{ URL string }
	must(t, json.Unmarshal(in.Settings, &settings))
	alice := n.visitor(t, "42", "")
	alice.get("/portal/systems").shows(t, "Studio Cloud", "Signed webhook")
	alice.get("/portal/systems").hides(t, "WhatsApp", "Supplier dashboards")
	if a := alice.post("/portal/connect/webhook", url.Values{"settings.url": {"nowhere"}}); a.status != http.StatusUnprocessableEntity || !strings.Contains(a.body, "aria-invalid") || !strings.Contains(a.body, "nowhere") {
		t.Errorf("a wrong address: %d %s", a.status, a.body)
	}
	alice.post("/portal/connect/webhook", url.Values{"settings.url": {settings.URL}}).shows(t, "Connected. To finish", "Create a key")
	stored := n.registry.Integrations()[0]
	path := "/portal/systems/" + stored.ID
	if stored.Owner["supplierId"] != "42" || n.registry.Mappings()[0].Pattern != "supplier:dashboard:42" {
		t.Errorf("stored %+v, %+v", stored, n.registry.Mappings())
	}
	alice.post(path+"/test", url.Values{"type": {"timeline.updated"}}).shows(t, "rejected the test (error 401)")
	n.publish(t, "42", "timeline.updated", `{"coupleId":"c1"}`) // stays pending
	form := url.Values{"rotation": {regexp.MustCompile(`name="rotation" value="(\w+)"`).FindStringSubmatch(alice.get(path).body)[1]}}
	created := alice.post(path+"/secret/signing", form)
	created.shows(t, "whsec_", "will not be shown again")
	alice.post(path+"/secret/signing", form).shows(t, regexp.MustCompile(`whsec_[^"]+`).FindString(created.body)) // a reload
	alice.get(path).hides(t, "whsec_")
	// The simulator accepts only its own secret.
	must(t, n.registry.SetSecrets(t.Context(), stored.ID, map[string]event.Secret{"signing": secrets.Current("signing")}))
	alice.post(path+"/test", url.Values{"type": {"timeline.updated"}}).shows(t, "It works: your system received the test")
	alice.post(path+"/again", nil).shows(t, "We are trying again now")
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
	defer cancel()
	must(t, n.sim.Wait(ctx, 2))
	alice.get(updates).hides(t, "Not delivered")

	if a := alice.post(path, url.Values{"settings.url": {"nowhere"}}); a.status != http.StatusUnprocessableEntity {
		t.Errorf("a wrong address: %d", a.status)
	}
	alice.post(path, url.Values{"settings.url": {settings.URL + "?x"}}).shows(t, "Saved.", "?x")
	alice.post(path+"/delete", nil).shows(t, "Disconnected")
	if len(n.registry.Integrations())+len(n.registry.Mappings()) > 0 {
		t.Errorf("left are %+v", n.registry.Mappings())
	}
}

// Submitting the form again updates the same system instead of creating a second one.
func TestResubmittedFormConnectsOneSystem(t *testing.T) {
	t.Parallel()
	n := start(t)
	alice := n.visitor(t, "42", "")
	form := url.Values{"form": {"token"}, "settings.url": {"https://crm.example.com/a"}}
	first := alice.do(http.MethodPost, "/portal/connect/studiocloud", form).header.Get("Location")
	form.Set("settings.url", "https://crm.example.com/b")
	second := alice.do(http.MethodPost, "/portal/connect/studiocloud", form).header.Get("Location")
	back := alice.get("/portal/connect/studiocloud?form=token").header.Get("Location")
	all, mappings := n.registry.Integrations(), n.registry.Mappings()
	if first == "" || second != first || !strings.HasPrefix(first, back) || len(all) != 1 || len(mappings) != 1 || !strings.Contains(string(all[0].Settings), "/b") {
		t.Errorf("it leads to %q, %q and %q; there are %+v, %+v", first, second, back, all, mappings)
	}
}

// Custom event types are shown with their catalog titles, and each can be sent as a test.
func TestSampleOfCustomEventType(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.connect(t, "crm", "42")
	must(t, n.types.Put(t.Context(), eventtypes.Type{Name: "ceremony.moved", Title: "The ceremony moves", Example: json.RawMessage(`{"to":"the garden"}`)}))
	alice := n.visitor(t, "42", "")
	alice.get("/portal/systems/crm").shows(t, "The ceremony moves", "Schedule changed")
	alice.post("/portal/systems/crm/test", url.Values{"type": {"ceremony.moved"}}).shows(t, "It works: your system received the test")
	if got := n.sim.Received(); len(got) != 1 || !strings.Contains(string(got[0].Body), "the garden") {
		t.Errorf("the system was sent %+v", got)
	}
	n.addDeadLetter(t, "crm", "42", "e1", "ceremony.moved")
	alice.get(updates).shows(t, "The ceremony moves")
	alice.get(updates).hides(t, "Other change")
}
