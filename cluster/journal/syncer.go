package journal

import "context"

// syncer syncs the streams of a single node to disk.
type syncer struct{}

func (j *Journal) startSyncer(context.Context) error { _ = j.syncer; return nil }
