package importer

import (
	"slices"

	"github.com/wedsync/wedsync/edge/input/table"
)

// Import is a file of weddings, with what is needed to read it.
type Import struct {
	File     []byte            `json:"file" doc:"A CSV, Excel or iCalendar file."`
	Columns  map[string]string `json:"columns,omitempty" doc:"Corrects the field of columns, by title or by a position such as #C. An empty field skips the column. A finished import remembers them for files with similar titles."`
	TimeZone string            `json:"timeZone,omitempty" doc:"For times that have none. Default: the one in the settings."`
	Dates    string            `json:"dates,omitempty" doc:"dmy or mdy, for dates such as 03/04/2027."`
	Encoding string            `json:"encoding,omitempty" doc:"The code page of a file that is not Unicode, such as windows-1252. Such a file requires it."`
	Sheet    string            `json:"sheet,omitempty" doc:"The Excel sheet to read."`
	IDFrom   string            `json:"idFrom,omitempty" doc:"email or name derives each id from that value. Without ids, a wedding is recognized by its couple, date and place."`
	Answers  map[string]string `json:"answers,omitempty" doc:"The value of a choice, by the id of its question. The value later puts off a question that allows it, and one about a supplier's address. A finished import remembers the answers about columns and statuses."`
	Skip     []int             `json:"skip,omitempty" doc:"The lines to leave out. A wedding's first line stands for all of its lines."`
	DryRun   bool              `json:"dryRun,omitempty" doc:"Reports what would happen, without changing anything."`
	Checked  bool              `json:"checked,omitempty" doc:"A person checks the notes, so the rows and cells that have mistakes are left out unless the answer to mistakes is stop."`

	Step string `json:"step,omitempty" enum:"store,send" doc:"For a person who checks the layout and each row. The guesses are applied, and a finished import confirms the layout. store messages no person, and lists the messages that the same request sends with send."`

	Basic     bool `json:"basic,omitempty" doc:"Reads a table with ids and one wedding in each row. Suppliers are ignored, and no layout or estimate is interpreted."`
	Exact     bool `json:"exact,omitempty" doc:"Ignores the columns that only their values or a part of their title identify, except for statuses."`
	Overwrite bool `json:"overwrite,omitempty" doc:"Applies every fact that differs from its wedding, even if the wedding's value is newer."`
	Fresh     bool `json:"fresh,omitempty" doc:"Neither uses nor remembers choices of columns and dates, or answers."`
}

// ImportReport is what an import has done, or would do.
type ImportReport struct {
	DryRun     bool           `json:"dryRun" doc:"Nothing was changed, because that was asked for, or because there are mistakes or questions."`
	Created    int            `json:"created"`
	Updated    int            `json:"updated"`
	Unchanged  int            `json:"unchanged" doc:"It includes the weddings that get only a proposal."`
	Proposals  int            `json:"proposals" doc:"The rows with proposed values."`
	Deliveries int            `json:"deliveries"`
	Weddings   []*ImportedRow `json:"weddings"`

	Layout    *table.FileLayout `json:"layout,omitempty" doc:"With step, every sheet and column."`
	Columns   []ImportColumn    `json:"columns,omitempty"`
	Notes     []string          `json:"notes,omitempty" doc:"How the file was interpreted."`
	Doubts    []string          `json:"doubts,omitempty" doc:"What was left out or assumed. A person should read them before the import."`
	Mistakes  []string          `json:"mistakes,omitempty" doc:"What must be corrected first."`
	Questions []ImportQuestion  `json:"questions,omitempty" doc:"Each needs an answer first. Until then, the report shows the import without the doubtful part."`
	Skipped   []ImportSkipped   `json:"skipped,omitempty" doc:"The weddings that are left out."`
}

// ImportSkipped is a wedding in the file that is not imported.
type ImportSkipped struct {
	Line   int    `json:"line"`
	Couple string `json:"couple,omitempty"`
	Reason string `json:"reason"`
}

// ImportColumn says how a column was understood.
type ImportColumn struct {
	Title string `json:"title"`
	Field string `json:"field" doc:"Empty if the column is skipped."`
}

// ImportQuestion is something that only the planner can decide.
type ImportQuestion struct {
	ID      string         `json:"id"`
	Text    string         `json:"text"`
	Details []string       `json:"details,omitempty" doc:"A list that follows the text, such as the guesses to confirm."`
	Choices []ImportChoice `json:"choices"`
	Answer  string         `json:"answer,omitempty" doc:"The choice from the request, a remembered one, or an applied guess."`
	Later   string         `json:"later,omitempty" doc:"What is left out if the answer is later. Empty if the question cannot be put off."`
}

// ImportChoice is an answer to an [ImportQuestion].
type ImportChoice struct {
	Value string `json:"value"`
	Label string `json:"label"`
}

// Blocked reports whether the import has a mistake or an open question.
func (r *ImportReport) Blocked() bool {
	return len(r.Mistakes) > 0 || slices.ContainsFunc(r.Questions, func(q ImportQuestion) bool { return q.Answer == "" })
}
