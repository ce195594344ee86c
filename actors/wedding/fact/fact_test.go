package fact_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/fact"
)

func TestDeclarationsAreConsistent(t *testing.T) {
	t.Parallel()
	fields := map[string]bool{}
	for _, d := range fact.All() {
		_, within := fact.Named(d.Within)
		switch first, _ := fact.Named(d.Name); {
		case first != d || fields[d.Field]:
			t.Errorf("%s: the name or the field is taken", d.Name)
		case !slices.Contains([]fact.Type{fact.Text, fact.Time, fact.Zone, fact.Count, fact.List}, d.Type):
			t.Errorf("%s: %q is not a type", d.Name, d.Type)
		case !slices.Contains([]fact.Confirm{"", fact.Always, fact.IfTold}, d.Confirm):
			t.Errorf("%s: confirm is %q", d.Name, d.Confirm)
		case d.Confirm != "" && d.Label == nil:
			t.Errorf("%s: people cannot confirm a fact without a label", d.Name)
		case d.Within != "" && !within:
			t.Errorf("%s: there is no fact %q", d.Name, d.Within)
		case d.Columns != "" && d.Type != fact.Text && d.Type != fact.Count:
			t.Errorf("%s: a column of type %s needs a reader of its own", d.Name, d.Type)
		}
		fields[d.Field] = true
	}
}

func TestValuesSurviveAPayload(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		kind      fact.Type
		raw, want string // want is empty for an error
	}{
		{fact.Text, `" Gut \"Eiche\" "`, `Gut "Eiche"`},
		{fact.Text, `7`, "7"},
		{fact.Text, `{}`, ""},
		{fact.Time, `"2027-05-08"`, "2027-05-08"},
		{fact.Time, `"next May"`, ""},
		{fact.Zone, `"Europe/Lisbon"`, "Europe/Lisbon"},
		{fact.Zone, `"Lisbon"`, ""},
		{fact.Count, `"85"`, "85"},
		{fact.Count, `"1.000"`, ""},
		{fact.List, `[ {"title": "Cake"} ]`, `[{"title":"Cake"}]`},
		{fact.List, `{}`, ""},
	} {
		got, err := tt.kind.Read(json.RawMessage(tt.raw))
		if got != tt.want || (err != nil) != (tt.want == "") {
			t.Errorf("%s %s: got %q, %v; want %q", tt.kind, tt.raw, got, err, tt.want)
		}
		if err == nil {
			if again, _ := tt.kind.Read(tt.kind.Encode(got)); again != got {
				t.Errorf("%s %q became %q", tt.kind, got, again)
			}
		}
	}
}
