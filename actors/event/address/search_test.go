package address_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event/address"
)

// inDatabase runs a search as its exported fields describe it.
func inDatabase(s *address.Search, text string) bool {
	if s.Fold {
		text = strings.ToLower(text)
	}
	return slices.ContainsFunc(regexp.MustCompile(s.Pattern).FindAllStringSubmatch(text, -1), func(found []string) bool {
		return slices.Contains(s.Names, regexp.MustCompile(s.Ignored).ReplaceAllString(found[len(found)-1], ""))
	})
}

func TestSearch(t *testing.T) {
	t.Parallel()
	const none, here, both = 0, 1, 2 // where the mention is found
	for _, c := range []struct {
		address, text string
		want          int
	}{
		{"+442079460958", "ring +44 (0)20 7946 0958 2 days before", both},
		{"+44 (0)20 7946 0958", "550 442079460958 has no WhatsApp", both},
		{"+44 020 7946 0958", "(+44)20.7946.0958 or +44 20 7946 0959", both},
		{"+442079460958", "Tel.\u202a0044\u202f20\u20137946\u20130958\u202c", here},
		{"+442079460958", "+44 20 7946 09581", none},
		{"+442079460958", "020 7946 0958", none},
		{"søren@blåbær.example", "550 <søren@xn--blbr-roah.example>: unknown", both},
		{"søren@xn--blbr-roah.example", "Write to Søren@Blåbær.example.", both},
		{"søren@blåbær.example", "«søren@bla\u030abær.example»", here},
		{"søren@blåbær.example", "søren@blaabaer.example", none},
		{"ada@venue.example", "“ada@venue.example”—thanks", here},
		{"ada@venue.example", "https://crm.example/find?mail=ada@venue.example&page=2", here},
		{"ada@venue.example", "連絡先：ada@venue.exampleまで", here},
		{"ada@venue.example", "'ada@venue.example'", both},
		{"neil@venue.example", "o'neil@venue.example", none},
		{"ada@venue.example", "von.ada@venue.example, ada@venue.example-hall.org, ada@venue.exampleé", none},
		{`"front desk"@venue.example`, `to "Front Desk"@venue.example, today`, here},
		{"BR.1349120865530274", "user BR.1349120865530274.", both},
		{"BR.1349120865530274", "BR.13491208655302741", none},
		{"U024BE7LH", "<@U024BE7LH> has left", both},
		{"#flowers", "#flowers", both},
		{"#flowers", "so many #flowers", none},
	} {
		s, err := address.NewSearch(c.address)
		if err != nil {
			t.Fatal(err)
		}
		if got := s.In(c.text); got != (c.want != none) || c.want == both && !inDatabase(s, c.text) {
			t.Errorf("%s in %q: %t here and %t in the database", c.address, c.text, got, inDatabase(s, c.text))
		}
	}
	for _, wrong := range []string{"", "USA", "#\xff", "00", "123456", "a b@c.example", "+33 6 12 34 56 78 90 12 34"} {
		if _, err := address.NewSearch(wrong); err == nil {
			t.Errorf("%q is accepted", wrong)
		}
	}
}

func TestSpellings(t *testing.T) {
	t.Parallel()
	for _, c := range [][3]string{
		{"0152 28817386", "DE", "+4915228817386 015228817386"},
		{"+49 (0)152 28817386", "DE", "+4915228817386 015228817386"},
		{"+49 (0)152 28817386", "AT", "+4915228817386"},
		{"+49 152 28817386", "", "+4915228817386"},
		{"33639980188", "", "33639980188"},
		{"33639980188", "DE", "+4933639980188 033639980188 33639980188"},
		{"+1 212 555 0100", "CA", "+12125550100 2125550100"},
		{"Søren <s@blåbær.example>", "DK", "s@xn--blbr-roah.example"},
	} {
		if all, err := address.Spellings(c[0], c[1]); err != nil || strings.Join(all, " ") != c[2] {
			t.Errorf("%q in %q: %q, %v", c[0], c[1], all, err)
		}
	}
}

func FuzzSearch(f *testing.F) {
	for _, c := range parsed {
		f.Add(c.text, c.country)
	}
	f.Fuzz(func(t *testing.T, text, country string) {
		all, err := address.Spellings(text, country)
		a, invalid := address.Parse(text, "")
		if invalid != nil || len(text) > 254 {
			return
		}
		if err != nil {
			t.Fatal(err)
		}
		s, err := address.NewSearch(all[0])
		if err != nil || country == "" && (!s.In(text) || !s.In("<"+a.Value+"> is unknown")) {
			t.Fatalf("%q, searched as %q, is not found: %v", text, all[0], err)
		}
	})
}
