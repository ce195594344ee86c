package upgrade_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// TestDraftsAndWaitingMessagesOutliveTheUpgrade checks that the current program writes a message that a release
// has stored without text, and sends that release's draft only when it is asked to.
func TestDraftsAndWaitingMessagesOutliveTheUpgrade(t *testing.T) {
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	s := &season{fixture: newFixture(ctx, t)}
	s.AddFlags("--clickhouse", "off")
	s.start(ctx, released)
	s.invite(ctx, "moor", time.Now().AddDate(0, 5, 0), "piper")
	s.send(ctx,
		request{http.MethodPost, "/api/integrations/piper/pause", `{"reason":"upgrade"}`},
		request{http.MethodPatch, "/api/weddings/moor", `{"place":"Bothy","timeZone":"Europe/London"}`},
		request{http.MethodPatch, "/api/weddings/moor", `{"place":"Shieling"}`})
	s.row(ctx, "moor", "piper", func(r messaging.Row) bool { return r.State != tracking.Delivered })
	revision := s.field(ctx, "revision", "/api/weddings/moor/draft/items", `{"text":"20:30 Ceilidh - piper"}`)
	s.routed(ctx)
	before := s.responses(ctx, "/api/weddings/moor/draft")
	s.stop(ctx)

	s.start(ctx, current)
	s.checkResponses(ctx, before)
	s.await(ctx, "/api/weddings?drafted=true", "moor")
	s.call(ctx, http.MethodPost, "/api/integrations/piper/resume", "")
	s.awaitMail("piper", "Shieling")
	if n := s.mailsWith("piper", "Bothy") + s.mailsWith("piper", "Ceilidh"); n > 0 {
		t.Errorf("%d mails had an outdated place or an unsent item", n)
	}
	s.call(ctx, http.MethodPatch, "/api/weddings/moor", `{"draft":`+revision+`}`)
	s.awaitMail("piper", "Ceilidh")
	s.stop(ctx)
}
