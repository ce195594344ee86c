package journal_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// Each stream is emptied after its snapshot, which deletes the block with the snapshot's last message. The power cut
// then discards the newer block on every node.
func TestClusterRecoversEmptiedStreamsAfterPowerLoss(t *testing.T) {
	t.Parallel()
	subjects := map[string]string{"DL": "dl.0.crm", "DEAD": "dead.crm", "REC": "rec", "KV_answers": "$KV.answers.a"}
	n := startTrio(t)
	for name, subject := range subjects {
		n.publish(name, subject, 1, 3)
	}
	n.snapshot(3, subjects)
	for name, subject := range subjects {
		s := n.stream(name)
		if name == "DL" {
			for seq := range uint64(3) {
				must(t, s.DeleteMsg(t.Context(), seq+1))
			}
		} else {
			must(t, s.Purge(t.Context()))
		}
		n.publish(name, subject, 4, 4)
	}
	n.cutPower(subjects)
	n.startAll()
	for name, subject := range subjects {
		n.publish(name, subject, 5, 5)
		for i := range n.nodes {
			if s := n.replica(i, name); s.FirstSeq != 4 || s.Msgs != 2 {
				t.Errorf("%s on node %d has %d messages from sequence %d, want 2 from 4", name, i+1, s.Msgs, s.FirstSeq)
			}
		}
	}
}

// Two replicas have no receipts, so they must catch up from the third. They start first, which makes NATS replay their
// snapshots. Such a replica later applies purges without responding.
func TestClusterPurgesOnALeaderThatReplayedItsSnapshot(t *testing.T) {
	t.Parallel()
	records := map[string]string{"REC": "rec"}
	replays := &replayCounter{}
	n := startTrio(t, func(c *journal.Config) { c.Logger = c.Logger.Hook(replays) })
	n.publish("REC", "rec", 1, 3)
	n.snapshot(3, records)
	must(t, n.stream("REC").Purge(t.Context()))
	n.publish("REC", "rec", 4, 6)
	n.cutPower(records)
	for i := range 2 {
		must(t, os.Remove(filepath.Join(n.streamDir(i, "REC"), "wedsync-receipt.json")))
	}
	n.each(func(i int) {
		if i == 2 {
			testkit.EventuallyWithin(t, within, "two replays", func() (int32, bool) { return replays.Load(), replays.Load() >= 2 })
		}
		n.start(i)
	})
	n.publish("REC", "rec", 7, 7)
	testkit.EventuallyWithin(t, within, "node 1 to lead", func() (map[string]bool, bool) {
		journal.GiveLead(t.Context(), n.nodes[1], "n1")
		journal.GiveLead(t.Context(), n.nodes[2], "n1")
		leads := journal.Leads(n.nodes[0])
		return leads, len(leads) == 1 && leads["n1"]
	})
	must(t, n.nodes[0].PurgeRecords(t.Context(), 4))
	if removed, err := n.nodes[0].PurgeRecordRange(t.Context(), 5, 7); removed != 2 || err != nil {
		t.Errorf("the purge removed %d records, %v; want 2", removed, err)
	}
	if s := n.replica(0, "REC"); s.FirstSeq != 7 || s.Msgs != 1 {
		t.Errorf("the leader has %d records from sequence %d, want 1 from 7", s.Msgs, s.FirstSeq)
	}
}

type replayCounter struct{ atomic.Int32 }

func (c *replayCounter) Run(_ *zerolog.Event, _ zerolog.Level, message string) {
	if strings.Contains(message, "replaying snapshot") {
		c.Add(1)
	}
}

func (n *trio) each(do func(i int)) {
	var all sync.WaitGroup
	for i := range n.nodes {
		all.Go(func() { do(i) })
	}
	all.Wait()
	if n.tb.Failed() {
		n.tb.FailNow()
	}
}

func (n *trio) closeAll() { n.each(func(i int) { closeJournal(n.tb, n.nodes[i]) }) }

func (n *trio) jetStream() jetstream.JetStream {
	js, err := jetstream.New(n.client(0))
	must(n.tb, err)
	return js
}

func (n *trio) stream(name string) (s jetstream.Stream) {
	js := n.jetStream()
	awaitSuccess(n.tb, "stream "+name, func() (err error) {
		s, err = js.Stream(n.tb.Context(), name)
		return err
	})
	return s
}

// publish stores the messages from first to last, and waits until every replica has them.
func (n *trio) publish(name, subject string, first, last uint64) {
	n.tb.Helper()
	js := n.jetStream()
	for seq := first; seq <= last; seq++ {
		to := subject
		if name == "KV_answers" { // a bucket keeps one message per subject
			to = fmt.Sprint(subject, seq)
		}
		awaitSuccess(n.tb, "a write to "+name, func() error {
			_, err := js.Publish(n.tb.Context(), to, []byte("{}"), jetstream.WithMsgID(fmt.Sprint(seq)))
			return err
		})
	}
	for i := range n.nodes {
		testkit.EventuallyWithin(n.tb, within, fmt.Sprint(name, " on node ", i+1, " to end at ", last), func() (uint64, bool) {
			got := n.replica(i, name).LastSeq
			return got, got == last
		})
	}
}

func (n *trio) replica(i int, name string) server.StreamState {
	info, err := n.nodes[i].Server().Jsz(&server.JSzOptions{Streams: true})
	must(n.tb, err)
	for _, account := range info.AccountDetails {
		for _, s := range account.Streams {
			if s.Name == name {
				return s.State
			}
		}
	}
	return server.StreamState{}
}

func (n *trio) streamDir(i int, name string) string {
	return filepath.Join(n.cfgs[i].Dir, "log", "jetstream", "$G", "streams", name)
}

// snapshot restarts the nodes, which makes them take snapshots, and waits for the streams' receipts.
func (n *trio) snapshot(last uint64, streams map[string]string) {
	n.tb.Helper()
	n.closeAll()
	n.startAll()
	for name := range streams {
		for i := range n.nodes {
			testkit.EventuallyEqual(n.tb, fmt.Sprint("the receipt of ", name, " on node ", i+1), last, func() uint64 {
				var receipt struct{ LastSeq uint64 }
				data, _ := os.ReadFile(filepath.Join(n.streamDir(i, name), "wedsync-receipt.json"))
				_ = json.Unmarshal(data, &receipt)
				return receipt.LastSeq
			})
		}
	}
}

// cutPower moves the idle nodes to copies of their directories, in which the given streams' files are empty. All of
// those files must be newer than the snapshot.
func (n *trio) cutPower(streams map[string]string) {
	n.tb.Helper()
	for i := range n.cfgs {
		var copied string
		for err := fs.ErrNotExist; err != nil; { // a temporary file can disappear during the copy
			if !errors.Is(err, fs.ErrNotExist) {
				n.tb.Fatal(err)
			}
			copied = n.tb.TempDir()
			err = os.CopyFS(copied, os.DirFS(n.cfgs[i].Dir))
		}
		n.cfgs[i].Dir = copied
		for name := range streams {
			dir := filepath.Join(n.streamDir(i, name), "msgs")
			files, err := os.ReadDir(dir)
			must(n.tb, err)
			for _, f := range files {
				must(n.tb, os.Truncate(filepath.Join(dir, f.Name()), 0))
			}
		}
	}
	n.closeAll()
}
