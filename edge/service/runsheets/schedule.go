package runsheets

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	stored "github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/problem"
	"github.com/wedsync/wedsync/edge/service/visible"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

// Schedule is a wedding's run sheet.
type Schedule struct {
	Version  uint64                     `json:"version" doc:"The wedding's version."`
	Items    []runsheet.ScheduledItem   `json:"items" nullable:"false" doc:"In order of time."`
	Delay    int                        `json:"delay" doc:"The minutes by which the day runs late."`
	Warnings []runsheet.ScheduleWarning `json:"warnings" nullable:"false" doc:"What does not fit. A supplier's key sees only the warnings that concern that supplier."`

	Unassigned []runsheet.ScheduleWarning `json:"unassigned,omitempty" doc:"For a planner, a warning for each supplier whom no item names."`
}

// ChangedSchedule is a wedding after a change of its schedule, or as it would be after a dry run. Its RunSheet is
// empty, because the other fields replace it.
type ChangedSchedule struct {
	weddings.PatchedWedding
	Items    []runsheet.ScheduledItem   `json:"items" nullable:"false" doc:"In order of time."`
	Delay    int                        `json:"delay" doc:"The minutes by which the day runs late."`
	Warnings []runsheet.ScheduleWarning `json:"warnings" nullable:"false" doc:"What does not fit."`

	Unassigned []runsheet.ScheduleWarning `json:"unassigned,omitempty" doc:"For a planner, a warning for each supplier whom no item names."`
}

// ScheduleEdit has the parameters of every change of a schedule. It is exported because huma ignores unexported
// embedded types.
type ScheduleEdit struct {
	ID          string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	IfMatch     string `header:"If-Match" doc:"The ETag of the wedding's version to change."`
	TraceParent string `header:"traceparent" hidden:"true"`
	DryRun      bool   `query:"dryRun" doc:"Reports what would happen, without changing anything."`
}

// ItemEdit is like ScheduleEdit, for a change of items. Unlike a delay, that can be minor.
type ItemEdit struct {
	ScheduleEdit
	Confirm string `query:"confirm" maxLength:"8192" doc:"Who must confirm the change: ids of recipients, separated by commas, or - for nobody. It is minor for the others. It requires a planner's API key."`
}

type itemInput struct {
	op.Wedding
	Item string `path:"item" maxLength:"256" doc:"The item's id, such as set-up."`
}

type deleteItemInput struct {
	ItemEdit
	Item string `path:"item" maxLength:"256" doc:"The item's id, such as set-up."`
}

type writeItemInput struct {
	ItemEdit
	Item string `path:"item" maxLength:"256" doc:"The item's id, such as set-up."`
	Body weddings.ItemFields
}

type patchScheduleInput struct {
	ItemEdit
	Body weddings.ScheduleChanges
}

// DelayInput says how late a wedding runs.
type DelayInput struct {
	ScheduleEdit
	Body runsheet.Delay
}

func scheduleOf(version uint64, s runsheet.RunSheet) Schedule {
	return Schedule{version, append([]runsheet.ScheduledItem{}, s.Items...), s.Delay, append([]runsheet.ScheduleWarning{}, s.Warnings...), s.Unassigned}
}

func (svc *Service) getSchedule(ctx context.Context, in *op.Wedding) (*Schedule, error) {
	w, viewer, err := visible.Wedding(ctx, svc.cfg.Weddings, in.ID)
	if err != nil {
		return nil, err
	}
	return new(scheduleOf(w.Version, w.RunSheet(viewer))), nil
}

// versionedItem is an item whose ETag is its wedding's version.
type versionedItem struct {
	runsheet.ScheduledItem
	version uint64
}

// Schema implements [huma.SchemaProvider].
func (versionedItem) Schema(r huma.Registry) *huma.Schema {
	return r.Schema(reflect.TypeFor[runsheet.ScheduledItem](), true, "")
}

func (svc *Service) getItem(ctx context.Context, in *itemInput) (*versionedItem, error) {
	w, viewer, err := visible.Wedding(ctx, svc.cfg.Weddings, in.ID)
	if err != nil {
		return nil, err
	}
	item, ok := weddings.ItemsOf(w, viewer)[in.Item]
	if !ok {
		return nil, unknownItem(in.ID, in.Item)
	}
	return &versionedItem{item, w.Version}, nil
}

func unknownItem(id, item string) error {
	return problem.New(problem.NotFound, "the schedule of wedding %q has no item %.80q; use an id from the schedule, or create the item with PUT", id, item)
}

func (svc *Service) writeItem(partial bool) func(context.Context, *writeItemInput) (*ChangedSchedule, error) {
	action := map[bool]string{false: "wedding.item.put", true: "wedding.item.patch"}[partial]
	return func(ctx context.Context, in *writeItemInput) (*ChangedSchedule, error) {
		return svc.editSchedule(ctx, in.ItemEdit, action, in.Item, func(w *wedding.Wedding, author facts.Owner) (facts.Changes, error) {
			if _, ok := w.Schedule().Item(in.Item); partial && !ok {
				return nil, unknownItem(in.ID, in.Item)
			}
			if in.Body == nil { // a body of null must not remove the item
				in.Body = weddings.ItemFields{}
			}
			return weddings.ItemChanges(w, author, map[string]weddings.ItemFields{in.Item: in.Body}, partial)
		})
	}
}

func (svc *Service) deleteItem(ctx context.Context, in *deleteItemInput) (*ChangedSchedule, error) {
	return svc.editSchedule(ctx, in.ItemEdit, "wedding.item.delete", in.Item, func(w *wedding.Wedding, author facts.Owner) (facts.Changes, error) {
		if _, ok := w.Schedule().Item(in.Item); !ok {
			return nil, unknownItem(in.ID, in.Item)
		}
		return w.Schedule().EditItems(map[string]*runsheet.Item{in.Item: nil}, author)
	})
}

func (svc *Service) patchSchedule(ctx context.Context, in *patchScheduleInput) (*ChangedSchedule, error) {
	items, invalid := in.Body.Read()
	ids := strings.Join(slices.Sorted(maps.Keys(items)), ", ")
	return svc.editSchedule(ctx, in.ItemEdit, "wedding.schedule.patch", ids, func(w *wedding.Wedding, author facts.Owner) (facts.Changes, error) {
		if invalid != nil {
			return nil, invalid
		}
		return weddings.ItemChanges(w, author, items, false)
	})
}

func (svc *Service) putDelay(ctx context.Context, in *DelayInput) (*ChangedSchedule, error) {
	const action = "wedding.delay"
	detail := fmt.Sprint(in.Body.Minutes, " minutes")
	if c := op.CallerOf(ctx); c.Bound() && !c.Plans() && facts.Owner(c.Principal()).Couple() == "" {
		err := problem.New(problem.OwnerBound, "a delay moves everybody's times, but the API key is bound to a supplier; change your own items instead")
		svc.cfg.Audit.Record(ctx, nil, action, in.ID, detail, err)
		return nil, err
	}
	return svc.editSchedule(ctx, ItemEdit{ScheduleEdit: in.ScheduleEdit}, action, detail, func(w *wedding.Wedding, _ facts.Owner) (facts.Changes, error) {
		return w.Schedule().RunLate(in.Body, svc.cfg.Now())
	})
}

func (svc *Service) deleteDelay(ctx context.Context, in *ScheduleEdit) (*ChangedSchedule, error) {
	return svc.putDelay(ctx, &DelayInput{ScheduleEdit: *in})
}

// editSchedule makes and audits the changes that edit returns for the current version of a wedding, which must exist.
func (svc *Service) editSchedule(ctx context.Context, in ItemEdit, action, detail string,
	edit func(w *wedding.Wedding, author facts.Owner) (facts.Changes, error),
) (_ *ChangedSchedule, err error) {
	if !in.DryRun {
		defer svc.cfg.Audit.Finish(ctx, action, in.ID, fmt.Sprintf("%.256s", detail), &err)
	}
	if _, _, err := visible.Wedding(ctx, svc.cfg.Weddings, in.ID); err != nil {
		return nil, err
	}
	patch := &weddings.PatchInput{ID: in.ID, IfMatch: in.IfMatch, TraceParent: in.TraceParent, DryRun: in.DryRun, Confirm: in.Confirm}
	out, err := svc.cfg.Editor.Edit(ctx, patch, func(w *wedding.Wedding, e *stored.Edit) (err error) {
		e.Changes, err = edit(w, e.Author)
		return err
	})
	if err != nil {
		return nil, err
	}
	s := scheduleOf(out.Version, out.RunSheet)
	out.RunSheet = runsheet.RunSheet{}
	return &ChangedSchedule{*out, s.Items, s.Delay, s.Warnings, s.Unassigned}, nil
}
