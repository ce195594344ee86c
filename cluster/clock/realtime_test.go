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
	"actors/monitoring/status/",
	"actors/pipeline/egress/",
	"actors/tree/integration/client.go",
	"actors/tree/integration/survey.go",
	"actors/tree/wedding/client.go",
	"actors/keeper/nextsave.go",
	"actors/keeper/remotesave.go",
	"edge/api/auth.go",
	"edge/api/request.go",
	"edge/service/suppliers/roster/cache.go",
	"edge/api/idempotency.go",
	// Reading mailboxes, whose servers date the mail by their own clocks.
	"actors/planning/mailbox/",
	// Measurements.
	"actors/pipeline/exchange/",
	"actors/metrics/observer/",
	"actors/tree/simulation/simulate/",
	// Handovers, restarts and lost messages.
	"actors/pipeline/subscription/",
	"actors/keeper/fallback.go",
	"actors/tree/host/",
	"actors/tree/shard/handover.go",
	"actors/tree/shard/offers.go",
	"actors/tree/supervision.go",
	"actors/tree/timers.go",
	"actors/tree/treetest/",
	"actors/registry/basis.go",
	"actors/registry/grants.go",
	"actors/registry/masterkey.go",
	"actors/registry/registry.go",
	"actors/system.go",
	// Retries while the log is unavailable or full.
	"actors/queue/quota/queue.go",
	"actors/internal/waits/",
	"actors/keeper/agency.go",
	"actors/keeper/service.go",
	"edge/importer/row.go",
	"edge/portal/legacy.go",
	// Sharing the CPU, call slots and writes.
	"actors/delivery/gate.go",
	"actors/delivery/gatequeue.go",
	"actors/monitoring/incidents/pending.go",
	"actors/pipeline/logsync/recorder.go",
	"actors/planning/reminders/ways.go",
	"actors/queue/admission/",
	"actors/tree/shard/readers.go",
	"actors/tree/wedding/wedding.go",
	"actors/keeper/catchup.go",
	"actors/keeper/keeper.go",
	"actors/keeper/maintain.go",
	"actors/keeper/postpone.go",
	"actors/keeper/legacy_repair.go",
}

func mustUseTheClock(path string) bool {
	isSource := strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go")
	return isSource && !slices.ContainsFunc(technical, func(prefix string) bool { return strings.HasPrefix(path, prefix) })
}

func TestTheDomainUsesTheClock(t *testing.T) {
	t.Parallel()
	repository := os.DirFS("../..")
	for _, folder := range []string{
		"actors", "analytics/alerts", "analytics/live",
		"edge/access", "edge/api", "edge/importer", "edge/op", "edge/outbox/mirror", "edge/portal", "edge/service",
	} {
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
