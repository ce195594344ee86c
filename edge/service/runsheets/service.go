// Package runsheets has a wedding's schedule and its draft.
package runsheets

import (
	"net/http"
	"time"

	stored "github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding/editing"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/settings"
	"github.com/wedsync/wedsync/edge/service/weddings"
)

// Config holds the service's dependencies.
type Config struct {
	Weddings *stored.Client
	Editor   *weddings.Service
	Settings *settings.Service
	Audit    *op.Audit
	Now      func() time.Time
}

// Service has the operations. Its fields are those that in-process callers use. It is safe for concurrent use.
type Service struct {
	PutDelay      op.Func[DelayInput, ChangedSchedule]
	Draft         op.Func[op.Wedding, editing.DraftView]
	PutDraft      op.Func[op.WeddingWith[editing.DraftEdit], editing.DraftView]
	AddDraftItems op.Func[op.WeddingWith[ItemSource], FilledDraft]
	DeleteDraft   op.Action[op.Wedding]

	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	r := set.Under("weddings")
	const (
		outcome = " Only the people whom the change concerns are notified. If-Match and the status 202 work as they do for a change of the wedding."
		own     = " A supplier's key can change only the items that name that supplier." + outcome
		delays  = " A supplier's key is refused." + outcome
	)
	op.Add(r, "get-schedule", "GET /api/weddings/{id}/schedule", svc.getSchedule, op.ReadsWeddings(),
		"Get a wedding's schedule", op.Tagged(func(s *Schedule) uint64 { return s.Version }), op.Details("For a supplier's key, * stands for an item's other participants."))
	op.Add(r, "patch-schedule", "PATCH /api/weddings/{id}/schedule", svc.patchSchedule, op.Needs(access.WeddingsWrite),
		"Create, replace or remove several items as one change", changed(), op.ValidatesOwnBody, op.Details("Items that the body does not name are kept."+own))
	op.Add(r, "get-schedule-item", "GET /api/weddings/{id}/schedule/{item}", svc.getItem, op.ReadsWeddings(),
		"Get an item of the schedule", op.Tagged(func(i *versionedItem) uint64 { return i.version }))
	op.Add(r, "put-schedule-item", "PUT /api/weddings/{id}/schedule/{item}", svc.writeItem(false), op.Needs(access.WeddingsWrite),
		"Create or replace an item", changed(), op.ValidatesOwnBody, op.Details("An item needs a title, and one of time, after and start. The time of the item ceremony is the wedding's start."+own))
	op.Add(r, "patch-schedule-item", "PATCH /api/weddings/{id}/schedule/{item}", svc.writeItem(true), op.Needs(access.WeddingsWrite),
		"Change some fields of an item", changed(), op.ValidatesOwnBody, op.Details("null clears a field. Giving time clears after and offset, and giving after clears time and day."+own))
	op.Add(r, "delete-schedule-item", "DELETE /api/weddings/{id}/schedule/{item}", svc.deleteItem, op.Needs(access.WeddingsWrite),
		"Remove an item", changed(), op.Details("The ceremony, and an item that another one follows, cannot be removed."+own))
	svc.PutDelay = op.Add(r, "put-delay", "PUT /api/weddings/{id}/delay", svc.putDelay, op.Needs(access.WeddingsWrite),
		"Say how late the day runs", changed(), op.Details("Moves the items that have not started, except fixed ones. Several adjustments in a row result in one short message."+delays))
	op.Add(r, "delete-delay", "DELETE /api/weddings/{id}/delay", svc.deleteDelay, op.Needs(access.WeddingsWrite),
		"Undo the delay", changed(), op.Details("Items that have started keep their times."+delays))

	svc.Draft = op.Add(r, "get-draft", "GET /api/weddings/{id}/draft", svc.getDraft, op.Needs(access.WeddingsRead),
		"Get a wedding's draft",
		op.Details("Every wedding has one, which its planners share. To send it, PATCH the wedding with its revision as draft."+op.PlannersOnlyDoc))
	svc.PutDraft = op.Add(r, "put-draft", "PUT /api/weddings/{id}/draft", svc.putDraft, op.Needs(access.WeddingsWrite),
		"Save a draft, without notifying anybody", op.MaxBody(MaxDraftBytes),
		op.Details("The response is 412 if the draft or the wedding has changed since the given revision."+op.PlannersOnlyDoc))
	svc.AddDraftItems = op.Add(r, "add-draft-items", "POST /api/weddings/{id}/draft/items", svc.addDraftItems, op.Needs(access.WeddingsWrite),
		"Add items to a draft from text, a file or another wedding", op.MaxBody(MaxDraftBytes), op.Responds(http.StatusOK),
		op.Details("A revised sheet updates the items with its titles, so the call can be repeated."+op.PlannersOnlyDoc))
	svc.DeleteDraft = op.AddAction(r, "delete-draft", "DELETE /api/weddings/{id}/draft", svc.deleteDraft, op.Needs(access.WeddingsWrite),
		"Discard a draft's changes", op.Details("The wedding stays as it is."+op.PlannersOnlyDoc))
	return svc
}

// changed gives a response the ETag and the status of a change.
func changed() op.Option { return op.Changes((*ChangedSchedule).Outcome) }
