package ws_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/ws"
)

func TestTheViewerBoundsWildcards(t *testing.T) {
	t.Parallel()
	n := startWeddingNode(t)
	supplier, couple, agency := ownerViewer("supplierId", "42"), ownerViewer("coupleId", "miller"), ownerViewer("agencyId", "rose")
	planner := map[string]any{"planner": true}
	for _, tt := range []struct {
		viewer         any
		claimed, asked string
		granted        bool
	}{
		{nil, "wedsync:wedding:**", weddingChannel, false},
		{nil, "**", weddingChannel, false},
		{nil, weddingChannel, weddingChannel, true},
		{nil, "chat:*", "chat:lobby", true},
		{planner, "**", "supplier:dashboard:77", true},
		{supplier, "wedsync:wedding:**", weddingChannel, true},
		{supplier, "supplier:dashboard:*", "supplier:dashboard:42", true},
		{supplier, "supplier:dashboard:*", "supplier:dashboard:77", false},
		{supplier, "supplier:dashboard:*", "supplier:dashboard:*", false},
		{supplier, "supplier:dashboard:{supplierId}", "supplier:dashboard:42", true},
		{supplier, "supplier:dashboard:{supplierId}", "supplier:dashboard:77", false},
		{supplier, "**", "couple:updates:42", false},
		{supplier, "**", "supplier:dashboard:77:42", false},
		{supplier, "**", "integration:health:crm", false},
		{supplier, "files:42:*", "files:42:photos", true},
		{supplier, "chat:lobby", "chat:lobby", true},
		{couple, "couple:updates:*", "couple:updates:miller", true},
		{couple, "couple:updates:*", "couple:updates:smith", false},
		{couple, "wedsync:planner:miller", "wedsync:planner:miller", false},
		{agency, "wedsync:planner:**", "wedsync:planner:agency:rose:w1", true},
		{agency, "wedsync:planner:**", "wedsync:planner:agency:lily:rose", false},
		{agency, "**", "supplier:dashboard:" + event.AgencyID("rose", "s1"), true},
		{agency, "**", "supplier:dashboard:" + event.AgencyID("lily", "s1"), false},
	} {
		claim := []string{tt.claimed}
		c := dialConnected(t, n.node, sign(t, jwt.MapClaims{"sub": "u", "channels": claim, "publish": claim, "presence": claim, "weddingViewer": tt.viewer}, key))
		commands := []string{`"history":{"channel":%q}`, `"subscribe":{"channel":%q}`}
		if event.CheckChannel(tt.asked) == nil && event.CheckNotSystem(tt.asked) == nil {
			commands = append([]string{`"presence":{"channel":%q}`, `"publish":{"channel":%q,"data":{"type":"note.added","payload":{}}}`}, commands...)
		}
		for _, command := range commands {
			refusal := c.do(fmt.Sprintf(command, tt.asked)).GetError()
			denied := refusal.GetCode() == ws.ErrPermissionDenied && strings.Contains(refusal.GetMessage(), "weddingViewer")
			if tt.granted && refusal != nil || !tt.granted && !denied {
				t.Errorf("%v with %s: %s: %v", tt.viewer, tt.claimed, fmt.Sprintf(command, tt.asked), refusal)
			}
		}
	}
}

func TestTheViewerBoundsServerSideSubscriptions(t *testing.T) {
	t.Parallel()
	n := startNode(t, openJournal(t))
	token := func(name string) string {
		return sign(t, jwt.MapClaims{"sub": "u", "subs": map[string]any{name: struct{}{}}, "weddingViewer": ownerViewer("supplierId", "42")}, key)
	}
	if subs := dialRaw(t, n.addr).connect(token("supplier:*:42")).Subs; len(subs) != 1 {
		t.Errorf("her own pattern opens %v", subs)
	}
	c := dialRaw(t, n.addr)
	c.send(fmt.Sprintf(`{"id":1,"connect":{"token":%q}}`, token("supplier:dashboard:*")))
	c.wantClose(ws.CloseInvalidToken)
}
