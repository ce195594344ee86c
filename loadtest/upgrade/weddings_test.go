package upgrade_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// storeWeddings publishes facts about a wedding. The last event is a webhook from a supplier who does not work on it.
func (s *fixture) storeWeddings(ctx context.Context) {
	s.t.Helper()
	publish := func(channel string, ago time.Duration, facts string) {
		body := fmt.Sprintf(`{"type":"timeline.updated","occurredAt":%q,"payload":{"coupleId":"c55",%s}}`, time.Now().Add(-ago).Format(time.RFC3339), facts)
		s.call(ctx, http.MethodPost, "/api/channels/"+channel+"/publish", body)
	}
	publish("couple:updates:c55", time.Hour, `"coupleName":"Noor & Theo","venue":"Boathouse","ceremonyTime":"2091-05-05T13:00:00Z"`)
	publish("supplier:dashboard:7", time.Minute, `"ceremonyTime":"2091-05-05T15:00:00Z"`)
	publish("couple:updates:c55", 30*time.Minute, `"ceremonyTime":"2091-05-05T11:00:00Z"`)

	s.call(ctx, http.MethodPost, "/api/keys", `{"name":"band","scopes":["channels:publish"],"owner":{"supplierId":"8"},"channels":["supplier:dashboard:{supplierId}"]}`)
	band, secrets := s.sims.AnySystem.Integration("band")
	band.Owner, band.Channel = map[string]string{"supplierId": "8"}, "supplier:dashboard:{supplierId}"
	if err := s.API.Connect(ctx, band, secrets); err != nil {
		s.t.Fatal(err)
	}
	update := vendors.Webhook{ID: "band_1", Type: "timeline.updated", Data: map[string]any{"coupleId": "c55", "venue": "Garage"}}
	if _, err := s.sims.AnySystem.Send(ctx, s.URL()+"/api/webhooks/webhook/band", update); err != nil {
		s.t.Fatal(err)
	}
	s.checkWeddings(ctx)
}

// exportedWedding is a record in the export of a wedding's data.
type exportedWedding struct {
	Couple, Start, Place string
	StatedBy             map[string]string
	Participants         []struct{ ID string }
}

// awaitExport waits until the node has at least count records of the wedding. The shared record is first.
func (s *fixture) awaitExport(ctx context.Context, count int) []exportedWedding {
	s.t.Helper()
	var export struct {
		Data struct{ Weddings []exportedWedding }
	}
	testkit.Eventually(s.t, "the weddings", func() (string, bool) {
		err := s.API.Call(ctx, http.MethodGet, "/api/weddings/c55/data", nil, &export)
		return fmt.Sprintf("%+v, %v", export, err), err == nil && len(export.Data.Weddings) >= count
	})
	return export.Data.Weddings
}

// checkWeddings waits until the node has built the wedding and the supplier's private record, which expires after 400 days.
func (s *fixture) checkWeddings(ctx context.Context) {
	s.t.Helper()
	all := s.awaitExport(ctx, 2)
	if private := all[1]; len(all) != 2 || private.Place != "Garage" || private.StatedBy["supplierId"] != "8" {
		s.t.Errorf("the private records are %+v", all[1:])
	}
	s.checkSharedWedding(ctx)
}

func (s *fixture) checkSharedWedding(ctx context.Context) {
	s.t.Helper()
	shared := s.awaitExport(ctx, 1)[0]
	if shared.Couple != "Noor & Theo" || shared.Place != "Boathouse" || !strings.HasPrefix(shared.Start, "2091-05-05T15:00") ||
		len(shared.Participants) != 1 || shared.Participants[0].ID != "7" {
		s.t.Errorf("the wedding is %+v", shared)
	}
}
