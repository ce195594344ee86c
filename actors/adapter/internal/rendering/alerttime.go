package rendering

import (
	"regexp"
	"time"
)

// alertClock matches a time in an alert's text. The date is omitted if it is the alert's own, in UTC.
var alertClock = regexp.MustCompile(`\b(\d{1,2} [A-Z][a-z]+, )?\d\d:\d\d UTC\b`)

// LocalizeAlert converts the times in the text of an alert to a time zone. sent is when the alert was written.
func LocalizeAlert(text string, sent time.Time, zone *time.Location) string {
	if zone == nil || zone == time.UTC {
		return text
	}
	const clock, dated = "15:04 MST", "2 January, 15:04 MST"
	sent = sent.UTC()
	return alertClock.ReplaceAllStringFunc(text, func(match string) string {
		full := match
		if len(match) == len(clock) {
			full = sent.Format("2 January, ") + match
		}
		t, err := time.Parse("2006 "+dated, sent.Format("2006 ")+full)
		if err != nil {
			return match
		}
		if t.After(sent.AddDate(0, 0, 1)) { // alerts describe the past
			t = t.AddDate(-1, 0, 0)
		}
		if t = t.In(zone); t.Format(time.DateOnly) == sent.In(zone).Format(time.DateOnly) {
			return t.Format(clock)
		}
		return t.Format(dated)
	})
}
