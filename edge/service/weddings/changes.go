package weddings

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/fact"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/internal/lists"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
)

// Changes holds new values for a wedding's facts as JSON, by the names that they have in [wedding.View].
type Changes map[string]json.RawMessage

// The fields of Changes that are not facts.
const (
	dryRunField = "dryRun"
	ItemsField  = "items"
	undoField   = "undo"
	draftField  = "draft"
	noteField   = "note"
	pastField   = "past"
)

// MaxNoteChars limits the characters of the planner's note in a change; if exceeded: field_invalid.
const MaxNoteChars = 1000

// changeField describes a field of Changes.
type changeField struct{ name, kind, doc string }

// changeFields is read-only.
var changeFields = func() (all []changeField) {
	kinds := map[fact.Type]string{fact.Count: huma.TypeInteger, fact.List: huma.TypeArray}
	for _, d := range fact.All() {
		if d.Help != "" {
			all = append(all, changeField{d.Name, cmp.Or(kinds[d.Type], huma.TypeString), d.Help})
		}
	}
	return append(all,
		changeField{facts.Status, huma.TypeString, "planned, cancelled, or postponed, which clears the start."},
		changeField{ItemsField, huma.TypeObject, "Whole items of the schedule by id, as for a PATCH of the schedule. null removes an item."},
		changeField{undoField, huma.TypeInteger, "A version from the history, whose change is reversed. It requires an API key that is not bound to an owner."},
		changeField{draftField, huma.TypeInteger, "The revision of the wedding's draft, whose changes are made. It requires a planner's API key, and no other change."},
		changeField{noteField, huma.TypeString, "The planner's own words. They are added to the messages about the change."},
		changeField{confirmField, huma.TypeArray, "The ids of the recipients who must confirm the change, which may be none. It is minor for the others."},
		changeField{pastField, huma.TypeBoolean, "Confirms that an upcoming wedding moves to a day in the past. It requires a planner's API key."},
		changeField{dryRunField, huma.TypeBoolean, "The same as the query parameter."})
}()

// Schema implements [huma.SchemaProvider].
func (Changes) Schema(huma.Registry) *huma.Schema {
	s := &huma.Schema{Type: huma.TypeObject, AdditionalProperties: false, Properties: map[string]*huma.Schema{}}
	for _, f := range changeFields {
		s.Properties[f.name] = &huma.Schema{Type: f.kind, Description: f.doc}
		if clearable(f.name) {
			s.Properties[f.name].Nullable = true
			s.Properties[f.name].Description += " null clears it."
		}
		if f.kind == huma.TypeArray {
			s.Properties[f.name].Items = &huma.Schema{}
		}
	}
	s.Properties[confirmField].Items.Type = huma.TypeString
	s.PrecomputeMessages()
	return s
}

// check checks the names and the types of the fields.
func (c Changes) check() error {
	for _, name := range slices.Sorted(maps.Keys(c)) {
		if reason := checkChange(name, c[name]); reason != "" {
			return &event.FieldError{Field: fmt.Sprintf("%.60s", name), Reason: reason}
		}
	}
	return nil
}

// CheckFacts checks the names and the types of the fields, and refuses the fields that are not facts.
func (c Changes) CheckFacts() error {
	for _, name := range slices.Sorted(maps.Keys(c)) {
		if isOption(name) || name == ItemsField {
			return &event.FieldError{Field: "facts", Reason: "cannot have " + name + ", which is not a fact"}
		}
	}
	return c.check()
}

// Field reports whether a patch has a field, and whether that field is a fact.
func Field(name string) (known, isFact bool) {
	known = slices.ContainsFunc(changeFields, func(f changeField) bool { return f.name == name })
	return known, known && !isOption(name) && name != ItemsField
}

func isOption(name string) bool {
	return slices.Contains([]string{dryRunField, undoField, confirmField, draftField, noteField, pastField}, name)
}

// note returns the text of the field with that name, which check has accepted.
func (c Changes) note() (text string) {
	_ = json.Unmarshal(c[noteField], &text) // there may be none
	return strings.TrimSpace(text)
}

// read checks the fields, and returns the sanitized facts.
func (c Changes) read(p ingest.Preparer) (facts Changes, dryRun bool, err error) {
	dryRun = string(c[dryRunField]) == "true"
	if err := c.check(); err != nil {
		return nil, dryRun, err
	}
	facts = maps.Clone(c)
	delete(facts, confirmField)
	delete(facts, noteField)
	delete(facts, pastField)
	if delete(facts, dryRunField); len(facts) == 0 {
		return nil, dryRun, problem.New(problem.FieldInvalid, "the body changes nothing; give any of %s", changeNames())
	}
	delete(facts, ItemsField) // they are sanitized one by one, and may be larger than a payload
	if err = ingest.Sanitize(p, &facts); err == nil && c[ItemsField] != nil {
		facts[ItemsField] = c[ItemsField]
	}
	return facts, dryRun, err
}

// resolve returns the changes to a version of a wedding, with facts in place of items, undo and draft.
func (c Changes) resolve(w *wedding.Wedding, author facts.Owner) (changes facts.Changes, err error) {
	changes = facts.Changes{}
	var version uint64
	misused := len(author) > 0 || len(c) > 1
	switch {
	case c[undoField] != nil && (misused || json.Unmarshal(c[undoField], &version) != nil):
		err = &event.FieldError{Field: undoField, Reason: "must be a version, the only field of the body, and sent with an API key that is not bound to an owner"}
	case c[undoField] != nil:
		return w.Editor().Undo(version)
	case c[draftField] != nil && misused:
		err = &event.FieldError{Field: draftField, Reason: "must be the only change in the body, and sent with a planner's API key"}
	case c[draftField] != nil:
		return draftChanges(w, c[draftField])
	case c[ItemsField] != nil:
		var items map[string]ItemFields
		if items, err = (ScheduleChanges{ItemsField: c[ItemsField]}).Read(); err == nil {
			changes, err = ItemChanges(w, author, items, false)
		}
	}
	if err == nil {
		maps.Copy(changes, c)
		delete(changes, ItemsField)
	}
	return changes, err
}

// checkChange returns why a field is invalid, or "". Its value is checked further when the edit is prepared.
func checkChange(name string, raw json.RawMessage) string {
	at := slices.IndexFunc(changeFields, func(f changeField) bool { return f.name == name })
	if at < 0 {
		return "is not a fact that can be changed; use any of " + changeNames()
	}
	var value any
	_ = json.Unmarshal(raw, &value) // only a number that is out of range fails; it is reported below
	kind := ""
	switch v := value.(type) {
	case string:
		limit := fact.MaxChars
		if name == noteField {
			limit = MaxNoteChars
		}
		if kind = huma.TypeString; utf8.RuneCountInString(v) > limit {
			return fmt.Sprintf("has %d characters; the maximum is %d", utf8.RuneCountInString(v), limit)
		}
	case float64:
		kind = huma.TypeInteger
	case bool:
		kind = huma.TypeBoolean
	case []any:
		kind = huma.TypeArray
	case map[string]any:
		kind = huma.TypeObject
	}
	switch wanted := changeFields[at].kind; {
	case kind == wanted, string(raw) == "null" && clearable(name):
		return ""
	case string(raw) == "null":
		return "must not be null; leave the field out to keep its value"
	default:
		words := map[string]string{huma.TypeString: "a string", huma.TypeInteger: "a whole number", huma.TypeBoolean: "true or false", huma.TypeArray: "a list", huma.TypeObject: "an object"}
		return fmt.Sprintf("%.80s must be %s", raw, words[wanted])
	}
}

// clearable reports whether null clears a field.
func clearable(name string) bool {
	_, declared := fact.Named(name)
	return declared && name != facts.Couple
}

func changeNames() string {
	names := lists.Map(changeFields, func(f changeField) string { return f.name })
	return strings.Join(slices.DeleteFunc(names, isOption), ", ")
}

// DraftsArePlanners is the reason why a draft requires a planner; see [op.RequirePlanner].
const DraftsArePlanners = "only planners see a draft"

// ErrDraftChanged returns the problem for a revision that a wedding's draft no longer has.
func ErrDraftChanged(w *wedding.Wedding, revision uint64) error {
	return problem.New(problem.PreconditionFailed, "the draft has revision %d, not %d; fetch it again and retry", w.Editor().DraftRevision(), revision)
}

// draftChanges returns the changes that send the revision of a draft in raw.
func draftChanges(w *wedding.Wedding, raw json.RawMessage) (facts.Changes, error) {
	var revision uint64
	if json.Unmarshal(raw, &revision) != nil {
		return nil, &event.FieldError{Field: draftField, Reason: "must be the revision of the wedding's draft"}
	}
	changes, err := w.Editor().DraftChanges(revision)
	if errors.Is(err, facts.ErrChanged) {
		err = ErrDraftChanged(w, revision)
	}
	return changes, err
}

const (
	confirmField = "confirm"
	nobody       = "-" // stands for an empty list in a query
)

// ConfirmedBy returns a copy of the changes that only the given rows must confirm. If rows is nil, they ask as usual.
func (c Changes) ConfirmedBy(rows []string) Changes {
	named := Changes{}
	maps.Copy(named, c)
	if rows != nil {
		named[confirmField], _ = json.Marshal(rows) // text cannot fail
	}
	return named
}

// confirmers returns the rows that a request names as those who must confirm it. It returns nil if the request does not say.
func (in *PatchInput) confirmers() ([]string, error) {
	raw := in.Body[confirmField]
	switch {
	case raw != nil && in.Confirm != "":
		return nil, &event.FieldError{Field: confirmField, Reason: "is in both the query and the body; leave one out"}
	case raw != nil:
		rows := []string{}
		if json.Unmarshal(raw, &rows) != nil {
			return nil, &event.FieldError{Field: confirmField, Reason: fmt.Sprintf(`%.80s must be a list of ids, such as ["42"], or [] for nobody`, raw)}
		}
		return rows, nil
	case in.Confirm == "":
		return nil, nil
	case in.Confirm == nobody:
		return []string{}, nil
	}
	return lists.Map(strings.Split(in.Confirm, ","), strings.TrimSpace), nil
}

// audience returns who must confirm a change of w, or nil if the request does not say.
func (svc *Service) audience(ctx context.Context, in *PatchInput, w *wedding.Wedding) (*event.Audience, error) {
	rows, err := in.confirmers()
	if rows == nil {
		return nil, err
	}
	if err := op.RequirePlanner(ctx, "only the planner decides who must confirm a change"); err != nil {
		return nil, err
	}
	audience, err := w.Book().Audience(rows)
	if err != nil {
		return nil, &event.FieldError{Field: confirmField, Reason: err.Error()}
	}
	return audience, nil
}
