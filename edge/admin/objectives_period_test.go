package admin_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
)

func TestObjectivesBetweenDates(t *testing.T) {
	t.Parallel()
	row := rowOf("x", 10, 10)
	row.Previous = new(model.NewStanding(model.Tally{Total: 4, Delivered: 3, InTime: 3, Dead: 1}))
	s := fakeAnalytics{asked: &analytics.DeliveryQuery{}, report: model.SLOReport{Rows: []model.SLORow{row}}}
	b := start(t, withAnalytics(s)).signedIn(t, adminKey)
	b.get("/admin/slo?by=vendor&key=x&since=2025-06-14&until=2025-06-14&compare=true").shows(t,
		"Previous period", ">75 %", ">90 %", "in this period", "by=wedding&amp;compare=true&amp;since=2025-06-14&amp;until=2025-06-14")
	if day := time.Date(2025, 6, 14, 0, 0, 0, 0, time.UTC); !s.asked.Since.Equal(day) || !s.asked.Until.Equal(day.AddDate(0, 0, 1)) {
		t.Errorf("the failures were sought from %v to %v, want the whole day", s.asked.Since, s.asked.Until)
	}
	b.get("/admin/slo?since=2025-06-14&until=2025-06-13").shows(t, "it must be before")
	b.get("/admin/slo?until=2025-02-30").shows(t, "&#34;2025-02-30&#34;", "a date such as")
	start(t).signedIn(t, adminKey).get("/admin/slo?until=2025-06-14").shows(t, "Live data only", "Earlier periods need ClickHouse")
}
