package node_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/outbox/mirror"
)

func (a agency) importText(file string) string {
	a.t.Helper()
	_, report := a.try("POST /api/imports", `{"file":%q,"overwrite":true}`, base64.StdEncoding.EncodeToString([]byte(file)))
	a.flush()
	return report
}

func TestAnIDThatCouldMeanTwoWeddingsIsRefused(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ id, couplesWedding string }{
		"numbers": {"9", "17"}, "the couple's wedding has no ID": {"9", ""}, "texts": {"k9", "k17"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a, own, others := openStudio(t), "wedding:"+c.id, "couple:"+c.id
			a.announceCouple(c.id, c.couplesWedding, "Imke & Tariq")
			a.step("PATCH "+own, `{"couple":"Yuna & Pavel","place":"Pier"}`)
			a.step("PUT "+own+"/participants/harp", `{}`)
			forms := "use " + own + " or " + others
			refused := func() {
				t.Helper()
				a.wantStatus(http.StatusUnprocessableEntity, forms, "GET /api/weddings/"+c.id, "")
				a.wantStatus(http.StatusUnprocessableEntity, forms, "PATCH /api/weddings/"+c.id, `{"place":"Loft"}`)
				a.wantStatus(http.StatusUnprocessableEntity, forms, "DELETE /api/weddings/"+c.id, "")
				a.wantStatus(http.StatusUnprocessableEntity, forms, "POST /api/weddings/w1/merge", `{"duplicate":"`+c.id+`"}`)
				a.wantTexts("the import", a.importText("ID,Venue\n"+c.id+",Loft\n"), forms)
			}
			refused()
			a.asSupplier("harp").wantStatus(http.StatusOK, "Pier", "GET /api/weddings/"+c.id, "") // she knows only one of them
			_, export := a.try("GET /api/weddings.csv", "")
			a.wantTexts("the import of an export", a.importText(export), `"created":0`, "!could mean")
			a.wantPlaces(map[string]string{own: "Pier", others: "Granary"})

			a.step("DELETE "+own, "")
			refused()
			couple := a.withKey("weddings:read", `,"owner":{"coupleId":"`+c.id+`"}`)
			couple.wantStatus(http.StatusOK, "Granary", "GET /api/weddings/"+c.id, "")
			a.wantPlaces(map[string]string{own: "", others: "Granary"})
		})
	}
}

func TestACouplesNumberDoesNotCreateAWedding(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.announceCouple("5", "21", "Imke & Tariq")
	a.announceCouple("6", "6", "Oda & Remi")
	a.announceCouple("7", "", "Yuna & Pavel")
	a.announceCouple("c8", "w8", "Noa & Kim")
	a.wantStatus(http.StatusUnprocessableEntity, "use wedding:5 or couple:5", "PATCH /api/weddings/5", `{"couple":"Imke & Jo","place":"Pier"}`)
	for _, id := range []string{"6", "7", "c8"} {
		a.step("PATCH "+id, `{"place":"Pier"}`)
	}
	a.wantPlaces(map[string]string{"21": "Granary", "wedding:6": "Pier", "couple:7": "Pier", "w8": "Pier"})
}

func TestAnUpdateChangesOnlyTheCouplesWeddingThatItIdentifies(t *testing.T) {
	t.Parallel()
	a := openTwoWeddings(t)
	const publish, forms = "POST /api/channels/couple:updates:c1/publish", `add the weddingId \"party\" or \"civil\"`
	want := func(party, civil string) {
		t.Helper()
		for id, text := range map[string]string{"party": party, "civil": civil} {
			if w := a.get("weddings/" + id); w.Status+" "+w.Start != text {
				t.Errorf("%s is %s on %s, want %s", id, w.Status, w.Start, text)
			}
		}
	}
	a.wantStatus(http.StatusUnprocessableEntity, "use wedding:party or wedding:civil", "DELETE /api/weddings/couple:c1", "")
	for _, body := range []string{
		`{"type":"wedding.cancelled","payload":{"coupleId":"c1"}}`,
		`{"type":"guest_count.changed","payload":{"guestCount":9}}`,
		`{"type":"wedding.date_changed","payload":{"ceremonyTime":"` + a.day(20) + `"}}`,
	} {
		a.wantStatus(http.StatusUnprocessableEntity, forms, publish, body)
	}
	a.Do(func() {
		_, err := a.Ingest.Publish(t.Context(), ingest.Draft{
			Channel: "couple:updates:c1", Type: "wedding.cancelled", Payload: []byte(`{"coupleId":"c1"}`), Source: "api", Unattended: true,
		})
		a.must(err)
	})
	a.flush()
	a.wantTexts("the first wedding", a.get("weddings/party").text, forms)
	want("planned "+a.day(60), "planned "+a.day(20))

	a.emit("couple:updates:c1", "wedding.date_changed", 0, `"previousCeremonyTime":%q,"ceremonyTime":%q`, a.day(20), a.day(22))
	want("planned "+a.day(60), "planned "+a.day(22))

	a.step("PUT civil/participants/harp", `{}`)
	a.asSupplier("harp").emit("supplier:dashboard:harp", "booking.confirmed", 0, `"coupleId":"c1"`) // she works on only one
	a.emit("couple:updates:c1", "wedding.cancelled", 0, `"coupleId":"c1","ceremonyTime":%q`, a.day(22))
	want("planned "+a.day(60), "cancelled "+a.day(22))
}

func TestANewVenueIdentifiesNoWedding(t *testing.T) {
	t.Parallel()
	a := openTwoWeddings(t)
	a.step("PATCH civil", `{"place":"Barn"}`)
	a.step("PATCH party", `{"place":"Pier"}`)
	a.wantError("does not say which wedding", "POST /api/channels/couple:updates:c1/publish", `{"type":"timeline.updated","payload":{"venue":"Barn"}}`)

	a.step("PATCH civil", `{"start":%q,"past":true}`, a.day(-20))
	a.emit("couple:updates:c1", "timeline.updated", 0, `"venue":"Barn"`)
	a.wantPlaces(map[string]string{"party": "Barn", "civil": "Barn"})

	a.emit("couple:updates:c1", "wedding.cancelled", 0, `"coupleId":"c1"`)
	a.planForCouple("again", 70)
	a.emit("couple:updates:c1", "timeline.updated", 0, `"venue":"Mill"`)
	a.emit("couple:updates:c1", "timeline.updated", 0, `"venue":"Chapel","ceremonyTime":%q`, a.day(-20))
	a.wantPlaces(map[string]string{"again": "Mill", "party": "Barn", "civil": "Chapel"})

	a.planForCouple("brunch", 71)
	a.emit("couple:updates:c1", "wedding.cancelled", 0, `"coupleId":"c1","venue":"Mill"`)
	if got := a.get("weddings/again").Status + " " + a.get("weddings/brunch").Status; got != "cancelled planned" {
		t.Errorf("the weddings at the Mill and elsewhere are %s", got)
	}
}

// connectUpserts gives the supplier pia a system that ignores the case of its keys. The result returns its records.
func (a agency) connectUpserts() func() map[string]string {
	a.t.Helper()
	var mu sync.Mutex
	records := map[string]string{}
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		mu.Lock()
		defer mu.Unlock()
		records[strings.ToLower(r.URL.Path[1:])] = string(body)
	}))
	a.t.Cleanup(server.Close)
	_, err := a.Registry.Put(a.t.Context(), event.Integration{
		ID: "crm", Vendor: "webhook", Category: event.ProjectManagement, Owner: map[string]string{"supplierId": "pia"},
		Settings: fmt.Appendf(nil, `{"url":"%s/{weddingId}","signature":"none","body":"wedding.couple ?? wedding.status"}`, server.URL),
	})
	a.must(err)
	a.call("PUT /api/mappings/crm", `{"pattern":"supplier:dashboard:pia","targets":[{"integration":"crm"}]}`)
	return func() map[string]string {
		mu.Lock()
		defer mu.Unlock()
		return maps.Clone(records)
	}
}

func TestEachWeddingKeepsARecordOfItsOwn(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	records := a.connectUpserts()
	want := map[string]string{}
	check := func() {
		t.Helper()
		if got := records(); !maps.Equal(got, want) {
			t.Fatalf("the records are %v, want %v", got, want)
		}
	}
	for _, w := range []struct{ couple, wedding, name, key string }{
		{"8", "", "couple:8", "8"},
		{"5", "8", "wedding:8", "wedding:8"},
		{"3", "5", "wedding:5", "5"}, // couple 5's wedding has another key
		{"c1", "k7Qa", "k7Qa", "k7qa"},
		{"c2", "K7qA", "K7qA", "wedding:k7qa"},
	} {
		a.announceCouple(w.couple, w.wedding, "Pair "+w.couple)
		a.step("PUT "+w.name+"/participants/pia?notify=true", `{}`)
		want[w.key] = "Pair " + w.couple
		check()
	}
	a.announceCouple("8", "40", "Pair 8")
	a.step("PATCH wedding:40", `{"couple":"Ida & Ben"}`)
	want["8"] = "Ida & Ben"
	check()

	a.call("POST /api/integrations/crm/pause", `{"reason":"maintenance"}`)
	a.emit("supplier:dashboard:pia", "timeline.updated", 0, `"coupleId":"5","guestCount":12`)
	a.step("DELETE wedding:8", "")
	a.call("POST /api/integrations/crm/resume", "")
	a.flush()
	want["wedding:8"] = "removed"
	check()
}

func TestAParticipantNeverTakesOverAnotherPerson(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.step("PATCH w2", `{"couple":"Ida & Ben","start":%q}`, a.day(90))
	a.step("PUT w1/participants/florist", `{"name":"Rosa","role":"florist","email":"rosa@flowers.test"}`)
	a.step("PUT w1/participants/band", `{"name":"The Larks"}`)
	const advice = "use another id"
	for _, body := range []string{
		`{"name":"Iris","email":"iris@flowers.test"}`, `{"email":"iris@flowers.test"}`, `{"name":"Florist","mobile":"+491715550123"}`, `{"name":"Bloom"}`,
	} {
		a.wantStatus(http.StatusUnprocessableEntity, advice, "PUT /api/weddings/w2/participants/florist", body)
	}
	a.wantStatus(http.StatusUnprocessableEntity, advice, "PUT /api/weddings/w2/participants/band", `{"name":"Owls","email":"owls@music.test"}`)
	row := mirror.Write{Operation: "set_participant", ID: "florist", Fields: map[string]json.RawMessage{"email": []byte(`"iris@flowers.test"`)}}
	a.Do(func() {
		refusals, err := a.Mirror(t.Context(), mirror.Writes{Wedding: "w2", List: []mirror.Write{row}})
		a.must(err)
		a.wantTexts("the row's refusal", fmt.Sprint(refusals), advice)
	})
	a.wantTexts("the second wedding", a.get("weddings/w2/participants").text, "!florist", "!band")

	a.step("PUT w2/participants/florist", `{"name":"Rosa's Flowers","email":"Rosa@flowers.test","mobile":"+491715550124"}`)
	a.awaitMail("rosa@flowers.test", "Ida")
	a.wantStatus(http.StatusUnprocessableEntity, advice, "PUT /api/weddings/w2/participants/florist", `{"name":"Iris","email":"iris@flowers.test"}`)
	a.step("PUT w2/participants/florist", `{"name":"Rosa","email":"rosa@blooms.test"}`)
	a.awaitMail("rosa@blooms.test", "Noor")
	a.step("PATCH w3", `{"couple":"Oda & Remi","start":%q}`, a.day(95))
	a.step("PUT w3/participants/florist", `{}`)
	a.wantStatus(http.StatusUnprocessableEntity, advice, "PUT /api/weddings/w3/participants/florist", `{"email":"iris@flowers.test"}`)
	a.step("PUT w3/participants/florist", `{"name":"rosa","email":"rosa@petals.test"}`)
	a.awaitMail("rosa@petals.test", "Oda")
	if mails := a.mailsTo("iris@flowers.test"); len(mails) > 0 {
		t.Errorf("the other florist got %q", mails)
	}
}

func TestASupplierOfOneWeddingCanBeCorrected(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.step("PUT w1/participants/florist", `{"name":"Rsoa","email":"rsoa@flowers.test"}`)
	a.step("PUT w1/participants/florist", `{"email":"rosa@flowers.test"}`)
	a.step("PUT w1/participants/florist", `{"name":"Rosa"}`)
	a.awaitMail("rosa@flowers.test", "Noor")
	a.step("PATCH w2", `{"couple":"Ida & Ben","start":%q}`, a.day(90))
	a.step("PUT w2/participants/florist", `{"name":"rosa"}`)
	a.awaitMail("rosa@flowers.test", "Ida")
}
