package wedding

import "github.com/wedsync/wedsync/actors/wedding/brief"

// Snapshot returns what is true now.
func (w *Wedding) Snapshot() *brief.Snapshot { return w.snapshot() }
