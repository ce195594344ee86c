package keeper_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/keeper/keepertest"
	"github.com/wedsync/wedsync/actors/keeper/privacy"
)

func TestASearchFindsOnlyTheWeddingsInAnAgencysCustody(t *testing.T) {
	t.Parallel()
	s := privacy.New(keepertest.ServiceWithOneWedding(t, new(time.Now()), "rose"))
	for _, c := range []struct {
		agency, wedding string
		want            int
	}{
		{"", "c1", 1},
		{"", "c2", 0},
		{"rose", "c1", 1},
		{"rose", "", 1},
		{"lily", "c1", 0},
		{"lily", "", 0},
	} {
		subject, err := s.Subject(t.Context(), c.agency, c.wedding, "", "")
		if err != nil {
			t.Fatal(err)
		}
		found, err := s.Search(t.Context(), subject)
		if err != nil {
			t.Fatal(err)
		}
		if len(found.Items) != c.want {
			t.Errorf("agency %q, wedding %q: found %d weddings, want %d", c.agency, c.wedding, len(found.Items), c.want)
		}
	}
}
