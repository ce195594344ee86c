package season_test

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics/alerts"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// These scenarios of a crowd refuse some of its messages, which must hold back no other.

const (
	neighborWedding = "/api/weddings/neighbor" // has only the crowd's first supplier
	blockedWord     = "Casino"
)

// filterTexts makes the provider refuse the messages that have blockedWord.
func (c *crowd) filterTexts() {
	fault := c.provider.refusal
	fault.Contains = blockedWord
	c.provider.Faults().Add(fault)
}

// failMessages applies a fault to every message, but not to the health probes.
func (c *crowd) failMessages(fault vendors.Fault) {
	fault.Match = func(r *vendors.Receipt) bool { return len(r.Body) > 0 }
	c.provider.Faults().Add(fault)
}

// closeAddresses makes the addresses of some suppliers unknown.
func (c *crowd) closeAddresses(from, to int) {
	for i := from; i < to; i++ {
		fault := c.provider.typo
		fault.Contains = c.addressOf(i)
		if !c.byMail() {
			fault.Contains = url.QueryEscape(fault.Contains)
		}
		c.provider.Faults().Add(fault)
	}
}

func (c *crowd) arrived(text string) int {
	return len(filter(c.messages(), func(m message) bool { return strings.Contains(m.text, text) }))
}

func (c *crowd) expectArrived(text string, want int) {
	if got := c.arrived(text); got != want {
		must.Failf("%d messages have %q, want %d; health: %+v", got, text, want, c.health())
	}
}

// expectNeighborServed checks that a change of another wedding does not wait.
func (c *crowd) expectNeighborServed() {
	place := c.unique("Chapel ")
	c.call("PATCH "+neighborWedding, object{"place": place}).ok()
	c.advance(3 * time.Second)
	c.expectArrived(place, 1)
}

func (c *crowd) expectRetrying(state string, want int) {
	rows := c.rows(crowdWedding)
	if got := len(filter(rows, func(r row) bool { return r.State == state && r.Retrying })); got != want {
		must.Failf("%d rows are %s and retrying, want %d: %+v", got, state, want, rows)
	}
}

func (c *crowd) failedCalls() int {
	return len(filter(c.provider.Received(), func(r vendors.Receipt) bool { return !r.Taken && len(r.Body) > 0 }))
}

func (c *crowd) discardDeadLetters() {
	for _, letter := range list[struct{ Seq uint64 }](&c.stage, "/api/dead-letters") {
		c.call(fmt.Sprint("DELETE /api/dead-letters/", letter.Seq), nil).ok()
	}
}

// unexplained refuses every message for a while, without a reason. state is what the planner must see meanwhile.
func (c *crowd) unexplained(fault vendors.Fault, state string) {
	const seconds, burst = 13, 3
	before := c.failedCalls()
	c.provider.Faults().Add(fault)
	c.move()
	c.advance(10 * time.Second)
	if retries := c.failedCalls() - before - crowdSize; retries < 1 || retries > len(c.nodes)*(seconds+burst) {
		must.Failf("%d retries in %d seconds", retries, seconds)
	}
	c.expectRetrying(state, crowdSize)
	incidents := c.faults()
	if len(incidents) != 1 || incidents[0].Kind != alerts.Refused || incidents[0].Waiting != crowdSize {
		must.Failf("want one incident about the refusals: %+v", incidents)
	}
	c.expectState(event.Degraded)

	c.repairVendors()
	c.advance(time.Minute)
	c.expect(crowdSize, 0)
	c.expectWorking()
}

func (c *crowd) refusedText() {
	c.filterTexts()
	refused := c.unique(blockedWord)
	c.call("PATCH "+crowdWedding, object{"place": refused}).ok()
	c.advance(3 * time.Second)
	c.expectNeighborServed()
	c.advance(10 * time.Second)
	c.expectState(event.Healthy)
	c.expectRetrying("failed", crowdSize)

	c.move() // the planner rewords it
	c.advance(time.Minute)
	c.expect(crowdSize, 0)
	c.expectRetrying("failed", 0)
	c.repairVendors()
	c.advance(time.Hour)
	c.expectArrived(refused, 0)
	c.expectWorking()
}

// sendNote publishes a note about a wedding on the first supplier's channel, which all her weddings share.
func (c *crowd) sendNote(wedding, word string) string {
	note := c.unique(word)
	payload := object{"weddingId": wedding, "message": note}
	c.call("POST /api/channels/supplier:dashboard:p0/publish", object{"type": "timeline.updated", "payload": payload}).ok()
	c.advance(3 * time.Second)
	return note
}

func (c *crowd) refusedNote() {
	c.filterTexts()
	refused := c.sendNote("crowd", blockedWord)
	c.advance(20 * time.Minute)
	c.expectArrived(c.sendNote("neighbor", "Parking"), 1)
	must.Do(c.stopNode(0))
	c.reviveNode(0, time.Minute)
	c.expectArrived(c.sendNote("crowd", "Parking"), 1)

	c.repairVendors()
	c.call("POST "+c.accountPath()+"/resume", nil).ok()
	c.advance(3 * time.Second)
	c.expectArrived(refused, 1)
}

func (c *crowd) retriesEnd() {
	c.filterTexts()
	c.place = c.sendNote("crowd", blockedWord)
	c.advance(10 * time.Hour)
	c.expect(0, 0)
	c.advance(10 * time.Hour)
	c.expect(0, 1)
	c.repairVendors()
	c.discardDeadLetters()
}

// refusedEvent checks that an event without a wedding neither blocks a later one, nor arrives after it.
func (c *crowd) refusedEvent() {
	c.filterTexts()
	publish := c.addStrangers(c.provider, 1)
	c.place = c.unique(blockedWord)
	publish(c.place)
	c.advance(time.Minute)
	c.expect(0, 0)
	later := c.unique("Town Hall ")
	publish(later)
	c.advance(3 * time.Second)
	c.expectArrived(later, 1)
	c.expect(0, 1)
	c.repairVendors()
	c.discardDeadLetters()
}

// expectState checks the account's state, and that no other integration is said to wait for it.
func (c *crowd) expectState(want event.State) {
	for _, h := range append(list[event.Health](&c.stage, "/api/integrations/health"), c.health()) {
		if h.Integration == c.provider.account && h.State != want || h.StoppedBy != "" {
			must.Failf("want the account %s, and nobody stopped: %+v", want, h)
		}
	}
}

// refusedEvents checks that an account that refuses everything, in unknown words, loses no event and keeps their order.
func (c *crowd) refusedEvents() {
	const addresses = 3
	publish := c.addStrangers(c.provider, addresses)
	c.failMessages(c.provider.refusal)
	var venues []string
	for i := range 5 {
		venues = append(venues, c.unique("Town Hall "))
		publish(venues[i])
		c.advance(3 * time.Second)
	}
	c.advance(5 * time.Minute)
	c.expectState(event.Degraded)

	c.repairVendors()
	c.expectNeighborServed() // which ends the long waits
	c.advance(30 * time.Second)
	arrived := map[string]int{}
	for _, m := range c.messages() {
		if i := slices.IndexFunc(venues, func(venue string) bool { return strings.Contains(m.text, venue) }); i >= 0 {
			if i != arrived[m.to] {
				must.Failf("%s got event %d after %d others", m.to, i, arrived[m.to])
			}
			arrived[m.to]++
		}
	}
	c.expectArrived(venues[len(venues)-1], addresses)
	c.expectWorking()
}

func (c *crowd) refusedTextsOfOneSupplier() {
	const refused = 4
	c.filterTexts()
	publish := c.addStrangers(c.provider, 1)
	for range refused {
		publish(c.unique(blockedWord))
		c.advance(3 * time.Second)
	}
	c.expectState(event.Healthy)
	c.place = c.unique("Town Hall ")
	publish(c.place)
	c.advance(3 * time.Second)
	c.expect(1, refused)
	c.repairVendors()
	c.discardDeadLetters()
}

// limitedAddresses gives the reply for a rate limit to only some addresses.
func (c *crowd) limitedAddresses(count int) {
	c.provider.Faults().Add(c.provider.onlyForStrangers(c.provider.tooFast))
	c.place = c.unique("Town Hall ")
	c.addStrangers(c.provider, count)(c.place)
	c.advance(90 * time.Second)
	if count == 1 {
		c.expectState(event.Healthy)
	}
	c.expectNeighborServed()
	c.repairVendors()
	c.advance(2 * time.Minute)
	c.expect(count, 0)
	c.expectWorking()
}

func (c *crowd) limitedAccount() {
	c.failMessages(c.provider.tooFast)
	c.move()
	c.advance(20 * time.Second)
	before := c.failedCalls()
	c.advance(time.Minute)
	if h, probes := c.health(), c.failedCalls()-before; h.StoppedBy != c.provider.account || probes > 3 {
		must.Failf("%d calls in a minute; health: %+v", probes, h)
	}
	c.repairVendors()
	c.advance(2 * time.Minute)
	c.expect(crowdSize, 0)
	c.expectWorking()
}

// everythingAtOnce has bad addresses, then also a refused text and a rate limit.
func (c *crowd) everythingAtOnce() {
	const working, closed = 10, crowdSize - 10
	c.closeAddresses(working, crowdSize)
	c.move()
	c.expect(working, closed)
	c.expectNeighborServed()
	c.expectWorking()

	c.filterTexts()
	c.provider.limitRate(6 * time.Second)
	c.call("PATCH "+neighborWedding, object{"place": blockedWord}).ok()
	c.move()
	c.advance(3 * time.Minute)
	c.expectArrived(c.place, working)
	if rows := c.rows(neighborWedding); !slices.ContainsFunc(rows, func(r row) bool { return r.Retrying }) {
		must.Failf("the planner does not see the refusal: %+v", rows)
	}
}

// Neither a supplier's other address nor the planner waits for the retries of a refused mail.
func TestRefusedMailCountsAsFailed(t *testing.T) {
	t.Parallel()
	testkit.WholeNode(t)
	for _, features := range []featureSet{nil, {reminders}} {
		c := &crowd{world: new(world)}
		err := must.Catch(func() {
			defer c.close()
			c.open(t.Context(), 1, features)
			c.fallBack()
			c.askRepeatedly()
			c.correctRefusedAddress()
		})
		if err != nil {
			t.Errorf("with %q: %v", features, err)
		}
	}
}

func (c *crowd) fallBack() {
	c.provider = c.mailProvider()
	c.connect(c.mail.Integration(mailAccount))
	c.connect(c.texts.Integration(smsAccount))
	c.call("PATCH "+crowdWedding, object{"couple": "Noor & Sam", "start": c.now().Add(20 * day), "place": "Old Mill"}).ok()
	c.settle()
	c.call("PUT "+crowdWedding+"/participants/both", object{"name": "Bea", "email": c.addressOf(0), "mobile": "+33639980000"}).ok()
	c.call("PATCH /api/contacts/"+list[struct{ ID string }](&c.stage, "/api/contacts")[0].ID, object{"prefers": "email"}).ok()
	c.call("PUT "+crowdWedding+"/participants/mail", object{"name": "Max", "email": c.addressOf(1)}).ok()
	c.move()
	c.advance(time.Hour)

	c.mail.Faults().Add(c.provider.refusal)
	c.move()
	c.advance(5 * time.Second)
	c.expect(1, 0) // by SMS
	c.call("DELETE "+crowdWedding+"/participants/mail?notify=true", nil).ok()
	c.advance(time.Minute)
	c.expectRetrying("failed", 1)

	c.repairVendors()
	c.advance(time.Hour)
	if rows := c.rows(crowdWedding); len(rows) != 1 || rows[0].State != "delivered" {
		must.Failf("want only the remaining supplier, informed: %+v", rows)
	}
}

// hireRefused adds a supplier whose mail is refused.
func (c *crowd) hireRefused(id, address string) {
	fault := c.provider.refusal
	fault.Match = mailTo(address)
	c.mail.Faults().Add(fault)
	c.call("PUT "+crowdWedding+"/participants/"+id+"?notify=true", object{"name": id, "email": address}).ok()
	c.advance(20 * time.Minute)
	if len(list[object](&c.stage, "/api/attention")) != 1 {
		must.Failf("the wedding is not among those that need the planner")
	}
}

func (c *crowd) expectOneMail(address string) {
	if got := filter(c.messages(), func(m message) bool { return m.to == address }); len(got) != 1 {
		must.Failf("%s got %d mails, want 1", address, len(got))
	}
}

func (c *crowd) askRepeatedly() {
	c.hireRefused("asked", c.addressOf(2))
	for range 3 {
		c.call("POST "+crowdWedding+"/recipients/asked/ask", nil).ok()
		c.advance(10 * time.Minute)
	}
	c.repairVendors()
	c.advance(2 * time.Hour)
	c.expectOneMail(c.addressOf(2))
}

func (c *crowd) correctRefusedAddress() {
	c.hireRefused("moved", c.addressOf(3))
	c.call("PUT "+crowdWedding+"/recipients/moved/address", object{"address": c.addressOf(4), "kind": "email"}).ok()
	c.advance(10 * time.Second)
	c.expectOneMail(c.addressOf(4))
}
