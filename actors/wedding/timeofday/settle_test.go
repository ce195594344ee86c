package timeofday_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/timeofday"
)

func clock(since time.Duration) string {
	return fmt.Sprintf("%02d:%02d", int(since.Hours()), int(since.Minutes())%60)
}

// A slash begins another day, and a question mark follows the guess for an ambiguous time.
func TestSettle(t *testing.T) {
	t.Parallel()
	for list, want := range map[string]string{
		"1:00pm 3:30 7 10:30 12:30 2":  "13:00 15:30 19:00 22:30 00:30 02:00",
		"9:00 12:30 3:00 9:00 12:30":   "09:00 12:30 15:00 21:00 00:30",
		"9:00 10:30 2pm":               "09:00 10:30 14:00",
		"8:00 9:30 14:00 22:00 2:00":   "08:00 09:30 14:00 22:00 02:00",
		"8:00 22:00":                   "08:00 22:00",
		"10:00 3:00":                   "10:00 15:00",
		"16:00 11:00 10:00":            "16:00 11:00 10:00",
		"7pm 15:00 10:00":              "19:00 15:00 10:00",
		"6pm /10:00 3:00":              "18:00 10:00 15:00",
		"11pm midnight 1:00":           "23:00 24:00 01:00",
		"9:00":                         "09:00?",
		"7:00 9:00 11:00":              "07:00? 09:00 11:00",
		"4:00 6:00 10:00":              "16:00? 18:00 22:00",
		"3:30 1730 7 24:00":            "15:30? 17:30 07:00? 24:00",
		"16:00 9:00":                   "16:00 09:00?",
		"14:00 3:30":                   "14:00 15:30?",
		"3pm 2:30":                     "15:00 14:30?",
		"3pm 10:00 5pm":                "15:00 10:00? 17:00",
		"10pm 7:00":                    "22:00 07:00?",
		"6pm /3:00":                    "18:00 15:00?",
		"11:30-1:00 2:00-2:45 9-12:30": "11:30+90 14:00+45 21:00+210",
		"9:00-17:00 22:00-2:00":        "09:00+480 22:00+240",
		"3:30-4:15pm 5:00":             "15:30+45 17:00",
	} {
		var spans []timeofday.Span
		for word := range strings.FieldsSeq(list) {
			word, newDay := strings.CutPrefix(word, "/")
			start, end, ok := timeofday.ParseRange(word)
			if !ok {
				t.Fatalf("%q is not a time", word)
			}
			spans = append(spans, timeofday.Span{Start: start, End: end, NewDay: newDay})
		}
		var got []string
		for _, r := range timeofday.Settle(spans) {
			text := clock(r.Start)
			if r.Length > 0 {
				text += fmt.Sprint("+", r.Length.Minutes())
			}
			if r.Err != nil {
				text += "?"
			}
			got = append(got, text)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %s, want %s", list, got, want)
		}
	}
}

func TestTheErrorHasBothReadings(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{"3:30": "write 03:30 or 15:30", "11 o'clock": "write 11:00am or 11:00pm"} {
		if _, err := timeofday.Read(text); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%s: got the error %v, want one that ends in %q", text, err, want)
		}
	}
}
