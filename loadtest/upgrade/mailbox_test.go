package upgrade_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/imaptest"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// TestMailboxPositionOutlivesTheUpgrade checks that the current program continues where a release stopped reading.
func TestMailboxPositionOutlivesTheUpgrade(t *testing.T) {
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	provider := imaptest.StartProvider(t)
	settings, _ := json.Marshal(provider.Settings()) // strings and numbers always encode
	s := &fixture{place: newPlace(t, "--clickhouse", "off")}
	s.start(ctx, released)
	s.send(ctx,
		request{http.MethodPut, "/api/integrations/post", fmt.Sprintf(`{"vendor":"email","everybody":true,"settings":%s}`, settings)},
		request{http.MethodPut, "/api/integrations/post/secrets", fmt.Sprintf(`{"password":%q}`, provider.Password)},
		request{http.MethodPatch, "/api/settings", `{"accounts":["post"]}`},
		request{http.MethodPatch, "/api/weddings/dunes", fmt.Sprintf(`{"start":%q}`, time.Now().AddDate(0, 2, 0).Format(time.RFC3339))},
		request{http.MethodPut, "/api/weddings/dunes/participants/harp", `{"name":"Maeve","email":"harp@suppliers.test"}`})
	sent := testkit.Eventually(t, "the harpist's mail", func() (vendors.Receipt, bool) { return provider.SentTo("harp@suppliers.test") })
	const remarks = "/api/weddings/dunes/remarks"
	questions := []string{"Is there shade?", "Where do I park?"}
	for _, question := range questions { // the second one is read after the position of the first has been stored
		provider.Put(imaptest.Inbox, imaptest.Reply(sent, question))
		s.await(ctx, remarks, question)
	}
	s.stop(ctx)

	// A reader without a position goes back 14 days. One that has it takes this mail for an old one that was moved.
	const moved, fresh = "An old question", "Is there power?"
	if err := provider.Deliver(imaptest.Inbox, []byte(imaptest.Reply(sent, moved)), time.Now().AddDate(0, 0, -10)); err != nil {
		t.Fatal(err)
	}
	provider.Put(imaptest.Inbox, imaptest.Reply(sent, fresh))

	s.start(ctx, current)
	s.await(ctx, remarks, fresh)
	got := s.call(ctx, http.MethodGet, remarks, "")
	for text, want := range map[string]int{questions[0]: 1, questions[1]: 1, moved: 0, fresh: 1} {
		if n := strings.Count(got, text); n != want {
			t.Errorf("the remarks have %q %d times, want %d: %s", text, n, want, got)
		}
	}
	s.stop(ctx)
}
