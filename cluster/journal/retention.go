package journal

import "context"

// retention removes routed events from the log.
type retention struct{}

func (j *Journal) startRetention(context.Context) error { _ = j.keeper; return nil }
