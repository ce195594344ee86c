package demo

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// shoot is the couple's record in the photographer's CRM.
type shoot struct {
	Client   string                         `json:"client_name"`
	Date     string                         `json:"shoot_date"`
	Location string                         `json:"location"`
	Timeline []struct{ Time, Title string } `json:"timeline"`
}

// shootAt reads the record from the CRM, and checks that it is complete and has the given date.
func (s *stage) shootAt(date string) shoot {
	var held shoot
	raw := must.Get(json.Marshal(s.Vendors.StudioCloud.Record(coupleID)))
	must.Do(json.Unmarshal(raw, &held))
	complete := held.Client == "Amélie & Jonas" && held.Location != "" && len(held.Timeline) > 0
	if !complete || held.Date != date {
		must.Failf("the CRM has %s, want the whole wedding on %s", raw, date)
	}
	return held
}

// compareShoots prints two states of the record side by side.
func (s *stage) compareShoots(before, after shoot) {
	s.story.table([]string{
		"Studio Cloud's record\tbefore\tafter",
		"client_name\t" + before.Client + "\t" + after.Client,
		"shoot_date\t" + before.Date + "\t" + after.Date,
		"location\t" + before.Location + "\t" + after.Location,
		"timeline\t" + before.items() + "\t" + after.items(),
	})
	fmt.Fprintln(s.Out)
}

func (r shoot) items() string {
	var all []string
	for _, item := range r.Timeline {
		all = append(all, item.Time+" "+item.Title)
	}
	return strings.Join(all, ", ")
}
