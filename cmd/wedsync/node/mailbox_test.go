package node_test

import (
	"bytes"
	"encoding/json"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/imaptest"
)

// inParts wraps a calendar response as Google does, so that only the header of an inner part tells what it is.
func inParts(response string) string {
	header, rest, _ := strings.Cut(response, "Content-Type:")
	return header + "Content-Type: multipart/mixed; boundary=a\r\n\r\n--a\r\nContent-Type: multipart/alternative; boundary=b\r\n\r\n" +
		"--b\r\n\r\n\r\n--b\r\nContent-Type:" + rest + "--b--\r\n--a--\r\n"
}

func TestSceneMailboxBringsOnlyAnswersToOurMail(t *testing.T) {
	t.Parallel()
	m := openMailroom(t)
	m.hire("marker", "rosa", "ivo", "gone", "walled")
	box := m.provider
	box.Create("Kunden/Noor & Kim")
	box.Put(imaptest.Inbox, imaptest.Reply(m.sent["rosa"], "A: before the mailbox was connected"))
	m.setAccount()

	const private = "Our bank details have changed"
	box.Put(imaptest.Inbox,
		"From: tax@suppliers.test\r\nSubject: Re: Invoice\r\nIn-Reply-To: <77@planner.test>\r\n\r\n"+private,
		"From: fair@suppliers.test\r\nReferences: <wedding-w1@fair.test>\r\n\r\n"+private,
		"From: noreply@bank.test\r\nContent-Type: multipart/mixed; boundary=x\r\n\r\n--x\r\n\r\n"+private+"\r\n--x\r\nContent-Type: application/pdf\r\n\r\n"+private,
		"From: lawyer@suppliers.test\r\nContent-Type: text/calendar; method=REQUEST\r\n\r\n"+private,
		"\x01 no header at all\r\n\r\n"+private,
		strings.Replace(imaptest.Reply(m.sent["rosa"], private), "rosa@suppliers.test", imaptest.Address, 1), // the planner's own
		// These two must be fetched, and are then dropped.
		strings.NewReplacer("UID:wedding-w1", "UID:lunch", "rosa@", "friend@").Replace(imaptest.Decline(m.sent["rosa"])),
		"From: MAILER-DAEMON@mx.test\r\nSubject: failure notice\r\n\r\n<rosa@suppliers.test>: 550 5.1.1 user unknown\r\n",
	)
	box.Put(imaptest.Archive, imaptest.Reply(m.sent["rosa"], "B: archived"))
	box.Put(imaptest.Trash, imaptest.Reply(m.sent["rosa"], "C: deleted"))
	box.Put("Kunden/Noor & Kim", imaptest.Reply(m.sent["rosa"], "D: filed"), inParts(imaptest.Decline(m.sent["ivo"])))
	box.Put(imaptest.Sent, imaptest.Reply(m.sent["rosa"], private))
	header, _, _ := bytes.Cut(m.sent["walled"].Body, []byte("\r\n\r\n"))
	box.Put(imaptest.Junk, imaptest.Bounce(m.sent["gone"]),
		"From: no-reply@gateway.test\r\nSubject: Policy\r\n\r\n<walled@suppliers.test>: 550 5.1.1 user unknown\r\n\r\n"+string(header)+"\r\n")
	m.settle()

	m.wantRemarks("rosa", "A: before the mailbox was connected", "B: archived", "C: deleted", "D: filed")
	m.wantState("rosa", tracking.Delivered)
	m.wantState("ivo", tracking.Declined)
	m.awaitRow("gone", inState(tracking.Unreachable))
	m.awaitRow("walled", inState(tracking.Unreachable))
	if health := m.get("integrations/mail/health").text; strings.Contains(health, "ignored") {
		t.Errorf("another mail has left a trace: %s", health)
	}
	if strings.Contains(m.wire.responses.String(), private) {
		t.Error("the body of another mail was fetched")
	}
	readOnly := regexp.MustCompile(`^(T\d+ (CAPABILITY|AUTHENTICATE|LIST|STATUS|EXAMINE|UID SEARCH|UID FETCH|IDLE)\b|DONE)`)
	for command := range strings.Lines(m.wire.commands.String()) {
		if !readOnly.MatchString(command) || strings.Contains(command, "BODY[") {
			t.Errorf("the node sent %q", command)
		}
	}
	for folder, want := range map[string]int{imaptest.Inbox: 11, imaptest.Archive: 1, imaptest.Junk: 2, imaptest.Trash: 1} {
		if flags := box.Flags(folder); !slices.Equal(flags, make([]string, want)) {
			t.Errorf("%s has mails with the flags %q, want %d without any", folder, flags, want)
		}
	}
	m.awaitResponse("/api/actors?kind=job", `"mailbox:mail"`)
}

func TestMailboxMissesAndDoublesNothing(t *testing.T) {
	t.Parallel()
	m := openMailroom(t)
	m.hire("marker", "rosa", "gone")
	m.setAccount()
	box := m.provider
	box.Create("Kunden")
	box.Put("Kunden", imaptest.Reply(m.sent["rosa"], "A: first"), imaptest.Bounce(m.sent["gone"]))
	m.settle()

	t.Log("a restart")
	m.must(m.Close())
	box.Put(imaptest.Inbox, imaptest.Reply(m.sent["rosa"], "B: while the node was down"))
	m.StartAgain()
	m.settle()
	m.wantRemarks("rosa", "A: first", "B: while the node was down")
	if n := strings.Count(m.wire.responses.String(), "A: first"); n != 1 {
		t.Errorf("the first reply was fetched %d times", n)
	}

	t.Log("a new UIDVALIDITY, in which the new reply has the first UID, and mail that moves")
	m.must(m.Close())
	longAgo := time.Now().AddDate(0, 0, -9)
	migrated := "Received: by mx.test; " + longAgo.Format(time.RFC1123Z) + "\r\n" + imaptest.Reply(m.sent["rosa"], "read long ago, and migrated")
	box.Renumber("Kunden", imaptest.Reply(m.sent["rosa"], "C: renumbered"), migrated)
	box.MoveAll(imaptest.Inbox, imaptest.Archive)
	m.must(box.Deliver(imaptest.Archive, []byte(imaptest.Reply(m.sent["rosa"], "read long ago, and archived")), longAgo))
	m.StartAgain()
	m.settle()
	m.wantRemarks("rosa", "A: first", "B: while the node was down", "C: renumbered")
	if reports := m.events("mailbox:mail"); len(reports) != 1 {
		t.Errorf("the bounce has become %d events", len(reports))
	}

	t.Log("an outage of ten days")
	m.interrupt(10 * day)
	m.must(box.Deliver(imaptest.Inbox, []byte(imaptest.Reply(m.sent["rosa"], "D: early in the outage")), longAgo))
	m.setAccount()
	m.settle()
	m.wantRemarks("rosa", "A: first", "B: while the node was down", "C: renumbered", "D: early in the outage")
}

func TestPlannersAreToldWhileRepliesCannotArrive(t *testing.T) {
	t.Parallel()
	m := openMailroom(t)
	m.awaitUnheard(readiness.UnheardNoMailbox)
	if status, text := m.try("POST /api/integrations/mail/test-mailbox", ""); status != http.StatusUnprocessableEntity || !strings.Contains(text, "set imap_host") {
		t.Errorf("the test without a mailbox gave %d %s", status, text)
	}
	m.try("POST /api/preflight", "")
	if daily := m.events(event.PreflightChannel); !bytes.Contains(daily[len(daily)-1].Payload, []byte("Your mailbox is not connected")) {
		t.Errorf("the daily list is %s", daily[len(daily)-1].Payload)
	}
	m.call("PUT /api/integrations/mail/secrets", `{"webhook_password":"for-inbound-mail"}`)
	m.awaitUnheard("")

	m.setAccount()
	m.awaitUnheard(readiness.UnheardUntested)
	m.wantTest("returned")
	m.awaitUnheard("")

	t.Log("a refused password is not tried again, even after a restart")
	m.call("PUT /api/integrations/mail/secrets", `{"imap_password":"outdated"}`)
	m.awaitUnheard(readiness.UnheardRefused)
	m.must(m.Close())
	m.StartAgain()
	m.awaitResponse("/api/actors?kind=job", `"mailbox:mail"`)
	m.wantTest("refused")
	if n := strings.Count(m.wire.responses.String(), "AUTHENTICATIONFAILED"); n != 2 {
		t.Errorf("the password was refused %d times, want once for the reader and once for the test", n)
	}
	m.call("PUT /api/integrations/mail/secrets", `{"imap_password":""}`)
	m.awaitUnheard("")

	m.interrupt(3 * time.Hour)
	if u := m.awaitUnheard(readiness.UnheardUnread); !strings.Contains(u.Detail, "not been read for 3 hours") {
		t.Errorf("%+v", u)
	}
}

func TestPasswordIsNotSentToANewIMAPServer(t *testing.T) {
	t.Parallel()
	m := openMailroom(t)
	settings, _ := json.Marshal(m.provider.Settings())
	m.call("PUT /api/integrations/mail", `{"vendor":"email","everybody":true,"settings":%s}`, settings)
	if _, text := m.try("POST /api/integrations/mail/test-mailbox", ""); !strings.Contains(text, "enter it again") {
		t.Errorf("the test gave %s", text)
	}
	if log := m.provider.Log(); strings.Contains(log, "Login:") {
		t.Errorf("the node has signed in:\n%s", log)
	}
}
