package circuit_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/delivery/circuit"
)

func (a *account) limit(who circuit.Sender, retryAfter time.Duration) (changed bool) {
	f := failure(circuit.Throttled)
	f.RetryAfter = retryAfter
	a.State, changed = a.Limit(who, f, config, a.now)
	return changed
}

func TestRateLimitBelongsToItsRecipientUntilSeveralMeetIt(t *testing.T) {
	t.Parallel()
	a := newAccount()
	for i := range 20 {
		who := sender(i % 2)
		who.Integration += string(rune('a' + i)) // a supplier's other addresses
		if changed := a.limit(who, 0); a.Open() || changed != (i < 2) {
			t.Fatalf("after %d replies to two suppliers: changed is %t, %+v", i+1, changed, a.State)
		}
	}
	a.State, _ = a.Deliver(a.State)
	for i := range circuit.Several {
		if a.Open() {
			t.Fatalf("outage after %d suppliers in a row", i)
		}
		a.limit(sender(2+i), time.Minute)
	}
	if wait := a.Due("other").Sub(a.now); wait < time.Minute {
		t.Errorf("another sender waits %s, but the vendor has asked for a minute", wait)
	}
}

func TestLimitedAddressesDoNotUseUpTheProbes(t *testing.T) {
	t.Parallel()
	for limited, early := range map[int]bool{circuit.Several: true, 20: false} {
		a := newAccount()
		for i := range limited {
			a.limit(sender(i), 0)
		}
		for i := range 10 {
			who := sender(i % limited)
			a.now = a.Due(who.Integration)
			a.State, _ = a.TakeProbe(who.Integration, config, a.now)
			a.limit(who, 0)
		}
		if wait := a.Due("bystander").Sub(a.now); (wait < 2*time.Second) != early {
			t.Errorf("with %d limited addresses, another waits %s", limited, wait)
		}
		a.now = a.Due("bystander")
		a.State, _ = a.TakeProbe("bystander", config, a.now)
		if wait := a.Due("another").Sub(a.now); wait < time.Second {
			t.Errorf("with %d limited addresses, two probes come within %s", limited, wait)
		}
	}
}

func TestAccountIsRefusingUntilAMessagePasses(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		users, parties int
		want           bool
	}{{40, 2, false}, {40, 3, true}, {2, 1, false}, {2, 2, true}, {1, 1, true}} {
		a := newAccount()
		for i := range 20 {
			a.State, _ = a.Refuse(sender(i%test.parties), circuit.Cause{Reason: "550"}, test.users, a.now)
		}
		a.fail(sender(0), failure(circuit.Fault))
		a.State, _ = a.Succeed(a.State) // a refusal
		if a.Refusing() != test.want || !a.Due("other").IsZero() {
			t.Errorf("%+v: %+v", test, a.State)
		}
		if after, changed := a.Deliver(a.State); after.Unhealthy() || !changed {
			t.Errorf("%+v after a delivery: %+v", test, after)
		}
	}
}

// Release 1.6 reads and writes the same value. It ends an outage only if that has failures.
func TestValueIsSharedWithThePreviousRelease(t *testing.T) {
	t.Parallel()
	type previous struct {
		Failures int              `json:"failures,omitempty"`
		Senders  []circuit.Sender `json:"senders,omitempty"`
		Outage   struct {
			circuit.Cause
			Since     time.Time     `json:"since"`
			Wait      time.Duration `json:"wait"`
			NextProbe time.Time     `json:"nextProbe"`
		} `json:"outage,omitzero"`
	}
	convert := func(from, to any) {
		data, _ := json.Marshal(from)
		if err := json.Unmarshal(data, to); err != nil {
			t.Fatal(err)
		}
	}
	a := newAccount()
	for i := range circuit.Several {
		a.State, _ = a.Refuse(sender(i), circuit.Cause{}, 1, a.now)
		a.limit(sender(i), 0)
		var old previous
		var back circuit.State
		convert(a.State, &old)
		convert(old, &back)
		if want := i+1 == circuit.Several; back.Open() != want || (old.Failures > 0) != want {
			t.Errorf("after %d rate limits, the previous release reads %+v", i+1, old)
		}
		if back.Open() && !back.Due("other").After(a.now) {
			t.Errorf("its write has ended the wait: %+v", back)
		}
	}
}
