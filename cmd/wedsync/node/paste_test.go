package node_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/edge/service/runsheets"
)

func (a agency) pasteSheet(text string, mark bool) (d runsheets.FilledDraft) {
	a.t.Helper()
	status, response := a.tryUnsettled("POST /api/weddings/w1/draft/items", `{"text":%q,"mark":%t}`, text, mark)
	if status != http.StatusOK {
		a.t.Fatalf("pasting %q: %s", text, response)
	}
	a.must(json.Unmarshal([]byte(response), &d))
	return d
}

// gridOf describes the rows of a draft, with a question mark for each check. It leaves out a ceremony that has only its time.
func gridOf(items []runsheet.DraftItem) string {
	var rows []string
	for _, item := range items {
		row := fmt.Sprint(item.Time, " ", item.Title, " ", strings.Join(item.Roles, "+"), " ", item.Place)
		if item.Duration > 0 {
			row += fmt.Sprint(" ", item.Duration)
		}
		if item.Check != "" {
			row += " ?"
		}
		if row = strings.Join(strings.Fields(row), " "); row != "14:00 Ceremony" {
			rows = append(rows, row)
		}
	}
	return strings.Join(rows, ", ")
}

func TestASecondPaste(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	const first = "09:00 Arch (60 min) - Florist @ Lawn\n18:00 Supper\n22:00 Bus"
	const arch = "09:00 Arch Florist Lawn 60, "
	for name, c := range map[string]struct{ text, want string }{
		"the same":           {first, arch + "18:00 Supper, 22:00 Bus"},
		"revised":            {"10:00 ARCH\n18:00 Supper (2h) - Caterer\n22:00 Bus", "10:00 Arch Florist Lawn 60, 18:00 Supper Caterer 120, 22:00 Bus"},
		"reassigned":         {"09:00 Arch - Venue", "09:00 Arch Venue Lawn 60, 18:00 Supper, 22:00 Bus"},
		"renamed":            {"09:00 Arch\n18:30 Feast\n22:00 Bus", arch + "18:00 Supper ?, 18:30 Feast, 22:00 Bus"},
		"one more":           {"23:00 Bus", arch + "18:00 Supper, 22:00 Bus, 23:00 Bus ?"},
		"one more among all": {"09:00 Arch\n18:00 Supper\n21:00 Bus\n22:00 Bus", arch + "18:00 Supper, 21:00 Bus, 22:00 Bus"},
		"another day":        {"Vortag\n19:00 Supper\n21:00 Bus", "19:00 Supper, 21:00 Bus, " + arch + "18:00 Supper, 22:00 Bus"},
		"headings":           {"Ceremony\n14:00 Ceremony\nSupper\n19:00 Toast", "Ceremony ?, " + arch + "Supper ?, 18:00 Supper, 19:00 Toast, 22:00 Bus"},
		"the ceremony":       {"2pm Ceremony begins (40 min)", arch + "14:00 Ceremony 40 ?, 18:00 Supper, 22:00 Bus"},
		"another ceremony":   {"11am Tea ceremony", arch + "11:00 Tea ceremony ?, 18:00 Supper, 22:00 Bus"},
		"slips":              {"11am-1am Hair\n11pm Snack\n12:30pm Taxi", arch + "11:00 Hair 840 ?, 12:30 Taxi ?, 18:00 Supper, 22:00 Bus, 23:00 Snack"},
	} {
		a.try("DELETE /api/weddings/w1/draft", "")
		a.pasteSheet(first, true)
		if got := gridOf(a.pasteSheet(c.text, true).Items); got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, c.want)
		}
	}
}

func TestOnlyAMarkedPasteMustBeChecked(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	d := a.pasteSheet("Our day\n8am-9pm Hair\n5pm Tea\n5pm Tea\n7pm Toast", false)
	a.wantTexts("the notes", strings.Join(d.Notes, " "), "Our day", "13 hours")
	a.call("PATCH /api/weddings/w1", `{"draft":%d}`, d.Revision)

	d = a.pasteSheet("8am-9am Hair\n5pm Tea", true)
	if got := gridOf(d.Items); d.Added != 0 || d.Updated != 1 || got != "08:00 Hair 60, 17:00 Tea, 19:00 Toast ?" {
		t.Fatalf("%d rows were added and %d updated: %s", d.Added, d.Updated, got)
	}
	a.wantStatus(http.StatusUnprocessableEntity, "items.toast.check", "PATCH /api/weddings/w1", fmt.Sprintf(`{"draft":%d}`, d.Revision))
	d.Items[len(d.Items)-1].Check = ""
	edit, err := json.Marshal(d.Edit())
	a.must(err)
	a.call("PUT /api/weddings/w1/draft", "%s", edit)
	a.call("PATCH /api/weddings/w1", `{"draft":%d}`, a.wedding().Editor().DraftRevision())
	if v := a.wedding().Editor().ViewDraft(); v.Unsent || gridOf(v.Items) != "08:00 Hair 60, 17:00 Tea, 19:00 Toast" {
		t.Errorf("after sending, the draft is %+v", v)
	}
}

// randomSheet returns a text in mixed layouts, and the title and time of each of its entries. Some have no time.
func randomSheet(seed uint64, shift int) (text string, entries []runsheet.Item) {
	random := rand.New(rand.NewPCG(seed, 0))
	layouts := []string{"%s %s", "• %s - %s", "%s\n%s", "%s (roughly)\n\n%s", "%s\t%s", "%s\t\t\t%s", "\t%s\t%s", "%[2]s at %[1]s"}
	random.Shuffle(len(layouts), reflect.Swapper(layouts))
	layouts = layouts[:1+random.IntN(3)]
	at := time.Time{}.Add(time.Duration(7*60+shift) * time.Minute)
	for i, letter := range random.Perm(20) {
		entry := runsheet.Item{Title: fmt.Sprintf("Task %c.", 'A'+letter)}
		line := entry.Title
		if random.IntN(15) == 0 {
			line += strings.Repeat(" and so on", 30)
		}
		if i%10 == 5 || random.IntN(3) > 0 {
			at = at.Add(time.Duration(5+random.IntN(40)) * time.Minute)
			entry.Time = at.Format("15:04")
			line = fmt.Sprintf(layouts[random.IntN(len(layouts))], at.Format([]string{"15:04", "3:04pm", "3.04 PM"}[seed%3]), line)
		}
		text += line + "\n"
		entries = append(entries, entry)
	}
	return text, entries
}

func TestEveryPastedLineIsARowInItsOrder(t *testing.T) {
	t.Parallel()
	a := openStudio(t)
	for seed := range uint64(100) {
		a.tryUnsettled("DELETE /api/weddings/w1/draft", "")
		for _, shift := range []int{0, 25} { // the second sheet revises the first
			text, entries := randomSheet(seed, shift)
			a.pasteSheet(text, true)
			rows := slices.DeleteFunc(a.wedding().Editor().ViewDraft().Items, func(row runsheet.DraftItem) bool { return row.ID == facts.Ceremony })
			if !slices.EqualFunc(rows, entries, func(row runsheet.DraftItem, entry runsheet.Item) bool {
				return strings.HasPrefix(row.Title, entry.Title) && row.Time == entry.Time && (row.Time != "" || row.Check != "")
			}) {
				t.Fatalf("seed %d: the sheet\n%s\nbecame %s", seed, text, gridOf(rows))
			}
		}
	}
}
