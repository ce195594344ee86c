package node_test

import (
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

const katrinMail = "katrin@lindenhof.test"

func openWithMail(t *testing.T) agency {
	t.Helper()
	return agency{openOffice(t, func(c *node.Config) {
		c.API.Key, c.Portal.Accounts = event.SecretOf(agencyKey), []string{"sms", "email"}
	}), agencyKey}
}

// visitor returns a function that acts like a browser. It posts the pairs, if there are any.
func (a agency) visitor() func(path string, pairs ...string) (status int, page string) {
	client := a.Client()
	return func(path string, pairs ...string) (int, string) {
		a.t.Helper()
		method, form := http.MethodGet, url.Values{}
		for pair := range slices.Chunk(pairs, 2) {
			method, form[pair[0]] = http.MethodPost, pair[1:]
		}
		req, err := http.NewRequestWithContext(a.t.Context(), method, a.URL()+path, strings.NewReader(form.Encode()))
		a.must(err)
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		res, err := client.Do(req)
		a.must(err)
		defer res.Body.Close()
		page, err := io.ReadAll(res.Body)
		a.must(err)
		return res.StatusCode, string(page)
	}
}

func TestSignInRevealsNoAddress(t *testing.T) {
	t.Parallel()
	a := openWithMail(t)
	a.call("POST /api/people", `{"email":%q,"name":"Katrin","role":"viewer","quiet":true}`, katrinMail)
	a.sims.Email.Faults().Add(vendors.Fault{Status: 550})
	seen := map[string][]string{}
	for _, email := range []string{katrinMail, "nobody@lindenhof.test"} {
		visit := a.visitor()
		note := func(status int, page string) {
			seen[email] = append(seen[email], strconv.Itoa(status)+strings.ReplaceAll(page, email, "IT"))
		}
		for range 6 {
			note(visit("/admin/sign-in/email", "email", email))
			note(visit("/admin/sign-in/code", "code", "wrong"))
		}
	}
	known := seen[katrinMail]
	if !slices.Equal(known, seen["nobody@lindenhof.test"]) || !strings.HasPrefix(known[0], "200") || !strings.HasPrefix(known[1], "401") || !strings.HasPrefix(known[10], "429") {
		t.Errorf("the pages: %q", seen)
	}
}

func TestOneSourceCannotRequestEndlessCodes(t *testing.T) {
	t.Parallel()
	visit := openWithMail(t).visitor()
	for i := range 61 {
		if status, _ := visit("/admin/sign-in/email", "email", strconv.Itoa(i)+katrinMail); (status == http.StatusTooManyRequests) != (i == 60) {
			t.Fatalf("request %d: %d", i+1, status)
		}
	}
}

func TestInvitationSaysWhyItWasNotMailed(t *testing.T) {
	t.Parallel()
	a := openWithMail(t)
	invite := func(want string) {
		t.Helper()
		if got := a.call("POST /api/people", `{"email":%q,"name":"Katrin","role":"viewer"}`, katrinMail).text; !strings.Contains(got, want) {
			t.Errorf("the response lacks %q: %s", want, got)
		}
	}
	a.sims.Email.Faults().Add(vendors.Fault{Status: 550})
	invite("did not send it")
	a.account("email", "email", "42") // its owner could read the codes
	invite("there is no mail account")
}

func TestPersonIsNamedUntilSheIsErased(t *testing.T) {
	t.Parallel()
	a := openWithMail(t)
	var person struct{ ID string }
	a.must(json.Unmarshal([]byte(a.call("POST /api/people", `{"email":%q,"name":"Katrin Berg","role":"planner"}`, katrinMail).text), &person))
	if mail := strings.ReplaceAll(string(a.received(a.sims.Email, 1).Body), "=\r\n", ""); !strings.Contains(mail, a.URL()+"/admin/sign-in") || strings.Contains(mail, "TEST") {
		t.Errorf("the invitation: %s", mail)
	}
	visit := a.visitor()
	visit("/admin/sign-in/email", "email", katrinMail)
	code := a.nthCode(katrinMail, 2)
	visit("/admin/sign-in/code", "code", code)
	a.call("PATCH /api/weddings/w1", `{"couple":"Noor & Sam","start":%q}`, a.day(40))
	version := strconv.FormatUint(a.get("weddings/w1").Version, 10)
	if _, page := visit("/admin/wedding/w1/save", "version", version, "changes", `{"place":"Barn"}`); !strings.Contains(page, "By Katrin Berg,") || !strings.Contains(page, "By your team,") {
		t.Errorf("the wedding's page: %s", page)
	}
	if events := strings.Join(a.published("w1"), "\n"); strings.Contains(strings.ToLower(events), "katrin") {
		t.Errorf("subscribers learn her name: %s", events)
	}
	audited := func(action string) bool {
		all, _ := a.Journal.Records(t.Context(), 0, 1000, time.Millisecond)
		return slices.ContainsFunc(all, func(e event.RecordEntry) bool {
			return e.Record.Audit != nil && e.Record.Audit.Action == action && strings.Contains(e.Record.Audit.Actor+e.Record.Audit.Detail, "Katrin Berg")
		})
	}
	testkit.EventuallyEqual(t, "her change in the audit log", true, func() bool { return audited("wedding.patch") })
	if found := a.call("POST /api/people/erase", `{"person":%q,"dryRun":true}`, katrinMail).text; !strings.Contains(found, person.ID) {
		t.Errorf("an erasure does not list her: %s", found)
	}

	a.call("DELETE /api/people/"+person.ID, "")
	if _, page := visit("/admin/weddings"); !strings.Contains(page, "API key") {
		t.Errorf("after her removal she sees %s", page)
	}
	testkit.EventuallyEqual(t, "her removal in the audit log", true, func() bool { return audited("person.remove") })
	a.call("POST /api/people/erase", `{"person":%q}`, katrinMail)
	if slices.ContainsFunc([]string{"person.invite", "session.begin", "wedding.patch", "person.remove"}, audited) {
		t.Error("the audit log names her after the erasure")
	}
	visit("/admin/sign-in", "key", agencyKey)
	if _, page := visit("/admin/wedding/w1"); !strings.Contains(page, "By a former colleague,") {
		t.Errorf("the wedding's page: %s", page)
	}
}

// colleague invites a person, and returns her ID and a browser in which she is signed in.
func (a agency) colleague(name, role, agencyID string) (id string, visit func(string, ...string) (int, string)) {
	a.t.Helper()
	var made struct{ ID, URL string }
	person := a.call("POST /api/people", `{"email":"%s@lindenhof.test","name":%[1]q,"role":%q,"owner":{"agencyId":%q},"quiet":true}`, name, role, agencyID)
	a.must(json.Unmarshal([]byte(person.text), &made))
	a.must(json.Unmarshal([]byte(a.call("POST /api/people/"+made.ID+"/sign-in-link", "").text), &made))
	visit = a.visitor()
	visit(strings.TrimPrefix(made.URL, a.URL()))
	return made.ID, visit
}

func TestRolesInAnAgency(t *testing.T) {
	t.Parallel()
	product, rose, _ := openAgencies(t)
	for role, may := range map[string]string{"viewer": "read", "planner": "read plan", "admin": "read plan keys"} {
		_, visit := product.colleague(role, role, "rose")
		version := strconv.FormatUint(rose.get("weddings/r1").Version, 10)
		for _, step := range []struct {
			needs, path string
			form        []string
		}{
			{"read", "/admin/wedding/r1", nil},
			{"plan", "/admin/wedding/r1/save", []string{"version", version, "changes", `{"place":"Barn of the ` + role + `"}`}},
			{"plan", "/admin/suppliers", nil},
			{"plan", "/admin/setup", nil},
			{"plan", "/admin/people/invite", []string{"name", "N", "email", "n@lindenhof.test", "role", "planner", "quiet", "1"}},
			{"keys", "/admin/keys", nil},
			{"more", "/admin/agencies", nil},
		} {
			want := map[bool]int{true: http.StatusOK, false: http.StatusForbidden}[strings.Contains(may, step.needs)]
			if status, page := visit(step.path, step.form...); status != want {
				t.Errorf("the %s gets %d from %s, want %d: %s", role, status, step.path, want, page)
			}
		}
		for _, path := range []string{"/admin/weddings", "/admin/weddings.csv"} {
			if _, page := visit(path); !strings.Contains(page, "Couple of rose") || strings.Contains(page, "lily") || strings.Contains(page, "Noor") {
				t.Errorf("the %s's %s: %s", role, path, page)
			}
		}
		if status, _ := visit("/admin/wedding/l1"); status != http.StatusNotFound {
			t.Errorf("the %s gets %d for another agency's wedding", role, status)
		}
	}
	if history := rose.get("weddings/r1/history").text; !strings.Contains(history, `"person":"planner"`) || strings.Contains(history, "viewer") {
		t.Errorf("the history: %s", history)
	}
}

func TestAnAgencySeesOnlyItsPeople(t *testing.T) {
	t.Parallel()
	product, _, _ := openAgencies(t)
	_, pia := product.colleague("pia", "planner", "rose")
	umaID, uma := product.colleague("uma", "planner", "lily")
	if _, page := pia("/admin/people"); !strings.Contains(page, "pia@") || strings.Contains(page, "uma@") || strings.Contains(page, "Lily") {
		t.Errorf("her page: %s", page)
	}
	alike := func(want int, taken, free string, try func(string) (int, string)) {
		t.Helper()
		status, got := try(taken)
		_, other := try(free)
		requestID := regexp.MustCompile(`[A-Z2-7]{10}-\w+`)
		if status != want || requestID.ReplaceAllString(strings.ReplaceAll(got, taken, free), "") != requestID.ReplaceAllString(other, "") {
			t.Errorf("%s gives %d %s\n%s gives %s", taken, status, got, free, other)
		}
	}
	alike(http.StatusNotFound, umaID, "nobodys-id", func(id string) (int, string) { return pia("/admin/people/"+id+"/remove", "sure", "1") })
	alike(http.StatusForbidden, "lily", "tulip", func(id string) (int, string) {
		return pia("/admin/people/invite", "name", "N", "email", "n@lindenhof.test", "role", "viewer", "owner", "agencyId="+id)
	})
	alike(http.StatusOK, "uma@", "new@", func(name string) (int, string) {
		return pia("/admin/people/invite", "name", "Guest", "email", name+"lindenhof.test", "role", "viewer")
	})
	product.awaitMail("uma@lindenhof.test", "Weddings as viewer")
	if status, page := uma("/admin/people"); status != http.StatusOK || strings.Contains(page, "Guest") {
		t.Errorf("after another agency's invitation, she gets %d: %s", status, page)
	}

	supplier := product.withKey("people:write weddings:read", `,"owner":{"supplierId":"42"}`)
	const invite = `{"email":"n@lindenhof.test","name":"N","role":"viewer","owner":{"agencyId":%s}}`
	alike(http.StatusUnprocessableEntity, `"lily"`, `"tulip"`, func(id string) (int, string) { return supplier.try("POST /api/people", invite, id) })
	for owner, want := range map[string]string{`"tulip"`: "there is no agency", `"rose","venueId":"7"`: "must be the only variable"} {
		if status, text := product.try("POST /api/people", invite, owner); status < 400 || !strings.Contains(text, want) {
			t.Errorf("an invitation to %s: %d %s", owner, status, text)
		}
	}

	if status, text := product.try("POST /api/agencies/rose/erase", `{}`); status != http.StatusOK {
		t.Fatalf("the erasure: %d %s", status, text)
	}
	if _, page := pia("/admin/weddings"); !strings.Contains(page, "Send me a code") {
		t.Errorf("after the erasure, she sees %s", page)
	}
	if left := product.get("people"); len(left.Items) != 1 || !strings.Contains(left.text, umaID) {
		t.Errorf("after the erasure, the people are %s", left.text)
	}
}

func TestAnAgencysAccountSendsNoCodes(t *testing.T) {
	t.Parallel()
	product, _, _ := openAgencies(t)
	own, err := vendors.StartEmail(t.Context(), vendors.Config{})
	product.must(err)
	t.Cleanup(func() { _ = own.Close() })
	in, secrets := own.Integration("rose-mail")
	in.Owner = event.AgencyOwner("rose")
	text, _ := json.Marshal(in)
	product.call("PUT /api/integrations/rose-mail", "%s", text)
	product.call("PUT /api/integrations/rose-mail/secrets", `{"password":%q}`, secrets["password"][0].Reveal())
	product.call("PATCH /api/agencies/rose", `{"accounts":["rose-mail"]}`)
	_, pia := product.colleague("pia", "planner", "rose")
	pia("/admin/people/invite", "name", "Katrin", "email", katrinMail, "role", "viewer")
	product.awaitMail(katrinMail, "as viewer")
	visit := product.visitor()
	visit("/admin/sign-in/email", "email", katrinMail)
	code := product.nthCode(katrinMail, 2)
	if _, page := visit("/admin/sign-in/code", "code", code); !strings.Contains(page, "Couple of rose") || len(own.Received()) > 0 {
		t.Errorf("the agency's account has sent %d mails, and she sees %s", len(own.Received()), page)
	}
}
