package upgrade_test

import (
	"context"
	"encoding/json"
	"flag"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

var update = flag.Bool("update", false, "let the releases that are built write their archives in testdata")

// manifest says what a release showed of the data in its archive. It is stored beside the data directory.
type manifest struct {
	Connected []string // the vendors that have an integration
	Key       string
	Link      string // the path of an unanswered confirmation link, if the release has weddings
	Responses map[string]any
	Histories map[string]any // the responses that list events
	Written   time.Time
}

// TestArchivedDataOpens opens a data directory of each release, without building that release. It leaves what expires
// quickly, such as dead letters and idempotency keys, to TestStoredDataOpens.
//
// Events last a year, so write all archives again when you add a release:
//
//	make released-test RUN=TestArchivedDataOpens TESTFLAGS=-update
func TestArchivedDataOpens(t *testing.T) {
	t.Parallel()
	for _, r := range releases {
		t.Run(r.name(), func(t *testing.T) {
			t.Parallel()
			ctx := within(t, 5*time.Minute)
			if *update && slices.Contains(builtReleases(), r) {
				t.Run("write", func(t *testing.T) { newArchive(ctx, t, r).write(ctx) })
			}
			newArchive(ctx, t, r).check(ctx)
		})
	}
}

// archive is a node whose data is packed into a release's file in testdata, or unpacked from it.
type archive struct {
	*fixture
	release *release
	file    string
	folder  string // has the unpacked contents: the data directory and the manifest
}

const (
	manifestName = "manifest.json"
	eventAge     = 365 * 24 * time.Hour // the longest retention that a node accepts
)

// The simulators have fixed ports, because an integration loses its secrets when its address changes.
// No other test uses ports as low as these.
const (
	firstPort = 7310
	portsEach = 20
)

func newArchive(ctx context.Context, t *testing.T, r *release) *archive {
	t.Helper()
	s := newFixtureWith(ctx, t, vendors.Config{Port: firstPort + portsEach*slices.Index(releases, r)})
	s.cfg.Flags = append(s.cfg.Flags, "--name", "archived", "--clickhouse", "off", "--set", "log.eventAge="+eventAge.String(), "--set", "log.maxStore=1GiB")
	return &archive{fixture: s, release: r, file: filepath.Join("testdata", r.name()+".tar.gz"), folder: filepath.Dir(s.cfg.Dir)}
}

func (a *archive) write(ctx context.Context) {
	a.t.Helper()
	a.begin(a.release.program)
	a.ready(ctx)
	a.store(ctx)
	a.call(ctx, http.MethodPost, "/api/integrations/"+office+"/pause", `{"reason":"keeps the digest"}`)
	a.storeWeddings(ctx)

	m := manifest{Key: a.key, Written: time.Now()}
	for _, v := range a.connected {
		m.Connected = append(m.Connected, v.Name())
	}
	paths := []string{"/api/integrations", "/api/mappings", "/api/keys"}
	if a.release.since(thirdRelease) {
		links := a.invite(ctx, "quinta", time.Date(2091, 9, 8, 14, 0, 0, 0, time.UTC), "baker", "tent")
		a.answer(ctx, links["baker"], "confirm", "")
		m.Link = links["tent"]
		paths = append(paths, "/api/weddings/quinta", "/api/weddings/quinta/participants", "/api/weddings/quinta/history")
	}
	if a.release.since(fourthRelease) {
		a.send(ctx,
			request{http.MethodPatch, "/api/agencies/sposi", `{"name":"Sposi Felici"}`},
			request{http.MethodPost, "/api/contacts", `{"owner":{"supplierId":"foto"},"name":"Luce"}`},
			request{http.MethodPatch, "/api/weddings/lago", `{"timeZone":"Europe/Rome","start":"2091-07-07T15:00:00Z"}`},
			request{http.MethodPut, "/api/weddings/lago/schedule/ritratti", `{"title":"Ritratti","after":"ceremony","offset":70}`})
		paths = append(paths, "/api/agencies", "/api/contacts", "/api/weddings/lago/schedule")
	}
	if a.release.since(fifthRelease) {
		a.call(ctx, http.MethodPost, "/api/weddings/lago/draft/items", `{"text":"21:00 Fuochi"}`)
		paths = append(paths, "/api/weddings/lago/draft")
	}
	a.routed(ctx)
	m.Responses = a.responses(ctx, paths...)
	m.Histories = a.responses(ctx, "/api/channels/told:c1/history", "/api/channels/held:digest/history")
	a.stop(ctx)

	text, _ := json.Marshal(m) // cannot fail: the responses were just decoded
	writeFile(a.t, filepath.Join(a.folder, manifestName), text)
	if _, err := command("", nil, "tar", "-czf", a.file, "-C", a.folder, "."); err != nil {
		a.t.Fatal(err)
	}
}

func (a *archive) unpack() (m manifest) {
	a.t.Helper()
	if _, err := command("", nil, "tar", "-xzf", a.file, "--no-same-owner", "-C", a.folder); err != nil {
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

func (a *archive) check(ctx context.Context) {
	a.t.Helper()
	m := a.unpack()
	a.key = m.Key
	a.begin(current)
	a.ready(ctx)
	a.checkResponses(ctx, m.Responses)
	a.checkKey(ctx)

	for _, v := range a.sims.All() {
		if slices.Contains(m.Connected, v.Name()) {
			a.connected = append(a.connected, v)
		}
	}
	a.checkSecrets(ctx)
	a.checkWaiting(ctx)

	if a.release.since(thirdRelease) {
		a.answer(ctx, m.Link, "confirm", "")
		for _, id := range []string{"baker", "tent"} {
			a.row(ctx, "quinta", id, func(r wedding.Row) bool { return r.State == wedding.StateConfirmed })
		}
	}

	if time.Since(m.Written) > eventAge-time.Hour {
		a.t.Skip("the rest needs the archive's events, which have expired; write the archives again") //nolint:forbidigo // TestStoredDataOpens has these checks too.
	}
	a.checkResponses(ctx, m.Histories)
	a.checkWeddings(ctx)
	a.call(ctx, http.MethodPost, "/api/integrations/"+office+"/resume", "")
	a.checkDigest()
	a.stop(ctx)
}
