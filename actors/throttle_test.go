package actors_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// slackBot is a Slack simulator whose integration can post to any channel.
type slackBot struct{ *vendors.Slack }

func (b slackBot) Integration(id string) (event.Integration, event.Secrets) {
	return b.BotIntegration(id)
}

// The clock is frozen, so whatever has to wait for a rate limit is never sent.
func TestRateLimitConcernsItsRecipientUntilSeveralMeetIt(t *testing.T) {
	t.Parallel()
	tooMany := vendors.Fault{Status: http.StatusTooManyRequests, RetryAfter: event.Duration(time.Minute)}
	for name, test := range map[string]struct {
		start   func() (vendors.Vendor, error)
		address string
		fault   vendors.Fault
	}{
		"email": {
			func() (vendors.Vendor, error) { return vendors.StartEmail(t.Context(), vendors.Config{}) },
			"guest%d@couple.test",
			vendors.Fault{Status: 451, Code: `Ratelimit "to" exceeded`},
		},
		"sms":      {func() (vendors.Vendor, error) { return vendors.StartSMS(t.Context(), vendors.Config{}) }, "+3363998000%d", tooMany},
		"whatsapp": {func() (vendors.Vendor, error) { return vendors.StartWhatsApp(t.Context(), vendors.Config{}) }, "+3363998000%d", tooMany},
		"slack": {
			func() (vendors.Vendor, error) {
				sim, err := vendors.StartSlack(t.Context(), vendors.Config{})
				return slackBot{sim}, err
			},
			"C024BE9%dL", tooMany,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			clock := &wall{}
			clock.set(t, "2027-06-13T12:00:00Z")
			n := startAs(t, node{wall: clock})
			sim, err := test.start()
			if err != nil {
				t.Fatal(err)
			}
			n.simulated("people", sim, func(in *event.Integration, settings map[string]any) {
				in.Limits = event.Limits{PerSecond: 100, Burst: 100}
				if name == "whatsapp" {
					settings["templates"] = map[string]any{"*": map[string]any{"name": "news", "parameters": []string{"venue"}}}
				}
			})
			publisher := &smsAccount{n: n}
			send := func(i int, limited bool) {
				id, to := fmt.Sprint("r", i), fmt.Sprintf(test.address, i)
				if limited {
					fault := test.fault
					fault.Contains = strings.TrimPrefix(to, "+")
					sim.Faults().Add(fault)
				}
				m := event.Mapping{ID: id, Pattern: "news:" + id, Targets: []event.Target{{Integration: "people", Recipients: []string{to}}}}
				if _, err := n.registry.PutMapping(t.Context(), m); err != nil {
					t.Fatal(err)
				}
				publisher.publish(id, ordinaryNews)
			}
			awaitReason := func(want string) {
				n.health("people", func(h event.Health) bool { return strings.Contains(h.Reason, want) })
			}

			send(0, true)
			awaitReason("no calls for a recipient until")
			send(1, false) // the only channel that the Slack simulator knows
			for _, r := range n.results(1) {
				if r.Result.Outcome != event.Delivered {
					t.Errorf("another recipient's delivery: %+v", r.Result)
				}
			}
			send(2, true)
			send(3, true)
			awaitReason("no calls until")
		})
	}
}
