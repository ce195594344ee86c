package editing_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
)

func TestATypedTimeIsSentDuringADelay(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ late, id, typed, want string }{
		"a late item":                 {"soup", "soup", "18:10", "ceremony 15:00, soup 18:10, waltz 20:25"},
		"its planned time":            {"soup", "soup", "18:00", "ceremony 15:00, soup 18:00, waltz 20:25"},
		"an item that follows it":     {"soup", "waltz", "21:00", "ceremony 15:00, soup 18:25, waltz 21:00"},
		"after a late ceremony":       {"ceremony", "soup", "18:10", "ceremony 15:25, soup 18:10, waltz 20:25"},
		"the late ceremony":           {"ceremony", "ceremony", "15:10", "ceremony 15:10, soup 18:25, waltz 20:25"},
		"the ceremony's planned time": {"ceremony", "ceremony", "15:00", "ceremony 15:00, soup 18:25, waltz 20:25"},
		"a ceremony that is on time":  {"soup", "ceremony", "15:10", "ceremony 15:10, soup 18:25, waltz 20:25"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newFixture(t, items{
				"soup":  {Title: "Soup", After: "ceremony", Offset: 180},
				"waltz": {Title: "Waltz", After: "soup", Offset: 120},
			})
			s.apply(s.schedule().RunLate(runsheet.Delay{Minutes: 25, From: c.late}, s.Now))
			if v := s.editDraft(func(*editing.DraftEdit) {}); v.Unsent || v.Items[1].Time != "18:25" {
				t.Fatalf("without an edit, the draft is %+v", v)
			}
			s.editDraft(func(e *editing.DraftEdit) { drafted(e, c.id).Time = c.typed })
			s.sendDraft()
			s.wantTimes(c.want)
		})
	}
}

func TestATypedTimeOutlastsTheDelay(t *testing.T) {
	t.Parallel()
	for _, firstLate := range []string{"ceremony", "soup", "waltz"} {
		t.Run(firstLate, func(t *testing.T) {
			t.Parallel()
			s := newFixture(t, items{
				"soup":  {Title: "Soup", After: "ceremony", Offset: 180},
				"waltz": {Title: "Waltz", After: "ceremony", Offset: 300},
			})
			s.apply(s.schedule().RunLate(runsheet.Delay{Minutes: 25, From: firstLate}, s.Now))
			s.editDraft(func(e *editing.DraftEdit) {
				drafted(e, "soup").Time = "18:10"
				drafted(e, "waltz").Place = "Terrace"
				e.Add(runsheet.Item{Title: "Cake", Time: "22:00", After: "ceremony"})
			})
			s.sendDraft()
			s.apply(s.schedule().RunLate(runsheet.Delay{}, s.Now))
			s.wantTimes("ceremony 15:00, soup 18:10, waltz 20:00, cake 22:00")
		})
	}
}
