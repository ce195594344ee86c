package season_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestWhatASupplierDecidesReachesTheOthers(t *testing.T) {
	t.Parallel()
	testkit.WholeNode(t)
	const couple = "couple@home.test"
	w, d := &world{}, script{seed: 1}.dice(0)
	err := must.Catch(func() {
		defer w.close()
		w.open(t.Context(), 1, w.features)
		w.populate(d)
		planner := &turn{world: w, dice: d, wedding: w.weddings[0]}
		wed, venue, caterer, photographer := w.weddings[0], w.suppliers[0], w.suppliers[1], w.suppliers[2]
		for s, role := range map[*supplier]string{venue: "venue", caterer: "caterer", photographer: "photographer"} {
			w.call("PUT "+wed.path()+"/participants/"+wed.bookingOf(s).participant, object{"name": s.name, "role": role, "owner": s.owner()}).ok()
		}
		w.call("PUT "+wed.path()+"/couple", object{"addresses": []string{couple}}).ok()
		w.advance(time.Hour)

		planner.decides(venue, "capacity.changed", object{"capacity": 117})
		w.requireMail(couple, "Capacity: 117")
		w.requireMail(caterer.email, "Capacity: 117")

		planner.decides(photographer, "timeline.updated", object{"schedule": []object{{"time": "11:15", "title": "First look"}}})
		w.requireMail(couple, "11:15  First look")
	})
	if err != nil {
		t.Fatal(err)
	}
}

// decides publishes a supplier's update, which must be more than a proposal.
func (t *turn) decides(s *supplier, eventType string, payload object) {
	payload["coupleId"] = t.wedding.id
	r := t.asOwner(s.owner(), s.channel())(eventType, payload)
	if warnings := decode[struct{ Warnings []string }](r).Warnings; len(warnings) > 0 {
		must.Failf("%s has the warnings %q", eventType, warnings)
	}
	t.advance(time.Hour)
}

func (w *world) requireMail(address, words string) {
	var texts []string
	for _, m := range filter(w.messages(), func(m message) bool { return m.to == address }) {
		texts = append(texts, m.text)
	}
	if !slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(text, words) }) {
		must.Failf("no mail to %s has %q: %q", address, words, texts)
	}
}
