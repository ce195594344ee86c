package actors_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/registry"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

const (
	floristWeddings = 3
	otherWeddings   = 2
)

// newCompared returns a restarted node whose weddings agree with the configuration. It also returns the
// florist's weddings. No mapping leads to her address.
func newCompared(t *testing.T) (*chasing, []string) {
	t.Helper()
	c := newChasing(t, messaging.Reminders{})
	c.route("mail", "supplier:elsewhere", event.Target{})
	ids := c.book(floristWeddings, true)
	for i := range otherWeddings {
		band := team.Participant{ID: "band", Owner: facts.Owner{"supplierId": "2"}, Notify: new(true)}
		c.check(c.Weddings().SetParticipant(t.Context(), c.edit(floristWeddings+i, "Barn"), band))
	}
	c.settle()
	c.emptied()
	c.restartAfter(func() {})
	return c, ids
}

// restartAfter restarts the node, and calls change before its actors exist. It returns when the node is idle.
func (c *chasing) restartAfter(change func()) {
	c.t.Helper()
	c.restart(c.configure, func(*actors.Config) { change() })
	c.awaitShards()
	c.settle()
}

func (c *chasing) mapFlorist() { c.route("mail", "supplier:dashboard:{supplierId}", event.Target{}) }

// notedConfiguration returns the ways and the roles that each wedding has noted, by its ID.
func (c *chasing) notedConfiguration() map[string]string {
	c.t.Helper()
	all, err := c.Weddings().Find(c.t.Context(), wedding.Query{})
	c.check(err)
	noted := map[string]string{}
	for _, e := range all {
		noted[e.ID] = e.Ways + " " + e.ContactRoles
	}
	return noted
}

// wantFloristsChanged checks that exactly the florist's weddings have noted a new configuration.
func (c *chasing) wantFloristsChanged(before map[string]string) {
	c.t.Helper()
	changed := 0
	for id, noted := range c.notedConfiguration() {
		if noted != before[id] {
			changed++
		}
	}
	if changed != floristWeddings {
		c.t.Errorf("the change has reached %d weddings, want %d", changed, floristWeddings)
	}
}

func TestChangeWhileTheNodeIsDownReachesItsWeddings(t *testing.T) {
	t.Parallel()
	testkit.Integration(t) // too slow for -short
	testkit.Variant(t)
	for name, change := range map[string]func(*chasing){
		"a mapping": func(c *chasing) { c.route("mail", "supplier:elsewhere", event.Target{}) },
		"an integration": func(c *chasing) {
			e, _ := c.registry.Lookup("mail")
			in := e.Copy()
			in.Disabled = true
			_, err := c.registry.Put(c.t.Context(), in)
			c.check(err)
		},
		"a deletion": func(c *chasing) { c.check(c.registry.DeleteMapping(c.t.Context(), "mail")) },
		"a contact's role": func(c *chasing) {
			florist := &registry.Contact{V: event.Version, Owner: map[string]string{"supplierId": "1"}, Role: "florist"}
			c.check(c.registry.Contacts.Commit(c.t.Context(), florist, nil))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c, _ := newCompared(t)
			c.restartAfter(c.mapFlorist)
			before := c.notedConfiguration()
			c.restartAfter(func() { change(c) })
			c.wantFloristsChanged(before)
		})
	}
}

// Without shards, the node wakes no wedding, as if it crashed before it got to them.
func TestChangeBeforeACrashReachesItsWeddings(t *testing.T) {
	t.Parallel()
	c, ids := newCompared(t)
	before := c.notedConfiguration()
	c.placement.set("n2")
	c.awaitNoShards()
	c.mapFlorist()
	if got := len(c.mail.Received()); got != 0 {
		t.Fatalf("the florist has %d mails before the crash", got)
	}
	c.restartAfter(func() { c.placement.set("n1") })
	c.wantFloristsChanged(before)
	c.advance(12 * time.Hour) // her updates are scheduled, to be sent together
	c.allIn(tracking.Delivered, ids)
}

func TestSuppressionBeforeACrashReachesItsWeddings(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c, ids := newCompared(t)
	c.restartAfter(c.mapFlorist)
	before := c.notedConfiguration()
	mail := c.florist(ids[0], func(r messaging.Row) bool { return len(r.Methods) == 1 }).Methods[0]
	c.placement.set("n2")
	c.awaitNoShards()
	c.check(c.Weddings().SetSubscribed(t.Context(), mail, false))
	c.restartAfter(func() { c.placement.set("n1") })
	c.wantFloristsChanged(before)
}

// A node that lags behind the configuration can store a wedding with outdated ways after the others have compared it.
func TestStartComparesAWeddingThatHasChanged(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c, ids := newCompared(t)
	before := c.notedConfiguration()
	stale := *c.Weddings().Lookup(ids[0])
	stale.Ways = "outdated"
	data, err := json.Marshal(stale)
	c.check(err)
	c.restartAfter(func() { c.check(c.journal.Weddings().SaveEntry(t.Context(), stale.Key, data)) })
	if got, want := c.notedConfiguration()[ids[0]], before[ids[0]]; got != want {
		t.Errorf("the wedding has noted %q, want %q", got, want)
	}
}

// An agency's contact gets a wedding's channel only while that wedding is the agency's, also if another wedding lists the channel.
func TestStartComparesAWeddingWhoseChannelHasMovedToAnAgency(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	c := newChasing(t, messaging.Reminders{})
	c.check(c.registry.Settings.Change(t.Context(), "iris", func(*registry.Stored) error { return nil }))
	owner := facts.Owner{"supplierId": event.AgencyID("iris", "1")}
	mail, _ := c.registry.Lookup("mail")
	in := mail.Copy()
	in.Owner = owner
	_, err := c.registry.Put(t.Context(), in)
	c.check(err)
	c.route("mail", "couple:updates:*", event.Target{})
	first, second := c.edit(0, "Barn"), c.edit(1, "Barn")
	florist := team.Participant{ID: "rosa", Owner: owner, Channels: []string{"couple:updates:" + first}, Notify: new(true)}
	c.check(c.Weddings().SetParticipant(t.Context(), second, florist))
	c.restartAfter(func() {})
	before := c.notedConfiguration()[second]
	c.check(c.Weddings().Assign(t.Context(), first, "iris"))
	c.restartAfter(func() {})
	if c.notedConfiguration()[second] == before {
		t.Error("the second wedding has not noted that the florist can be reached")
	}
}
