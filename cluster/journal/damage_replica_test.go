package journal_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/internal/blockfile"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func trioWithSamples(t *testing.T) *trio {
	t.Helper()
	n := newTrio(t)
	for i := range n.cfgs {
		n.cfgs[i].Cluster.Servers = n.edgeConfig().Cluster.Servers
	}
	n.startAll()
	saveSamples(t, n.nodes[0])
	n.awaitWhole()
	return n
}

func (n *trio) awaitWhole() {
	awaitSuccess(n.tb, "complete replicas", func() error { return journal.Whole(n.tb.Context(), n.nodes[0]) })
}

func TestClusterReplacesADamagedReplica(t *testing.T) {
	t.Parallel()
	n := trioWithSamples(t)
	bad := (n.leader() + 1) % 3
	dir, name := n.cfgs[bad].Dir, n.cfgs[bad].Node
	badPage.apply(t, dir)
	backUp(t, n.nodes[bad], true) // it comes from the leader, but the followers verify their files too
	awaitDamaged(t, n.nodes[bad])
	closeJournal(t, n.nodes[bad])

	n.start(bad)
	n.awaitWhole()
	kept := globIn(t, dir, "damaged-*")
	if len(kept) != 1 || !strings.Contains(n.nodes[bad].Integrity.DamageTrouble(), kept[0]) {
		t.Fatalf("the node has set %v aside, and reports %q", kept, n.nodes[bad].Integrity.DamageTrouble())
	}
	if !bytes.Contains(contentOf(t, kept[0], strings.TrimPrefix(sampleBlock, "log")), []byte("data of w00")) {
		t.Error("the damaged file was not kept")
	}
	testkit.EventuallyWithin(t, within, name+" to lead", func() (map[string]bool, bool) {
		journal.GiveLead(t.Context(), n.nodes[(bad+1)%3], name)
		journal.GiveLead(t.Context(), n.nodes[(bad+2)%3], name)
		leads := journal.Leads(n.nodes[bad])
		return leads, len(leads) == 1 && leads[name]
	})
	expectSamples(t, n.nodes[bad])

	badByte.apply(t, dir)
	err := n.nodes[(bad+1)%3].Backup(t.Context(), true, folder{}.create, nil)
	expectError(t, err, journal.ErrDamaged, "on node "+name, "affects weddings")
}

// One node has a damaged stream, and another a damaged Raft snapshot. The third keeps running.
func TestClusterWithTwoDamagedNodesWaits(t *testing.T) {
	t.Parallel()
	n := trioWithSamples(t)
	closeJournal(t, n.nodes[0])
	closeJournal(t, n.nodes[1])
	badPage.apply(t, n.cfgs[0].Dir)
	for _, group := range globIn(t, n.cfgs[1].Dir, "log/"+blockfile.GroupsDir+"/*") {
		if blockfile.StreamOfGroup(group) == "WED" {
			must(t, os.WriteFile(globIn(t, group, blockfile.GroupSnapshots)[0], make([]byte, 100), 0o600))
		}
	}
	var errs [2]error
	n.each(func(i int) {
		if i < len(errs) {
			errs[i] = openUntilLogged(t, n.cfgs[i], "cannot copy the log yet")
		}
	})
	for i, affected := range []string{"weddings", "the replication log"} {
		expectError(t, errs[i], journal.ErrDamaged, "affects "+affected, "restore a backup")
		if _, err := os.Stat(filepath.Join(n.cfgs[i].Dir, sampleBlock)); err != nil {
			t.Errorf("node %d has moved its files: %v", i+1, err)
		}
	}
}

// openUntilLogged returns the error of an Open that is cancelled when it logs a text.
func openUntilLogged(t *testing.T, cfg journal.Config, text string) error {
	t.Helper()
	limited, stop := context.WithTimeout(t.Context(), within)
	defer stop()
	ctx, cancel := context.WithCancel(limited)
	defer cancel()
	cfg.Logger = cfg.Logger.Hook(zerolog.HookFunc(func(_ *zerolog.Event, _ zerolog.Level, message string) {
		if strings.Contains(message, text) {
			cancel()
		}
	}))
	j, err := journal.Open(ctx, cfg)
	if err == nil {
		closeJournal(t, j)
	}
	if limited.Err() != nil {
		return fmt.Errorf("%q was not logged", text)
	}
	return err
}
