package operate

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/cli"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/edge/export/sheet"
)

type analyticsQueryCmd struct {
	SQL     string        `arg:"" name:"sql" help:"The query, or - to read it from standard input."`
	CSV     bool          `name:"csv" help:"Print CSV for a spreadsheet."`
	Timeout time.Duration `help:"Stop the query after this time; 0 means no limit." default:"1m" placeholder:"DURATION"`
	MaxRows int           `help:"Stop the query if it returns more rows; 0 means no limit." default:"100000" placeholder:"N"`
	ConfigFlags
}

func (analyticsQueryCmd) Help() string {
	return `The query cannot change anything. The command reads the same flags, file and environment as "wedsync serve". It
uses the embedded engine of the data folder, or else clickhouse.analystDsn, or else clickhouse.dsn in read-only mode.
docs/reference/views.md describes the views, and docs/measure/questions.sql has queries to start from.

Examples:

    wedsync analytics query "SHOW TABLES"
    wedsync analytics query --csv "SELECT vendor, count() FROM deliveries GROUP BY vendor" > vendors.csv
    wedsync analytics query --json - < question.sql`
}

// maxQueryBytes limits the size of the text of "wedsync analytics query"; if exceeded: exit code 2. It is ClickHouse's default limit.
const maxQueryBytes = 256 << 10

func (c analyticsQueryCmd) Run(ctx context.Context, cfg node.Config, p cli.Printer, w cli.World) error {
	if c.SQL == "-" {
		text, err := io.ReadAll(io.LimitReader(w.Stdin, maxQueryBytes+1))
		if err != nil {
			return err
		}
		c.SQL = string(text)
	}
	switch {
	case strings.TrimSpace(c.SQL) == "":
		return cli.Usage(errors.New(`the query is empty; try "SHOW TABLES"`))
	case len(c.SQL) > maxQueryBytes:
		return cli.Usagef("the query has more than %d bytes; shorten it", maxQueryBytes)
	case c.CSV && p.JSON:
		return cli.ErrCSVAndJSON
	case c.Timeout < 0 || c.MaxRows < 0:
		return cli.Usagef("--timeout is %v and --max-rows is %d; neither may be negative", c.Timeout, c.MaxRows)
	}
	return withClickHouse(ctx, cfg, true, func(at clickHouse) error {
		dsn := at.readingDSN()
		if at.embedded {
			dsn += "&max_execution_time=3600" // the most that its analyst may choose; the default would cut --timeout short
		}
		store, err := analytics.Open(dsn, "")
		if err != nil {
			return err
		}
		defer func() { _ = store.Close() }()
		out := c.format(p)
		q := analytics.AdHoc{SQL: c.SQL, Timeout: c.Timeout, MaxRows: c.MaxRows, Restrict: at.analyst == ""}
		switch err := store.Query(ctx, q, out.head, out.row); {
		case errors.Is(err, analytics.ErrTooSlow):
			return fmt.Errorf("the query was stopped after %v; narrow its period, or raise --timeout", c.Timeout)
		case errors.Is(err, analytics.ErrTooManyRows):
			return fmt.Errorf("the query was stopped after %d rows, so any output is incomplete; add a LIMIT, or raise --max-rows", c.MaxRows)
		case err != nil:
			return err
		}
		return out.end()
	})
}

// rowFormat prints the result of a query.
type rowFormat struct {
	head func(names []string) error
	row  func(values []any) error
	end  func() error
}

func (c analyticsQueryCmd) format(p cli.Printer) rowFormat {
	switch {
	case c.CSV:
		return csvRows(p.Out)
	case p.JSON:
		return jsonRows(p.Out)
	}
	var head []string
	var rows [][]string
	return rowFormat{
		head: func(names []string) error { head = names; return nil },
		row: func(values []any) error {
			rows = append(rows, cli.Convert(values, func(v any) string { return fmt.Sprint(cell(v)) }))
			return nil
		},
		end: func() error { return p.Table(head, rows) },
	}
}

func csvRows(out io.Writer) rowFormat {
	w := sheet.NewWriter(out)
	return rowFormat{
		head: func(names []string) error {
			return w.Write(cli.Convert(names, func(name string) any { return name })...)
		},
		row: func(values []any) error { return w.Write(cli.Convert(values, cell)...) },
		end: w.Flush,
	}
}

// jsonRows prints an array of objects, one on each line, whose fields are in the order of the columns.
func jsonRows(out io.Writer) rowFormat {
	w, before := bufio.NewWriter(out), "\n"
	var names []string
	return rowFormat{
		head: func(all []string) error {
			names = all
			return w.WriteByte('[')
		},
		row: func(values []any) error {
			fields := make([]string, len(values))
			for i, v := range values {
				fields[i] = jsonText(names[i]) + ":" + jsonText(v)
			}
			_, err := w.WriteString(before + "{" + strings.Join(fields, ",") + "}")
			before = ",\n"
			return err
		},
		end: func() error {
			_, _ = w.WriteString("\n]\n") // Flush returns the error
			return w.Flush()
		},
	}
}

// jsonText encodes a value. NaN and infinity become null, and anything else that JSON lacks becomes a string.
func jsonText(v any) string {
	var text strings.Builder
	if err := (cli.Printer{Out: &text}).Line(v); err == nil {
		return strings.TrimSuffix(text.String(), "\n")
	}
	if reflect.ValueOf(v).CanFloat() {
		return "null"
	}
	return jsonText(fmt.Sprint(v))
}

// cell returns a value as a string or a sheet.Number.
func cell(value any) any {
	switch v := reflect.ValueOf(value); {
	case value == nil:
		return ""
	case v.CanFloat():
		if math.IsNaN(v.Float()) || math.IsInf(v.Float(), 0) {
			return fmt.Sprint(value)
		}
		return sheet.Number(strconv.FormatFloat(v.Float(), 'f', -1, v.Type().Bits()))
	case v.Kind() == reflect.String:
		return v.String()
	case v.Kind() == reflect.Slice, v.Kind() == reflect.Map:
		return jsonText(value)
	}
	text := fmt.Sprint(value)
	if json.Valid([]byte(text)) { // an integer or a decimal
		return sheet.Number(text)
	}
	return text
}
