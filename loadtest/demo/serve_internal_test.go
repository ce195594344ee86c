package demo

import (
	"testing"

	"github.com/wedsync/wedsync/loadtest/vendors"
)

func TestTheInboxShowsOnlyMail(t *testing.T) {
	t.Parallel()
	for body, want := range map[string]bool{
		"To: ida@example.com\r\nSubject: New date\r\n\r\nHello": true,
		`{"client_id":"c1"}`: false,
	} {
		if _, got := letterOf(vendors.Receipt{Taken: true, Body: []byte(body)}); got != want {
			t.Errorf("letterOf(%q) reports %v, want %v", body, got, want)
		}
	}
}
