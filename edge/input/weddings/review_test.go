package weddings_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/wedsync/wedsync/edge/input/table"
	"github.com/wedsync/wedsync/edge/input/weddings"
)

func fieldsOf(l table.FileLayout) string {
	var all []string
	for _, c := range l.Columns {
		all = append(all, c.Key+"="+c.Field)
	}
	return strings.Join(all, " ")
}

func TestAReviewListsEverySheetAndColumn(t *testing.T) {
	t.Parallel()
	f := excelize.NewFile()
	for name, rows := range map[string][][]any{
		"Diary":   {{"", "Date", "Name"}, {"Una & Per", "2027-05-08", "Crew A", "", "", 70}, {"Choir Dinner", "2027-05-09", "Crew B"}},
		"Archive": {{"Staff party", "2025-05-01"}, {"Wen & Ola", "2025-05-10"}},
	} {
		_, err := f.NewSheet(name)
		for i, row := range rows {
			err = cmp.Or(err, f.SetSheetRow(name, fmt.Sprint("A", i+1), &row))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	file, err := f.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		sheet        string
		columns      map[string]string
		fields, want string
	}{
		{"", nil, "#A=couple Date=date Name= #F=", "Una & Per | 2027-05-08\nleft out: line 3"},
		{"", map[string]string{"#A": "couple", "#F": "guestCount"}, "#A=couple Date=date Name= #F=guestCount", "Una & Per | 2027-05-08 | 70\nleft out: line 3"},
		{"", map[string]string{"#A": ""}, "#A= Date=date Name=couple #F=", "Crew A | 2027-05-08\nCrew B | 2027-05-09"},
		{"", map[string]string{"#Z": "room"}, "", "mistake"},
		{"Archive", nil, "Column A=couple Column B=date", "Wen & Ola | 2025-05-10\nleft out: line 1"},
		{"Sheet1", nil, "", "mistake"},
	} {
		o := untidy
		o.Review, o.Sheet, o.Columns = true, c.sheet, c.columns
		table, err := weddings.Inspect(file.Bytes(), o)
		if got := outcome(table, err); got != c.want || fieldsOf(table.Layout) != c.fields || len(table.Layout.Sheets) != 3 {
			t.Errorf("sheet %q with %v: got\n%s\nfrom %+v", c.sheet, c.columns, got, table.Layout)
		}
	}
}

func TestTooManyColumnsAreRefusedWithTheLimit(t *testing.T) {
	t.Parallel()
	_, err := weddings.Inspect([]byte("Couple,Date"+strings.Repeat(",More", 999)+"\nUna & Per,2027-05-08\n"), untidy)
	if err == nil || !strings.Contains(err.Error(), "1000 columns") {
		t.Errorf("got %v", err)
	}
}

func TestReadingEndsOnceTheCallerHasGone(t *testing.T) {
	t.Parallel()
	done := make(chan struct{})
	close(done)
	o := untidy
	o.Done = done
	if _, err := weddings.Inspect([]byte("Couple,Date\nUna & Per,2027-05-08\n"), o); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}
