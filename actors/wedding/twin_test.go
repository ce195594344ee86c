package wedding_test

import (
	"testing"

	"github.com/wedsync/wedsync/actors/wedding"
)

func TestIsTwin(t *testing.T) {
	t.Parallel()
	own := wedding.Entry{Key: "a", Couple: "Zoë & Malik", Start: "2027-06-12T15:00:00+02:00", Kinds: wedding.Kinds{WeddingID: "a"}}
	for name, c := range map[string]struct {
		change func(*wedding.Entry)
		want   bool
	}{
		"another spelling":         {func(e *wedding.Entry) { e.Couple = "malik und ZOE" }, true},
		"another partner":          {func(e *wedding.Entry) { e.Couple = "Zoë & Mats" }, false},
		"a week earlier":           {func(e *wedding.Entry) { e.Start = "2027-06-05" }, true},
		"eight days later":         {func(e *wedding.Entry) { e.Start = "2027-06-20" }, false},
		"no date yet":              {func(e *wedding.Entry) { e.Start = "" }, true},
		"postponed from elsewhere": {func(e *wedding.Entry) { e.Start, e.Former = "", []string{"2027-09-04"} }, false},
		"the product's copy":       {func(e *wedding.Entry) { e.WeddingID = "b" }, true},
		"a second celebration":     {func(e *wedding.Entry) { e.WeddingID, e.Start = "b", "2027-06-11" }, false},
		"an agency's":              {func(e *wedding.Entry) { e.Agency = "rose" }, false},
		"a private record":         {func(e *wedding.Entry) { e.Private = "supplierId=1" }, false},
		"itself":                   {func(e *wedding.Entry) { e.Key = "a" }, false},
	} {
		other := wedding.Entry{Key: "b", Couple: own.Couple, Start: own.Start}
		c.change(&other)
		if own.IsTwin(&other) != c.want || other.IsTwin(&own) != c.want {
			t.Errorf("%s: want %t in both directions", name, c.want)
		}
	}
	if (&wedding.Entry{Key: "a"}).IsTwin(&wedding.Entry{Key: "b"}) {
		t.Error("weddings without names are twins")
	}
}
