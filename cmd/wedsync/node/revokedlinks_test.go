package node_test

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

var sentToken = regexp.MustCompile(`/c/([\w-]+\.[\w-]+)`)

func openStudioWithLinks(t *testing.T) agency {
	t.Helper()
	return openStudio(t, func(c *node.Config) { c.Portal.URL = "https://sync.test" })
}

// tokensAt returns, by wedding, the token of the last link that has arrived at an address.
func (a agency) tokensAt(address string) map[string]string {
	a.t.Helper()
	a.flush()
	messages := a.mailsTo(address)
	for _, r := range a.sims.SMS.Received() {
		if form, _ := url.ParseQuery(string(r.Body)); form.Get("To") == address {
			messages = append(messages, form.Get("Body"))
		}
	}
	tokens := map[string]string{}
	for _, text := range messages {
		for _, found := range sentToken.FindAllStringSubmatch(text, -1) {
			tokens[answers.TokenWedding(found[1])] = found[1]
		}
	}
	return tokens
}

// wantLinks checks the status of the pages for the links to some weddings that an address has received.
func (a agency) wantLinks(address string, want int, ids ...string) {
	a.t.Helper()
	tokens := a.tokensAt(address)
	for _, id := range ids {
		if tokens[id] == "" {
			a.t.Errorf("%s has no link to %s", address, id)
		} else if status, _ := a.try("GET /c/"+tokens[id], ""); status != want {
			a.t.Errorf("the link of %s to %s responds with %d, want %d", address, id, status, want)
		}
	}
}

func (a agency) confirmFrom(address, id string) {
	a.t.Helper()
	w, person, version, err := a.System.Weddings().Open(a.t.Context(), a.tokensAt(address)[id])
	a.must(err)
	a.must(a.System.Weddings().Answer(a.t.Context(), w.ID, person, version, answers.Answer{Via: "link"}))
}

func TestACorrectionRevokesTheLinksOfEveryWedding(t *testing.T) {
	t.Parallel()
	for field, addresses := range map[string][2]string{"email": {"hrap@strings.test", "harp@strings.test"}, "mobile": {"+491715550188", "+491715550189"}} {
		t.Run(field, func(t *testing.T) {
			t.Parallel()
			a, wrong, right := openStudioWithLinks(t), addresses[0], addresses[1]
			ids := []string{"past", "corrected", "kept", "unkept", "cancelled", "postponed", "left"}
			for i, id := range ids {
				a.call("PATCH /api/weddings/"+id, `{"couple":%q,"start":%q}`, id, a.day(1+7*i))
				a.call("PUT /api/weddings/"+id+"/participants/harp", `{%q:%q}`, field, wrong)
				a.confirmFrom(wrong, id)
			}
			a.call("PUT /api/weddings/kept/participants/rosa", `{"email":%q}`, rosaMail)
			a.call("PUT /api/weddings/unkept/participants/harp?notify=false", `{}`)
			a.call("PATCH /api/weddings/cancelled", `{"status":"cancelled"}`)
			a.call("PATCH /api/weddings/postponed", `{"status":"postponed"}`)
			a.try("DELETE /api/weddings/left/participants/harp", "")
			a.advanceTo(a.now().Add(3 * day))
			a.wantLinks(wrong, http.StatusGone, "left")
			a.wantLinks(wrong, http.StatusOK, ids[:6]...)

			for range 2 { // a repeated request must not revoke the new links
				a.call("PUT /api/weddings/corrected/recipients/harp/address", `{"address":%q}`, right)
				a.wantLinks(right, http.StatusOK, "corrected", "kept", "unkept")
			}
			a.call("PUT /api/weddings/left/participants/harp?notify=true", `{}`)
			a.wantLinks(wrong, http.StatusNotFound, ids...)
			a.wantLinks(right, http.StatusOK, "left")
			a.wantLinks(rosaMail, http.StatusOK, "kept")
			for _, id := range ids {
				if _, table := a.try("GET /api/weddings/"+id+"/recipients", ""); strings.Contains(table, `"state":"confirmed"`) != (id == "past") {
					t.Errorf("only the past wedding should stay confirmed, but %s has %s", id, table)
				}
			}
		})
	}
}

func TestAWaitingMailBringsTheWrongMailboxNoNewLink(t *testing.T) {
	t.Parallel()
	const wrong = "rose@florist.test"
	a := openStudioWithLinks(t)
	a.call("PUT /api/weddings/w1/participants/rosa", `{"email":%q,"mobile":%q}`, wrong, rosaPhone)
	a.flush()
	restore := a.sims.Email.Faults().Add(vendors.Fault{Status: 421})
	a.call("PATCH /api/weddings/w1", `{"place":"Granary"}`)
	a.advanceTo(a.now().Add(5 * time.Second))
	a.call("PUT /api/weddings/w1/recipients/rosa/address", `{"address":%q}`, rosaMail)
	restore()
	a.advanceTo(a.now().Add(time.Hour))
	a.wantLinks(wrong, http.StatusNotFound, "w1")
	a.wantLinks(rosaMail, http.StatusOK, "w1")
	a.wantLinks(rosaPhone, http.StatusOK, "w1")
}

func TestWaitingIntroductionsGoOnlyToTheCorrectedAddress(t *testing.T) {
	t.Parallel()
	const wrong, right = "tnets@hire.test", "tents@hire.test"
	for name, c := range map[string]struct {
		ids    []string
		outage bool
	}{
		"retried":          {ids: []string{"oak", "elm"}, outage: true},
		"held for a batch": {ids: strings.Fields("oak elm ash yew fir box bay fig")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := openStudioWithLinks(t)
			if c.outage {
				a.sims.Email.Faults().Add(vendors.Fault{Status: 421})
			}
			for i, id := range c.ids {
				a.call("PATCH /api/weddings/"+id, `{"couple":%q,"start":%q}`, id, a.day(60+7*i))
				a.call("PUT /api/weddings/"+id+"/participants/tents", `{"email":%q}`, wrong)
				a.advanceTo(a.now().Add(time.Second))
			}
			a.advanceTo(a.now().Add(3 * time.Second))
			before := len(a.mailsTo(wrong))
			if !c.outage && before >= len(c.ids) {
				t.Fatal("no introduction is waiting")
			}

			a.call("PUT /api/weddings/oak/recipients/tents/address", `{"address":%q}`, right)
			a.sims.Email.Faults().Clear()
			a.advanceTo(a.now().Add(time.Hour))
			if late := len(a.mailsTo(wrong)) - before; late > 0 {
				t.Errorf("the wrong mailbox got %d mails after the correction", late)
			}
			a.wantLinks(right, http.StatusOK, c.ids...)
			for _, id := range c.ids {
				a.awaitResponse("/api/weddings/"+id+"/recipients", `"state":"delivered"`)
			}
		})
	}
}

func TestACorrectionRevokesALinkThatMailboxesShare(t *testing.T) {
	t.Parallel()
	const wrong, right = "mxa@florist.test", "max@florist.test"
	a := openStudioWithLinks(t)
	a.share("rosa", "email", rosaMail+", "+wrong)
	a.call("PATCH /api/weddings/w1", `{"place":"Granary"}`)
	a.wantLinks(wrong, http.StatusOK, "w1")
	a.call("PUT /api/weddings/w1/recipients/rosa/address", `{"address":%q,"previous":%q}`, right, wrong)
	a.wantLinks(wrong, http.StatusNotFound, "w1")
	a.wantLinks(right, http.StatusOK, "w1")
}
