package event_test

import (
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
)

func TestPositionDecidesTheIDInAChannel(t *testing.T) {
	t.Parallel()
	for template, want := range map[string]string{
		"couple:updates:ID":      "ID",
		"weddings:updates:ID:7":  "ID",
		"couple:v2:updates:ID":   "v2 ID",
		"couple:ID:updates:plan": "ID plan",
		"couple:ID":              "ID",
		"couple:ID:updates":      "ID",
		"couple:ID:chat":         "ID chat",
		"couple:chat:ID:42":      "chat ID",
		"couple:updates:updates": "updates",
		"couple:updates":         "",
		"couple":                 "",
		"supplier:dashboard:ID":  "",
	} {
		for _, id := range []string{"miller", "c1", "42"} {
			channel := strings.ReplaceAll(template, "ID", id)
			if got := strings.Join(event.CoupleSegments(channel), " "); got != strings.ReplaceAll(want, "ID", id) {
				t.Errorf("%s has the IDs %q, want %q", channel, got, want)
			}
		}
	}
}

func TestAPatternWithTwoPossibleIDsIsNobodysOwn(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"couple:9:42": "", "couple:9:updates:42": "", "couple:9:9": "9", "couple:9:*": "9", "couple:9:updates:*": "9", "couple:updates:42:9": "42",
	} {
		p, err := event.ParsePattern(text)
		if err != nil {
			t.Fatal(err)
		}
		for _, id := range []string{"9", "42"} {
			if got := p.OwnedBy(event.WeddingName{Kind: event.CoupleID, ID: id}); got != (id == want) {
				t.Errorf("%s is couple %s's own: %v", text, id, got)
			}
		}
	}
}
