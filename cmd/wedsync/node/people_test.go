package node_test

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/cookiejar"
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
	jar, _ := cookiejar.New(nil) // never fails
	client := &http.Client{Jar: jar}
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
	code := regexp.MustCompile(`Code: (\d{8})`).FindStringSubmatch(string(a.received(a.sims.Email, 2).Body))[1]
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
