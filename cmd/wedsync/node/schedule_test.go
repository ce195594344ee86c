package node_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/service/runsheets"
	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

const (
	scheduleURL = " /api/weddings/w1/schedule"
	plannedDay  = "rig 08:15, ceremony 14:00, photos 14:45, toast 15:45, ferry 16:00"
)

// crew has the participants that planDay adds.
var crew = []string{"band", "cake", "lens"}

// edit is like call, for a request that responds with a schedule.
func (a agency) edit(request, body string, args ...any) (s runsheets.ChangedSchedule) {
	a.t.Helper()
	status, text := a.try(request, body, args...)
	if status >= 300 {
		a.t.Fatalf("%s: %d %s", request, status, text)
	}
	a.must(json.Unmarshal([]byte(text), &s))
	return s
}

func (a agency) wantTimes(items []runsheet.ScheduledItem, want string) {
	a.t.Helper()
	var all []string
	for _, item := range items {
		_, clock, _ := strings.Cut(item.Start, "T")
		all = append(all, fmt.Sprintf("%s %.5s", item.ID, clock))
	}
	if got := strings.Join(all, ", "); got != want {
		a.t.Errorf("the times are %s, want %s", got, want)
	}
}

func (a agency) wantRefusal(status int, want, request, body string) {
	a.t.Helper()
	if got, text := a.try(request, "%s", body); got != status || !strings.Contains(text, want) {
		a.t.Errorf("%s %s: got %d %s, want %d and %q", request, body, got, text, status, want)
	}
}

// planDay gives w1 a schedule, in which only the band's item is fixed, and has the crew confirm it. It returns the number
// of mails so far.
func (a agency) planDay() (mails int) {
	a.t.Helper()
	for _, id := range crew {
		a.call("PUT /api/weddings/w1/participants/"+id, `{"email":"%s@crew.test"}`, id)
		a.awaitRow(id, inState(tracking.Delivered))
	}
	a.wantTimes(a.edit("PATCH"+scheduleURL, `{"items":{
		"ceremony": {"title":"Ceremony","participants":["lens"]},
		"rig":      {"title":"  Sound check ","time":"08.15","duration":90,"participants":["band","band"]},
		"photos":   {"title":"Portraits","after":"ceremony","offset":45,"duration":60,"participants":["lens"]},
		"toast":    {"title":"Tårta & toast","after":"photos","offset":60,"participants":["cake"]},
		"ferry":    {"title":"Ferry","time":"4 pm","place":"Pier 4","participants":["lens"]}}}`).Items, plannedDay)
	for _, id := range crew {
		a.awaitRow(id, inState(tracking.Delivered))
		a.answer(id, answers.Answer{Via: "link"})
	}
	a.wantFindings("3/3")
	return len(a.sims.Email.Received())
}

// wantMailTo is like wantMail, for the first mail to a member of the crew after the given number of mails.
func (a agency) wantMailTo(id string, after int, texts ...string) {
	a.t.Helper()
	for n := after + 1; ; n++ {
		if strings.Contains(string(a.received(a.sims.Email, n).Body), id+"@crew.test") {
			a.wantMail(n, texts...)
			return
		}
	}
}

func notified(s runsheets.ChangedSchedule) string {
	var all []string
	for _, n := range s.Notified {
		if n.Participant != "" && n.Integration != "archive" {
			all = append(all, n.Participant)
		}
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

func TestOnlyAffectedSuppliersHearOfTheirNewTimes(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	mails := a.planDay()
	const moved = "rig 08:15, ceremony 13:30, photos 14:15, toast 15:15, ferry 16:00"
	preview := a.edit("PATCH"+scheduleURL+"/ceremony?dryRun=true", `{"time":"13:30"}`)
	if a.wantTimes(preview.Items, moved); notified(preview) != "cake lens" || len(preview.Unreached) > 0 {
		t.Errorf("the dry run notifies %+v, and not %q", preview.Notified, preview.Unreached)
	}
	a.wantTimes(a.edit("GET"+scheduleURL, "").Items, plannedDay)

	a.wantTimes(a.call("PATCH /api/weddings/w1", `{"start":%q}`, strings.Replace(a.day(40), "T14:00", "T13:30", 1)).RunSheet.Items, moved)
	a.wantMailTo("cake", mails, "15:15", "15:45", "!Sound check", "!Portraits")
	a.wantMailTo("lens", mails, "13:30", "14:15", "!Sound check", "!toast")
	a.wantFindings("1/3 unconfirmed unconfirmed")
	a.wantState("band", tracking.StateConfirmed)

	for _, id := range []string{"cake", "lens"} {
		a.awaitRow(id, inState(tracking.Delivered))
		a.answer(id, answers.Answer{Via: "link"})
	}
	a.edit("PATCH"+scheduleURL+"/rig", `{"time":"07:00"}`)
	a.wantMail(mails+3, "band@crew.test", "Sound check: 07:00 UTC (was 08:15 UTC)")
	a.awaitRow("band", inState(tracking.Delivered))
	a.wantFindings("2/3 unconfirmed")
	if n := len(a.sims.Email.Received()) - mails; n != 3 {
		t.Errorf("%d mails were sent, want 3", n)
	}
	if history := a.get("weddings/w1/history").text; !strings.Contains(history, `"fact":"item:rig","value":"Sound check, 07:00","previous":"Sound check, 08:15"`) {
		t.Errorf("the history is %s", history)
	}
}

func TestTheLiveChannelHasTheItems(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.planDay()
	const channel = "wedsync:wedding:w1"
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{
		"sub": "kim", "iat": a.Now().Unix(), "channels": []string{channel}, "weddingViewer": map[string]any{"owner": facts.Owner{"supplierId": "band"}},
	}).SignedString([]byte(agencyKey))
	a.must(err)
	c, err := wsclient.Dial(t.Context(), "ws"+strings.TrimPrefix(a.URL(), "http")+ws.Path, token)
	a.must(err)
	defer c.Close()
	var latest atomic.Value
	a.must(c.Subscribe(t.Context(), wsclient.Subscribe{Channel: channel, Publication: func(p wsclient.Publication) { latest.Store(string(p.Data)) }}))
	a.edit("PATCH"+scheduleURL+"/rig", `{"time":"07:00"}`)
	text := testkit.Eventually(t, "the new time", func() (string, bool) {
		text, _ := latest.Load().(string)
		return text, strings.Contains(text, `"id":"rig","title":"Sound check","time":"07:00","duration":90,"participants":["band"]`)
	})
	if strings.Contains(text, `"lens"`) {
		t.Errorf("the band sees another supplier in %s", text)
	}
}

func TestItemEdits(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	if text := a.get("weddings/w1/schedule").text; !strings.Contains(text, `"items":[],"delay":0,"warnings":[]`) {
		t.Errorf("an empty schedule is %s", text)
	}
	a.planDay()
	for _, id := range []string{"rig", "ceremony", "photos"} {
		if s := a.edit("PUT"+scheduleURL+"/"+id, "%s", a.get("weddings/w1/schedule/"+id).text); len(s.Events) > 0 {
			t.Errorf("writing %s back published %+v", id, s.Events)
		}
	}
	old := a.get("weddings/w1/schedule/rig").text
	eve := strings.Replace(a.day(39), "T14:00:00Z", "T21:30:00+02:00", 1)
	for _, step := range []struct{ method, body, want string }{
		{"PATCH", `{"after":"ceremony","offset":-120}`, `"after":"ceremony","offset":-120,"duration":90,"participants":["band"]`},
		{"PATCH", `{"note":"Use the <b>back</b> door","duration":null}`, `"offset":-120,"note":"Use the`},
		{"PATCH", `{"time":"06:00"}`, `"time":"06:00","note":`},
		{"PATCH", `{"start":"` + eve + `"}`, `"time":"19:30","day":-1,"note":`},
		{"PUT", old, `"time":"08:15","duration":90,"participants"`},
		{"PUT", strings.Replace(old, "T08:15", "T10:20", 1), `"time":"10:20","duration":90`},
	} {
		a.edit(step.method+scheduleURL+"/rig", "%s", step.body)
		if got := a.get("weddings/w1/schedule/rig").text; !strings.Contains(got, step.want) {
			t.Errorf("after %s %s the item is %s", step.method, step.body, got)
		}
	}
	s := a.edit("PUT"+scheduleURL+"/café", `{"title":"Café","time":"15:00","participants":["lens"]}`)
	if len(s.Warnings) != 1 || s.Warnings[0].Kind != runsheet.WarningOverlap || s.Warnings[0].Participant != "lens" {
		t.Errorf("the warnings are %+v", s.Warnings)
	}
	a.edit("DELETE"+scheduleURL+"/café", "")
	a.wantTimes(a.edit("PATCH"+scheduleURL, `{"items":{"photos":null,"toast":null,"never":null}}`).Items, "rig 10:20, ceremony 14:00, ferry 16:00")
}

func TestBadScheduleInputChangesNothing(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.planDay()
	before := a.get("weddings/w1/schedule").text
	for _, c := range []struct{ method, path, body, want string }{
		{"PATCH", "/photos", `{"after":"toast"}`, "makes a cycle"},
		{"PATCH", "/photos", `{"after":"lunch"}`, `\"lunch\" is not an item`},
		{"PATCH", "/photos", `{"participants":["lense"]}`, `\"lense\" does not work`},
		{"PATCH", "/photos", `{"time":"15:00","after":"rig"}`, "cannot be combined"},
		{"PATCH", "/photos", `{"duration":"1h"}`, "items.photos.duration"},
		{"PATCH", "/photos", `{"end":"16:00"}`, "give the duration"},
		{"PATCH", "/photos", `{"tittle":"Photos"}`, "is not a field"},
		{"PATCH", "/photos", `{"start":"15:00"}`, "UTC offset"},
		{"PATCH", "/rig", `{"time":"25:00"}`, "not a time of day"},
		{"PATCH", "/rig", `{"offset":10}`, "needs after"},
		{"PUT", "/rig", `{"id":"ferry","title":"Ferry","time":"10:00"}`, "does not match"},
		{"PUT", "/rig", `null`, "title"},
		{"PUT", "/rig", `{"title":"Rig"}`, "is missing"},
		{"PUT", "/two words", `{"title":"Rig","time":"10:00"}`, "such as set-up"},
		{"DELETE", "/photos", ``, "toast follows it"},
		{"DELETE", "/ceremony", ``, "postpone"},
		{"PATCH", "", `{"items":{"rig":null,"late":{"time":"23:00"}}}`, "items.late.title"},
		{"PATCH", "", `{"items":[{"title":"Rig"}]}`, "must be an object"},
		{"PATCH", "", `{"items":{"rig":null},"dryRun":true}`, "query parameter"},
	} {
		a.wantRefusal(http.StatusUnprocessableEntity, c.want, c.method+scheduleURL+c.path, c.body)
	}
	for _, method := range []string{"GET", "PATCH", "DELETE"} {
		a.wantRefusal(http.StatusNotFound, `no item \"lunch\"`, method+scheduleURL+"/lunch", `{"time":"12:00"}`)
	}
	a.wantRefusal(http.StatusNotFound, "no wedding", "PUT /api/weddings/w2/schedule/rig", `{"title":"Rig","time":"10:00"}`)
	a.wantRefusal(http.StatusUnprocessableEntity, "from 0 to", "PUT /api/weddings/w1/delay", `{"minutes":-5}`)
	a.wantRefusal(http.StatusUnprocessableEntity, "minutes", "PUT /api/weddings/w1/delay", `{}`)
	if after := a.get("weddings/w1/schedule").text; after != before {
		t.Errorf("the schedule was %s, and is %s", before, after)
	}
}

func TestALongScheduleAndItsList(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.planDay()
	add := func(from, to int) string {
		items := map[string]runsheet.Item{}
		for i := from; i < to; i++ {
			items[fmt.Sprint("cue-", i)] = runsheet.Item{
				Title: fmt.Sprint("Cue ", i%20), After: "ceremony", Offset: 5 * i, Duration: 4, Place: "Deck", Note: "Lights down, then “go”", Participants: []string{crew[i%3]},
			}
		}
		body, err := json.Marshal(map[string]any{"items": items})
		a.must(err)
		return string(body)
	}
	s := a.edit("PATCH"+scheduleURL, "%s", add(0, 45))
	list := string(a.get("weddings/w1").Schedule)
	if again := a.edit("PATCH /api/weddings/w1", `{"schedule":%s}`, list); len(again.Events) > 0 {
		t.Errorf("the same list published %+v", again.Events)
	}
	a.call("PATCH /api/weddings/w1", `{"schedule":%s}`, strings.Replace(list, `"time":"08:15"`, `"time":"08:20"`, 1))
	s.Items[0].Time, s.Items[0].Start, s.Items[0].End = "08:20", strings.Replace(s.Items[0].Start, "08:15", "08:20", 1), strings.Replace(s.Items[0].End, "09:45", "09:50", 1)
	if got := a.edit("GET"+scheduleURL, "").Items; fmt.Sprint(got) != fmt.Sprint(s.Items) {
		t.Errorf("got %.600s\nwant %.600s", fmt.Sprint(got), fmt.Sprint(s.Items))
	}

	a.edit("PATCH"+scheduleURL, "%s", add(0, 200))
	a.wantRefusal(http.StatusUnprocessableEntity, "the maximum is", "PATCH"+scheduleURL, add(200, facts.MaxItems))
	a.edit("PATCH"+scheduleURL+"/ceremony", `{"time":"15:00"}`)
	var entries []struct{ ID, Time string }
	w := a.get("weddings/w1")
	a.must(json.Unmarshal(w.Schedule, &entries))
	if len(w.RunSheet.Items) != 205 || len(entries) != 205 || entries[204].Time != "07:35" || len(w.Problems)+len(w.Conflicts) > 0 {
		t.Errorf("%d items, %d entries up to %+v, problems %+v, conflicts %+v", len(w.RunSheet.Items), len(entries), entries[len(entries)-1], w.Problems, w.Conflicts)
	}
	for _, id := range crew {
		a.awaitRow(id, inState(tracking.Delivered))
	}
}

func TestAPublishedListCanBeEditedByItem(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	const list = `[{"time":"13:30","title":"Ceremony"},{"title":"Fireworks"},{"time":"18:00","title":"Dinner","table":4}]`
	a.emit("couple:updates:w1", "timeline.updated", 0, `"schedule":%s`, list)
	if w := a.get("weddings/w1"); string(w.Schedule) != list || len(w.Conflicts) != 1 || w.Conflicts[0].Kind != facts.Contradicts {
		t.Errorf("got %s", w.text)
	}
	for _, verb := range []string{"undo", "accept"} {
		a.wantRefusal(http.StatusNotFound, "dismiss the conflict", "POST /api/weddings/w1/conflicts/schedule/"+verb, "")
	}
	a.call("DELETE /api/weddings/w1/conflicts/schedule", "")
	for _, id := range []string{"fireworks", "dinner"} {
		if s := a.edit("PUT"+scheduleURL+"/"+id, "%s", a.get("weddings/w1/schedule/"+id).text); len(s.Events) > 0 {
			t.Errorf("writing %s back published %+v", id, s.Events)
		}
	}
	s := a.edit("PATCH"+scheduleURL+"/fireworks", `{"time":"22:15"}`)
	if a.wantTimes(s.Items, "ceremony 14:00, dinner 18:00, fireworks 22:15"); strings.Contains(string(s.Schedule), "13:30") || !strings.Contains(string(s.Schedule), `"table":4`) {
		t.Errorf("the list is %s", s.Schedule)
	}
}

func TestASupplierChangesOnlyHerOwnItems(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.planDay()
	a.edit("PATCH"+scheduleURL+"/rig", `{"participants":["band","cake"]}`)
	band := a.asSupplier("band")
	if text := band.get("weddings/w1/schedule").text; strings.Contains(text, "cake") || strings.Contains(text, "lens") {
		t.Errorf("the band sees %s", text)
	}
	band.edit("PUT"+scheduleURL+"/rig", "%s", strings.Replace(band.get("weddings/w1/schedule/rig").text, `"08:15"`, `"07:45"`, 1))
	band.edit("PATCH"+scheduleURL+"/rig", `{"note":"Two vans"}`)
	if got := a.get("weddings/w1/schedule/rig").text; !strings.Contains(got, `"time":"07:45","duration":90,"note":"Two vans","participants":["band","cake"]`) {
		t.Errorf("the item is %s", got)
	}
	for _, request := range []string{"PATCH" + scheduleURL + "/ferry", "PATCH" + scheduleURL + "/ceremony", "DELETE" + scheduleURL + "/ferry"} {
		band.wantRefusal(http.StatusUnprocessableEntity, "is not yours", request, `{"time":"12:00"}`)
	}
	for _, other := range []string{"lens", "nobody"} {
		band.wantRefusal(http.StatusUnprocessableEntity, "is not your id", "PATCH"+scheduleURL+"/rig", `{"participants":["band","`+other+`"]}`)
	}
	band.wantRefusal(http.StatusForbidden, "bound to a supplier", "PUT /api/weddings/w1/delay", `{"minutes":10}`)

	band.emit("supplier:dashboard:band", "timeline.updated", 0, `"coupleId":"w1","schedule":[{"time":"21:00","title":"First set"}]`)
	band.edit("PATCH"+scheduleURL+"/first-set", `{"time":"21:30"}`)
	if got := a.get("weddings/w1/schedule/first-set").text; !strings.Contains(got, `"time":"21:30","participants":["band"]`) {
		t.Errorf("the item from the band's list is %s", got)
	}
}

func TestThePlannerAcceptsAProposedItem(t *testing.T) {
	t.Parallel()
	a := openStudio(t, func(c *node.Config) { c.Weddings.FactOwners.Schedule = "webhook:hall" })
	if s := a.edit("PUT"+scheduleURL+"/set-up", `{"title":"Set-up","time":"09:00"}`); len(s.Items) > 0 || !slices.Contains(s.Proposed, "item:set-up") {
		t.Errorf("got %+v, and proposed %q", s.Items, s.Proposed)
	}
	w := a.awaitWedding("w1", func(r reply) bool { return len(r.Conflicts) > 0 })
	if c := w.Conflicts[0]; len(w.Conflicts) != 1 || c.Fact != "item:set-up" || c.OtherValue != "Set-up, 09:00" {
		t.Errorf("the conflicts are %+v", w.Conflicts)
	}
	w = a.call("POST /api/weddings/w1/conflicts/item:set-up/accept?value=Set-up,+09:00", "")
	if a.wantTimes(w.RunSheet.Items, "set-up 09:00, ceremony 14:00"); len(w.Conflicts) > 0 {
		t.Errorf("the conflicts are still %+v", w.Conflicts)
	}
}

func TestADryRunFindsAClashOnAnotherDay(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.planDay()
	a.call("PATCH /api/weddings/w2", `{"couple":"Ida & Ben","start":%q}`, a.day(39))
	a.call("PUT /api/weddings/w2/participants/band", `{}`)
	s := a.edit("PATCH"+scheduleURL+"/rig?dryRun=true", `{"day":-1}`)
	if len(s.Clashes) != 1 || s.Clashes[0].Participant != "band" || s.Clashes[0].Date != a.day(39)[:10] {
		t.Errorf("the clashes are %+v", s.Clashes)
	}
}

func TestADryRunListsOnlyAffectedSuppliersAsUnreached(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	a.must(a.Registry.DeleteMapping(t.Context(), "archive"))
	a.call("PATCH /api/weddings/w1", `{"couple":"Noor & Sam","start":%q}`, a.day(40))
	a.call("PUT /api/weddings/w1/participants/band", `{}`)
	a.call("PUT /api/weddings/w1/participants/cake", `{}`)
	a.edit("PATCH"+scheduleURL, `{"items":{"ceremony":{"title":"Vows","participants":["cake"]},"rig":{"title":"Rig","time":"08:00","participants":["band"]}}}`)
	for _, c := range []struct{ path, body, want string }{
		{"/schedule/rig", `{"time":"09:00"}`, "band"},
		{"/schedule/ceremony", `{"time":"15:00"}`, "cake"},
		{"", `{"start":"` + a.day(41) + `"}`, "band cake"},
		{"", `{"place":"Pier 4"}`, "band cake"},
	} {
		if got := a.edit("PATCH /api/weddings/w1"+c.path+"?dryRun=true", "%s", c.body).Unreached; strings.Join(got, " ") != c.want {
			t.Errorf("%s %s: got %q, want %s", c.path, c.body, got, c.want)
		}
	}
}

func TestADelayThatIsAdjustedIsOneTextMessage(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.planDay()
	for i, id := range crew {
		a.call("PUT /api/weddings/w1/participants/"+id, `{"mobile":"+49160555000%d"}`, i)
		a.call("POST /api/weddings/w1/recipients/"+id+"/ask", "")
	}
	a.flush()
	mails, texts := len(a.sims.Email.Received()), len(a.sims.SMS.Received())
	const delay = " /api/weddings/w1/delay"
	if s := a.edit("PUT"+delay+"?dryRun=true", `{"minutes":10,"from":"toast"}`); notified(s) != "cake" || s.Delay != 10 {
		t.Errorf("the dry run notifies %+v", s.Notified)
	}
	a.edit("PUT"+delay, `{"minutes":10}`)
	a.edit("PUT"+delay, `{"minutes":35}`)
	s := a.edit("PUT"+delay, `{"minutes":20}`)
	a.wantTimes(s.Items, "rig 08:15, ceremony 14:20, photos 15:05, ferry 16:00, toast 16:05")
	if len(s.Warnings) != 2 || s.Warnings[0].Message != "Portraits now ends at 16:05, after Ferry at 16:00." || s.Warnings[1].Item != "toast" {
		t.Errorf("the warnings are %+v", s.Warnings)
	}
	wantTexts := func(cake, lens string) {
		t.Helper()
		got := string(a.received(a.sims.SMS, texts+1).Body) + "\n" + string(a.received(a.sims.SMS, texts+2).Body)
		got, _ = url.QueryUnescape(got)
		for _, id := range []string{"cake", "lens"} {
			a.awaitRow(id, func(r messaging.Row) bool { return r.State == tracking.Delivered || r.State == tracking.StateConfirmed })
		}
		a.flush()
		texts += 2
		if !strings.Contains(got, cake) || !strings.Contains(got, lens) || len(a.sims.SMS.Received()) != texts {
			t.Errorf("got %d more texts after\n%s", len(a.sims.SMS.Received())-texts, got)
		}
		invitations := a.sims.Email.Received()[mails:]
		mails += len(invitations)
		if len(invitations) != 2 {
			t.Errorf("got %d mails, want one for each calendar", len(invitations))
		}
		for _, m := range invitations {
			if !strings.Contains(string(m.Body), "Calendar update") {
				t.Errorf("a mail repeats the text message:\n%.1000s", m.Body)
			}
		}
	}
	wantTexts("16:05", "14:20")
	a.wantState("band", tracking.StateConfirmed)

	s = a.edit("DELETE"+delay, "")
	if a.wantTimes(s.Items, plannedDay); s.Delay != 0 || s.Start != a.day(40) {
		t.Errorf("after undoing, the delay is %d and the start %s", s.Delay, s.Start)
	}
	wantTexts("15:45", "14:00")
}
