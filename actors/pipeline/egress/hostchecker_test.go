package egress_test

import (
	"context"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/pipeline/egress"
)

func TestFaultLastsUntilTheRepairWithoutFurtherCalls(t *testing.T) {
	t.Parallel()
	for cause, broken := range map[string]route{"DNS: server misbehaving": noDNS, "no response": drops} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, network{own: broken, peer: works})
			go c.call("rosa", "mail")
			c.wantFaultAfter(12*time.Second, true)
			if want := "cannot connect to mail.test:443, which n2 reaches: " + cause; c.Fault().Error() != want {
				t.Errorf("the fault is %q, want %q", c.Fault(), want)
			}
			c.wantFaultAfter(10*time.Minute, true)
			if own, peer := c.probes(); own > 630 || peer > 18 {
				t.Errorf("in ten minutes, this node probed %d times and its peer %d times", own, peer)
			}
			c.set(network{own: works, peer: works})
			c.wantFaultAfter(3*time.Second, false)
		})
	}
}

func TestFaultEndsWhenNoOtherNodeDoesBetter(t *testing.T) {
	t.Parallel()
	for _, next := range []network{{own: noDNS, peer: noDNS}, {own: noDNS, alone: true}} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, network{own: noDNS, peer: works})
			c.call("rosa", "mail")
			c.wantFaultAfter(7*time.Second, true)
			c.set(next)
			c.wantFaultAfter(65*time.Second, false)
		})
	}
}

func TestFaultNeedsSeveralOwners(t *testing.T) {
	t.Parallel()
	for calls, want := range map[string]bool{
		"rosa@a":                      false,
		"rosa@a rosa@b rosa@c rosa@d": false,
		"rosa@a kim@b":                false,
		"rosa@a kim@b noor@c":         true,
		"rosa@a kim@a noor@a":         true,
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, network{own: noDNS, peer: works})
			for call := range strings.FieldsSeq(calls) {
				owner, host, _ := strings.Cut(call, "@")
				if _, blocked := c.call(owner, host); blocked == nil {
					t.Errorf("%s: the call %s is blamed on its vendor", calls, call)
				}
			}
			c.wantFaultAfter(time.Minute, want)
		})
	}
}

func TestOneBlockedCallChecksTheEarlierHosts(t *testing.T) {
	t.Parallel()
	firewall := func(ctx context.Context, address string) error {
		if address == "rosa.test:443" {
			return drops(ctx, address)
		}
		return nil
	}
	for want, broken := range map[bool]route{true: noDNS, false: firewall} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, network{own: works, peer: works})
			for _, name := range []string{"rosa", "kim", "noor"} {
				c.call(name, name)
			}
			c.wantFaultAfter(time.Hour, false)
			if own, peer := c.probes(); own+peer > 0 {
				t.Errorf("successful calls caused %d probes", own+peer)
			}
			c.set(network{own: broken, peer: works})
			c.call("rosa", "rosa")
			c.wantFaultAfter(2*time.Second, want)
		})
	}
}

// failsFirst returns a route that works after the given number of connections.
func failsFirst(count int64, broken route) route {
	var made atomic.Int64
	return func(ctx context.Context, address string) error {
		if made.Add(1) <= count {
			return broken(ctx, address)
		}
		return nil
	}
}

func TestNoFault(t *testing.T) {
	t.Parallel()
	starved := func(context.Context, string) error { // it has connected, but runs only after its timeout
		<-time.After(4 * time.Second)
		return nil
	}
	for name, n := range map[string]network{
		"the vendor is down":                 {own: drops, peer: drops},
		"no node has DNS":                    {own: noDNS, peer: noDNS},
		"the vendor recovers during a check": {own: failsFirst(2, noDNS), peer: works},
		"the vendor responds slowly":         {own: works, peer: works, latency: 20 * time.Second},
		"the vendor never responds":          {own: works, peer: works, latency: time.Hour},
		"the vendor accepts slowly":          {own: takes(1300 * time.Millisecond), peer: takes(1100 * time.Millisecond)},
		"a full CPU delays every probe":      {own: starved, peer: works},
		"a full CPU makes a probe time out":  {own: failsFirst(2, drops), peer: works},
		"the node is alone":                  {own: noDNS, alone: true},
		"the peer runs an earlier release":   {own: noDNS, peer: works, oldPeer: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, n)
				go func() {
					for _, host := range []string{"mail", "a", "b", "c"} {
						if _, blocked := c.call(host, host); blocked != nil {
							t.Errorf("the call to %s is blamed on the node: %v", host, blocked)
						}
					}
				}()
				for range 600 {
					c.wantFaultAfter(250*time.Millisecond, false)
				}
			})
		})
	}
}

func TestAnOutageMayReachThisNodeFirst(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, network{own: noDNS, peer: works})
		go c.call("rosa", "mail")
		c.wantFaultAfter(900*time.Millisecond, false)
		c.set(network{own: noDNS, peer: noDNS})
		for range 40 {
			c.wantFaultAfter(250*time.Millisecond, false)
		}
	})
}

func TestFaultStopsNoCall(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		slowLookups := network{own: takes(20 * time.Second), peer: works}
		c := newCluster(t, slowLookups)
		answers := make(chan *event.Answer, 1)
		go func() {
			answer, _ := c.call("rosa", "mail")
			answers <- answer
		}()
		c.wantFaultAfter(19*time.Second, true)
		if answer := <-answers; answer.Status != http.StatusOK {
			t.Errorf("the call ended with %v", answer.Err)
		}
		c.wantFaultAfter(0, false)
	})
}

func TestOneHostAloneNeedsASecondCheck(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		hosts        []string
		later        network
		early, final bool // whether there is a fault
	}{
		"two hosts":             {[]string{"mail", "crm"}, network{own: noDNS, peer: works}, true, true},
		"it stays blocked":      {[]string{"mail"}, network{own: noDNS, peer: works}, false, true},
		"it admits the node":    {[]string{"mail"}, network{own: failsFirst(5, noDNS), peer: works}, false, false},
		"it goes down for both": {[]string{"mail"}, network{own: noDNS, peer: noDNS}, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, network{own: noDNS, peer: works})
				for _, host := range test.hosts {
					go c.call("rosa", host)
				}
				c.wantFaultAfter(2*time.Second, test.early)
				if !c.Suspect() {
					t.Error("the node is not suspect")
				}
				c.set(test.later)
				c.wantFaultAfter(6*time.Second, test.final)
				if c.Suspect() != test.final {
					t.Errorf("the node is suspect: %v", !test.final)
				}
			})
		})
	}
}

// loses returns a route that loses a share of its connections. They depend only on the host and on their number.
func loses(share float64, seed uint64, broken route) route {
	var mu sync.Mutex
	dice := map[string]*rand.Rand{}
	return func(ctx context.Context, address string) error {
		mu.Lock()
		if dice[address] == nil {
			dice[address] = rand.New(rand.NewPCG(seed, uint64(crc32.ChecksumIEEE([]byte(address)))))
		}
		lost := dice[address].Float64() < share
		mu.Unlock()
		if lost {
			return broken(ctx, address)
		}
		return nil
	}
}

func TestAFlakyVendorIsNoFault(t *testing.T) {
	t.Parallel()
	for _, share := range []float64{0.3, 0.5, 0.75, 0.9} {
		for _, broken := range []route{drops, noDNS} {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, network{own: loses(share, 1, broken), peer: loses(share, 2, broken)})
				for i := range 1200 {
					if i%12 == 0 {
						go c.call(fmt.Sprint("s", i), "mail")
						go c.call(fmt.Sprint("s", i), "crm")
					}
					c.wantFaultAfter(250*time.Millisecond, false)
				}
			})
		}
	}
}

// The node can open no new connection, but some calls use one that is open.
func TestAHostThatRespondsIsNoFault(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, network{own: noDNS, peer: works, connected: "rosa"})
		for range 60 {
			for _, host := range []string{"mail", "crm"} {
				c.call("rosa", host)
				go func() {
					if _, blocked := c.call("kim", host); blocked == nil {
						t.Errorf("the failed call to %s is blamed on its vendor", host)
					}
				}()
			}
			c.wantFaultAfter(time.Second, false)
		}
		if _, peer := c.probes(); peer > 8 {
			t.Errorf("the peer has connected %d times", peer)
		}
		c.wantFaultAfter(12*time.Second, true)
	})
}

func TestProbesAreBounded(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, network{own: noDNS, peer: works})
		var blamed atomic.Int64
		for i := range 1000 {
			go func() {
				if _, blocked := c.call(fmt.Sprint("s", i), fmt.Sprint("h", i)); blocked != nil {
					blamed.Add(1)
				}
			}()
		}
		c.wantFaultAfter(10*time.Second, true)
		if own, peer := c.probes(); own > 720 || peer > 420 || blamed.Load() != 1000 {
			t.Errorf("%d and %d probes in ten seconds, and %d failures blamed on the node", own, peer, blamed.Load())
		}
	})
}

func TestDeadHostsDelayNoCallAndNoOtherDiagnosis(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, network{own: works, peer: works})
		c.call("rosa", "rosa")
		c.set(network{own: noDNS, peer: noDNS})
		began := time.Now()
		for i := range 800 {
			_, attempt := c.send(fmt.Sprint("s", i), fmt.Sprint("h", i))
			go c.Diagnose(t.Context(), attempt)
		}
		if took := time.Since(began); took > 0 {
			t.Errorf("the failed calls took %v", took)
		}
		if c.call("rosa", "rosa"); time.Since(began) > 250*time.Millisecond {
			t.Errorf("the first failure of a working host waited %v for its diagnosis", time.Since(began))
		}
	})
}

func BenchmarkSuccessfulCall(b *testing.B) {
	ok, c := &event.Answer{Status: http.StatusOK}, new(cluster)
	m := egress.New(egress.Config{
		Do: func(context.Context, *event.Call) *event.Answer { return ok }, Connect: works, Peers: c, Successors: c.successors,
	})
	call := &event.Call{HTTP: &event.HTTPCall{URL: "https://crm.test/hook"}}
	b.ReportAllocs()
	for b.Loop() {
		ctx, _ := m.Begin(b.Context(), egress.Origin{Owner: "rosa"})
		m.Do(ctx, call)
	}
}
