package clients

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"
)

var (
	yearFirst = regexp.MustCompile(`^(\d{4})[-/.](\d{1,2})[-/.](\d{1,2})$`)
	yearLast  = regexp.MustCompile(`^(\d{1,2})\s*[-/.]\s*(\d{1,2})\s*[-/.]\s*(\d{4}|\d{2})$`)
	named     = regexp.MustCompile(`^(?:(\d{1,2})(?:\.|er)? ?(?:de )?(\pL+)|(\pL+) (\d{1,2})),? (?:de )?(\d{4})$`)
	clock     = regexp.MustCompile(`[ T]\d{1,2}:\d{2}(:\d{2}(\.\d+)?)?( ?[AaPp][Mm])?$`)
)

// months maps month names, normalized by plain, to months.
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

// date converts a cell to a profile's date format. It drops the time of day, unless the time has a UTC offset.
func (o Options) date(c cell) (string, error) {
	text := strings.Join(strings.Fields(c.text), " ")
	if text == "" {
		return "", nil
	}
	if serial, err := strconv.ParseFloat(c.raw, 64); err == nil && c.raw != c.text { // Excel stores dates as days since 1900
		at, err := excelize.ExcelDateToTime(serial, false)
		return at.Format(time.DateOnly), err
	}
	if _, err := time.Parse(time.RFC3339, text); err == nil {
		return text, nil
	}
	day := clock.ReplaceAllString(text, "")
	if m := yearFirst.FindStringSubmatch(day); m != nil {
		return calendar(text, m[1], m[2], m[3])
	}
	if m := named.FindStringSubmatch(day); m != nil {
		if month := months[plain(m[2]+m[3])]; month > 0 {
			return calendar(text, m[5], strconv.Itoa(int(month)), m[1]+m[4])
		}
	}
	m := yearLast.FindStringSubmatch(day)
	if m == nil {
		return "", fmt.Errorf("%.40q is not a date; use a form such as 2027-06-12", text)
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
