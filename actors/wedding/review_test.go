package wedding_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/wedding/editing"
)

func TestTheReviewHasEachSuppliersChanges(t *testing.T) {
	t.Parallel()
	const arch = `{"item:arch":{"title":"Arch","participants":["florist"],%s}}`
	for change, want := range map[string]string{
		fmt.Sprintf(arch, `"time":"09:30","place":"Lawn"`):          "09:30 Lawn; item:arch 10:00 > 09:30",
		fmt.Sprintf(arch, `"time":"10:00","place":"Pier"`):          "10:00 Pier; item:arch Lawn > Pier",
		fmt.Sprintf(arch, `"time":"10:00","place":"Lawn","day":-1`): "10:00 15:00 Lawn; item:arch 10:00 > Fri 11 Jun 10:00",
		`{"item:arch":null}`:     "15:00 Mill; item:arch 10:00 > ; warned",
		`{"item:rig":null}`:      "10:00 Lawn",
		`{"place":"Abbey"}`:      "10:00 Lawn; place Mill > Abbey",
		`{"status":"postponed"}`: "; start " + saturday + " > ",
	} {
		s := sheetStage(t, saturday, items{
			"arch": {Title: "Arch", Time: "10:00", Place: "Lawn", Participants: only("florist")},
			"rig":  {Title: "Rig", Time: "12:00", Participants: only("dj")},
		})
		s.set(`{"place":"Mill"}`)
		assessed := s.Assess(s)
		s.set(change)
		rows := map[string]string{}
		for _, row := range assessed().Review {
			rows[row.Participant] = describeReview(row)
		}
		if len(rows) != 2 || rows["florist"] != want {
			t.Errorf("after %s, the rows are %q; want %q for the florist", change, rows, want)
		}
	}
}

func describeReview(row editing.ReviewRow) string {
	var text strings.Builder
	for _, call := range row.CallTimes {
		text.WriteString(call[11:16] + " ")
	}
	text.WriteString(row.Place)
	for _, d := range row.Changes {
		fmt.Fprintf(&text, "; %s %s > %s", d.Fact, d.Previous, d.Value)
	}
	if row.Warning != "" {
		text.WriteString("; warned")
	}
	return text.String()
}
