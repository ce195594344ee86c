package event_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/event"
)

func TestOwnedBy(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		id       string
		want     bool
		patterns []string
	}{
		{"c1", true, []string{
			"couple:updates:c1", "wedding:c1", "couple:c1:*", "couple:*:c1", "*:updates:c1", "couple:updates:*",
			"couple:**", "**",
		}},
		{"c1", false, []string{
			"couple:updates:c2", "couple:updates:c11", "couple:c2:*", "couple:*:c2", "wedding:c2:**", "*:dashboard:42",
			"couple:updates", "couple", "*", "supplier:c1", "supplier:**", "couples:c1", "couple:chat:{coupleId}", "wedding:*:guests",
		}},
		{"anna", true, []string{"couple:updates:anna", "couple:anna:*", "couple:updates:*", "couple:**"}},
		{"anna", false, []string{"couple:updates:berta", "couple:berta:*", "couple:*:berta"}},
		{"couple", false, []string{"couple:updates:c2"}},
		{"", true, []string{"**", "couple:updates:*"}},
		{"", false, []string{"couple:updates:c1"}},
	} {
		for _, text := range tt.patterns {
			p, err := event.ParsePattern(text)
			if got := p.OwnedBy(event.WeddingName{ID: tt.id}); err != nil || got != tt.want {
				t.Errorf("%s covers %q: got %v, %v", text, tt.id, got, err)
			}
		}
	}
}
