package answers_test

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/wedding/answers"
)

func TestRemarksAreKeptOrSayThatTheyWereShortened(t *testing.T) {
	t.Parallel()
	const shortened = "[the rest is only in the original message]"
	s := newFixture(t)
	add := func(chars int) *answers.Remark {
		t.Helper()
		r := answers.Remark{Person: florist, Kind: answers.RemarkReply, Text: strings.Repeat("é", chars-2) + "no", At: s.Now}
		if err := s.book().AddRemark(r); err != nil {
			t.Fatal(err)
		}
		return s.remarks[len(s.remarks)-1]
	}
	first, second := add(answers.MaxRemarkChars), add(answers.MaxRemarkChars+1)
	if !strings.HasSuffix(first.Text, "no") || !strings.HasSuffix(second.Text, shortened) ||
		utf8.RuneCountInString(second.Text) != answers.MaxRemarkChars {
		t.Errorf("at the limit: %q and %q", first.Text[len(first.Text)-50:], second.Text[len(second.Text)-50:])
	}
	second.Read = s.Now
	for range 5 {
		add(answers.MaxRemarkChars)
	}
	if !strings.HasSuffix(first.Text, "no") || utf8.RuneCountInString(second.Text) != answers.MaxCommentChars {
		t.Errorf("the read remark must make room first; they have %d and %d bytes", len(first.Text), len(second.Text))
	}
	if last := add(answers.MaxRemarkChars); !strings.HasSuffix(last.Text, "no") || !strings.HasSuffix(first.Text, shortened) {
		t.Errorf("then the oldest; it has %d bytes, and the newest %d", len(first.Text), len(last.Text))
	}
}
