package messaging_test

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/wedding/answers"
)

func TestTheNoticeOfALongRemarkHasAnExcerpt(t *testing.T) {
	t.Parallel()
	s := newFixture(t, week)
	err := s.book().AddRemark(answers.Remark{Person: florist, Text: strings.Repeat("é", answers.MaxRemarkChars), At: s.Now})
	if err != nil {
		t.Fatal(err)
	}
	sent := s.notices[0].Remark.Text
	if utf8.RuneCountInString(sent) > answers.MaxCommentChars || !strings.HasSuffix(sent, "wedding's page]") {
		t.Errorf("the planner is sent %q", sent)
	}
}
