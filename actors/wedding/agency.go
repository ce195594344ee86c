package wedding

import (
	"fmt"
	"slices"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// isAgency reports whether the owner is the given agency.
func isAgency(o facts.Owner, agency string) bool {
	return agency != "" && len(o) == 1 && o[event.AgencyVar] == agency
}

// PlannedBy reports whether an owner is the wedding's agency, which sees and changes everything in it.
func (w *Wedding) PlannedBy(owner facts.Owner) bool { return isAgency(owner, w.Agency) }

// CreatedBy reports whether an agency has chosen all IDs of the wedding, so that the product has none for it.
func (w *Wedding) CreatedBy(agency string) bool {
	return !slices.ContainsFunc(w.identity().names(), func(n event.WeddingName) bool { return event.AgencyOfID(n.ID) != agency })
}

// Assign gives the wedding to an agency, or to none. It refuses if the former agency would still learn of its changes. The wedding
// loses the IDs of that agency's duplicates, and the caller must delete the stored weddings that point to it.
func (w *Wedding) Assign(agency string) *event.FieldError {
	for _, id := range []string{w.Key(), w.ID, w.WeddingID} {
		if chosen := event.AgencyOfID(event.ParseWeddingName(id).ID); chosen != "" && chosen != agency {
			return facts.InvalidField("agency", "%s has created the wedding, so it cannot move; export and import it instead", chosen)
		}
	}
	for _, p := range w.Participants.Active() {
		if own := event.AgencyOf(p.Owner); own != "" && own == w.Agency && own != agency {
			return &event.FieldError{Field: "agency", Reason: fmt.Sprintf("the participant %q is a contact of %s; remove her first", p.ID, own)}
		}
	}
	if w.Agency != "" && w.Agency != agency {
		w.forgetCorrespondence()
		w.Draft = editing.Draft{Saves: w.Draft.Saves + 1}
		w.Participants.ForgetFormer(w.Agency)
		w.releaseIDs(w.Agency)
	}
	w.Agency = agency
	return nil
}

// releaseIDs removes the aliases that an agency has chosen, and its channels.
func (w *Wedding) releaseIDs(agency string) {
	chosen := func(name string) bool { return event.AgencyIn(name) == agency }
	keys := slices.DeleteFunc(w.Keys(), chosen)
	w.Aliases = slices.DeleteFunc(w.Aliases, chosen)
	w.setKeys(keys)
	w.forgetDuplicates(chosen)
	w.CoupleIDs = slices.DeleteFunc(w.CoupleIDs, chosen)
	w.Channels = slices.DeleteFunc(w.Channels, chosen)
	w.Recipients = slices.DeleteFunc(w.Recipients, func(r *tracking.Recipient) bool { return chosen(r.Owner.Couple()) })
	for _, p := range w.Participants.Active() {
		p.Channels = slices.DeleteFunc(p.Channels, chosen)
	}
}

// forgetCorrespondence removes what the planners and the suppliers have written to each other, and the planners' names. Answers
// still count, and an unread remark still needs attention.
func (w *Wedding) forgetCorrespondence() {
	w.Remarks = slices.DeleteFunc(w.Remarks, func(r *answers.Remark) bool { return !r.Read.IsZero() || r.Kind == answers.RemarkComment })
	for _, r := range w.Remarks {
		r.Text, r.By = "", ""
	}
	for _, p := range w.People {
		if p.Answer != nil {
			p.Answer.Comment, p.Answer.By = "", ""
		}
	}
	for i := range w.History {
		w.History[i].Person = ""
	}
}

// HasHad reports whether exactly this owner is or was a participant.
func (e *Entry) HasHad(owner facts.Owner) bool {
	key := owner.String()
	return slices.Contains(e.Owners, key) || slices.Contains(e.Left, key)
}
