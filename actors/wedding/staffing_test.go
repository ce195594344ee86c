package wedding_test

import (
	"slices"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/facts"
)

func TestWhoBecomesAParticipant(t *testing.T) {
	t.Parallel()
	couple := facts.Owner{"coupleId": "w"}
	for name, c := range map[string]struct {
		said   said
		author facts.Owner
		want   []string
	}{
		"an update":                  {said: update(`"guestCount":80`), want: []string{"band"}},
		"the wedding's cancellation": {said: said{kind: "wedding.cancelled"}, want: []string{"band"}},
		"a booking":                  {said: said{kind: "booking.confirmed"}, want: []string{"band"}},
		"the couple's booking":       {said: said{kind: "booking.confirmed"}, author: couple, want: []string{"band"}},
		"another supplier's booking": {said: said{kind: "booking.confirmed", payload: `"supplierId":"dj"`}, want: []string{"band", "dj"}},
		"an invalid supplierId":      {said: said{kind: "booking.confirmed", payload: `"supplierId":"d j"`}, want: []string{"band"}},
		"a request for a quote":      {said: said{kind: "quote.requested", payload: `"guestCount":80`}},
		"a message":                  {said: said{kind: "client.message", payload: `"text":"Are you free?"`}},
		"a cancelled booking":        {said: said{kind: "booking.cancelled"}},
		"the couple's update":        {said: update(`"guestCount":80`), author: couple},
		"a supplier's own booking":   {said: said{kind: "booking.confirmed"}, author: facts.Owner{"supplierId": "band"}},
	} {
		st := c.said.onDashboard("band", 1, 1)
		st.Author = c.author
		var got []string
		for _, p := range mergeAll("w", []*facts.Statement{st}).Participants.Active() {
			got = append(got, p.ID)
			if p.Notify == nil || !*p.Notify {
				t.Errorf("%s: %s is not notified", name, p.ID)
			}
		}
		slices.Sort(got)
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the participants are %q, want %q", name, got, c.want)
		}
	}
}
