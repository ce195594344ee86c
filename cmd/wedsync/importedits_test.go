package main

import (
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/edge/importer"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// exported is the rows of one wedding in an export, below its header.
type exported [][]string

func (o *weddingOffice) exported(id string) exported {
	o.t.Helper()
	rows, err := csv.NewReader(strings.NewReader(o.send("", "GET", "/api/weddings.csv", ""))).ReadAll()
	if err != nil {
		o.t.Fatal(err)
	}
	return slices.DeleteFunc(rows, func(row []string) bool { return row[0] != "ID" && row[0] != id })
}

func (e exported) String() string {
	var b strings.Builder
	_ = csv.NewWriter(&b).WriteAll(e)
	return b.String()
}

// has reports whether a row has a value. Times are compared as the wall clock shows them.
func (e exported) has(title, value string) bool {
	column := slices.Index(e[0], title)
	return slices.ContainsFunc(e[1:], func(row []string) bool {
		return wallClock(strings.TrimPrefix(row[column], "'")) == wallClock(value)
	})
}

func wallClock(cell string) string {
	if strings.HasPrefix(cell, nextYear) {
		return cell[:min(len(cell), len("2027-06-12T15:00"))]
	}
	return cell
}

// editExport changes a column in one row or in all of them, and returns its title and the new value.
func editExport(random *rand.Rand, e exported, step int) (title, value string) {
	column := 1 + step%(len(e[0])-1)
	title = e[0][column]
	rows := e[1:]
	if ofSupplier := column >= slices.Index(e[0], "Role"); ofSupplier || random.IntN(3) == 0 {
		rows = rows[random.IntN(len(rows)):][:1]
	}
	old := rows[0][column]
	pick := func(values ...string) string {
		values = slices.DeleteFunc(values, func(v string) bool { return v == old })
		return values[random.IntN(len(values))]
	}
	switch title {
	case "Start": // the date or the hour, but never the offset
		value = pick(old[:5]+"02-13"+old[10:], old[:5]+"05-22"+old[10:], old[:11]+"11"+old[13:], old[:11]+"13"+old[13:])
	case "End":
		value = pick(old[:11]+"21"+old[13:], old[:11]+"22"+old[13:])
	case "Time zone":
		value = pick("Europe/Berlin", "Europe/Lisbon", "America/Chicago")
	case "Venue", "Room":
		value = pick("Barn", "Mill", "Hall")
	case "Guests", "Capacity":
		value = pick("80", "95", "120")
	case "Status":
		value = pick("planned", "cancelled", "postponed")
	case "Supplier email":
		value = fmt.Sprintf("new%d@example.com", random.Int())
	case "Supplier phone":
		value = fmt.Sprint("+4930555", 1000+random.IntN(9000))
	default:
		value = fmt.Sprint(title, " ", random.Int())
	}
	if clearable := slices.Contains([]string{"End", "Venue", "Room", "Guests", "Capacity"}, title); clearable && len(rows) == len(e)-1 && random.IntN(3) == 0 {
		value = ""
	}
	for _, row := range rows {
		row[column] = value
	}
	return title, value
}

// answerFor returns the answer that prefers an edit.
func answerFor(q importer.ImportQuestion, value string) string {
	for _, c := range q.Choices {
		if c.Value == "file" || c.Value == "clock" || strings.HasPrefix(c.Label, "Line") && strings.Contains(c.Label, wallClock(value)) {
			return c.Value
		}
	}
	return q.Choices[0].Value
}

func TestLongAnyEditOfAnExportIsAppliedOrAskedAbout(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	o := newWeddingOffice(t)
	o.withMail()
	const seeds = 39
	for seed := range seeds {
		random, id := rand.New(rand.NewPCG(uint64(seed), 0)), fmt.Sprint("w", seed)
		wedding := id + ",Ida & Bo,YEAR-06-19,15:00,23:00,Barn,Hall,80,120"
		o.imports(fmt.Sprintf("ID,Couple,Date,Start,End,Venue,Room,Guests,Capacity,DJ,DJ email,Band\n%s,Kit %[2]s,%[2]s@example.com,Larks %[2]s\n", wedding, id), importer.Import{})
		if random.IntN(2) == 0 { // the export then differs from what was imported
			o.has(o.send("", "PATCH", "/api/weddings/"+id, `{"place":"Mill","room":"Barn","guestCount":95}`))
		}
		file := o.exported(id)
		title, value := editExport(random, file, seed)

		in := importer.Import{Answers: map[string]string{}}
		report := o.imports(file.String(), in)
		for round := 0; report.Blocked() && round < 5; round++ {
			for _, q := range report.Questions {
				in.Answers[q.ID] = answerFor(q, value)
			}
			report = o.imports(file.String(), in)
		}
		after := o.exported(id)
		if report.DryRun || !after.has(title, value) || len(after) != len(file) {
			t.Errorf("seed %d: %s is not %q after importing\n%swhich gives\n%s%+v", seed, title, value, file, after, report)
			continue
		}
		for _, c := range report.Weddings[0].Changes {
			if column := map[string]string{"start": "Start", "end": "End", "place": "Venue", "room": "Room"}[c.Field]; column != "" && !after.has(column, c.New) {
				t.Errorf("seed %d: the preview has %+v, but the result is\n%s", seed, c, after)
			}
		}
		if again := o.imports(after.String(), importer.Import{}); again.Blocked() || again.Unchanged != 1 {
			t.Errorf("seed %d: the unedited export\n%sgives %+v", seed, after, again)
		}
	}
}
