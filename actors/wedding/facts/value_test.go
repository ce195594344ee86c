package facts_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// A recipient holds the local start. If that differed from the stated one, she would be told of it without end.
func TestLocalStartIsTheSameAsAStatedOneWithAFraction(t *testing.T) {
	t.Parallel()
	const stated = "2027-06-12T14:00:00.654321Z"
	fs := facts.Set{facts.TimeZone: {Claims: []facts.Claim{{Value: "Europe/Paris"}}}}
	if local := fs.Local(stated).Text; local != "2027-06-12T16:00:00+02:00" || !facts.Same(facts.Start, local, stated) {
		t.Errorf("the local time %s is not the same as %s", local, stated)
	}
	if facts.Same(facts.Start, stated, "2027-06-12T14:00:01Z") {
		t.Error("the next second is the same")
	}
}
