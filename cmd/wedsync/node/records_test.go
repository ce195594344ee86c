package node_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// connectSystem gives a supplier a simulator's integration with further settings, and routes her channel to it. mapping has further
// fields for that route.
func (a agency) connectSystem(sim vendors.Vendor, supplier string, settings map[string]any, mapping string) {
	a.t.Helper()
	in, secrets := sim.Integration(sim.Name())
	in.Owner, in.Channel = map[string]string{"supplierId": supplier}, "supplier:dashboard:{supplierId}"
	var all map[string]any
	a.must(json.Unmarshal(in.Settings, &all))
	delete(all, "event_id")
	maps.Copy(all, settings)
	in.Settings, _ = json.Marshal(all)
	_, err := a.Registry.Put(a.t.Context(), in)
	a.must(err)
	for name := range secrets {
		a.call("PUT /api/integrations/"+in.ID+"/secrets", `{%q:%q}`, name, secrets.Current(name).Reveal())
	}
	a.call("PUT /api/mappings/"+in.ID, `{"pattern":"supplier:dashboard:%s","targets":[{"integration":%q}]%s}`, supplier, in.ID, mapping)
}

// editFacts changes the wedding w1, and lets the updates arrive.
func (a agency) editFacts(body string, args ...any) {
	a.t.Helper()
	a.call("PATCH /api/weddings/w1", body, args...)
	a.advanceTo(a.now().Add(time.Minute))
}

// wantRowTexts checks a row's JSON as wantTexts does.
func (a agency) wantRowTexts(id, row string, texts ...string) {
	a.t.Helper()
	var table struct{ Items []messaging.Row }
	a.must(json.Unmarshal([]byte(a.get("weddings/"+id+"/recipients").text), &table))
	text, _ := json.Marshal(slices.DeleteFunc(table.Items, func(r messaging.Row) bool { return r.ID != row }))
	a.wantTexts("the row "+row, string(text), texts...)
}

// sendWebhooks sends a system's webhooks, and lets their consequences arrive.
func (a agency) sendWebhooks(sim vendors.Sender, hooks ...vendors.Webhook) {
	a.t.Helper()
	for _, hook := range hooks {
		a.Do(func() {
			sent, err := sim.Send(a.t.Context(), a.URL()+"/api/webhooks/"+sim.Name()+"/"+sim.Name(), hook)
			if err != nil || sent[0].Status >= http.StatusMultipleChoices {
				a.t.Errorf("%s: %+v, %v", hook.Type, sent, err)
			}
		})
		a.advanceTo(a.now().Add(20 * time.Second))
	}
}

func (a agency) wantWorkspaceEntry(texts ...string) {
	a.t.Helper()
	a.wantTexts("the entry", fmt.Sprint(a.sims.VSCO.Entries()[0]), texts...)
}

func TestAWorkspaceEntryHasTheWholeWedding(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.sims.VSCO.ReplaceEntries()
	a.connectSystem(a.sims.VSCO, "pia", nil, "")
	a.engage("w1", "photos", "pia")
	a.editFacts(`{"items":{"veil":{"title":"Veil <& rings>","time":"11:00","participants":["photos"]}}}`)
	a.emit("supplier:dashboard:pia", "timeline.updated", 0, `"coupleId":"w1","notes":"No flash"`)
	a.editFacts(`{"start":%q}`, a.day(41))
	a.editFacts(`{"place":"Granary","address":"2 Mill Lane"}`)
	whole := []string{"Veil &lt;&amp; rings&gt;", "No flash", "startDate:" + a.day(41)[:10], "streetAddress:Granary, 2 Mill Lane", "!Boathouse"}
	a.wantWorkspaceEntry(append(whole, "name:Wedding of Noor & Sam", "endDate:"+a.day(41)[:10])...)
	a.wantRowTexts("w1", "vsco", `"state":"delivered"`, `"place":"Granary"`, `"omitted":{"guestCount":"no_field"}`, `!"64"`)

	for status, mark := range map[string]string{"cancelled": "[Cancelled]", "postponed": "[Postponed]"} {
		a.editFacts(`{"status":%q}`, status)
		a.wantWorkspaceEntry(append(whole, "name:"+mark+" Wedding of Noor & Sam")...)
		a.wantRowTexts("w1", "vsco", `"state":"delivered"`)
		a.editFacts(`{"status":"planned","start":%q}`, a.day(41))
		a.wantWorkspaceEntry("name:Wedding of Noor & Sam")
	}

	a.step("DELETE w1/participants/photos", "")
	a.editFacts(`{"place":"Orchard"}`)
	a.wantWorkspaceEntry(append(whole, "name:[No longer booked] Wedding of Noor & Sam")...)
	a.engage("w1", "photos", "pia")
	a.wantWorkspaceEntry("name:Wedding of Noor & Sam", "streetAddress:Orchard")
}

func TestAWorkspaceJobBelongsToOneWedding(t *testing.T) {
	t.Parallel()
	const first, second = "01h35ccwymj5ctckp8px1azhg6", "01h35ccwymj5ctckp8px1azhg7"
	a := openStudio(t)
	a.connectSystem(a.sims.VSCO, "pia", map[string]any{"job_id": first}, "")
	a.engage("w1", "photos", "pia")
	a.step("PATCH w2", `{"couple":"Ida & Ben","start":%q}`, a.day(90))
	a.engage("w2", "photos", "pia")
	a.wantStatus(http.StatusOK, "delivered", "POST /api/integrations/vsco/test", "{}")
	jobs := func() string {
		entries := a.sims.VSCO.Entries()
		return fmt.Sprintf("%v %v %v", entries[0]["jobId"], entries[1]["jobId"], entries[2]["jobId"])
	}
	a.wantTexts("the jobs", jobs(), first+" <nil> <nil>")
	a.step("PUT w2/recipients/vsco/record", `{"id":%q}`, second)
	a.wantTexts("the jobs", jobs(), first+" "+second+" <nil>")
}

func TestARecordGetsOnlyWhatItsMappingsAllow(t *testing.T) {
	t.Parallel()
	for mapping, want := range map[string][]string{
		`,"fields":{"venue":"'Ask the planner'"}`: {"streetAddress:Ask the planner", "Noor & Sam"},
		`,"when":"payload.venue == nil"`:          {"Noor & Sam"},
		`,"types":["wedding.date_changed"]`:       {"!Noor"},
	} {
		t.Run(mapping, func(t *testing.T) {
			t.Parallel()
			a := openStudio(t)
			a.connectSystem(a.sims.VSCO, "pia", nil, mapping)
			a.engage("w1", "photos", "pia")
			a.editFacts(`{"start":%q}`, a.day(41))
			a.wantWorkspaceEntry(append(want, "!Boathouse", "startDate:"+a.day(41)[:10])...)
		})
	}
}

func TestAStrangersRecordGetsOnlyHerOwnValues(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.connectSystem(a.sims.VSCO, "eve", nil, "")
	a.reportAs("eve", `"coupleId":"w1","ceremonyTime":%q`, a.day(3))
	a.reportAs("eve", `"coupleId":"w1","notes":"Hello"`)
	a.wantWorkspaceEntry("startDate:"+a.day(3)[:10], "!Noor", "!Boathouse")
}

func TestARecordGetsItsOwnersRemovalWhateverTheTypes(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.connectSystem(a.sims.VSCO, "pia", nil, `,"types":["timeline.updated"]`)
	a.engage("w1", "photos", "pia")
	a.wantWorkspaceEntry("![No longer booked]")
	a.step("DELETE w1/participants/photos", "")
	a.wantWorkspaceEntry("[No longer booked]")
}
