package table

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
)

// numeric matches a date that does not start with a four-digit year, such as 03/04/2027 or 3.4.27.
const numeric = `(\d{1,2})\s*([-/.])\s*(\d{1,2})\s*[-/.]\s*(\d{4}|\d{2})`

var (
	onlyNumeric = regexp.MustCompile(`^` + numeric + `$`)
	hasNumeric  = regexp.MustCompile(`(?:^| )` + numeric + `(?:$|[ ,T])`)
)

// ErrAmbiguous means that the order of a date's day and month is unknown.
var ErrAmbiguous = errors.New("is ambiguous")

// readings returns the dates that a match of numeric can mean, by the order of day, month and year.
func readings(m []string) map[string]string {
	first, separator, second, third := m[1], m[2], m[3], m[4]
	orders := map[string][3]string{"dmy": {third, second, first}, "mdy": {third, first, second}}
	twoDigitsEach := len(second) == 2 && len(third) == 2
	if separator != "." && number(first) > 12 && twoDigitsEach { // 27-06-12
		orders["ymd"] = [3]string{first, second, third}
	}
	all := map[string]string{}
	for order, parts := range orders {
		if day, err := calendar("", parts[0], parts[1], parts[2]); err == nil {
			all[order] = day
		}
	}
	return all
}

// dateStyle identifies the dates of one column that have the same separator. Dates with another separator may have
// been typed by another person, in another order.
type dateStyle struct {
	column    int
	separator string
}

// orderOf returns dmy or mdy if that is the only order that fits all dates of a style, and "" otherwise.
func (t *Table) orderOf(style dateStyle) string {
	if order, ok := t.orders[style]; ok {
		return order
	}
	t.orders[style] = ""
	orders, line := []string{"dmy", "mdy", "ymd"}, 0
	for _, row := range t.rows {
		if style.column >= len(row.Cells) || row.Cells[style.column].Raw != row.Cells[style.column].Text {
			continue // how Excel displays its own dates says nothing about typed ones
		}
		m := hasNumeric.FindStringSubmatch(row.Cells[style.column].Words())
		if len(m) == 0 || m[2] != style.separator {
			continue
		}
		days, before := readings(m), len(orders)
		if orders = slices.DeleteFunc(orders, func(order string) bool { return len(days) > 0 && days[order] == "" }); len(orders) < before {
			line = row.Line
		}
	}
	if len(orders) == 1 && orders[0] != "ymd" {
		t.orders[style] = orders[0]
		first := map[string]string{"dmy": "day", "mdy": "month"}[orders[0]]
		t.Note("ambiguous dates in the column %.40q are read with the %s first, because no other order fits its dates up to line %d", t.Columns[style.column].Title, first, line)
	}
	return t.orders[style]
}

// numericDate converts a match of numeric. The options, the date itself or the rest of its column must settle the order.
func (t *Table) numericDate(column int, text string, m []string) (string, error) {
	switch t.options.Dates {
	case "dmy":
		return calendar(text, m[4], m[3], m[1])
	case "mdy":
		return calendar(text, m[4], m[1], m[3])
	}
	days := readings(m)
	switch possible := slices.Compact(slices.Sorted(maps.Values(days))); {
	case len(possible) == 0:
		return calendar(text, m[4], m[3], m[1]) // for its error
	case len(possible) == 1 && days["dmy"]+days["mdy"] != "":
		return possible[0], nil
	}
	if day := days[t.orderOf(dateStyle{column, m[2]})]; day != "" {
		return day, nil
	}
	if day := days[t.UsualOrder]; day != "" {
		return day, nil
	}
	return "", fmt.Errorf("%s %w; specify whether the day (dmy) or the month (mdy) comes first, or use a form such as 2027-06-12", text, ErrAmbiguous)
}
