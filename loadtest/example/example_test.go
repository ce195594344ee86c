package main

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/pgtest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// play starts the example, and runs a test whose steps fail through package must.
func play(t *testing.T, test func(*stack), flags ...string) {
	t.Helper()
	testkit.Integration(t)
	testkit.Need(t, testkit.NodeJS, testkit.PostgreSQL)
	s := &stack{repository: "../..", binary: cmp.Or(os.Getenv("WEDSYNC_BINARY"), "../../bin/wedsync"), flags: flags}
	t.Cleanup(func() {
		if err := s.close(); err != nil {
			t.Error(err)
		}
	})
	err := must.Catch(func() {
		s.start(t.Context())
		test(s)
	})
	if err != nil {
		t.Fatal(err)
	}
}

// mails returns the distinct mails that suppliers have received.
func (s *stack) mails() (all []mail) {
	for _, r := range s.mail.Received() {
		if m := mailOf(r); r.Taken && r.Repeat == 0 && m.to != plannerAddress {
			all = append(all, m)
		}
	}
	return all
}

var versionField = regexp.MustCompile(`name="version" value="(\d+)"`)

// answer presses a button on the page behind a mail's link. It reports whether the page has that button, and has accepted the answer.
func (s *stack) answer(t *testing.T, link, button, comment string) bool {
	t.Helper()
	send := func(method string, form url.Values) (status int, page string) {
		request := must.Get(http.NewRequestWithContext(t.Context(), method, link, strings.NewReader(form.Encode())))
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		request.Close = true // the node may be killed before the next request
		response := must.Get(http.DefaultClient.Do(request))
		defer response.Body.Close()
		return response.StatusCode, string(must.Get(io.ReadAll(response.Body)))
	}
	_, page := send(http.MethodGet, nil)
	version := versionField.FindStringSubmatch(page)
	if version == nil || !strings.Contains(page, `name="answer" value="`+button+`"`) {
		return false
	}
	status, _ := send(http.MethodPost, url.Values{"version": {version[1]}, "answer": {button}, "comment": {comment}})
	return status == http.StatusOK
}

// browser shows the product's page; see loadtest/js/example.mjs.
type browser struct {
	input  io.Writer
	output *bufio.Scanner
}

func openBrowser(t *testing.T, address string) *browser {
	t.Helper()
	testkit.Need(t, testkit.Chromium)
	cmd := exec.Command("node", "../js/example.mjs", address)
	input := must.Get(cmd.StdinPipe())
	output := must.Get(cmd.StdoutPipe())
	cmd.Stderr = t.Output()
	process := must.Get(nodeproc.StartProcess(cmd))
	t.Cleanup(func() {
		_ = input.Close()
		<-process.Done()
	})
	return &browser{input, bufio.NewScanner(output)}
}

// do opens an address, presses a button, or waits until the page shows a text.
func (b *browser) do(verb, text string) {
	must.Get(fmt.Fprintln(b.input, verb, text))
	if !b.output.Scan() || b.output.Text() != "ok" {
		must.Failf("the browser cannot %s %q", verb, text)
	}
}

func TestLongTheExampleAsDocumented(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	play(t, func(s *stack) {
		awaitAnswers := func(want string) {
			t.Helper()
			testkit.EventuallyEqual(t, "the product's answers", want, func() string {
				return strings.Join(s.query(t.Context(), "SELECT concat_ws(' ', supplier_id, state, comment) FROM answers WHERE wedding_id = 'w1' ORDER BY 1"), ", ")
			})
		}
		read := 0
		awaitMails := func(want ...string) []mail {
			t.Helper()
			var fresh []mail
			testkit.EventuallyEqual(t, "the new mails", fmt.Sprint(want), func() string {
				fresh = s.mails()[read:]
				slices.SortFunc(fresh, func(a, b mail) int { return strings.Compare(a.to, b.to) })
				var names []string
				for _, m := range fresh {
					name, _, _ := strings.Cut(m.to, "@")
					names = append(names, name)
				}
				return fmt.Sprint(names)
			})
			read += len(fresh)
			return fresh
		}
		page := openBrowser(t, s.productURL())
		page.do("see", "15:00, Old Mill")
		page.do("see", "Rosa Lang Not asked yet")
		awaitAnswers("s1 unconfirmed, s2 unconfirmed")
		awaitMails()

		must.Do(s.db.Exec(t.Context(), pgtest.ServerPort, `
			UPDATE weddings SET venue = 'Orangerie & Park' WHERE id = 'w1';
			UPDATE items SET starts_at = starts_at + interval '15 minutes';
			INSERT INTO bookings VALUES ('w1', 's3', 'band')`))
		mails := awaitMails("band", "pia", "rosa")
		page.do("see", "15:00, Orangerie & Park")
		if !s.answer(t, mails[2].link, "confirm", "") || !s.answer(t, mails[0].link, "decline", "We're on tour") {
			t.Fatal("the suppliers cannot answer")
		}
		awaitAnswers("s1 confirmed, s2 unconfirmed, s3 declined We're on tour")
		page.do("see", "Rosa Lang Confirmed")

		must.Do(s.db.Exec(t.Context(), pgtest.ServerPort, "DELETE FROM bookings WHERE supplier_id = 's3'"))
		awaitMails("band")
		page.do("press", "30 minutes later")
		page.do("see", "15:30, Orangerie")
		must.Do(s.db.Exec(t.Context(), pgtest.ServerPort, "UPDATE weddings SET venue = 'Barn' WHERE id = 'w1'"))
		awaitAnswers("s1 unconfirmed, s2 unconfirmed, s3 removed")
		page.do("see", "Rosa Lang Waiting for an answer")

		s.checkUnsignedWebhook(t)
		s.checkDashboard(t, page)
	})
}

// checkDashboard changes the product's tables, and watches the florist's dashboard.
func (s *stack) checkDashboard(t *testing.T, page *browser) {
	t.Helper()
	page.do("open", s.productURL()+"/supplier")
	page.do("see", "15:30 Barn Weddings: 2")
	for _, step := range []struct{ sql, want string }{
		{
			"INSERT INTO weddings (id, couple, venue) VALUES ('w3', 'Kim & Lu', 'Pier'); INSERT INTO bookings VALUES ('w3', 's1', 'florist')",
			"Barn Kim & Lu No date yet Pier Weddings: 3",
		},
		{"UPDATE weddings SET ceremony_time = (current_date + 20 + time '11:00') AT TIME ZONE time_zone WHERE id = 'w3'", "11:00 Pier Amélie & Jonas"},
		{"UPDATE weddings SET status = 'cancelled' WHERE id = 'w3'", "Kim & Lu Cancelled"},
		{"DELETE FROM bookings WHERE wedding_id = 'w3'", "Lake House Amélie & Jonas"},
	} {
		must.Do(s.db.Exec(t.Context(), pgtest.ServerPort, step.sql))
		page.do("see", step.want)
	}
}

func (s *stack) checkUnsignedWebhook(t *testing.T) {
	t.Helper()
	body := `{"type":"wedding.participant_changed","data":{"weddingId":"w1","participant":"s9","state":"confirmed","sequence":1}}`
	request := must.Get(http.NewRequestWithContext(t.Context(), http.MethodPost, s.productURL()+"/hooks/wedsync", strings.NewReader(body)))
	response := must.Get(http.DefaultClient.Do(request))
	defer response.Body.Close()
	if stored := s.query(t.Context(), "SELECT state FROM answers WHERE supplier_id = 's9'"); response.StatusCode != http.StatusUnauthorized || len(stored) > 0 {
		t.Errorf("an unsigned webhook gets %d, and the table has %v", response.StatusCode, stored)
	}
}
