package weddings_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/wedsync/wedsync/edge/input/weddings"
)

var untidy = weddings.Options{TimeZone: "Europe/Berlin", WithoutIDs: true, Year: 2026}

// describe lists a table's weddings with their suppliers, and then its doubts.
func describe(t *weddings.Table) string {
	var lines []string
	for _, r := range t.Rows {
		guests := ""
		if r.Facts.GuestCount != nil {
			guests = fmt.Sprint(*r.Facts.GuestCount)
		}
		lines = append(lines, strings.Join(strings.Fields(fmt.Sprintln(r.Facts.Couple, r.Facts.Start, r.Facts.End, r.Facts.Place, guests, r.Facts.Status, t.Suppliers[r.Line])), " "))
	}
	return strings.Join(append(lines, t.Doubts...), "\n")
}

var layouts = map[string]struct{ file, want string }{
	"month headings, but not a wedding without a date": {
		"SEASON\n\nCouple,Date,Source\nMAY,,\nIda & Bo,2027-05-08\nKim & Lu,TBD,Fair\n",
		"Ida & Bo 2027-05-08 []\nKim & Lu []\n" + `line 4: "MAY" has no details, so it is read as a heading and skipped`,
	},
	"the date of the inquiry": {
		"Date,Bride & Groom,Big Day\n2026-10-03,Ida & Bo,2027-05-08\n", "Ida & Bo 2027-05-08 []",
	},
	"suppliers in columns": {
		"Couple,Date,Status,Florist,Florist email,Florist phone,Ice cream van,Ice cream van e-mail,Cake,Bride email\n" +
			"Ida & Bo,2027-05-08,Deposit paid,Rosa,Rosa@Bloom.example,0171 5550123,Scoop,hi@scoop.example,yes,ida@example.com\n",
		"Ida & Bo 2027-05-08 planned [{Rosa Florist Rosa@Bloom.example 0171 5550123 false} {Scoop Ice cream van hi@scoop.example false}]",
	},
	"one row for each supplier": {
		"Couple,Date,Vendor Type,Vendor Name,Email\nIda & Bo,2027-05-08,DJ,Kit,kit@example.com\n,,Band,Larks,\nIda & Bo,2027-05-08,Cake,Bea,\nKim & Lu,2027-05-15,,,\n",
		"Ida & Bo 2027-05-08 [{Kit DJ kit@example.com false} {Larks Band false} {Bea Cake false}]\nKim & Lu 2027-05-15 []",
	},
	"weddings in columns": {
		"Couple,Ida & Bo,Kim & Lu\nDate,2027-05-08,2027-05-15\nVenue,Barn,Mill\n", "Ida & Bo 2027-05-08 Barn []\nKim & Lu 2027-05-15 Mill []",
	},
	"estimates and ranges": {
		"Couple,Date,Time,Guests,Status\nIda & Bo,2027-05-08,4-10pm,~120,\nKim & Lu,2027-05-15,3pm (tbc),80-100,Postponed\n",
		"Ida & Bo 2027-05-08T16:00:00+02:00 2027-05-08T22:00:00+02:00 120 []\nKim & Lu 2027-05-15T15:00:00+02:00 postponed []\n" +
			`line 2: "~120" is read as 120` + "\n" +
			`line 3: "80-100" is not one number, so it is left out` + "\n" + `line 3: "3pm (tbc)" is read as 3pm, although it is not confirmed`,
	},
	"an escaped formula": {
		"Couple,Date,DJ,DJ phone\n'=Ida,2027-05-08,Kit,'+49 171 5550123\n", "=Ida 2027-05-08 [{Kit DJ +49 171 5550123 false}]",
	},
	"a calendar": {
		"BEGIN:VCALENDAR\r\nBEGIN:VEVENT\r\nSUMMARY:Ida & Bo\r\nDTSTART:20270508T130000Z\r\nDTEND:20270508T230000Z\r\nLOCATION:Barn\\, Kent\r\nEND:VEVENT\r\n" +
			"BEGIN:VEVENT\r\nSUMMARY:Kim & Lu\r\nDTSTART;VALUE=DATE:20270515\r\nDTEND;VALUE=DATE:20270516\r\nSTATUS:CANCELLED\r\nEND:VEVENT\r\n" +
			"BEGIN:VEVENT\r\nSUMMARY:Mo & Jo\r\nDTSTART;TZID=America/New_York:20270522T150000\r\nEND:VEVENT\r\n" +
			"BEGIN:VEVENT\r\nSUMMARY:Yoga\r\nDTSTART:20270101T080000Z\r\nRRULE:FREQ=WEEKLY\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n",
		"Ida & Bo 2027-05-08T15:00:00+02:00 2027-05-09T01:00:00+02:00 Barn, Kent []\nKim & Lu 2027-05-15 cancelled []\nMo & Jo 2027-05-22T15:00:00-04:00 []\n" +
			`"Yoga" repeats, so it is not a wedding and is skipped` + "\neach entry of the calendar is read as a wedding, with its title as the couple",
	},
}

func TestReadsUntidyLayouts(t *testing.T) {
	t.Parallel()
	for name, c := range layouts {
		if table, err := weddings.Inspect([]byte(c.file), untidy); err != nil || describe(table) != c.want {
			t.Errorf("%s: got %v\n%s\nwant\n%s", name, err, describe(table), c.want)
		}
	}
}

func TestUnknownTitlesAreReturnedWithTheError(t *testing.T) {
	t.Parallel()
	table, err := weddings.Inspect([]byte("Alpha,Beta\nIda,soon\n"), untidy)
	var got []string
	for _, c := range table.Columns {
		got = append(got, c.Title+"="+c.Field)
	}
	if err == nil || fmt.Sprint(got) != "[Alpha= Beta=]" {
		t.Errorf("got %v and %v", table.Columns, err)
	}
}

func TestStruckOutCellsAreLeftOut(t *testing.T) {
	t.Parallel()
	f := excelize.NewFile()
	struck, err := f.NewStyle(&excelize.Style{Font: &excelize.Font{Strike: true}})
	for i, row := range [][]any{{"Couple", "Date", "DJ"}, {"Ida & Bo", "2027-05-08", "Kit"}, {"Kim & Lu", "2027-05-15", "Kit"}} {
		err = cmp.Or(err, f.SetSheetRow("Sheet1", fmt.Sprint("A", i+1), &row))
	}
	err = cmp.Or(err, f.SetCellStyle("Sheet1", "A2", "A2", struck), f.SetCellStyle("Sheet1", "C3", "C3", struck))
	file, failed := f.WriteToBuffer()
	if err = cmp.Or(err, failed); err != nil {
		t.Fatal(err)
	}
	const want = "Kim & Lu 2027-05-15 []\n" + `line 2: "Ida & Bo" is struck out, so the row is skipped; to cancel a wedding, use a Status column` + "\n" + `line 3: "Kit" is struck out, so it is left out`
	if table, err := weddings.Inspect(file.Bytes(), untidy); err != nil || describe(table) != want {
		t.Errorf("got %v\n%s", err, describe(table))
	}
}

func FuzzInspect(f *testing.F) {
	for _, c := range layouts {
		f.Add([]byte(c.file))
	}
	for _, s := range readSamples(f) {
		f.Add([]byte(s.file))
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		if table, err := weddings.Inspect(file, untidy); err == nil && len(table.Rows)+len(table.Skipped)+len(table.Questions) == 0 {
			t.Error("there is neither a wedding nor an error")
		}
	})
}

func TestRowOfTotalsIsNamed(t *testing.T) {
	t.Parallel()
	table, err := weddings.Inspect([]byte("Couple,Date,Guests\nIda & Bo,2027-05-08,80\nTotal,,80\n"), untidy)
	if err != nil || len(table.Rows) != 1 || !strings.Contains(fmt.Sprint(table.Notes), "line 3 is a row of totals") {
		t.Errorf("got %v\n%s\nwith the notes %q", err, describe(table), table.Notes)
	}
}
