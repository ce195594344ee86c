package shard

import "context"

// startJobs starts the shard's background jobs. HandOver stops them.
func (h *Handle) startJobs() {
	h.watcher.Go(func() { h.cfg.Jobs.ShardLoop(h.own.Workers.Context(), "shard-lease", h.Number, h.watch) })
	h.startReader("shard-events", func(ctx context.Context) { h.feed(ctx, h.pullEvents) })
	h.startReader("shard-queue", func(ctx context.Context) { h.feed(ctx, h.pullQueued) })
	h.startReader("shard-held", h.releaseScheduled)
}

// startReader starts a job that reads the shard's part of the log. A reader that panics may have moved past entries
// without passing them on. Its restart therefore makes the host take the shard over again, which reads them again.
func (h *Handle) startReader(name string, read func(context.Context)) {
	started := false
	h.readers.Go(func() {
		h.cfg.Jobs.ShardLoop(h.own.UntilDrain(), name, h.Number, func(ctx context.Context) {
			if started {
				h.Break()
				return
			}
			started = true
			read(ctx)
		})
	})
}
