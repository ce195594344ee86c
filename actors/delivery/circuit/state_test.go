package circuit_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/delivery"
	"github.com/wedsync/wedsync/actors/delivery/circuit"
)

// account is a State with its clock.
type account struct {
	circuit.State
	now time.Time
}

var config = delivery.BreakerConfig{}.WithDefaults()

func newAccount() *account { return &account{now: time.Unix(1e9, 0)} }

func sender(i int) circuit.Sender {
	return circuit.Sender{Integration: fmt.Sprint("address", i), Party: fmt.Sprint("supplier", i)}
}

func failure(class circuit.Class) circuit.Failure {
	return circuit.Failure{Class: class, Reason: "550"}
}

func (a *account) fail(who circuit.Sender, f circuit.Failure) {
	a.State, _ = a.Fail(who, f, config, a.now)
}

func (a *account) refuse(senders int, class circuit.Class) {
	for i := range senders {
		a.fail(sender(i), failure(class))
	}
}

func TestThresholds(t *testing.T) {
	t.Parallel()
	for class, want := range map[circuit.Class]int{circuit.Throttled: 1, circuit.Denied: 1, circuit.Fault: config.Threshold} {
		a := newAccount()
		for n := 1; n < 10; n++ {
			a.fail(sender(n), failure(class))
			if stopsOthers := !a.Due("other").IsZero(); stopsOthers != (n >= want) {
				t.Errorf("after %d failures of the class %s: %+v", n, class, a.Outage)
			}
		}
	}
}

func TestFaultsThatStartNoOutage(t *testing.T) {
	t.Parallel()
	for name, vary := range map[string]func(*account, *circuit.Sender){
		"one supplier":         func(_ *account, s *circuit.Sender) { s.Party = "same" },
		"successes in between": func(a *account, _ *circuit.Sender) { a.State, _ = a.Succeed(a.State) },
	} {
		a := newAccount()
		for i := range 20 {
			who := sender(i)
			vary(a, &who)
			a.fail(who, failure(circuit.Fault))
			if a.Open() {
				t.Fatalf("%s: outage after %d failures", name, i+1)
			}
		}
	}
}

func TestOnlyAProbeEndsAnOutage(t *testing.T) {
	t.Parallel()
	a := newAccount()
	a.refuse(3, circuit.Throttled)
	if after, _ := a.Succeed(circuit.State{}); !after.Open() {
		t.Error("the last call below the limit has ended the outage")
	}
	if after, _ := a.Succeed(a.State); after.Open() {
		t.Error("the probe has not ended the outage")
	}
}

func TestSendersTakeTurnsAtProbing(t *testing.T) {
	t.Parallel()
	const senders = 10
	a := newAccount()
	f := failure(circuit.Denied)
	f.RetryAfter = 5 * time.Minute
	a.fail(sender(0), f)
	a.fail(sender(1), f)
	var probes []time.Time
	probed := map[int]bool{}
	for range senders {
		first := 0
		for i := range senders {
			if a.Due(sender(i).Integration).Before(a.Due(sender(first).Integration)) {
				first = i
			}
		}
		a.now = a.Due(sender(first).Integration)
		a.State, probed[first] = a.TakeProbe(sender(first).Integration, config, a.now)
		a.fail(sender(first), f)
		probes = append(probes, a.now)
	}
	for i := range senders {
		if !probed[i] {
			t.Errorf("sender %d never got a probe", i)
		}
	}
	for i, at := range probes[1:] {
		if gap := at.Sub(probes[i]); gap < f.RetryAfter {
			t.Errorf("two probes within %s", gap)
		}
	}
}
