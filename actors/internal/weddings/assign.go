package weddings

import (
	"context"
	"slices"
)

// assign implements [Client.Assign]. The pointers of the former agency's IDs go first, so that repeating an interrupted
// call finds them again.
func (k *Keeper) assign(ctx context.Context, cmd *Command) (Result, error) {
	before := k.w.Keys()
	if invalid := k.w.Assign(*cmd.Assign); invalid != nil {
		return Result{Invalid: invalid}, nil
	}
	released := slices.DeleteFunc(before, func(key string) bool { return slices.Contains(k.w.Keys(), key) })
	if len(released) > 0 {
		if err := k.deletePointers(ctx, released); err != nil {
			return Result{}, err
		}
	}
	k.replan()
	return Result{}, k.create(ctx, cmd.Name)
}
