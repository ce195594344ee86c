package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/simulate"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// send calls the API with a key, which is the admin's if it is empty. It returns the response, or the text of the error.
func (o *weddingOffice) send(key, method, path, body string) string {
	o.t.Helper()
	c := nodeproc.NewClient(o.node.URL(), cmp.Or(key, cli.ReadKey(filepath.Join(o.node.Config().Data, node.APIKeyFile))))
	c.HTTP = o.node.Client()
	text, err := c.Send(o.t.Context(), method, path, []byte(o.dated(body)))
	if err != nil {
		return "refused: " + err.Error()
	}
	return string(text)
}

// has checks that a response has each wanted text, and is a refusal only if one is wanted.
func (o *weddingOffice) has(got string, wanted ...string) {
	o.t.Helper()
	if strings.HasPrefix(got, "refused") != slices.Contains(wanted, "refused") || slices.ContainsFunc(wanted, func(want string) bool { return !strings.Contains(got, o.dated(want)) }) {
		o.t.Errorf("got %s\nwant %q", got, wanted)
	}
}

// withMail gives the node a mail account through its settings, and returns the first mails.
func (o *weddingOffice) withMail() <-chan string {
	o.t.Helper()
	mails := make(chan string, 2)
	mail, err := vendors.StartEmail(o.t.Context(), vendors.Config{Notify: func(r vendors.Receipt) {
		select {
		case mails <- strings.ReplaceAll(string(r.Body), "=\r\n", ""):
		default:
		}
	}})
	if err != nil {
		o.t.Fatal(err)
	}
	o.t.Cleanup(func() { _ = mail.Close() })
	c := simulate.DemoClient(o.node.Node)
	defer c.Close()
	account, secrets := mail.Integration("post")
	if err := c.Connect(o.t.Context(), account, secrets); err != nil {
		o.t.Fatal(err)
	}
	o.has(o.send("", "PATCH", "/api/settings", `{"accounts":["post"],"timeZone":"Europe/Berlin"}`), `"accounts":["post"]`)
	return mails
}

// keyOf returns a key that is bound to a supplier.
func (o *weddingOffice) keyOf(supplier string) string {
	o.t.Helper()
	made := o.send("", "POST", "/api/keys", `{"name":"own","scopes":["weddings:read","weddings:write"],"owner":{"supplierId":"`+supplier+`"}}`)
	return regexp.MustCompile(`wsk_[\w-]+`).FindString(made)
}

func TestSettingsApplyWithoutARestart(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t, func(c *node.Config) { c.Contacts.Country = "DE" })
	o.has(o.send("", "GET", "/api/settings", ""), `"country":"DE"`, `"locked":["country"]`, `"loopbackLinks":"http://127.0.0.1`)
	for body, want := range map[string]string{
		`{"country":"FR"}`: "is set in the node's configuration", `{"url":"sync.example.com/x"}`: "without a path", `{"accounts":["nothing"]}`: "create it first",
		`{"plannerEmail":"a@@b"}`: "a@@b", `{"colour":"red"}`: "colour", `{"reminders":"yes"}`: "reminders",
	} {
		o.has(o.send("", "PATCH", "/api/settings", body), "refused", want)
	}
	o.withMail()
	o.has(o.send("", "PATCH", "/api/weddings/w1", `{"couple":"Ida & Bo","start":"YEAR-06-19T15:00:00+02:00"}`))
	o.has(o.send("", "PUT", "/api/weddings/w1/participants/rosa", `{"email":"rosa@example.com"}`))
	rosa := o.keyOf("rosa")
	o.has(o.send(rosa, "PATCH", "/api/weddings/w1?dryRun=true", `{"status":"cancelled"}`), `"proposed":["status"]`)
	o.has(o.send("", "PATCH", "/api/settings", `{"movedBy":"anyone"}`), `"movedBy":"anyone"`)
	o.has(o.send(rosa, "PATCH", "/api/weddings/w1?dryRun=true", `{"status":"cancelled"}`), `"status":"cancelled"`)

	o.has(o.send("", "PATCH", "/api/settings", `{"url":"https://sync.example.com/","reminders":true,"movedBy":"api","plannerMobile":"0171 2345678"}`), `"plannerMobile":"+491712345678"`)
	o.has(o.send(rosa, "PATCH", "/api/weddings/w1", `{"status":"cancelled"}`), `"proposed":["status"]`, `"status":"planned"`)
	o.has(o.send("", "PATCH", "/api/weddings/w1?dryRun=true&messages=true", `{"place":"Barn"}`), "https://sync.example.com/c/personal-link", "Barn")
	if got := o.send(rosa, "PATCH", "/api/weddings/w1?dryRun=true&messages=true", `{"place":"Barn"}`); strings.Contains(got, `"messages"`) {
		t.Errorf("a supplier sees the messages: %s", got)
	}
	testnode.ExpectEqual(o.node, "a planned reminder", true, func() bool {
		return strings.Contains(o.send("", "GET", "/api/weddings/w1/recipients", ""), `"nextReminder"`)
	})
}

func TestRepeatedImportAppliesOnlyChangedCells(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.withMail()
	const imports, head = "weddings import - --yes", "Couple,Date,Time,Venue,Guests,Status,Florist,Florist email\n"
	const ida, kim = "Ida & Bo,YEAR-06-19,16:00,Barn,90,Booked,Rosa,rosa@example.com\n", "Kim & Lu,YEAR-07-17,15:00,Mill,60,Booked,Rosa,rosa@example.com\n"
	o.expect(head+ida+kim, imports, exitOK, "2 created", "supplier: none -> Rosa, Florist, rosa@example.com")
	ids := regexp.MustCompile(`id-1\w+`).FindAllString(o.send("", "GET", "/api/weddings", ""), -1)
	o.has(o.send("", "PATCH", "/api/weddings/"+ids[0], `{"start":"YEAR-06-26T17:00:00+02:00","couple":"Ida Berg & Bo"}`))
	o.has(o.send("", "PATCH", "/api/weddings/"+ids[1], `{"status":"cancelled"}`))
	o.has(o.send("", "DELETE", "/api/weddings/"+ids[0]+"/participants/"+regexp.MustCompile(`s-\w+`).FindString(o.send("", "GET", "/api/contacts", "")), ""))

	o.expect(head+ida+kim+"Mo & Jo,YEAR-08-07\n", imports, exitOK, "1 created, 0 updated, 2 unchanged", "deliveries to send: 0", "status stays cancelled")
	o.expect(head+strings.Replace(ida, "90", "95", 1), imports, exitOK, "1 updated", "guestCount: 90 -> 95")
	later := head + strings.Replace(strings.Replace(ida, "90", "95", 1), "16:00", "18:00", 1)
	o.expect(later, imports, exitUsage, "Which is right?", "--answer 2.start=file", "nothing was changed")
	o.expect(later, imports+" --answer 2.start=wedsync", exitOK, "1 unchanged")
	o.expect(later, imports, exitOK, "1 unchanged")

	moved := head + "Jo and Mo,YEAR-08-14\n"
	o.expect(moved, imports, exitUsage, "Is that one of your weddings?", "Yes, Mo & Jo")
	o.expect(moved, imports+" --answer 2.wedding=new", exitOK, "1 created")

	export := wedsyncWith(t.Context(), nil, nil, "weddings", "export", "--addr", o.node.URL(), "--data", o.node.Config().Data).out
	o.has(export, "Kim & Lu,YEAR-07-17T15:00:00+02:00,,Europe/Berlin,Mill,,60,,cancelled,Florist,Rosa,rosa@example.com")
	o.expect(export, "weddings import -", exitOK, "0 created, 0 updated, 4 unchanged")
	other := newWeddingOffice(t)
	other.withMail()
	other.expect(export, imports, exitOK, "4 created")
	if again := other.send("", "GET", "/api/weddings.csv", ""); again != export {
		t.Errorf("another node exports\n%s\ninstead of\n%s", again, export)
	}
}

func TestAnOlderCopyOfTheFileUndoesNothing(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.withMail()
	const imports = "weddings import - --yes"
	const old = "Couple,Date,Time,DJ,DJ email\nIda & Bo,YEAR-06-19,14:00,José,jose@example.com\nKim & Lu,YEAR-07-17,15:00,Jose,\n"
	o.expect(old, imports, exitOK, "2 created", "Jose, DJ, jose@example.com")
	o.expect(strings.Replace(old, "14:00", "15:00", 1), imports, exitOK, "1 updated")
	o.expect(old, imports, exitUsage, "--answer 2.start=file", "nothing was changed")
	o.expect(strings.NewReplacer("14:00", "15:00", "jose@", "hello@").Replace(old), imports, exitUsage, "wedsync: José, DJ, jose@example.com", "The file: José, DJ, hello@example.com")

	o.expect("Couple,Date,DJ\nMo & Jo,YEAR-08-07,José\n", imports, exitOK, "1 created")
	o.expect(o.send("", "GET", "/api/weddings.csv", ""), "weddings import -", exitOK, "0 updated, 3 unchanged", "deliveries to send: 0")
}

func TestImportAsksAboutAValueThatTheWeddingHasLeftBehind(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.has(o.send("", "PATCH", "/api/weddings/w1", `{"couple":"Ida & Bo","start":"YEAR-06-19","place":"Barn"}`))
	o.has(o.send("", "PATCH", "/api/weddings/w1", `{"status":"cancelled"}`))
	const file = "Who,When,Status\nBo and Ida,YEAR-06-19,Booked\n"
	o.expect(file, "weddings import - --yes --column Who=couple --column When=date", exitUsage, "--answer 2.status=wedsync wedsync: cancelled")
	o.expect(file, "weddings import - --yes --column Who=couple --column When=date --answer 2.status=file", exitOK, "1 updated")
	o.expect(file, "weddings import -", exitOK, "an earlier import of this layout", "1 unchanged")
	o.has(o.send("", "GET", "/api/weddings/w1", ""), `"couple":"Ida `, `"status":"planned"`)
}

func TestImportWithASuppliersKey(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	o.has(o.send("", "PATCH", "/api/weddings/w1", `{"couple":"Ida & Bo","start":"YEAR-06-19","place":"Secret Garden"}`))
	for _, file := range []string{"ID,Venue\nw1,Barn\n", "Couple,Date\nIda & Bo,YEAR-06-19\n", "Couple,Date\nIda & Bo,YEAR-06-26\n"} {
		body, _ := json.Marshal(map[string][]byte{"file": []byte(nextYearIn(file))})
		if got := o.send(o.keyOf("stranger"), "POST", "/api/imports", string(body)); !strings.Contains(got, "there is no wedding") || strings.Contains(got, "Secret") || strings.Contains(got, "questions") {
			t.Errorf("%q: %s", file, got)
		}
	}
}

func TestUndoMergeAndDelete(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	const w1 = "/api/weddings/w1"
	o.has(o.send("", "PATCH", w1, `{"couple":"Ida & Bo","start":"YEAR-06-19T15:00:00+02:00","items":{"set-up":{"title":"Set-up","time":"09:00"}}}`), `"version":1`)
	o.has(o.send("", "PATCH", w1, `{"start":"YEAR-06-19T16:00:00+02:00","guestCount":80,"items":{"set-up":{"title":"Set-up","time":"10:00"},"cake":{"title":"Cake","time":"21:00"}}}`), `"version":2`)
	o.has(o.send("", "PATCH", w1, `{"undo":1}`), "refused")
	if got := o.send("", "PATCH", w1, `{"undo":2}`); !strings.Contains(got, `"time":"09:00"`) || !strings.Contains(got, `"start":"`+nextYearIn("YEAR-06-19T15")) {
		t.Errorf("after undoing: %s", got)
	}
	o.has(o.send("", "GET", w1+"/schedule/cake", ""), "refused")
	o.has(o.send("", "PATCH", w1, `{"undo":2}`), "refused", "has changed again")

	o.has(o.send("", "PATCH", "/api/weddings/w2", `{"couple":"Bo & Ida","start":"YEAR-06-20","place":"Barn"}`))
	o.has(o.send("", "PUT", "/api/weddings/w2/participants/rosa", `{"name":"Rosa"}`))
	o.has(o.send("", "POST", w1+"/merge", `{"duplicate":"w1"}`), "refused", "is not another wedding")
	o.has(o.send("", "POST", w1+"/merge", `{"duplicate":"w2"}`))
	o.has(o.send("", "GET", "/api/weddings/w2", ""), `"id":"w1"`, `"start":"YEAR-06-19T15`, `"place":"Barn"`)
	o.has(o.send("", "GET", w1+"/participants", ""), "Rosa")

	o.has(o.send("", "DELETE", w1, ""))
	o.has(o.send("", "GET", "/api/weddings/w2", ""), "refused")
	o.expect("", "weddings", exitOK, "no weddings found")
}

func TestWeddingsThatAreMergedIntoEachOtherStayReadable(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	for i := range 10 {
		a, b := fmt.Sprint("a", i), fmt.Sprint("b", i)
		var both sync.WaitGroup
		for _, id := range []string{a, b} {
			o.has(o.send("", "PATCH", "/api/weddings/"+id, `{"couple":"Ida & Bo"}`))
		}
		both.Go(func() { o.send("", "POST", "/api/weddings/"+a+"/merge", `{"duplicate":"`+b+`"}`) })
		both.Go(func() { o.send("", "POST", "/api/weddings/"+b+"/merge", `{"duplicate":"`+a+`"}`) })
		both.Wait()
		o.has(o.send("", "GET", "/api/weddings/"+a, ""), "Ida")
		o.has(o.send("", "GET", "/api/weddings/"+b, ""), "Ida")
	}
}

func TestDemoServesASeasonAndItsMail(t *testing.T) {
	t.Parallel()
	testkit.WholeNode(t)
	ctx, stop := context.WithCancel(t.Context())
	printed, out := io.Pipe()
	ended := make(chan error)
	go func() {
		err := simulate.DemoCmd{Serve: true}.Run(ctx, cli.World{Stdout: out, Stderr: io.Discard}, cli.Printer{})
		ended <- cmp.Or(err, out.Close())
	}()
	var urls []string
	for lines := bufio.NewScanner(printed); len(urls) < 3 && lines.Scan(); {
		urls = append(urls, regexp.MustCompile(`http\S+`).FindString(lines.Text()))
	}
	go func() { _, _ = io.Copy(io.Discard, printed) }() // the demo prints further lines
	get := func(url string) string {
		jar, _ := cookiejar.New(nil)
		req, _ := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		resp, err := (&http.Client{Jar: jar, Transport: &http.Transport{DisableKeepAlives: true}}).Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = resp.Body.Close() }()
		page, _ := io.ReadAll(resp.Body)
		return string(page)
	}
	if page := get(urls[0]); !strings.Contains(page, "Anna &amp; Jonas") {
		t.Errorf("the link leads to %s", page)
	}
	if page := get(urls[0]); !strings.Contains(page, "This link has been used") {
		t.Errorf("the link works twice: %s", page)
	}
	testkit.EventuallyEqual(t, "the florist's mail", true, func() bool { return strings.Contains(get(urls[1]), "rosa@bloom.test") })
	if stop(); <-ended != nil {
		t.Error("the demo did not end cleanly")
	}
}

func TestTheCoupleIsNotOfferedToDecline(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	mails := o.withMail()
	onlyMail := func() string {
		t.Helper()
		o.node.Flush()
		if len(mails) != 1 {
			t.Fatalf("%d mails have arrived, want 1", len(mails))
		}
		return <-mails
	}
	o.has(o.send("", "POST", "/api/contacts", `{"owner":{"coupleId":"w1"},"addresses":[{"address":"ida@example.com"}]}`))
	o.has(o.send("", "PATCH", "/api/weddings/w1", `{"couple":"Ida & Bo","start":"YEAR-06-15T15:00:00Z"}`))
	if mail := onlyMail(); !strings.Contains(mail, "/c/") || strings.Contains(mail, "make it") {
		t.Errorf("the couple's mail: %s", mail)
	}
	o.has(o.send("", "PUT", "/api/weddings/w1/participants/rosa", `{"email":"rosa@example.com"}`))
	if mail := onlyMail(); !strings.Contains(mail, "make it") {
		t.Errorf("the florist's mail: %s", mail)
	}
}
