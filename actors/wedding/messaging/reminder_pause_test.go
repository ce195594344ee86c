package messaging_test

import (
	"cmp"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
)

func TestOnlyAnUnreadReplyPausesReminders(t *testing.T) {
	t.Parallel()
	const usual = "email1 email1 call"
	for name, c := range map[string]struct {
		remark answers.Remark
		steps  string // until the last moment for a call
	}{
		"a reply":            {answers.Remark{Kind: answers.RemarkReply}, ""},
		"a separate mail":    {answers.Remark{Kind: answers.RemarkReply, SubjectOnly: true}, ""},
		"read":               {answers.Remark{Kind: answers.RemarkReply, Read: ceremony.Add(-week)}, usual},
		"for another agency": {answers.Remark{Kind: answers.RemarkReply, Withheld: true}, usual},
		"out of office":      {answers.Remark{Kind: answers.RemarkAutomatic}, usual},
	} {
		s := newFixture(t, week, "email")
		s.deliver(s.move(ceremony), "email1")
		c.remark.Person, c.remark.At = florist, s.Now
		if err := s.book().AddRemark(c.remark); err != nil {
			t.Fatal(err)
		}
		s.runUntil(ceremony.Add(-messaging.CallBefore - time.Second))
		if got := s.steps(); got != c.steps {
			t.Errorf("%s: steps %q, want %q", name, got, c.steps)
		}
		s.runUntil(ceremony.Add(-messaging.CallBefore))
		if got, want := s.steps(), cmp.Or(c.steps, "call"); got != want {
			t.Errorf("%s: steps %q on the eve, want %q", name, got, want)
		}
	}
}
