package live_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/live"
	"github.com/wedsync/wedsync/analytics/model"
)

// A live report omits the windows that its data does not cover.
func TestObjectives(t *testing.T) {
	t.Parallel()
	c := newClock()
	b := live.NewBook(live.Config{Now: c.now})
	began := c.at
	deliver := func(vendor string, n int, took time.Duration) {
		for range n {
			b.Ended(ended(c, vendor, vendor+"-1", took))
		}
	}
	deliver("slack", 90, time.Second)
	deliver("slack", 10, 6*time.Second)
	c.move(20 * time.Minute)
	deliver("slack", 60, time.Second)
	deliver("slack", 40, -1)
	b.Attempted("email", "email-1", false) // no delivery finished
	c.move(30 * time.Second)
	ask := b.Report
	r := live.Objectives(live.SLOQuery{By: model.ByVendor, Now: c.at}, ask)
	if r.Source != model.Live || r.By != model.ByVendor || !r.Since.Equal(began) || !r.Now.Equal(c.at) || len(r.Rows) != 1 || r.Burnt.Vendors == nil {
		t.Fatalf("it tells %+v", r)
	}
	hour := model.Tally{Total: 200, Delivered: 160, Dead: 40, InTime: 150}
	row := r.Rows[0]
	if row.Key != "slack" || row.Tally != hour || row.Success.Rate != 0.8 || row.Latency.Rate != 0.75 {
		t.Errorf("slack: %+v", row)
	}
	if len(row.Windows) != 1 || row.Windows[0] != (model.SLOWindow{Window: event.Duration(time.Hour), Standing: model.NewStanding(hour)}) {
		t.Errorf("windows: %+v", row.Windows)
	}
	if fmt.Sprint(row.Burn[0].Objective, row.Burn[0].Short, row.Burn[0].Long, row.Burn[0].Burning) != fmt.Sprint("success", model.BurnWindow{
		Window: event.Duration(5 * time.Minute), Total: 100, Bad: 40, Rate: 0.4 / (1 - 0.995),
	}, model.BurnWindow{Window: event.Duration(time.Hour), Total: 200, Bad: 40, Rate: 0.2 / (1 - 0.995)}, true) ||
		len(row.Burn) != 2 || row.Burn[1].Objective != model.ForLatency || row.Burn[1].Long.Bad != 50 {
		t.Errorf("burn: %+v", row.Burn)
	}
	late := map[string]uint64{"slack": 50, "studiocloud": 9} // the latter has no finished deliveries
	r = live.Objectives(live.SLOQuery{By: model.ByVendor, Now: c.at, Late: late}, ask)
	if len(r.Rows) != 2 || r.Rows[0].Success.Rate != 0.8 || r.Rows[0].Latency.Rate != 0.6 || r.Rows[0].Burn[1].Long.Bad != 100 ||
		r.Rows[1].Key != "studiocloud" || !r.Rows[1].Success.Met || r.Rows[1].Latency.Rate != 0 || !r.Rows[1].Burn[1].Burning {
		t.Errorf("with some that wait: %+v", r.Rows)
	}
	minutes := b.Report(live.Query{By: model.ByVendor, Last: 60, Series: true})
	minutes.Late = late
	if burn := minutes.Burn(c.at, live.SuddenPair()); len(burn) != 3 || burn[2].Key != "studiocloud" || !burn[2].Burn[1].Burning || burn[2].Burn[0].Burning {
		t.Errorf("with some that wait, it burns so: %+v", burn)
	}
	r = live.Objectives(live.SLOQuery{By: model.ByOverall, Now: c.at, Since: c.at.Add(-90 * time.Second)}, ask)
	if len(r.Rows) != 1 || r.Rows[0].Total != 100 || r.Rows[0].Windows[0].Total != 200 || !r.Since.Equal(c.at.Add(-90*time.Second)) {
		t.Errorf("since a minute and a half: %+v", r)
	}
	c.move(2 * time.Hour)
	if r := live.Objectives(live.SLOQuery{By: model.ByOverall, Now: c.at}, ask); r.Rows == nil || len(r.Rows) != 0 || c.at.Sub(r.Since) > live.Span {
		t.Errorf("when all is over: %+v", r)
	}
}
