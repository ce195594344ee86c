// Package weddinglog writes the messages of package weddingstore to the log, with the log's rules for syncing and room.
package weddinglog

import (
	"context"
	"errors"

	"github.com/nats-io/nats.go"

	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/internal/disksync"
	"github.com/wedsync/wedsync/cluster/journal/internal/durability"
	"github.com/wedsync/wedsync/cluster/journal/internal/natsconn"
	"github.com/wedsync/wedsync/cluster/journal/internal/space"
	"github.com/wedsync/wedsync/cluster/journal/internal/weddingstore"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// Writer implements [weddingstore.Log].
type Writer struct {
	Conns  *natsconn.Conns
	Space  *space.Manager
	Syncer *durability.Syncer
	Disk   *datadir.Disk
}

var _ weddingstore.Log = (*Writer)(nil)

// Write stores a message in a stream of the weddings.
func (w *Writer) Write(ctx context.Context, name string, m *nats.Msg) (seq uint64, repeated bool, err error) {
	if err := w.Disk.Check(datadir.BeginWork); err != nil && len(m.Data) > 0 {
		return 0, false, err
	}
	attempts := 0
	write := func(ctx context.Context) (err error) {
		attempts++
		seq, err = w.Syncer.Replace(ctx, name, m.Subject, func(ctx context.Context) (uint64, error) {
			call, err := w.Conns.Writer.Start(ctx, &nats.Msg{Subject: m.Subject, Header: m.Header, Data: m.Data})
			if err != nil {
				return 0, err
			}
			ack, err := w.Conns.Writer.Wait(ctx, call)
			return ack.Seq, err
		})
		return err
	}
	if err = w.Conns.Retrier.Write(ctx, write); len(m.Data) == 0 && errors.Is(stream.KindOf(err), stream.ErrFull) {
		if err = w.Space.Enlarge(ctx, name, int64(m.Size()+layout.EntryOverhead)); err == nil {
			err = w.Conns.Retrier.Write(ctx, write)
		}
	}
	return seq, attempts > 1, layout.WithFullPart(name, err)
}

// Sync returns when a stream is on disk up to seq.
func (w *Writer) Sync(ctx context.Context, name string, seq uint64) error {
	if err := w.Syncer.Stream(ctx, name, seq); err != nil || seq != disksync.All {
		return err
	}
	return w.Syncer.DropReplaced(ctx, name)
}

// Remove deletes a message.
func (w *Writer) Remove(ctx context.Context, name string, seq uint64, erase bool) error {
	return w.Space.RemoveAs(ctx, name, seq, erase)
}
