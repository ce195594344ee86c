// Package weddings reads and changes the facts of weddings, and finds what needs a planner's attention.
package weddings

import (
	"context"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/op"
	"github.com/wedsync/wedsync/edge/service/settings"
)

// Config holds the service's dependencies.
type Config struct {
	Weddings  *weddings.Client
	Registry  *registry.Registry
	Settings  *settings.Service
	Publisher Publisher
	Engine    Engine
	Audit     *op.Audit
	Now       func() time.Time
}

// Publisher is implemented by *ingest.Ingest.
type Publisher interface {
	ingest.Preparer
	Throttle(sender string, events int) error
}

// Engine is implemented by *actors.System.
type Engine interface {
	HealthsOf(ctx context.Context, ids []string) []event.Health
}

// Service has the operations. Its fields are those that in-process callers use. It is safe for concurrent use.
type Service struct {
	Find            op.Func[Filter, op.Page[FoundWedding]]
	Get             op.Func[op.Wedding, wedding.View]
	Patch           op.Func[PatchInput, PatchedWedding]
	UndoConflict    op.Func[SettleInput, PatchedWedding]
	AcceptProposal  op.Func[SettleInput, PatchedWedding]
	DismissConflict op.Action[ConflictInput]
	Twins           op.Func[op.Wedding, op.Page[Twin]]
	Merge           op.Action[op.WeddingWith[MergeInputBody]]
	Delete          op.Action[DeleteInput]
	Preflight       op.Func[PreflightInput, readiness.Preflight]
	Unreviewed      op.Func[op.PageInput, Unreviewed]
	ReviewAll       op.Func[op.None, Reviewed]
	Review          op.Func[op.Wedding, Reviewed]
	Attention       op.Func[AttentionInput, Attention]
	Assign          op.Func[op.WeddingWith[AssignInputBody], wedding.View]

	cfg Config
}

// New declares the operations in set.
func New(set *op.Set, cfg Config) *Service {
	svc := &Service{cfg: cfg}
	r := set.Under("weddings")
	svc.Find = op.Add(r, "weddings-by-name", "GET /api/weddings", svc.findWeddings, op.ReadsWeddings(),
		"List weddings by date or by the couple's name",
		op.Details("Weddings are ordered by their start. Those without a date come last, and only if from and to are not set."))
	svc.Get = op.Add(r, "get-wedding", "GET /api/weddings/{id}", svc.getWedding, op.ReadsWeddings(),
		"Get a wedding's current facts", tagged(),
		op.Details("The ETag is the wedding's version. A published event is included a few milliseconds after it was accepted."))

	svc.Patch = op.Add(r, "patch-wedding", "PATCH /api/weddings/{id}", svc.patchWedding, op.Needs(access.WeddingsWrite),
		"Change a wedding's facts", changed(), op.ValidatesOwnBody,
		op.Details("Publishes the usual events for the values that differ, on the channels of the couple and of each participant. "+
			"It creates the wedding if there is none, unless the API key is bound to a supplier or a couple. If the wedding's version is not that of If-Match, the response is 412. "+
			"It is 202 if the change is only proposed, or is still pending."))

	const outcome = " Everyone is notified as of any other change."
	svc.UndoConflict = op.Add(r, "undo-conflict", "POST /api/weddings/{id}/conflicts/{fact}/undo", svc.settleConflict(facts.Overwritten), op.Needs(access.WeddingsWrite),
		"Undo the change that caused a conflict", changed(),
		op.Details("Restores the value that was overwritten, for example by a supplier who cancelled or moved the wedding."+outcome+op.PlannersOnlyDoc))
	svc.AcceptProposal = op.Add(r, "accept-proposal", "POST /api/weddings/{id}/conflicts/{fact}/accept", svc.settleConflict(facts.Disputed), op.Needs(access.WeddingsWrite),
		"Accept a proposed value", changed(),
		op.Details("Sets the value of a disputed conflict, and any others that were proposed together with it."+outcome+op.PlannersOnlyDoc))
	svc.DismissConflict = op.AddAction(r, "dismiss-conflict", "DELETE /api/weddings/{id}/conflicts/{fact}", svc.dismissConflict, op.Needs(access.WeddingsWrite),
		"Dismiss a conflict or a problem",
		op.Details("Hides the conflict until its values change. If there is none, it hides the problems with that name."+op.PlannersOnlyDoc))

	svc.Twins = op.Add(r, "get-twins", "GET /api/weddings/{id}/twins", svc.listTwins, op.Needs(access.WeddingsRead),
		"List the weddings that may be the same one",
		op.Details("A twin has the same agency, the same or similar names, and nearly the same date. The most likely one comes first."+op.PlannersOnlyDoc))
	svc.Merge = op.AddAction(r, "merge-wedding", "POST /api/weddings/{id}/merge", svc.mergeWedding, op.Needs(access.WeddingsWrite),
		"Merge a duplicate into a wedding",
		op.Details("The wedding keeps its values. It gets the duplicate's id as an alias, its participants with their items and answers, and the facts that it lacks. "+
			"Anyone whom the duplicate has told something else is brought up to date."+op.PlannersOnlyDoc))
	svc.Delete = op.AddAction(r, "delete-wedding", "DELETE /api/weddings/{id}", svc.deleteWedding, op.Needs(access.WeddingsWrite),
		"Delete a wedding that was entered by mistake",
		op.Details("Its participants are removed first, and told as usual. Those who also work on a twin with the same names are sent its details instead. "+
			"Its events stay in the log, and a new event creates it again. Use erase for personal data."+op.PlannersOnlyDoc))

	svc.Preflight = op.Add(r, "get-preflight", "GET /api/preflight", svc.getPreflight, op.Needs(access.WeddingsRead),
		"List what needs attention before the upcoming weddings",
		op.Details("A cancelled wedding is listed until everybody knows about the cancellation."+op.PlannersOnlyDoc))
	op.Add(r, "publish-preflight", "POST /api/preflight", svc.publishPreflight, op.Needs(access.WeddingsWrite),
		"Publish the preflight as an event",
		op.Details("Publishes wedding.preflight on wedsync:planner:preflight, which reaches the planner's email address and any mapping of that channel."+op.PlannersOnlyDoc))

	svc.Unreviewed = op.Add(r, "list-unreviewed", "GET /api/review", svc.listUnreviewed, op.Needs(access.WeddingsRead),
		"List the upcoming weddings that await review after a restore",
		op.Details("They may lack changes and answers, so their reminders are paused."+op.PlannersOnlyDoc))
	svc.ReviewAll = op.Add(r, "review-weddings", "POST /api/review", svc.reviewWeddings, op.Needs(access.WeddingsWrite),
		"Mark all weddings as reviewed after a restore", op.Timeout(reviewTimeout),
		op.Details("Their reminders resume. The call may be repeated."+op.PlannersOnlyDoc))
	svc.Review = op.Add(r, "review-wedding", "POST /api/weddings/{id}/review", svc.reviewWedding, op.Needs(access.WeddingsWrite),
		"Mark a wedding as reviewed after a restore",
		op.Details("Its reminders resume. The call may be repeated."+op.PlannersOnlyDoc))

	svc.Attention = op.Add(r, "get-attention", "GET /api/attention", svc.getAttention, op.Needs(access.WeddingsRead),
		"List what needs the planner, whatever its date",
		op.Details("These are declines, unread questions and replies, people who cannot be reached or have missed a change, vacancies, too many guests, and disputes about a date."+op.PlannersOnlyDoc))

	r = set.Under("agencies")
	svc.Assign = op.Add(r, "assign-wedding", "PUT /api/weddings/{id}/agency", svc.assignWedding, op.Needs(access.WeddingsWrite),
		"Give a wedding to an agency", tagged(),
		op.Details("It creates the wedding if there is none. It requires an API key with access to all owners."))
	return svc
}

// tagged gives a response the ETag of its wedding.
func tagged() op.Option { return op.Tagged(func(v *wedding.View) uint64 { return v.Version }) }

// changed gives a response the ETag and the status of a change.
func changed() op.Option { return op.Changes((*PatchedWedding).Outcome) }
