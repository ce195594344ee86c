package ws_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/centrifugal/protocol"
	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/edge/ws"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// enter creates a wedding whose couple has another number. The couple's name is their ID.
func (n *weddingNode) enter(id, couple string) {
	n.tb.Helper()
	n.state("wedding:"+id, "couple:updates:"+couple, "timeline.updated", "api", fmt.Sprintf(`{"coupleId":%q,"coupleName":%[1]q}`, couple))
}

// follow subscribes to a wedding. An offset makes that a reconnect.
func (n *weddingNode) follow(id string, viewer any, offset uint64) *rawConn {
	n.tb.Helper()
	c := dialConnected(n.tb, n.node, sign(n.tb, jwt.MapClaims{"sub": "u1", "channels": []string{event.WeddingChannel + id}, "weddingViewer": viewer}, key))
	c.recover(event.WeddingChannel+id, offset, "state")
	return c
}

func (c *rawConn) wantCouple(name string) *protocol.Publication {
	c.tb.Helper()
	p := c.mustNext().GetPush().GetPub()
	if v := viewIn(c.tb, p.GetData()); v.Couple != name {
		c.tb.Fatalf("got the wedding of couple %s, want that of couple %s", v.Couple, name)
	}
	return p
}

func TestCouplesNumberStaysTheirs(t *testing.T) {
	t.Parallel()
	n := startWeddingNode(t)
	n.enter("12", "40")
	open, list := n.follow("40", nil, 0), n.openList(listChannel, plannerViewer)
	offset := open.wantCouple("40").Offset
	n.enter("40", "77")
	n.setGuests("wedding:12", 60)
	for _, c := range []*rawConn{open, n.follow("40", nil, offset), n.follow("40", ownerViewer("coupleId", "40"), 0), n.follow("couple:40", nil, 0)} {
		for viewIn(t, c.wantCouple("40").Data).GuestCount == nil {
			continue // the wedding's aliases have changed first
		}
	}
	n.follow("40", plannerViewer, 0).wantCouple("77")
	unsure := n.follow("40", nil, 0).do(`"history":{"channel":"wedsync:wedding:40","limit":1}`, func(p *protocol.Push) { t.Errorf("a client without a viewer got %v", p) })
	if unsure.Error != nil || len(unsure.History.Publications) > 0 {
		t.Errorf("without a viewer, the history of an ID with two meanings is %v", unsure)
	}
	list.await("12", "40")
}

func TestWeddingsNumberDoesNotPassToACouple(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := startWeddingNode(t)
	n.enter("40", "77")
	n.enter("12", "40")
	open := n.follow("40", plannerViewer, 0)
	offset := open.wantCouple("77").Offset
	n.check(n.journal.Weddings().Delete(t.Context(), n.get("40").Key()))
	for _, c := range []*rawConn{open, n.follow("40", plannerViewer, offset)} {
		if r := c.mustNext(); r.GetPush().GetUnsubscribe().GetCode() != ws.UnsubscribeRevoked {
			t.Errorf("got %v", r)
		}
	}
	const fromRelease15 = 2<<24 | 0xffffff
	n.follow("12", nil, fromRelease15).wantCouple("40")
}

func TestWarningsAreSentButNameNoSupplierToGuests(t *testing.T) {
	t.Parallel()
	n := startWeddingNode(t)
	band := team.Participant{ID: "owls-1", Name: "Night owls", Owner: facts.Owner{"supplierId": "owls-2"}}
	n.check(n.weddings.SetParticipant(t.Context(), "w7", band))
	for _, minutes := range []int{60, 90} {
		n.state("w7", "planning", "timeline.updated", "api", fmt.Sprintf(testkit.NextYear(`{"ceremonyTime":"YYYY-06-14T15:00:00+02:00","schedule":["12:00 Lunch",
			{"title":"Sound check","time":"17:00","duration":%d,"participants":["owls-1"]},
			{"title":"First dance","time":"17:30","participants":"owls-1"}]}`), minutes))
	}
	if got := string(n.follow("w7", nil, 0).nextData()); strings.Contains(got, "owls") || !strings.Contains(got, `"12:00 Lunch"`) {
		t.Errorf("a token without a viewer sees %s", got)
	}

	open := n.follow("w7", ownerViewer("coupleId", "w7"), 0)
	before := open.mustNext().GetPush().GetPub()
	band.Name = "Larks"
	n.check(n.weddings.SetParticipant(t.Context(), "w7", band))
	for _, c := range []*rawConn{open, n.follow("w7", ownerViewer("coupleId", "w7"), before.Offset)} {
		if got := c.nextData(); !strings.Contains(string(got), "Larks has Sound check") || viewIn(t, got).Version != viewIn(t, before.Data).Version {
			t.Errorf("after a change without a new version: %s", got)
		}
	}
}
