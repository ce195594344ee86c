package api

import "context"

// CanSpare reports whether every node knows minor changes and preferred methods.
//
// Deprecated: It always returns true.
func (l Local) CanSpare(context.Context) bool { return true }

// CheckSettingsChange returns the problem that any change of the settings would get now (patch-settings). A page calls it
// before it stores something that is useless without that change.
func (l Local) CheckSettingsChange(ctx context.Context) error {
	return errOf(run(ctx, l, "patch-settings", func(context.Context) (*struct{}, error) { return nil, nil }))
}
