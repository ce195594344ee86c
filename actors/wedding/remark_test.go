package wedding_test

import (
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/wedding"
)

func TestRemarksAreKeptOrSayThatTheyWereShortened(t *testing.T) {
	t.Parallel()
	const shortened = "[the rest is only in the original message]"
	w := &wedding.Wedding{Participants: []*wedding.Participant{{ID: "zoe", Owner: wedding.Owner{"supplierId": "zoe"}}}}
	now := time.Date(2031, 5, 1, 9, 0, 0, 0, time.UTC)
	add := func(chars int) *wedding.Remark {
		t.Helper()
		if err := w.AddRemark(wedding.Remark{Person: "supplierId=zoe", Kind: wedding.RemarkReply, Text: strings.Repeat("é", chars-2) + "no", At: now}); err != nil {
			t.Fatal(err)
		}
		return w.Remarks[len(w.Remarks)-1]
	}
	first, second := add(wedding.MaxRemarkChars), add(wedding.MaxRemarkChars+1)
	if !strings.HasSuffix(first.Text, "no") || !strings.HasSuffix(second.Text, shortened) || utf8.RuneCountInString(second.Text) != wedding.MaxRemarkChars {
		t.Errorf("at the limit: %q and %q", first.Text[len(first.Text)-50:], second.Text[len(second.Text)-50:])
	}
	if sent := w.Notices[0].Remark.Text; utf8.RuneCountInString(sent) > wedding.MaxCommentChars || !strings.HasSuffix(sent, "wedding's page]") {
		t.Errorf("the planner is sent %q", sent)
	}
	second.Read = now
	for range 5 {
		add(wedding.MaxRemarkChars)
	}
	if !strings.HasSuffix(first.Text, "no") || utf8.RuneCountInString(second.Text) != wedding.MaxCommentChars {
		t.Errorf("the read remark must make room first; they have %d and %d bytes", len(first.Text), len(second.Text))
	}
	if last := add(wedding.MaxRemarkChars); !strings.HasSuffix(last.Text, "no") || !strings.HasSuffix(first.Text, shortened) {
		t.Errorf("then the oldest; it has %d bytes, and the newest %d", len(first.Text), len(last.Text))
	}
}
