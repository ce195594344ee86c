package e2e_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

// TestLongRepeatsAreASuffix gives a node the log that it finds after a slow takeover: a lane's events are not
// marked as routed, and only the last one has a recent record. The node may repeat any suffix of the lane.
func TestLongRepeatsAreASuffix(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	ctx := within(t, 5*time.Minute)
	const unrecorded = 8
	log, crm := newExternalLog(t), newSink(t, "crm")
	node := log.newNode()
	node.start(ctx)
	connect(ctx, t, node.API, crm)
	for n := 1; n <= unrecorded; n++ {
		node.deliver(ctx, crm, 0, n)
	}
	oldRecords := log.lastSeq(ctx, recordStream)
	node.deliver(ctx, crm, 0, unrecorded+1)
	node.stop(ctx)

	if err := log.stream(ctx, recordStream).Purge(ctx, jetstream.WithPurgeSequence(oldRecords+1)); err != nil {
		t.Fatal(err)
	}
	const markSubject = "$KV.routed.0"
	stored, err := log.stream(ctx, routedStream).GetLastMsgForSubject(ctx, markSubject)
	if err != nil {
		t.Fatal(err)
	}
	var mark map[string]json.RawMessage
	if err := json.Unmarshal(stored.Data, &mark); err != nil {
		t.Fatal(err)
	}
	rewound, err := json.Marshal(map[string]any{"v": mark["v"], "epoch": mark["epoch"], "next": 1})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := log.js.Publish(ctx, markSubject, rewound); err != nil {
		t.Fatal(err)
	}

	node.start(ctx)
	node.deliver(ctx, crm, 0, unrecorded+2) // it follows all repeats
	crm.verify(t, []int{unrecorded + 2})
}
