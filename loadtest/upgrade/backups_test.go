package upgrade_test

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"
	"time"
)

// TestReleasedBackupsAreRestored checks that the weddings in a release's online backup await review, and that their
// calendar entries replace those of the lost period.
func TestReleasedBackupsAreRestored(t *testing.T) {
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	s := &fixture{place: newPlace(t, "--clickhouse", "off")}
	s.start(ctx, released)
	var feed string
	move := func(start time.Time) {
		s.call(ctx, http.MethodPost, "/api/channels/supplier:dashboard:3/publish",
			`{"type":"timeline.updated","payload":{"coupleId":"m3","coupleName":"Uma and Lev","ceremonyTime":"`+start.Format(time.RFC3339)+`"}}`)
		if feed == "" {
			feed = s.feedOf(ctx, `{"owner":{"supplierId":"3"}}`)
		}
	}
	sequence := func(start time.Time) int {
		s.await(ctx, feed, "DTSTART:"+start.Format("20060102T150405Z"))
		n, _ := strconv.Atoi(regexp.MustCompile(`SEQUENCE:(\d+)`).FindStringSubmatch(s.call(ctx, http.MethodGet, feed, ""))[1])
		return n
	}
	kept := time.Now().UTC().AddDate(0, 0, 3)
	move(kept)
	sequence(kept)
	backup := filepath.Join(t.TempDir(), "backup")
	_, err := command("", nil, released, "log", "backup", "--to", backup, "--addr", s.URL(), "--data", s.Dir)
	if err != nil {
		t.Fatal(err)
	}
	move(kept.Add(time.Hour))
	lost := sequence(kept.Add(time.Hour))
	s.stop(ctx)

	if err = os.RemoveAll(filepath.Join(s.Dir, "log")); err == nil {
		_, err = command("", nil, current, "log", "restore", "--from", backup, "--data", s.Dir)
	}
	if err != nil {
		t.Fatal(err)
	}
	s.start(ctx, current)
	s.await(ctx, "/api/preflight", "Uma and Lev", `"kind":"unreviewed"`, `"unreviewed":1`)
	if n := sequence(kept); n <= lost {
		t.Errorf("the feed's sequence went from %d to %d", lost, n)
	}
	s.call(ctx, http.MethodPost, "/api/review", "")
	s.await(ctx, "/api/review", `"items":[]`)
	s.stop(ctx)
}
