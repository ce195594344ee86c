package recording

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
)

// Books gives access to recorded data, including records that have not reached ClickHouse yet.
type Books struct {
	*analytics.Store
	recorder *analytics.Recorder
	of       *Recording
}

// Books returns the store together with its recorder. It returns nil whenever Current does.
func (r *Recording) Books() *Books {
	if b := r.books.Load(); b != nil && !r.migrating(b.recorder.Status()) {
		return b
	}
	return nil
}

// Erase waits for pending records to reach ClickHouse, and then erases a couple or a person.
func (b *Books) Erase(ctx context.Context, who *event.DataSubject) (rows, left uint64, err error) {
	if err := b.caughtUp(ctx); err != nil {
		return 0, 0, err
	}
	return b.Store.Erase(ctx, who)
}

// EraseAgency waits for pending records to reach ClickHouse, and then erases an agency's deliveries.
func (b *Books) EraseAgency(ctx context.Context, agency string) error {
	if err := b.caughtUp(ctx); err != nil {
		return err
	}
	return b.Store.EraseAgency(ctx, agency)
}

// DataOf waits for pending records to reach ClickHouse, and then calls found with each row about the subject.
func (b *Books) DataOf(ctx context.Context, who *event.DataSubject, found func(kind string, row []byte)) error {
	if err := b.caughtUp(ctx); err != nil {
		return err
	}
	return b.Store.DataOf(ctx, who, found)
}

func (b *Books) caughtUp(ctx context.Context) error {
	_, last, err := b.of.cfg.Source.RecordBounds(ctx)
	if err != nil {
		return err
	}
	return b.recorder.CaughtUp(ctx, last)
}
