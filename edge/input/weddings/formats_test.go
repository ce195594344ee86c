package weddings_test

import (
	"archive/zip"
	"bytes"
	"cmp"
	"fmt"
	"image"
	"image/jpeg"
	"image/png"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/wedsync/wedsync/edge/input/clients"
	"github.com/wedsync/wedsync/edge/input/contacts"
	"github.com/wedsync/wedsync/edge/input/schedule"
	"github.com/wedsync/wedsync/edge/input/table"
	"github.com/wedsync/wedsync/edge/input/weddings"
)

// mergedWorkbook returns a workbook whose second sheet has the lines of a table, with some ranges merged. Its first sheet is
// empty, and has other ranges.
func mergedWorkbook(t *testing.T, lines string, ranges ...string) []byte {
	t.Helper()
	f := excelize.NewFile()
	_, err := f.NewSheet("Season")
	err = cmp.Or(err, f.MergeCell("Sheet1", "C2", "C9"))
	for i, line := range strings.Split(lines, "\n") {
		err = cmp.Or(err, f.SetSheetRow("Season", fmt.Sprint("A", i+1), new(strings.Split(line, ","))))
	}
	for _, cells := range ranges {
		from, to, _ := strings.Cut(cells, ":")
		err = cmp.Or(err, f.MergeCell("Season", from, to))
	}
	file, failed := f.WriteToBuffer()
	if err = cmp.Or(err, failed); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

func TestMergedCells(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ lines, ranges, want string }{
		"one date for two weddings": {
			"Couple,Date,Venue\nIda & Bo,2027-05-08,Barn\n\nKim & Lu,,\nMo & Jo,,Mill", "B2:B4",
			"Ida & Bo 2027-05-08 Barn []\nKim & Lu 2027-05-08 []\nMo & Jo Mill []",
		},
		"rows that are only tall": {
			"Couple,Date,Invoice\n\nIda & Bo,2027-05-08,R17\n,,R18", "A1:A2 B1:B2 A3:A4 B3:B4", "Ida & Bo 2027-05-08 []",
		},
		"a wedding beside its suppliers": {
			"Couple,Date,Role,Vendor\nIda & Bo,2027-05-08,Music,Kit\n,,,Larks", "A2:A3 B2:B3 C2:C3",
			"Ida & Bo 2027-05-08 [{Kit Music false} {Larks Music false}]",
		},
		"a caption and a heading": {
			"Our season\nCouple,Date,Venue\nMAY\nIda & Bo,2027-05-08,Barn", "A1:C1 A3:C3",
			"Ida & Bo 2027-05-08 Barn []\n" + `line 3: "MAY" has no details, so it is read as a heading and skipped`,
		},
		"a header of two rows": {
			"Couple,Date,Florist,\n,,Name,Email\nIda & Bo,2027-05-08,Rosa,rosa@bloom.example", "A1:A2 B1:B2 C1:D1",
			"Ida & Bo 2027-05-08 [{Rosa Florist rosa@bloom.example false}]",
		},
		"a column after the last group": {
			"Couple,Date,Florist,,\n,,Name,Email,Guests\nIda & Bo,2027-05-08,Rosa,rosa@bloom.example,80", "A1:A2 B1:B2 C1:D1",
			"Ida & Bo 2027-05-08 80 [{Rosa Florist rosa@bloom.example false}]",
		},
		"weddings in columns": {
			"Couple,Ida & Bo,Kim & Lu\n\nDate,2027-05-08,2027-05-15\nVenue,Barn,", "B4:C4", "Ida & Bo 2027-05-08 Barn []\nKim & Lu 2027-05-15 Barn []",
		},
	} {
		table, err := weddings.Inspect(mergedWorkbook(t, c.lines, strings.Fields(c.ranges)...), untidy)
		if err != nil || describe(table) != c.want {
			t.Errorf("%s: got %v\n%s\nwant\n%s", name, err, describe(table), c.want)
		}
	}
}

func TestMergedCellsInARunSheet(t *testing.T) {
	t.Parallel()
	file := mergedWorkbook(t, "Time,What,Where\n14:00,Ceremony,Lawn\n14:30,,\n15:00,Photos,\n,Drinks,Terrace", "B2:B3", "C2:C4", "A4:A5")
	sheet, err := schedule.Read(file, schedule.Options{Knows: func(string) bool { return false }})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, item := range sheet.Items {
		got = append(got, fmt.Sprint(item.Start/60, " ", item.Title, " ", item.Place))
	}
	if want := "[14 Ceremony Lawn 15 Photos Lawn 15 Drinks Terrace]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func TestMergedCellsCountTowardsTheLimits(t *testing.T) {
	t.Parallel()
	lines := "Couple,Date,Venue\nIda & Bo,," + strings.Repeat("x", 30_000) + strings.Repeat("\nKim & Lu", 2300)
	if _, err := weddings.Read(mergedWorkbook(t, lines, "C2:C2400"), untidy); !strings.Contains(fmt.Sprint(err), "MiB of text") {
		t.Errorf("got %.200v", err)
	}
}

// archiveOf returns a ZIP file. Its arguments alternate between names and contents.
func archiveOf(t *testing.T, files ...string) string {
	t.Helper()
	var b bytes.Buffer
	archive := zip.NewWriter(&b)
	for i := 0; i < len(files); i += 2 {
		w, err := archive.Create(files[i])
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprint(w, files[i+1])
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestEmptyRowsDoNotCount(t *testing.T) {
	t.Parallel()
	const lines = "Couple,Date\nIda & Bo,2027-05-08\n"
	workbook := mergedWorkbook(t, lines)
	parts, err := zip.NewReader(bytes.NewReader(workbook), int64(len(workbook)))
	if err != nil {
		t.Fatal(err)
	}
	var files []string
	for _, part := range parts.File {
		var text bytes.Buffer
		r, _ := part.Open()
		text.ReadFrom(r)
		files = append(files, part.Name, strings.Replace(text.String(), "</sheetData>", `<row r="1048576" ht="20" customHeight="1"><c r="A1048576" s="0"/></row></sheetData>`, 1))
	}
	for _, file := range []string{archiveOf(t, files...), lines + strings.Repeat(",\n", table.MaxRows)} {
		if table, err := weddings.Inspect([]byte(file), untidy); err != nil || describe(table) != "Ida & Bo 2027-05-08 []" {
			t.Errorf("%.4q: got %v\n%s", file, err, describe(table))
		}
	}
}

func TestUnsupportedFormatsAreNamedByEveryReader(t *testing.T) {
	t.Parallel()
	var photo, screenshot, locked bytes.Buffer
	picture := image.NewGray(image.Rect(0, 0, 4, 4))
	if err := cmp.Or(jpeg.Encode(&photo, picture, nil), png.Encode(&screenshot, picture), excelize.NewFile().Write(&locked, excelize.Options{Password: "rings"})); err != nil {
		t.Fatal(err)
	}
	const compound = "\xD0\xCF\x11\xE0\xA1\xB1\x1A\xE1"
	for _, c := range []struct{ file, format, remedy string }{
		{archiveOf(t, "mimetype", "application/vnd.oasis.opendocument.spreadsheet"), "(.ods)", "save it as"},
		{archiveOf(t, "Index/Document.iwa", "x"), "Numbers", "Export To"},
		{archiveOf(t, "_rels/.rels", "", "word/document.xml", ""), "(.docx)", "copy its table"},
		{archiveOf(t, "_rels/.rels", "", "xl/workbook.bin", ""), "(.xlsb)", "save it as"},
		{archiveOf(t, "weddings.ics", "BEGIN:VCALENDAR"), "ZIP archive", "unpack it"},
		{compound + "W\x00o\x00r\x00k\x00b\x00o\x00o\x00k\x00", "(.xls)", "save it as"},
		{compound + "W\x00o\x00r\x00d\x00D\x00o\x00c\x00u\x00m\x00e\x00n\x00t\x00", "(.doc)", "copy its table"},
		{locked.String(), "has a password", "without the password"},
		{"%PDF-1.7\n1 0 obj", "PDF", "the spreadsheet that it was made from"},
		{photo.String(), "picture", "type its rows"},
		{screenshot.String(), "picture", "type its rows"},
		{"\x00\x00\x00\x18ftypheic\x00\x00", "picture", "type its rows"},
		{`{\rtf1\ansi`, "(.rtf)", "copy its table"},
		{"\ufeff\r\n<html><table>", "web page", "open it in Excel"},
		{"SQLite format 3\x00\x10\x00\x00\xff", "neither a spreadsheet nor text", "save it as"},
	} {
		file := []byte(c.file)
		_, weddingsErr := weddings.Read(file, untidy)
		_, clientsErr := clients.Read(file, table.Options{})
		_, contactsErr := contacts.Inspect(file, table.Options{})
		_, scheduleErr := schedule.Read(file, schedule.Options{})
		for _, err := range []error{weddingsErr, clientsErr, contactsErr, scheduleErr} {
			if text := fmt.Sprint(err); !strings.Contains(text, c.format) || !strings.Contains(text, c.remedy) {
				t.Errorf("%s: got %v", c.format, err)
			}
		}
	}
}

func TestOtherListsArePointedToTheirPlace(t *testing.T) {
	t.Parallel()
	const runSheet, suppliers = "run sheet", "Suppliers page"
	for file, want := range map[string]string{
		"Time,What,Where,Who\n10:00,Hair and makeup,Suite,Bride & maids\n2pm,Vows,Lawn,Ida & Bo\n":                          runSheet,
		"Name,Date,Start,Venue\nCeremony,2027-05-08,14:00,Lawn\nCake cutting,2027-05-08,21:00,Hall\nCars,2027-05-08,23:00,": runSheet,
		"Uhrzeit;Programm;Ort\n14:00;Trauung;Kirche\n":                                                                      runSheet,
		"Name,Category,Email,Location\nFern & Moss,Florist,hi@fern.example,Bath\n":                                          suppliers,
		"Company,Phone,Date added\nTonspur,0171 5550123,2026-01-05\n":                                                       suppliers,
		"BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Rosa\r\nEND:VCARD\r\n":                                                            suppliers,

		"Name,Date,Start,Venue\nSmith,2027-05-08,11:00,Barn\nJones,2027-05-08,15:00,Barn\n":         "",
		"Name,Date,Start,Type\nSmith,2027-05-08,11:00,Ceremony\nJones,2027-05-08,15:00,Reception\n": "",
		"Name,Date,Start\nIda & Bo ceremony,2027-05-08,11:00\nKim & Lu ceremony,2027-05-08,15:00\n": "",
		"Couple,Date,Start\nDance,2027-05-08,11:00\n":                                               "",
		"Couple,Role,Vendor,Vendor email\nSmith,DJ,Kit,kit@example.com\n":                           "",
		"Name,Date,Category,Vendor,Vendor email\nSmith,2027-05-08,DJ,Kit,kit@example.com\n":         "",
	} {
		_, err := weddings.Inspect([]byte(file), untidy)
		if text := fmt.Sprint(err); want != "" && !strings.Contains(text, want) || want == "" && strings.Contains(text, "the file is") {
			t.Errorf("%q: got %v, want %q", file, err, want)
		}
	}
}
