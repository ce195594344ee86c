package schedule_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/wedsync/wedsync/edge/input/schedule"
)

var saturday = schedule.Options{
	Date:  time.Date(2027, time.June, 12, 0, 0, 0, 0, time.UTC),
	Knows: func(name string) bool { return slices.Contains([]string{"Bloom & Wild", "Otto", "Kit"}, name) },
}

// describe returns a line such as "15:30+1 45 Title [who] @place #note ?" for each item, and then the skipped lines.
func describe(s *schedule.Sheet) string {
	var lines []string
	for _, item := range s.Items {
		var words []string
		add := func(present bool, format string, args ...any) {
			if present {
				words = append(words, fmt.Sprintf(format, args...))
			}
		}
		clock := time.Time{}.AddDate(0, 0, 10).Add(time.Duration(item.Start) * time.Minute)
		add(item.Timed, "%s%s", clock.Format("15:04"), strings.TrimPrefix(fmt.Sprintf("%+d", clock.Day()-11), "+0"))
		add(item.Duration > 0, "%d", item.Duration)
		add(true, "%s", item.Title)
		add(len(item.Who) > 0, "[%s]", strings.Join(item.Who, "|"))
		add(item.Everybody, "[*]")
		add(item.Place != "", "@%s", item.Place)
		add(item.Note != "", "#%s", item.Note)
		add(item.Check != "", "?")
		lines = append(lines, strings.Join(words, " "))
	}
	for _, line := range s.Skipped {
		lines = append(lines, "skipped "+line)
	}
	return strings.Join(lines, "\n")
}

var texts = map[string]struct{ text, want string }{
	"a typed line":  {"3:30pm Ceremony (45 min)", "15:30 45 Ceremony"},
	"no am or pm":   {"9:00 Hair\n12:30 Lunch\n3:00 Vows\n9:00 Dance\n12:30 Taxis", "09:00 Hair\n12:30 Lunch\n15:00 Vows\n21:00 Dance\n00:30+1 Taxis"},
	"an early day":  {"6:00 Hair\n8:00 Breakfast\n3:00 Vows\n8:00 Dance", "06:00 Hair\n08:00 Breakfast\n15:00 Vows\n20:00 Dance"},
	"an afternoon":  {"5:30pm Drinks\n7:00 Dinner\n10:30 Taxis", "17:30 Drinks\n19:00 Dinner\n22:30 Taxis"},
	"the night":     {"01:00 Car to hotel\n05:30 Hair\n23:30 Snack\n05:00 Lock up", "01:00+1 Car to hotel\n05:30 Hair\n23:30 Snack\n05:00+1 Lock up"},
	"ranges":        {"11:30-1pm Photos\n3:30 – 4:15 p.m.: Drinks\n10pm to 1am Party\n11pm-late Bar", "11:30 90 Photos\n15:30 45 Drinks\n22:00 180 Party\n23:00 Bar"},
	"other tongues": {"• 14.30 Uhr Sektempfang (1,5 Std.)\n16h30 Vin d’honneur (1h15)\nab 22 Uhr Tanz", "14:30 90 Sektempfang\n16:30 75 Vin d’honneur\n22:00 Tanz"},
	"the time last": {"1. Cake at 9pm\n2. Sparklers - 22:30", "21:00 Cake\n22:30 Sparklers"},
	"people and places": {
		"09:00 Set-up - Bloom & Wild @ Barn\n12:00 First look (Photographer, Otto) - 20 min\n13:00 Lunch - soup, then cake (2)",
		"09:00 Set-up [Bloom & Wild] @Barn\n12:00 20 First look [Photographer|Otto]\n13:00 Lunch – soup, then cake (2)",
	},
	"numbers are no times": {"14:00 Arrival\n3 buses\nTable 12", "14:00 Arrival\nskipped 3 buses\nskipped Table 12"},
	"only titles":          {"Arrival\nSpeeches (20 min)", "Arrival\n20 Speeches"},
	"headings of days": {
		"Our wedding\nFriday 11 June\n18:00 Rehearsal\n00:30 Bed\nSaturday\n03:30 Bakery\nDay after\n11:00 Brunch",
		"18:00-1 Rehearsal\n00:30 Bed\n03:30 Bakery\n11:00+1 Brunch\nskipped Our wedding",
	},
	"days in lines": {
		"Freitag 18:00 Probe\n9 Uhr Aufbau\nRehearsal Friday 6pm\nSunday brunch at 11am\nThursday 10 June 4pm Registry\n16:00 Sun salutation",
		"18:00-1 Probe\n09:00 Aufbau\n18:00-1 Rehearsal\n11:00+1 Sunday brunch\n16:00-2 Registry\n16:00 Sun salutation",
	},
	"dates in headings": {"Monday 7 June\n18:00 Tasting\nFriday 4 June\nSaturday\n4pm Drinks\n1am Taxis", "18:00-5 Tasting\n16:00 Drinks\n01:00+1 Taxis\nskipped Friday 4 June"},
	"a quoted mail": {
		"Clara wrote:\n> Photographer arrives at 11\n> de 16h à 18h Vin d’honneur\n> - minuit Pièce montée",
		"11:00 Photographer arrives\n16:00 120 Vin d’honneur\n00:00+1 Pièce montée\nskipped Clara wrote:",
	},
	"spreadsheet rows": {
		"09:00\t120\tSet-up\tBloom & Wild\tBarn\n14:00\t\t\"Say \"\"cheese\"\"\"\tPhotographer / Kit\t\n15:00\t45\tCeremony\tEveryone\tChapel\n",
		"09:00 120 Set-up [Bloom & Wild] @Barn\n14:00 Say \"cheese\" [Photographer|Kit]\n15:00 45 Ceremony [*] @Chapel",
	},
	"rows with ends":   {"1\t2:00 PM\t2:45 PM\tOtto\tPick-up\n2\t11:30 PM\t12:30 AM\tKit\tLast set", "14:00 45 Pick-up [Otto]\n23:30 60 Last set [Kit]"},
	"rows with places": {"14:00\tDrinks\tTerrace\n18:00\tDinner\tHall", "14:00 Drinks @Terrace\n18:00 Dinner @Hall"},
	"a header": {
		"Anna & Ben;;;\nWhere;Time;Event;Description;Vendor;Length\nBarn;9;Set-up;Use the side door;Harpist;1:30\n;;Sound check;;Kit;\nEVENING\n;TBC;Cake;;;\n;1900;Dinner;;;",
		"09:00 90 Set-up [Harpist] @Barn #Use the side door\n09:00 Sound check [Kit] ?\n19:00 Dinner\nskipped Anna & Ben\nskipped EVENING\nskipped TBC - Cake",
	},
	"a column of days":       {"Tag,Uhrzeit,Was\nFreitag,17:00,Aufbau\n12.06.2027,14:00,Sekt\n,01:00,Taxi", "17:00-1 Aufbau\n14:00 Sekt\n01:00+1 Taxi"},
	"a stray quote":          {"14:00\t12\" cake\n15:00\tVows", "14:00 12\" cake\n15:00 Vows"},
	"times above titles":     {"8:30 AM\n\nBreakfast - Kit\n5:45PM (tide)\nBoat @ Jetty\n7pm\n9pm\nSunday roast", "08:30 Breakfast [Kit]\n17:45 Boat @Jetty #tide\n21:00 Sunday roast\nskipped 7pm"},
	"times below titles":     {"Vows\n2pm\nTea\n4pm", "14:00 Vows\n16:00 Tea"},
	"times between lines":    {"Vows\n2pm\nIn the nave\nTea\n4pm\nOn the lawn", "14:00 In the nave ?\n16:00 On the lawn\nskipped Vows\nskipped Tea"},
	"aligned with tabs":      {"2:00 pm\tVows\t\tNave\n3:30\t\tTea\tLawn\n\t7:00\t\t\tSupper", "14:00 Vows @Nave\n15:30 Tea @Lawn\n19:00 Supper"},
	"aligned under a header": {"Time\t\tWhat\n2:00 pm\tVows\n3:30\t\t\tTea", "14:00 Vows\n15:30 Tea"},
	"empty cells":            {"14:00\tVows\tKit\t\n15:00\tTea\t\tLawn\n16:00\t\tOtto\t", "14:00 Vows [Kit]\n15:00 Tea @Lawn\nskipped 16:00 - Otto"},
	"odd lengths":            {"Time;Length;What\n13:00;75.0;Lunch\n15:00;2.5;Games\n18:00;10-20 min;Toast\n19:00;-;Band", "13:00 75 Lunch\n15:00 Games ?\n18:00 Toast ?\n19:00 Band"},
	"a labelled day":         {"Set-up: Thursday\n4pm Tent\nPay by Friday\n5pm Lights", "16:00-2 Tent\n17:00-2 Lights\nskipped Set-up: Thursday\nskipped Pay by Friday"},
	"no spaces":              {"11:00-Brunch\n4 p.m.—Tea\n9pm-midnight dancing\n3-course menu", "11:00 Brunch\n16:00 Tea\n21:00 180 dancing\nskipped 3-course menu"},
	"nothing":                {" \n\t\n", ""},
}

func TestRead(t *testing.T) {
	t.Parallel()
	for name, c := range texts {
		s, err := schedule.Read([]byte(c.text), saturday)
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if got := describe(s); got != c.want {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, c.want)
		}
	}
}

func TestTheManualsExample(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/plan/weddings.md")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(page), "```\n")
	example, _, _ := strings.Cut(rest, "```")
	s, err := schedule.Read([]byte(example), saturday)
	if err != nil {
		t.Fatal(err)
	}
	const want = "18:00-1 Rehearsal [Officiant]\n09:00 120 Set-up [Florist] @Barn\n15:30 45 Ceremony\n17:00 Portraits [Photographer]"
	if got := describe(s); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestAnAmbiguousTimeIsRefusedOrMarked(t *testing.T) {
	t.Parallel()
	text := []byte("Our day\n3:30 Vows\n7:00 Dinner")
	const refusal = `in line 2, the time of "3:30 Vows" is ambiguous; write 03:30 or 15:30`
	if _, err := schedule.Read(text, saturday); err == nil || err.Error() != refusal {
		t.Errorf("got the error %v, want %q", err, refusal)
	}
	s, err := schedule.Read(text, schedule.Options{KeepAll: true})
	if err != nil {
		t.Fatal(err)
	}
	if got, want := describe(s), "Our day ?\n15:30 Vows ?\n19:00 Dinner"; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestReadWorkbook(t *testing.T) {
	t.Parallel()
	f := excelize.NewFile()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(f.SetSheetRow("Sheet1", "A1", &[]any{"Guest", "Table"}))
	_, err := f.NewSheet("The day")
	must(err)
	must(f.SetSheetRow("The day", "B2", &[]any{"Time", "What", "Minutes"}))
	must(f.SetSheetRow("The day", "B3", &[]any{15.5 / 24, "Drinks", 45}))
	must(f.SetSheetRow("The day", "B4", &[]any{time.Date(2027, time.June, 12, 19, 0, 0, 0, time.UTC), "Dinner"}))
	style, err := f.NewStyle(&excelize.Style{NumFmt: 18}) // h:mm AM/PM
	must(err)
	must(f.SetCellStyle("The day", "B3", "B3", style))
	file, err := f.WriteToBuffer()
	must(err)
	s, err := schedule.Read(file.Bytes(), saturday)
	must(err)
	if got, want := describe(s), "15:30 45 Drinks\n19:00 Dinner"; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestLimits(t *testing.T) {
	t.Parallel()
	for want, text := range map[string]string{
		"the limit is 2048 KiB": strings.Repeat("x", schedule.MaxBytes+1),
		"the limit is 256 KiB":  strings.Repeat("09:00 "+strings.Repeat("x", 200)+"\n", 1500),
		"it has 2001 lines":     strings.Repeat("09:00 Set-up\n", 2001),
		"workbook":              "PK\x03\x04 and no more",
	} {
		if _, err := schedule.Read([]byte(text), saturday); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got error %v, want one with %q", err, want)
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, c := range texts {
		f.Add([]byte(c.text))
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		s, err := schedule.Read(raw, saturday)
		if err != nil {
			return
		}
		whole, err := schedule.Read(raw, schedule.Options{Date: saturday.Date, Knows: saturday.Knows, KeepAll: true})
		if err != nil {
			t.Fatal(err)
		}
		inOrder := slices.IsSortedFunc(whole.Items, func(a, b schedule.Item) int { return a.Line - b.Line })
		if !inOrder || len(whole.Skipped) > 0 || len(whole.Items) < len(s.Items)+len(s.Skipped) {
			t.Errorf("with all lines, got\n%s\nand otherwise\n%s", describe(whole), describe(s))
		}
		const day = 24 * 60
		for _, item := range slices.Concat(s.Items, whole.Items) {
			if item.Title == "" || item.Duration < 0 || item.Duration > day || item.Start < -8*day || item.Start > 9*day {
				t.Errorf("invalid item %+v", item)
			}
		}
	})
}
