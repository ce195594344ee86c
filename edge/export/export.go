// Package export writes the lists of the API as CSV. The command line and the admin page share its columns and limits.
package export

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/export/sheet"
)

const (
	// PageSize is the number of items to request at a time. It is the most that the API returns.
	PageSize = 1000
	// MaxRows limits the rows in a CSV export; if exceeded: exit code 1, or an aborted download. A spreadsheet holds only slightly more.
	MaxRows = 1_000_000
	// MaxTime limits the duration of a CSV export; if exceeded: exit code 1, or an aborted download.
	MaxTime = 10 * time.Minute
)

// The errors of an export that exceeds a limit.
var (
	ErrTooManyRows = fmt.Errorf("more than %d rows match; choose a shorter period or add a filter", MaxRows)
	ErrTooSlow     = fmt.Errorf("it took more than %g minutes; choose a shorter period or add a filter", MaxTime.Minutes())
)

// IncompleteError reports that an export failed after its output had begun.
type IncompleteError struct {
	Rows int // rows written, not counting the header
	Err  error
}

func (e *IncompleteError) Error() string {
	return fmt.Sprintf("the export is incomplete: it stopped after row %d: %v", e.Rows, e.Err)
}

func (e *IncompleteError) Unwrap() error { return e.Err }

// Pages returns the items after a cursor, and the cursor of the next page. The cursor is empty before the first page
// and after the last page. Any page may have no items.
type Pages[T any] func(ctx context.Context, after string) (items []T, next string, err error)

// Table is the columns of an export.
type Table[T any] []column[T]

type column[T any] struct {
	name  string
	value func(*T) any
}

// Write writes a header and a row for each item. It holds one page at a time, and writes it to out before it requests
// the next page.
//
// If the first page fails, Write writes nothing and returns that error. After a later failure, it writes the error as
// the last line and returns an [*IncompleteError].
func (t Table[T]) Write(ctx context.Context, out io.Writer, pages Pages[T]) error {
	ctx, cancel := context.WithTimeoutCause(ctx, MaxTime, ErrTooSlow)
	defer cancel()
	items, next, err := pages(ctx, "")
	if err != nil {
		return err
	}
	w := &writer[T]{table: t, sheet: sheet.NewWriter(out)}
	if err = w.row(func(c column[T]) any { return c.name }); err == nil {
		err = w.page(items)
	}
	for err == nil && next != "" {
		if items, next, err = pages(ctx, next); err == nil {
			err = w.page(items)
		}
	}
	if err == nil {
		return nil
	}
	if errors.Is(context.Cause(ctx), ErrTooSlow) {
		err = ErrTooSlow
	}
	err = &IncompleteError{Rows: w.rows, Err: err}
	_ = w.sheet.Write(err.Error()) // out may be what failed
	_ = w.sheet.Flush()
	return err
}

type writer[T any] struct {
	table Table[T]
	sheet *sheet.Writer
	rows  int
	cells []any
}

func (w *writer[T]) page(items []T) error {
	for i := range items {
		if w.rows == MaxRows {
			return ErrTooManyRows
		}
		if err := w.row(func(c column[T]) any { return c.value(&items[i]) }); err != nil {
			return err
		}
		w.rows++
	}
	return w.sheet.Flush()
}

func (w *writer[T]) row(cell func(column[T]) any) error {
	w.cells = w.cells[:0]
	for _, c := range w.table {
		w.cells = append(w.cells, cell(c))
	}
	return w.sheet.Write(w.cells...)
}

// Pin converts an age such as 24h to the time that it means now, so that every page of an export covers the same
// period. It returns any other text unchanged.
func Pin(text string, now time.Time) string {
	if age, err := event.ParseSpan(text); err == nil && age > 0 {
		return now.Add(-age).UTC().Format(time.RFC3339Nano)
	}
	return text
}
