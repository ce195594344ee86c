package importer

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/input/table"
	"github.com/wedsync/wedsync/edge/input/weddings"
)

const (
	// untickedKey is the key, among a layout's answers, of the checksums of the rows that a person has left out.
	untickedKey  = "unticked"
	untickedKept = 200 // for each layout
)

// rowChecksums identifies each line by its text, so that it can move within the file. Identical lines are numbered.
func rowChecksums(l *table.FileLayout) map[int]string {
	sums, seen := map[int]string{}, map[string]int{}
	for _, line := range slices.Sorted(maps.Keys(l.Lines)) {
		text := l.Lines[line]
		seen[text]++
		sums[line] = checksum(fmt.Sprintf("%d\n%s", seen[text], text))
	}
	return sums
}

// stillUnticked returns the lines that a person left out of an earlier import and has not ticked since. Ticking one answers its question.
func (im *importer) stillUnticked(t *weddings.Table) (lines []int, questions []weddings.Question) {
	if im.Step == "" || len(im.unticked) == 0 {
		return nil, nil
	}
	sums := rowChecksums(&t.Layout)
	for _, r := range t.Rows {
		id := fmt.Sprint(r.Line, ".booked")
		if !slices.Contains(im.unticked, sums[r.Line]) || im.Answers[id] == facts.Planned {
			continue
		}
		lines = append(lines, r.Line)
		questions = append(questions, weddings.Question{
			ID: id, Text: fmt.Sprintf("You left line %d out of an earlier import. Import it now?", r.Line), Answer: "skip",
			Choices: []weddings.Choice{{Value: facts.Planned, Label: "Import it"}, {Value: "skip", Label: "Leave it out"}},
		})
	}
	return lines, questions
}

// untickedAfter returns the value of untickedKey after the import. It keeps the rows of other files with the same layout.
func (im *importer) untickedAfter() string {
	all := slices.Clone(im.unticked)
	if im.Step != "" {
		sums := rowChecksums(im.report.Layout)
		for _, r := range im.report.Weddings {
			all = slices.DeleteFunc(all, func(sum string) bool { return sum == sums[r.Line] })
		}
		for _, s := range im.report.Skipped {
			if slices.Contains(im.Skip, s.Line) && !slices.Contains(all, sums[s.Line]) {
				all = append(all, sums[s.Line])
			}
		}
	}
	return strings.Join(all[max(len(all)-untickedKept, 0):], " ")
}
