package journal_test

import (
	"testing"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestLeasesShareNoConnectionWithOtherWork(t *testing.T) {
	t.Parallel()
	n := startNATS(t)
	j, _ := relayed(t, n, "a")
	other, _ := relayed(t, n, "b")
	j.CloseWorkConnections()

	mustClaim(t, j, "first")
	mustClaim(t, other, "second")
	testkit.EventuallyEqual(t, "the other lease's holder", "b", func() string { return j.Leases().Holder("second") })
}
