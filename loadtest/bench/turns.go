package main

import (
	"strconv"

	"github.com/wedsync/wedsync/actors/event"
)

// A machine's speed varies from minute to minute. Setups under comparison therefore start together and take
// short turns under load.

const turns = 5

// unlimited keeps an integration's rate limit out of the results.
var unlimited = event.Limits{PerSecond: 1_000_000, Burst: 1_000_000}

// side is one setup in a comparison: a server or a cluster, with its own vendor.
type side struct {
	targets []target
	vendor  *vendor
}

func sideOf(v *vendor, nodes ...*node) *side {
	s := &side{vendor: v}
	for _, n := range nodes {
		s.targets = append(s.targets, n.target())
	}
	return s
}

// webhookSide connects the nodes to a new vendor through webhook integrations, each mapped to one supplier's channels.
func (b *bench) webhookSide(integrations int, nodes ...*node) *side {
	v := b.startVendor()
	v.integrations = integrations
	for i := range integrations {
		id := "s" + strconv.Itoa(i)
		in := integration(id, "webhook", id, v.url)
		in.Category, in.Limits = event.PhotographyCRM, unlimited
		if integrations == 1 { // it stands for the product's own backend
			in.Limits.MaxInFlight = 100
		}
		nodes[0].connectWebhook(in, nil)
	}
	return sideOf(v, nodes...)
}

// withSuppliers starts a node on which each of count suppliers has a CRM.
func (b *bench) withSuppliers(count int) *side {
	v, n := b.startVendor(), b.start()
	n.connectAll(v, count)
	return sideOf(v, n)
}

// sharedBy returns the bench for a load that comes from the given number of owners. A single owner stands for all
// of a node's traffic, so it may use all call slots and the whole work queue.
func (b *bench) sharedBy(owners int) *bench {
	if owners != 1 {
		return b
	}
	return b.with("owners.callPercent=100", "owners.queuePercent=100")
}

// one starts a single node with the given number of webhook integrations.
func (b *bench) one(integrations int) *side {
	return b.webhookSide(integrations, b.sharedBy(integrations).start())
}

// three is like one, with a cluster of three nodes.
func (b *bench) three(integrations int) *side {
	return b.webhookSide(integrations, b.sharedBy(integrations).startTrio()...)
}

// takeTurns runs load on each side in turn, for several rounds. Turn 0 is a warm-up and is not measured.
func takeTurns(sides []*side, load func(side, turn int)) []use {
	return takeRounds(turns, sides, load)
}

// takeRounds is like takeTurns, for a given number of measured rounds.
func takeRounds(rounds int, sides []*side, load func(side, turn int)) []use {
	uses := make([]use, len(sides))
	for turn := range 1 + rounds {
		for i, s := range sides {
			if u := useOf(s.targets, func() { load(i, turn) }); turn > 0 {
				uses[i] = uses[i].plus(u)
			}
		}
	}
	return uses
}

// prefixOf returns the ID prefix for a turn's events.
func prefixOf(turn int) string { return "t" + strconv.Itoa(turn) + "-" }
