package node_test

import (
	"encoding/json"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// plannerPages returns a function that opens one of the planner's pages, or posts a form to it.
func (a agency) plannerPages() func(path string, form url.Values) string {
	client := a.Client()
	visit := func(path string, form url.Values) string {
		a.t.Helper()
		method := http.MethodPost
		if form == nil {
			method = http.MethodGet
		}
		req, err := http.NewRequestWithContext(a.t.Context(), method, a.URL()+"/admin"+path, strings.NewReader(form.Encode()))
		a.must(err)
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		res, err := client.Do(req)
		a.must(err)
		defer res.Body.Close()
		page, err := io.ReadAll(res.Body)
		if err != nil || res.StatusCode >= 400 {
			a.t.Fatalf("%s: %d %s, %v", path, res.StatusCode, page, err)
		}
		return string(page)
	}
	visit("/sign-in", url.Values{"key": {a.key}})
	return visit
}

// proposed returns what a dialog submits if the planner changes nothing in it.
func proposed(dialog string) url.Values {
	form := url.Values{}
	for _, m := range regexp.MustCompile(`type="(hidden|checkbox)" name="(\w+)" value="([^"]*)"( checked)?( disabled)?`).FindAllStringSubmatch(dialog, -1) {
		if m[1] == "hidden" || m[4] != "" && m[5] == "" {
			form.Add(m[2], html.UnescapeString(m[3]))
		}
	}
	return form
}

func (a agency) messagesSent() int { return len(a.sims.Email.Received()) + len(a.sims.SMS.Received()) }

// answerAll lets the messages arrive, confirms for those who are asked, and returns their names.
func (a agency) answerAll() string {
	a.t.Helper()
	a.flush()
	var names []string
	for _, p := range a.wedding().Participants.Active() {
		if row := a.row(p.ID); row.State != tracking.StateConfirmed {
			a.wantState(p.ID, tracking.Delivered)
			a.answer(p.ID, answers.Answer{Via: "link"})
			names = append(names, row.Name)
		}
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

// formFor returns the form that previews an edit such as guestCount=66. One such as items.arch.time=10:00 goes into the draft.
func (a agency) formFor(edit string) url.Values {
	a.t.Helper()
	name, value, _ := strings.Cut(edit, "=")
	path := strings.Split(name, ".")
	if len(path) == 1 {
		return url.Values{name: {value}}
	}
	e := a.wedding().Editor().ViewDraft().Edit()
	item := &e.Items[slices.IndexFunc(e.Items, func(item runsheet.DraftItem) bool { return item.ID == path[1] })]
	*map[string]*string{"title": &item.Title, "time": &item.Time, "note": &item.Note}[path[2]] = value
	body, err := json.Marshal(e)
	a.must(err)
	a.call("PUT /api/weddings/w1/draft", "%s", body)
	return url.Values{"draft": {fmt.Sprint(a.wedding().Editor().DraftRevision())}}
}

func TestAWeekWithThePagesChoicesIsQuiet(t *testing.T) {
	t.Parallel()
	a := openStudio(t, withReminders)
	visit := a.plannerPages()
	var ids []any
	for i, role := range []string{"Hair", "Flowers", "Film", "Catering", "Band"} {
		form := proposed(visit("/wedding/w1/add", nil))
		form.Set("name", role)
		form.Set("role", role)
		form.Set("email", strings.ToLower(role)+"@crew.test")
		form.Set("mobile", fmt.Sprint("+49171555010", i))
		visit("/wedding/w1/add", form)
		ids = append(ids, a.wedding().Participants.Active()[i].ID)
	}
	a.edit("PATCH"+scheduleURL, `{"items":{
		"hair":     {"title":"Styling","time":"08:00","duration":90,"place":"Hotel","participants":[%q]},
		"arch":     {"title":"Arch","time":"10:30","duration":60,"participants":[%q]},
		"ceremony": {"title":"Ceremony","duration":40,"participants":[%q]},
		"buffet":   {"title":"Buffet","time":"17:00","duration":90,"participants":[%q]},
		"lanterns": {"title":"Lanters","time":"19:00"},
		"dance":    {"title":"Dance","time":"20:00","duration":120,"participants":[%q]}}}`, ids...)
	a.answerAll()
	const everyone = "Band Catering Film Flowers Hair" // each was sent these times
	for _, step := range []struct{ edit, asked string }{
		{"guestCount=66", "Catering"},
		{"items.lanterns.title=Lanterns", ""},
		{"items.arch.time=10:00", "Flowers"},
		{"time=14:30", everyone},
		{"end=23:00", everyone},
		{"items.lanterns.time=21:00", everyone},
		{"layout=Long tables", "Catering"},
		{"items.lanterns.note=By the jetty", ""},
		{"couple=Noor and Samuel", ""},
		{"capacity=90", ""},
		{"guestCount=63", "Catering"},
		{"items.hair.time=07:30", "Hair"},
	} {
		visit = a.plannerPages() // her session has expired
		before := a.messagesSent()
		dialog := visit("/wedding/w1/preview", a.formFor(step.edit))
		visit("/wedding/w1/save", proposed(dialog))
		asked := a.answerAll()
		a.advanceTo(a.now().Add(14 * time.Hour))
		sent, shown := a.messagesSent()-before, strings.Count(dialog, "(Email)")+strings.Count(dialog, "(SMS)")
		if asked != step.asked || sent != len(strings.Fields(asked)) || shown != sent {
			t.Errorf("%s asked %q with %d messages, and the dialog showed %d; want %q, with one each", step.edit, asked, sent, shown, step.asked)
		}
	}
	a.wantTexts("the hairdresser's next mail", a.awaitMail("hair@crew.test", "07:30"), "63", "Long tables", "By the jetty", "Samuel")
}

func TestMinorFactsReachSystemsAndKeepTheirNotes(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("PUT /api/weddings/w1/participants/7", `{"email":"ivy@crew.test"}`)
	a.answerAll()
	crm := a.ledger("crm", "supplier:dashboard:7")
	crm.setOpen()
	a.plannerPages()("/setup", url.Values{"minorFacts": {"", "guestCount"}})
	want := func(asked string, messages int) {
		t.Helper()
		if got := a.answerAll(); got != asked || a.messagesSent() != messages {
			t.Fatalf("asked %q, with %d messages so far; want %q and %d", got, a.messagesSent(), asked, messages)
		}
	}
	a.emit("supplier:dashboard:7", "guest_count.changed", 0, `"coupleId":"w1","guestCount":71`)
	want("", 1)
	a.wantTexts("the system", fmt.Sprint(crm.accepted), "guestCount:71")
	a.call("PATCH /api/weddings/w1?confirm=-", `{"layout":"Horseshoe"}`)
	want("", 1)
	_, page := a.visitor()("/c/" + a.token("7"))
	a.wantTexts("her page", page, ">71<", "Horseshoe", "you have confirmed")

	a.emit("supplier:dashboard:7", "guest_count.changed", 0, `"coupleId":"w1","guestCount":72,"notes":"One wheelchair"`)
	want("", 2)
	a.wantMail(2, "One wheelchair", "72")
	a.call("PATCH /api/weddings/w1", `{"guestCount":64,"confirm":["7"]}`) // she has confirmed 64, but has since read 72
	want("7", 3)
}

func TestTheCoupleCanBeSparedOrNamed(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("POST /api/contacts", `{"owner":{"coupleId":"w1"},"addresses":[{"address":"noor@couple.test"}]}`)
	a.call("PATCH /api/weddings/w1", `{"guestCount":65}`)
	a.flush()
	couple := strings.Join(a.edit("PATCH /api/weddings/w1?dryRun=true", `{"guestCount":66}`).Optional, ",")
	for i, confirm := range []string{"-", couple} {
		a.call("PATCH /api/weddings/w1?confirm="+confirm, `{"guestCount":%d}`, 66+i)
		a.flush()
		a.wantState(couple, tracking.Delivered)
		if sent := a.messagesSent(); sent != 1+i {
			t.Fatalf("%d messages after confirm=%s", sent, confirm)
		}
	}
}

func TestAnAgencyHasItsOwnMinorFacts(t *testing.T) {
	t.Parallel()
	product, rose, _ := openAgencies(t)
	rose.call("PUT /api/weddings/r1/participants/7", `{"email":"ivy@crew.test"}`)
	product.call("PATCH /api/settings", `{"minorFacts":["guestCount"]}`)
	for own, asked := range map[string]int{`null`: 0, `[]`: 1, `["room"]`: 1, `["room","guestCount"]`: 0} {
		rose.call("PATCH /api/settings", `{"minorFacts":%s}`, own)
		if got := rose.edit("PATCH /api/weddings/r1?dryRun=true", `{"guestCount":5}`); len(got.Asked) != asked || len(got.Unreached) > 0 {
			t.Errorf("with %s, it asks %q and does not reach %q", own, got.Asked, got.Unreached)
		}
	}
}

func TestQuietChoicesAreChecked(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	a.call("PUT /api/weddings/w1/participants/7", `{"email":"ivy@crew.test"}`)
	const patch = "PATCH /api/weddings/w1"
	for _, c := range []struct{ request, body, want string }{
		{patch, `{"guestCount":1,"confirm":["8"]}`, "does not work on this wedding"},
		{patch, `{"guestCount":1,"confirm":[7]}`, "must be a list of ids"},
		{patch, `{"guestCount":1,"confirm":"7"}`, "must be a list"},
		{patch, `{"guestCount":1,"confirm":null}`, "must not be null"},
		{patch, `{"confirm":[]}`, "changes nothing"},
		{patch + "?confirm=7", `{"guestCount":1,"confirm":[]}`, "both the query and the body"},
		{"PUT" + scheduleURL + "/toast?confirm=7,archive", `{"title":"Toast","time":"19:00"}`, "does not work on this wedding"},
		{"PATCH /api/settings", `{"minorFacts":["start"]}`, "cannot be minor; use any of couple, room"},
		{"POST /api/contacts", `{"prefers":"sms","addresses":[{"address":"al@crew.test"}]}`, "use email, or leave it empty"},
		{"PUT /api/weddings/w1/participants/9", `{"prefers":"email"}`, "an address in the same request"},
	} {
		a.wantRefusal(http.StatusUnprocessableEntity, c.want, c.request, c.body)
	}
	a.asSupplier("7").wantRefusal(http.StatusForbidden, "only the planner", patch+"?confirm=-", `{"guestCount":1}`)
	a.wantTexts("a supplier's dry run", a.asSupplier("7").call(patch+"?dryRun=true", `{"guestCount":1}`).text, "!asked", "!optional")
}

func TestASupplierChoosesHerMethod(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	const join = `{"email":"ivy@crew.test","mobile":"+491715550100","prefers":"email"}`
	a.call("PUT /api/weddings/w1/participants/7", join)
	a.answerAll()
	link := regexp.MustCompile(`link=([^"&]+)`).FindStringSubmatch(a.call("POST /api/portal-links", `{"owner":{"supplierId":"7"}}`).text)
	visit := a.visitor()
	visit("/portal/enter", "link", link[1])
	for i, c := range []struct {
		prefers      string
		mails, texts int
	}{{"sms", 0, 1}, {"email", 1, 0}, {"", 1, 1}} {
		_, page := visit("/portal/notify/prefer", "prefers", c.prefers)
		a.wantTexts("the portal", page, `name="prefers" value="`+c.prefers+`" checked`)
		a.call("PUT /api/weddings/w1/participants/7", join) // it must not undo her choice
		a.flush()
		mails, texts := len(a.sims.Email.Received()), len(a.sims.SMS.Received())
		a.call("PATCH /api/weddings/w1", `{"guestCount":%d}`, 70+i)
		a.answerAll()
		mails, texts = len(a.sims.Email.Received())-mails, len(a.sims.SMS.Received())-texts
		if mails != c.mails || texts != c.texts {
			t.Errorf("got %d mails and %d texts, want %+v", mails, texts, c)
		}
	}
	if status, _ := visit("/portal/notify/prefer", "prefers", "fax"); status != http.StatusUnprocessableEntity {
		t.Errorf("an unknown method: %d", status)
	}
}
