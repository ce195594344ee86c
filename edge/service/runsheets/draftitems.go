package runsheets

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/edge/input/schedule"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

// ItemSource has the items to add to a draft. Exactly one of Text, File and CopyFrom must be set.
type ItemSource struct {
	Text     string `json:"text,omitempty" example:"3:30pm Ceremony (45 min)" doc:"Lines with a time and a title, or rows from a spreadsheet."`
	File     []byte `json:"file,omitempty" doc:"A CSV or Excel file."`
	CopyFrom string `json:"copyFrom,omitempty" maxLength:"128" doc:"The id of a wedding. Its items keep their roles and their distance from the ceremony, and lose their places and notes."`
	Mark     bool   `json:"mark,omitempty" doc:"Keeps every line as an item, and gives each doubtful one a check. Without it, the notes report them, and lines without a time are left out."`

	OwnID bool `json:"-"` // CopyFrom is a wedding's own ID, as on a page, so it cannot mean another wedding
}

// FilledDraft is a draft to which items have been added.
type FilledDraft struct {
	editing.DraftView
	Added   int      `json:"added" doc:"The number of new items."`
	Updated int      `json:"updated,omitempty" doc:"The number of existing items that were changed."`
	Notes   []string `json:"notes,omitempty" doc:"What was left out or is doubtful. A person should read them before the draft is sent."`
}

const (
	skippedShown = 10 // the skipped lines that a note quotes
	namesRead    = 30 // names in one line of a pasted or imported run sheet; if exceeded: field_invalid
)

func (svc *Service) addDraftItems(ctx context.Context, in *op.WeddingWith[ItemSource]) (*FilledDraft, error) {
	if err := op.RequirePlanner(ctx, weddings.DraftsArePlanners); err != nil {
		return nil, err
	}
	source := in.Body
	if given := slices.DeleteFunc([]int{len(source.Text), len(source.File), len(source.CopyFrom)}, func(n int) bool { return n == 0 }); len(given) != 1 {
		return nil, problem.New(problem.FieldInvalid, "give exactly one of text, file and copyFrom")
	}
	other, err := svc.copiedWedding(ctx, source)
	if err != nil {
		return nil, err
	}
	var f *draftFiller
	view, err := svc.changeDraft(ctx, in.ID, func(w *wedding.Wedding) (editing.Draft, error) {
		f = newDraftFiller(w, svc.cfg.Settings.Of(w.Agency).TimeZone)
		if other != nil {
			f.copy(other)
		} else if err := f.read(source); err != nil {
			return editing.Draft{}, err
		}
		return w.Editor().EditDraft(f.edit)
	})
	if err != nil {
		return nil, err
	}
	return &FilledDraft{DraftView: *view, Added: f.added, Updated: f.updated, Notes: f.notes}, nil
}

// copiedWedding returns the wedding whose items are to be copied, or nil if there is none.
func (svc *Service) copiedWedding(ctx context.Context, source ItemSource) (*wedding.Wedding, error) {
	id := source.CopyFrom
	if id == "" {
		return nil, nil
	}
	if source.OwnID {
		if w, _, err := visible.FindWedding(ctx, svc.cfg.Weddings, id); err == nil {
			return w, nil
		}
	}
	if err := visible.ResolveWedding(ctx, svc.cfg.Weddings, &id, event.BareID); err != nil {
		return nil, err
	}
	w, _, err := visible.Wedding(ctx, svc.cfg.Weddings, id)
	return w, err
}

// draftFiller adds items to one revision of a draft.
type draftFiller struct {
	w           *wedding.Wedding
	edit        editing.DraftEdit
	defaultZone string // may be empty
	added       int
	updated     int
	notes       []string
}

func newDraftFiller(w *wedding.Wedding, defaultZone string) *draftFiller {
	return &draftFiller{w: w, edit: w.Editor().ViewDraft().Edit(), defaultZone: defaultZone}
}

// fact returns the text of a fact as the draft has it.
func (f *draftFiller) fact(name string) (text string) {
	if raw, drafted := f.edit.Facts[name]; drafted {
		_ = json.Unmarshal(raw, &text) // null leaves it empty
		return text
	}
	if name == facts.Start {
		return f.w.Facts.Start().Text
	}
	return f.w.Facts[name].Current().Value
}

func (f *draftFiller) ceremony() *runsheet.DraftItem {
	return &f.edit.Items[slices.IndexFunc(f.edit.Items, func(item runsheet.DraftItem) bool { return item.ID == facts.Ceremony })]
}

func (f *draftFiller) copy(other *wedding.Wedding) {
	minutes, timed := f.ceremony().Minutes()
	if !timed {
		f.notes = append(f.notes, "The ceremony has no time yet, so the items have the other wedding’s times.")
	}
	for _, item := range f.w.Schedule().CopyItems(other.Schedule(), minutes, timed) {
		f.add(item)
	}
}

func (f *draftFiller) read(source ItemSource) error {
	field, raw := "text", []byte(source.Text)
	if source.Text == "" {
		field, raw = "file", source.File
	}
	day, _, _ := strings.Cut(f.fact(facts.Start), "T")
	date, _ := time.Parse(time.DateOnly, day) // zero if there is none
	sheet, err := schedule.Read(raw, schedule.Options{Date: date, Knows: f.knownNames(), KeepAll: source.Mark})
	switch {
	case err != nil:
		return &event.FieldError{Field: field, Reason: err.Error()}
	case len(sheet.Items) == 0:
		return &event.FieldError{Field: field, Reason: `has no items; give one in each line, such as "15:30 Ceremony (45 min)"`}
	case len(sheet.Items) > facts.MaxItems:
		return &event.FieldError{Field: field, Reason: fmt.Sprintf("has %d items; a schedule can have %d", len(sheet.Items), facts.MaxItems)}
	}
	if err := f.paste(sheet.Items, field, source.Mark); err != nil {
		return err
	}
	f.proposeRoles(source.Mark)
	if n := len(sheet.Skipped); n > 0 {
		quoted := "“" + strings.Join(sheet.Skipped[:min(n, skippedShown)], "”, “") + "”"
		if n > skippedShown {
			quoted += fmt.Sprintf(" and %d more", n-skippedShown)
		}
		f.notes = append(f.notes, "Left out for lack of a time or a title: "+quoted+".")
	}
	return nil
}

// knownNames returns a function that reports whether a participant has a name, a first name or a role. It is called for every word that
// may be one, so it does not search.
func (f *draftFiller) knownNames() func(string) bool {
	known := map[string]bool{}
	for _, p := range f.w.Participants.Active() {
		first, _, _ := strings.Cut(p.Name, " ")
		for _, name := range []string{p.Name, first, p.Role} {
			known[facts.Fold(name)] = name != ""
		}
	}
	return func(name string) bool { return known[facts.Fold(name)] }
}

// itemOf returns an item that has been read. A name that means none of the wedding's suppliers becomes a role.
func (f *draftFiller) itemOf(read schedule.Item) runsheet.Item {
	item := runsheet.Item{Title: read.Title, Duration: read.Duration, Place: read.Place, Note: read.Note, Info: !read.Everybody}
	if read.Timed {
		item.SetMinutes(read.Start, false)
	}
	for _, name := range read.Who {
		switch id := f.participant(name); {
		case read.Everybody:
		case id != "" && f.role(name) == "":
			item.Participants = append(item.Participants, id)
		default:
			item.Roles = append(item.Roles, cmp.Or(f.role(name), name))
		}
	}
	return item
}

// role returns the wedding's spelling of a role, or "" if no participant has it.
func (f *draftFiller) role(name string) string {
	for _, p := range f.w.Participants.Active() {
		if p.Role != "" && team.SameRole(p.Role, name) {
			return p.Role
		}
	}
	return ""
}

// participant returns the ID of the only participant whose name is the given one or begins with it, or "".
func (f *draftFiller) participant(name string) string {
	var found []string
	for _, p := range f.w.Participants.Active() {
		switch own := facts.Fold(p.Name); {
		case own == facts.Fold(name):
			return p.ID
		case strings.HasPrefix(own, facts.Fold(name)+" "):
			found = append(found, p.ID)
		}
	}
	if len(found) != 1 {
		return ""
	}
	return found[0]
}

func (f *draftFiller) add(item runsheet.Item) {
	if facts.IsCeremony(item.Title) {
		f.completeCeremony(item)
	} else if f.edit.Add(item) {
		f.added++
	}
}

// completeCeremony gives the wedding's ceremony what an item says about it.
func (f *draftFiller) completeCeremony(item runsheet.Item) {
	c := f.ceremony()
	c.Duration, c.Place, c.Note = cmp.Or(item.Duration, c.Duration), cmp.Or(item.Place, c.Place), cmp.Or(item.Note, c.Note)
	c.Participants, c.Roles = append(c.Participants, item.Participants...), append(c.Roles, item.Roles...)
	if f.mayMoveCeremony(item) {
		c.Time = item.Time
	}
}

// mayMoveCeremony reports whether an item has a new time that the ceremony can take. It adds a note, and any missing time zone.
func (f *draftFiller) mayMoveCeremony(item runsheet.Item) bool {
	c := f.ceremony()
	if item.Time == "" || item.Time == c.Time && item.Day == 0 {
		return false
	}
	start, _ := event.ReadMoment(f.fact(facts.Start)) // zero if there is none
	lacksZone := start.AllDay && f.fact(facts.TimeZone) == ""
	switch {
	case item.Day != 0:
		f.notes = append(f.notes, "The ceremony keeps its time, because its line is on another day than the wedding.")
		return false
	case start.IsZero() || lacksZone && f.defaultZone == "":
		f.notes = append(f.notes, "Enter the wedding’s date and time zone, and then "+item.Time+" for the ceremony.")
		return false
	case lacksZone:
		f.edit.Facts = maps.Clone(f.edit.Facts)
		f.edit.Facts[facts.TimeZone], _ = json.Marshal(f.defaultZone) // text cannot fail
	case c.Time != "":
		f.notes = append(f.notes, "The ceremony moves from "+c.Time+" to "+item.Time+".")
	}
	return true
}
