package planning

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/edge/importer"
)

// answerLater leaves the doubtful part of a file out, without settling its question.
const answerLater = "later"

// checkWith checks a file until answer has nothing more to say. An answer can raise further questions. answer returns ""
// to leave a question open.
func (r importRun) checkWith(ctx context.Context, in importer.Import, answer func(importPreview, importer.ImportQuestion) (string, error)) (importPreview, error) {
	in.Answers = maps.Collect(maps.All(in.Answers))
	for {
		report, err := sendImport(ctx, r.node, r.p, in)
		preview := importPreview{ImportReport: report, request: in}
		if err != nil {
			return preview, err
		}
		answered := false
		for _, q := range preview.Questions {
			if q.Answer != "" {
				continue
			}
			value, err := answer(preview, q)
			if err != nil {
				return preview, err
			}
			if value != "" && value != in.Answers[q.ID] {
				in.Answers[q.ID], answered = value, true
			}
		}
		if !answered {
			return preview, nil
		}
	}
}

// putOff answers for a caller who cannot be asked. It returns the answer that leaves the doubtful part out,
// or "" if there is none or --answer has a wrong value.
func (r importRun) putOff(_ importPreview, q importer.ImportQuestion) (string, error) {
	if given := r.Answer[q.ID]; q.Later != "" && given != "" {
		return "", cli.Usagef("%.40q is not an answer to this question:\n%s", given, strings.Join(cli.Convert(withChoices(q), cli.Plain), "\n")+nothingChanged)
	}
	if q.Later == "" {
		return "", nil
	}
	return answerLater, nil
}

// interview asks a question in the terminal, unless the file has mistakes that come first.
func (r importRun) interview(preview importPreview, q importer.ImportQuestion) (string, error) {
	if len(preview.Mistakes) > 0 && q.ID != "mistakes" {
		return "", nil
	}
	cli.ShowNotes(r.p.Out, preview.Mistakes)
	return r.ask(q)
}

// ask returns the choice whose number is typed. An empty line puts the question off, or else ends the command.
func (r importRun) ask(q importer.ImportQuestion) (string, error) {
	for _, line := range questionLines(q) {
		r.p.Say("%s", cli.Plain(line))
	}
	for i, c := range q.Choices {
		r.p.Say("  %d  %s", i+1, cli.Plain(c.Label))
	}
	for {
		if q.Later != "" {
			r.p.Say("Type a number, or press Enter to leave it out for now.")
		} else {
			r.p.Say("Type a number, or press Enter to stop.")
		}
		line, err := readLine(r.w.Stdin)
		n, _ := strconv.Atoi(line)
		switch {
		case n >= 1 && n <= len(q.Choices):
			return q.Choices[n-1].Value, nil
		case err != nil, line == "" && q.Later == "":
			return "", cli.Usage(errors.New(strings.Join(cli.Convert(withChoices(q), cli.Plain), "\n") + nothingChanged))
		case line == "":
			return answerLater, nil
		}
	}
}

// readLine reads no further than the end of a line, because the next line answers the next question.
func readLine(in io.Reader) (string, error) {
	var line []byte
	for b := make([]byte, 1); ; line = append(line, b[0]) {
		if _, err := io.ReadFull(in, b); err != nil || b[0] == '\n' {
			return strings.TrimSpace(string(line)), err
		}
	}
}

// questionLines returns a question's text and its details.
func questionLines(q importer.ImportQuestion) []string {
	lines := []string{q.Text}
	for _, detail := range q.Details {
		lines = append(lines, "  - "+detail)
	}
	return lines
}

// withChoices returns the lines of a question, with the flag for each answer.
func withChoices(q importer.ImportQuestion) []string {
	lines := questionLines(q)
	for _, c := range q.Choices {
		lines = append(lines, fmt.Sprintf("  --answer %s   %s", quotedForShell(q.ID+"="+c.Value), c.Label))
	}
	return lines
}

// quotedForShell returns an argument so that it can be pasted into a shell. A sheet's name can have any character.
func quotedForShell(argument string) string {
	isSpecial := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("=._-", r)
	}
	if !strings.ContainsFunc(argument, isSpecial) {
		return argument
	}
	return "'" + strings.ReplaceAll(argument, "'", `'\''`) + "'"
}

// unusedAnswers returns a note for each --answer whose question the file has not raised. It may have a typing mistake.
func (r importRun) unusedAnswers(report *importer.ImportReport) (notes []string) {
	for _, id := range slices.Sorted(maps.Keys(r.Answer)) {
		asked := slices.ContainsFunc(report.Questions, func(q importer.ImportQuestion) bool { return q.ID == id })
		appliesUnasked := id == "guesses" || id == "mistakes" || id == "dates"
		if !asked && !appliesUnasked {
			notes = append(notes, cli.Plain(fmt.Sprintf("--answer %.60s is ignored, because the file raises no question with that ID", id)))
		}
	}
	return notes
}

// leftOut returns notes on what an import leaves out, and on the answers that would change that.
func leftOut(report *importer.ImportReport) (notes []string) {
	for _, s := range report.Skipped {
		row := "the row"
		if s.Couple != "" {
			row = fmt.Sprintf("%.60q", s.Couple)
		}
		notes = append(notes, fmt.Sprintf("line %d: %s is left out: %s", s.Line, row, s.Reason))
	}
	for _, q := range report.Questions {
		values := strings.Join(cli.Convert(q.Choices, func(c importer.ImportChoice) string { return c.Value }), "|")
		at := slices.IndexFunc(q.Choices, func(c importer.ImportChoice) bool { return c.Value == q.Answer })
		switch {
		case q.Answer == answerLater:
			notes = append(notes, fmt.Sprintf("%s; to decide, pass --answer %s=%s", q.Later, q.ID, values))
			notes = append(notes, cli.Convert(q.Details, func(detail string) string { return "guess: " + detail })...)
		case at >= 0 && len(q.Choices) > 1:
			notes = append(notes, fmt.Sprintf("%s → %s (to change that, pass --answer %s=%s)", q.Text, q.Choices[at].Label, q.ID, values))
		}
	}
	return cli.Convert(notes, cli.Plain)
}
