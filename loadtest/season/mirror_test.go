package season_test

import (
	"encoding/json"
	"fmt"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// A mirroredState is the product's copy of a participant's state.
type mirroredState struct {
	WeddingID, Participant, State string
	Sequence                      int64
}

const productID = "product"

// connectProduct maps the participants' changes to the product. It shares the CRMs' server, and thus their outages.
func (w *world) connectProduct() {
	in, secrets := w.crm.Integration(productID)
	in.Everybody = true
	w.connect(in, secrets)
	w.call("PUT /api/mappings/product", object{
		"pattern": event.PlannerChannel + "**", "types": []string{event.ParticipantChanged}, "targets": []object{{"integration": in.ID}},
	}).ok()
}

// mirrored returns the state in the product's copy of a participant, or "" if it has none.
func (w *world) mirrored(wed *wedding, participant string) string {
	var newest mirroredState
	for _, r := range w.crm.Received() {
		var body struct {
			Type string
			Data mirroredState
		}
		must.Do(json.Unmarshal(r.Body, &body))
		hers := body.Type == event.ParticipantChanged && body.Data.WeddingID == wed.id && body.Data.Participant == participant
		if r.Taken && hers && body.Data.Sequence > newest.Sequence {
			newest = body.Data
		}
	}
	return newest.State
}

// judgeMirror compares the product's copy with the planner's table.
func (w *world) judgeMirror(wed *wedding) (findings []finding) {
	want := map[string]string{} // by the participant's ID
	for _, b := range wed.formerTeam() {
		want[b.vacated] = "removed"
	}
	rows := w.rows(wed.path())
	for _, b := range wed.team() {
		switch state := b.rowIn(rows).State; state {
		case "not_notified", "pending", "delivered":
			want[b.participant] = "unconfirmed"
		case "booking_cancelled":
			want[b.participant] = "declined"
		default:
			want[b.participant] = state
		}
	}
	for id, state := range want {
		if got := w.mirrored(wed, id); got != state && (got != "" || state != "removed") {
			findings = append(findings, finding{check: "mirror", problem: fmt.Sprintf("%s: the product has %s as %q instead of %q", wed.surname, id, got, state)})
		}
	}
	return findings
}
