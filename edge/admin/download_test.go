package admin_test

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/export"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestDownloadHasEveryMatchThatTheKeyMaySee(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := startTwoOwners(t)
	const many = export.PageSize + 5
	for i := range many {
		must(t, n.journal.AddDeadLetter(t.Context(), &event.DeadLetter{
			V: event.Version, DiedAt: time.Now(), Reason: "http_422", Detail: "=1+1", Event: event.Event{V: event.Version, Payload: json.RawMessage(`{}`)},
			Delivery: event.Delivery{V: event.Version, ID: fmt.Sprint("dlv_", i), Integration: "alpha-crm", Channel: "supplier:dashboard:alpha", Body: json.RawMessage(`{}`)},
		}))
	}
	n.alpha.get("/admin/dead-letters?reason=http_422&after=9").shows(t, `href="/admin/dead-letters.csv?reason=http_422"`)
	got := n.alpha.get("/admin/dead-letters.csv?reason=http_422&since=24h")
	rows, err := csv.NewReader(strings.NewReader(got.body)).ReadAll()
	if err != nil || len(rows) != 1+many || rows[many][1] != fmt.Sprint("dlv_", many-1) || rows[many][5] != "'=1+1" {
		t.Fatalf("%d rows, %v: %.300s", len(rows), err, got.body)
	}
	if name := got.header.Get("Content-Disposition"); !strings.HasPrefix(name, `attachment; filename="dead-letters-`) {
		t.Errorf("Content-Disposition is %q", name)
	}
	others := n.beta.get("/admin/dead-letters.csv")
	others.shows(t, "dlv_beta3")
	others.hides(t, "alpha")
	if got := n.narrow[string(access.AuditRead)].get("/admin/dead-letters.csv"); got.status != http.StatusForbidden {
		t.Errorf("a key without the scope got %d", got.status)
	}
	for path, want := range map[string]string{
		"/admin/dead-letters.csv?since=soon": "soon", "/admin/deliveries.csv?outcome=waiting": "cannot be downloaded", "/admin/audit.csv": "has no ClickHouse",
	} {
		if got := n.alpha.get(path); got.status < 400 || got.header.Get("Content-Disposition") != "" || !strings.Contains(got.body, want) {
			t.Errorf("%s: %d %s", path, got.status, got.body)
		}
	}
}

// failingStore returns one page of audit records, and fails on the second.
type failingStore struct{ fakeAnalytics }

func (failingStore) Audit(_ context.Context, q analytics.AuditQuery) ([]analytics.AuditRow, model.Cursor, error) {
	if q.After.At != 0 {
		return nil, model.Cursor{}, errors.New("an internal cause")
	}
	return []analytics.AuditRow{{Actor: "admin:ada"}}, model.Cursor{At: 1, Seq: 1}, nil
}

func TestFailedDownloadIsAborted(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *api.Config) { c.Analytics = func() api.Analytics { return failingStore{} } })
	resp, err := n.signedIn(t, adminKey).client.Get(n.url + "/admin/audit.csv")
	must(t, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("the download ended with %v", err)
	}
	got := response{status: resp.StatusCode, body: string(body)}
	got.shows(t, "admin:ada", "the export is incomplete: it stopped after row 1: ClickHouse did not respond")
	got.hides(t, "internal cause")
}
