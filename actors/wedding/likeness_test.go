package wedding_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/wedding"
)

func TestLikeness(t *testing.T) {
	t.Parallel()
	own := wedding.Entry{
		Key: "a", Couple: "Zoë & Malik", Start: "2027-06-12T15:00:00+02:00",
		Owners: []string{"supplierId=1"}, WeddingID: "a",
	}
	for name, c := range map[string]struct {
		change func(*wedding.Entry)
		want   wedding.Likeness
	}{
		"another spelling":      {func(e *wedding.Entry) { e.Couple = "malik und ZOE" }, wedding.SameCouple},
		"another partner":       {func(e *wedding.Entry) { e.Couple = "Zoë & Mats" }, wedding.Unlike},
		"a surname":             {func(e *wedding.Entry) { e.Couple = "Wedding Zoe & Malik Adeyemi" }, wedding.SameCouple},
		"a name and a supplier": {func(e *wedding.Entry) { e.Couple, e.Left = "Zoey / Malik", own.Owners }, wedding.Similar},
		"the same, two days later": {
			func(e *wedding.Entry) { e.Couple, e.Left, e.Start = "Zoey / Malik", own.Owners, "2027-06-14" }, wedding.Unlike,
		},
		"only a supplier":          {func(e *wedding.Entry) { e.Couple, e.Owners = "Uma and Kai", own.Owners }, wedding.Unlike},
		"a week earlier":           {func(e *wedding.Entry) { e.Start = "2027-06-05" }, wedding.SameCouple},
		"eight days later":         {func(e *wedding.Entry) { e.Start = "2027-06-20" }, wedding.Unlike},
		"no date yet":              {func(e *wedding.Entry) { e.Start = "" }, wedding.SameCouple},
		"postponed from elsewhere": {func(e *wedding.Entry) { e.Start, e.Former = "", []string{"2027-09-04"} }, wedding.Unlike},
		"the product's copy":       {func(e *wedding.Entry) { e.WeddingID = "b" }, wedding.SameCouple},
		"a second celebration":     {func(e *wedding.Entry) { e.WeddingID, e.Start = "b", "2027-06-11" }, wedding.Unlike},
		"an agency's":              {func(e *wedding.Entry) { e.Agency = "rose" }, wedding.Unlike},
		"a private record":         {func(e *wedding.Entry) { e.Private = "supplierId=1" }, wedding.Unlike},
		"itself":                   {func(e *wedding.Entry) { e.Key = "a" }, wedding.Unlike},
	} {
		other := wedding.Entry{Key: "b", Couple: own.Couple, Start: own.Start}
		c.change(&other)
		if own.Likeness(&other) != c.want || other.Likeness(&own) != c.want {
			t.Errorf("%s: want %d in both directions", name, c.want)
		}
	}
	if (&wedding.Entry{Key: "a"}).Likeness(&wedding.Entry{Key: "b"}) != wedding.Unlike {
		t.Error("weddings without names are twins")
	}
}
