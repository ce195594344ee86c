package planning

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/importer"
	"github.com/wedsync/wedsync/edge/input/table"
)

type contactsImportCmd struct {
	cli.NodeFlags
	File         string            `arg:"" help:"A CSV, Excel or vCard file; - reads standard input."`
	Column       map[string]string `help:"Map a column to a field, by its title or a position such as #C; repeatable. An empty field skips the column." placeholder:"TITLE=FIELD" mapsep:"none"`
	IDFrom       string            `name:"id-from" help:"Derive each id from the row's email or name. Default for files without ids: recognize suppliers by address or name." placeholder:"FIELD"`
	Encoding     string            `help:"For CSV files that are not Unicode: the code page, such as windows-1252." placeholder:"NAME"`
	Sheet        string            `help:"For Excel files: the sheet to read." placeholder:"NAME"`
	SkipMistakes bool              `help:"Leave out the cells that have a mistake, and import the rest."`
	Yes          bool              `short:"y" help:"In a terminal, do not ask to confirm a new layout."`
	DryRun       bool              `help:"Check the file and show what would change, without changing anything."`
}

func (contactsImportCmd) Help() string {
	return `Each row is one supplier. The fields are id, company, name, role, email, mobile, language and prefers. Common column
titles are recognized. An existing contact only gains the values that it lacks, so the import is safe to repeat and never
undoes a correction. An address that no account can send to is left out, and a note says so.`
}

func (c contactsImportCmd) Run(ctx context.Context, node *cli.Client, w cli.World, p cli.Printer) error {
	raw, err := readImportFile(c.File, w.Stdin)
	if err != nil {
		return err
	}
	node.SetTimeout(cli.NoTimeout) // the node has its own
	body := importer.ContactImport{
		File: raw, Columns: c.Column, IDFrom: c.IDFrom, Encoding: c.Encoding, Sheet: c.Sheet, SkipMistakes: c.SkipMistakes, DryRun: c.DryRun,
	}
	if asks := cli.Terminal(w.Stdin) && !p.JSON && c.File != "-"; asks && !c.Yes {
		if err := reviewContacts(ctx, node, w, p, &body); err != nil {
			return err
		}
	}
	report, err := sendContacts(ctx, node, body)
	if err != nil {
		return err
	}
	cli.ShowNotes(w.Stderr, report.Notes)
	if len(report.Mistakes) > 0 {
		return cli.Usage(errors.New(strings.Join(report.Mistakes, "\n") +
			"\nuse --column, --id-from, --encoding or --sheet to describe the table, or --skip-mistakes to leave out those cells; nothing was changed"))
	}
	for _, skipped := range report.Skipped {
		fmt.Fprintln(w.Stderr, "skipped:", cli.Plain(skipped))
	}
	if c.DryRun {
		return showContactImport(p, report)
	}
	counts := map[string]int{"created": report.Created, "updated": report.Updated, "unchanged": report.Unchanged}
	return p.Result(counts, "%d created, %d updated, %d unchanged", report.Created, report.Updated, report.Unchanged)
}

func showContactImport(p cli.Printer, report *importer.ContactImportReport) error {
	if !p.JSON {
		err := cli.List(p, report.Contacts, []string{"line", "action", "name", "role", "addresses"}, func(c importer.ImportedContact) []string {
			return []string{strconv.Itoa(c.Line), c.Action, c.Name, c.Role, strings.Join(c.Addresses, ", ")}
		})
		if err != nil {
			return err
		}
	}
	return p.Result(report, "dry run: %d to create, %d to update, %d unchanged", report.Created, report.Updated, report.Unchanged)
}

func sendContacts(ctx context.Context, node *cli.Client, in importer.ContactImport) (*importer.ContactImportReport, error) {
	body, err := cli.Body[api.ContactImport](in)
	if err != nil {
		return nil, err
	}
	report, _, err := cli.Decode[*importer.ContactImportReport](node.Retry(ctx, func() (any, error) {
		return node.Raw.ImportContacts(ctx, body, nil)
	}))
	return report, err
}

// reviewContacts has a person confirm a new layout and its rows, and applies the corrections to the request.
func reviewContacts(ctx context.Context, node *cli.Client, w cli.World, p cli.Printer, request *importer.ContactImport) error {
	in := *request
	in.Review, in.SkipMistakes, in.DryRun = true, true, true
	choices := fileChoices{&in.Sheet, &in.Columns, &in.Skip}
	err := choices.confirmLayout(p, w.Stdin, "id, company, name, role, email, mobile, language and prefers", func() (*table.FileLayout, []string, error) {
		report, err := sendContacts(ctx, node, in)
		if err != nil {
			return nil, nil, err
		}
		return report.Layout, report.Mistakes, nil
	})
	for agreed := request.DryRun; !agreed && err == nil; {
		var report *importer.ContactImportReport
		report, err = sendContacts(ctx, node, in)
		if err != nil || len(report.Mistakes) > 0 {
			break
		}
		if report.Layout.Confirmed && len(report.Skipped) == 0 { // there is nothing to ask
			break
		}
		for _, c := range report.Contacts {
			p.Say("%s %d  %s", tick(true), c.Line, cli.Plain(strings.Join(append([]string{c.Name, c.Role}, c.Addresses...), "  ")))
		}
		for _, line := range in.Skip {
			p.Say("%s %d  %s", tick(false), line, cli.Plain(report.Layout.Lines[line]))
		}
		cli.ShowNotes(p.Out, cli.Convert(slices.Concat(report.Notes, report.Skipped), cli.Plain))
		agreed, err = tickRows(p, w.Stdin, func(word string) bool { return choices.toggle(report.Layout, word) })
	}
	in.DryRun = request.DryRun
	*request = in
	return err
}
