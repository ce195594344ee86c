package actors_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// A venue admin's authorization code is used once. The resulting tokens survive a restart, even though each refresh
// token is valid only once.
func TestAuthorizationSurvivesRestart(t *testing.T) {
	t.Parallel()
	n := start(t)
	sim, err := vendors.StartTripleseat(t.Context(), vendors.Config{})
	if err != nil {
		t.Fatal(err)
	}
	n.simulated("ts", sim, asItIs)
	_, secrets := sim.AuthorizedIntegration("ts")
	if err := n.registry.SetSecrets(t.Context(), "ts", map[string]event.Secret{"refresh_token": secrets.Current("refresh_token")}); err != nil {
		t.Fatal(err)
	}
	delivered := func(id string, grants int) {
		t.Helper()
		n.dateChange(id)
		if err := sim.Wait(t.Context(), int(id[1]-'0')); err != nil {
			t.Fatal(err)
		}
		n.emptied() // the new tokens are stored by now
		if got := sim.Grants(); got != grants {
			t.Errorf("%s: %d tokens were given out, want %d", id, got, grants)
		}
	}
	delivered("e1", 1)
	delivered("e2", 1)
	n.restart()
	delivered("e3", 1)
	sim.Revoke()
	delivered("e4", 2)
	n.restart()
	sim.Revoke()
	delivered("e5", 3)
}
