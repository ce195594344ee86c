package team_test

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

var removedAt = time.Date(2027, 3, 1, 12, 0, 0, 0, time.UTC)

func hired(id, supplier string) *team.Participant {
	return &team.Participant{ID: id, Role: id, Owner: facts.Owner{facts.SupplierVar: supplier}}
}

func TestTeamTellsPeopleFromRoles(t *testing.T) {
	t.Parallel()
	tm := team.Team{hired("dj", "1"), hired("cake", "12"), hired("lighting", "1"), hired("harp", "3")}
	tm.Remove("harp", removedAt)
	for name, c := range map[string]struct {
		got  []*team.Participant
		want string
	}{
		"the active ones":             {tm.Active(), "dj cake lighting"},
		"one for each person":         {tm.FirstRoles(), "dj cake"},
		"one person's roles":          {tm.ParticipantsOf("supplierId=1"), "dj lighting"},
		"a key that contains another": {tm.ParticipantsOf("supplierId=12"), "cake"},
		"a removed person's roles":    {tm.ParticipantsOf("supplierId=3"), ""},
		"the former roles":            {tm.RolesEver("supplierId=3"), "harp"},
	} {
		if got := strings.Join(collect.Map(c.got, func(p *team.Participant) string { return p.ID }), " "); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestRemovedSince(t *testing.T) {
	t.Parallel()
	tm := team.Team{hired("dj", "1")}
	tm.Remove("dj", removedAt)
	for offset, want := range map[time.Duration]bool{-time.Second: true, time.Second: false} {
		if got := tm.RemovedSince(tm[0].Owner, &facts.Statement{Stamp: facts.StampAt(removedAt.Add(offset))}); got != want {
			t.Errorf("for a statement %v after the removal: got %t, want %t", offset, got, want)
		}
	}
}

func TestOnlyARemovedParticipantMakesRoom(t *testing.T) {
	t.Parallel()
	var tm team.Team
	for i := range team.MaxParticipants {
		tm.Add(hired(strconv.Itoa(i), strconv.Itoa(i)))
	}
	if tm.Add(hired("late", "x")) {
		t.Error("a full team has taken another participant")
	}
	tm.Remove("7", removedAt)
	if !tm.Add(hired("late", "x")) || len(tm) != team.MaxParticipants {
		t.Errorf("after a removal, the team has %d entries, of which %d are active", len(tm), len(tm.Active()))
	}
}
