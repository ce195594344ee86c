package journal_test

import (
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/natstest"
)

func TestOpenWaitsForABusyServer(t *testing.T) {
	t.Parallel()
	relay := natstest.Between(t, startNATS(t).Addr())
	relay.Hold(true, true)
	resume := time.AfterFunc(journal.DialTimeout+time.Second, func() { relay.Hold(false, false) })
	defer resume.Stop()

	awaitAppend(t, openWith(t, journal.Config{URL: relay.URL(), Logger: logger(t)}))
}
