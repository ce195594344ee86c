package journal_test

import (
	"flag"
	"path/filepath"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/internal/damage"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
)

var verifyMB = flag.Int("verify-mb", 100, "the size of the log in BenchmarkVerify")

// BenchmarkVerify measures what the verification adds to a start, for messages of 1 kB in the page cache.
func BenchmarkVerify(b *testing.B) {
	const perMB = 1000
	cfg := journal.Config{Dir: filepath.Join(b.TempDir(), "log")}
	j := openWith(b, cfg)
	nc, err := nats.Connect("", nats.InProcessServer(j.Server()))
	must(b, err)
	js, err := jetstream.New(nc)
	must(b, err)
	body := make([]byte, 1e6/perMB)
	for range *verifyMB {
		for range perMB - 1 {
			must(b, nc.Publish("rec", body))
		}
		_, err = js.Publish(b.Context(), "rec", body) // waits for the others
		must(b, err)
	}
	nc.Close()
	b.SetBytes(int64(streamStatus(b, j, "REC").Bytes))
	closeJournal(b, j)
	dir, err := datadir.Open(cfg.Dir)
	must(b, err)
	defer dir.Close()
	for b.Loop() {
		if found, err := damage.Verify(b.Context(), dir); err != nil || len(found) > 0 {
			b.Fatal(found, err)
		}
	}
}
