package node_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/loadtest/imaptest"
)

func TestMailboxStepsOverWhatItCannotRead(t *testing.T) {
	t.Parallel()
	const first, firstWhole = `^UID FETCH 1\b`, `^UID FETCH 1 .*PEEK\[\]`
	for name, c := range map[string]struct{ folder, command, response string }{
		"a refused header":  {imaptest.Inbox, first, "NO Try later"},
		"a refused body":    {"Kunden", firstWhole, "NO [UNAVAILABLE] Server error"},
		"an empty response": {"Kunden", first, "OK Done"},
		"a hang-up":         {imaptest.Inbox, firstWhole, hangUp},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := openMailroom(t)
			m.hire("marker", "rosa")
			m.wire.inject(func(folder, command string) string {
				if folder == c.folder && regexp.MustCompile(c.command).MatchString(command) {
					return c.response
				}
				return ""
			})
			m.provider.Create("Kunden")
			m.provider.Put(c.folder, imaptest.Reply(m.sent["rosa"], "A: damaged"), imaptest.Reply(m.sent["rosa"], "B: behind it"))
			m.setAccount()
			m.settle()
			m.wantRemarks("rosa", "B: behind it")
			m.wantTexts("the warning", m.awaitUnheard(readiness.UnheardUnread).Detail, "1 of the mails")

			m.must(m.Close())
			m.wire.inject(noFault)
			m.StartAgain()
			m.awaitUnheard("")
			m.wantRemarks("rosa", "A: damaged", "B: behind it")
		})
	}
}

func TestMailboxWarnsAboutAFolderThatItCannotOpen(t *testing.T) {
	t.Parallel()
	m := openMailroom(t)
	m.hire("marker")
	m.provider.Create("Kunden")
	deny := func(response string) {
		m.wire.inject(func(_, command string) string {
			if strings.Contains(command, "Kunden") {
				return response
			}
			return ""
		})
	}
	deny("NO [SERVERBUG] Internal error")
	m.setAccount()
	m.settle()
	m.wantTexts("the warning", m.awaitUnheard(readiness.UnheardUnread).Detail, "1 of the folders")

	deny("NO [NOPERM] It is a colleague's")
	m.settle()
	m.awaitUnheard("")
}

func TestMailboxOfABusyServerIsReadSoon(t *testing.T) {
	t.Parallel()
	m := openMailroom(t)
	m.hire("marker")
	responses := make(chan string, 2)
	m.wire.inject(func(_, command string) string {
		if strings.HasPrefix(command, "AUTHENTICATE") && len(responses) > 0 {
			return <-responses
		}
		return ""
	})
	m.setAccount()
	m.settle()
	m.must(m.Close())
	responses <- "NO [LIMIT] Slow down"
	responses <- "NO Zu viele Verbindungen"
	m.StartAgain()
	m.settle()
	m.awaitUnheard("")

	responses <- "NO Zu viele Verbindungen"
	m.wantTest("unreadable")
}
