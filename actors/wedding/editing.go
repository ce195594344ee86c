package wedding

import "github.com/wedsync/wedsync/actors/wedding/editing"

// Assess prepares to find out whom a change concerns. Call it before the change is merged, and call its result afterwards.
func (w *Wedding) Assess(dir Directory) func() editing.Impact {
	before := w.assessor().Outlooks(w.Rows(dir))
	return func() editing.Impact { return w.assessor().ImpactSince(before) }
}
