package wedding_test

import (
	"fmt"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

// A supplier confirms values, so a change of the start needs a new answer.
func Example() {
	now := time.Date(2027, time.March, 1, 9, 0, 0, 0, time.UTC)
	w := wedding.New("ida-and-ben")
	publish := func(seq uint64, payload string) {
		now = now.Add(time.Hour)
		s := &facts.Statement{IDs: []string{w.ID}, Source: "api"}
		s.Read(&event.Event{Seq: seq, Type: "timeline.updated", Payload: []byte(payload), AcceptedAt: now}, nil)
		w.Merge(now, s)
	}
	publish(1, `{"ceremonyTime": "2027-06-12T15:00:00+02:00", "venue": "Old Mill"}`)

	florist := team.Participant{ID: "florist", Owner: facts.Owner{facts.SupplierVar: "42"}}
	if invalid := w.Staffing().Set(florist, now); invalid != nil {
		fmt.Println(invalid)
		return
	}
	if err := w.Book().Answer(florist.PersonKey(), w.Version, answers.Answer{Via: answers.ViaPhone, At: now}); err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println("answered:", w.Book().Question(florist.PersonKey(), now).Answer != nil)

	publish(2, `{"ceremonyTime": "2027-06-12T16:00:00+02:00"}`)
	question := w.Book().Question(florist.PersonKey(), now)
	fmt.Println("answered:", question.Answer != nil)
	for _, c := range question.Changes {
		fmt.Println(c.Fact, "has changed from", c.Previous, "to", c.Value)
	}
	// Output:
	// answered: true
	// answered: false
	// start has changed from 2027-06-12T15:00:00+02:00 to 2027-06-12T16:00:00+02:00
}
