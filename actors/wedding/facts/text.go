package facts

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Fold returns text in lower case and without accents, for searching.
func Fold(text string) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII }) {
		return strings.ToLower(text)
	}
	return unaccented.Replace(strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFD.String(text)))
}

// unaccented replaces the letters that Unicode does not decompose.
var unaccented = strings.NewReplacer("ß", "ss", "ø", "o", "æ", "ae", "œ", "oe", "ł", "l", "đ", "d", "ð", "d", "þ", "th", "ı", "i")

// ceremonySlugs holds the names of the ceremony in each language.
var ceremonySlugs = func() (slugs []string) {
	for _, label := range Declared(Start).Label {
		slugs = append(slugs, Fold(label), "wedding-"+Fold(label), "the-"+Fold(label))
	}
	return slugs
}()

// Slug returns the ID for a title, which is Ceremony for any name of the ceremony.
func Slug(title string) string {
	id := strings.Join(strings.FieldsFunc(Fold(title), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }), "-")
	if slices.Contains(ceremonySlugs, id) {
		return Ceremony
	}
	if len(id) > 48 {
		id = fmt.Sprintf("%.48s", id)
	}
	return cmp.Or(id, "item")
}

// IsCeremony reports whether a title means the ceremony, in any language.
func IsCeremony(title string) bool { return Slug(title) == Ceremony }

// IsVenueRole reports whether a participant's role means the venue, in any language.
func IsVenueRole(role string) bool {
	words := strings.Split(Slug(role), "-")
	for _, label := range Declared(Place).Label {
		if slices.Contains(words, Fold(label)) {
			return true
		}
	}
	return slices.Contains(words, "location")
}

// CeremonyTitles returns the titles for which IsCeremony is true, in lower case and with hyphens between their words.
func CeremonyTitles() []string { return slices.Sorted(slices.Values(ceremonySlugs)) }

// fillers are the words in a couple's name that do not identify it. It is read-only.
var fillers = strings.Fields("and und et y e mr mrs van von der del couple wedding hochzeit mariage boda matrimonio")

// NameWords returns the sorted words that identify a couple, without case and accents.
func NameWords(couple string) []string {
	words := strings.FieldsFunc(Fold(couple), func(r rune) bool { return !unicode.In(r, unicode.Letter, unicode.Number, unicode.Mark) })
	words = slices.DeleteFunc(words, func(word string) bool { return slices.Contains(fillers, word) })
	slices.Sort(words)
	return slices.Compact(words)
}

// FirstFree returns the first of name, name-2, name-3 and so on that is not taken.
func FirstFree(name string, taken func(string) bool) string {
	free := name
	for n := 2; taken(free); n++ {
		free = name + "-" + strconv.Itoa(n)
	}
	return free
}
