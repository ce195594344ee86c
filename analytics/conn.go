package analytics

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/ClickHouse/clickhouse-go/v2"
	"github.com/ClickHouse/clickhouse-go/v2/ext"
	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"
)

func openConn(options *clickhouse.Options) (driver.Conn, error) {
	conn, err := clickhouse.Open(options)
	if err == nil && options.Protocol == clickhouse.HTTP {
		conn = httpConn{conn}
	}
	return conn, err
}

// wrap adds what failed to an error. It returns nil for nil.
func wrap(doing string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", doing, err)
}

// eachRow runs a query. It scans each row into dest, and then calls found.
func eachRow(ctx context.Context, conn driver.Conn, query string, dest []any, found func()) error {
	rows, err := conn.Query(ctx, query)
	if err != nil {
		return err
	}
	defer rows.Close() //nolint:errcheck // Err reports the error.
	for rows.Next() {
		if err := rows.Scan(dest...); err != nil {
			return err
		}
		found()
	}
	return rows.Err()
}

// withColumn returns a context that gives a query an external table of one column. rows is a slice.
func withColumn(ctx context.Context, table string, column func(*ext.Table) error, rows any) (context.Context, error) {
	wanted, err := ext.NewTable(table, column)
	if err != nil {
		return nil, err
	}
	_, err = wanted.Block().Columns[0].Append(rows)
	return clickhouse.Context(ctx, clickhouse.WithExternalTable(wanted)), err
}

// httpConn looks up the columns of an insert itself. The driver would do that under the insert's query ID, which the
// server may still consider in use when the insert arrives.
type httpConn struct{ driver.Conn }

var insertStatement = regexp.MustCompile(`^INSERT INTO (\w+) \((.*)\)`)

// PrepareBatch implements driver.Conn.
func (c httpConn) PrepareBatch(ctx context.Context, query string, options ...driver.PrepareBatchOption) (driver.Batch, error) {
	parts := insertStatement.FindStringSubmatch(query)
	if parts == nil {
		return nil, fmt.Errorf("the statement %.80q does not name its columns", query)
	}
	var names, types []string
	lookup := clickhouse.Context(ctx, clickhouse.WithQueryID(""), clickhouse.WithParameters(clickhouse.Parameters{"table": parts[1]}))
	if err := c.QueryRow(lookup, "SELECT groupArray(name), groupArray(type) FROM system.columns WHERE database = currentDatabase() AND table = {table:String}").
		Scan(&names, &types); err != nil {
		return nil, err
	}
	var columns []clickhouse.ColumnNameAndType
	for name := range strings.SplitSeq(parts[2], ", ") {
		at := slices.Index(names, strings.Trim(name, "`"))
		if at < 0 {
			return nil, fmt.Errorf("table %s has no column %s", parts[1], name)
		}
		columns = append(columns, clickhouse.ColumnNameAndType{Name: names[at], Type: types[at]})
	}
	return c.Conn.PrepareBatch(clickhouse.Context(ctx, clickhouse.WithColumnNamesAndTypes(columns)), query, options...)
}
