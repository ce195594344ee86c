package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/address"
	"github.com/wedsync/wedsync/actors/event/priority"
	"github.com/wedsync/wedsync/actors/planning/contacts"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/access"
	contactfile "github.com/wedsync/wedsync/edge/input/contacts"
	"github.com/wedsync/wedsync/edge/input/table"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/directory"
	"github.com/wedsync/wedsync/edge/service/participants"
)

// ContactImport is a list of suppliers, with what is needed to read it.
type ContactImport struct {
	File         []byte            `json:"file" doc:"A CSV, Excel or vCard file."`
	Columns      map[string]string `json:"columns,omitempty" doc:"Corrects the field of columns, by title or by a position such as #C. An empty field skips the column."`
	Encoding     string            `json:"encoding,omitempty" doc:"The code page of a file that is not Unicode, such as windows-1252. Such a file requires it."`
	Sheet        string            `json:"sheet,omitempty" doc:"The Excel sheet to read."`
	IDFrom       string            `json:"idFrom,omitempty" doc:"email or name derives each id from that value. Without ids, a supplier is recognized by address or name."`
	SkipMistakes bool              `json:"skipMistakes,omitempty" doc:"Leaves out the cells that have a mistake, and the rows that then name no supplier."`
	DryRun       bool              `json:"dryRun,omitempty" doc:"Reports what would happen, without changing anything."`
	Checked      bool              `json:"checked,omitempty" doc:"It has no effect."`
	Review       bool              `json:"review,omitempty" doc:"A person checks the layout, so no title needs to be known. A finished import confirms and remembers it."`
	Skip         []int             `json:"skip,omitempty" doc:"The lines to leave out."`
}

// ContactImportReport is what an import of suppliers has done, or would do.
type ContactImportReport struct {
	DryRun    bool              `json:"dryRun" doc:"Nothing was changed, because that was asked for, or because there are mistakes."`
	Created   int               `json:"created"`
	Updated   int               `json:"updated"`
	Unchanged int               `json:"unchanged"`
	Contacts  []ImportedContact `json:"contacts"`

	Layout   *table.FileLayout `json:"layout,omitempty" doc:"With review, every sheet and column."`
	Columns  []ImportColumn    `json:"columns,omitempty"`
	Notes    []string          `json:"notes,omitempty" doc:"How the file was interpreted, and which values are left out."`
	Mistakes []string          `json:"mistakes,omitempty" doc:"What must be corrected first."`
	Skipped  []string          `json:"skipped,omitempty" doc:"With skipMistakes, the mistakes in the cells and rows that are left out."`
}

// ImportedContact is a supplier's contact after the import.
type ImportedContact struct {
	Line      int               `json:"line"`
	Action    string            `json:"action" enum:"create,update,none"`
	Owner     map[string]string `json:"owner"`
	Name      string            `json:"name,omitempty"`
	Role      string            `json:"role,omitempty"`
	Addresses []string          `json:"addresses,omitempty"`

	contact contacts.Contact
}

// contactImporter carries out one import of suppliers.
type contactImporter struct {
	env
	report   *ContactImportReport
	known    knownSuppliers
	lines    map[string]int            // of the rows so far, by owner and by the key of their email address
	unsent   map[event.AddressKind]int // the addresses that are left out, because there is no account for them
	mistakes []string                  // the mistakes in rows
	lenient  bool                      // a cell with a mistake is left out, and not its row
}

// importContacts imports a list of suppliers. It changes nothing in a dry run, or while the report has mistakes.
func (svc *Service) importContacts(ctx context.Context, in *op.Body[ContactImport]) (*ContactImportReport, error) {
	ctx = priority.NewContext(ctx, priority.Bulk)
	e, o := svc.envOf(ctx), in.Body
	report := &ContactImportReport{DryRun: true, Contacts: []ImportedContact{}}
	t, layout, err := inspectContacts(e, o)
	if o.Review {
		report.Layout = &t.Layout
	}
	if err != nil {
		report.Mistakes = strings.Split(err.Error(), "\n")
		return report, nil
	}
	im := &contactImporter{env: e, report: report, lines: map[string]int{}, unsent: map[event.AddressKind]int{}}
	im.lenient = o.SkipMistakes
	if im.lenient {
		t.Rows = append(t.Rows, t.Partial...)
		slices.SortFunc(t.Rows, func(a, b contactfile.Row) int { return cmp.Compare(a.Line, b.Line) })
	}
	t.Rows = slices.DeleteFunc(t.Rows, func(r contactfile.Row) bool { return slices.Contains(o.Skip, r.Line) })
	if err := im.preview(ctx, t); err != nil {
		return nil, err
	}
	if o.SkipMistakes && len(report.Contacts) > 0 {
		report.Skipped = im.mistakes
	} else {
		report.Mistakes = im.mistakes
	}
	if n := len(report.Mistakes); n > importMistakes {
		report.Mistakes = append(report.Mistakes[:importMistakes], fmt.Sprintf("and %d more", n-importMistakes))
	}
	if o.DryRun || len(report.Mistakes) > 0 {
		return report, nil
	}
	if err := eachRow(ctx, report.Contacts, im.store); err != nil {
		p := *op.ProblemOf(err)
		p.Detail += "; some suppliers may have been imported, and repeating the import does the rest"
		return nil, &p
	}
	report.DryRun = false
	if o.Review && !t.Layout.Confirmed && e.Caller.Plans() {
		if err := e.storeLayout(ctx, layout); err != nil {
			im.note("your choices could not be remembered: %s", op.ProblemOf(err).Detail)
		}
	}
	return report, nil
}

// inspectContacts parses a list. In a review, it applies the remembered choices, and returns the layout to remember. The only title
// of that is a checksum, so it fits no file of weddings.
func inspectContacts(e env, o ContactImport) (t *contactfile.Table, layout registry.Layout, err error) {
	options := table.Options{Encoding: o.Encoding, Sheet: o.Sheet, Columns: o.Columns, IDFrom: o.IDFrom, Review: o.Review}
	t, err = contactfile.Inspect(o.File, options)
	if !o.Review {
		return t, layout, err
	}
	titles := lists.Map(columnsOf(&t.Layout), func(c ImportColumn) string { return c.Title })
	layout.Titles = []string{"suppliers " + checksum(strings.Join(titles, "\n"))}
	for _, remembered := range e.layouts() {
		if slices.Equal(remembered.Titles, layout.Titles) {
			options.Columns = maps.Collect(maps.All(remembered.Fields))
			maps.Copy(options.Columns, o.Columns)
			t, err = contactfile.Inspect(o.File, options)
			t.Layout.Confirmed = remembered.Answers[confirmation] == signature(&t.Layout)
		}
	}
	layout.Fields = options.Columns
	layout.Answers = map[string]string{confirmation: signature(&t.Layout)}
	return t, layout, err
}

// forgive notes a mistake in a cell that its row can do without. It returns the mistake instead if the import stops at mistakes.
func (im *contactImporter) forgive(line int, err error) error {
	if !im.lenient {
		return err
	}
	im.mistakes = append(im.mistakes, fmt.Sprintf("line %d: %s", line, reasonOf(err)))
	return nil
}

// preview fills in the report, except for its mistakes.
func (im *contactImporter) preview(ctx context.Context, t *contactfile.Table) error {
	report := im.report
	report.Notes = t.Notes
	for _, c := range t.Columns {
		report.Columns = append(report.Columns, ImportColumn{Title: c.Title, Field: c.Field})
	}
	for _, err := range t.Mistakes {
		im.mistakes = append(im.mistakes, err.Error())
	}
	if slices.ContainsFunc(t.Rows, func(r contactfile.Row) bool { return r.ID == "" }) {
		directory, err := im.directory(ctx)
		if err != nil {
			return err
		}
		im.known = indexSuppliers(directory)
	}
	counts := map[string]*int{ImportCreate: &report.Created, ImportUpdate: &report.Updated, ImportNone: &report.Unchanged}
	for _, row := range t.Rows {
		if err := ctx.Err(); err != nil {
			return err
		}
		if planned, err := im.previewRow(ctx, row); err != nil {
			im.mistakes = append(im.mistakes, fmt.Sprintf("line %d: %s", row.Line, reasonOf(err)))
		} else if planned != nil {
			report.Contacts = append(report.Contacts, *planned)
			*counts[planned.Action]++
		}
	}
	if n := im.unsent[event.AddressEmail]; n > 0 {
		im.note("there is no mail account yet, so email addresses are left out (%d in all); import the file again once there is one", n)
	}
	if n := im.unsent[event.AddressPhone]; n > 0 {
		im.note("there is no SMS or WhatsApp account, so phone numbers are left out (%d in all); import the file again if you connect one", n)
	}
	return nil
}

func (im *contactImporter) note(format string, args ...any) {
	im.report.Notes = append(im.report.Notes, fmt.Sprintf(format, args...))
}

// reasonOf leaves out the name of an API field, which the file does not have.
func reasonOf(err error) string {
	if wrong, ok := errors.AsType[*event.FieldError](err); ok && strings.HasPrefix(wrong.Field, "addresses") {
		return wrong.Reason
	}
	return err.Error()
}

// directory returns the known suppliers. Without access to the weddings, those are the contacts.
func (im *contactImporter) directory(ctx context.Context) ([]participants.Participant, error) {
	if im.Caller.Plans() && im.Caller.Has(access.WeddingsRead) {
		return im.Suppliers.All(ctx)
	}
	var all []participants.Participant
	for _, c := range im.Contacts.List(im.Editor, contacts.Query{}) {
		if facts.Owner(c.Owner).Couple() == "" {
			all = append(all, participants.Participant{Owner: c.Owner, Name: c.Name, Email: c.First(event.AddressEmail), Mobile: c.First(event.AddressPhone)})
		}
	}
	return all, nil
}

// previewRow returns nil for a row that is left out with a note.
func (im *contactImporter) previewRow(ctx context.Context, row contactfile.Row) (*ImportedContact, error) {
	if err := im.Directory.SanitizeNames(&row.Name, &row.Role); err != nil {
		return nil, err
	}
	if utf8.RuneCountInString(row.Name) > maxContactName {
		return nil, fmt.Errorf("a name can have %d characters; shorten it", maxContactName)
	}
	if utf8.RuneCountInString(row.Role) > maxContactRole {
		row.Role = ""
		if err := im.forgive(row.Line, fmt.Errorf("a role can have %d characters; shorten it", maxContactRole)); err != nil {
			return nil, err
		}
	}
	owner, ok := im.ownerOf(ctx, row)
	if !ok {
		return nil, nil
	}
	before := im.Contacts.Of(im.Editor, owner)
	before.Owner = owner
	c, err := im.complete(ctx, before, row)
	if err != nil {
		return nil, err
	}
	planned := &ImportedContact{Line: row.Line, Action: ImportNone, Owner: owner, Name: c.Name, Role: c.Role, contact: c}
	for _, a := range c.Addresses {
		planned.Addresses = append(planned.Addresses, a.Address)
	}
	sameValues := c.Name == before.Name && c.Role == before.Role && c.Language == before.Language && c.Prefers == before.Prefers
	if c.ID == "" {
		planned.Action = ImportCreate
	} else if !sameValues || len(c.Addresses) > len(before.Addresses) {
		planned.Action = ImportUpdate
	}
	return planned, nil
}

// The limits in the schema of a contact.
const (
	maxContactName = 200 // characters of an imported supplier's name; if exceeded: the row is reported as a mistake
	maxContactRole = 80  // characters of an imported supplier's role; if exceeded: the cell is reported as a mistake
)

// ownerOf returns the supplier that a row is. It notes why if the row must be left out.
func (im *contactImporter) ownerOf(ctx context.Context, row contactfile.Row) (_ facts.Owner, ok bool) {
	if row.ID != "" {
		return directory.NewOwner(ctx, directory.ParseOwner(row.ID)), true
	}
	p := participants.Participant{Name: row.Name}
	for _, text := range row.Addresses {
		if kindOfAddress(text) == event.AddressPhone {
			p.Mobile = text
		} else {
			p.Email = text
		}
	}
	candidates := im.known.candidates(p, im.Editor.Country)
	p = im.Suppliers.Recognize(ctx, p, candidates)
	owner := directory.NewOwner(ctx, p.Owner)
	at := slices.IndexFunc(candidates, func(known participants.Participant) bool { return known.SamePerson(&p) })
	first := im.lines[owner.String()]
	if p.Email != "" {
		first = cmp.Or(first, im.lines[address.Key(p.Email)])
	}
	switch {
	case first > 0:
		im.note("line %d: %s is the same supplier as line %d, and is skipped", row.Line, row.Name, first)
		return nil, false
	case !maps.Equal(owner, p.Owner) && im.Caller.Agency() != "":
		im.note("line %d: %s is kept by your planning software, and is skipped", row.Line, row.Name)
		return nil, false
	case at >= 0 && p.Email+p.Mobile != "" && !im.known.reachable[owner.String()]:
		im.note("line %d: %s is taken to be your supplier of that name, whose weddings will then send their details to this address", row.Line, row.Name)
	case at < 0 && len(candidates) > 0:
		im.note("line %d: you already have a supplier called %s with another address, so there will be two", row.Line, row.Name)
	}
	im.lines[owner.String()], im.lines[address.Key(p.Email)] = row.Line, row.Line
	return owner, true
}

func kindOfAddress(text string) event.AddressKind {
	if address.ResemblesPhone(text) {
		return event.AddressPhone
	}
	return event.AddressEmail
}

// complete returns a contact with those of a row's values that it lacks. A phone number or a preference that cannot be stored is
// left out with a note.
func (im *contactImporter) complete(ctx context.Context, c contacts.Contact, row contactfile.Row) (contacts.Contact, error) {
	c.Name, c.Role = cmp.Or(c.Name, row.Name), cmp.Or(c.Role, row.Role)
	if err := im.Contacts.Check(im.Editor, c); err != nil {
		return c, err
	}
	if c.Language == "" && row.Language != "" {
		c.Language = row.Language
		if err := im.Contacts.Check(im.Editor, c); err != nil {
			c.Language = ""
			if im.forgive(row.Line, err) != nil {
				return c, err
			}
		}
	}
	for _, text := range row.Addresses {
		kind := kindOfAddress(text)
		if number, err := address.ParsePhone(text, im.Editor.Country); err == nil && kind == event.AddressPhone {
			text = number.Value
		}
		more := c
		more.Addresses = append(slices.Clip(c.Addresses), contacts.ContactAddress{Address: text})
		switch has := c.First(kind); {
		case has != "" && !address.Same(has, text):
			im.note("line %d: %s keeps the address %s; the file has %s", row.Line, c.Name, has, text)
		case has != "":
		case !im.Directory.Reaches(ctx, kind):
			im.unsent[kind]++
		default:
			if err := im.Contacts.Check(im.Editor, more); err == nil {
				c = more
			} else if kind == event.AddressPhone {
				im.note("line %d: the phone number is left out: %s", row.Line, reasonOf(err))
			} else if im.forgive(row.Line, err) != nil {
				return c, err
			}
		}
	}
	if c.Prefers == "" && row.Prefers != "" {
		if c.Prefers = row.Prefers; im.Contacts.Check(im.Editor, c) != nil {
			c.Prefers = ""
			im.note("line %d: %s has no %s address, so the preferred method is left out", row.Line, c.Name, row.Prefers)
		}
	}
	return c, nil
}

func (im *contactImporter) store(ctx context.Context, planned ImportedContact) (err error) {
	switch planned.Action {
	case ImportCreate:
		_, err = im.Directory.Create(ctx, op.BodyOf(planned.contact))
	case ImportUpdate:
		c := &planned.contact
		change := directory.ContactChange{Name: &c.Name, Role: &c.Role, Language: &c.Language, Prefers: &c.Prefers, Addresses: &c.Addresses}
		if utf8.RuneCountInString(c.Role) > maxContactRole { // an earlier release has stored it, and it stays
			change.Role = nil
		}
		_, err = im.Directory.Change(ctx, directory.ChangeInput{ID: c.ID, IfMatch: op.ETag(c.Revision), Body: change})
	}
	if err != nil {
		p := *op.ProblemOf(err)
		p.Detail = fmt.Sprintf("line %d: %s", planned.Line, p.Detail)
		return &p
	}
	return nil
}
