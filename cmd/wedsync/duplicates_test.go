package main

import (
	"testing"
	"time"

	api "github.com/wedsync/wedsync/edge/client"
)

func TestWeddingsMergeDeleteAndTold(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	for _, id := range []string{"w5", "w6", "w7"} {
		o.patch(o.Client, id, api.WeddingChanges{Couple: "Uma & Kai", Start: o.node.Now().UTC().AddDate(0, 0, 4).Format(time.DateOnly)})
	}
	o.expect("", "weddings add w6 9 --name Pau --role cellist", exitOK)
	o.expect("", "weddings confirm w6 9", exitOK)
	o.expect("", "weddings delete w6 --yes", exitFailed, `run "wedsync weddings merge w5 w6"`)
	o.expect("", "weddings merge w5 w6", exitOK, "merged w6 into wedding w5")
	o.expect("n\n", "weddings delete w7 --force", exitFailed, "nothing was changed")
	o.expect("y\n", "weddings delete w7 --force", exitOK, "deleted wedding w7")

	o.expect("", "weddings remove w5 9", exitOK)
	o.expect("", "weddings show w5", exitOK, "role:cellist vacancy", "Pau unreachable", "removed, but not told yet")
	o.expect("", "preflight", exitFailed, "may still turn up", "found 2 problems")
	o.expect("", "weddings told w5 10", exitFailed, `"10"`)
	o.expect("", "weddings told w5 9", exitOK, "noted that you have told 9")
	o.expect("", "weddings dismiss w5 role:cellist", exitOK)
	o.expect("", "preflight", exitFailed, "found 1 problem")
}
