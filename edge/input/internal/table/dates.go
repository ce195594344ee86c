package table

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"
)

var (
	yearFirst = regexp.MustCompile(`^(\d{4})[-/.](\d{1,2})[-/.](\d{1,2})$`)
	yearLast  = regexp.MustCompile(`^(\d{1,2})\s*[-/.]\s*(\d{1,2})\s*[-/.]\s*(\d{4}|\d{2})$`)
	named     = regexp.MustCompile(`^(?:(\d{1,2})(?:\.|er|st|nd|rd|th)?[ -]?(?:de |of )?(\pL+)\.?|(\pL+)\.? (\d{1,2})(?:st|nd|rd|th)?),?[ -](?:de )?(\d{4})$`)
	weekday   = regexp.MustCompile(`^(\pL+)\.?,? `)
	clock     = regexp.MustCompile(`[ T]\d{1,2}:\d{2}(:\d{2}(\.\d+)?)?( ?[AaPp][Mm])?$`)
)

// months maps month names, normalized by Plain, to months.
var months = func() map[string]time.Month {
	all := map[string]time.Month{}
	for i, names := range []string{
		"january jan januar janner janvier enero gennaio januari", "february feb februar fevrier febrero febbraio februari",
		"march mar marz mars marzo maart", "april apr avril abril aprile", "may mai mayo maggio mei", "june jun juni juin junio giugno",
		"july jul juli juillet julio luglio", "august aug aout agosto augustus", "september sep sept septembre septiembre settembre",
		"october oct okt oktober octobre octubre ottobre", "november nov novembre noviembre", "december dec dez dezember decembre diciembre dicembre",
	} {
		for _, name := range strings.Fields(names) {
			all[name] = time.Month(i + 1)
		}
	}
	return all
}()

// weekdays are the names that may precede a date, normalized by Plain.
var weekdays = strings.Fields("monday tuesday wednesday thursday friday saturday sunday mon tue wed thu fri sat sun " +
	"montag dienstag mittwoch donnerstag freitag samstag sonntag mo di mi do fr sa so lundi mardi mercredi jeudi vendredi samedi dimanche " +
	"lunes martes miercoles jueves viernes sabado domingo lunedi martedi mercoledi giovedi venerdi sabato domenica " +
	"maandag dinsdag woensdag donderdag vrijdag zaterdag zondag")

// ErrNotDate means that a cell has none of the forms of a date.
var ErrNotDate = errors.New("is not a date")

// Date converts a cell to the form 2027-06-12. It drops the time of day, unless the time has a UTC offset.
func (o Options) Date(c Cell) (string, error) {
	text := c.Words()
	if text == "" {
		return "", nil
	}
	if serial, err := strconv.ParseFloat(c.Raw, 64); err == nil && c.Raw != c.Text { // Excel stores dates as days since 1900
		at, err := excelize.ExcelDateToTime(serial, false)
		return at.Format(time.DateOnly), err
	}
	if _, err := time.Parse(time.RFC3339, text); err == nil {
		return text, nil
	}
	day := clock.ReplaceAllString(text, "")
	if m := weekday.FindStringSubmatch(day); len(m) > 1 && slices.Contains(weekdays, Plain(m[1])) {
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
	m := yearLast.FindStringSubmatch(day)
	if m == nil {
		return "", fmt.Errorf("%.40q %w; use a form such as 2027-06-12", text, ErrNotDate)
	}
	first, second, year := m[1], m[2], m[3]
	switch {
	case o.Dates == "dmy":
		return calendar(text, year, second, first)
	case o.Dates == "mdy":
		return calendar(text, year, first, second)
	case len(year) == 4 && (number(first) > 12 || first == second):
		return calendar(text, year, second, first)
	case len(year) == 4 && number(second) > 12:
		return calendar(text, year, first, second)
	}
	return "", fmt.Errorf("%s is ambiguous; specify whether the day (dmy) or the month (mdy) comes first, or use a form such as 2027-06-12", text)
}

func number(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}

func calendar(text, year, month, day string) (string, error) {
	y := number(year)
	if len(year) == 2 {
		y += 2000
	}
	at := time.Date(y, time.Month(number(month)), number(day), 0, 0, 0, 0, time.UTC)
	if int(at.Month()) != number(month) || at.Day() != number(day) {
		return "", fmt.Errorf("%.40q is not a valid calendar date", text)
	}
	return at.Format(time.DateOnly), nil
}
