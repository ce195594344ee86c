package demo

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/vendors"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// The wedding of the cluster demo.
const (
	clusterWedding     = "c1"
	clusterWeddingPath = "/api/weddings/" + clusterWedding
	clusterChannel     = "couple:updates:" + clusterWedding
)

// clusterSuppliers are the systems of the wedding's suppliers. Each integration's ID is also its supplier's ID and role.
var clusterSuppliers = []system{
	{"studiocloud", "photographer", "The photographer's CRM"},
	{"venuemaster", "venue", "The venue's system"},
	floristsMailbox,
}

var floristsMailbox = system{"email", "florist", "The florist's mailbox"}

// change is an event that sets the time of the ceremony.
type change struct {
	id       string
	ceremony time.Time
}

func (c change) String() string { return timeOfDay(c.ceremony) }

func timeOfDay(t time.Time) string { return t.UTC().Format("15:04") }

// plan connects the suppliers and the client, and enters the wedding.
func (s *clusterStage) plan() {
	s.retry(s.bookSuppliers)
	s.retry(s.watch)
	s.story.step("Jonas watches %s over a WebSocket on %s", clusterChannel, s.cluster.Edge.Name)
	s.setCeremony(15)
	s.follow()
	s.awaitRecords()
	s.showActors()
}

func (s *clusterStage) bookSuppliers() {
	s.call(http.MethodPatch, clusterWeddingPath, map[string]string{"couple": "Amélie & Jonas"}, nil)
	var ids []string
	for _, to := range clusterSuppliers {
		in, secrets := s.Vendors.Lookup(to.vendor).Integration(to.integration)
		in.Owner = map[string]string{"supplierId": in.ID}
		s.connect(in, secrets)
		s.call(http.MethodPut, clusterWeddingPath+"/participants/"+in.ID, map[string]string{"role": in.ID}, nil)
		ids = append(ids, in.ID)
	}
	s.route("timeline", "couple:updates:{coupleId}", "timeline.updated", ids...)
}

// watch connects a client that notes the events of the wedding's channel.
func (s *clusterStage) watch() {
	client := s.dial("")
	err := client.Subscribe(s.Ctx, wsclient.Subscribe{Channel: clusterChannel, Publication: func(p wsclient.Publication) {
		if e, err := p.Event(); err == nil {
			s.events.add(*e)
		}
	}})
	if err != nil {
		_ = client.Close() // the next attempt has its own client
		must.Do(err)
	}
}

// setCeremony publishes a change, and waits until the client has seen it.
func (s *clusterStage) setCeremony(hour int) change {
	year := time.Now().Year() + 1 // nobody is notified about a wedding that is over
	c := change{id: fmt.Sprint("ceremony-at-", hour), ceremony: time.Date(year, time.June, 19, hour, 0, 0, 0, time.UTC)}
	body := map[string]any{"id": c.id, "type": "timeline.updated", "payload": map[string]any{
		"coupleId": clusterWedding, "coupleName": "Amélie & Jonas", "venue": "Old Mill", "ceremonyTime": c.ceremony,
	}}
	s.story.act("Amélie sets the ceremony to %s", c)
	s.retry(func() { s.call(http.MethodPost, "/api/channels/"+clusterChannel+"/publish", body, nil) })
	s.changes = append(s.changes, c)
	for _, to := range clusterSuppliers {
		s.due.add(expectedDelivery{to.vendor, c.id, event.DeliveryID(clusterChannel, c.id, to.integration)})
	}
	s.seen(c.id)
	s.story.step("Jonas sees %s live", c)
	return c
}

// follow waits until each supplier has the newest change, and reports each supplier as soon as it has.
func (s *clusterStage) follow() {
	newest := s.changes[len(s.changes)-1]
	s.Parallel(len(clusterSuppliers), len(clusterSuppliers), func(i int) {
		to := clusterSuppliers[i]
		s.awaitChange(to, newest)
		s.story.step("%s has %s", to.name, newest)
	})
}

// awaitChange waits for a call or a mail with the time of a change. It may have an earlier change's ID, because a delivery that a crash
// repeats is written again. The change's own delivery is then skipped.
func (s *clusterStage) awaitChange(to system, c change) {
	s.Receipts.await(s.Ctx, to.integration+" has "+c.String(), 1, func(r vendors.Receipt) bool {
		return r.Vendor == to.vendor && r.Taken && s.ceremonyIn(r) == c.String()
	})
}

// crash kills the log's leader while a change is on its way to the CRM, and immediately makes another change.
func (s *clusterStage) crash() {
	var calls watchList[string]
	respond := s.Vendors.StudioCloud.Faults().Add(vendors.Fault{Hang: true, Match: func(r *vendors.Receipt) bool {
		calls.add(r.EventID)
		return true
	}})
	defer respond()
	interrupted := s.setCeremony(16)
	calls.await(s.Ctx, "the CRM is called", 1, func(id string) bool { return id == interrupted.id })
	s.story.note("The photographer's CRM is slow, and has not accepted %s yet", interrupted)
	s.awaitChange(floristsMailbox, interrupted) // otherwise she could get only the next change
	actors := s.weddingActors()
	shards := s.killLeader()
	respond()

	s.Together(func() { s.awaitTakeover(shards, actors) }, func() {
		s.setCeremony(17)
		s.follow()
	})
	s.showMembers(len(s.cluster.Nodes) - 1)
}

// killLeader kills the node that leads the log, and returns its shards.
func (s *clusterStage) killLeader() []int {
	leader := s.leader()
	process := s.cluster.Node(leader.Name)
	process.Kill()
	s.outcome.Killed = leader.Name
	s.story.act("%s", s.story.paint(red, fmt.Sprintf("kill -9 %d: %s, which led the log, is dead", process.PID(), leader.Name)))
	s.story.note("The other two must elect a leader, and take over the dead node's shards")
	return leader.Shards
}

// awaitTakeover reports the new leader, the new owners of the dead node's shards, and the actors that have moved with them.
func (s *clusterStage) awaitTakeover(shards []int, actors []actor) {
	s.story.step("%s leads the log now", s.leader().Name)
	taken := map[string][]int{}
	for _, shard := range shards {
		owner := s.ownerOf(shard).Name
		taken[owner] = append(taken[owner], shard)
	}
	for _, owner := range slices.Sorted(maps.Keys(taken)) {
		s.story.step("%s has taken over %d of the %d shards", owner, len(taken[owner]), len(shards))
		for _, a := range actors {
			if slices.Contains(taken[owner], a.Shard) {
				s.story.note("The %s %s has moved there with shard %d", a.Kind, a.ID, a.Shard)
			}
		}
	}
	s.outcome.Successor = s.ownerOf(s.shard).Name
}
