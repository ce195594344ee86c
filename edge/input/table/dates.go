package table

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"
)

var (
	yearFirst = regexp.MustCompile(`^(\d{4})[-/.](\d{1,2})[-/.](\d{1,2})$`)
	named     = regexp.MustCompile(`(?i)^(?:(?:the |le )?(\d{1,2})(?:\.|er|st|nd|rd|th)?[ /-]?(?:de |of )?(\pL+)\.?|(\pL+)\.?[ /-](\d{1,2})(?:st|nd|rd|th)?)(?:,? |[,/-])(?:del? )?(\d{4}|\d{2})$`)
	weekday   = regexp.MustCompile(`^(\pL+)\.?,? `)
	clock     = regexp.MustCompile(`(?i)(?:T|,? (?:at |@ ?|um |à |a las |alle |om |- )?)\d{1,2}(?::\d\d(?::\d\d(?:\.\d+)?)?|h(?:\d\d)?|(?:[:.]\d\d){0,2} ?(?:[ap]\.?m\.?|uhr|uur))$`)
	digits    = regexp.MustCompile(`\d+`)
)

// months maps month names, normalized by Plain, to months.
var months = func() map[string]time.Month {
	all := map[string]time.Month{}
	for i, names := range []string{
		"january jan januar janner janvier janv enero ene gennaio gen januari", "february feb februar fevrier fevr fev febrero febbraio februari",
		"march mar marz maerz mrz mars marzo maart mrt", "april apr avril avr abril abr aprile", "may mai mayo maggio mag mei",
		"june jun juni juin junio giugno giu", "july jul juli juillet juil julio luglio lug", "august aug aout agosto ago augustus",
		"september sep sept septembre septiembre settembre set", "october oct okt oktober octobre octubre ottobre ott",
		"november nov novembre noviembre", "december dec dez dezember decembre diciembre dicembre dic",
	} {
		for name := range strings.FieldsSeq(names) {
			all[name] = time.Month(i + 1)
		}
	}
	return all
}()

// weekdays are the names that may precede a date, normalized by Plain.
var weekdays = strings.Fields("monday tuesday wednesday thursday friday saturday sunday mon tue tues wed thu thur thurs fri sat sun " +
	"montag dienstag mittwoch donnerstag freitag samstag sonntag mo di mi do fr sa so lundi mardi mercredi jeudi vendredi samedi dimanche " +
	"lunes martes miercoles jueves viernes sabado domingo lunedi martedi mercoledi giovedi venerdi sabato domenica " +
	"maandag dinsdag woensdag donderdag vrijdag zaterdag zondag lun mer jeu ven sam dim mie jue vie sab dom gio ma wo vr za zo")

// IsMonth reports whether a word is the name of a month, or its abbreviation.
func IsMonth(word string) bool { return months[Plain(word)] > 0 }

// IsWeekday is like IsMonth, for a day of the week.
func IsWeekday(word string) bool { return slices.Contains(weekdays, Plain(word)) }

// ErrNotDate means that a cell has none of the forms of a date.
var ErrNotDate = errors.New("is not a date")

// The years in which a wedding can be. Excel turns a time into a date in 1899, and a year into a date in 1905.
const firstYear, lastYear = 1950, 2199

// Timestamp parses a date and a time with a UTC offset, as databases export them.
func Timestamp(text string) (time.Time, bool) {
	for _, zone := range []string{" UTC", " GMT", " -0700", " -07:00", "Z07:00", "-0700", "-07"} {
		if at, err := time.Parse(time.DateTime+zone, text); err == nil {
			return at, at.Year() >= firstYear && at.Year() <= lastYear
		}
	}
	return time.Time{}, false
}

// Day is like Date for the field's own cell, and drops a time of day. It keeps only an RFC 3339 timestamp whole.
func (r *Record) Day(field string) (string, error) {
	c := r.Cell(field)
	text := c.Words()
	if c.Raw != c.Text {
		return r.Date(field, c)
	}
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		return text, checkYear(text, at.Year())
	}
	if at, ok := Timestamp(text); ok {
		return at.Format(time.DateOnly), nil
	}
	text = cmp.Or(clock.ReplaceAllString(text, ""), text)
	return r.Date(field, Cell{text, text})
}

// Date converts c, which is the field's cell or a part of it, to the form 2027-06-12.
func (r *Record) Date(field string, c Cell) (string, error) {
	text := c.Words()
	if text == "" {
		return "", nil
	}
	if serial, err := strconv.ParseFloat(c.Raw, 64); err == nil && c.Raw != c.Text {
		return storedDate(text, serial)
	}
	day := text
	if stored, _, _ := strings.Cut(c.Raw, "T"); c.Raw != c.Text && yearFirst.MatchString(stored) { // strict workbooks store ISO 8601
		day = stored
	}
	if m := weekday.FindStringSubmatch(day); len(m) > 1 && IsWeekday(m[1]) {
		day = day[len(m[0]):]
	}
	if m := yearFirst.FindStringSubmatch(day); m != nil {
		return calendar(text, m[1], m[2], m[3])
	}
	if m := named.FindStringSubmatch(day); m != nil {
		if month := months[Plain(m[2]+m[3])]; month > 0 {
			return calendar(text, m[5], strconv.Itoa(int(month)), m[1]+m[4])
		}
	}
	if m := onlyNumeric.FindStringSubmatch(day); m != nil {
		return r.table.numericDate(r.column[field], text, m)
	}
	return "", notDate(text)
}

func notDate(text string) error {
	return fmt.Errorf("%.40q %w; use a form such as 2027-06-12", text, ErrNotDate)
}

// storedDate converts a number that Excel displays as text. Excel stores dates as days since 1900, and nothing but
// the display distinguishes them from other numbers.
func storedDate(text string, serial float64) (string, error) {
	groups := digits.FindAllString(text, -1)
	shows := func(n float64) bool {
		return strings.HasPrefix(strings.Join(groups, ""), strconv.FormatFloat(n, 'f', 0, 64))
	}
	at, err := excelize.ExcelDateToTime(serial, false)
	implausible := err != nil || checkYear(text, at.Year()) != nil
	if implausible || shows(serial) || shows(math.Floor(serial)) {
		return "", notDate(text)
	}
	if at.Day() == 1 && !slices.ContainsFunc(groups, func(g string) bool { return number(g) == 1 || len(g) > 4 }) {
		return "", fmt.Errorf("%.40q has no day; enter the whole date, or leave the cell empty", text) // Excel stores June 2027 as June 1
	}
	return at.Format(time.DateOnly), nil
}

func checkYear(text string, year int) error {
	if year < firstYear || year > lastYear {
		return fmt.Errorf("%.40q is in the year %d; enter the wedding's date, or leave the cell empty", text, year)
	}
	return nil
}

func number(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

func calendar(text, year, month, day string) (string, error) {
	y := number(year)
	if len(year) == 2 {
		if y += 2000; y >= 2069 { // as in package time
			y -= 100
		}
	}
	at := time.Date(y, time.Month(number(month)), number(day), 0, 0, 0, 0, time.UTC)
	if int(at.Month()) != number(month) || at.Day() != number(day) {
		return "", fmt.Errorf("%.40q is not a valid calendar date", text)
	}
	return at.Format(time.DateOnly), checkYear(text, y)
}
