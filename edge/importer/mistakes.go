package importer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// The question whether to go on without the rows that have mistakes, and its answers.
const (
	mistakesQuestion = "mistakes"
	answerSkip       = "skip"
	answerStop       = "stop"
)

// skipsMistakes reports whether the rows and cells that have mistakes are left out.
func (im *importer) skipsMistakes() bool {
	answer := im.Answers[mistakesQuestion]
	return answer == answerSkip || answer != answerStop && im.Checked && !im.Basic
}

// offerToSkip asks whether to import the valid weddings of a file that has mistakes.
func (im *importer) offerToSkip(valid int) {
	if valid > 0 && !im.skipsMistakes() {
		im.report.Questions = append(im.report.Questions, ImportQuestion{
			ID: mistakesQuestion, Text: "Import the rest of the file?", Choices: []ImportChoice{{answerSkip, "Yes, leave out what has a mistake"}},
		})
	}
}

// setMistakesAside reports the rows that compare has found a mistake in, or leaves them out.
func (im *importer) setMistakesAside() {
	report, lines := im.report, map[string]int{}
	var mistakes []string
	for _, r := range report.Weddings {
		if first := lines[r.wedding]; first > 0 && r.wedding != "" {
			r.mistake = fmt.Sprintf("%.40q is the same wedding as line %d; keep one row for each wedding", cmp.Or(r.Couple, r.ID), first)
		}
		if r.mistake != "" {
			mistakes = append(mistakes, fmt.Sprintf("line %d: %s", r.Line, r.mistake))
		}
		lines[r.wedding] = r.Line
	}
	valid := len(report.Weddings) - len(mistakes)
	switch n := len(mistakes); {
	case n == 0:
		return
	case valid > 0 && im.skipsMistakes():
		im.skippedMistakes = append(im.skippedMistakes, mistakes...)
		report.Weddings = slices.DeleteFunc(report.Weddings, func(r *ImportedRow) bool {
			if r.mistake != "" {
				report.Skipped = append(report.Skipped, ImportSkipped{r.Line, cmp.Or(r.Couple, r.ID), r.mistake})
			}
			return r.mistake != ""
		})
		return
	case n > importMistakes:
		mistakes = append(mistakes[:importMistakes], fmt.Sprintf("and %d more", n-importMistakes))
	}
	report.Mistakes = mistakes
	im.offerToSkip(valid)
}

// faults returns the report's mistakes, including those that are left out.
func (im *importer) faults() []string { return slices.Concat(im.report.Mistakes, im.skippedMistakes) }

// hasSkippedCell reports whether one of a row's cells is left out because of a mistake.
func (im *importer) hasSkippedCell(r *ImportedRow) bool {
	return slices.ContainsFunc(im.skippedMistakes, func(mistake string) bool { return strings.HasPrefix(mistake, fmt.Sprintf("line %d: ", r.Line)) })
}
