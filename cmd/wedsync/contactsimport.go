package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/address"
	api "github.com/wedsync/wedsync/edge/client"
	"github.com/wedsync/wedsync/edge/input/contacts"
)

type contactsImportCmd struct {
	nodeFlags
	File     string            `arg:"" help:"A CSV or Excel file; - reads standard input."`
	Column   map[string]string `help:"Map a column to a field; repeatable. An empty field skips the column." placeholder:"TITLE=FIELD" mapsep:"none"`
	IDFrom   string            `name:"id-from" help:"For files without ids: derive each id from the row's email or name." placeholder:"FIELD"`
	Encoding string            `help:"For CSV files that are not Unicode: the code page, such as windows-1252." placeholder:"NAME"`
	Sheet    string            `help:"For Excel files: the sheet to read." placeholder:"NAME"`
}

func (contactsImportCmd) Help() string {
	return `Each row is one supplier. The fields are id, name, role, email, mobile, language and prefers. Common column titles are
recognized. An existing contact only gains the values that it lacks, so the import is safe to repeat and never undoes a
correction.`
}

func (c contactsImportCmd) Run(ctx context.Context, node *client, w world, p printer) error {
	raw, err := readFile(strings.TrimPrefix(c.File, "@"), w.stdin)
	if err != nil {
		return err
	}
	rows, err := contacts.Read(raw, contacts.Options{Encoding: c.Encoding, Sheet: c.Sheet, Columns: c.Column, IDFrom: c.IDFrom})
	if err != nil {
		return usageError{fmt.Errorf("%w\nuse --column, --id-from, --encoding or --sheet to describe the table; nothing was changed", err)}
	}
	counts := map[string]int{"created": 0, "updated": 0, "unchanged": 0}
	for i, row := range rows {
		action, err := importContact(ctx, node.api, row)
		if err != nil {
			return fmt.Errorf("line %d: %w\n%d of %d suppliers were imported; correct the line and repeat the command", row.Line, node.explain(err), i, len(rows))
		}
		counts[action]++
	}
	return p.result(counts, "%d created, %d updated, %d unchanged", counts["created"], counts["updated"], counts["unchanged"])
}

// importContact creates or completes a supplier's contact, and returns which of them it did.
func importContact(ctx context.Context, node *api.Client, row contacts.Row) (action string, err error) {
	c, err := contactOf(ctx, node, parseOwner(row.ID))
	if err != nil {
		return "", err
	}
	changed := false
	for field, value := range map[*string]string{&c.Name: row.Name, &c.Role: row.Role, &c.Language: row.Language, &c.Prefers: row.Prefers} {
		if *field == "" && value != "" {
			*field, changed = value, true
		}
	}
	for _, text := range row.Addresses {
		if !slices.ContainsFunc(c.Addresses, func(a api.ContactAddress) bool {
			return address.ResemblesPhone(a.Address) == address.ResemblesPhone(text)
		}) {
			c.Addresses, changed = append(c.Addresses, api.ContactAddress{Address: text}), true
		}
	}
	switch {
	case c.ID == "":
		_, err = node.CreateContact(ctx, c)
		return "created", err
	case changed:
		change := api.ContactChange{Name: &c.Name, Role: &c.Role, Language: &c.Language, Addresses: c.Addresses, Revision: c.Revision}
		if row.Prefers != "" { // an earlier release refuses the field
			change.Prefers = &c.Prefers
		}
		_, err = node.ChangeContact(ctx, c.ID, change)
		return "updated", err
	}
	return "unchanged", nil
}
