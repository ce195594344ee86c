package season_test

import (
	"encoding/json"
	"strings"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// submitForm publishes a form twice. A mapping sends it to all participants, or to those with her role. The dashboards of those who are
// coming must have it once and the others not at all. The check of the notes follows it to their addresses.
func (t *turn) submitForm() {
	channel, text := t.unique("form:response:"), t.unique(chatPrefix)+"?"
	target, audience := object{"participants": true}, "everybody"
	if t.oneIn(2) {
		audience = strings.ToUpper(t.her.role())
		target["roles"] = []string{audience}
	}
	t.call("PUT /api/mappings/"+t.unique("forms"), object{"pattern": channel, "targets": []object{target}}).ok()
	t.tell("a form for %s asks %q, and is repeated", audience, text)
	form := object{"type": "form.submitted", "payload": object{"coupleId": t.wedding.id, "question": text}}
	t.changesNothing(func() {
		t.publish(channel, form)
		t.publish(channel, form)
	})
	t.settle()
	for _, s := range t.suppliers {
		want := 0
		for _, b := range filter(t.wedding.team(), func(b *booking) bool { return b.supplier == s && b.cancelledBy == "" }) {
			if target["roles"] == nil || b == t.her {
				want = 1
				b.notes = append(b.notes, text)
			}
		}
		history := decode[json.RawMessage](t.call("GET /api/channels/"+s.channel()+"/history?limit=1000", nil))
		if got := strings.Count(string(history), text); got != want {
			must.Failf("the dashboard of %s has the form %d times, want %d", s.name, got, want)
		}
	}
}
