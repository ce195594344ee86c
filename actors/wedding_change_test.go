package actors_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

const (
	teamSize    = 15
	teamPattern = "supplier:dashboard:{supplierId}"
)

// announceToTeam moves the wedding "lena4", with one event on the channel of each supplier.
func (n *node) announceToTeam(venue string) {
	n.t.Helper()
	n.announceToTeamAs(facts.Owner{}, venue)
}

func (n *node) announceToTeamAs(author facts.Owner, venue string) {
	n.t.Helper()
	now := n.now().UTC()
	var copies []*event.Event
	for i := range teamSize {
		copies = append(copies, &event.Event{
			V: event.Version, ID: venue, Channel: fmt.Sprint("supplier:dashboard:s", i), Type: "timeline.updated", Copies: teamSize,
			Payload:    json.RawMessage(fmt.Sprintf(`{"coupleId":"lena4","venue":%q}`, venue)),
			OccurredAt: now, AcceptedAt: now, Source: "api", Author: author,
		})
	}
	if _, err := n.journal.AppendAll(n.t.Context(), copies); err != nil {
		n.t.Fatal(err)
	}
}

func forTeam(venue string) string { return strings.TrimSpace(strings.Repeat(venue+" ", teamSize)) }

// countVisits returns a function that counts the merges and the reports that a node has sent to weddings.
func (n *node) countVisits() func() map[string]int {
	var mu sync.Mutex
	counts := map[string]int{}
	n.RewriteCommands(func(c keeper.Command) (keeper.Command, error) {
		mu.Lock()
		defer mu.Unlock()
		switch c := c.(type) {
		case *keeper.Apply:
			counts["merge"]++
		case *keeper.Report:
			counts[string(c.Report.Step)]++
		}
		return c, nil
	})
	return func() map[string]int {
		mu.Lock()
		defer mu.Unlock()
		return maps.Clone(counts)
	}
}

func TestChangeIsMergedOnceForAllItsChannels(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.awaitShards()
	visits := n.countVisits()
	d := n.desk(teamPattern)
	n.announceToTeam("Barn")
	d.await(forTeam("Barn"))
	n.results(teamSize)
	if w := n.converged("lena4", "Barn"); len(w.Participants) != teamSize || w.Version != 1 {
		t.Errorf("the wedding has %d participants at version %d", len(w.Participants), w.Version)
	}
	if got := visits(); got["merge"] != 1 || got["delivered"] != teamSize {
		t.Errorf("the wedding got %v, want one merge and %d successes", got, teamSize)
	}
}

func TestOnlyADeliveryThatHasWaitedAsksItsWedding(t *testing.T) {
	t.Parallel()
	at := time.Now()
	n := start(t, func(c *actors.Config) { c.Now = func() time.Time { return at } }) // grants do not age
	n.awaitShards()
	visits := n.countVisits()
	d := n.desk(teamPattern)
	move := func(venue string) {
		n.announce(news{channel: "supplier:dashboard:s1", payload: fmt.Sprintf(`"coupleId":"lena4","venue":%q`, venue)})
	}
	move("Barn")
	n.converged("lena4", "Barn")
	if got, want := visits(), map[string]int{"merge": 1, "delivered": 1}; !maps.Equal(got, want) {
		t.Errorf("the wedding got %v, want %v", got, want)
	}

	if err := n.registry.Pause(t.Context(), "desk", event.Pause{Reason: "lunch", By: "admin"}); err != nil {
		t.Fatal(err)
	}
	move("Mill")
	testkit.EventuallyEqual(t, "the declined grants", 1, func() int { return visits()["declined"] })
	if err := n.registry.Resume(t.Context(), "desk"); err != nil {
		t.Fatal(err)
	}
	n.converged("lena4", "Mill")
	d.await("Barn Mill")
	if got := visits(); got["begin"] != 1 {
		t.Errorf("the wedding got %v, want one begin", got)
	}
}

func TestClusterMergesAChangeOnceOnEachNode(t *testing.T) {
	t.Parallel()
	c := newNodes(t)
	c.owners("n1", "n2")
	first, second := c.join("n1"), c.join("n2")
	d := first.desk(teamPattern)
	testkit.EventuallyEqual(t, "the mappings of n2", 1, func() int { return len(second.registry.Mappings()) })
	testkit.EventuallyEqual(t, "the owned shards", first.journal.Shards(), func() int { return first.Mailboxes() + second.Mailboxes() })
	ofFirst, ofSecond := first.countVisits(), second.countVisits()
	first.announceToTeam("Barn")
	d.await(forTeam("Barn"))
	first.converged("lena4", "Barn")
	if a, b := ofFirst()["merge"], ofSecond()["merge"]; a != 1 || b != 1 {
		t.Errorf("the nodes merged the change %d and %d times, want once each", a, b)
	}
}

func TestEveryCopyReachesAWeddingThatWasUnavailable(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.awaitShards()
	n.RewriteCommands(func(c keeper.Command) (keeper.Command, error) {
		if a, ok := c.(*keeper.Apply); ok && len(a.Others) > 0 {
			return c, errors.New("damaged")
		}
		return c, nil
	})
	d := n.desk(teamPattern)
	n.announceToTeam("Barn")
	d.await(forTeam("Barn"))
	n.record("lena4", func(w *wedding.Wedding) bool { return len(w.Participants) == teamSize })
}

func TestSuppliersChangeFollowsTheEventThatAddsHer(t *testing.T) {
	t.Parallel()
	n := start(t, suppliersDecide)
	n.awaitShards()
	gate := make(chan struct{})
	release := sync.OnceFunc(func() { close(gate) })
	defer release()
	n.RewriteCommands(func(c keeper.Command) (keeper.Command, error) {
		if a, ok := c.(*keeper.Apply); ok && a.Statement.Author == nil {
			<-gate
		}
		return c, nil
	})
	n.desk(teamPattern)
	n.announce(news{channel: "supplier:dashboard:s1", payload: `"coupleId":"lena4",` + atBarn})
	n.announceToTeamAs(facts.Owner{facts.SupplierVar: "s1"}, "Mill")
	n.results(teamSize - 1) // the other channels are ahead of hers
	release()
	n.record("lena4", func(w *wedding.Wedding) bool { return w.Facts.Location() == "Mill" })
}

func TestLaneDoesNotWaitForTheReportOfASuccess(t *testing.T) {
	t.Parallel()
	n := start(t)
	gate := make(chan struct{})
	release := sync.OnceFunc(func() { close(gate) })
	defer release()
	n.RewriteCommands(func(c keeper.Command) (keeper.Command, error) {
		if r, ok := c.(*keeper.Report); ok && r.Report.Step == messaging.StepDelivered {
			<-gate
		}
		return c, nil
	})
	d := n.desk(teamPattern)
	move := func(channel, couple, venue string) {
		n.announce(news{channel: "supplier:dashboard:" + channel, payload: fmt.Sprintf(`"coupleId":%q,"venue":%q`, couple, venue)})
	}
	move("s1", "lena4", "Barn")
	move("s1", "mia5", "Hall")
	move("s1", "lena4", "Mill") // it must wait, or the wedding could not tell which arrived last
	d.await("Barn Hall")
	n.record("lena4", func(w *wedding.Wedding) bool { return w.Facts.Location() == "Mill" })
	move("s2", "noor6", "Park")
	d.await("Barn Hall Park")
	release()
	n.converged("lena4", "Mill")
	d.await("Barn Hall Park Mill")
}
