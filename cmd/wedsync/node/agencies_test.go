package node_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/mail"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/vendors"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// openAgencies returns the product and the agencies rose and lily, whose weddings are r1 and l1.
func openAgencies(t *testing.T, change ...func(*node.Config)) (product, rose, lily agency) {
	t.Helper()
	product = openStudio(t, change...)
	open := func(id, settings string, days int) agency {
		product.call("PATCH /api/agencies/"+id, "%s", settings)
		product.call("PUT /api/weddings/"+id[:1]+"1/agency", `{"agency":%q}`, id)
		a := product.withKey("weddings:read weddings:write contacts:read contacts:write settings:write channels:read", `,"owner":{"agencyId":"`+id+`"}`)
		a.call("PATCH /api/weddings/"+id[:1]+"1", `{"couple":"Couple of %s","start":%q}`, id, a.day(days))
		return a
	}
	return product, open("rose", `{"name":"Rosé Weddings","color":"#aa1144","replyTo":"office@rose.test","plannerEmail":"pia@rose.test"}`, 30),
		open("lily", `{"name":"Lily Events","language":"de","plannerEmail":"uma@lily.test"}`, 50)
}

// mailsTo returns the mails that an address has got, without the breaks of quoted-printable text.
func (a agency) mailsTo(address string) (all []string) {
	for _, r := range a.sims.Email.Received() {
		if m, err := mail.ReadMessage(bytes.NewReader(r.Body)); err == nil && strings.Contains(m.Header.Get("To"), address) {
			all = append(all, strings.ReplaceAll(string(r.Body), "=\r\n", ""))
		}
	}
	return all
}

// awaitMail returns the first mail to an address that has a text.
func (a agency) awaitMail(address, text string) string {
	a.t.Helper()
	return testnode.Expect(a.Node, "a mail to "+address+" with "+text, func() (string, bool) {
		all := a.mailsTo(address)
		if at := slices.IndexFunc(all, func(m string) bool { return strings.Contains(m, text) }); at >= 0 {
			return all[at], true
		}
		return strings.Join(all, "\n"), false
	})
}

func (a agency) awaitRowOf(id string, state tracking.State) (*wedding.Wedding, messaging.Row) {
	a.t.Helper()
	row := testnode.Expect(a.Node, fmt.Sprint(state, " in ", id), func() (messaging.Row, bool) { row := a.onlyRow(id); return row, row.State == state })
	w, err := a.System.Weddings().Get(a.t.Context(), id)
	a.must(err)
	return w, row
}

func TestASharedSupplierHearsFromEachAgency(t *testing.T) {
	t.Parallel()
	product, rose, lily := openAgencies(t)
	product.call("PUT /api/weddings/r1/participants/42", `{"name":"Kim","email":"kim@cakes.test"}`)
	product.call("PUT /api/weddings/l1/participants/42", `{"email":"kim@cakes.test"}`)
	for couple, texts := range map[string][]string{
		"Couple of rose": {"Ros=C3=A9_Weddings?= <", "Sent by Ros=C3=A9 Weddings", "#aa1144", "Reply-To: <office@rose.test>", "!Lily"},
		"Couple of lily": {`From: "Lily Events" <`, "Abbestellen", "!\nReply-To", "!Ros=C3"},
	} {
		got := product.awaitMail("kim@cakes.test", couple)
		for _, text := range texts {
			if absent, ok := strings.CutPrefix(text, "!"); strings.Contains(got, absent) == ok {
				t.Errorf("the mail about the %s fails %q:\n%s", couple, text, got)
			}
		}
	}

	w, _ := product.awaitRowOf("r1", tracking.Delivered)
	if status, page := product.try("POST /c/"+w.Signer().TokenAt("supplierId=42", "kim@cakes.test")+"/unsubscribe", ""); status != http.StatusOK || !strings.Contains(page, "Rosé Weddings") {
		t.Fatalf("unsubscribing: %d %s", status, page)
	}
	rose.call("PATCH /api/weddings/r1", `{"place":"Rose Barn"}`)
	lily.call("PATCH /api/weddings/l1", `{"place":"Lily Pond"}`)
	product.awaitMail("kim@cakes.test", "Lily Pond")
	product.awaitRowOf("r1", tracking.Unreachable)
	w, _ = product.awaitRowOf("l1", tracking.Delivered)

	product.must(product.System.Weddings().Answer(t.Context(), "l1", "supplierId=42", w.Version, answers.Answer{Via: "link", Declined: true, Comment: "On holiday"}))
	product.awaitMail("uma@lily.test", "On holiday")
	if status, body := rose.try("POST /api/preflight?days=60", ""); status >= 300 {
		t.Fatalf("sending the preflight: %d %s", status, body)
	}
	if got := product.awaitMail("pia@rose.test", "Couple of rose"); strings.Contains(got, "lily") || len(product.mailsTo("pia@rose.test")) != 1 {
		t.Errorf("rose's planner got %q", product.mailsTo("pia@rose.test"))
	}
	if all := product.mailsTo("kim@cakes.test"); len(all) != 3 || strings.Contains(strings.Join(all, ""), "Rose Barn") {
		t.Errorf("the supplier got %d mails: %q", len(all), all)
	}
	if got := lily.get("channels/wedsync:planner:agency:lily:l1/history"); !strings.Contains(got.text, event.WeddingDeclined) {
		t.Errorf("lily's channel has %s", got.text)
	}
}

func TestAReplyGoesToTheAgencyThatWroteLast(t *testing.T) {
	t.Parallel()
	product, rose, _ := openAgencies(t)
	for _, id := range []string{"r1", "l1"} {
		product.call("PUT /api/weddings/"+id+"/participants/42", `{"name":"Kim","mobile":%q}`, rosaPhone)
		product.awaitRowOf(id, tracking.Delivered)
	}
	if got := string(product.received(product.sims.SMS, 2).Body); !strings.Contains(got, "Lily") {
		t.Errorf("lily's text is %s", got)
	}
	product.text(rosaPhone, "Which door?")
	rose.call("PATCH /api/weddings/r1", `{"start":%q}`, rose.day(31))
	testnode.Expect(product.Node, "the new date", func() (messaging.Row, bool) {
		row := product.onlyRow("r1")
		return row, row.Delivered["start"] == rose.day(31)
	})
	product.text(rosaPhone, "That is tight")
	product.wantWords("l1", tracking.Delivered, "Which door?(?)", "(?)")
	product.wantWords("r1", tracking.Delivered, "(?)", "That is tight(?)")
}

func TestWhatsAppAndSlackNameTheAgency(t *testing.T) {
	t.Parallel()
	product, _, _ := openAgencies(t)
	for _, sim := range []vendors.Vendor{product.sims.WhatsApp, product.sims.Slack} {
		product.account(sim.Name(), sim.Name(), "kim")
		product.call("POST /api/mappings", `{"pattern":"supplier:dashboard:kim","targets":[{"integration":%q}]}`, sim.Name())
	}
	for i, c := range [][2]string{{"l1", "Lily Events"}, {"w1", ""}} {
		product.call("PUT /api/weddings/"+c[0]+"/participants/kim?notify=true", `{}`)
		for _, sim := range []vendors.Vendor{product.sims.WhatsApp, product.sims.Slack} {
			if got := string(product.received(sim, i+1).Body); strings.Contains(got, "Lily Events") != (c[1] != "") {
				t.Errorf("%s about %s: %s", sim.Name(), c[0], got)
			}
		}
	}
}

func TestAnAgencyCannotUndoAStop(t *testing.T) {
	t.Parallel()
	product, rose, lily := openAgencies(t)
	for id, a := range map[string]agency{"r1": rose, "l1": lily} {
		a.call("PUT /api/weddings/"+id+"/participants/1", `{"name":"Ida","mobile":%q}`, rosaPhone)
		product.awaitRowOf(id, tracking.Delivered)
	}
	product.text(rosaPhone, "STOP")
	product.awaitRowOf("l1", tracking.Unreachable)
	if status, body := rose.try("PUT /api/weddings/r1/recipients/1/address", `{"address":"`+rosaPhone+`"}`); status < 400 || status >= 500 || !strings.Contains(body, "asked for no more messages") {
		t.Errorf("entering the number again: %d %s", status, body)
	}
	if row := product.onlyRow("l1"); row.State != tracking.Unreachable {
		t.Errorf("lily's supplier is %s", row.State)
	}
}

func TestAWeddingMovesWithoutItsCorrespondence(t *testing.T) {
	t.Parallel()
	product, rose, lily := openAgencies(t)
	product.call("PUT /api/weddings/r1/participants/42", `{"name":"Kim","mobile":%q}`, rosaPhone)
	w, _ := product.awaitRowOf("r1", tracking.Delivered)
	if got := rose.call("PATCH /api/weddings/r1?dryRun=true", `{"start":%q}`, rose.day(31)); !strings.Contains(got.text, `"notified":[{"participant":"42"`) {
		t.Errorf("the dry run is %s", got.text)
	}
	product.must(product.System.Weddings().Answer(t.Context(), "r1", "supplierId=42", w.Version, answers.Answer{Via: answers.ViaPhone, By: "person:Secret/1", Comment: "Secret commission"}))
	product.text(rosaPhone, "Secret fee")
	product.wantWords("r1", tracking.StateConfirmed, "Secret commission", "Secret fee")
	product.call("PUT /api/weddings/r1/agency", `{"agency":"lily"}`)
	if got := lily.get("weddings/r1/recipients").text; strings.Contains(got, "Secret") || !strings.Contains(got, `"confirmed"`) || !strings.Contains(got, `"needsAttention":true`) {
		t.Errorf("lily sees %s", got)
	}
}

func TestAnAgencyHasItsOwnBudgetAndRules(t *testing.T) {
	t.Parallel()
	product, rose, lily := openAgencies(t, withReminders)
	product.call("PATCH /api/agencies/rose", `{"messagesPerDay":1}`)
	rose.call("PATCH /api/settings", `{"reminders":false,"factOwners":{"place":"api"}}`)
	for _, a := range []agency{rose, lily} {
		id := a.get("weddings").Items[0].ID
		a.call("PUT /api/weddings/"+id+"/participants/1", `{"name":"Ida","email":"ida@%s.test"}`, id)
		product.awaitRowOf(id, tracking.Delivered)
		a.call("PATCH /api/weddings/"+id, `{"place":"Barn"}`)
	}
	if w, row := product.awaitRowOf("r1", tracking.Failed); row.Reason != event.ReasonBudget || w.Planned {
		t.Errorf("rose's supplier is %+v, and reminders are %v", row, w.Planned)
	}
	product.awaitMail("ida@l1.test", "Barn")
	if w, _ := product.awaitRowOf("l1", tracking.Delivered); !w.Planned {
		t.Error("lily has no reminders")
	}
	product.call("PATCH /api/settings", `{"movedBy":"anyone"}`)
	for id, want := range map[string]string{"r1": "Barn", "l1": "Tent"} {
		supplier := product.asSupplier(map[string]string{"r1": "agency.rose.1", "l1": "agency.lily.1"}[id])
		if got := supplier.call("PATCH /api/weddings/"+id, `{"place":"Tent"}`); got.Place != want {
			t.Errorf("after its supplier's change, %s is at %s, want %s", id, got.Place, want)
		}
	}
}

func TestAnAgencysTokenFollowsOnlyItsWeddings(t *testing.T) {
	t.Parallel()
	product, _, _ := openAgencies(t)
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{
		"sub": "pia", "iat": product.Now().Unix(), "channels": []string{"wedsync:wedding:*", "wedsync:recipients:*"}, "weddingViewer": map[string]any{"owner": event.AgencyOwner("rose")},
	}).SignedString([]byte(agencyKey))
	product.must(err)
	c, err := wsclient.Dial(t.Context(), "ws"+strings.TrimPrefix(product.URL(), "http")+ws.Path, token)
	product.must(err)
	defer c.Close()
	for _, prefix := range []string{event.WeddingChannel, event.RecipientsChannel} {
		for id, want := range map[string]int{"r1": 1, "l1": 0, "w1": 0, "none": 0} {
			if got, _, err := c.History(t.Context(), prefix+id, wsclient.HistoryQuery{Limit: 1}); err != nil || len(got) != want {
				t.Errorf("%s%s has %d states, want %d: %v", prefix, id, len(got), want, err)
			}
		}
	}
}

func TestAnAgencyIsExportedAndErased(t *testing.T) {
	t.Parallel()
	product, rose, lily := openAgencies(t)
	for id, a := range map[string]agency{"r1": rose, "l1": lily} {
		a.call("PUT /api/weddings/"+id+"/participants/1", `{"name":"Ida of %s","email":"ida@flowers.test"}`, id)
		a.call("PATCH /api/weddings/2", `{"couple":"Second of %s"}`, id)
		product.awaitRowOf(id, tracking.Delivered)
	}
	data := product.get("agencies/rose/data").text
	for text, want := range map[string]bool{"Couple of rose": true, "Second of r1": true, "ida@flowers.test": true, "of lily": false, "of l1": false, agencyKey: false} {
		if strings.Contains(data, text) != want {
			t.Errorf("the export has %q: %v, want %v", text, !want, want)
		}
	}
	product.call("POST /api/agencies/rose/erase", `{"dryRun":true}`)
	rose.get("weddings/r1")
	product.call("POST /api/agencies/rose/erase", `{}`)
	if status, _ := rose.try("GET /api/weddings", ""); status != http.StatusUnauthorized {
		t.Errorf("rose's key gets %d", status)
	}
	var left string
	for _, path := range []string{"agencies", "weddings", "contacts", "integrations", "mappings", "keys"} {
		left += product.get(path).text
	}
	product.must(product.Journal.Eraser.EachEvent(t.Context(), func(ev *event.Event) {
		if ev.Channel != "wedsync:erased" { // it has only IDs
			left += ev.Channel + string(ev.Payload)
		}
	}))
	roseAsWord := regexp.MustCompile(`(\b|_)rose(\b|_)`) // a random ID can contain these letters
	if roseAsWord.MatchString(left) || strings.Contains(left, "of r1") {
		t.Errorf("after the erasure, the node has %s", left)
	}
	lily.call("PATCH /api/weddings/l1", `{"place":"Lily Pond"}`)
	product.awaitMail("ida@flowers.test", "Lily Pond")
}
