package portal_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// awaitHeld waits until a supplier has n held deliveries.
func (s *scene) awaitHeld(supplier string, n uint64) {
	s.t.Helper()
	testkit.Eventually(s.t, "the held deliveries of "+supplier, func() (uint64, bool) {
		held, err := s.journal.Work.Scheduled.Counts(s.t.Context(), supplier)
		return held[supplier].Count, err == nil && held[supplier].Count == n
	})
}

// mailsTo waits for n mails to a supplier and returns them.
func (s *scene) mailsTo(supplier string, n int) (bodies []string) {
	s.t.Helper()
	testkit.Eventually(s.t, "the mails to "+supplier, func() (int, bool) {
		bodies = nil
		for _, m := range s.mail.Received() {
			if m.Header["Delivered-To"][0] == supplier+"@example.com" {
				bodies = append(bodies, strings.ReplaceAll(string(m.Body), "=\r\n", ""))
			}
		}
		return len(bodies), len(bodies) == n
	})
	return bodies
}

func TestChoosingImmediatelyReleasesWhatWasHeld(t *testing.T) {
	t.Parallel()
	now := time.Now().UTC()
	for name, form := range map[string]url.Values{
		"digest":      {"window": {"24h"}},
		"quiet hours": {"quiet": {"on"}, "zone": {"UTC"}, "from": {now.Add(-2 * time.Hour).Format("15:04")}, "to": {now.Add(6 * time.Hour).Format("15:04")}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newScene(t)
			form.Set("type", "timeline.updated")
			flora := s.visitor(t, "flora", viaPlanner)
			flora.post("/portal/notify/flora", form).shows(t, "Saved")
			s.visitor(t, "dj", viaPlanner).post("/portal/notify/dj", form).shows(t, "Saved")
			for i, hour := range []int{16, 17, 18} {
				s.state(t, nil, "couple:updates:c1", "timeline.updated", fmt.Sprintf(`{"ceremonyTime":%q}`, s.at(hour)))
				s.awaitHeld("flora", uint64(i+1))
				s.awaitHeld("dj", uint64(i+1))
			}

			flora.post("/portal/notify/flora", url.Values{"type": {"timeline.updated"}, "window": {"0s"}}).shows(t, "Saved")
			if body := s.mailsTo("flora", 2)[1]; !strings.Contains(body, "Ceremony: 18:00") {
				t.Errorf("the mail does not say 18:00:\n%s", body)
			}
			s.awaitHeld("flora", 0)
			s.awaitHeld("dj", 3)

			// The same holds for a mapping that is changed outside the portal.
			s.mailTo("dj", "")
			s.mailsTo("dj", 2)
		})
	}
}

func TestAConditionalRuleKeepsHolding(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	daily := func(id, supplier, condition string) {
		_, err := s.registry.PutMapping(t.Context(), event.Mapping{
			ID: id, Pattern: "supplier:dashboard:" + supplier, Types: []string{"timeline.updated"}, When: condition,
			Targets: []event.Target{{Integration: supplier, Digest: &event.Digest{Window: event.Duration(24 * time.Hour)}}},
		})
		must(t, err)
	}
	daily("a-guests", "flora", "payload.guestCount == 99") // it precedes the mapping without a digest
	daily("dj", "dj", "")
	s.tell(`"guestCount":99`)
	s.awaitHeld("flora", 1)
	s.awaitHeld("dj", 1)
	s.mailTo("dj", "")
	s.mailsTo("dj", 2) // the shard's owner has checked flora's delivery before this one
	s.awaitHeld("flora", 1)
}
