package hold_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/delivery/hold"
	"github.com/wedsync/wedsync/actors/event"
)

var (
	now     = time.Date(2027, 6, 12, 12, 0, 0, 0, time.UTC)
	earlier = now.Add(-time.Minute)
	soon    = now.Add(time.Minute)
	late    = now.Add(time.Hour)
	never   time.Time

	errDown = errors.New("it is down")
)

// everyHold has each hold in the order of the list, with the state that causes it.
var everyHold = []struct {
	reason event.HoldReason
	of     string
	until  time.Time
	health event.State
	mayAsk bool // the integration still asks for a call slot
	cause  func(*hold.State)
}{
	{"suspended", "integration", never, event.Suspended, false, func(s *hold.State) { s.Suspended = "it keeps crashing" }},
	{"disabled", "integration", never, event.DisabledState, false, func(s *hold.State) { s.Disabled = event.ReasonDeleted }},
	{"unconfigured", "node", never, event.Paused, false, func(s *hold.State) { s.Unconfigured = true }},
	{"paused", "integration", never, event.Paused, false, func(s *hold.State) { s.Pause = &event.Pause{By: "admin"} }},
	{"misconfigured", "integration", never, event.Paused, false, func(s *hold.State) { s.Misconfigured = errDown }},
	{"account", "account", soon, event.Open, false, func(s *hold.State) { s.Account = hold.Outage{Due: soon, State: event.Open, Detail: "down"} }},
	{"rejected", "integration", soon, event.Paused, false, func(s *hold.State) {
		s.Pause, s.Breaker, s.NextProbe = &event.Pause{By: event.PausedBySystem, Reason: "http_401"}, delivery.Open, soon
	}},
	{"network", "node", soon, event.Degraded, false, func(s *hold.State) { s.Blockage = hold.Blockage{Cause: errDown, Until: soon} }},
	{"breaker", "integration", soon, event.Open, false, func(s *hold.State) { s.Breaker, s.NextProbe = delivery.Open, soon }},
	{"vendor_limit", "integration", soon, event.Degraded, false, func(s *hold.State) { s.Throttled = soon }},
	{"review", "wedding", never, event.Healthy, false, func(s *hold.State) { s.Unreviewed = true }},
	{"scheduled", "address", soon, event.Healthy, false, func(s *hold.State) { s.NotBefore = soon }},
	{"quiet_hours", "address", soon, event.Healthy, false, func(s *hold.State) { s.QuietUntil = soon }},
	{"recipient_limit", "address", soon, event.Degraded, false, func(s *hold.State) { s.LimitedUntil = soon }},
	{"refused", "address", soon, event.Degraded, false, func(s *hold.State) { s.Refusal, s.RetryAt = "smtp_554", soon }},
	{"retry", "address", soon, event.Healthy, false, func(s *hold.State) { s.RetryAt = soon }},
	{"pace", "address", soon, event.Healthy, false, func(s *hold.State) { s.PausedUntil = soon }},
	{"account_rate", "account", soon, event.Healthy, false, func(s *hold.State) { s.Permit = hold.Permit{Waits: true, At: soon} }},
	{"handover", "node", never, event.Unknown, false, func(s *hold.State) { s.Standby = true }},
	{"proxy", "node", soon, event.Healthy, false, func(s *hold.State) { s.Blockage = hold.Blockage{Cause: errDown, Proxy: true, Until: soon} }},
	{"order", "address", never, event.Healthy, false, func(s *hold.State) { s.Behind = true }},
	{"concurrency", "integration", never, event.Healthy, true, func(s *hold.State) { s.AtMaxInFlight = true }},
	{"owner_slots", "owner", never, event.Healthy, true, func(s *hold.State) { s.AwaitsSlot, s.OwnerLimited = true, true }},
	{"call_slots", "node", never, event.Healthy, true, func(s *hold.State) { s.AwaitsSlot = true }},
	{"rate", "integration", soon, event.Healthy, false, func(s *hold.State) { s.RateAt = soon }},
	{"busy", "node", never, event.Healthy, true, func(s *hold.State) { s.AwaitsTurn = true }},
	{"wedding", "wedding", never, event.Healthy, true, func(s *hold.State) { s.Asking = 1 }},
}

func TestEachHoldAlone(t *testing.T) {
	t.Parallel()
	for _, c := range everyHold {
		s := hold.State{Pending: true}
		c.cause(&s)
		holds := s.Holds(now)
		h := holds.Shown()
		if h == nil || h.Reason != c.reason || h.Of != c.of || !h.Until.Equal(c.until) || h.Detail == "" || h.Remedy == "" {
			t.Errorf("%s is shown as %+v", c.reason, h)
		}
		if ok, lookAgain := holds.MayStart(); ok != c.mayAsk || !lookAgain.Equal(c.until) {
			t.Errorf("%s: may start: %t, look again at %v", c.reason, ok, lookAgain)
		}
		if state, _ := holds.Health(hold.Symptoms{}); state != c.health {
			t.Errorf("%s makes the health %s, want %s", c.reason, state, c.health)
		}
		if after := s.Holds(late).First(); (after.Reason == "") == c.until.IsZero() {
			t.Errorf("an hour after %s, the hold is %q", c.reason, after.Reason)
		}
	}
}

func TestTheEarlierHoldIsShown(t *testing.T) {
	t.Parallel()
	for i, first := range everyHold {
		for _, second := range everyHold[i+1:] {
			s := hold.State{Pending: true}
			second.cause(&s)
			first.cause(&s)
			if got := s.Holds(now).First().Reason; got != first.reason {
				t.Errorf("%s and %s are shown as %q", first.reason, second.reason, got)
			}
		}
	}
}

func TestARequestForAPermitIsBlamedOnWhatItWaitsFor(t *testing.T) {
	t.Parallel()
	asking := hold.Permit{Asking: true}
	for want, s := range map[event.HoldReason]hold.State{
		event.HoldBusy:        {Permit: asking, Asking: 1, AwaitsTurn: true},
		event.HoldWedding:     {Permit: asking, Asking: 1},
		event.HoldAccountRate: {Permit: asking},
	} {
		if got := s.Holds(now).First().Reason; got != want {
			t.Errorf("the hold is %q, want %q", got, want)
		}
	}
}

func TestAPausedAccountIsTheAccountsHold(t *testing.T) {
	t.Parallel()
	s := hold.State{AccountPaused: errDown}
	if h := s.Holds(now).First(); h.Reason != "paused" || h.Of != "account" || !h.Has(hold.Halts) {
		t.Errorf("the hold is %+v", h)
	}
}

func TestHoldReasonsListsEveryHoldInOrder(t *testing.T) {
	t.Parallel()
	var want []event.HoldReason
	for _, c := range everyHold {
		want = append(want, c.reason)
	}
	if got := event.HoldReasons(); !slices.Equal(got, want) {
		t.Errorf("HoldReasons lists %q, want %q", got, want)
	}
}

func TestMayStart(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		state     hold.State
		ok        bool
		lookAgain time.Time
	}{
		"nothing holds it":              {hold.State{}, true, never},
		"the latest time counts":        {hold.State{Throttled: soon, RateAt: late}, false, late},
		"a message must come first":     {hold.State{Throttled: soon, Standby: true}, false, never},
		"a probe is due":                {hold.State{Breaker: delivery.Open, NextProbe: earlier}, true, never},
		"a probe is in flight":          {hold.State{Breaker: delivery.HalfOpen}, false, never},
		"the account's probe is due":    {hold.State{Account: hold.Outage{Due: earlier}}, true, never},
		"only one call gets that probe": {hold.State{Account: hold.Outage{Due: earlier}, InFlight: 1}, false, never},
		"a permit is being obtained":    {hold.State{Permit: hold.Permit{Asking: true}}, false, never},
		"the last permit was slow":      {hold.State{Permit: hold.Permit{Slow: true}, Pending: true}, true, never},
		"too many calls are asking":     {hold.State{Asking: 16, AskingFull: true}, false, never},
	} {
		if ok, lookAgain := c.state.Holds(now).MayStart(); ok != c.ok || !lookAgain.Equal(c.lookAgain) {
			t.Errorf("%s: got %t and %v", name, ok, lookAgain)
		}
	}
}

func TestHealth(t *testing.T) {
	t.Parallel()
	failing, full := hold.Symptoms{Failing: "last error"}, hold.Symptoms{LogFull: "no room"}
	for name, c := range map[string]struct {
		state    hold.State
		symptoms hold.Symptoms
		want     event.State
		reason   string
	}{
		"a pause outranks a full log":       {hold.State{Pause: &event.Pause{Reason: "holiday"}}, full, event.Paused, "holiday"},
		"a full log outranks the breaker":   {hold.State{Breaker: delivery.Open}, full, event.Degraded, "no room"},
		"the breaker outranks failures":     {hold.State{Breaker: delivery.HalfOpen, LastError: "http_503"}, failing, event.Open, "http_503"},
		"failures outrank a standby":        {hold.State{Standby: true}, failing, event.Degraded, "last error"},
		"a due probe is still an outage":    {hold.State{Breaker: delivery.Open, NextProbe: earlier}, hold.Symptoms{}, event.Open, "the vendor failed"},
		"a slow account stays degraded":     {hold.State{Permit: hold.Permit{Slow: true, Account: "texts"}, Pending: true}, hold.Symptoms{}, event.Degraded, "texts"},
		"an idle blockage concerns nothing": {hold.State{Blockage: hold.Blockage{Cause: errDown}}, hold.Symptoms{}, event.Healthy, ""},
	} {
		if state, reason := c.state.Holds(now).Health(c.symptoms); state != c.want || !strings.Contains(reason, c.reason) {
			t.Errorf("%s: got %s, %q", name, state, reason)
		}
	}
}
