package upgrade_test

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

var (
	update = flag.Bool("update", false, "let the latest release write its archives in testdata")
	aged   = flag.Bool("aged", false, "let the events in the archives expire, as they do after a year")
)

// releases has the commits of all releases, oldest first, as they appear in the names of the archives. A.tar.gz is data that
// release A has written, and A+B.tar.gz is the same data after release B has opened it. Since 1.8, backups/A.tar.gz is
// an online backup that release A has made.
var releases = []string{"c77197b", "5b36841", "6fb8f1f", "84fabde", "7d8ab4b", "a141b95", "a854982", "475938d", "efdd551"}

// manifest says what a release showed of the data in its archive. It is stored beside the data directory.
type manifest struct {
	Connected    []string // the vendors that have an integration
	Key          string
	Link         string // the path of an unanswered confirmation link, if the release has weddings
	RefreshToken string `json:",omitempty"` // the only one that Tripleseat still accepts, since release 1.7
	Chat         bool   `json:",omitempty"` // the data has chatWedding, since release 1.8
	Responses    map[string]any
	Histories    map[string]any // the responses that list events
	Written      time.Time
}

// TestArchivedDataOpens opens every archive. It leaves what expires quickly, such as dead letters and idempotency keys, to
// TestStoredDataOpens.
//
// After a release, set RELEASED in the Makefile, add the commit to releases, and let it write its archives:
//
//	make upgrade RUN=TestArchivedDataOpens TESTFLAGS=-update
func TestArchivedDataOpens(t *testing.T) {
	t.Parallel()
	for _, release := range releases {
		t.Run(release, func(t *testing.T) {
			t.Parallel() // but not its subtests, which use the same ports
			if *update {
				t.Run("write", func(t *testing.T) { writeArchive(t, release) })
			}
			if *update && release == latestRelease() {
				t.Run("write backup", writeBackup)
			}
			later, _ := filepath.Glob(archiveFile(release + "+*")) // the pattern is valid
			for _, file := range append([]string{archiveFile(release)}, later...) {
				t.Run(strings.TrimSuffix(filepath.Base(file), ".tar.gz"), func(t *testing.T) {
					ctx := within(t, 5*time.Minute)
					newArchive(ctx, t, release).check(ctx, file)
				})
			}
			if slices.Index(releases, release) >= slices.Index(releases, firstBackup) {
				t.Run("backup", func(t *testing.T) { checkBackup(t, release) })
			}
		})
	}
}

func TestEveryArchiveIsOpened(t *testing.T) {
	t.Parallel()
	files, _ := filepath.Glob(archiveFile("*")) // the pattern is valid
	for _, file := range files {
		writer, _, _ := strings.Cut(strings.TrimSuffix(filepath.Base(file), ".tar.gz"), "+")
		if !slices.Contains(releases, writer) {
			t.Errorf("no test opens %s; add %s to releases", file, writer)
		}
	}
}

func latestRelease() string { return releases[len(releases)-1] }

func archiveFile(name string) string { return filepath.Join("testdata", name+".tar.gz") }

// writeArchive lets the latest release write its own archive, or open that of an earlier release.
func writeArchive(t *testing.T, release string) {
	t.Helper()
	ctx := within(t, 5*time.Minute)
	a, latest := newArchive(ctx, t, release), latestRelease()
	if release == latest {
		a.pack(archiveFile(latest), a.fill(ctx))
	} else {
		a.pack(archiveFile(release+"+"+latest), a.reopen(ctx, archiveFile(release)))
	}
}

// archive is a node whose data is packed into a file in testdata, or unpacked from one.
type archive struct {
	*fixture
	release string // has written the data first
	folder  string // has the unpacked contents: the data directory and the manifest
}

const (
	manifestName = "manifest.json"
	// The longest and the shortest retention that a node accepts.
	longestEventAge  = 365 * 24 * time.Hour
	shortestEventAge = 10 * time.Minute
)

// The simulators have fixed ports, because an integration loses its secrets when its address changes.
// No other test uses ports as low as these.
const (
	firstPort = 7310
	portsEach = 20
)

// newArchive starts the simulators on the ports of the release that has written the data.
func newArchive(ctx context.Context, t *testing.T, release string) *archive {
	t.Helper()
	s := newFixtureWith(ctx, t, vendors.Config{Port: firstPort + portsEach*slices.Index(releases, release)})
	s.AddFlags("--name", "archived", "--clickhouse", "off", "--set", "log.eventAge="+longestEventAge.String(), "--set", "log.maxStore=1GiB")
	return &archive{fixture: s, release: release, folder: filepath.Dir(s.Dir)}
}

// fill lets the latest release store one of everything.
func (a *archive) fill(ctx context.Context) manifest {
	a.t.Helper()
	a.start(ctx, released)
	a.store(ctx)
	a.call(ctx, http.MethodPost, "/api/integrations/"+office+"/pause", `{"reason":"keeps the digest"}`)
	a.storeWeddings(ctx)

	m := manifest{Key: a.key, Written: time.Now(), Chat: true, RefreshToken: a.storeRenewedTokens(ctx)}
	for _, v := range a.connected {
		m.Connected = append(m.Connected, v.Name())
	}
	links := a.invite(ctx, "quinta", time.Date(2091, 9, 8, 14, 0, 0, 0, time.UTC), "baker", "tent")
	a.answer(ctx, links["baker"], "confirm", "Três andares")
	m.Link = links["tent"]
	a.send(ctx,
		request{http.MethodPatch, "/api/agencies/sposi", `{"name":"Sposi Felici"}`},
		request{http.MethodPost, "/api/contacts", `{"owner":{"supplierId":"foto"},"name":"Luce"}`},
		request{http.MethodPatch, "/api/weddings/lago", `{"timeZone":"Europe/Rome","start":"2091-07-07T15:00:00Z"}`},
		request{http.MethodPut, "/api/weddings/lago/schedule/ritratti", `{"title":"Ritratti","after":"ceremony","offset":70}`},
		request{http.MethodPost, "/api/weddings/lago/draft/items", `{"text":"21:00 Fuochi"}`})
	a.storeChat(ctx)
	a.routed(ctx)
	m.Responses = a.responses(ctx, "/api/integrations", "/api/mappings", "/api/keys", "/api/agencies", "/api/contacts",
		"/api/weddings/quinta", "/api/weddings/quinta/participants", "/api/weddings/quinta/history", "/api/weddings/quinta/remarks",
		"/api/weddings/lago/schedule", "/api/weddings/lago/draft", "/api/weddings/"+chatWedding, "/api/event-types/menu.chosen")
	m.Histories = a.responses(ctx, "/api/channels/told:c1/history", "/api/channels/held:digest/history")
	a.stop(ctx)
	return m
}

// reopen lets the latest release convert the data in a file. The pending deliveries stay pending.
func (a *archive) reopen(ctx context.Context, file string) manifest {
	a.t.Helper()
	m := a.unpack(file)
	a.open(ctx, released, m)
	a.routed(ctx)
	a.stop(ctx)
	return m
}

func (a *archive) pack(file string, m manifest) {
	a.t.Helper()
	text, _ := json.Marshal(m) // cannot fail: the responses were decoded from JSON
	err := os.WriteFile(filepath.Join(a.folder, manifestName), text, 0o600)
	if err == nil {
		_, err = command("", nil, "tar", "-czf", file, "-C", a.folder, ".")
	}
	if err != nil {
		a.t.Fatal(err)
	}
}

func (a *archive) unpack(file string) (m manifest) {
	a.t.Helper()
	if _, err := command("", nil, "tar", "-xzf", file, "--no-same-owner", "-C", a.folder); err != nil {
		a.t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(a.folder, manifestName))
	if err == nil {
		err = json.Unmarshal(text, &m)
	}
	if err != nil {
		a.t.Fatal(err)
	}
	return m
}

// open starts a program on the unpacked data, and checks what it shows before and after the migration.
//
// No node keeps events for more than a year. Those of an older archive must be removed, and its other data must do without them.
func (a *archive) open(ctx context.Context, program string, m manifest) {
	a.t.Helper()
	expired := *aged || time.Since(m.Written) > longestEventAge-time.Hour
	if expired { // so that none expires during the test
		a.AddFlags("--set", "log.eventAge="+shortestEventAge.String())
	}
	a.start(ctx, program)
	a.checkResponses(ctx, m.Responses)
	a.awaitMigration(ctx)
	a.checkResponses(ctx, m.Responses)
	if !expired {
		a.checkResponses(ctx, m.Histories)
		a.checkWeddings(ctx)
		return
	}
	for path := range m.Histories {
		a.await(ctx, path, `"events":[]`)
	}
	if m.Link != "" { // the first two releases have stored only the wedding's events
		a.checkSharedWedding(ctx)
	}
}

// awaitMigration waits until the job has finished, and is therefore not listed.
func (a *archive) awaitMigration(ctx context.Context) {
	a.t.Helper()
	testkit.Eventually(a.t, "the end of the migration", func() (string, bool) {
		jobs := a.call(ctx, http.MethodGet, "/api/actors?kind=job&id=migration", "")
		return jobs, !strings.Contains(jobs, `"migration"`)
	})
}

// check opens the data in a file with the current program.
func (a *archive) check(ctx context.Context, file string) {
	a.t.Helper()
	m := a.unpack(file)
	a.key = m.Key
	a.open(ctx, current, m)
	a.checkKey(ctx)

	for _, v := range a.sims.All() {
		if slices.Contains(m.Connected, v.Name()) {
			a.connected = append(a.connected, v)
		}
	}
	a.checkSecrets(ctx)
	a.addOwner(ctx)
	a.checkEqualWrites(ctx)
	if m.Link != "" {
		a.answer(ctx, m.Link, "confirm", "")
		for _, id := range []string{"baker", "tent"} {
			a.row(ctx, "quinta", id, func(r messaging.Row) bool { return r.State == tracking.StateConfirmed })
		}
	}
	if m.RefreshToken != "" {
		a.checkRenewedTokens(ctx, m.RefreshToken)
	}
	if a.release == lenientRelease {
		a.checkOutdatedSupplier(ctx)
	}
	if file == archiveFile(lenientRelease) {
		a.checkStrictReport(ctx)
	}
	if m.Chat {
		a.checkChat(ctx)
	}
	a.call(ctx, http.MethodPost, "/api/integrations/"+office+"/resume", "")
	a.checkDigest()
	a.stop(ctx)
}

// checkEqualWrites is like checkWaiting, for the archives whose pending deliveries have no note and all write the same. Each must
// either arrive or be skipped.
func (a *archive) checkEqualWrites(ctx context.Context) {
	a.t.Helper()
	skipped := func() int {
		n, _, err := a.Metric(ctx, `wedsync_deliveries_total{outcome="skipped",vendor="studiocloud"}`)
		if err != nil {
			a.t.Fatal(err)
		}
		return int(n)
	}
	before := skipped()
	a.resumeWaiting(ctx)
	testkit.EventuallyEqual(a.t, "the pending deliveries to arrive or be skipped", waitingChannels*(waitingEach+1), func() int {
		return len(a.taken(a.sims.StudioCloud, "wait", 0)) + skipped() - before
	})
	for c := range waitingChannels {
		prefix := fmt.Sprintf("wait%d", c)
		got := a.taken(a.sims.StudioCloud, prefix, 1)
		var want []string
		for n := range waitingEach {
			if id := eventID(prefix, n); slices.Contains(got, id) {
				want = append(want, id)
			}
		}
		if want = append(want, eventID(prefix, waitingEach)); !slices.Equal(got, want) {
			a.t.Errorf("the pending deliveries arrived as %q, want %q", got, want)
		}
	}
}
