package wedding

import (
	"slices"
	"time"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Likeness says whether two weddings are possible duplicates, which a supplier would take for the same wedding.
type Likeness int

// The degrees of likeness.
const (
	Unlike     Likeness = iota
	Similar             // they share a name and a supplier, but may be two couples'
	SameCouple          // they have the same names
)

// How far apart the dates of possible duplicates can be. A duplicate often has the wrong day.
const (
	sameCoupleSpan = 7 * 24 * time.Hour
	similarSpan    = 24 * time.Hour
)

// minNameChars is the length from which one shared word makes two names similar.
const minNameChars = 3

// Likeness compares two weddings. Those of different agencies are always Unlike.
func (e *Entry) Likeness(other *Entry) Likeness {
	private := e.Private != "" || other.Private != ""
	if private || e.Key == other.Key || e.Agency != other.Agency {
		return Unlike
	}
	apart, dated := e.distance(other)
	identified := e.WeddingID != "" && other.WeddingID != "" // the product tells a couple's celebrations apart
	sameDay := dated && apart == 0
	if apart > sameCoupleSpan || identified && !sameDay {
		return Unlike
	}
	likeness := compareNames(e.Couple, other.Couple)
	if likeness != Similar {
		return likeness
	}
	adjacent := dated && apart <= similarSpan
	if adjacent && !identified && e.sharesSupplier(other) {
		return Similar
	}
	return Unlike
}

// distance returns the time between the nearest dates of two weddings. It reports false if either has never had a date.
func (e *Entry) distance(other *Entry) (least time.Duration, dated bool) {
	for _, own := range e.knownDays() {
		for _, theirs := range other.knownDays() {
			if d := own.Sub(theirs).Abs(); !dated || d < least {
				least, dated = d, true
			}
		}
	}
	return least, dated
}

// knownDays returns the wedding's date or, if it is postponed, its former dates.
func (e *Entry) knownDays() []time.Time {
	days := e.Former
	if e.Start != "" {
		days = []string{e.Day()}
	}
	return collect.Map(days, func(text string) time.Time {
		day, _ := time.Parse(time.DateOnly, text) // an entry has only valid dates
		return day
	})
}

func (e *Entry) sharesSupplier(other *Entry) bool {
	return slices.ContainsFunc(slices.Concat(e.Owners, e.Left), func(key string) bool {
		return slices.Contains(other.Owners, key) || slices.Contains(other.Left, key)
	})
}

// compareNames returns the likeness that the names of two couples allow. One of them may add words, such as a surname.
func compareNames(a, b string) Likeness {
	own, theirs := facts.NameWords(a), facts.NameWords(b)
	shared := collect.Filter(own, func(word string) bool { return slices.Contains(theirs, word) })
	extends := len(shared) >= 2 && len(shared) == min(len(own), len(theirs))
	switch {
	case extends, len(own) > 0 && slices.Equal(own, theirs):
		return SameCouple
	case slices.ContainsFunc(shared, func(word string) bool { return utf8.RuneCountInString(word) >= minNameChars }):
		return Similar
	}
	return Unlike
}
