package season_test

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

const crowdSize = 40

// A crowd is the suppliers of one wedding, who all get their messages through one account.
type crowd struct {
	*world
	provider provider
	place    string // the wedding's
}

const crowdWedding = "/api/weddings/crowd"

// All scenarios but the last leave the account working, so they can share their nodes.
var crowdScenarios = []struct {
	name     string
	onlyMail bool
	play     func(*crowd)
}{
	{"healthy deliveries store no state", false, (*crowd).healthy},
	{"a limit in unknown words", false, func(c *crowd) { c.unexplained(c.provider.refusal, "failed") }},
	{"a temporary limit", true, func(c *crowd) { c.unexplained(vendors.Fault{Stage: "rcpt", Status: 452}, "pending") }},
	{"a server error", true, func(c *crowd) { c.outage(vendors.Fault{Status: smtpTryLater}, alerts.Down) }},
	{"the vendor is down", false, func(c *crowd) { c.outage(vendors.Fault{Reset: true}, alerts.Down) }},
	{"a wrong password", false, (*crowd).wrongPassword},
	{"a refused text", false, (*crowd).refusedText},
	{"a refused note in a lane of two weddings", false, (*crowd).refusedNote},
	{"retries end", false, (*crowd).retriesEnd},
	{"a refused event without a wedding", false, (*crowd).refusedEvent},
	{"every event is refused for a while", false, (*crowd).refusedEvents},
	{"several refused events before a good one", false, (*crowd).refusedTextsOfOneSupplier},
	{"a rate limit for one address", false, func(c *crowd) { c.limitedAddresses(1) }},
	{"a rate limit for three addresses", false, func(c *crowd) { c.limitedAddresses(3) }},
	{"a rate limit of the account", false, (*crowd).limitedAccount},
	{"one token", true, (*crowd).oneToken},
	{"bad addresses, a refused text and a rate limit", false, (*crowd).everythingAtOnce},
}

func TestSharedMailAccount(t *testing.T) {
	t.Parallel()
	playCrowd(t, 1, (*stage).mailProvider)
}

func TestSharedSMSAccount(t *testing.T) {
	t.Parallel()
	playCrowd(t, 1, (*stage).smsProvider)
}

func TestClusterSharedMailAccount(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	playCrowd(t, 3, (*stage).mailProvider)
}

func TestClusterSharedSMSAccount(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	playCrowd(t, 3, (*stage).smsProvider)
}

func playCrowd(t *testing.T, nodes int, of func(*stage) provider) {
	t.Helper()
	testkit.WholeNode(t)
	c := &crowd{world: new(world)}
	err := must.Catch(func() {
		defer c.close()
		c.open(t.Context(), nodes, nil)
		c.provider = of(&c.stage)
		c.hire()
		for _, s := range crowdScenarios {
			if !s.onlyMail || c.byMail() {
				c.advance(time.Hour)
				c.tell("%s", s.name)
				s.play(c)
			}
		}
	})
	t.Log(strings.Join(c.story, "\n"))
	if err != nil {
		t.Error(err)
	}
}

func (c *crowd) byMail() bool { return c.provider.account == mailAccount }

func (c *crowd) addressOf(i int) string { return fmt.Sprintf(c.provider.address, i) }

func (c *crowd) accountPath() string { return "/api/integrations/" + c.provider.account }

func (c *crowd) health() event.Health {
	return decode[event.Health](c.call("GET "+c.accountPath()+"/health", nil))
}

func (c *crowd) hire() {
	c.connect(c.provider.Integration(c.provider.account))
	c.call("PATCH "+crowdWedding, object{"couple": "Noor & Sam", "start": c.now().Add(20 * day).Truncate(time.Hour), "place": "Old Mill"}).ok()
	c.call("PATCH "+neighborWedding, object{"couple": "Ida & Lev", "start": c.now().Add(30 * day).Truncate(time.Hour), "place": "Quay"}).ok()
	c.settle()
	field := "mobile"
	if c.byMail() {
		field = "email"
	}
	for i := range crowdSize {
		c.call(fmt.Sprint("PUT ", crowdWedding, "/participants/p", i), object{"name": fmt.Sprint("Supplier ", i), field: c.addressOf(i)}).ok()
	}
	c.call("PUT "+neighborWedding+"/participants/p0", object{"name": "Supplier 0", field: c.addressOf(0)}).ok()
}

// move changes the place, which everyone must learn.
func (c *crowd) move() {
	c.settle()
	c.place = c.unique("Barn ")
	c.call("PATCH "+crowdWedding, object{"place": c.place}).ok()
	c.advance(3 * time.Second)
}

// expect checks how many suppliers have been sent the place, and the number of dead letters.
func (c *crowd) expect(informed, dead int) {
	reached := map[string]bool{}
	for _, m := range filter(c.messages(), func(m message) bool { return strings.Contains(m.text, c.place) }) {
		if reached[m.to] {
			must.Failf("%s got the place twice", m.to)
		}
		reached[m.to] = true
	}
	if letters := len(list[object](&c.stage, "/api/dead-letters")); len(reached) != informed || letters != dead {
		must.Failf("%d are informed with %d dead letters, want %d with %d; health: %+v", len(reached), letters, informed, dead, c.health())
	}
}

func (c *crowd) expectWorking() {
	incidents := c.faults()
	if h := c.health(); h.Words() != "healthy" || h.Shared.Pending > 0 || len(incidents) > 0 {
		must.Failf("the account should work: %+v, incidents: %+v", h, incidents)
	}
}

// expectStopped checks that the account reports the outage, and that its addresses only refer to it.
func (c *crowd) expectStopped(kind alerts.Kind, pending uint64) {
	incidents := c.faults()
	if len(incidents) != 1 || incidents[0].Kind != kind || incidents[0].Integrations != 1 || incidents[0].Waiting != pending || incidents[0].Weddings != 1 {
		must.Failf("want one incident of the kind %s with %d events: %+v", kind, pending, incidents)
	}
	account := c.health()
	if account.Shared.Pending != pending || account.SuccessRate == 1 || strings.Contains(account.Reason, "@") {
		must.Failf("the account's health: %+v", account)
	}
	for _, h := range list[event.Health](&c.stage, "/api/integrations/health") {
		if h.StoppedBy != c.provider.account || h.Condition != account.Condition {
			must.Failf("the account is %s, but the list has %+v", account.Condition, h)
		}
	}
}

// expectFew checks that an outage has stopped some of the pending mails before their first call. How many depends on the scheduler. Texts
// are all sent concurrently, and so are most mails in a cluster.
func (c *crowd) expectFew(calls, pending int) {
	c.tell("%d calls have failed", calls)
	if c.byMail() && len(c.nodes) == 1 && calls >= pending {
		must.Failf("%d calls have failed for %d mails", calls, pending)
	}
}

func (c *crowd) healthy() {
	c.move()
	c.expect(crowdSize, 0)
	c.expectWorking()
	seen := must.Get(c.nodes[0].Journal.KV(c.ctx, "seen"))
	if stored := must.Get(seen.List(c.ctx, "breaker.*")); len(stored) > 0 {
		must.Failf("the log has %s", stored[0].Data)
	}
}

func (c *crowd) outage(fault vendors.Fault, kind alerts.Kind) {
	const passing = 7
	var calls atomic.Int64
	fault.Match = func(r *vendors.Receipt) bool { return len(r.Body) > 0 && calls.Add(1) > passing }
	c.provider.Faults().Add(fault)
	c.move()
	revealed := calls.Load()
	c.expectFew(int(revealed)-passing, crowdSize-passing)
	c.advance(time.Minute)
	if probes := calls.Load() - revealed; probes == 0 || probes > 3 {
		must.Failf("%d probes in three rounds", probes)
	}
	c.expect(passing, 0)
	c.expectStopped(kind, crowdSize-passing)

	c.repairVendors()
	c.advance(time.Minute)
	c.expect(crowdSize, 0)
	c.expectWorking()
}

func (c *crowd) wrongPassword() {
	_, secrets := c.provider.Integration(c.provider.account)
	name := c.provider.secret
	c.call("PUT "+c.accountPath()+"/secrets", object{name: "mistyped"}).ok()
	c.move()
	c.expectFew(c.health().Attempts, crowdSize)
	c.advance(time.Minute)
	c.expect(0, 0)
	c.expectStopped(alerts.Refused, crowdSize)

	c.call("PUT "+c.accountPath()+"/secrets", object{name: secrets.Current(name).Reveal()}).ok()
	c.settle()
	c.expect(crowdSize, 0)
	c.expectWorking()
}

func (c *crowd) oneToken() {
	var grants atomic.Int64
	defer c.mail.Faults().Add(vendors.Fault{Contains: "grant_type", Match: func(*vendors.Receipt) bool {
		grants.Add(1)
		return false
	}})()
	c.connect(c.mail.OAuthIntegration(mailAccount))
	c.move()
	c.expect(crowdSize, 0)
	if n := grants.Load(); n != 1 {
		must.Failf("%d tokens were fetched", n)
	}
	c.mail.Revoke()
	c.advance(10 * time.Minute)
	c.move()
	c.expect(crowdSize, 0)
	c.tell("%d tokens after a revocation", grants.Load())
}

// faults returns the incidents, except the one that says that the scene has no planner.
func (s *stage) faults() []alerts.Incident {
	return slices.DeleteFunc(list[alerts.Incident](s, "/api/incidents"), func(i alerts.Incident) bool { return i.ID == "setup:planner" || i.ID == "setup:agencies" })
}
