package node_test

import (
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// asHeadOf returns a key with every scope that an agency can have.
func (a agency) asHeadOf(id string) agency {
	a.t.Helper()
	scopes := []string{"weddings:erase", "weddings:export"}
	for _, kind := range access.Scopes() {
		if !kind.Unbound {
			scopes = append(scopes, string(kind.Scope))
		}
	}
	return a.withKey(strings.Join(scopes, " "), `,"owner":{"agencyId":"`+id+`"}`)
}

// wantTexts checks that got has each text, and none that begins with "!".
func (a agency) wantTexts(what, got string, texts ...string) {
	a.t.Helper()
	for _, text := range texts {
		bare, unwanted := strings.CutPrefix(text, "!")
		switch at := strings.Index(got, bare); {
		case at >= 0 && unwanted:
			a.t.Errorf("%s has %q: %s", what, bare, got[max(0, at-400):min(len(got), at+400)])
		case at < 0 && !unwanted:
			a.t.Errorf("%s lacks %q: %.2000s", what, bare, got)
		}
	}
}

func (a agency) wantStatus(status int, says, request, body string) {
	a.t.Helper()
	if got, text := a.try(request, "%s", body); got != status || !strings.Contains(text, says) {
		a.t.Errorf("%s %s: %d %s; want %d and %q", request, body, got, text, status, says)
	}
}

// everythingStored returns the contents of the log, except the notices of erasures, which have the erased IDs.
func (a agency) everythingStored() string {
	a.t.Helper()
	ctx := a.t.Context()
	var all strings.Builder
	add := func(name string, data []byte) { all.WriteString(name + " " + string(data) + "\n") }
	_, err := a.Journal.Eraser.Erase(ctx, eraser.Selection{
		Event:    func(ev *event.Event) bool { return ev.Channel != event.ErasedChannel },
		Delivery: func(d *event.Delivery) bool { return d.Channel != event.ErasedChannel },
		Client:   func(string, time.Time) bool { return true },
		Record:   func(*event.Record) bool { return true },
		Found:    add,
	}, true)
	a.must(err)
	a.must(a.Journal.Weddings().Each(ctx, func(key string, data []byte) error {
		add(key, data)
		return nil
	}))
	for _, name := range []string{"config", "answers"} {
		bucket, err := a.Journal.KV(ctx, name)
		a.must(err)
		values, err := bucket.List(ctx, ">")
		a.must(err)
		for _, v := range values {
			add(v.Key, v.Data)
		}
	}
	return all.String()
}

// declineWith makes a wedding's only supplier decline, and waits until the planner has her comment.
func (a agency) declineWith(id, comment, planner string) {
	a.t.Helper()
	w, row := a.awaitRowOf(id, tracking.Delivered)
	a.must(a.System.Weddings().Answer(a.t.Context(), id, row.Person, w.Version, answers.Answer{Via: "link", Declined: true, Comment: comment}))
	a.awaitMail(planner, comment)
}

// portalSession signs a supplier in to her portal. The result reports whether the session still works.
func (a agency) portalSession(supplier string) func() bool {
	a.t.Helper()
	var link struct{ URL string }
	a.must(json.Unmarshal([]byte(a.call("POST /api/portal-links", `{"owner":{"supplierId":%q}}`, supplier).text), &link))
	u, err := url.Parse(link.URL)
	a.must(err)
	visit := a.visitor()
	visit(u.Path, "link", u.Query().Get("link"))
	return func() bool {
		status, _ := visit("/portal/notify")
		return status == http.StatusOK
	}
}

func TestAnAgencysErasureFindsWhatNoWeddingLists(t *testing.T) {
	t.Parallel()
	product, _, lily := openAgencies(t)
	rose := product.asHeadOf("rose")
	rose.call("PATCH /api/weddings/spring", `{"couple":"Thorn couple","start":%q}`, rose.day(20))
	rose.call("PUT /api/weddings/spring/participants/harp", `{"name":"Thorn harpist","mobile":%q}`, rosaPhone)
	product.declineWith("agency.rose.spring", "Thorn comment", "pia@rose.test")
	product.text(rosaPhone, "Thorn reply")
	product.text("+33639981234", "A guest writes")
	product.call("PATCH /api/settings", `{"plannerEmail":"head@lindenhof.test"}`)
	product.try("POST /api/preflight?days=60", "")
	product.awaitMail("head@lindenhof.test", "Thorn couple")
	product.awaitMail("pia@rose.test", "Thorn reply")
	rose.call("DELETE /api/weddings/spring", "")
	rose.emit("supplier:dashboard:agency.rose.tent", "invoice.sent", 0, `"note":"Thorn invoice"`)
	rose.call("POST /api/people", `{"email":"jo@rose.test","name":"Thorn colleague","role":"admin","quiet":true}`)
	rose.call("PUT /api/weddings/r1/participants/tent", `{"name":"Thorn tents"}`)
	rose.call("DELETE /api/weddings/r1/participants/tent", "")
	product.call("PUT /api/weddings/r1/agency", `{"agency":"lily"}`)
	const lookalike = "Map at https://agency.rose.example"
	lily.call("PATCH /api/weddings/l1", `{"place":%q}`, lookalike)
	ofRose, ofLily := product.portalSession("agency.rose.tent"), product.portalSession("agency.lily.tent")

	product.wantTexts("the export", product.get("agencies/rose/data").text,
		"Thorn couple", "Thorn harpist", "Thorn comment", "Thorn reply", "Thorn invoice", "supplierId=agency.rose.tent", `"session"`, "!of lily", "!A guest", "!"+lookalike)
	product.call("POST /api/agencies/rose/erase", `{}`)
	product.wantTexts("the log", strings.ReplaceAll(product.everythingStored(), lookalike, ""), "!Thorn", "!agency.rose.", "!rose.test", "!"+rosaPhone, "A guest writes")
	if ofRose() || !ofLily() {
		t.Errorf("the session of rose's supplier works: %v; of lily's: %v", ofRose(), ofLily())
	}
	product.wantTexts("lily's weddings", lily.get("weddings").text, lookalike, "Couple of rose")
	product.wantTexts("the moved wedding's events", strings.Join(product.published("r1"), ""), "Couple of rose")
}

func TestAnAgencyErasesItsOwnCouple(t *testing.T) {
	t.Parallel()
	product, planner, lily := openAgencies(t)
	rose := product.asHeadOf("rose")
	for name, a := range map[string]agency{"Thorn": rose, "Pond": lily, "Linden": product} {
		a.call("PATCH /api/weddings/15", `{"couple":"%s couple","start":%q}`, name, a.day(20))
	}
	product.emit("billing:r1", "invoice.sent", 0, `"coupleId":"r1","note":"Linden fee"`)
	product.wantTexts("its own couple's export", rose.get("weddings/15/data").text, "Thorn couple", "!Pond", "!Linden")
	product.wantTexts("an assigned couple's export", rose.get("weddings/r1/data").text, "Couple of rose", "!Linden")
	planner.wantStatus(http.StatusForbidden, "weddings:erase", "POST /api/weddings/15/erase", `{}`)
	rose.wantStatus(http.StatusForbidden, "ask an admin", "POST /api/weddings/r1/erase", `{}`)
	product.asHeadOf("no-agency").wantStatus(http.StatusForbidden, "bound to an owner", "POST /api/weddings/15/erase", `{}`)
	for _, id := range []string{"15", "wedding:15", "l1", "agency.lily.15"} {
		rose.call("POST /api/weddings/"+id+"/erase", `{}`)
		product.wantTexts("the export of "+id, rose.get("weddings/"+id+"/data").text, "!Thorn", "!Pond", "!Linden", "!of lily")
	}
	product.wantTexts("the log", product.everythingStored(), "!Thorn", `"agencyScopes":["weddings:erase"`, `!"scopes":["weddings:erase"`)
	product.wantTexts("the weddings", product.get("weddings").text, "Pond couple", "Linden couple", "Couple of lily", "Couple of rose")
}

func TestErasingASupplierForOneAgency(t *testing.T) {
	t.Parallel()
	product, _, lily := openAgencies(t)
	rose := product.asHeadOf("rose")
	rose.call("PUT /api/weddings/r1/participants/1", `{"name":"Thorn Ida","email":"ida@flowers.test"}`)
	lily.call("PUT /api/weddings/l1/participants/1", `{"name":"Pond Ida","email":"Ida@Flowers.test"}`)
	product.declineWith("r1", "Thorn comment", "pia@rose.test")
	product.declineWith("l1", "Pond comment", "uma@lily.test")
	rose.call("PATCH /api/weddings/r1", `{"room":"Thorn room; ask ida@flowers.test"}`)
	product.emit("leads:new", "lead.created", 0, `"note":"Linden lead from ida@flowers.test"`)
	const ida, idaAtLily = `{"person":"IDA@flowers.test"}`, `{"person":"ida@flowers.test","agency":"lily"}`

	product.wantTexts("rose's export", rose.call("POST /api/people/data", ida).text, "Thorn Ida", "Thorn comment", "!Pond", "!lily", "!Linden")
	rose.wantStatus(http.StatusForbidden, "leave it out", "POST /api/people/erase", idaAtLily)
	rose.wantStatus(http.StatusUnprocessableEntity, "erson", "POST /api/people/erase", `{"person":"ida@flowers.test","Person":""}`)
	product.wantStatus(http.StatusNotFound, "no agency", "POST /api/people/erase", `{"person":"ida@flowers.test","agency":"Lily"}`)
	product.wantTexts("rose's erasure", rose.call("POST /api/people/erase", ida).text, `"settings":[]`)
	product.wantTexts("the log", product.everythingStored(), "!Thorn", "Linden lead")
	product.wantTexts("lily's supplier", lily.get("weddings/l1/recipients").text, "Pond Ida", "Pond comment")
	product.wantTexts("lily's channel", lily.get("channels/wedsync:planner:agency:lily:l1/history").text, "Pond comment")
	product.wantTexts("lily's contacts", lily.get("contacts").text, "Ida@")

	product.call("POST /api/people/erase", idaAtLily)
	product.wantTexts("the log", product.everythingStored(), "!Pond", "Linden lead")
}

func TestAPersonsAddressLeavesTheSettings(t *testing.T) {
	t.Parallel()
	product, rose, lily := openAgencies(t, func(c *node.Config) { c.Planner.Email = "jo@lindenhof.test" })
	for _, a := range []agency{rose, lily} {
		a.call("PATCH /api/settings", `{"plannerEmail":"Jo@Lindenhof.test","replyTo":"jo@lindenhof.test","plannerMobile":%q}`, rosaPhone)
	}
	id, _ := product.colleague("jo", "planner", "rose")
	product.call("DELETE /api/keys/"+id, "")
	product.wantTexts("rose's settings", rose.get("settings").text, "!plannerEmail", "!replyTo", rosaPhone)
	product.wantTexts("a dry run", product.call("POST /api/people/erase", `{"person":"jo@lindenhof.test","dryRun":true}`).text, "lily/plannerEmail", "!rose/")
	product.wantTexts("her export", product.call("POST /api/people/data", `{"person":"jo@lindenhof.test"}`).text, "lily/replyTo")
	product.wantTexts("her erasure", product.call("POST /api/people/erase", `{"person":"jo@lindenhof.test"}`).text, `"settings":[{"kind":"setting","id":"plannerEmail"}]`)
	product.call("POST /api/people/erase", `{"person":%q,"agency":"lily"}`, rosaPhone)
	product.wantTexts("lily's settings", lily.get("settings").text, "!plannerEmail", "!replyTo", "!"+rosaPhone)
	product.wantTexts("rose's settings", rose.get("settings").text, rosaPhone)
}

func TestTheProductKeepsControlOfItsWedding(t *testing.T) {
	t.Parallel()
	product, rose, lily := openAgencies(t)
	for _, id := range []string{"twin", "other"} {
		rose.call("PATCH /api/weddings/"+id, `{"couple":"Couple of rose","guestCount":55}`)
	}
	rose.wantStatus(http.StatusForbidden, "merge your own duplicate", "POST /api/weddings/twin/merge", `{"duplicate":"r1"}`)
	rose.call("POST /api/weddings/r1/merge", `{"duplicate":"twin"}`)
	for _, id := range []string{"r1", "twin", "agency.rose.twin"} {
		rose.wantStatus(http.StatusForbidden, "cancel it", "DELETE /api/weddings/"+id, "")
		product.asHeadOf("rose").wantStatus(http.StatusForbidden, "ask an admin", "POST /api/weddings/"+id+"/erase", `{}`)
	}
	_, pia := product.colleague("pia", "planner", "rose")
	for id, want := range map[string]string{"r1": "!r1/delete", "agency.rose.other": "other/delete"} {
		_, page := pia("/admin/wedding/" + id)
		product.wantTexts("the page of "+id, page, want)
	}
	rose.call("DELETE /api/weddings/other", "")

	product.call("PATCH /api/weddings/r1", `{"room":"Loft"}`)
	product.call("PUT /api/weddings/r1/agency", `{"agency":"lily"}`)
	lily.call("PATCH /api/weddings/r1", `{"place":"Pond house"}`)
	product.wantTexts("the duplicate's channel", rose.get("channels/couple:updates:agency.rose.twin/history").text, "!Pond")
	product.wantTexts("a new wedding with its ID", rose.call("PATCH /api/weddings/twin", `{"couple":"Thorn couple"}`).text, "!Pond", `"id":"agency.rose.twin"`)
	product.call("POST /api/agencies/rose/erase", `{}`)
	product.wantTexts("the moved wedding", lily.get("weddings/r1").text, "Pond house", `"guestCount":55`, "!Thorn", "!agency.rose")
	product.call("DELETE /api/weddings/r1", "")
}

func TestPortalRequestsAreAuditedForTheirAgency(t *testing.T) {
	t.Parallel()
	product, _, _ := openAgencies(t)
	rose := product.asHeadOf("rose")
	for _, path := range []string{"portal-links", "portal-links/revoke"} {
		for _, owner := range []string{`"agencyId":"lily"`, `"supplierId":"42"`, `"coupleId":"agency.rose.3"`} {
			rose.try("POST /api/"+path, `{"owner":{%s}}`, owner)
		}
	}
	product.call("POST /api/portal-links", `{"owner":{"supplierId":"agency.rose.3"}}`)
	testkit.Eventually(t, "seven records for rose", func() (owners []string, _ bool) {
		all, _ := product.Journal.Records(t.Context(), 0, 1000, time.Millisecond)
		for _, e := range all {
			if r := e.Record.Audit; r != nil && strings.HasPrefix(r.Action, "portal.") {
				owners = append(owners, event.TenantOf(r.Owner))
			}
		}
		return owners, slices.Equal(owners, slices.Repeat([]string{"agencyId=rose"}, 7))
	})
}

func TestAnAgencyCanUseUUIDs(t *testing.T) {
	t.Parallel()
	const uuid = "0198c2f4-7b1e-7c55-9d0a-3e6f81b4a27"
	product := openStudio(t)
	product.call("PATCH /api/agencies/"+uuid+"0", `{"name":"Thorn"}`)
	own := product.asHeadOf(uuid + "0")
	for _, last := range []string{"1", "2"} {
		full := own.call("PATCH /api/weddings/"+uuid+last, `{"couple":"Couple %s","start":%q}`, last, own.day(20)).ID
		own.call("PUT /api/weddings/"+full+"/participants/"+uuid+last, `{"name":"Ida","email":"ida%s@flowers.test"}`, last)
		product.awaitMail("ida"+last+"@flowers.test", "Couple "+last)
	}
	product.wantTexts("the first wedding", own.get("weddings/"+uuid+"1").text, "Couple 1")
	own.wantStatus(http.StatusUnprocessableEntity, "1 to 64 characters", "PATCH /api/weddings/"+uuid+"%20", `{"couple":"Blank"}`)
}

func TestAnExportHidesTheFormerAgency(t *testing.T) {
	t.Parallel()
	product, rose, _ := openAgencies(t)
	rose.call("PUT /api/weddings/r1/participants/1", `{"name":"Ida Thorn","email":"ida@flowers.test"}`)
	product.awaitRowOf("r1", "delivered")
	rose.call("DELETE /api/weddings/r1/participants/1?notify=false", "")
	product.call("PUT /api/weddings/r1/agency", `{"agency":"lily"}`)
	lily := product.withKey("weddings:read weddings:export", `,"owner":{"agencyId":"lily"}`)
	if data := lily.get("weddings/r1/data").text; strings.Contains(data, "agency.rose") {
		t.Errorf("lily's export names rose's supplier: %s", data)
	}
	if data := product.get("weddings/r1/data").text; !strings.Contains(data, "agency.rose") {
		t.Errorf("the product's export lacks her: %s", data)
	}
}
