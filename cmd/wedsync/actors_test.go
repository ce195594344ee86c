package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/metrics/observer"
)

func TestActors(t *testing.T) {
	t.Parallel()
	node := newStandIn(t, map[string]answer{
		"GET /api/actors?limit=50": {200, `{"items":[
			{"node":"n1","shard":0,"kind":"channel","id":"a:1","state":"stuck","mailbox":7,"busyFor":"12.3s","restarts":2,"lastPanic":{"text":"bad\u001b[2J\nvalue","at":"2027-06-12T12:00:00Z"}},
			{"node":"n1","shard":3,"kind":"integration","id":"crm","state":"backoff","breaker":"open","nextAttempt":"2027-06-12T12:00:00Z"},
			{"node":"n1","kind":"host","state":"running"}],
			"panickedJobs":[{"node":"e1","kind":"job","id":"outbox","state":"restarting","restarts":4}],
			"total":70,"totals":[{"node":"n1","kind":"channel","actors":68,"unhealthy":1,"mailbox":7,"restarts":2}],
			"missing":[{"node":"n2","reason":"it is not reachable"}]}`},
		"GET /api/actors?id=x&kind=channel&limit=5&node=n2&shard=0": {200, `{"items":[],"total":0,"totals":[],"missing":[{"node":"n2","reason":"it is not reachable"}]}`},
	})
	const missing = "The actors of node n2 are not shown: it is not reachable."
	for args, want := range map[string][]string{
		"": {
			"n1 0 channel a:1 stuck for 12s 7 - - 2 2027-06-", "bad [2J value", "n1 3 integration crm backoff 0 open until 2027-06-",
			"last panic e1 - job outbox restarting 0 - - 4",
			"n1 - host - running 0 - - 0 -", "the worst 3 of 70 actors", missing,
		},
		"--totals": {"node kind actors unhealthy mailbox restarts n1 channel 68 1 7 2", missing},
		"--node n2 --shard 0 --kind channel --id x --limit 5": {"No actors found.", missing},
	} {
		got := wedsync(t, strings.Fields("actors --addr "+node.URL+" "+args)...)
		for _, text := range want {
			if got.code != exitOK || !strings.Contains(strings.Join(strings.Fields(got.out), " "), text) {
				t.Errorf("%q: %+v, want %q", args, got, text)
			}
		}
	}
	var list observer.ActorList
	if got := wedsync(t, "actors", "--json", "--addr", node.URL); json.Unmarshal([]byte(got.out), &list) != nil || len(list.Items) != 3 || len(list.Missing) != 1 {
		t.Errorf("--json: %+v", got)
	}
	if got := wedsync(t, "actors", "--kind", "cake", "--addr", node.URL); got.code != exitUsage || !strings.Contains(got.errors, "integration") {
		t.Errorf("an unknown kind: %+v", got)
	}
}
