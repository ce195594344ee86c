package keeper

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/stream"
)

// scopeOldList calls [wedding.Wedding.ScopeList] if that is due before some statements are merged. If the log cannot be read,
// the next change or sweep tries again.
func (k *Keeper) scopeOldList(ctx context.Context, statements ...*facts.Statement) {
	list, extended := k.w.ExtendedList(statements...)
	if !extended || list.Stamp == k.wholeList {
		return
	}
	switch scope, err := k.scopeOf(ctx, k.w, list); {
	case err != nil:
		k.Log.Warn().Err(err).Str("wedding", k.w.ID).Msg("cannot check the schedule of an earlier release; retrying later")
	case scope == "":
		k.wholeList = list.Stamp
	default:
		k.w.ScopeList(scope, k.Now())
	}
}

// hasOldList reports whether scopeOldList would change a wedding.
func (s *Service) hasOldList(ctx context.Context, w *wedding.Wedding) bool {
	list, extended := w.ExtendedList()
	if !extended {
		return false
	}
	scope, err := s.scopeOf(ctx, w, list)
	return scope != "" && err == nil
}

// scopeOf returns the scope that a wedding's whole schedule would get if it were published today.
func (s *Service) scopeOf(ctx context.Context, w *wedding.Wedding, list facts.Claim) (string, error) {
	if scope := s.authorOf(list.Source).Scope(); scope != "" {
		return scope, nil
	}
	ev, err := s.Journal.EventAt(ctx, list.Stamp.Seq)
	if errors.Is(err, stream.ErrNotFound) {
		return w.ScopeOfOldList(), nil
	}
	if err != nil {
		return "", err
	}
	st := s.Statement(ev)
	if st == nil || st.Stamp != list.Stamp || st.Scope == "" {
		return "", nil
	}
	if copied, err := s.hasEarlierCopy(ctx, ev); copied || err != nil {
		return "", err
	}
	return st.Scope, nil
}

// authorOf returns the supplier whose key, or the owner whose integration, is the source of a claim. It may return nil.
func (s *Service) authorOf(source string) facts.Owner {
	if id, ok := strings.CutPrefix(source, "api:"+facts.SupplierVar+"="); ok && event.ValidSegment(id) {
		return facts.Owner{facts.SupplierVar: id}
	}
	if id, ok := strings.CutPrefix(source, event.WebhookSource); ok {
		if entry, exists := s.Registry.Lookup(id); exists {
			return entry.Integration.Principal()
		}
	}
	return nil
}

// copiesWithin is how far apart two copies of one publish are looked for. They are appended together.
const copiesWithin = 256

// hasEarlierCopy reports whether an event was published on several channels, which release 1.2 did not record. A fact has the
// stamp of the last copy.
func (s *Service) hasEarlierCopy(ctx context.Context, ev *event.Event) (bool, error) {
	from := max(ev.Seq, copiesWithin+1) - copiesWithin
	nearby, _, err := s.Journal.EventsFrom(ctx, from, copiesWithin)
	return slices.ContainsFunc(nearby, func(other *event.Event) bool {
		return other.ID == ev.ID && other.Channel != ev.Channel && other.AcceptedAt.Equal(ev.AcceptedAt)
	}), err
}
