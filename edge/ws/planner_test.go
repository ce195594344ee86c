package ws_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/edge/ws"
)

func TestPlannerChannelsMustBeNamed(t *testing.T) {
	t.Parallel()
	n := startWeddingNode(t)
	wide := dialConnected(t, n.node, grant(t, "couple", 0, []string{"**"}, nil))
	planner := dialConnected(t, n.node, grant(t, "planner", 0, []string{"wedsync:planner:*"}, nil))
	for _, command := range []string{"subscribe", "history"} {
		for _, name := range []string{"wedsync:planner:w7", "wedsync:reminders:w7"} {
			if r := wide.do(fmt.Sprintf(`%q:{"channel":%q}`, command, name)); r.GetError().GetCode() != ws.ErrPermissionDenied {
				t.Errorf("%s %s: %v", command, name, r)
			}
		}
	}
	wide.ok(`"subscribe":{"channel":"*:*:w7"}`)
	planner.ok(`"subscribe":{"channel":"wedsync:planner:*"}`)
	must(n.journal.Append(t.Context(), newEvent("wedsync:planner:w7", event.WeddingDeclined, `{}`)))
	must(n.journal.Append(t.Context(), newEvent("couple:updates:w7", "client.message", `{}`)))
	if data := string(wide.nextData()); !strings.Contains(data, "client.message") {
		t.Errorf("a wildcard got %s", data)
	}
	if data := string(planner.nextData()); !strings.Contains(data, event.WeddingDeclined) {
		t.Errorf("the planner got %s", data)
	}
}
