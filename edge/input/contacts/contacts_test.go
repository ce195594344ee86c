package contacts_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/input/contacts"
	"github.com/wedsync/wedsync/edge/input/table"
)

func cards(all ...string) string {
	return strings.ReplaceAll("BEGIN:VCARD|"+strings.Join(all, "|END:VCARD|BEGIN:VCARD|")+"|END:VCARD|", "|", "\r\n")
}

var lists = map[string]struct{ file, want string }{
	"a company names the supplier": {
		"Company,Name,Category,E-mail\nFern & Moss,Rosa Lang,Florist,hi@fern.example\n,Kit Low,DJ,\n",
		"2 Fern & Moss Florist [hi@fern.example]\n3 Kit Low DJ []",
	},
	"headings and a mistake": {
		"Vendor;Phone;Email\nBANDS;;\nLarks;0171 5550123;\nTrio;;trio at example\n", "3 Larks [0171 5550123]\nline 4: Email: ",
	},
	"two numbers in a cell":       {"Name,Email,Phone\nKit,kit@example.com,\"0171 5550123, 030 5550100\"\n", "2 Kit [kit@example.com]\n"},
	"quotes under unknown titles": {"Who,Does\nKit,\"sound, light\"\n", "no header row"},
	"a card from an iPhone": {
		cards("VERSION:3.0|N:Lang;Rosa;;;|FN:Rosa Lang|ORG:Fern\\, Moss;Shop|item1.EMAIL;type=INTERNET;type=pref:hi@fern.example|" +
			"TEL;type=WORK;type=VOICE:030 5550100|TEL;type=CELL;type=VOICE:+49 171 5550123|PHOTO;ENCODING=b:AAAA| BBBB=="),
		"2 Fern, Moss [hi@fern.example +49 171 5550123]",
	},
	"cards from Android and Outlook": {
		cards("VERSION:2.1|N;CHARSET=UTF-8;ENCODING=QUOTED-PRINTABLE:Bl=C3=|=BChm;J=C3=B6rg;;;|TEL;CELL:+491715550123",
			"VERSION:2.1|FN;CHARSET=Windows-1252:Zo\xeb|ROLE:Cake|TEL;WORK;FAX:030 5550100|EMAIL;PREF;INTERNET:zoe@cake.example"),
		"2 Jörg Blühm [+491715550123]\n7 Zoë Cake [zoe@cake.example]",
	},
	"a card without an end": {
		"BEGIN:VCARD\nFN:Kit\n" + cards("VERSION:4.0|FN:Bea|TEL;VALUE=uri;TYPE=\"voice,cell\":tel:+1-202-555-0123"),
		"3 Bea [+1-202-555-0123]\nline 1: the card is incomplete",
	},
	"weddings":   {"Couple,Date,Email\nIda & Bo,2027-05-08,ida@example.com\n", "the file is a list of weddings"},
	"a calendar": {"BEGIN:VCALENDAR\nEND:VCALENDAR\n", "the file is a calendar"},
}

func TestInspect(t *testing.T) {
	t.Parallel()
	for name, c := range lists {
		table, err := contacts.Inspect([]byte(c.file), table.Options{})
		got := fmt.Sprint(err)
		if err == nil {
			got = ""
			for _, r := range table.Rows {
				got += strings.Join(strings.Fields(fmt.Sprintln(r.Line, r.Name, r.Role, r.Addresses)), " ") + "\n"
			}
			got += strings.Trim(fmt.Sprint(table.Mistakes), "[]")
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, c.want)
		}
	}
}

func TestCompanyDoesNotChangeADerivedID(t *testing.T) {
	t.Parallel()
	ids := map[string]bool{}
	for _, file := range []string{"Name,Role\nRosa,Florist", "Name,Company\nRosa,Fern", "Company,Role\nRosa,Florist"} {
		list, err := contacts.Inspect([]byte(file), table.Options{IDFrom: "name"})
		if err != nil {
			t.Fatal(err)
		}
		if len(list.Mistakes) > 0 {
			t.Fatal(list.Mistakes)
		}
		ids[list.Rows[0].ID] = true
	}
	if len(ids) != 1 {
		t.Errorf("the ids are %v", ids)
	}
}

func FuzzInspect(f *testing.F) {
	for _, c := range lists {
		f.Add([]byte(c.file))
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		if table, err := contacts.Inspect(file, table.Options{}); err == nil && len(table.Rows)+len(table.Mistakes) == 0 {
			t.Error("there is neither a supplier nor a mistake")
		}
	})
}
