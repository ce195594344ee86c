package weddings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/edge/input/table"
)

// Question is something that only the planner can decide. Until she has, its doubtful part is left out.
type Question struct {
	ID      string
	Text    string
	Details []string // a list that follows the text
	Choices []Choice
	Answer  string // from [Options.Answers], or a confirmed guess; "" while the question is open
	Later   string // describes what the answer "later" leaves out; "" if the question cannot be put off

	guess   string // the likeliest choice; "" if there is none
	subject string // how the list of guesses names the question
}

// Choice is an answer to a [Question].
type Choice struct{ Value, Label string }

// The IDs of the questions about how a file is written.
const (
	blocksQuestion = "blocks"
	datesQuestion  = "dates"
	yearQuestion   = "year"
	clockQuestion  = "clock"
	offsetQuestion = "offset"
)

// The answers that several questions have.
const (
	answerYes   = "yes"
	answerNo    = "no"
	answerLater = "later"
	answerSkip  = "skip"
)

func (q Question) label(answer string) string {
	if at := slices.IndexFunc(q.Choices, func(c Choice) bool { return c.Value == answer }); at >= 0 {
		return q.Choices[at].Label
	}
	return ""
}

func (q Question) accepts(answer string) bool { return q.label(answer) != "" }

// asker collects the questions about a file.
type asker struct {
	answers   map[string]string
	guesses   string // the answer to the guessesQuestion
	questions []Question
	asked     map[string]int    // the index of each question, by ID
	settled   map[string]string // see Table.Settled
}

// ask adds a question unless it has been asked. It returns the chosen value, or "" if it is open or put off.
func (a *asker) ask(q Question) string {
	at, asked := a.asked[q.ID]
	if !asked {
		at = len(a.questions)
		a.asked[q.ID] = at
		a.questions = append(a.questions, a.answered(q))
	}
	if answer := a.questions[at].Answer; answer != answerLater {
		return answer
	}
	return ""
}

// answered returns a question with its own answer, or else with the one that all guesses have.
func (a *asker) answered(q Question) Question {
	answer, own := a.answers[q.ID]
	switch {
	case own:
		q.guess = ""
	case q.guess != "" && a.guesses == answerYes:
		answer = q.guess
	case q.guess != "" && a.guesses == answerLater:
		answer = answerLater
	}
	if q.accepts(answer) || answer == answerLater && q.Later != "" {
		q.Answer = answer
	}
	return q
}

// askForGood is like ask, but also records the answer in [Table.Settled], for later files with the same layout.
func (a *asker) askForGood(q Question) string {
	answer := a.ask(q)
	if answer != "" {
		a.settled[q.ID] = answer
	}
	return answer
}

// The question that stands for all those that have a guess, and the answer that asks them separately.
const (
	guessesQuestion = "guesses"
	answerEach      = "each"
)

// confirmGuesses reads a file, and makes one question of all those that have a guess. read takes the answer to that question.
//
// An answer can raise further questions, so the guesses are collected by reading the file as if they were right.
func confirmGuesses(answer string, read func(guesses string) (*Table, error)) (*Table, error) {
	if answer == answerYes || answer == answerEach {
		return read(answer)
	}
	t, err := read(answerYes)
	guessed := slices.DeleteFunc(slices.Clone(t.Questions), func(q Question) bool { return q.guess == "" })
	if len(guessed) == 0 {
		return t, err
	}
	t, err = read(answer)
	if answer != answerLater { // some of these arise only because others are open
		t.Questions = slices.DeleteFunc(t.Questions, func(q Question) bool { return q.guess != "" })
	}
	q := confirmation(guessed)
	switch {
	case answer == answerLater:
		q.Answer = answer
		t.Questions = slices.Insert(t.Questions, 0, q)
	case len(guessed) > 1:
		t.Questions = slices.Insert(t.Questions, 0, q)
	default:
		guessed[0].Answer = ""
		t.Questions = append(t.Questions, guessed[0])
	}
	return t, err
}

func confirmation(guessed []Question) Question {
	q := Question{
		ID: guessesQuestion, Text: "Some things in the file are not certain. Are these guesses right?",
		Choices: []Choice{{answerYes, "Yes, all of them"}, {answerEach, "No, ask me about each"}},
		Later:   "nothing is imported on a guess",
	}
	for _, g := range guessed {
		q.Details = append(q.Details, cmp.Or(g.subject, g.Text)+" → "+g.label(g.guess))
	}
	return q
}

// linesIn names some lines of the file.
func linesIn(lines []int) string {
	lines = slices.Compact(lines)
	if len(lines) == 1 {
		return fmt.Sprint("line ", lines[0])
	}
	return "lines " + table.List(strings.Fields(strings.Trim(fmt.Sprint(lines), "[]")))
}
