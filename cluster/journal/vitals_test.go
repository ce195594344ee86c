package journal_test

import (
	"errors"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/wedsync/wedsync/cluster"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/nodehealth"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestClusterExcludesAnUnfitNode(t *testing.T) {
	t.Parallel()
	ring, err := cluster.NewKeyring(nil, cluster.GenerateKey())
	must(t, err)
	var disks sync.Mutex // scheduled to stall the probes
	n := startTrio(t, func(c *journal.Config) {
		c.Logger = zerolog.Nop() // refused handshakes are errors
		c.Cluster.TLS = ring.TLS(c.Node)
		c.SetFsync(syncUnlessLocked(&disks))
	})
	first := n.leader()
	unfit, names := n.nodes[first], []string{n.cfgs[first].Node}
	cfg := n.edgeConfig()
	cfg.Cluster.TLS = ring.TLS(cfg.Node)
	cfg.Cluster.Servers = []string{n.cfgs[first].Cluster.Clients} // it learns of the others
	edge, err := journal.Open(t.Context(), cfg)
	must(t, err)
	defer closeJournal(t, edge)
	exclude := func(e nodehealth.Exclusion) { n.each(func(i int) { n.nodes[i].Health.Exclude(e) }) }
	awaitAppend := func(j *journal.Journal) {
		t.Helper()
		testkit.EventuallyEqual(t, "an append", nil, func() error {
			_, err := j.Append(t.Context(), newEvent("a:b"))
			return err
		})
	}

	stalled := func() bool { return unfit.Vitals().Sync >= time.Second }
	disks.Lock()
	release := sync.OnceFunc(disks.Unlock)
	defer release()
	testkit.EventuallyEqual(t, "the stall", true, stalled)
	release()
	testkit.EventuallyEqual(t, "the stall", false, stalled)

	exclude(nodehealth.Exclusion{Unfit: names})
	testkit.EventuallyEqual(t, "whether the unfit node leads", false, func() bool { return unfit.Vitals().Leader })
	awaitAppend(unfit)

	exclude(nodehealth.Exclusion{Unfit: names, CutOff: names})
	testkit.EventuallyEqual(t, "whether it is alone", true, func() bool { return slices.Equal(unfit.Vitals().Routes, names) })
	if _, err := unfit.Append(t.Context(), newEvent("a:b")); !errors.Is(err, journal.ErrUnavailable) {
		t.Errorf("an append on the node that is cut off: %v, want ErrUnavailable", err)
	}
	awaitAppend(edge)
	behind := func() bool { return unfit.Vitals().Behind }
	testkit.EventuallyEqual(t, "whether it is behind", true, behind)
	testkit.EventuallyEqual(t, "whether it may stand for election", false, unfit.MayStandForElection)

	exclude(nodehealth.Exclusion{Unfit: names})
	testkit.EventuallyEqual(t, "whether it is behind", false, behind)
	testkit.EventuallyEqual(t, "whether it may stand for election", true, unfit.MayStandForElection)
	exclude(nodehealth.Exclusion{})
	testkit.EventuallyEqual(t, "its routes", 3, func() int { return len(unfit.Vitals().Routes) })
	awaitAppend(unfit)
}

func TestLongSingleNodeReportsAStalledDisk(t *testing.T) {
	t.Parallel()
	testkit.Integration(t)
	var disk sync.Mutex
	j := open(t, func(c *journal.Config) {
		c.SyncAlways = true
		c.Patience = within
		c.SetFsync(syncUnlessLocked(&disk))
	})
	disk.Lock()
	release := sync.OnceFunc(disk.Unlock)
	defer release()
	appended := make(chan error, 1)
	go func() {
		_, err := j.Append(t.Context(), newEvent("a:b"))
		appended <- err
	}()
	testkit.EventuallyEqual(t, "whether the log is unavailable", true, func() bool { return errors.Is(j.Health.Refuses(), journal.ErrUnavailable) })
	release()
	must(t, <-appended)
	testkit.EventuallyEqual(t, "its error", nil, j.Health.Refuses)
}

func syncUnlessLocked(disk *sync.Mutex) func(*os.File) error {
	return func(f *os.File) error {
		disk.Lock()
		defer disk.Unlock()
		return f.Sync()
	}
}
