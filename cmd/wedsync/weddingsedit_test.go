package main

import (
	"errors"
	"testing"

	api "github.com/wedsync/wedsync/edge/client"
)

func TestWeddingsChangeNamesWhoConfirms(t *testing.T) {
	t.Parallel()
	o := newWeddingOffice(t)
	_, err1 := o.PatchWedding(t.Context(), "w1", api.WeddingChanges{Couple: "Ida & Ben", Start: nextYearIn("YEAR-05-08T15:00:00Z")}, api.PatchOptions{})
	_, err2 := o.SetParticipant(t.Context(), "w1", api.Participant{ID: "42"})
	_, err3 := o.SetItem(t.Context(), "w1", api.Item{ID: "toast", Title: "Toast", Time: "19:00"}, api.PatchOptions{})
	if err := errors.Join(err1, err2, err3); err != nil {
		t.Fatal(err)
	}
	const toast = "weddings change w1 --item toast title=1920 duration=20 "
	o.expect("", toast+"--dry-run", exitOK, "would ask 42 to confirm")
	o.expect("", toast+"--dry-run --confirm 42", exitOK, "would ask 42 to confirm")
	o.expect("", toast+"--dry-run --minor", exitOK, "would ask nobody")
	o.expect("", toast+"--confirm 43", exitFailed, "does not work on this wedding")
	o.expect("", toast+"--minor --confirm 42", exitUsage, "--minor")
	o.expect("", "weddings change w1 place=Barn --minor --dry-run", exitOK, "would ask 42 to confirm")
	o.expect("", "weddings change w1 guestCount=80 room=12 --minor", exitOK, "w1: changed")
	o.expect("", "weddings change w1 guestCount=80", exitOK, "nothing has changed")
	o.expect("", "weddings change w1 guestCount=many", exitFailed, "must be a whole number")
	o.expect("", "weddings change w1 guestCount", exitUsage, "as in guestCount=118")
	o.expect("", "weddings change w2 guestCount=80", exitFailed, "w2")
}
