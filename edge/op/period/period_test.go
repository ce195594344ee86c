package period_test

import (
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/edge/op/period"
)

func TestPeriodInATimeZone(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, time.December, 5, 0, 0, 0, 0, time.UTC)
	for want, sought := range map[string]period.Local{
		"2026-02-01T00:00:00Z 2026-03-01T00:00:00Z":           {Month: "2026-02"},
		"2026-10-01T00:00:00+02:00 2026-11-01T00:00:00+01:00": {Month: "2026-10", TimeZone: "Europe/Berlin"},
		"2024-09-08T01:00:00-03:00 2024-09-09T00:00:00-03:00": {Since: "2024-09-08", Until: "2024-09-08", TimeZone: "America/Santiago"},
		"2026-12-04T00:00:00Z":                                {Since: "24h", TimeZone: "Asia/Tokyo"},
		`"2026-13" must be a year and a month`:                {Month: "2026-13"},
		"2027-01 has not begun":                               {Month: "2027-01"},
		"either a month or dates":                             {Month: "2026-10", Since: "7d"},
		`"Local" is unknown`:                                  {TimeZone: "Local"},
	} {
		since, until, err := sought.Parse(now)
		got := since.Format(time.RFC3339) + " " + until.Format(time.RFC3339)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%+v: got %s, want %s", sought, got, want)
		}
	}
}
