package importer

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/participants"
)

// coupleCell names the checksum and the change of the couple's addresses.
const coupleCell = "coupleEmail"

// compareCouple finds out which addresses the couple is to have. The planner decides if it has others already.
func (im *importer) compareCouple(ctx context.Context, r *ImportedRow, w *wedding.Wedding) {
	wanted := r.addresses
	r.addresses = nil
	cell := strings.Join(wanted, ", ")
	if cell == "" {
		return
	}
	if !im.planner {
		r.note("the couple's address is left out, because the API key does not have access to all owners")
		return
	}
	if r.imported[coupleCell] == checksum(cell) {
		return
	}
	if r.Status == facts.Cancelled || r.Status == facts.Postponed { // the import's own change would reach them as news
		r.note("the couple's address %s is left out, because the wedding is %s", cell, r.Status)
		return
	}
	if !im.Directory.Reaches(ctx, event.AddressEmail) {
		r.note("the couple's address is left out, because there is no mail account yet; import the file again once there is one")
		return
	}
	var stored []string
	if w.Version > 0 {
		for _, entry := range im.Contacts.OfCouple(im.Editor, w).Addresses {
			stored = append(stored, entry.Address)
		}
	}
	mailboxes := lists.Distinct(slices.DeleteFunc(slices.Clone(stored), func(a string) bool { return !strings.Contains(a, "@") }))
	in := func(all []string) func(string) bool {
		return func(a string) bool {
			return slices.ContainsFunc(all, func(b string) bool { return address.Same(a, b) })
		}
	}
	added, dropped := slices.DeleteFunc(slices.Clone(wanted), in(stored)), slices.DeleteFunc(slices.Clone(mailboxes), in(wanted))
	c := ImportChange{coupleCell, strings.Join(mailboxes, ", "), cell}
	subject := "the email of " + r.Couple
	switch {
	case len(added) == 0:
	case len(dropped) == 0 || im.prefersFile(r, coupleCell, subject, c, subject+" stays as it is"):
		r.addresses = lists.Distinct(append(slices.DeleteFunc(stored, in(dropped)), added...))
		r.Changes = append(r.Changes, c)
	case im.Answers[r.questionID(coupleCell)] == answerLater:
		return
	default:
		r.Kept = append(r.Kept, c)
	}
	r.imported[coupleCell] = checksum(cell)
}

// storeCouple stores the addresses that compareCouple has found. A refusal does not stop the import, because the
// couple may be one whose addresses only they can change.
func (im *importer) storeCouple(ctx context.Context, r *ImportedRow) error {
	if len(r.addresses) == 0 || r.Pending {
		return nil
	}
	_, err := im.Participants.PutCouple(ctx, op.ForWedding(r.ID, participants.CoupleAddresses{Addresses: r.addresses}))
	if err == nil || op.ProblemOf(err).Status >= http.StatusInternalServerError || ctx.Err() != nil {
		return err
	}
	r.refusals = append(r.refusals, fmt.Sprintf("line %d: the couple's address is left out: %s", r.Line, op.ProblemOf(err).Detail))
	delete(r.imported, coupleCell)
	return nil
}
