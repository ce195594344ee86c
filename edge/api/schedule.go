package api

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/runsheet"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/problem"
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
	PatchedWedding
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
	ID   string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Item string `path:"item" maxLength:"256" doc:"The item's id, such as set-up."`
}

type deleteItemInput struct {
	ItemEdit
	Item string `path:"item" maxLength:"256" doc:"The item's id, such as set-up."`
}

type writeItemInput struct {
	ItemEdit
	Item string `path:"item" maxLength:"256" doc:"The item's id, such as set-up."`
	Body itemFields
}

type patchScheduleInput struct {
	ItemEdit
	Body scheduleChanges
}

type delayInput struct {
	ScheduleEdit
	Body runsheet.Delay
}

func (a *API) routeSchedule(r router) {
	const (
		outcome = " Only the people whom the change concerns are notified. If-Match and the status 202 work as they do for a change of the wedding."
		own     = " A supplier's key can change only the items that name that supplier." + outcome
		delays  = " A supplier's key is refused." + outcome
	)
	handle(r, "get-schedule", "GET /api/weddings/{id}/schedule", a.getSchedule, readsWeddings(),
		"Get a wedding's schedule", details("For a supplier's key, * stands for an item's other participants."))
	handle(r, "patch-schedule", "PATCH /api/weddings/{id}/schedule", a.patchSchedule, needs(access.WeddingsWrite),
		"Create, replace or remove several items as one change", validatesOwnBody, details("Items that the body does not name are kept."+own))
	handle(r, "get-schedule-item", "GET /api/weddings/{id}/schedule/{item}", a.getItem, readsWeddings(),
		"Get an item of the schedule")
	handle(r, "put-schedule-item", "PUT /api/weddings/{id}/schedule/{item}", a.writeItem(false), needs(access.WeddingsWrite),
		"Create or replace an item", validatesOwnBody, details("An item needs a title, and one of time, after and start. The time of the item ceremony is the wedding's start."+own))
	handle(r, "patch-schedule-item", "PATCH /api/weddings/{id}/schedule/{item}", a.writeItem(true), needs(access.WeddingsWrite),
		"Change some fields of an item", validatesOwnBody, details("null clears a field. Giving time clears after and offset, and giving after clears time and day."+own))
	handle(r, "delete-schedule-item", "DELETE /api/weddings/{id}/schedule/{item}", a.deleteItem, needs(access.WeddingsWrite),
		"Remove an item", details("The ceremony, and an item that another one follows, cannot be removed."+own))
	handle(r, "put-delay", "PUT /api/weddings/{id}/delay", a.putDelay, needs(access.WeddingsWrite),
		"Say how late the day runs", details("Moves the items that have not started, except fixed ones. Several adjustments in a row result in one short message."+delays))
	handle(r, "delete-delay", "DELETE /api/weddings/{id}/delay", a.deleteDelay, needs(access.WeddingsWrite),
		"Undo the delay", details("Items that have started keep their times."+delays))
}

func scheduleOf(version uint64, s runsheet.RunSheet) Schedule {
	return Schedule{version, append([]runsheet.ScheduledItem{}, s.Items...), s.Delay, append([]runsheet.ScheduleWarning{}, s.Warnings...), s.Unassigned}
}

func (a *API) getSchedule(ctx context.Context, in *weddingInput) (*tagged[Schedule], error) {
	w, viewer, err := a.visibleWedding(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	return &tagged[Schedule]{etag(w.Version), scheduleOf(w.Version, w.RunSheet(viewer))}, nil
}

func (a *API) getItem(ctx context.Context, in *itemInput) (*tagged[runsheet.ScheduledItem], error) {
	w, viewer, err := a.visibleWedding(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	item, ok := itemsOf(w, viewer)[in.Item]
	if !ok {
		return nil, unknownItem(in.ID, in.Item)
	}
	return &tagged[runsheet.ScheduledItem]{etag(w.Version), item}, nil
}

func unknownItem(id, item string) error {
	return problem.New(problem.NotFound, "the schedule of wedding %q has no item %.80q; use an id from the schedule, or create the item with PUT", id, item)
}

func (a *API) writeItem(partial bool) func(context.Context, *writeItemInput) (*changed[ChangedSchedule], error) {
	action := map[bool]string{false: "wedding.item.put", true: "wedding.item.patch"}[partial]
	return func(ctx context.Context, in *writeItemInput) (*changed[ChangedSchedule], error) {
		return a.editSchedule(ctx, in.ItemEdit, action, in.Item, func(w *wedding.Wedding, author facts.Owner) (facts.Changes, error) {
			if _, ok := w.Schedule().Item(in.Item); partial && !ok {
				return nil, unknownItem(in.ID, in.Item)
			}
			if in.Body == nil { // a body of null must not remove the item
				in.Body = itemFields{}
			}
			return itemChanges(w, author, map[string]itemFields{in.Item: in.Body}, partial)
		})
	}
}

func (a *API) deleteItem(ctx context.Context, in *deleteItemInput) (*changed[ChangedSchedule], error) {
	return a.editSchedule(ctx, in.ItemEdit, "wedding.item.delete", in.Item, func(w *wedding.Wedding, author facts.Owner) (facts.Changes, error) {
		if _, ok := w.Schedule().Item(in.Item); !ok {
			return nil, unknownItem(in.ID, in.Item)
		}
		return w.Schedule().EditItems(map[string]*runsheet.Item{in.Item: nil}, author)
	})
}

func (a *API) patchSchedule(ctx context.Context, in *patchScheduleInput) (*changed[ChangedSchedule], error) {
	items, invalid := in.Body.read()
	ids := strings.Join(slices.Sorted(maps.Keys(items)), ", ")
	return a.editSchedule(ctx, in.ItemEdit, "wedding.schedule.patch", ids, func(w *wedding.Wedding, author facts.Owner) (facts.Changes, error) {
		if invalid != nil {
			return nil, invalid
		}
		return itemChanges(w, author, items, false)
	})
}

func (a *API) putDelay(ctx context.Context, in *delayInput) (*changed[ChangedSchedule], error) {
	const action = "wedding.delay"
	detail := fmt.Sprint(in.Body.Minutes, " minutes")
	if c := callerOf(ctx); c.Bound() && !c.Plans() && facts.Owner(c.Principal()).Couple() == "" {
		err := problem.New(problem.OwnerBound, "a delay moves everybody's times, but the API key is bound to a supplier; change your own items instead")
		a.audit(ctx, nil, action, in.ID, detail, err)
		return nil, err
	}
	return a.editSchedule(ctx, ItemEdit{ScheduleEdit: in.ScheduleEdit}, action, detail, func(w *wedding.Wedding, _ facts.Owner) (facts.Changes, error) {
		return w.Schedule().RunLate(in.Body, a.cfg.Now())
	})
}

func (a *API) deleteDelay(ctx context.Context, in *ScheduleEdit) (*changed[ChangedSchedule], error) {
	return a.putDelay(ctx, &delayInput{ScheduleEdit: *in})
}

// editSchedule makes and audits the changes that edit returns for the current version of a wedding, which must exist.
func (a *API) editSchedule(ctx context.Context, in ItemEdit, action, detail string,
	edit func(w *wedding.Wedding, author facts.Owner) (facts.Changes, error),
) (_ *changed[ChangedSchedule], err error) {
	if !in.DryRun {
		defer func() { a.audit(ctx, nil, action, in.ID, fmt.Sprintf("%.256s", detail), err) }()
	}
	if _, _, err := a.visibleWedding(ctx, in.ID); err != nil {
		return nil, err
	}
	patch := &patchWeddingInput{ID: in.ID, IfMatch: in.IfMatch, TraceParent: in.TraceParent, DryRun: in.DryRun, Confirm: in.Confirm}
	out, err := a.editWedding(ctx, patch, func(w *wedding.Wedding, e *weddings.Edit) (err error) {
		e.Changes, err = edit(w, e.Author)
		return err
	})
	if err != nil {
		return nil, err
	}
	s := scheduleOf(out.Body.Version, out.Body.RunSheet)
	out.Body.RunSheet = runsheet.RunSheet{}
	return &changed[ChangedSchedule]{out.Status, out.ETag, ChangedSchedule{out.Body, s.Items, s.Delay, s.Warnings, s.Unassigned}}, nil
}

// RunLate delays the rest of a wedding's day (put-delay). A delay of 0 minutes undoes the current one.
func (l Local) RunLate(ctx context.Context, id string, d runsheet.Delay, dryRun bool) (ChangedSchedule, error) {
	out, err := call(ctx, l, "put-delay", l.api.putDelay, &delayInput{ScheduleEdit{ID: id, DryRun: dryRun}, d})
	return out.Body, err
}
