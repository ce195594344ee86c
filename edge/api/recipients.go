package api

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/internal/present"
	"github.com/wedsync/wedsync/edge/problem"
)

// Recipients says who has which of a wedding's facts.
type Recipients present.Recipients

// PhoneAnswer is an answer that the planner records for a person.
type PhoneAnswer struct {
	Comment  string  `json:"comment,omitempty" maxLength:"1000"`
	Declined bool    `json:"declined,omitempty" doc:"The person cannot make it."`
	Version  *uint64 `json:"version,omitempty" doc:"The version of the wedding that the call was about. Default: the current version."`
	Reply    uint64  `json:"reply,omitempty" doc:"The number of the unread reply that has the answer, if it was not given by phone. The person's remarks up to it are marked as read."`
}

// ChangedFact is an entry in a wedding's history.
type ChangedFact struct {
	Fact     string    `json:"fact" doc:"A name such as start or delay. An item of the schedule is item: followed by its id."`
	Value    string    `json:"value,omitempty" doc:"In words for an item and a delay. Omitted for a whole schedule, and if the fact no longer has a value."`
	Previous string    `json:"previous,omitempty"`
	Version  uint64    `json:"version" doc:"The wedding's version after the change."`
	Source   string    `json:"source"`
	At       time.Time `json:"at"`
	Undoable bool      `json:"undoable,omitempty" doc:"A PATCH of the wedding with this version as undo would reverse the whole change."`
	PersonID string    `json:"personId,omitempty" doc:"Set if a person made the change on the planner's pages."`
	Person   string    `json:"person,omitempty" doc:"That person's name. Omitted if she has been removed."`
}

type rowInput struct {
	ID  string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Row string `path:"row" doc:"The id of the recipient's row. For a participant, it is the participant's id."`
}

type confirmInput struct {
	ID   string `path:"id" maxLength:"128" doc:"The wedding's id, or one of its aliases."`
	Row  string `path:"row" doc:"The id of the recipient's row. For a participant, it is the participant's id."`
	Body *PhoneAnswer
}

const (
	plannersOnly    = "answers and addresses are for the planner"
	plannersOnlyDoc = " It requires a planner's API key: one for all owners, or an agency's."
)

func (a *API) routeRecipients(r router) {
	handle(r, "get-recipients", "GET /api/weddings/{id}/recipients", a.listRecipients, needs(access.WeddingsRead),
		"List who has which of a wedding's facts",
		details("There is a row for each participant, other person and system. A participant's API key sees only that participant's rows, without answers and addresses. A couple's key is refused."))
	handle(r, "confirm-recipient", "POST /api/weddings/{id}/recipients/{row}/confirm", a.confirmRecipient, needs(access.WeddingsWrite),
		"Record an answer that a person gave by phone or in a reply",
		details("The response is 412 if a value that the person must confirm has changed since the given version, or if the reply is read or outdated."+plannersOnlyDoc))
	handle(r, "ask-recipient", "POST /api/weddings/{id}/recipients/{row}/ask", a.askRecipient, needs(access.WeddingsWrite),
		"Ask a participant again",
		details("Sends the current facts now, even if reminders are off. The row can also be a system's or the couple's."+plannersOnlyDoc))
	handle(r, "note-told", "POST /api/weddings/{id}/recipients/{row}/told", a.noteTold, needs(access.WeddingsWrite),
		"Note that the planner has told a supplier whether she is needed",
		details("The row of a removed supplier then goes, and a participant's row loses its twin. No message is sent or stopped."+plannersOnlyDoc))
	handle(r, "put-recipient-address", "PUT /api/weddings/{id}/recipients/{row}/address", a.putAddress, needs(access.WeddingsWrite),
		"Correct or add a participant's address, and ask again",
		details("Changes the participant's own integration, or the mapping for the participant's channel, so the address applies to all of their weddings. "+
			"If the participant has no contact method of that kind, it adds one through an account in portal.accounts."+plannersOnlyDoc))
	a.routeRecords(r)
	handle(r, "get-wedding-history", "GET /api/weddings/{id}/history", a.weddingHistory, needs(access.WeddingsRead),
		"List the latest changes of a wedding's facts, newest first",
		details("A wedding keeps its last 24 changes of items and delays, and its last 24 of other facts."+plannersOnlyDoc))
}

func (a *API) listRecipients(ctx context.Context, in *weddingInput) (*body[Recipients], error) {
	w, viewer, err := a.visibleWedding(ctx, in.ID)
	if err != nil {
		return nil, err
	}
	c, restricted := callerOf(ctx), requirePlanner(ctx, plannersOnly)
	if restricted != nil && (!c.Bound() || viewer.Couple() != "") {
		return nil, restricted
	}
	all := Recipients(present.RecipientsOf(a.cfg.Weddings, w))
	if restricted == nil {
		return &body[Recipients]{all}, nil
	}
	own := Recipients{Version: all.Version, Items: []messaging.Row{}, Unreviewed: all.Unreviewed}
	for _, row := range all.Items {
		p := w.Participants.ParticipantByID(row.Participant)
		foreign := p == nil || !p.Owner.Includes(viewer)
		if foreign || row.Integration != "" && !a.reachable(c, row.Integration) {
			continue
		}
		own.Items = append(own.Items, messaging.Row{
			ID: row.ID, Kind: row.Kind, Name: row.Name, Role: row.Role, Participant: row.Participant, Integration: row.Integration,
			State: row.State, Reason: row.Reason, Delivered: row.Delivered, Missing: row.Missing, Omitted: row.Omitted, Record: row.Record,
			CallTimes: row.CallTimes,
		})
	}
	return &body[Recipients]{own}, nil
}

// personRow returns a wedding and one of its rows, which must not be a system's.
func (a *API) personRow(ctx context.Context, id, rowID string) (*wedding.Wedding, messaging.Row, error) {
	w, row, err := a.findRow(ctx, id, rowID)
	if err == nil && row.Kind == tracking.KindSystem {
		return nil, row, problem.New(problem.FieldInvalid, "row %q is a system, and only people can answer; use a participant's id", rowID)
	}
	return w, row, err
}

// findRow returns a wedding and one of its rows.
func (a *API) findRow(ctx context.Context, id, rowID string) (*wedding.Wedding, messaging.Row, error) {
	w, err := a.managedWedding(ctx, id, plannersOnly)
	if err != nil {
		return nil, messaging.Row{}, err
	}
	isParticipant := w.Participants.ParticipantByID(rowID) != nil // an integration may have the same ID
	for _, row := range a.cfg.Weddings.Rows(w) {
		if row.ID == rowID && (!isParticipant || row.Kind == tracking.KindParticipant) {
			return w, row, nil
		}
	}
	return nil, messaging.Row{}, unknownRow(id, rowID)
}

func unknownRow(id, row string) error {
	return problem.New(problem.ParticipantUnknown, "wedding %q has no participant or other recipient %.140q", id, row)
}

// afterAction returns a row after an action on it, or the problem for the action's error.
func (a *API) afterAction(ctx context.Context, id, rowID string, err error) (*body[messaging.Row], error) {
	switch {
	case errors.Is(err, facts.ErrNotFound):
		return nil, unknownRow(id, rowID)
	case errors.Is(err, facts.ErrChanged):
		return nil, problem.New(problem.PreconditionFailed, "the wedding has changed since that version; check the current facts with the person and confirm again")
	case errors.Is(err, facts.ErrOver):
		return nil, problem.New(problem.WeddingOver, "wedding %q has already taken place", id)
	case errors.Is(err, messaging.ErrUnreachable):
		return nil, problem.New(problem.ParticipantUnreachable, "participant %q has no working contact method; correct the address, or call and confirm by phone", rowID)
	case err != nil:
		return nil, err
	}
	_, row, err := a.personRow(ctx, id, rowID)
	if row.Kind == tracking.KindSystem {
		err = nil
	}
	return &body[messaging.Row]{row}, err
}

func (a *API) confirmRecipient(ctx context.Context, in *confirmInput) (_ *body[messaging.Row], err error) {
	var given PhoneAnswer
	if in.Body != nil {
		given = *in.Body
	}
	action := "wedding.confirm"
	if given.Declined {
		action = "wedding.decline"
	}
	how := "by phone"
	if given.Reply != 0 {
		how = "in a reply"
	}
	defer func() { a.audit(ctx, nil, action, in.ID, fmt.Sprintf("%.128s, %s", in.Row, how), err) }()
	w, row, err := a.personRow(ctx, in.ID, in.Row)
	if err != nil {
		return nil, err
	}
	version := w.Version
	if given.Version != nil {
		version = *given.Version
	}
	if err := sanitize(a.cfg.Publisher, &given); err != nil {
		return nil, err
	}
	if given.Reply != 0 {
		return a.afterAction(ctx, in.ID, in.Row, a.answerByReply(ctx, w.ID, &row, version, given))
	}
	answer := answers.Answer{Declined: given.Declined, Comment: given.Comment, Via: answers.ViaPhone, By: callerOf(ctx).Actor()}
	return a.afterAction(ctx, in.ID, in.Row, a.cfg.Weddings.Answer(ctx, w.ID, row.Person, version, answer))
}

func (a *API) askRecipient(ctx context.Context, in *rowInput) (_ *body[messaging.Row], err error) {
	defer func() { a.audit(ctx, nil, "wedding.ask", in.ID, fmt.Sprintf("%.128s", in.Row), err) }()
	w, row, err := a.findRow(ctx, in.ID, in.Row)
	if err != nil {
		return nil, err
	}
	return a.afterAction(ctx, in.ID, in.Row, a.cfg.Weddings.AskAgain(ctx, w.ID, row.ID))
}

func (a *API) weddingHistory(ctx context.Context, in *weddingInput) (*body[page[ChangedFact]], error) {
	w, err := a.managedWedding(ctx, in.ID, "a wedding's history names every source and booking")
	if err != nil {
		return nil, err
	}
	items := make([]ChangedFact, 0, len(w.History))
	undoable := map[uint64]bool{}
	for _, c := range slices.Backward(w.History) {
		if c.Fact == facts.Schedule { // only its hash is kept
			c.Value, c.Previous = "", ""
		}
		if _, known := undoable[c.Version]; !known {
			_, err := w.Editor().Undo(c.Version)
			undoable[c.Version] = err == nil
		}
		items = append(items, ChangedFact{c.Fact, c.Value, c.Previous, c.Version, c.Source, c.Stamp.Time(), undoable[c.Version], c.Person, a.PersonName(c.Person)})
	}
	return listed(items, ""), nil
}

// Recipients returns who has which of a wedding's facts, with problems first (get-recipients).
func (l Local) Recipients(ctx context.Context, id string) (Recipients, error) {
	return bodyOf(call(ctx, l, "get-recipients", l.api.listRecipients, &weddingInput{id}))
}

// ConfirmByPhone records a person's answer and returns the person's row (confirm-recipient).
func (l Local) ConfirmByPhone(ctx context.Context, id, row string, answer PhoneAnswer) (messaging.Row, error) {
	return bodyOf(call(ctx, l, "confirm-recipient", l.api.confirmRecipient, &confirmInput{id, row, &answer}))
}

// AskAgain sends a participant the current facts now, and returns the participant's row (ask-recipient).
func (l Local) AskAgain(ctx context.Context, id, row string) (messaging.Row, error) {
	return bodyOf(call(ctx, l, "ask-recipient", l.api.askRecipient, &rowInput{id, row}))
}

// WeddingHistory returns the latest changes of a wedding's facts, newest first (get-wedding-history).
func (l Local) WeddingHistory(ctx context.Context, id string) ([]ChangedFact, error) {
	return items(call(ctx, l, "get-wedding-history", l.api.weddingHistory, &weddingInput{id}))
}
