package timeofday_test

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/timeofday"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func format(t timeofday.Time) string { return time.Time{}.Add(t.Since).Format("15:04") }

func TestSharedCases(t *testing.T) {
	t.Parallel()
	data, err := os.ReadFile("testdata/times.json")
	if err != nil {
		t.Fatal(err)
	}
	var cases []struct{ Text, Time string }
	if err := json.Unmarshal(data, &cases); err != nil || len(cases) == 0 {
		t.Fatalf("got %d cases: %v", len(cases), err)
	}
	for _, c := range cases {
		since, err := timeofday.Read(c.Text)
		got := clock(since)
		if both, ok := errors.AsType[*timeofday.AmbiguousError](err); ok {
			got = clock(both.Early) + " or " + clock(both.Early+12*time.Hour)
		} else if err != nil {
			got = ""
		}
		if got != c.Time {
			t.Errorf("%q: got %q, want %q", c.Text, got, c.Time)
		}
	}
}

func TestSharedCasesInTheEditor(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	testkit.Need(t, testkit.NodeJS)
	cmd := exec.CommandContext(t.Context(), "node", "--test", "--test-reporter=tap", "testdata/editor.test.mjs")
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, output)
	}
}

var lines = map[string]string{
	"1:30 pm Portraits":       "13:30 Portraits",
	"1:30\u202fPM: Portraits": "13:30 Portraits",
	"ab 16.30 Uhr – Sekt":     "16:30 Sekt",
	"at 4 drinks":             "04:00 drinks",
	"noon Lunch":              "12:00 Lunch",
	"12 noon lunch":           "12:00 lunch",
	"16 h 30 cocktail":        "16:30 cocktail",
	"16 h 15 cocktail":        "16:15 cocktail",
	"3:30 - 4:15 p.m. Drinks": "15:30-16:15 Drinks",
	"11-1am Party":            "23:00-01:00 Party",
	"4pm-6 Games":             "16:00-18:00 Games",
	"8pm to midnight dancing": "20:00-00:00 dancing",
	"14 - 16 Fotos":           "14:00-16:00 Fotos",
	"11pm - late Bar":         "23:00 Bar",
	"10:00 am Amber's hair":   "10:00 Amber's hair",
	"10:00 Amber's hair":      "10:00 Amber's hair",
	"16:00 am See":            "16:00 am See",
	"12:30 am Standesamt":     "12:30 am Standesamt",
	"12:30 am See off guests": "00:30 See off guests",
	"12:00 A toast":           "12:00 A toast",
	"18:00 A 5 Course Dinner": "18:00 A 5 Course Dinner",
	"22:00 A late snack":      "22:00 A late snack",
	"16:00 - 2 Fotografen":    "16:00 2 Fotografen",
	"23:00 - Late snack":      "23:00 Late snack",
	"23:30 - Midnight Snack":  "23:30 Midnight Snack",
	"23:00 - Ende":            "23:00 Ende",
	"2 photographers arrive":  "",
	"2-3 guests speak":        "",
	"2 to 3 guests speak":     "",
	"Around 20 guests arrive": "",
	"4 a cappella singers":    "",
	"1920 dance":              "",
	"Midnight snack":          "",
}

func TestCut(t *testing.T) {
	t.Parallel()
	for line, want := range lines {
		got := ""
		if start, end, title, ok := timeofday.Cut(line); end != nil {
			got = format(start) + "-" + format(*end) + " " + title
		} else if ok {
			got = format(start) + " " + title
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", line, got, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	layouts := []string{"15:04", time.TimeOnly, "15.04", "15h04", "15h", "3:04pm", "3.04pm", "3pm"}
	for _, text := range append(layouts, "9:00:59,5", "0am") {
		f.Add(text)
	}
	for line := range lines {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, text string) {
		got, ok := timeofday.Parse(text)
		for _, layout := range layouts {
			want, err := time.Parse(layout, text)
			if err == nil && (!ok || format(got) != want.Format("15:04")) {
				t.Errorf("got %+v, but the layout %s gives %v", got, layout, want)
			}
		}
		start, end, title, _ := timeofday.Cut(text)
		for _, read := range []*timeofday.Time{&got, &start, end} {
			if read != nil && (read.Since < 0 || read.Since > 24*time.Hour) {
				t.Errorf("%v is not a time of day", read.Since)
			}
		}
		if !strings.Contains(strings.Join(strings.Fields(text), " "), title) {
			t.Errorf("the title %q is not in the line", title)
		}
	})
}

func BenchmarkParse(b *testing.B) {
	b.Run("timeofday", func(b *testing.B) {
		for b.Loop() {
			timeofday.Parse("16:30")
		}
	})
	b.Run("time", func(b *testing.B) {
		for b.Loop() {
			_, _ = time.Parse("15:04", strings.ToLower(strings.ReplaceAll("16:30", " ", "")))
		}
	})
}
