package address_test

import (
	"regexp"
	"strings"
	"testing"
	"unicode"

	"github.com/wedsync/wedsync/actors/event/address"
)

var parsed = []struct {
	text, country string
	kind          address.Kind
	value         string
}{
	{"+44 (0)20 7946 0958", "", address.Phone, "+442079460958"},
	{"+44 07700 900123", "", address.Phone, "+447700900123"},
	{"0033 6.39.98.01.88", "", address.Phone, "+33639980188"},
	{"(+33) 6 39 98 01 88", "US", address.Phone, "+33639980188"},
	{"\u202a+1\u00a0(212) 555\u20110100\u202c", "", address.Phone, "+12125550100"},
	{"'+43 664/1234567\n", "", address.Phone, "+436641234567"},
	{"+39 06 6981 2345", "", address.Phone, "+390669812345"},
	{"+225 07 01 23 45 67", "", address.Phone, "+2250701234567"},
	{"+52 1 55 1234 5678", "", address.Phone, "+5215512345678"},
	{"+1 500 555 0006", "", address.Phone, "+15005550006"},
	{"+999 1234", "", address.Phone, "+9991234"},
	{"0152 / 2881 7386", "de", address.Phone, "+4915228817386"},
	{"(0)152 28817386", "DE", address.Phone, "+4915228817386"},
	{"49 152 28817386", "DE", address.Phone, "+4915228817386"},
	{"07700 900123", "GB", address.Phone, "+447700900123"},
	{"06 6981 2345", "IT", address.Phone, "+390669812345"},
	{"(555) 555-0100", "US", address.Phone, "+15555550100"},
	{"1-212-555-0100", "CA", address.Phone, "+12125550100"},
	{"011 44 20 7946 0958", "US", address.Phone, "+442079460958"},
	{"0044 20 7946 0958", "US", address.Phone, "+442079460958"},
	{"0011 44 20 7946 0958", "AU", address.Phone, "+442079460958"},
	{" Ada.O'Neil@Venue.example\n", "", address.Email, "Ada.O'Neil@Venue.example"},
	{"Søren <søren@Blåbær.example>", "", address.Email, "søren@xn--blbr-roah.example"},
	{`"front desk"@venue.example`, "", address.Email, `"front desk"@venue.example`},
	{"ida@mail_relay", "", address.Email, "ida@mail_relay"},
	{"BR.ENT.1349120865530274", "DE", address.WhatsAppUser, "BR.ENT.1349120865530274"},
}

func TestParse(t *testing.T) {
	t.Parallel()
	for _, c := range parsed {
		if a, err := address.Parse(c.text, c.country); err != nil || a.Kind != c.kind || a.Value != c.value {
			t.Errorf("%q in %q: got %+v, %v; want %s", c.text, c.country, a, err, c.value)
		}
	}
	if a, _ := address.ParseEmail(`"Neil, Ada" <ada@venue.example>`); a.Name != "Neil, Ada" {
		t.Errorf("display name %q", a.Name)
	}
}

func TestParseRejects(t *testing.T) {
	t.Parallel()
	for _, c := range [][2]string{
		{"", "DE"},
		{"Ada", ""},
		{"ada@", ""},
		{"a@b.example, c@d.example", ""},
		{"0152 28817386", ""},
		{"33639980188", ""},
		{"0152 28817386", "XX"},
		{"555-0100", "US"},
		{"1-800-FLOWERS", "US"},
		{"+1 212 555 0100 x12", "US"},
		{"+33 6 39 98 01 88 12 34 56", "FR"},
		{"06 39 98", "FR"},
	} {
		if a, err := address.Parse(c[0], c[1]); err == nil || !strings.Contains(err.Error(), c[0]) {
			t.Errorf("%q in %q: got %+v, %v", c[0], c[1], a, err)
		}
	}
}

// Hashes of these keys are stored in unreachable marks.
func TestKey(t *testing.T) {
	t.Parallel()
	for key, spellings := range map[string][]string{
		"442079460958":                {"+44 (0)20 7946 0958", "0044 20-7946-0958", "442079460958", "+44 020 7946 0958", "\u200e+44 20 7946 0958"},
		"02079460958":                 {"020 7946 0958"},
		"søren@xn--blbr-roah.example": {"SØREN@BLÅBÆR.example", "S. <søren@XN--BLBR-ROAH.example>", "søren@bla\u030abær.example"},
		"front desk@venue.example":    {`"Front Desk"@venue.example`},
		"FR.13491208655302741918":     {" FR.13491208655302741918"},
		"":                            {"", "Ada", "()"},
		"U024BE7LH":                   {"U024BE7LH"},
	} {
		for _, text := range spellings {
			if got := address.Key(text); got != key {
				t.Errorf("Key(%q) = %q, want %q", text, got, key)
			}
			if address.Same(text, spellings[0]) != (key != "") || address.Same(text, "+442079460959") {
				t.Errorf("Same is wrong for %q", text)
			}
		}
	}
}

var e164 = regexp.MustCompile(`^\+[1-9][0-9]{6,14}$`)

// sendable reports whether text has the form of an international number, whatever its country's numbering plan says.
func sendable(text string) bool {
	text = strings.Map(func(r rune) rune {
		if strings.ContainsRune("./()", r) || unicode.In(r, unicode.White_Space, unicode.Dash, unicode.Cf) {
			return -1
		}
		return r
	}, strings.Replace(text, "(0)", "", 1))
	return e164.MatchString(text) || strings.HasPrefix(text, "00") && e164.MatchString("+"+text[2:])
}

func FuzzParse(f *testing.F) {
	for _, c := range parsed {
		f.Add(c.text, c.country)
	}
	f.Fuzz(func(t *testing.T, text, country string) {
		a, err := address.Parse(text, country)
		if err != nil {
			if sendable(text) {
				t.Fatalf("an international number is rejected: %v", err)
			}
			return
		}
		if again, err := address.Parse(a.Value, ""); err != nil || again.Value != a.Value || again.Kind != a.Kind {
			t.Fatalf("%q is parsed as %q, and that as %q, %v", text, a.Value, again.Value, err)
		}
		if country == "" && !address.Same(text, a.Value) {
			t.Fatalf("%q has the key %q, but %q has %q", text, address.Key(text), a.Value, address.Key(a.Value))
		}
	})
}
