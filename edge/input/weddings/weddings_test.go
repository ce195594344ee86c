package weddings_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/input/weddings"
)

var berlin = weddings.Options{TimeZone: "Europe/Berlin"}

func TestReadsColumnsInSeveralLanguages(t *testing.T) {
	t.Parallel()
	const want = `[{"Line":3,"ID":"007","Facts":{"couple":"Zoë \u0026 Tom","start":"2027-06-19T15:30:00+02:00","end":"2027-06-20T02:00:00+02:00",` +
		`"timeZone":"Europe/Berlin","place":"Alte Mühle","guestCount":1200,"status":"cancelled"}}]`
	for _, text := range []string{
		"\nWedding ID,Couple,Date,Start time,End,Venue,Guests,Status,Colour\n" + `007,Zoë & Tom,"Saturday, June 19th, 2027",3:30 pm,2am,Alte Mühle,"1,200",Canceled,red`,
		"Saison 2027\nKundennr.;Braut;Bräutigam;Datum;Beginn;Ende;Ort;Gäste;Status;Raum\n007;Zoë;Tom;Sa. 19.06.2027;15.30 Uhr;2 Uhr;Alte  Mühle;1.200;abgesagt;tbd\n;;;\nSumme:;;;;;;;1200",
		"\nID;Names;Start;End;Place;Guests;Status\n007;Zoë & Tom;2027-06-19 15:30;02:00;Alte Mühle;1.2E+03;cancelled",
	} {
		table, err := weddings.Read([]byte(text), berlin)
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := json.Marshal(table.Rows); string(got) != want {
			t.Errorf("%q: got %s", text, got)
		}
	}
}

func TestReadsAnExportWithoutIDs(t *testing.T) {
	t.Parallel()
	const text = "Datum;Name;Vorname;E-Mail;Hochzeitsdatum\n2026-01-05;Kr\xfcger;Ida;ida@example.org;23.09.28"
	table, err := weddings.Read([]byte(text), weddings.Options{IDFrom: "email", Encoding: "windows-1252"})
	if err != nil {
		t.Fatal(err)
	}
	want := weddings.Row{Line: 2, ID: "id-ebb04c0ee85f2fc399cb", Facts: weddings.Facts{Couple: "Ida Krüger", Start: "2028-09-23"}} // the id of her client profile
	if table.Rows[0] != want || len(table.Notes) != 2 {
		t.Errorf("got %+v", table)
	}
}

func TestReadsTimes(t *testing.T) {
	t.Parallel()
	for cells, want := range map[string]string{ // date, start, end and time zone
		"2027-01-16":                          "2027-01-16 ",
		"2027-01-16 00:00:00":                 "2027-01-16 ",
		"16 January 2027;;17-Jan-2027":        "2027-01-16 2027-01-17",
		";2027-01-16 16:00:00 -0500":          "2027-01-16T16:00:00-05:00 ",
		"16-Jan-27;4pm;TBC":                   "2027-01-16T16:00:00+01:00 ",
		"1/2/27 16:00\nw2;1/16/27":            "2027-01-02T16:00:00+01:00 ",
		"16.01.2027 16:00":                    "2027-01-16T16:00:00+01:00 ",
		";16 Jan 2027 at 4pm;24:00":           "2027-01-16T16:00:00+01:00 2027-01-17T00:00:00+01:00",
		"2027-01-16;noon;midnight":            "2027-01-16T12:00:00+01:00 2027-01-17T00:00:00+01:00",
		"2027-01-16;16h30;23h":                "2027-01-16T16:30:00+01:00 2027-01-16T23:00:00+01:00",
		"2027-01-16;9:00;1 p.m.;Asia/Kolkata": "2027-01-16T09:00:00+05:30 2027-01-16T13:00:00+05:30",
		";2027-01-16T16:00:00-05:00":          "2027-01-16T16:00:00-05:00 ",
		"2027-01-16;1730;2:00":                "2027-01-16T17:30:00+01:00 2027-01-17T02:00:00+01:00",
		"2027-01-16;4:00;11pm":                "2027-01-16T16:00:00+01:00 2027-01-16T23:00:00+01:00",
		"2027-01-16;11:00;11:30pm":            "2027-01-16T11:00:00+01:00 2027-01-16T23:30:00+01:00",
		"2027-01-16;12:00;1am":                "2027-01-16T12:00:00+01:00 2027-01-17T01:00:00+01:00",
		"2027-01-16;at 4pm until 1":           "2027-01-16T16:00:00+01:00 2027-01-17T01:00:00+01:00",
		"2027-01-16;16:00;16:00":              "2027-01-16T16:00:00+01:00 ",
		"2027-03-27;16:00;04:00":              "2027-03-27T16:00:00+01:00 2027-03-28T04:00:00+02:00",
	} {
		table, err := weddings.Read([]byte("ID;Date;Start;End;Time zone\nw1;"+cells), berlin)
		if err != nil {
			t.Errorf("%s: %v", cells, err)
		} else if f := table.Rows[0].Facts; f.Start+" "+f.End != want {
			t.Errorf("%s: got %+v, want %s", cells, f, want)
		}
	}
}

func TestAnAmbiguousStartIsAQuestion(t *testing.T) {
	t.Parallel()
	for cells, want := range map[string]string{ // the start after the answers am and pm
		"4:00;10:00": "16:00 16:00", "7:30;1:00": "07:30 19:30", "9:00;10pm": "09:00 21:00", "4-10": "16:00 16:00",
		"3 Uhr": "15:00 15:00", "Ceremonia a las 8": "08:00 20:00", "11 o'clock": "11:00 23:00",
	} {
		file := []byte("ID;Date;Start;End\nw1;2027-06-05;" + cells)
		o := berlin
		o.Answers = map[string]string{"guesses": "later", "clock": "later"}
		if _, err := weddings.Read(file, o); err == nil || !strings.Contains(err.Error(), "the question clock is open") {
			t.Errorf("%s: got %v", cells, err)
		}
		var starts []string
		for _, answer := range []string{"am", "pm"} {
			o.Answers = map[string]string{"clock": answer}
			table, err := weddings.Read(file, o)
			if err != nil {
				t.Fatalf("%s: %v", cells, err)
			}
			starts = append(starts, strings.TrimSuffix(strings.TrimPrefix(table.Rows[0].Facts.Start, "2027-06-05T"), ":00+02:00"))
		}
		if got := strings.Join(starts, " "); got != want {
			t.Errorf("%s: got %s, want %s", cells, got, want)
		}
	}
}

func TestATimeKeepsItsZone(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ home, cells, want string }{ // date, start and end
		{"Europe/Berlin", "2027-06-05;3pm EDT;11pm", "2027-06-05T15:00:00-04:00 2027-06-05T23:00:00-04:00 America/New_York"},
		{"America/Chicago", "2027-06-05;3-10pm est", "2027-06-05T15:00:00-04:00 2027-06-05T22:00:00-04:00 America/New_York"},
		{"", "5 June 2027 3pm Pacific time", "2027-06-05T15:00:00-07:00  America/Los_Angeles"},
		{"America/Phoenix", "2027-06-05;3pm MST", "2027-06-05T15:00:00-07:00  America/Phoenix"},
		{"Asia/Kolkata", "2027-06-05;3pm IST", "2027-06-05T15:00:00+05:30  Asia/Kolkata"},
		{"Europe/London", "2027-06-05;3pm GMT", "2027-06-05T15:00:00+01:00  Europe/London"},
		{"Europe/Berlin", "2027-06-05;3pm GMT-4", "2027-06-05T15:00:00-04:00  "},
		{"Europe/Berlin", "2027-06-05;3pm IST", "a time zone that is not clear"},
		{"Europe/Berlin", "2027-06-05;3pm New York time", "a time zone that is not clear"},
		{"Europe/Berlin", "2027-06-05;3pm in Central Park", "2027-06-05T15:00:00+02:00  Europe/Berlin"},
		{"Europe/Berlin", "2027-06-05;13:00 UTC;21:00", "2027-06-05T15:00:00+02:00 2027-06-05T23:00:00+02:00 Europe/Berlin"},
		{"Europe/Berlin", ";2027-06-05 13:00:00+00;2027-06-05 23:00:00+00", "2027-06-05T15:00:00+02:00 2027-06-06T01:00:00+02:00 Europe/Berlin"},
		{"Europe/Berlin", ";2027-10-30T13:00:00Z;2027-10-31T00:30:00Z", "2027-10-30T15:00:00+02:00 2027-10-31T02:30:00+02:00 Europe/Berlin"},
		{"Europe/London", ";2027-06-05 13:00:00 GMT", "2027-06-05T14:00:00+01:00  Europe/London"},
		{"America/Denver", ";2027-06-06T01:00:00Z", "2027-06-05T19:00:00-06:00  America/Denver"},
		{"America/Denver", ";2027-06-06T01:00:00Z;23:00", "2027-06-05T19:00:00-06:00 2027-06-05T23:00:00-06:00 America/Denver"},
		{"America/Denver", "2027-06-06;01:00 UTC;04:00", "2027-06-05T19:00:00-06:00 2027-06-05T22:00:00-06:00 America/Denver"},
		{"Europe/Berlin", "2027-06-05;16:00;2027-06-05 02:00", "is not after the start"},
		{"", ";2027-06-05T13:00:00Z", "2027-06-05T13:00:00Z  "},
	} {
		table, err := weddings.Read([]byte("ID;Date;Start;End\nw1;"+c.cells), weddings.Options{TimeZone: c.home})
		if err != nil {
			if !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s: %v", c.cells, err)
			}
		} else if f := table.Rows[0].Facts; f.Start+" "+f.End+" "+f.TimeZone != c.want {
			t.Errorf("%s in %s: got %+v, want %s", c.cells, c.home, f, c.want)
		}
	}
}

func TestATimeInUTCLeavesAStoredWeddingItsZone(t *testing.T) {
	t.Parallel()
	o := berlin
	o.Stored = func(_, _, _ string) bool { return true }
	table, err := weddings.Read([]byte("ID;Start\nw1;2027-06-05T13:00:00Z"), o)
	if err != nil || table.Rows[0].Facts != (weddings.Facts{Start: "2027-06-05T15:00:00+02:00"}) {
		t.Errorf("got %+v, %v", table, err)
	}
}

func TestErrorsNameLineColumnAndValue(t *testing.T) {
	t.Parallel()
	basic := weddings.Options{TimeZone: "Europe/Berlin", Basic: true} // it asks no questions
	for cells, want := range map[string]string{
		"w1;03/04/2027":                  "line 2: Date: 03/04/2027 is ambiguous",
		"w1;1899-12-30":                  "is in the year 1899",
		"w1;2027-06-19 13pm":             "is not a date",
		"w1;19.06":                       `line 2: Date: "19.06" is not a date`,
		"w1;2027-06-19 25:00":            `line 2: Date: "2027-06-19 25:00" has an unreadable time`,
		"w1;2027-06-19;4:00":             `line 2: Start: "4:00" is ambiguous; write 04:00 or 16:00`,
		"w1;2027-06-19;after lunch":      `line 2: Start: "after lunch" is not a date or a time`,
		"w1;;16:00":                      `line 2: Start: "16:00" has no date`,
		"w1;2027-06-19;2027-06-20 16:00": "is not on the wedding's date",
		"w1;2027-06-19;16:00;11:00":      `line 2: End: "11:00" is not after the start`,
		"w1;2027-06-19;;3:00":            `line 2: End: "3:00" is ambiguous`,
		"w1;2027-06-19;11:00;11:30":      `line 2: End: "11:30" is ambiguous; write 11:30am or 11:30pm`,
		"w1;2027-03-27;16:00;02:30":      "when the clocks change",
		"w1;2027-10-30;16:00;02:30":      "when the clocks change",
		"w1;2027-06-19;;;EST":            `line 2: Zone: "EST" is not a time zone`,
		"w1;2027-06-19;;;;lots":          `line 2: Guests: "lots" is not a whole number`,
		"w1;2027-06-19;;;;;maybe":        `line 2: Status: "maybe" is not a status`,
		"w1;2027-06-19;;;;;;stray":       `line 2: the row has more cells than the header, and "stray"`,
		";2027-06-19":                    "line 2: ID: is empty",
		"w1":                             `line 2: ID: "w1" has no facts`,
		"w1;2027-06-19\nw1;2027-06-20":   `line 3: ID: "w1" also appears in line 2`,
		"":                               "there are no weddings",
	} {
		if _, err := weddings.Read([]byte("ID;Date;Start;End;Zone;Guests;Status\n"+cells), basic); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", cells, err, want)
		}
	}
	if _, err := weddings.Read([]byte("ID;Start\nw1;2027-06-19 16:00"), weddings.Options{}); err == nil || !strings.Contains(err.Error(), "has no time zone") {
		t.Errorf("without a time zone: %v", err)
	}
	if _, err := weddings.Read([]byte("ID;Place;Ort\nw1;Barn;Bath"), basic); err == nil || !strings.Contains(err.Error(), "skip one of the columns") {
		t.Errorf("with two places: %v", err)
	}
}

func TestReadsExcelDatesAndTimes(t *testing.T) {
	t.Parallel()
	f := excelize.NewFile()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(f.SetSheetRow("Sheet1", "A1", &[]any{"ID", "Date", "Start", "End", "Guests"}))
	must(f.SetSheetRow("Sheet1", "A2", &[]any{17, time.Date(2027, 4, 3, 0, 0, 0, 0, time.UTC), 16.5 / 24, time.Date(2027, 4, 4, 1, 20, 0, 0, time.UTC), 90}))
	clock, err := f.NewStyle(&excelize.Style{NumFmt: 18}) // h:mm AM/PM
	must(err)
	must(f.SetCellStyle("Sheet1", "C2", "C2", clock))
	raw, err := f.WriteToBuffer()
	must(err)
	table, err := weddings.Read(raw.Bytes(), berlin)
	must(err)
	if r := table.Rows[0]; r.ID != "17" || r.Facts.Start != "2027-04-03T16:30:00+02:00" || r.Facts.End != "2027-04-04T01:20:00+02:00" || *r.Facts.GuestCount != 90 {
		t.Errorf("got %+v", r)
	}
}

func TestAnAmbiguousStartInExcelIsAQuestion(t *testing.T) {
	t.Parallel()
	for hour, want := range map[int]string{4: "the question clock is open", 16: "<nil>"} {
		f := excelize.NewFile()
		err := cmp.Or(
			f.SetSheetRow("Sheet1", "A1", &[]any{"ID", "Start"}),
			f.SetSheetRow("Sheet1", "A2", &[]any{17, time.Date(2027, 4, 17, hour, 0, 0, 0, time.UTC)}),
		)
		format := "yyyy-mm-dd h:mm"
		style, styleErr := f.NewStyle(&excelize.Style{CustomNumFmt: &format})
		err = cmp.Or(err, styleErr, f.SetCellStyle("Sheet1", "B2", "B2", style))
		raw, writeErr := f.WriteToBuffer()
		if err = cmp.Or(err, writeErr); err != nil {
			t.Fatal(err)
		}
		if _, err := weddings.Read(raw.Bytes(), berlin); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("hour %d: got %v, want %s", hour, err, want)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add("w1;19.06.2027;4 pm;02:00;Europe/Paris;1.200")
	f.Add("w1;;2027-06-19T16:00:00Z;June 20, 2027 at noon")
	f.Add("w1;1/2/27 4pm;TBD\nw2;13/2/27\nw3;;2027-06-19 16:00:00 -0400;;;,")
	f.Fuzz(func(t *testing.T, cells string) {
		table, err := weddings.Read([]byte("ID;Date;Start;End;Zone;Guests\n"+cells), berlin)
		if err != nil {
			return
		}
		for _, r := range table.Rows {
			if _, wrong := event.ReadMoment(r.Facts.Start); r.ID == "" || r.Facts.Start != "" && wrong != nil {
				t.Errorf("accepted %+v", r)
			}
		}
	})
}
