package planner

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/a-h/templ"

	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/edge/admin/internal/site"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/participants"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

// lastReply returns the latest of a participant's unread remarks that the planner can record as an answer, or nil.
func (p *person) lastReply(unread []answers.Remark) *answers.Remark {
	if p.kind != tracking.KindParticipant || p.removed || p.over {
		return nil
	}
	for _, r := range slices.Backward(unread) {
		if r.Kind == answers.RemarkReply && !r.Withheld {
			return &r
		}
	}
	return nil
}

// answerByReply returns the action of "Yes" or "No" below a reply.
func answerByReply(declined bool) func(*site.Visit) (templ.Component, error) {
	return func(v *site.Visit) (templ.Component, error) {
		number, err := strconv.ParseUint(v.PostFormValue("reply"), 10, 64)
		if err != nil || number == 0 {
			return nil, site.FormProblem(cmp.Or(err, strconv.ErrRange))
		}
		answer := &participants.PhoneAnswer{Declined: declined, Reply: number}
		row, err := v.Participants.Confirm(v.Context(), participants.ConfirmInput{ID: v.PathValue("id"), Row: v.PathValue("row"), Body: answer})
		return answerNoted(&row, declined), plainProblem(err)
	}
}

func answerNoted(row *messaging.Row, declined bool) templ.Component {
	name := site.PersonName(row.Name, row.ID, row.Kind)
	if row.Cancellation != nil {
		return site.Done("Noted: " + name + " knows that the booking is cancelled.")
	}
	if declined {
		return site.Done("Noted: " + name + " cannot make it.")
	}
	return site.Done("Noted: " + name + " has confirmed.")
}

// attentionLimit is the most weddings that the API lists as needing attention.
const attentionLimit = 1000

// readEverywhere marks the remarks that the page showed as read, and their copies in the person's other weddings.
func (h *Handler) readEverywhere(v *site.Visit) (templ.Component, error) {
	upTo, err := strconv.ParseUint(v.PostFormValue("upTo"), 10, 64)
	if err != nil {
		return nil, site.FormProblem(err)
	}
	shown, err := op.Items(v.Participants.Remarks(v.Context(), op.Wedding{ID: v.PathValue("id")}))
	if err != nil {
		return nil, plainProblem(err)
	}
	shown = slices.DeleteFunc(shown, func(r participants.ListedRemark) bool {
		return r.Row != v.PathValue("row") || r.Number > upTo || !r.Unclear || r.ID == ""
	})
	attention, err := v.Weddings.Attention(v.Context(), weddings.AttentionInput{Limit: attentionLimit})
	if err != nil {
		return nil, plainProblem(err)
	}
	for _, other := range attention.Items {
		if slices.ContainsFunc(other.Problems, isDamage) {
			continue
		}
		if err := readCopies(v, other.ID, shown); err != nil {
			return nil, plainProblem(err)
		}
	}
	return h.readRemarks(v)
}

// readCopies marks a wedding's copies of some remarks as read. Those after another unread remark of the same person stay unread with it.
func readCopies(v *site.Visit, id string, shown []participants.ListedRemark) error {
	all, err := op.Items(v.Participants.Remarks(v.Context(), op.Wedding{ID: id}))
	if err != nil {
		return err
	}
	var read participants.RemarksRead
	unseen := map[string]bool{} // by row
	for _, r := range slices.Backward(all) {
		switch {
		case !r.Read.IsZero(), unseen[r.Row]:
		case slices.ContainsFunc(shown, func(original participants.ListedRemark) bool { return original.ID == r.ID }):
			read = participants.RemarksRead{Row: r.Row, UpTo: r.Number}
		default:
			unseen[r.Row] = true
		}
	}
	if read.UpTo > 0 {
		_, err = v.Participants.ReadRemarks(v.Context(), op.ForWedding(id, &read))
	}
	return err
}
