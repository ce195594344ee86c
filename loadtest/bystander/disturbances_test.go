package bystander_test

import (
	"net/http"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// disturbance is something that happens to strangers. Every safeguard has one that triggers it.
type disturbance struct {
	name     string
	cluster  bool     // it also runs on three nodes, because their behavior can differ
	outbox   bool     // the product has an outbox, through which the planner's edits come
	forms    bool     // the bystander also gets forms, through the target for the participants
	proxy    bool     // the nodes have a proxy that is down, which only the bystander's hosts bypass
	files    int      // the nodes' limit on open files, if it is lowered
	settings []string // as for --set
	start    func(*stage) trouble
}

// trouble says how to observe a disturbance that has started. At least one field is set.
type trouble struct {
	// backlog is the number that stage.sent reaches in the end. Less than three quarters of it may pass a request of the bystander.
	backlog int
	// bursts means that stage.sent may lag behind the backlog, and then catch up during any short wait. Only a request that has
	// waited for most of the disturbance so far then counts as passed.
	bursts bool
	// active reports whether the disturbance is in effect. It must become true, and be true after the bystander has been served.
	// If it is nil, the bystander must be served while the backlog is being sent.
	active func() bool
}

func disturbances() []disturbance {
	slow := vendors.Fault{Latency: event.Duration(400 * time.Millisecond)}
	fewSlots := []string{"delivery.maxConcurrentWebhooks=100"} // so that a small disturbance uses them up
	noTimeout := []string{"delivery.timeout=10m"}
	return []disturbance{
		{name: "fast vendors", start: func(s *stage) trouble {
			return s.burst(s.stranger, s.webhooks(vendors.Fault{}), notes{count: 500})
		}},
		{name: "fast vendors, her key", start: func(s *stage) trouble {
			return s.burst(s.product, s.webhooks(vendors.Fault{}), notes{count: 500, channels: 10})
		}},
		{name: "forms for participants", forms: true, start: func(s *stage) trouble {
			return s.formBurst(size(200, 500))
		}},
		{name: "slow vendors", cluster: true, settings: fewSlots, start: func(s *stage) trouble {
			return s.burst(s.stranger, s.webhooks(slow), notes{count: size(200, 500)})
		}},
		{name: "slow vendors, her key", settings: fewSlots, start: func(s *stage) trouble {
			return s.burst(s.product, s.webhooks(slow), notes{count: size(200, 500)})
		}},
		{name: "many slower vendors", settings: fewSlots, start: func(s *stage) trouble {
			slower := vendors.Fault{Latency: event.Duration(1200 * time.Millisecond), Jitter: event.Duration(time.Second)}
			return s.burst(s.stranger, s.webhooksAt(s.hosts(slower), 150), notes{count: 12}) // so few that they are light
		}},
		{name: "hanging vendors", cluster: true, settings: noTimeout, start: func(s *stage) trouble {
			return s.stuckBurst(s.webhooks(vendors.Fault{Hang: true}), func(h event.Health) bool { return h.InFlight > 0 })
		}},
		{name: "many hanging vendors", settings: noTimeout, start: func(s *stage) trouble {
			return s.hangingCalls(s.webhooksAt(s.hosts(vendors.Fault{Hang: true}), size(120, 300)), 1)
		}},
		{name: "hanging vendors on her host", settings: noTimeout, start: func(s *stage) trouble {
			s.host.Faults().Add(vendors.Fault{Hang: true, Contains: "Enquiry"})
			return s.hangingCalls(s.webhooksAt([]*vendors.AnySystem{s.host}, size(120, 150)), 1)
		}},
		{name: "vendors that begin to hang", settings: slices.Concat(fewSlots, noTimeout), start: (*stage).beginToHang},
		{name: "hanging vendors, few files", files: 512, settings: noTimeout, start: func(s *stage) trouble {
			return s.hangingCalls(s.webhooksAt(s.hosts(vendors.Fault{Hang: true}), 16), 40)
		}},
		{name: "many hosts, few files", files: size(512, 1024), start: func(s *stage) trouble {
			return s.healthyHosts(size(550, 1100))
		}},
		{name: "busy mail account", start: func(s *stage) trouble {
			s.slowMail(50 * time.Millisecond)
			return s.burst(s.stranger, s.addresses(20), notes{count: 30})
		}},
		{name: "failing vendors", start: func(s *stage) trouble {
			return s.stuckBurst(s.webhooks(vendors.Fault{Status: http.StatusServiceUnavailable}), hasFailed)
		}},
		{name: "paused vendors", start: func(s *stage) trouble {
			return s.stuckBurst(s.paused(s.webhooks(vendors.Fault{})), isPaused)
		}},
		{name: "import", start: func(s *stage) trouble {
			return s.importWeddings(size(200, 1000))
		}},
		{name: "bulk replay", settings: fewSlots, start: func(s *stage) trouble {
			return s.replay(slow, notes{count: size(25, 125)})
		}},
		{name: "end of quiet hours", start: func(s *stage) trouble {
			return s.endQuietHours(notes{count: size(25, 100)})
		}},
		{name: "dead hosts", cluster: true, settings: fewSlots, start: func(s *stage) trouble {
			return s.deadHosts(800)
		}},
		{name: "flaky hosts", cluster: true, start: func(s *stage) trouble {
			return s.flakyHosts(size(200, 400))
		}},
		{name: "proxy outage", cluster: true, proxy: true, start: (*stage).proxiedHosts},
		{name: "refused address", start: func(s *stage) trouble {
			return s.refuseAddress(550, "5.7.1 Message refused by the recipient's policy")
		}},
		{name: "rate-limited address", cluster: true, start: func(s *stage) trouble {
			return s.refuseAddress(451, `4.7.1 Ratelimit "to" exceeded`)
		}},
		{name: "mass removal", outbox: true, start: (*stage).deleteWeddings},
		{name: "expired token", start: (*stage).expireToken},
		{name: "full share", settings: slices.Concat(fewSlots, noTimeout, []string{"log.workBytes=16MiB"}), start: (*stage).fillShare},
	}
}

// size returns the size of a disturbance in the test or in the benchmark.
func size(test, benchmark int) int {
	if *full {
		return benchmark
	}
	return test
}

func hasFailed(h event.Health) bool { return h.LastError != "" }

func isPaused(h event.Health) bool { return h.State == event.Paused }
