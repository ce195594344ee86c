package weddings

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/internal/visible"
	"github.com/wedsync/wedsync/edge/op"
)

// CoupleName returns the name of a wedding's couple from memory. It returns "" if the name is unknown or the caller
// may not see it. The owner of the integration, if any, may have named a wedding that is otherwise unknown.
func (svc *Service) CoupleName(ctx context.Context, weddingID, integration string) string {
	if e := visible.LookupWedding(svc.cfg.Weddings, op.CallerOf(ctx).Caller, weddingID, svc.integrationOwner(integration)); e != nil && visible.MayReadWeddings(op.CallerOf(ctx).Caller) {
		return e.Couple
	}
	return ""
}

// WeddingID returns the id of the wedding that has the given id or alias, from memory. It returns id itself if the
// caller can see no such wedding.
func (svc *Service) WeddingID(ctx context.Context, id string) string {
	return visible.WeddingIDs(svc.cfg.Weddings, op.CallerOf(ctx).Caller, id)[0]
}

// LinkedID returns the ID with which a page can open the wedding with this ID or alias, according to the index in memory. It
// returns "" if the caller may see no such wedding.
func (svc *Service) LinkedID(ctx context.Context, id string) string {
	e := visible.LookupWedding(svc.cfg.Weddings, op.CallerOf(ctx).Caller, id)
	switch {
	case e == nil || e.Private != "" || !visible.MayReadWeddings(op.CallerOf(ctx).Caller):
		return ""
	case visible.RequireOneWedding(svc.cfg.Weddings, op.CallerOf(ctx).Caller, event.ParseWeddingName(id), e) != nil:
		return e.ID
	}
	return id
}

// HasDraft reports whether a wedding has a draft that the caller may see, according to the index in memory.
func (svc *Service) HasDraft(ctx context.Context, id string) bool {
	e := visible.LookupWedding(svc.cfg.Weddings, op.CallerOf(ctx).Caller, id)
	return e != nil && e.Drafted && op.CallerOf(ctx).Plans()
}

// integrationOwner returns the owner of an integration, or nil if there is none.
func (svc *Service) integrationOwner(id string) facts.Owner {
	if e, ok := svc.cfg.Registry.Lookup(id); ok {
		return e.Integration.Principal()
	}
	return nil
}
