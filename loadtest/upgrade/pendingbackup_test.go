package upgrade_test

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// firstBackup is the first release of which testdata has a backup.
const firstBackup = "efdd551"

// The suppliers of a backup's wedding. Each has one kind of vendor.
var backupSuppliers = []string{"records", "hook", "chat", "mail"}

// pendingPlace is the change that none of them has received at the time of the backup.
const pendingPlace = "Lighthouse"

// TestPendingDeliveriesOutliveARestore restores the latest release's online backup, which has a pending delivery for each kind of vendor.
func TestPendingDeliveriesOutliveARestore(t *testing.T) {
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	s := newFixture(ctx, t)
	s.AddFlags("--clickhouse", "off")
	s.backUpPending(ctx)
	s.restorePending(ctx)
}

func backupFile(release string) string { return archiveFile(filepath.Join("backups", release)) }

// writeBackup lets the latest release write its backup in testdata.
func writeBackup(t *testing.T) {
	t.Helper()
	ctx := within(t, 5*time.Minute)
	a := newArchive(ctx, t, latestRelease())
	a.backUpPending(ctx)
	a.pack(backupFile(a.release), manifest{Written: time.Now()})
}

// checkBackup restores a release's backup from testdata.
func checkBackup(t *testing.T, release string) {
	t.Helper()
	ctx := within(t, 5*time.Minute)
	a := newArchive(ctx, t, release)
	a.unpack(backupFile(release))
	a.restorePending(ctx)
}

// backupFolder is beside the data directory, so that an archive has both.
func (s *fixture) backupFolder() string { return filepath.Join(filepath.Dir(s.Dir), "backup") }

// backUpPending lets the latest release make an online backup while a change waits for every supplier. It then removes the log, and
// leaves the key files.
func (s *fixture) backUpPending(ctx context.Context) {
	s.t.Helper()
	s.start(ctx, released)
	s.connectSupplier(ctx, "records", s.sims.StudioCloud, nil)
	s.connectSupplier(ctx, "hook", s.sims.AnySystem, nil)
	s.connectChat(ctx, "chat")
	s.connectMailbox(ctx, "mail")
	s.bookAll(ctx, "dunes", `{"couple":"Uma & Lev","start":"2091-06-09T14:00:00Z","place":"Boathouse"}`)
	s.awaitAll("Boathouse")
	for _, id := range backupSuppliers {
		s.row(ctx, "dunes", id, func(r messaging.Row) bool { return r.State == tracking.Delivered })
		s.health(ctx, id, func(h event.Health) bool { return h.Queued == 0 })
		s.call(ctx, http.MethodPost, "/api/integrations/"+id+"/pause", `{"reason":"keeps the change"}`)
	}
	s.call(ctx, http.MethodPatch, "/api/weddings/dunes", `{"place":"`+pendingPlace+`"}`)
	for _, id := range backupSuppliers {
		s.health(ctx, id, func(h event.Health) bool { return h.Queued > 0 })
	}
	s.routed(ctx)
	if _, err := command("", nil, released, "log", "backup", "--to", s.backupFolder(), "--addr", s.URL(), "--data", s.Dir); err != nil {
		s.t.Fatal(err)
	}
	s.stop(ctx)
	if err := os.RemoveAll(filepath.Join(s.Dir, "log")); err != nil {
		s.t.Fatal(err)
	}
}

// restorePending restores that backup with the current program. The change must reach each supplier once, and only after the review.
func (s *fixture) restorePending(ctx context.Context) {
	s.t.Helper()
	restore := []string{"log", "restore", "--from", s.backupFolder(), "--data", s.Dir, "--addr", s.Addr}
	if _, err := command("", nil, current, slices.Concat(restore, s.Flags)...); err != nil {
		s.t.Fatal(err)
	}
	s.start(ctx, current)
	for _, id := range backupSuppliers {
		s.call(ctx, http.MethodPost, "/api/integrations/"+id+"/resume", "")
	}
	// A new wedding needs no review. Once it has arrived, the older deliveries have had their chance.
	s.bookAll(ctx, "heath", `{"couple":"Ida & Per","start":"2091-09-15T14:00:00Z","place":"Granary"}`)
	s.awaitAll("Granary")
	if got := s.receivedByAll(pendingPlace); slices.Max(got) > 0 {
		s.t.Errorf("before the review, %v got the change %v times", backupSuppliers, got)
	}
	s.await(ctx, "/api/review", "dunes")

	s.call(ctx, http.MethodPost, "/api/review", "")
	s.awaitAll(pendingPlace)
	for _, id := range backupSuppliers {
		s.row(ctx, "dunes", id, func(r messaging.Row) bool {
			return r.State == tracking.Delivered && r.Delivered["place"] == pendingPlace
		})
	}
	s.stop(ctx)
	if got := s.receivedByAll(pendingPlace); slices.Max(got) > 1 {
		s.t.Errorf("%v got the change %v times, want once each", backupSuppliers, got)
	}
}

// bookAll creates a wedding, and introduces it to backupSuppliers.
func (s *fixture) bookAll(ctx context.Context, wedding, facts string) {
	s.t.Helper()
	s.call(ctx, http.MethodPatch, "/api/weddings/"+wedding, facts)
	for _, id := range backupSuppliers {
		s.call(ctx, http.MethodPut, "/api/weddings/"+wedding+"/participants/"+id+"?notify=true", `{}`)
	}
}

// receivedByAll counts the requests with a text that each of backupSuppliers has accepted.
func (s *fixture) receivedByAll(text string) []int {
	return []int{takenWith(s.sims.StudioCloud, false, text), takenWith(s.sims.AnySystem, false, text), s.chatsWith(text), s.mailsWith("mail", text)}
}

func (s *fixture) awaitAll(text string) {
	s.t.Helper()
	testkit.Eventually(s.t, "every supplier to get "+text, func() ([]int, bool) {
		got := s.receivedByAll(text)
		return got, slices.Min(got) > 0
	})
}
