package weddings

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/wedsync/wedsync/actors/planning/weddings"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
)

// errNoChange ends an edit that has nothing to do.
var errNoChange = errors.New("nothing changes")

// Apply is like Patch, for the edit that fill describes, and does nothing if that has no changes. It calls fill again after a
// concurrent change.
func (svc *Service) Apply(ctx context.Context, id string, fill func(*wedding.Wedding, *weddings.Edit) error) error {
	return op.Do(ctx, svc.cfg.Audit, "patch-wedding", op.Needs(access.WeddingsWrite), func(ctx context.Context) error {
		var names []string
		_, err := svc.Edit(ctx, &PatchInput{ID: id}, func(w *wedding.Wedding, e *weddings.Edit) error {
			err := fill(w, e)
			names = slices.Sorted(maps.Keys(e.Changes))
			if err == nil && len(names) == 0 {
				return errNoChange
			}
			return err
		})
		if errors.Is(err, errNoChange) {
			return nil
		}
		svc.cfg.Audit.Record(ctx, nil, "wedding.patch", id, fmt.Sprintf("%.256s", strings.Join(names, ", ")), err)
		return err
	})
}

// ReadFacts checks and sanitizes new values, as Patch does.
func (svc *Service) ReadFacts(changes facts.Changes) (facts.Changes, error) {
	read, _, err := Changes(changes).read(svc.cfg.Publisher)
	return read, err
}

// HasChanges reports whether a patch would change nothing. pending means that the values are published but not saved.
func (svc *Service) HasChanges(ctx context.Context, id string, changes facts.Changes) (applied, pending bool) {
	read, err := svc.ReadFacts(changes)
	if err != nil {
		return false, false
	}
	p, err := svc.planPatch(ctx, &PatchInput{ID: id}, func(w *wedding.Wedding, e *weddings.Edit) (err error) {
		e.Changes, err = Changes(read).resolve(w, e.Author)
		return err
	})
	if err != nil || len(p.Events) > 0 {
		return false, false
	}
	return true, p.stored != p.wedding.Version
}
