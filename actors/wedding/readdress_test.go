package wedding_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/wedding"
)

func TestAMergeKeepsTheRevocationsOfBothRecords(t *testing.T) {
	t.Parallel()
	for answered := range 2 {
		records := []*night{newNight(t, "email"), newNight(t, "email")}
		right := wedding.Address{Integration: "email1", To: "fern@flowers.test"}
		valid := map[string]bool{}
		for i, typo := range []string{"fren@flowers.test", "fern@flower.test"} {
			n := records[i]
			n.Secrets = []string{typo}
			valid[n.TokenAt(florist, typo)] = false
			if err := n.Readdress("florist", wedding.Address{Integration: "email1", To: typo}, right, n.now); err != nil {
				t.Fatal(err)
			}
			valid[n.TokenAt(florist, right.To)] = true
		}
		records[answered].answer(florist, true)
		merged := records[0]
		merged.Absorb(records[1].Wedding, merged.now)
		for token, want := range valid {
			if _, _, err := merged.Verify(token); (err == nil) != want {
				t.Errorf("with the later answer in record %d, Verify(%s) returns %v; want valid=%t", answered, token, err, want)
			}
		}
	}
}

func TestAChangeThatReachesANewAddressFirstRevokesTheOldLinks(t *testing.T) {
	t.Parallel()
	n := newNight(t, "email")
	old := n.Token(florist)
	n.methods["florist"][0].To = "fern@flowers.test"
	n.change("place", "Barn")
	n.write(n.turns[0].to, n.turns[0].content)
	n.wake()
	if _, _, err := n.Verify(old); err == nil {
		t.Error("the old address's link still works")
	}
}
