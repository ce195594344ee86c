package operate

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/edge/input"
	"github.com/wedsync/wedsync/edge/input/clients"
	"github.com/wedsync/wedsync/edge/input/table"
)

// tableFlags resolve ambiguities in a CSV or Excel table of clients.
type tableFlags struct {
	Column   map[string]string `help:"For tables: map a column to a profile field; repeatable. An empty field skips the column." placeholder:"TITLE=FIELD" mapsep:"none"`
	IDFrom   string            `name:"id-from" help:"For tables without ids: derive each id from the row's email or name." placeholder:"FIELD"`
	Dates    string            `help:"For tables: how to read a date such as 03/04/2027, dmy or mdy. Default: the order that the other dates in its column prove." placeholder:"ORDER"`
	Encoding string            `help:"For CSV files that are not Unicode: the code page, such as windows-1252." placeholder:"NAME"`
	Sheet    string            `help:"For Excel files: the sheet to read. Default: the sheet that contains clients." placeholder:"NAME"`
	Yes      bool              `short:"y" help:"For tables: skip the confirmation prompt."`
	DryRun   bool              `help:"Validate the profiles without sending them."`
}

// isTable reports whether raw is CSV or Excel rather than JSON.
func isTable(raw []byte) bool {
	if table.IsExcel(raw) {
		return true
	}
	text, err := input.Text(raw)
	if err != nil {
		text = raw // in a legacy code page
	}
	text = bytes.TrimSpace(text)
	return len(text) > 0 && strings.IndexByte("[{/`", text[0]) < 0 // a leading comment or Markdown fence also indicates JSON
}

// readTable parses a table, shows how it was interpreted, and asks for confirmation.
func (f tableFlags) readTable(raw []byte, fromStdin bool, w cli.World, p cli.Printer) ([]event.Profile, error) {
	asks := !f.Yes && !f.DryRun
	if asks && (fromStdin || p.JSON) {
		return nil, cli.Usage(errors.New("cannot ask you to confirm the table with --json or standard input; pass --yes or --dry-run"))
	}
	t, err := clients.Read(raw, table.Options{Dates: f.Dates, Encoding: f.Encoding, Sheet: f.Sheet, Columns: f.Column, IDFrom: f.IDFrom})
	if err != nil {
		return nil, cli.Usagef("%w\nuse --column, --id-from, --dates, --encoding or --sheet to describe the table; nothing was sent", err)
	}
	if p.JSON {
		cli.ShowNotes(w.Stderr, t.Notes)
		if f.DryRun {
			return t.Profiles, p.Object(t.Profiles)
		}
		return t.Profiles, nil
	}
	if err := showTable(p, t); err != nil || !asks {
		return t.Profiles, err
	}
	return t.Profiles, p.Confirm(w.Stdin, fmt.Sprintf("Send %d clients?", len(t.Profiles)))
}

// showTable prints the profile field of each column, and the first few clients.
func showTable(p cli.Printer, t *clients.Table) error {
	var rows [][]string
	for _, c := range t.Columns {
		if c.Title != "" {
			rows = append(rows, []string{c.Title, c.Field})
		}
	}
	if err := p.Table([]string{"column", "profile field"}, rows); err != nil {
		return err
	}
	p.Say("\n%d clients, starting with:", len(t.Profiles))
	err := cli.List(p, t.Profiles[:min(len(t.Profiles), 3)], []string{"clientId", "name", "email", "phone", "weddingDate", "venue", "notes"}, func(c event.Profile) []string {
		return []string{c.ClientID, c.Name, c.Email, c.Phone, c.WeddingDate, cli.Short(c.Venue, 30), cli.Short(c.Notes, 30)}
	})
	cli.ShowNotes(p.Out, t.Notes)
	return err
}
