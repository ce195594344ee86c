// Package rebuild divides the stored deliveries into the steps in which the recorder rebuilds the rollups, and keeps the
// progress in the table rebuild_steps. The documentation of package analytics explains why the result is exact.
package rebuild

import (
	"context"
	"crypto/rand"
	"database/sql"
	_ "embed" // for the queries
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"
	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"
)

// The queries for a step's rows of the table deliveries. They take [Step.Parameters].
var (
	//go:embed results.sql
	Results string
	//go:embed histories.sql
	Histories string
)

var (
	//go:embed history.sql
	history string
	//go:embed boundary.sql
	boundary string
)

// Timeout limits an attempt at a step, which normally takes a few seconds.
const Timeout = 5 * time.Minute

// Step is a row of rebuild_steps. schema/rebuilds.sql describes its fields.
type Step struct {
	Number  uint64
	Rebuild string

	logEnds            string
	from, until, early int64
}

// Finished reports whether nothing is left to rebuild. That is true of the zero Step.
func (s Step) Finished() bool { return s.until == 0 }

// Until returns the time back to which the earlier steps have counted the results.
func (s Step) Until() time.Time { return time.UnixMicro(s.until).UTC() }

// Contains reports whether a result that finished at that time belongs to the step.
func (s Step) Contains(finished time.Time) bool {
	return s.from <= finished.UnixMicro() && finished.UnixMicro() < s.until
}

// Parameters returns the query parameters that select the step's results.
func (s Step) Parameters() clickhouse.Parameters {
	return clickhouse.Parameters{"from": strconv.FormatInt(s.from, 10), "until": strconv.FormatInt(s.until, 10), "ends": s.logEnds}
}

// Last returns the latest step, which may be incomplete, or the zero Step. The first proposal for a number wins.
func Last(ctx context.Context, conn driver.Conn) (s Step, err error) {
	const query = "SELECT number, rebuild, log_ends, from_us, until_us, early_us FROM rebuild_steps ORDER BY number DESC, began_at LIMIT 1"
	err = conn.QueryRow(ctx, query).Scan(&s.Number, &s.Rebuild, &s.logEnds, &s.from, &s.until, &s.early)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return Step{}, fmt.Errorf("read rebuild_steps: %w", err)
	}
	return s, nil
}

// First returns the first step of a new rebuild, which covers the results that are stored now. The step itself has no results.
func First(ctx context.Context, conn driver.Conn, last Step) (Step, error) {
	s := Step{Number: last.Number + 1, Rebuild: "rebuild-" + rand.Text()[:12]}
	if err := conn.QueryRow(ctx, history).Scan(&s.logEnds, &s.until, &s.early); err != nil {
		return Step{}, fmt.Errorf("find the end of the stored deliveries: %w", err)
	}
	s.from = s.until
	return s, nil
}

// sumsPerResult bounds a step's sums in relation to its size. Each takes about 1.5 KB of ClickHouse's memory, and a result that
// shares no hour or key with another makes 13.
const sumsPerResult = 3

// Next returns the step with the next older results. It has more than size only if results finished in the same microsecond,
// and fewer if they would take too much memory. Results that were due before oldestMinute are counted only by the hour.
func (s Step) Next(ctx context.Context, conn driver.Conn, size uint64, oldestMinute time.Time) (Step, error) {
	span := max(2*(s.until-s.from), time.Hour.Microseconds()) // without a lower bound, each step would read the whole history
	allowed := max(sumsPerResult*size, 1000)
	s.Number++
	s.until = s.from
	for {
		s.from = max(s.until-span, 0)
		parameters := s.Parameters()
		parameters["size"] = strconv.FormatUint(size, 10)
		parameters["minutes"] = strconv.FormatInt(oldestMinute.Unix(), 10)
		var results, sums uint64
		var earliest int64
		err := conn.QueryRow(clickhouse.Context(ctx, clickhouse.WithParameters(parameters)), boundary).Scan(&results, &earliest, &sums)
		switch {
		case err != nil:
			return Step{}, fmt.Errorf("find the next deliveries: %w", err)
		case sums > allowed && results > 1:
			size = results / 2
		case results == size:
			s.from = earliest
			return s, nil
		case s.from == 0:
			return s, nil
		default:
			span *= 16
		}
	}
}

// Propose records an attempt at the step. It succeeds only if the step is then the latest one.
func (s Step) Propose(ctx context.Context, conn driver.Conn) error {
	const statement = "INSERT INTO rebuild_steps (number, rebuild, log_ends, from_us, until_us, early_us) VALUES ($1, $2, $3, $4, $5, $6)"
	inserting := clickhouse.Context(ctx, clickhouse.WithSettings(clickhouse.Settings{"async_insert": 0, "insert_deduplication_token": rand.Text()}))
	if err := conn.Exec(inserting, statement, s.Number, s.Rebuild, s.logEnds, s.from, s.until, s.early); err != nil {
		return fmt.Errorf("insert into rebuild_steps: %w", err)
	}
	last, err := Last(ctx, conn)
	if err == nil && last != s {
		return errors.New("another recorder has continued the rebuild")
	}
	return err
}

// Attempt returns the start of the attempt that may still be running, or the zero time if there is none.
func Attempt(ctx context.Context, conn driver.Conn) (began time.Time, err error) {
	const query = `SELECT began_at FROM (SELECT began_at, from_us, until_us FROM rebuild_steps ORDER BY number DESC, began_at DESC LIMIT 1)
		WHERE from_us < until_us AND began_at > now() - $1`
	err = conn.QueryRow(ctx, query, int(Timeout.Seconds())).Scan(&began)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return time.Time{}, fmt.Errorf("read rebuild_steps: %w", err)
	}
	return began, nil
}
