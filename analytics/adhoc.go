package analytics

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math/big"
	"reflect"
	"strings"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"
)

// AdHoc is a query that a person has written.
type AdHoc struct {
	SQL     string
	Timeout time.Duration // 0 means no limit
	MaxRows int           // 0 means no limit
	// Restrict makes the server run the query in read-only mode. Leave it unset for a user that is read-only anyway,
	// because such a user may not change the mode.
	Restrict bool
}

// The errors of a query that exceeds its limits.
var (
	ErrTooSlow     = errors.New("the query ran too long")
	ErrTooManyRows = errors.New("the query returned too many rows")
)

// Query runs a query. It calls head once with the names of the columns, and then row for each row as it arrives.
// NULL is nil, and dates and times are strings in the format of RFC 3339. row must not keep the slice.
// The totals of a query WITH TOTALS are its last row.
func (s *Store) Query(ctx context.Context, q AdHoc, head func(names []string) error, row func(values []any) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	if q.Timeout > 0 { // with a deadline, the driver could report its connection's timeout first
		defer time.AfterFunc(q.Timeout, func() { cancel(ErrTooSlow) }).Stop()
	}
	if q.Restrict {
		ctx = clickhouse.Context(ctx, clickhouse.WithSettings(clickhouse.Settings{"readonly": 1}))
	}
	err := s.stream(ctx, q, cancel, head, row)
	if err != nil && errors.Is(context.Cause(ctx), ErrTooSlow) {
		return ErrTooSlow
	}
	if exception, ok := errors.AsType[*clickhouse.Exception](err); ok {
		return fmt.Errorf("ClickHouse error %d: %s", exception.Code, exception.Message)
	}
	return err
}

func (s *Store) stream(ctx context.Context, q AdHoc, cancel func(error), head func([]string) error, row func([]any) error) error {
	rows, err := s.slow.Query(ctx, q.SQL)
	if err != nil {
		return err
	}
	defer func() {
		cancel(nil) // Close would read the remaining rows
		_ = rows.Close()
	}()
	if err := head(rows.Columns()); err != nil {
		return err
	}
	types := rows.ColumnTypes()
	values := make([]any, len(types))
	emit := func(scan func(dest ...any) error) error {
		for i, t := range types {
			values[i] = reflect.New(t.ScanType()).Interface()
		}
		if err := scan(values...); err != nil {
			return err
		}
		for i, t := range types {
			values[i] = plainValue(reflect.ValueOf(values[i]), !strings.Contains(t.DatabaseTypeName(), "DateTime"))
		}
		return row(values)
	}
	for n := 1; rows.Next(); n++ {
		if q.MaxRows > 0 && n > q.MaxRows {
			return ErrTooManyRows
		}
		if err := emit(rows.Scan); err != nil {
			return err
		}
	}
	if err := rows.Err(); err != nil {
		return err
	}
	if err := emit(rows.Totals); !errors.Is(err, sql.ErrNoRows) {
		return err
	}
	return nil
}

// plainValue removes the pointers from a scanned value, and formats its times.
func plainValue(v reflect.Value, dateOnly bool) any {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		if v.IsNil() {
			return nil
		}
		if n, ok := v.Interface().(*big.Int); ok {
			return n
		}
		v = v.Elem()
	}
	switch t, isTime := v.Interface().(time.Time); {
	case isTime && dateOnly:
		return t.Format(time.DateOnly)
	case isTime:
		return t.Format(time.RFC3339Nano)
	case v.Kind() == reflect.Slice:
		items := make([]any, v.Len())
		for i := range items {
			items[i] = plainValue(v.Index(i), dateOnly)
		}
		return items
	}
	return v.Interface()
}
