package clock_test

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var realTime = regexp.MustCompile(`\btime\.(Now|Since|Until|After|AfterFunc|NewTimer|NewTicker|Tick)\(`)

// technical lists the files and folders of the domain that may use the real time.
var technical = []string{
	// Timeouts of connections and requests.
	"actors/adapter/gcal/exchange.go",
	"actors/delivery/connect.go",
	"actors/delivery/mailconn.go",
	"actors/delivery/mailer.go",
	"actors/delivery/mailpool.go",
	"actors/delivery/resetconn.go",
	"actors/delivery/sender.go",
	"actors/internal/monitoring/status/",
	"actors/internal/pipeline/egress/",
	"actors/internal/runtime/tree/integration/client.go",
	"actors/internal/runtime/tree/integration/survey.go",
	"actors/internal/runtime/tree/wedding/client.go",
	"actors/internal/planning/keeper/nextsave.go",
	"actors/internal/planning/keeper/remotesave.go",
	"edge/api/auth.go",
	"edge/api/body.go",
	"edge/api/idempotency.go",
	// Reading mailboxes, whose servers date the mail by their own clocks.
	"actors/internal/planning/mailbox/",
	// Measurements.
	"actors/internal/pipeline/exchange/",
	"actors/internal/monitoring/observer/",
	"actors/internal/runtime/simulation/simulate/",
	// Handovers, restarts and lost messages.
	"actors/internal/pipeline/subscription/",
	"actors/internal/planning/keeper/fallback.go",
	"actors/internal/runtime/tree/host/",
	"actors/internal/runtime/tree/shard/handover.go",
	"actors/internal/runtime/tree/shard/offers.go",
	"actors/internal/runtime/tree/supervision.go",
	"actors/internal/runtime/tree/timers.go",
	"actors/internal/runtime/tree/treetest/",
	"actors/registry/basis.go",
	"actors/registry/grants.go",
	"actors/registry/masterkey.go",
	"actors/registry/registry.go",
	"actors/system.go",
	// Retries while the log is unavailable or full.
	"actors/internal/pipeline/quota/queue.go",
	"actors/internal/base/waits/",
	"actors/internal/planning/keeper/agency.go",
	"actors/internal/planning/keeper/service.go",
	"edge/api/internal/importer/row.go",
	"edge/portal/legacy.go",
	// Sharing the CPU, call slots and writes.
	"actors/delivery/gate.go",
	"actors/delivery/gatequeue.go",
	"actors/incidents/pending.go",
	"actors/internal/pipeline/logsync/recorder.go",
	"actors/internal/planning/reminders/ways.go",
	"actors/internal/planning/strict/findings.go",
	"actors/internal/pipeline/admission/",
	"actors/internal/runtime/tree/shard/readers.go",
	"actors/internal/runtime/tree/wedding/wedding.go",
	"actors/internal/planning/keeper/catchup.go",
	"actors/internal/planning/keeper/keeper.go",
	"actors/internal/planning/keeper/maintain.go",
	"actors/internal/planning/keeper/postpone.go",
	"actors/internal/planning/keeper/legacy_repair.go",
}

func mustUseTheClock(path string) bool {
	isSource := strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go")
	return isSource && !slices.ContainsFunc(technical, func(prefix string) bool { return strings.HasPrefix(path, prefix) })
}

func TestTheDomainUsesTheClock(t *testing.T) {
	t.Parallel()
	repository := os.DirFS("../..")
	for _, folder := range []string{"actors", "analytics/alerts", "analytics/live", "edge/access", "edge/api", "edge/portal"} {
		must(t, fs.WalkDir(repository, folder, func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !mustUseTheClock(path) {
				return err
			}
			source, err := fs.ReadFile(repository, path)
			if call := realTime.Find(source); call != nil {
				t.Errorf("%s calls %s); use the node's clock (docs/develop/testing.md), or list the file as technical", path, call)
			}
			return err
		}))
	}
}
