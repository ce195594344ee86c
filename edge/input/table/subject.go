package table

import (
	"regexp"
	"slices"
	"strings"
)

// The titles of a list of suppliers; see [Schema.Titles].
const (
	CompanyTitles = "supplier suppliername vendor vendorname dienstleister prestataire proveedor fornitore leverancier | " +
		"company companyname business businessname organization organisation organizationname organization1name firma firmenname unternehmen " +
		"entreprise societe empresa azienda ditta bedrijf bedrijfsnaam"
	TradeTitles = "role trade service category rolle gewerk metier categorie oficio categoria ruolo | " +
		"vendortype suppliertype vendorcategory suppliercategory servicetype services kategorie"
	MobileTitles = "mobile mobilenumber mobilephone cell cellphone handy handynummer mobil portable movil cellulare mobiel | " +
		"phone phonenumber telephone tel telefon telefono telefoon | phone1value businessphone"
)

var (
	// weddingWords are parts of a title or a value that is about a whole wedding.
	weddingWords = regexp.MustCompile(`couple|bride|groom|partner|wedding|hochzeit|braut|paar|marie|mariage|boda|novi[ao]|spos[aio]|matrimonio|bruid`)
	// momentWords are parts of the title of a run sheet's item.
	momentWords = regexp.MustCompile(`setup|arriv|ceremony|reception|cocktail|dinner|dance|speech|toast|cake|photos|portrait|firstlook|makeup|` +
		`aufbau|ankunft|trauung|empfang|essen|tanz|torte|ceremoni|cerimonia|diner|repas|danse|baile|llegada|ballo`)
	itemTitles = "activity item what task action programm programmpunkt ablauf activite actividad attivita"

	twoNames   = regexp.MustCompile(`(?i)\pL(?: ?[&+] ?| (?:and|und|et|y|e|en) )\pL`)
	anyDate    = regexp.MustCompile(`\d{1,4}[-./]\d{1,2}[-./]\d{1,4}|\pL\.?,? (?:\d\d?\pL*,? )?20\d\d`)
	timeOfDay  = regexp.MustCompile(`(?i)^\d\d?(?:[:.h]\d\d| ?[ap]\.?m)`)
	atSign     = regexp.MustCompile(`\w@\w`)
	recordDate = regexp.MustCompile(`added|created|updated|modified|since|last|expir|insur|birth`)
)

// sample is a column's title, normalized by Plain, and its first values.
type sample struct {
	title  string
	values []string
}

func (s sample) titled(titles string) bool {
	return s.title != "" && slices.Contains(strings.Fields(titles), s.title)
}

// share returns the fraction of the values that match a form.
func (s sample) share(form *regexp.Regexp, normalize func(string) string) float64 {
	return Share(s.values, func(value string) bool { return form.MatchString(normalize(value)) })
}

// Share returns the fraction of the items that pass a test, or 0 if there are none.
func Share[T any](items []T, test func(T) bool) float64 {
	n := 0
	for _, item := range items {
		if test(item) {
			n++
		}
	}
	return float64(n) / float64(max(1, len(items)))
}

func (s sample) mostly(form *regexp.Regexp) bool { return s.share(form, strings.TrimSpace) > 0.5 }

func (s sample) hasDates() bool { return s.mostly(anyDate) && !recordDate.MatchString(s.title) }
func (s sample) hasTimes() bool { return s.mostly(timeOfDay) && !s.mostly(anyDate) }

// hasMoments reports whether the values are what happens during a day, rather than a few kinds of event.
func (s sample) hasMoments() bool {
	distinct := len(slices.Compact(slices.Sorted(slices.Values(s.values))))
	return s.share(momentWords, Plain) >= 0.4 && 4*distinct > 3*len(s.values)
}

func (s sample) hasCouples() bool {
	// "Wedding party" and "Bride's room" are titles in run sheets, so only a title's end counts.
	titled := slices.ContainsFunc(weddingWords.FindAllStringIndex(s.title, -1), func(at []int) bool {
		return slices.Contains([]string{"", "s", "1", "2", "name", "names", "sname", "snames", "date", "sdatum", "id"}, s.title[at[1]:])
	})
	paired := s.share(twoNames, strings.TrimSpace) > 0.75 // "Hair and makeup" and "Fern & Moss" are rarer than that
	return titled || paired && !s.titled(CompanyTitles+" "+TradeTitles+" "+itemTitles)
}

// Outline says what a table seems to list, whatever the schema with which it has been read.
type Outline struct{ columns []sample }

// Outline samples the table.
func (t *Table) Outline() Outline {
	var o Outline
	for i, cells := range t.Sample() {
		o.columns = append(o.columns, sample{title: Plain(t.Columns[i].Title), values: Texts(cells)})
	}
	return o
}

func (o Outline) has(column func(sample) bool) bool { return slices.ContainsFunc(o.columns, column) }

func (o Outline) hasTitle(titles string) bool {
	return o.has(func(s sample) bool { return s.titled(titles) })
}

// ListsWeddings reports whether the table has couples and their dates.
func (o Outline) ListsWeddings() bool { return o.has(sample.hasCouples) && o.has(sample.hasDates) }

// ListsSuppliers reports whether the table has businesses and their addresses, but no couple, date or time.
func (o Outline) ListsSuppliers() bool {
	aboutWeddings := o.has(sample.hasDates) || o.has(sample.hasTimes) || o.hasTitle(DateTitles) ||
		o.has(func(s sample) bool { return s.hasCouples() && !s.titled(bareNames) })
	hasAddresses := o.hasTitle(EmailTitles+" "+MobileTitles) || o.has(func(s sample) bool { return s.mostly(atSign) })
	return !aboutWeddings && hasAddresses && o.hasTitle(CompanyTitles+" "+TradeTitles)
}

// daysOfWedding is the most dates that one run sheet is expected to have.
const daysOfWedding = 3

// IsRunSheet reports whether the table has the times of what happens at one wedding.
func (o Outline) IsRunSheet() bool {
	manyDays := func(s sample) bool {
		days := map[string]bool{}
		for _, value := range s.values {
			days[anyDate.FindString(value)] = true
		}
		return s.hasDates() && len(days) > daysOfWedding
	}
	if !o.has(sample.hasTimes) || o.has(manyDays) || o.has(func(s sample) bool { return s.hasCouples() && !s.titled(whoTitles) }) {
		return false
	}
	if at := slices.IndexFunc(o.columns, func(s sample) bool { return s.titled(wholeNames) }); at >= 0 {
		return o.columns[at].hasMoments() // these would become the couples
	}
	return o.hasTitle(itemTitles) || o.has(sample.hasMoments)
}

// whoTitles head a run sheet's column of people, which may well say "Bride & Groom".
const whoTitles = "who responsible people wer qui quien chi"

// IsName reports whether text could be a name, rather than a placeholder such as TBD.
func IsName(text string) bool {
	return Plain(text) != "" && !slices.Contains(placeholders, strings.ToLower(text))
}

// IsWeddingYear reports whether a cell may have a date in a year.
func IsWeddingYear(year int) bool { return year >= firstYear && year <= lastYear }
