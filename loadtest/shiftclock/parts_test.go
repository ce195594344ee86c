package main

import (
	"cmp"
	"context"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2"
	"github.com/jackc/pgx/v5"

	"github.com/wedsync/wedsync/analytics/embedded"
	"github.com/wedsync/wedsync/loadtest/chtest"
	"github.com/wedsync/wedsync/loadtest/internal/clockpatch"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/pgtest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestMain(m *testing.M) {
	embedded.MaybeRunChild()
	m.Run()
}

// "make shifted-clock" runs this test first. Without a shift, it checks only that the clocks can be read.
func TestLongEveryPartHasTheSameClock(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	for name, read := range map[string]func(*testing.T) int64{
		"Go":         func(*testing.T) int64 { return time.Now().Unix() },
		"files":      fileClock,
		"wedsync":    nodeClock,
		"date":       func(t *testing.T) int64 { t.Helper(); return printed(t, "date", "+%s") },
		"Node.js":    javaScriptClock,
		"Chromium":   browserClock,
		"PostgreSQL": postgresClock,
		"ClickHouse": clickHouseClock,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			earliest := shiftedKernelClock(t) - 1 // files have a coarser clock
			got := read(t)
			if got < earliest || got > shiftedKernelClock(t) {
				t.Errorf("its clock says %v, want about %v", time.Unix(got, 0).UTC(), time.Unix(earliest, 0).UTC())
			}
		})
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// shiftedKernelClock returns the time that every part should have, without relying on package time.
func shiftedKernelClock(t *testing.T) int64 {
	t.Helper()
	shift, err := strconv.ParseInt(cmp.Or(os.Getenv(clockpatch.ShiftEnv), "0"), 10, 64)
	check(t, err)
	var now syscall.Timeval
	check(t, syscall.Gettimeofday(&now))
	return now.Sec + shift
}

// printed returns the Unix time in a command's output. The command gets an environment of its own, as some servers do.
func printed(t *testing.T, program string, args ...string) int64 {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir()}
	out, err := cmd.Output()
	check(t, err)
	seconds, err := strconv.ParseInt(regexp.MustCompile(`\d{10}`).FindString(string(out)), 10, 64)
	check(t, err)
	return seconds
}

func fileClock(t *testing.T) int64 {
	t.Helper()
	info, err := os.Stat(t.TempDir())
	check(t, err)
	return info.ModTime().Unix()
}

func nodeClock(t *testing.T) int64 {
	t.Helper()
	binary := cmp.Or(os.Getenv("WEDSYNC_BINARY"), filepath.Join("..", "..", "bin", "wedsync"))
	node, err := nodeproc.Start(nodeproc.Config{Binary: binary, Dir: t.TempDir(), Flags: []string{"--clickhouse=off"}, Isolated: true})
	check(t, err)
	defer node.Kill()
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
	defer cancel()
	check(t, node.Ready(ctx))
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, node.URL(), nil)
	check(t, err)
	resp, err := new(http.Transport).RoundTrip(req)
	check(t, err)
	defer resp.Body.Close()
	date, err := http.ParseTime(resp.Header.Get("Date"))
	check(t, err)
	return date.Unix()
}

func javaScriptClock(t *testing.T) int64 {
	t.Helper()
	testkit.Need(t, testkit.NodeJS)
	return printed(t, "node", "--print", "Date.now()")
}

func browserClock(t *testing.T) int64 {
	t.Helper()
	testkit.Need(t, testkit.Chromium)
	chromium, err := exec.LookPath("chromium-headless-shell")
	if err != nil {
		chromium = "chromium"
	}
	return printed(t, chromium, "--headless", "--no-sandbox", "--disable-gpu", "--disable-background-networking", "--dump-dom",
		"data:text/html,<script>document.write(Date.now())</script>")
}

func postgresClock(t *testing.T) (seconds int64) {
	t.Helper()
	testkit.Need(t, testkit.PostgreSQL)
	db, err := pgtest.Start(t.Context(), filepath.Join("..", ".."), nil)
	check(t, err)
	defer func() { check(t, db.Close()) }()
	conn, err := pgx.Connect(t.Context(), db.DSN("postgres", pgtest.ServerPort))
	check(t, err)
	defer conn.Close(t.Context())
	check(t, conn.QueryRow(t.Context(), "SELECT floor(extract(epoch FROM now()))::bigint").Scan(&seconds))
	return seconds
}

// clickHouseClock also checks the date, which ClickHouse reads in another way.
func clickHouseClock(t *testing.T) (seconds int64) {
	t.Helper()
	var engine chtest.Engine
	defer func() { check(t, engine.Stop()) }()
	options, err := clickhouse.ParseDSN(engine.Server(t).DSN())
	check(t, err)
	options.Auth.Database = "system"
	conn, err := clickhouse.Open(options)
	check(t, err)
	defer conn.Close()
	var today string
	const query = "SELECT toInt64(least(now(), now64(0))), toString(today())"
	check(t, conn.QueryRow(t.Context(), query).Scan(&seconds, &today))
	if day, err := time.Parse(time.DateOnly, today); err != nil || time.Since(day).Abs() > 25*time.Hour {
		t.Errorf("its date is %s, %v", today, err)
	}
	return seconds
}
