package api_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/metrics/observer"
	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/api"
	"github.com/wedsync/wedsync/edge/problem"
)

func TestListActors(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *api.Config) {
		c.Members = nodes{
			{Name: "n1", Roles: cluster.Core, State: cluster.Up},
			{Name: "n2", Roles: cluster.Core, State: cluster.Draining},
			{Name: "e1", Roles: cluster.Edge, State: cluster.Up},
		}
		c.Log = manyHeld{c.Log.(*journal.Journal), 8, []nodehealth.CoreNode{{Name: "n1"}, {Name: "lost"}}, errors.New("the log has no leader")}
		c.Actors = func(_ context.Context, nodes []string, q observer.ActorQuery) observer.ActorList { // echoes its arguments
			query, _ := json.Marshal(q)
			return observer.ActorList{Items: []observer.ActorStatus{{ID: fmt.Sprintf("%v %s", nodes, query)}}}
		}
	})
	for query, want := range map[string]string{
		"":           `[lost n1 n2] {"limit":50}`,
		"?node=lost": `[lost] {"limit":50}`,
		"?kind=job":  `[e1 lost n1 n2] {"kind":"job","limit":50}`,
		"?node=e1":   `[] {"limit":50}`,
		"?node=n2&shard=0&kind=channel&id=a:b&limit=500": `[n2] {"shard":0,"kind":"channel","id":"a:b","limit":500}`,
	} {
		if got := into[observer.ActorList](t, n.do(t, "GET", "/api/actors"+query, "")).Items[0].ID; got != want {
			t.Errorf("%q asks for %s, want %s", query, got, want)
		}
	}
	for query, want := range map[string]string{
		"node=n9": "the nodes with actors are lost, n1, n2", "shard=8": "from 0 to 7", "shard=-1": "from 0 to 7", "shard=x": "from 0 to 7",
		"kind=cake": "host, shard, integration, channel", "limit=501": "500", "limit=0": "limit",
	} {
		if got := n.do(t, "GET", "/api/actors?"+query, ""); got.status/100 != 4 || !strings.Contains(got.body, want) {
			t.Errorf("%s: %d %s, want an error with %q", query, got.status, got.body, want)
		}
	}

	scopes := []access.Scope{access.StatusRead}
	monitor, _ := n.key(t, access.Key{Name: "monitor", Scopes: scopes})
	if got := n.do(t, "GET", "/api/actors", "", as(monitor)...); got.status != 200 {
		t.Errorf("with the scope %s: %d %s", access.StatusRead, got.status, got.body)
	}
	shop, _ := n.key(t, access.Key{Name: "shop", Scopes: scopes, Channels: []string{"shop:*"}})
	if got := n.do(t, "GET", "/api/actors", "", as(shop)...); got.code(t) != problem.OwnerBound {
		t.Errorf("with a key for some channels: %d %s", got.status, got.body)
	}
}
