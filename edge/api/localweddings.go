package api

import (
	"cmp"
	"context"

	"github.com/wedsync/wedsync/actors/wedding"
)

// Wedding is an item in a list of weddings.
type Wedding = foundWedding

// WeddingsSought is the filter for [Local.FindWeddings]. Empty fields match everything, and Limit defaults to 100.
type WeddingsSought = weddingsInput

// FindWeddings returns a page of weddings and the cursor of the next page (weddings-by-name).
func (l Local) FindWeddings(ctx context.Context, what WeddingsSought) ([]Wedding, string, error) {
	what.Limit = cmp.Or(max(what.Limit, 0), 100)
	p, err := bodyOf(call(ctx, l, "weddings-by-name", l.api.findWeddings, &what))
	return p.Items, p.Next, err
}

// WeddingsByName returns up to 20 weddings with the words in the couple's name (weddings-by-name).
func (l Local) WeddingsByName(ctx context.Context, name string) ([]Wedding, error) {
	found, _, err := l.FindWeddings(ctx, WeddingsSought{Name: name, Limit: 20})
	return found, err
}

// CoupleName returns the name of a wedding's couple from memory. It returns "" if the name is unknown or the caller
// may not see it. The owner of the integration, if any, may have named a wedding that is otherwise unknown.
func (l Local) CoupleName(weddingID, integration string) string {
	if e := l.api.lookupWedding(l.who.Caller, weddingID, l.api.integrationOwner(integration)); e != nil && mayReadWeddings(l.who.Caller) {
		return e.Couple
	}
	return ""
}

// WeddingID returns the id of the wedding that has the given id or alias, from memory. It returns id itself if the
// caller can see no such wedding.
func (l Local) WeddingID(id string) string { return l.api.weddingIDs(l.who.Caller, id)[0] }

// RecentCouples returns the couples' names by wedding id. It requires the same scopes as weddings-by-name.
//
// Deprecated: It lists every wedding. Use [Local.CoupleName].
func (l Local) RecentCouples(ctx context.Context) (map[string]string, error) {
	return valueOf(call(ctx, l, "weddings-by-name", func(ctx context.Context, q *wedding.Query) (*map[string]string, error) {
		entries, err := l.api.findEntries(ctx, *q, true)
		names := map[string]string{}
		for _, e := range entries {
			for _, id := range idsOf(e) {
				if e.Couple != "" {
					names[id] = e.Couple
				}
			}
		}
		return &names, err
	}, &wedding.Query{}))
}

// Wedding returns a wedding's current facts (get-wedding).
func (l Local) Wedding(ctx context.Context, id string) (*wedding.View, error) {
	return taggedBody(call(ctx, l, "get-wedding", l.api.getWedding, &weddingInput{id}))
}

// WeddingPatch is the input of [Local.PatchWedding].
type WeddingPatch struct {
	Changes WeddingChanges
	Version *uint64 // if set, the wedding must have this version
	DryRun  bool
	// Together sends each person one message. With DryRun, the result includes the messages.
	Together bool
}

// PatchWedding changes a wedding's facts (patch-wedding).
func (l Local) PatchWedding(ctx context.Context, id string, p WeddingPatch) (PatchedWedding, error) {
	out, err := call(ctx, l, "patch-wedding", func(ctx context.Context, p *WeddingPatch) (*patchWeddingOutput, error) {
		in := &patchWeddingInput{ID: id, DryRun: p.DryRun, Together: p.Together, Messages: p.Together, Body: p.Changes}
		if p.Version != nil {
			in.IfMatch = etag(*p.Version)
		}
		if err := l.api.resolveWedding(ctx, &in.ID); err != nil {
			return nil, err
		}
		return l.api.patchWedding(ctx, in)
	}, &p)
	if err != nil {
		return PatchedWedding{}, err
	}
	return out.Body, nil
}

// Participants returns the suppliers who work on a wedding (get-participants).
func (l Local) Participants(ctx context.Context, id string) ([]Participant, error) {
	return items(call(ctx, l, "get-participants", l.api.listParticipants, &weddingInput{id}))
}

// PutParticipant adds or updates the participant with p's id (put-participant).
func (l Local) PutParticipant(ctx context.Context, id string, p Participant) (Participant, error) {
	return bodyOf(call(ctx, l, "put-participant", l.api.putParticipant, &putParticipantInput{id, p.ID, "", p}))
}

// IntroduceParticipant is like PutParticipant, but keeps the participant up to date even if p has no address.
func (l Local) IntroduceParticipant(ctx context.Context, id string, p Participant) error {
	return errOf(call(ctx, l, "put-participant", l.api.putParticipant, &putParticipantInput{id, p.ID, "true", p}))
}

// DeleteParticipant removes a participant (delete-participant).
func (l Local) DeleteParticipant(ctx context.Context, id, participant string) error {
	return errOf(call(ctx, l, "delete-participant", l.api.deleteParticipant, &participantInput{id, participant, ""}))
}

// DismissConflict hides the conflict about a fact (dismiss-conflict).
func (l Local) DismissConflict(ctx context.Context, id, fact string) error {
	return errOf(call(ctx, l, "dismiss-conflict", l.api.dismissConflict, &conflictInput{id, fact}))
}
