package clients_test

import (
	"bytes"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/xuri/excelize/v2"
	"golang.org/x/text/encoding/charmap"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/input/clients"
	"github.com/wedsync/wedsync/edge/input/table"
)

var zoe = event.Profile{
	ClientID: "0017", Name: "Zoë Özdemir & Tom", Email: "zoe@example.com", Phone: "+49 151 2345678", WeddingDate: "2027-05-29", Venue: "Schloss; Garten", Notes: "vegan",
}

const german = "Hochzeiten 2027;;;;;;;\n\nKunden-Nr.;Paar;E-Mail;Telefon;Hochzeitsdatum;Ort;Bemerkungen;Farbe\n" +
	"0017;Zoë Özdemir & Tom;zoe@example.com;+49 151 2345678;29.05.2027;\"Schloss; Garten\";vegan;grün\n;;;;;;;\n"

func in16(text string) []byte {
	out := []byte("\xff\xfe")
	for _, u := range utf16.Encode([]rune(text)) {
		out = append(out, byte(u), byte(u>>8))
	}
	return out
}

func TestCommonCSVFormats(t *testing.T) {
	t.Parallel()
	latin, err := charmap.Windows1252.NewEncoder().String(german)
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		text    string
		options table.Options
		line    int
	}{
		"German":           {text: german, line: 4},
		"with a mark":      {text: "\uFEFF" + german, line: 4},
		"of an old Mac":    {text: strings.ReplaceAll(german, "\n", "\r"), line: 4},
		"UTF-16 with tabs": {text: string(in16(strings.ReplaceAll(strings.ReplaceAll(german, "Schloss;", "Schloss:"), ";", "\t"))), line: 4},
		"Windows-1252":     {text: latin, options: table.Options{Encoding: "windows-1252"}, line: 4},
		"French": {text: "sep=,\r\nNuméro client,Nom complet,Courriel,Téléphone,Date du mariage,Lieu,Remarques\r\n" +
			"0017,Zoë Özdemir & Tom,zoe@example.com,+49 151 2345678,29 mai 2027,Schloss; Garten,vegan\r\n", line: 3},
		"by option": {
			text: "Code,Who,E-mail,Cell,When,Where,Notes,Name\n0017,Zoë Özdemir & Tom,zoe@example.com,+49 151 2345678,05/29/27,Schloss; Garten,vegan,ours\n", line: 2,
			options: table.Options{Dates: "mdy", Columns: map[string]string{"Code": "clientId", "Who": "name", "When": "weddingDate", "Where": "venue", "Name": ""}},
		},
	} {
		got, err := clients.Read([]byte(c.text), c.options)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		want := zoe
		if strings.Contains(name, "tabs") {
			want.Venue = "Schloss: Garten"
		}
		if len(got.Profiles) != 1 || got.Profiles[0] != want || got.Lines[0] != c.line {
			t.Errorf("%s: %+v", name, got)
		}
	}
	got, err := clients.Read([]byte("ID,Vorname,Nachname,Braut,Bräutigam,Handy,Mobil,Notes,Comments\n1,Ada,Lovelace,,,,0170 1,a,b\n2,,,Eva,Max,1,2,,\n"), table.Options{})
	if err != nil || got.Profiles[0].Name != "Ada Lovelace" || got.Profiles[1].Name != "Eva & Max" || got.Profiles[0].Phone != "0170 1" || got.Profiles[0].Notes != "a\nb" {
		t.Errorf("names in parts: %+v, %v", got, err)
	}
}

func TestDatesAreNeverGuessed(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"2027-07-03": "2027-07-03", "2027/7/3": "2027-07-03", "31.12.2027": "2027-12-31", "12/31/2027": "2027-12-31", "5/5/2027": "2027-05-05",
		"3 July 2027": "2027-07-03", "Jul 3, 2027": "2027-07-03", "3. Juli 2027": "2027-07-03", "3 de julio de 2027": "2027-07-03", "1er août 2027": "2027-08-01",
		"2027-07-03 00:00:00": "2027-07-03", "31/12/2027 16:30": "2027-12-31", "2027-07-03T16:00:00+02:00": "2027-07-03T16:00:00+02:00",
		"03/07/2027": "ambiguous", "3.7.2027": "ambiguous", "31/12/27": "ambiguous", "30.02.2027": "calendar date", "summer": "is not a date", "46200": "is not a date",
	} {
		got, err := clients.Read([]byte("id;name;date\n1;A;"+text+"\n"), table.Options{})
		if err != nil {
			if !strings.HasPrefix(err.Error(), "line 2: date: ") || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: %v, not %s", text, err, want)
			}
		} else if got.Profiles[0].WeddingDate != want {
			t.Errorf("%s is %s, not %s", text, got.Profiles[0].WeddingDate, want)
		}
	}
	for order, want := range map[string]string{"dmy": "2027-07-03", "mdy": "2027-03-07"} {
		got, err := clients.Read([]byte("id;name;date\n1;A;03/07/27\n"), table.Options{Dates: order})
		if err != nil || got.Profiles[0].WeddingDate != want {
			t.Errorf("%s: %+v, %v", order, got, err)
		}
	}
}

func TestWrongTablesAreRefusedWithLineAndRemedy(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"id,name,email\n1,A,a@example.com\n\n2,,b@example.com\n3,C,c\n": "line 4: name: is missing\nline 5: email: ",
		"id,name\n1,A\n2,B\n1,C\n":                                      `line 4: id: "1" also appears in line 2`,
		"name,email\nA,a@example.com\n":                                 "line 1: no column found for clientId",
		"1,A,a@example.com\n":                                           "no header row",
		"id,name\n":                                                     "there are no clients below the header",
		"id,name\n1,Zo\xeb\n":                                           `line 2: "1,Zo?" is not UTF-8`,
		"id,name\n1,A\n2,the \"old\" mill\n":                            `line 3: unmatched "`,
		"\xD0\xCF\x11\xE0":                                              "the workbook is in the old Excel format",
		"PK\x03\x04":                                                    "the workbook cannot be read",
		"id,name\n" + strings.Repeat("1\n", table.MaxRows):              "there are more than 100000 rows",
		strings.Repeat(" ", table.MaxBytes+1):                           "the file is 32 MiB",
	} {
		if _, err := clients.Read([]byte(text), table.Options{}); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%.60q is refused with\n%v, not\n%s", text, err, want)
		}
	}
	for _, o := range []table.Options{{Dates: "ymd"}, {Encoding: "klingon"}, {Columns: map[string]string{"id": "number"}}, {Columns: map[string]string{"none": "name"}}} {
		if _, err := clients.Read([]byte("id,name\n1,A\n"), o); err == nil {
			t.Errorf("%+v is taken", o)
		}
	}
}

// workbook builds an Excel file with a date, a long number and a number with leading zeros.
func workbook(t *testing.T, from1904 bool, sheets ...string) []byte {
	t.Helper()
	f := excelize.NewFile()
	defer f.Close()
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	must(f.SetWorkbookProps(&excelize.WorkbookPropsOptions{Date1904: &from1904}))
	zeros, us := "0000", "m/d/yy"
	asID, err := f.NewStyle(&excelize.Style{CustomNumFmt: &zeros})
	must(err)
	asDate, err := f.NewStyle(&excelize.Style{CustomNumFmt: &us})
	must(err)
	for _, sheet := range sheets {
		_, err := f.NewSheet(sheet)
		must(err)
		must(f.SetSheetRow(sheet, "A1", &[]any{"Weddings"}))
		must(f.SetSheetRow(sheet, "A3", &[]any{"Client no.", "Names", "Phone", "Wedding date"}))
		must(f.SetSheetRow(sheet, "A4", &[]any{17, "Zoë", 4915123456789, time.Date(2027, 4, 3, 0, 0, 0, 0, time.UTC)}))
		must(f.SetCellStyle(sheet, "A4", "A4", asID))
		must(f.SetCellStyle(sheet, "D4", "D4", asDate))
	}
	var out bytes.Buffer
	must(f.Write(&out))
	return out.Bytes()
}

func TestExcelUsesDisplayedValues(t *testing.T) {
	t.Parallel()
	want := event.Profile{ClientID: "0017", Name: "Zoë", Phone: "4915123456789", WeddingDate: "2027-04-03"}
	got, err := clients.Read(workbook(t, false, "Couples"), table.Options{})
	if err != nil || len(got.Profiles) != 1 || got.Profiles[0] != want || got.Lines[0] != 4 {
		t.Errorf("%+v, %v", got, err)
	}
	if got, err := clients.Read(workbook(t, true, "Couples"), table.Options{}); err != nil || got.Profiles[0] != want {
		t.Errorf("dates since 1904: %+v, %v", got, err)
	}
	two := workbook(t, false, "2026", "2027")
	if _, err := clients.Read(two, table.Options{}); err == nil || !strings.Contains(err.Error(), "2026, 2027") {
		t.Errorf("two sheets: %v", err)
	}
	if got, err := clients.Read(two, table.Options{Sheet: "2027"}); err != nil || got.Profiles[0] != want {
		t.Errorf("one of two: %+v, %v", got, err)
	}
	if _, err := clients.Read(two, table.Options{Sheet: "2028"}); err == nil || !strings.HasPrefix(err.Error(), `there is no sheet "2028"`) {
		t.Errorf("none: %v", err)
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(german), "", "")
	f.Add([]byte("id\tname\n1\t\"a"), "dmy", "")
	f.Add([]byte("sep=;\nid;name;date\n1;b;1/2/27"), "mdy", "")
	f.Add([]byte("Nom;Prénom;Date;Wedding date;Tel\na;b;x;1/2/27;'1 x2\nc;d;;13-Feb-27 4pm\ne;f;;2/13/27;;"), "", "name")
	f.Add([]byte("Bride,Groom,Email\nZo\xeb,TBD,a@b.c ::: d@e.f"), "", "email")
	f.Fuzz(func(t *testing.T, text []byte, dates, idFrom string) {
		got, err := clients.Read(text, table.Options{Dates: dates, IDFrom: idFrom})
		if err != nil {
			return
		}
		seen := map[string]bool{}
		for i, p := range got.Profiles {
			if wrong := p.Check(); wrong != nil || got.Lines[i] < 1 || seen[p.ClientID] {
				t.Fatalf("%q: %+v: %v", text, p, wrong)
			}
			seen[p.ClientID] = true
		}
	})
}
