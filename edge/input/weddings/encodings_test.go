package weddings_test

import (
	"fmt"
	"strings"
	"testing"

	"golang.org/x/text/encoding/ianaindex"

	"github.com/wedsync/wedsync/edge/input/weddings"
)

func encoded(t *testing.T, text, name string) []byte {
	t.Helper()
	e, err := ianaindex.IANA.Encoding(name)
	if err != nil {
		t.Fatal(err)
	}
	raw, err := e.NewEncoder().Bytes([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

func seasonOf(couple string) string { return "Couple,Date\n" + couple + ",2027-06-05\n" }

func inspectAs(raw []byte, encoding string) (*weddings.Table, error) {
	o := untidy
	o.Encoding = encoding
	return weddings.Inspect(raw, o)
}

func TestALegacyEncodingIsChosenByItsSample(t *testing.T) {
	t.Parallel()
	for name, couple := range map[string]string{
		"windows-1252": "Zoë & René", "macintosh": "Zoë & René", "ibm850": "Søren & René", "cp850": "Zoë & René", "cp437": "Zoë & René",
		"windows-1250": "Michał & Żaneta", "windows-1254": "Ayşe & Çağlar", "windows-1251": "Ольга & Иван", "shift_jis": "太郎 & 花子",
	} {
		calendar := calendarFile(calendarEntry("UID:1|SUMMARY:" + couple + "|DTSTART:20270605"))
		for _, file := range []string{seasonOf(couple), calendar} {
			raw := encoded(t, file, name)
			refused, err := inspectAs(raw, "")
			if err == nil || len(refused.Rows) > 0 {
				t.Errorf("%s is read without its name: %s", name, describe(refused))
			}
			choice := "none"
			for _, e := range refused.Layout.Encodings {
				if e.Sample == strings.Replace(couple, " & ", ", ", 1) {
					choice = e.Name
				}
			}
			for _, encoding := range []string{name, choice} {
				if table, err := inspectAs(raw, encoding); err != nil || !strings.HasPrefix(describe(table), couple+" 2027-06-05") {
					t.Errorf("%s as %s: got %v\n%s", name, encoding, err, describe(table))
				}
			}
		}
	}
}

func TestANamedEncodingMustFit(t *testing.T) {
	t.Parallel()
	zoe := seasonOf("Zoë & René")
	for _, c := range []struct{ file, name, want string }{
		{string(encoded(t, zoe, "windows-1252")), "utf-8", "line 2: the file is not utf-8"},
		{string(encoded(t, seasonOf("Jürgen & Bo"), "cp850")), "windows-1252", "line 2: the file is not windows-1252"},
		{zoe, "windows-1252", "the file is Unicode, not windows-1252"},
		{"\ufeff" + zoe, "windows-1252", "the file is Unicode, not windows-1252"},
		{zoe + "Ren\xe9e & Bo,2027-06-12\n", "windows-1252", "has garbled letters"},
		{zoe, "klingon", "unknown encoding"},
		{string(encoded(t, seasonOf("Ida & Bo"), "utf-16le")), "", "has a null character"},
		{string(encoded(t, zoe, "utf-16le")), "utf-16le", "<nil>"},
		{"\ufeff" + zoe, "utf-8", "<nil>"},
		{seasonOf("Ida & Bo"), "windows-1252", "<nil>"},
	} {
		if _, err := inspectAs([]byte(c.file), c.name); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%q as %s: got %v, want %s", c.file, c.name, err, c.want)
		}
	}
}

func TestGarbledLettersAreAMistake(t *testing.T) {
	t.Parallel()
	for _, couple := range []string{"ZoÃ« & JÃ¶rg", "Ã–zlem & Bo", "MichaÅ‚ & Bo", "Å\u0081ucja & Bo", "Ð˜Ð²Ð°Ð½ & Bo", "Oâ€™Neil & Bo", "Zo\ufffd & Bo"} {
		if _, err := inspectAs([]byte(seasonOf(couple)), ""); !strings.Contains(fmt.Sprint(err), "line 2: Couple: ") {
			t.Errorf("%s: got %v", couple, err)
		}
	}
	for _, couple := range []string{"JOÃO & INÊS", "JOSÉ’S & BO", "Ângela & Åsa", "Çağlar & Öykü", "Þórður & Bo"} {
		if table, err := inspectAs([]byte(seasonOf(couple)), ""); err != nil || describe(table) != couple+" 2027-06-05 []" {
			t.Errorf("%s: got %v\n%s", couple, err, describe(table))
		}
	}
}
