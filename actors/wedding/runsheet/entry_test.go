package runsheet_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

func TestAnUnreadableListIsRefused(t *testing.T) {
	t.Parallel()
	entry := func(fields string) string { return `["12:00 Lunch",{"title":"Vows",` + fields + `}]` }
	for _, c := range []struct{ list, field, reason string }{
		{`"16:00 Portraits"`, "schedule", "must be a list"},
		{"[" + strings.Repeat(`"09:00 a",`, 250) + `"09:00 a"]`, "schedule", "has 251 entries; the maximum is 250"},
		{`[7]`, "schedule[0]", "7 must be an entry"},
		{`[null]`, "schedule[0]", "null must be an entry"},
		{`["16:00"]`, "schedule[0]", "has no title"},
		{`[{"time":"16:00","titel":"Tea"}]`, "schedule[0]", "has no title"},
		{`["3.30 Vows"]`, "schedule[0]", `"3.30 Vows" is ambiguous; write 03:30 or 15:30`},
		{`["4 o'clock Tea"]`, "schedule[0]", "write 04:00 or 16:00"},
		{`["25:00 Cake"]`, "schedule[0]", "does not begin with a time"},
		{`["Cake at 9pm"]`, "schedule[0]", "does not begin with a time"},
		{`["16:00 ` + strings.Repeat("x", 201) + `"]`, "schedule[0].title", "has 201 characters"},
		{`[{"time":"7","title":"Dinner"}]`, "schedule[0].time", "write 07:00 or 19:00"},
		{`[{"time":"20:00","label":"Dinner"}]`, "schedule[0].label", "name the field title"},
		{entry(`"start":"16:00"`), "schedule[1].start", `"16:00" would not be read; name the field time`},
		{entry(`"Time":"16:00"`), "schedule[1].Time", "name the field time"},
		{entry(`"time":"16:00","end_time":"17:00"`), "schedule[1].end_time", "name the field end"},
		{entry(`"time":"after dark"`), "schedule[1].time", `"after dark" is not a time of day`},
		{entry(`"time":"2027-06-12T16:00"`), "schedule[1].time", "UTC offset"},
		{entry(`"time":"16:00","date":"Friday"`), "schedule[1].date", `"Friday" is not a date`},
		{entry(`"date":"2027-06-11"`), "schedule[1].time", "is missing"},
		{entry(`"time":"16:00","end":"dusk"`), "schedule[1].end", `"dusk" is not a time`},
		{entry(`"time":"2027-06-12T16:00:00Z","end":"2027-06-12T15:00:00Z"`), "schedule[1].end", "at most a day after"},
		{entry(`"time":"16:00","minutes":"long"`), "schedule[1].minutes", "is not a length"},
		{entry(`"time":"16:00","end":"17:00","duration":30`), "schedule[1].duration", "differs from the 60 minutes"},
		{entry(`"duration":1.5`), "schedule[1].duration", "1.5 is not a length"},
		{entry(`"duration":-5`), "schedule[1].duration", "-5 is not a length"},
		{entry(`"place":{"name":"Barn"}`), "schedule[1].place", "must be text"},
		{entry(`"note":"` + strings.Repeat("x", 501) + `"`), "schedule[1].note", "has 501 characters; the maximum is 500"},
		{entry(`"after":"lunch"`), "schedule[1].after", "is only for an item"},
		{entry(`"roles":["dj"]`), "schedule[1].roles", "is only for an item"},
	} {
		invalid := runsheet.CheckList(json.RawMessage(c.list))
		if invalid == nil || invalid.Field != c.field || !strings.Contains(invalid.Reason, c.reason) {
			t.Errorf("%.80s: got %v, want an error about %s with %q", c.list, invalid, c.field, c.reason)
		}
	}
}

// describe returns each item as "15:30+0 45 Title".
func (s *fixture) describe() string {
	var all []string
	for _, item := range s.view(nil).Items {
		all = append(all, fmt.Sprintf("%s%+d %d %s", item.Time, item.Day, item.Duration, item.Title))
	}
	return strings.Join(all, ", ")
}

func TestAListIsReadWhole(t *testing.T) {
	t.Parallel()
	for list, want := range map[string]string{
		`["9:00 Hair","1:00 pm Lunch","3.30 Vows","4 o'clock Tea","10:30 Dance","Cake, at some point"]`: "09:00+0 0 Hair, 13:00+0 0 Lunch, " +
			"15:30+0 0 Vows, 16:00+0 0 Tea, 22:30+0 0 Dance, +0 0 Cake, at some point",
		`[{"time":"1730","title":"Photos"},{"time":"24:00","name":"Cake"}]`:                               "17:30+0 0 Photos, 00:00+1 0 Cake",
		`[{"time":"17:00","title":"A","duration":"90 min"},{"time":"23:00","end":"01:00","title":"B"}]`:   "17:00+0 90 A, 23:00+0 120 B",
		`[{"time":"2027-06-12T15:00:00Z","end":"2027-06-12T15:20:00Z","title":"A"}]`:                      "17:00+0 20 A",
		`[{"time":"17:00","title":"A","color":"red","label":"VIP","start":1,"info":false,"place":null}]`:  "17:00+0 0 A",
		`[{"time":"6pm","date":"2027-06-11","title":"A"},{"time":"10:00","date":"2027-06-12","id":"up"}]`: "18:00-1 0 A, 10:00+0 0 up",
	} {
		if invalid := runsheet.CheckList(json.RawMessage(list)); invalid != nil {
			t.Errorf("%s: %v", list, invalid)
		}
		s := newFixture(t, saturday, nil)
		if s.set(facts.Schedule, list); s.describe() != want {
			t.Errorf("%s: got %s, want %s", list, s.describe(), want)
		}
	}
}

func TestAnEntrysNoteIsAsLongAsAnItems(t *testing.T) {
	t.Parallel()
	s, note := newFixture(t, saturday, nil), strings.Repeat("ä", 500)
	s.set(facts.Schedule, `[{"time":"19:00","title":"Dinner","note":"`+note+`"}]`)
	if dinner, _ := s.schedule().Item("dinner"); dinner.Note != note {
		t.Errorf("the note is %q", dinner.Note)
	}
}

func TestAListNamesOnlyParticipants(t *testing.T) {
	t.Parallel()
	s := newFixture(t, saturday, nil)
	for _, c := range []struct{ ids, scope, reason string }{
		{`["dj","florist"]`, "", ""},
		{`"dj"`, "supplierId=2", ""},
		{`["dj","DJ6"]`, "", `"DJ6" does not work on this wedding`},
		{`["florist"]`, "supplierId=2", "cannot be named in a supplier's own list"},
		{`["nobody"]`, "supplierId=2", "cannot be named in a supplier's own list"},
	} {
		invalid := runsheet.CheckParticipants(json.RawMessage(`["12:00 Lunch",{"title":"Check","participants":`+c.ids+`}]`), s.team, c.scope, nil)
		refused := invalid != nil && invalid.Field == "schedule[1].participants" && strings.Contains(invalid.Reason, c.reason)
		if c.reason == "" && invalid != nil || c.reason != "" && !refused {
			t.Errorf("%+v: got %v", c, invalid)
		}
	}
}

func FuzzCheckList(f *testing.F) {
	f.Add(`["1pm Lunch",{"time":"3:30","end":"4","title":"Vows","duration":"30 min"},{"time":"2027-06-12T15:00:00Z","end":"x"},7]`)
	f.Fuzz(func(t *testing.T, list string) {
		var entries []json.RawMessage
		if runsheet.CheckList(json.RawMessage(list)) != nil || json.Unmarshal([]byte(list), &entries) != nil {
			return
		}
		s := newFixture(t, saturday, nil)
		if s.set(facts.Schedule, list); len(s.view(nil).Items) != len(entries) {
			t.Errorf("%d entries became %s", len(entries), s.describe())
		}
	})
}
