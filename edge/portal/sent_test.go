package portal_test

import (
	"fmt"
	"testing"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

const (
	home    = "/portal"
	updates = "/portal/updates"
)

func TestResendFailedUpdate(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.connect(t, "alices-crm", "42")
	n.state(t, nil, "supplier:dashboard:42", "booking.updated", `{"coupleId":"c-42","coupleName":"Amélie & Jonas"}`)
	seq := n.addDeadLetter(t, "alices-crm", "42", "e1", "timeline.updated")
	alice := n.visitor(t, "42", "")
	alice.get(updates).hides(t, "supplier:dashboard", "mapping", "scope", "timeline.updated")
	alice.get(updates).shows(t, "Amélie &amp; Jonas", "Schedule changed", "The &lt;b&gt;alices-crm&lt;/b&gt;", "Not delivered", "Your system did not respond.", "The full list is not available")
	alice.post(fmt.Sprintf("/portal/retry/%d", seq), nil).shows(t, "sending it again")
	testkit.Eventually(t, "the dead letter to be removed", func() (any, bool) {
		letter, err := n.journal.DeadLetter(t.Context(), seq)
		return letter, err != nil
	})
	// An update is not resent if a newer one supersedes it.
	n.state(t, nil, "supplier:dashboard:42", "timeline.updated", `{"coupleId":"c-42","guestCount":95}`)
	must(t, n.sim.Wait(t.Context(), 3))
	n.addDeadLetter(t, "alices-crm", "42", "e2", "timeline.updated")
	alice.post("/portal/retry", nil).shows(t, "you already have a newer update")
}
