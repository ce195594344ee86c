package event_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/event"
)

func TestCoupleIsFoundByLabel(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		id, text string
		want     bool
	}{
		{"815", "portal:coupleId=815", true},
		{"815", "portal:coupleId=7,weddingId=815", true},
		{"815", "couple_id=815 supplierId=3", true},
		{"815", "couple:updates:7 couple:updates:815", true},
		{"815", "portal:supplierId=815", false},
		{"815", "portal:coupleId=8150", false},
		{"815", "portal:coupleId=815a", false},
		{"meyer", "portal:coupleId=kim,weddingId=meyer", true},
		{"meyer", "portal:venueId=meyer", false},
		{"meyer", "couple:meyer:notes", true},
	} {
		who, err := event.Couple(c.id)
		if err != nil {
			t.Fatal(err)
		}
		if got := who.In(c.text); got != c.want {
			t.Errorf("%s in %q: %v, want %v", c.id, c.text, got, c.want)
		}
	}
}
