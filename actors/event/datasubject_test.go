package event_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/event"
)

func TestCoupleIsNamed(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		id, text string
		want     bool
	}{
		{"c9", "couple:updates:c9", true},
		{"c9", "supplier:42:messages:c9", false},
		{"c9", "12 Park Lane, London c9", false},
		{"c9", "couple:*:c9", true},
		{"c9", "couple:c9:updates:timeline", true},
		{"c9", "couple:v2:c9:updates:timeline", false},
		{"c9", "couple:v2:updates:c9", true},
		{"42", "couple:updates:c9:42", false},
		{"c9", "couple:updates:c99", false},
		{"c9", "couple:updates:C9", false},
		{"cpl_7Qm2x", `replayed channel "couple:updates:cpl_7Qm2x".`, true},
		{"cpl_7Qm2x", "my-cpl_7Qm2x", false},
		{"42", "couple:updates:42", true},
		{"42", "supplier:7:couple:42:guests", true},
		{"42", "supplier:dashboard:42", false},
		{"42", "couple:9:table:42", false},
		{"anna-jonas", "couple:updates:anna-jonas", true},
		{"updates", "couple:updates:anna-jonas", false},
		{"updates", "the newest updates", false},
	} {
		who, err := event.Couple(c.id)
		if err != nil {
			t.Fatal(err)
		}
		if got := who.In(c.text); got != c.want {
			t.Errorf("%s in %q: %v", c.id, c.text, got)
		}
	}
	for _, c := range []struct {
		id, json string
		want     bool
	}{
		{"c9", `{"about":{"links":["https://plan.example.com/c9/guests"]}}`, false},
		{"c9", `{"c9":true}`, false},
		{"c9", `{"coupleId":"\u00639"}`, true},
		{"c9", `{"note":"c99"}`, false},
		{"42", `{"couple_id":42}`, true},
		{"42", `{"couple":{"id":"42"}}`, true},
		{"42", `{"weddingIds":[7,42]}`, true},
		{"42", `{"guestCount":42,"supplierId":"42"}`, false},
		{"42", `{"guests":{"id":42}}`, false},
		{"42", `no JSON`, false},
	} {
		who, err := event.Couple(c.id)
		if err != nil {
			t.Fatal(err)
		}
		if got := who.InJSON([]byte(c.json)); got != c.want {
			t.Errorf("%s in %s: %v", c.id, c.json, got)
		}
	}
}

func TestPersonIsNamed(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		person, text string
		want         bool
	}{
		{"ada@venue.example", "550 5.1.1 <Ada@Venue.Example>: no such user", true},
		{"ada@venue.example", "mailto:ada@venue.example.", true},
		{"ada@venue.example", "nada@venue.example", false},
		{"ada@venue.example", "ada@venue.example.org", false},
		{"+33 6 12 34 56 78", "whatsapp:33612345678", true},
		{"+33 6 12 34 56 78", "call 0033 6.12.34.56.78, please", true},
		{"33612345678", "(+33) 6 12 34 56 78", true},
		{"+33 6 12 34 56 78", "on 12-06-2027 33 6 12 34 56 78 50 guests", true},
		{"+33 6 12 34 56 78", "336123456789", false},
	} {
		who, err := event.Person(c.person)
		if err != nil {
			t.Fatal(err)
		}
		if got := who.In(c.text); got != c.want {
			t.Errorf("%s in %q: %v", c.person, c.text, got)
		}
	}
	who, err := event.Person("+33612345678")
	if err != nil || !who.InJSON([]byte(`{"contact":{"phone":33612345678}}`)) {
		t.Errorf("a number without quotes: %v", err)
	}
	for _, wrong := range []string{"", "Ada", "12345", "@", "ada@", "a b@c.example", "+33 6 12 34 56 78 90 12 34"} {
		if who, err := event.Person(wrong); err == nil {
			t.Errorf("%q is taken as %+v", wrong, who)
		}
	}
}
