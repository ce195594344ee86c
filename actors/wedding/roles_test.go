package wedding_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
)

// floristContacts is a policy in which every contact is a florist.
type floristContacts struct{ wedding.Policy }

func (floristContacts) ContactRole(string) string { return "florist" }

func TestRefreshOfAnEarlierReleasesWeddings(t *testing.T) {
	t.Parallel()
	data, err := os.ReadFile("testdata/refresh-7d8ab4b2.json")
	if err != nil {
		t.Fatal(err)
	}
	var records map[string]*wedding.Wedding
	if err := event.Decode(data, &records); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, id, items string
		changes         uint64
	}{
		{"a misread time", "u1", "portraits@13:30", 1},
		{"lines that read as before", "u2", "portraits@13:30 am-see@16:00 late-snack@23:00 2-photographers-arrive@ 3-30-tea@", 0},
		{"an item for a contact's role", "u3", "arch@09:00 ceremony@15:00", 1},
		{"a misread line that was edited", "u4", "pm-portraits@13:30 ceremony@15:00 dinner@18:30", 1},
	} {
		w := records[c.id]
		version := w.Version
		w.SetPolicy(floristContacts{})
		w.Staffing().Refresh(w.Changed.Add(time.Hour))
		w.Staffing().Refresh(w.Changed.Add(time.Hour))
		var items []string
		for _, item := range w.RunSheet(nil).Items {
			items = append(items, item.ID+"@"+item.Time)
		}
		if got := strings.Join(items, " "); got != c.items || w.Version-version != c.changes {
			t.Errorf("%s: got %s after %d changes, want %s after %d", c.name, got, w.Version-version, c.items, c.changes)
		}
	}
}
