package node_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/loadtest/vendors"
)

// openTwoWeddings returns a studio in which the couple c1 has a party in 60 days, and a civil ceremony in 20.
func openTwoWeddings(t *testing.T) agency {
	t.Helper()
	a := openStudio(t)
	a.planForCouple("party", 60)
	a.planForCouple("civil", 20)
	return a
}

func (a agency) planForCouple(id string, day int) {
	a.t.Helper()
	a.emit("couple:updates:c1", "timeline.updated", 0, `"weddingId":%q,"coupleId":"c1","coupleName":"Ida & Ben","ceremonyTime":%q`, id, a.day(day))
}

// wantWorkspace checks the names and days of all entries, oldest first.
func (a agency) wantWorkspace(want ...string) {
	a.t.Helper()
	var got []string
	for _, e := range a.sims.VSCO.Entries() {
		got = append(got, fmt.Sprint(e["name"], " ", e["startDate"]))
	}
	if !slices.Equal(got, want) {
		a.t.Errorf("the entries are %q, want %q", got, want)
	}
}

func (a agency) entryOn(day int) string { return "Wedding of Ida & Ben " + a.day(day)[:10] }

// addUntaggedEntry creates the couple's entry with the request of release 1.6.
func (a agency) addUntaggedEntry(day int) {
	a.t.Helper()
	body := fmt.Sprintf(`{"name":"Wedding of Ida & Ben","startDate":%q,"startTime":"14:00:00","descriptionHtml":"Ida &amp; Ben",
		"externalMappings":[{"id":"c1","url":"https://weddings.example.com/couples"}]}`, a.day(day)[:10])
	req, err := http.NewRequestWithContext(a.t.Context(), http.MethodPost, a.sims.VSCO.URL()+"/event", strings.NewReader(body))
	a.must(err)
	_, secrets := a.sims.VSCO.Integration("vsco")
	req.Header.Set("X-Api-Key", secrets.Current("api_key").Reveal())
	resp, err := http.DefaultClient.Do(req)
	a.must(err)
	a.must(resp.Body.Close())
	a.wantWorkspace(a.entryOn(day))
}

func TestEachOfACouplesWeddingsHasItsOwnEntry(t *testing.T) {
	t.Parallel()
	a := openTwoWeddings(t)
	a.connectSystem(a.sims.VSCO, "pia", nil, "")
	a.engage("party", "photos", "pia")
	a.engage("civil", "photos", "pia")
	a.step("PATCH party", `{"start":%q}`, a.day(21))
	a.step("PATCH civil", `{"status":"cancelled"}`)
	a.wantWorkspace(a.entryOn(21), "[Cancelled] "+a.entryOn(20))

	a.planForCouple("twin", 21)
	a.engage("twin", "photos", "pia")
	a.step("DELETE twin", "")
	a.step("PATCH party", `{"start":%q}`, a.day(22))
	a.wantWorkspace(a.entryOn(22), "[Cancelled] "+a.entryOn(20), "[No longer booked] "+a.entryOn(21))
}

func TestAnEntryStaysWithItsWeddingWhenTheCoupleGetsAnID(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.connectSystem(a.sims.VSCO, "pia", nil, "")
	a.step("PATCH party", `{"couple":"Ida & Ben","start":%q}`, a.day(60))
	a.engage("party", "photos", "pia")
	a.planForCouple("party", 61)
	a.step("PATCH party", `{"start":%q}`, a.day(62))
	a.wantWorkspace(a.entryOn(62))
}

func TestAnUntaggedEntryIsAdoptedByTheWeddingThatItShows(t *testing.T) {
	t.Parallel()
	for _, order := range [][]string{{"party", "civil"}, {"civil", "party"}} {
		t.Run(order[0], func(t *testing.T) {
			t.Parallel()
			a := openTwoWeddings(t)
			a.addUntaggedEntry(20)
			a.connectSystem(a.sims.VSCO, "pia", nil, "")
			for _, id := range order {
				a.engage(id, "photos", "pia")
			}
			a.wantWorkspace(a.entryOn(20), a.entryOn(60))
			a.step("PATCH party", `{"start":%q}`, a.day(21))
			a.step("PATCH civil", `{"start":%q}`, a.day(90))
			a.wantWorkspace(a.entryOn(90), a.entryOn(21))
		})
	}
}

func TestACouplesOnlyWeddingAdoptsTheirEntryOnAnyDay(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.planForCouple("party", 60)
	a.addUntaggedEntry(200)
	a.connectSystem(a.sims.VSCO, "pia", nil, "")
	a.engage("party", "photos", "pia")
	a.wantWorkspace(a.entryOn(60))
	a.step("DELETE party", "")
	a.wantWorkspace("[No longer booked] " + a.entryOn(60))
}

func TestABridgeCanTellACouplesWeddingsApart(t *testing.T) {
	t.Parallel()
	a := openTwoWeddings(t)
	a.connectSystem(a.sims.ShootQ, "pia", nil, "")
	a.connectSystem(a.sims.IrisWorks, "pia", map[string]any{"fields": "basic"}, "")
	a.connectSystem(a.sims.VenueMaster, "pia", nil, "")
	for _, id := range []string{"party", "civil"} {
		a.engage(id, "photos", "pia")
		a.wantTexts("the shoot", fmt.Sprint(a.sims.ShootQ.Record("c1")), "wedding_id:"+id)
		a.wantTexts("the event", fmt.Sprint(a.sims.VenueMaster.Record("c1")), "wedding_id:"+id)
		a.wantTexts("the shoot with a setting of 1.8", fmt.Sprint(a.sims.IrisWorks.Record("c1")), "client_id:c1", "wedding_id:"+id, "status:planned")
	}
	a.sendWebhooks(a.sims.VenueMaster, vendors.Webhook{Type: "setup.changed", Data: map[string]any{
		"venue_id": "v1", "client_id": "c1", "wedding_id": "civil", "layout": "Rows",
	}})
	a.wantTexts("the civil ceremony", a.get("weddings/civil").text, "Rows")
	a.wantTexts("the party", a.get("weddings/party").text, "!Rows")
}
