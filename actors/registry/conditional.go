package registry

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// ErrChanged means that a record does not have the revision that the caller has asked for.
var ErrChanged = errors.New("it has changed since that revision")

// Conditional changes a record only if it has one revision. Its methods are like the Registry's, but return ErrChanged otherwise.
type Conditional struct {
	r        *Registry
	revision uint64
	reserved bool // change may use the reserve of a full configuration
}

// At returns the changes that require a revision. Revision 0 matches any.
func (r *Registry) At(revision uint64) Conditional { return Conditional{r: r, revision: revision} }

// DeleteMapping is like [Registry.DeleteMapping].
func (c Conditional) DeleteMapping(ctx context.Context, id string) error {
	return c.remove(ctx, recordKey{configBucket, mappingPrefix + id})
}

// Delete is like [Registry.Delete], but removes the secrets last, so that an integration that stays keeps them.
func (c Conditional) Delete(ctx context.Context, id string) error {
	key, was := integrationPrefix+id, c.r.Secrets.snapshot(id)
	if was.entry == nil {
		return fmt.Errorf("%s: %w", key, ErrNotFound)
	}
	if !c.matches(was.entry.Revision) {
		return fmt.Errorf("%s: %w", key, ErrChanged)
	}
	if err := c.r.disconnect(ctx, id); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), deleteTimeout)
	defer cancel()
	if err := c.remove(ctx, recordKey{configBucket, key}); err != nil {
		return err
	}
	return c.r.Secrets.removeOrphaned(ctx, id)
}

// deleteTimeout limits the two writes that delete an integration. They continue if the caller disconnects.
const deleteTimeout = 10 * time.Second

func (c Conditional) remove(ctx context.Context, key recordKey) error {
	err := c.r.removeAt(ctx, key, c.revision)
	if errors.Is(err, ErrConflict) {
		return fmt.Errorf("%s: %w", key.key, ErrChanged)
	}
	return err
}

// removeOrphaned removes the secrets and tokens of an integration that does not exist.
func (v *SecretStore) removeOrphaned(ctx context.Context, id string) error {
	key, was := integrationPrefix+id, v.snapshot(id)
	if v.r.isStored(recordKey{configBucket, key}) {
		return nil
	}
	if err := v.r.grants.remove(ctx, id); err != nil || was.revision == 0 {
		return err
	}
	err := v.r.removeAt(ctx, recordKey{secretsBucket, key}, was.revision)
	if errors.Is(err, ErrNotFound) || errors.Is(err, ErrConflict) { // another request has removed or replaced them
		return nil
	}
	return err
}

func (c Conditional) matches(revision uint64) bool { return c.revision == 0 || c.revision == revision }
