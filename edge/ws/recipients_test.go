package ws_test

import (
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
)

func TestRecipientsChannelIsOnlyForThePlanner(t *testing.T) {
	t.Parallel()
	n := startWeddingNode(t)
	n.setGuests("w7", 80)
	florist := team.Participant{ID: "42", Owner: facts.Owner{"supplierId": "42"}}
	if err := n.weddings.SetParticipant(t.Context(), "w7", florist); err != nil {
		t.Fatal(err)
	}
	listen := func(viewer any) *rawConn {
		c := dialConnected(t, n.node, sign(t, jwt.MapClaims{"sub": "u1", "channels": []string{weddingChannel, "wedsync:recipients:*"}, "weddingViewer": viewer}, key))
		c.subscribe(event.RecipientsChannel + "w7")
		return c
	}
	others := []*rawConn{listen(nil), listen(map[string]any{"owner": florist.Owner}), listen(map[string]any{"owner": facts.Owner{"coupleId": "w7"}})}
	planner := listen(map[string]any{"planner": true})
	if got := string(planner.nextData()); !strings.Contains(got, `"state":"unreachable"`) || !strings.Contains(got, event.RecipientsChanged) {
		t.Fatalf("on subscribing: %s", got)
	}
	if err := n.weddings.Answer(t.Context(), "w7", florist.PersonKey(), 1, answers.Answer{Declined: true, Comment: "flu", Via: "phone"}); err != nil {
		t.Fatal(err)
	}
	if got := string(planner.nextData()); !strings.Contains(got, `"comment":"flu"`) {
		t.Errorf("after the answer: %s", got)
	}
	for _, c := range others { // the first thing that they get is from the other channel
		c.subscribe(weddingChannel)
		wantGuests(t, c.nextData(), 80)
	}
}
