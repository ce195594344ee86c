package clients_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/wedsync/wedsync/edge/input/clients"
	"github.com/wedsync/wedsync/edge/input/table"
)

// describe returns the error, or the values of each profile except its id, followed by the notes.
func describe(text string, o table.Options) string {
	table, err := clients.Read([]byte(text), o)
	if err != nil {
		return "error: " + err.Error()
	}
	var all []string
	for _, p := range table.Profiles {
		all = append(all, strings.Join(strings.Fields(fmt.Sprintln(p.Name, p.Email, p.Phone, p.WeddingDate, p.Venue, p.Notes)), " "))
	}
	return strings.Join(append(all, table.Notes...), " / ")
}

// expect compares each table's description. A wanted text that ends in "…" is a prefix.
func expect(t *testing.T, o table.Options, cases map[string]string) {
	t.Helper()
	for text, want := range cases {
		got := describe(text, o)
		if prefix, cut := strings.CutSuffix(want, "…"); got != want && (!cut || !strings.HasPrefix(got, prefix)) {
			t.Errorf("%.200q:\n got %s\nwant %s", text, got, want)
		}
	}
}

func TestNamesKeepAllParts(t *testing.T) {
	t.Parallel()
	expect(t, table.Options{}, map[string]string{
		"ID;Name;Vorname\n1;Krüger;Ida\n2;Offen;":                                   "Ida Krüger / Offen",
		"ID;Prénom;Nom\n1;Thomas;Thomas":                                            "Thomas Thomas",
		"ID;Nome;Cognome\n1;Sara;De Luca":                                           "Sara De Luca",
		"ID;Nombre;Primer apellido;Segundo apellido\n1;Inés;Ruiz;Gil":               "Inés Ruiz Gil",
		"ID;Voornaam;Tussenvoegsel;Naam\n1;Els;van der;Meer":                        "Els van der Meer",
		"ID;Name Braut;Vorname Braut;Bräutigam\n1;Roth;Ida;Jan Falk":                "Ida Roth & Jan Falk",
		"ID,Bride’s Name,Groom's Name\n1,Ida Roth,Jan Falk\n2,Eva,TBD":              "Ida Roth & Jan Falk / Eva",
		"ID,First Name,Last Name,Partner First Name,Partner Last Name\n1,A,B,Cy,Do": "A B & Cy Do",
		// The column has the whole name.
		"ID;Name;Vorname\n1;Ida Krüger;Ida":                "Ida Krüger",
		"ID,Name,Surname\n1,Ida Roth,Roth":                 "Ida Roth",
		"ID,Name,First name,Last name\n1,The Roths,Ida,Ro": "The Roths",
		"ID,Couple,First name\n1,The Roths,Ida":            "The Roths",
		"ID,Name,Groom\n1,Ida and Jan,Jan Falk":            "Ida and Jan",
		"ID,Name,Couple\n1,Ida,Ida & Jan\n2,Eva,":          "Ida & Jan / Eva",
	})
	expect(t, table.Options{Columns: map[string]string{"Name": "name"}}, map[string]string{"ID;Name;Vorname\n1;Studio K;Ida": "Studio K"})
}

func TestMostSpecificTitleWins(t *testing.T) {
	t.Parallel()
	expect(t, table.Options{}, map[string]string{
		"ID,Name,Date,Wedding date\n1,A,2026-01-05,2028-09-02\n2,B,yesterday,": `A 2028-09-02 / B / the column "Date" is ignored, because weddingDate is read from "Wedding date"`,
		"ID;Name;Ort;Hochzeitsort\n1;A;Kiel;Gut Au":                            "A Gut Au / the column…",
		"ID,Name,Date\n1,A,2028-09-02":                                         "A 2028-09-02",
		"ID,Name,Date,Date\n1,A,2028-09-02,2028-09-02\n2,B,,2028-09-09":        "A 2028-09-02 / B 2028-09-09",
		"ID,Name,Date,Date\n1,A,2026-01-05,2028-09-02":                         `error: line 2: Date: "2026-01-05" differs from "2028-09-02"…`,
		"ID,Name,Home Phone,Mobile Phone\n1,A,11,22\n2,B,33,":                  "A 22 / B 33",
	})
	expect(t, table.Options{Columns: map[string]string{"Big day": "weddingDate"}}, map[string]string{
		"ID,Name,Wedding date,Big day\n1,A,2026-01-05,2028-09-02": "A 2028-09-02 / …",
	})
	if got, err := clients.Read([]byte("ID,Client ID,Name\n1,k7,A"), table.Options{}); err != nil || got.Profiles[0].ClientID != "k7" || got.Columns[0].Field != "" {
		t.Errorf("two ids: %+v, %v", got, err)
	}
}

func TestShiftedRowsAreRefused(t *testing.T) {
	t.Parallel()
	const header, refused = "ID,Name,Venue,Notes\n", "error: line 2: the row has more cells than the header…"
	expect(t, table.Options{}, map[string]string{
		header + "1,A,Barn, Bath,vegan":           refused,
		header + "1,A,Barn, Bath,":                refused,
		header + "1,A,Barn,Bath,\n2,B,Inn,":       refused,
		"ID,Name,Venue,Notes,\n1,A,Barn,Bath,veg": refused,
		header + `1,A,"Barn, Bath",vegan`:         "A Barn, Bath vegan",
		header + "1,A,Barn,vegan,\n2,B,,,":        "A Barn vegan / B",
		header + "1,A\n2,B,Inn,":                  "A / B Inn",
		"ID,Name,,\n1,A,,a side note":             "A",
	})
}

func TestDatesAsTyped(t *testing.T) {
	t.Parallel()
	cases := map[string]string{}
	for want, texts := range map[string][]string{
		"A 2028-09-23": {
			"September 23rd, 2028", "Sat, 23 Sep 28", "23-Sep-28", "23RD SEPT. 2028", "9/23/28", "23.09.28", "Sep 23, 2028 at 3 p.m.", "23.9.2028, 15.30 Uhr",
			"2028-09-23 23:00:00 -0700", "2028-09-23 00:00:00 UTC", "samedi 23 septembre 2028 à 15h30", "\u200e9/\u200e23/\u200e2028",
		},
		"A":                      {"TBD", "t.b.c.", "N/A", "To be confirmed", "noch offen", "0/0/00"},
		"error: line 2: Date: …": {"September 2028", "2028", "16:00", "Sep 23", "12/30/1899", "1905-07-20", "28-09-23", "Sep 23, 2028 or 2029", "maybe"},
	} {
		for _, text := range texts {
			cases["ID;Name;Date\n1;A;"+text] = want
		}
	}
	expect(t, table.Options{}, cases)
}

func TestColumnSettlesDateOrder(t *testing.T) {
	t.Parallel()
	const first, ambiguous = "ID;Name;Date\n1;A;02/09/28\n", "error: line 2: Date: 02/09/28 is ambiguous…"
	expect(t, table.Options{}, map[string]string{
		first + "2;B;23/09/28":                    `A 2028-09-02 / B 2028-09-23 / ambiguous dates in the column "Date" are read with the day first, because no other order fits its dates up to line 3`,
		first + "2;B;9/23/2028 16:00":             `A 2028-02-09 / B 2028-09-23 / ambiguous dates in the column "Date" are read with the month first…`,
		first + "2;B;03/09/28":                    ambiguous,
		first + "2;B;23.09.2028":                  ambiguous,
		first + "2;B;23/09/2028\n3;C;9/23/28":     ambiguous,
		"ID;Name;Date;Paid\n1;A;02/09/28;9/23/28": ambiguous,
	})
	expect(t, table.Options{Dates: "dmy"}, map[string]string{first + "2;B;9/23/28": `error: line 3: Date: "9/23/28" is not a valid calendar date`})
}

func TestExcelNumbersAreNotDates(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		value        float64
		format, want string
	}{
		{47019, "d-mmm", "A 2028-09-23"},
		{47019.75, "yyyy-mm-dd hh:mm", "A 2028-09-23"},
		{46997, "d mmmm yyyy", "A 2028-09-01"},
		{46997, "yyyymmdd", "A 2028-09-01"},
		{46997, "mmm-yy", `error: line 2: Date: "Sep-28" has no day…`},
		{0.625, "hh:mm", `error: line 2: Date: "15:00" is not a date…`},
		{2028, "yyyy-mm-dd", `error: line 2: Date: "1905-07-20" is not a date…`},
		{2028, "#,##0", `error: line 2: Date: "2,028" is not a date…`},
		{47019, `"$"#,##0.00`, `error: line 2: Date: "$47,019.00" is not a date…`},
	} {
		f := excelize.NewFile()
		style, err := f.NewStyle(&excelize.Style{CustomNumFmt: &c.format})
		var out strings.Builder
		for _, err := range []error{
			err, f.SetSheetRow("Sheet1", "A1", &[]any{"ID", "Name", "Date"}), f.SetSheetRow("Sheet1", "A2", &[]any{1, "A", c.value}),
			f.SetCellStyle("Sheet1", "C2", "C2", style), f.Write(&out), f.Close(),
		} {
			if err != nil {
				t.Fatal(err)
			}
		}
		expect(t, table.Options{}, map[string]string{out.String(): c.want})
	}
}

func TestContactDetailsAsExported(t *testing.T) {
	t.Parallel()
	const phone = "ID;Name;Phone;Notes\n1;A;"
	expect(t, table.Options{}, map[string]string{
		phone + "\u202d+44\u00a020 7946\u20110018\u202c": "A +44 20 7946-0018",
		phone + "'+44 20;TBD":                            "A +44 20 TBD",
		phone + "555-0199 ext. 7;vegan":                  "A 555-0199 vegan Phone extension: 7",
		phone + "n/a":                                    "A",
		phone + "4.42079E+11":                            "error: line 2: phone: …",
		"ID,Name,E-mail 1 - Label,E-mail 1 - Value,Phone 1 - Value\n1,A,Work,a@example.org ::: b@example.org,11 ::: 22":    "A a@example.org 11",
		"ID,Project Name,Full Name,Client Email,Project Date,Booked Date,Venue Name\n1,P,A,a@example.org,2028-09-23,x,Inn": "A a@example.org 2028-09-23 Inn",
	})
}

func TestDerivedIDs(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ from, text, want string }{
		{"email", "Name,Email\nIda,ida@example.org", "id-ebb04c0ee85f2fc399cb"},
		{"email", "E-mail 1 - Value;Vorname;Name\nnew@example.org;Bo;Li\n IDA@example.org ::: i@example.org;Ida;Falk", "id-ebb04c0ee85f2fc399cb"},
		{"name", "Name,Phone\nZoë Roth,1", "id-acf04301b396fe8aa081"},
		{"name", "Nom;Prénom\nLi;Bo\nROTH;Zoe\u0308", "id-acf04301b396fe8aa081"},
	} {
		got, err := clients.Read([]byte(c.text), table.Options{IDFrom: c.from})
		if err != nil || got.Profiles[len(got.Profiles)-1].ClientID != c.want {
			t.Errorf("%q: %+v, %v", c.text, got, err)
		}
	}
	expect(t, table.Options{IDFrom: "email"}, map[string]string{
		"Name,Email\nA,a@example.org\nB,b@example.org\nC,A@example.org": `error: line 4: Email: "A@example.org" also appears in line 2, so both rows would get the same id…`,
		"Name,Email\nA,TBD":                "error: line 2: Email: is empty…",
		"Name,Phone\nA,1":                  "error: line 1: no column found for email…",
		"ID,Name,Email\n1,A,a@example.org": `error: line 1: the column "ID" already has ids…`,
	})
	expect(t, table.Options{IDFrom: "venue"}, map[string]string{"Name,Venue\nA,Inn": `error: ids cannot be derived from "venue"…`})
}
