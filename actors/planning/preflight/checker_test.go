package preflight_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/keeper/keepertest"
	"github.com/wedsync/wedsync/actors/planning/preflight"
)

func TestADamagedWeddingIsAFindingOnlyForItsAgency(t *testing.T) {
	t.Parallel()
	now := time.Date(2027, 6, 10, 0, 0, 0, 0, time.UTC)
	s := keepertest.ServiceWithOneWedding(t, &now, "rose")
	for id, entry := range map[string]string{
		"own":      `{"agency":"rose","start":"2027-06-13","owners":["supplierId=5"]}`,
		"moved":    `{"agency":"rose","postponed":true,"former":["2027-06-14"]}`,
		"stranger": `{"agency":"lily","start":"2027-06-13","owners":["supplierId=5"]}`,
	} {
		_, err := s.Journal.Weddings().Save(t.Context(), id, []byte("{"), 0)
		if err := errors.Join(err, s.Journal.Weddings().SaveEntry(t.Context(), id, []byte(entry))); err != nil {
			t.Fatal(err)
		}
	}
	p, err := preflight.NewChecker(s, "rose").Check(t.Context(), 7, nil)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, r := range p.Weddings {
		got = append(got, fmt.Sprintf("%s %s %d/%d %s", r.Day(), r.ID, r.Confirmed, r.People, r.Problems[0].Kind))
	}
	want := []string{"2027-06-12 c1 0/0 no_participants", "2027-06-13 own 0/1 unreadable", "2027-06-14 moved 0/0 unreadable"}
	if !slices.Equal(got, want) {
		t.Errorf("preflight has %q, want %q", got, want)
	}
}
