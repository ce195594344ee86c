package node_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// BenchmarkInstallation logs what grows with the number of stored weddings; see docs/measure/load.md. Run it with -v.
func BenchmarkInstallation(b *testing.B) {
	testkit.Need(b, testkit.ClickHouse)
	for _, weddings := range []int{5_000, 50_000} {
		b.Run(strconv.Itoa(weddings), func(b *testing.B) {
			in := newInstallation(b)
			in.measure("seeding", func() { in.seed(weddings) })
			in.seeded = time.Now()
			in.measureStart("first start") // no node has compared these weddings with the configuration, as after an upgrade
			in.stop()
			in.measureStart("start")
			in.measure("backup", in.backUp)
			in.measurePages()
			in.measureErasures()
			in.measureAnalytics(weddings)
		})
	}
}

// installation is a single node in this process, in real time.
type installation struct {
	*node.Node // nil while it is stopped
	b          *testing.B
	cfg        node.Config
	client     *http.Client
	seeded     time.Time
}

func newInstallation(b *testing.B) *installation {
	b.Helper()
	jar, _ := cookiejar.New(nil) // never fails
	in := &installation{b: b, client: &http.Client{Jar: jar, Transport: &http.Transport{}}}
	mail, err := vendors.StartEmail(b.Context(), vendors.Config{})
	in.must(err)
	b.Cleanup(func() { in.must(mail.Close()) })

	in.cfg = node.Config{Data: b.TempDir(), Logger: zerolog.New(zerolog.NewTestWriter(b))}
	in.cfg.Logging.Level = "warn"
	in.cfg.HTTP.Addr = "127.0.0.1:0"
	in.cfg.API.Key = event.SecretOf(agencyKey)
	in.cfg.ClickHouse.DSN = node.ClickHouseOff
	in.cfg.Delivery.AllowPrivate = []string{"127.0.0.0/8"}
	in.cfg.Portal.URL, in.cfg.Portal.Accounts = "https://weddings.test", []string{"mail"}
	in.start()
	b.Cleanup(in.stop)

	account, secrets := mail.Integration("mail")
	_, err = in.Registry.Put(b.Context(), account)
	in.must(err)
	in.must(in.Registry.SetSecrets(b.Context(), "mail", map[string]event.Secret{"password": secrets.Current("password")}))
	return in
}

func (in *installation) must(err error) {
	in.b.Helper()
	if err != nil {
		in.b.Fatal(err)
	}
}

func (in *installation) start() {
	var err error
	in.Node, err = node.Start(context.WithoutCancel(in.b.Context()), in.cfg)
	in.must(err)
	in.must(in.Ready(in.b.Context()))
}

func (in *installation) stop() {
	if in.Node != nil {
		in.must(in.Close())
		in.Node = nil
	}
}

// call sends a request that must succeed, and returns the response. The body is a format.
func (in *installation) call(method, path, body string, args ...any) string {
	in.b.Helper()
	req, err := http.NewRequestWithContext(in.b.Context(), method, in.URL()+path, strings.NewReader(fmt.Sprintf(body, args...)))
	in.must(err)
	req.Header.Set("Authorization", "Bearer "+agencyKey)
	req.Header.Set("Content-Type", "application/json")
	res, err := in.client.Do(req)
	in.must(err)
	defer res.Body.Close()
	data, err := io.ReadAll(res.Body)
	if err != nil || res.StatusCode >= 300 {
		in.b.Errorf("%s %s: %s, %v: %.500s", method, path, res.Status, err, data)
	}
	return string(data)
}

func processorTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // it fails only for invalid arguments
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func (in *installation) measure(what string, do func()) {
	began, used := time.Now(), processorTime()
	do()
	in.b.Logf("%-40s %8.2f s, %8.2f s of CPU time", what, time.Since(began).Seconds(), (processorTime() - used).Seconds())
}

// measureRequest measures a request whose response must have a text.
func (in *installation) measureRequest(what, method, path, body, want string) {
	in.measure(what, func() {
		if got := in.call(method, path, "%s", body); !strings.Contains(got, want) {
			in.b.Errorf("%s: the response lacks %q: %.500s", what, want, got)
		}
	})
}

// awaitIdle returns after a second in which the node has used little CPU time.
func (in *installation) awaitIdle() {
	used := processorTime()
	in.awaitEachSecond("an idle node", func() bool {
		before := used
		used = processorTime()
		return used-before < 150*time.Millisecond
	})
}

func (in *installation) awaitEachSecond(what string, reached func() bool) {
	for range 600 {
		<-time.After(time.Second)
		if reached() {
			return
		}
	}
	in.b.Fatalf("waited ten minutes for %s", what)
}

func (in *installation) measureStart(what string) {
	runtime.GC()
	in.measure(what+", until weddings are listed", func() {
		in.start()
		in.call(http.MethodGet, "/api/weddings?limit=1", "")
	})
	in.measure("background work after the "+what, in.awaitIdle)
	var running, collected runtime.MemStats
	runtime.ReadMemStats(&running)
	debug.FreeOSMemory()
	runtime.ReadMemStats(&collected)
	in.b.Logf("memory: %d MB, of which %d MB are live", (running.Sys-running.HeapReleased)>>20, collected.HeapAlloc>>20)
	fills, err := in.Journal.Retention.Fills(in.b.Context())
	in.must(err)
	for _, fill := range fills {
		if fill.Ratio >= 0.01 {
			in.b.Logf("the log's part %s is %.0f %% full", fill.Part, 100*fill.Ratio)
		}
	}
}

func (in *installation) backUp() {
	file, err := os.Create(filepath.Join(in.b.TempDir(), "backup"))
	in.must(err)
	defer file.Close()
	in.must(in.Journal.Backup(in.b.Context(), true, func(string) (io.Writer, error) { return file, nil }, nil))
	in.must(file.Sync())
}

func (in *installation) erasePerson(what, person, want string) {
	in.measureRequest(what, http.MethodPost, "/api/people/erase", `{"person":"`+person+`"}`, want)
}

func (in *installation) measureErasures() {
	in.erasePerson("erasing an unknown address", "info@nobody.test", `"removed"`)
	in.erasePerson("erasing an unknown number", "+49 171 3920042", `"removed"`)
	in.erasePerson("erasing a supplier", seededMail(200, 3), fmt.Sprintf(`"weddings":%d,"contacts":1`, weddingsPerTeam))
	in.measureRequest("erasing a couple", http.MethodPost, "/api/weddings/"+seededID(300)+"/erase", `{}`, `"weddings":1,"contacts":1`)
}

// measureAnalytics starts the node again with the embedded ClickHouse, whose own CPU time is not counted.
func (in *installation) measureAnalytics(weddings int) {
	in.stop()
	<-time.After(time.Until(in.seeded.Add(time.Minute))) // an erasure copies the weddings again that were saved just before the last copy
	in.cfg.ClickHouse.DSN = "embedded"
	in.measure("start and first copy to ClickHouse", func() {
		in.start()
		in.awaitEachSecond("the copy", func() bool { return in.hasCopied(weddings) })
		in.awaitIdle()
	})
	in.erasePerson("erasing a supplier, with ClickHouse", seededMail(400, 3), `"analytics":true`)
}

func (in *installation) hasCopied(weddings int) (done bool) {
	if books := in.Books(); books != nil {
		q := analytics.AdHoc{SQL: fmt.Sprint("SELECT count() AS n FROM wedding_copies HAVING n >= ", weddings)}
		_ = books.Query(in.b.Context(), q, func([]string) error { return nil }, func([]any) error { // the table may not exist yet
			done = true
			return nil
		})
	}
	return done
}
