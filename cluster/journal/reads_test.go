package journal_test

import (
	"context"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/internal/blockfile"
	"github.com/wedsync/wedsync/cluster/journal/internal/datadir"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/journal/workqueue"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// A logRead is a row of the conformance suite. It calls some reading methods, and compares their results with the log's contents.
type logRead struct {
	methods string // separated by spaces, each as package.Type.Method
	// mayLag is set if the methods may briefly return what a lagging replica has. All others must be right at the first call.
	mayLag bool
	check  func(ctx context.Context, r *logReader)
}

func allReads() []logRead { return slices.Concat(eventReads(), workReads(), storeReads()) }

// logReader reads from one node.
type logReader struct {
	*contents
	t                     *testing.T
	j                     *journal.Journal
	queueUsage, deadUsage *workqueue.Usage // they remember their earlier reads
	wrong                 []string
	unavailable           bool
}

func newLogReader(t *testing.T, j *journal.Journal, c *contents) *logReader {
	t.Helper()
	return &logReader{contents: c, t: t, j: j, queueUsage: j.Work.QueueUsage(), deadUsage: j.Work.DeadUsage()}
}

// expect notes a result that is printed differently from want.
func (r *logReader) expect(got any, err error, want any, call ...any) {
	if err != nil || fmt.Sprint(got) != fmt.Sprint(want) {
		r.unavailable = r.unavailable || errors.Is(err, journal.ErrUnavailable)
		r.wrong = append(r.wrong, fmt.Sprintf("%v: got %v, error %v; want %v", call, got, err, want))
	}
}

// checkAll runs every row.
func (r *logReader) checkAll(when string) {
	r.t.Helper()
	for _, read := range allReads() {
		testkit.Eventually(r.t, when+": "+read.methods, func() ([]string, bool) {
			ctx, cancel := context.WithTimeout(r.t.Context(), within)
			defer cancel()
			r.wrong, r.unavailable = nil, false
			read.check(ctx, r)
			mayChange := r.unavailable || read.mayLag && r.j.Shared()
			return r.wrong, len(r.wrong) == 0 || !mayChange
		})
		if len(r.wrong) > 0 {
			r.t.Errorf("%s: %s:\n\t%s", when, read.methods, strings.Join(r.wrong, "\n\t"))
		}
	}
}

// checkReads runs every row on every node, while the log is new, has gaps, is restarted, is restored and is emptied.
// restart returns the nodes after a restart, and may be nil.
func checkReads(t *testing.T, nodes []*journal.Journal, restart func() []*journal.Journal) {
	t.Helper()
	c := newContents()
	var readers []*logReader
	check := func(when string) {
		t.Helper()
		for n, j := range nodes {
			if n == len(readers) {
				readers = append(readers, newLogReader(t, j, c))
			}
			readers[n].checkAll(fmt.Sprint(when, ", node ", n+1))
		}
	}
	check("a new log")
	c.fillWithGaps(t, nodes[0])
	mustWrite(t, func(ctx context.Context) error { return nodes[0].PutOffset(ctx, 0, uint64(firstUnrouted)) })
	check("with gaps")
	if restart != nil {
		nodes, readers = restart(), nil
		check("after a restart")
	}

	cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
	smallBlocks(&cfg)
	must(t, backUp(t, nodes[0], false).restore(t, cfg))
	newLogReader(t, openWith(t, cfg), c).checkAll("after a restore")

	c.empty(t, nodes[0])
	check("emptied")
	checkPendingWorkIsKept(t, nodes[len(nodes)-1])
}

// checkPendingWorkIsKept tests the parts that change the log after a scan of the work stream, whose last entry is deleted.
func checkPendingWorkIsKept(t *testing.T, j *journal.Journal) {
	t.Helper()
	const base = uint64(lastItem)
	for range 5 {
		mustAppend(t, j, newEvent("a:b"))
	}
	must(t, j.PutOffset(t.Context(), 0, base+6))
	add := func(d *event.Delivery) uint64 {
		position, err := j.EnqueueAt(t.Context(), d)
		must(t, err)
		return position
	}
	finished := base + 100
	expectEvents := func(when string, want ...uint64) {
		t.Helper()
		finished++
		must(t, j.Work.Remove(t.Context(), add(newDelivery(finished, "quick"))))
		must(t, j.Expire(t.Context(), afterEventAge()))
		testkit.EventuallyEqual(t, "the events "+when, fmt.Sprint(want), func() string { return fmt.Sprint(storedEvents(t, j, base+5)) })
	}

	unencoded, digest := newDelivery(base+2, "crm"), digestOf(base+3, base+4)
	unencoded.Unencoded = true
	unencodedAt, digestAt := add(unencoded), add(digest)
	expectEvents("that pending deliveries need", base+2, base+3, base+4)

	digest.Replay++ // it moves, so it is stored again
	add(digest)
	must(t, errors.Join(j.Work.Remove(t.Context(), digestAt), j.Work.Remove(t.Context(), unencodedAt)))
	expectEvents("of a digest that has moved", base+3, base+4)

	must(t, j.Work.Remove(t.Context(), add(newDelivery(base+200, "quick"))))
	review := j.Work.ReviewQueue()
	must(t, review.Collect(t.Context(), func(*event.Delivery) (string, error) { return "w", nil }))
	if held, err := review.Read(t.Context(), review.Group("w")); len(held) != 1 || err != nil {
		t.Errorf("%d deliveries wait for the review, error %v; want the digest", len(held), err)
	}
}

func TestReadsOfASingleNode(t *testing.T) {
	t.Parallel()
	cfg := journal.Config{Dir: t.TempDir(), Logger: logger(t)}
	smallBlocks(&cfg)
	j := openWith(t, cfg)
	checkReads(t, []*journal.Journal{j}, func() []*journal.Journal {
		closeJournal(t, j)
		for _, name := range []string{layout.Events, layout.Work, layout.Dead, layout.Records} { // only external servers split the weddings so finely
			pattern := filepath.Join(cfg.Dir, datadir.LogDir, blockfile.StreamsDir, name, "msgs", "*.blk")
			if blocks, _ := filepath.Glob(pattern); len(blocks) < 3 {
				t.Errorf("%s has %d blocks, want at least 3", name, len(blocks))
			}
		}
		return []*journal.Journal{openWith(t, cfg)}
	})
}

func TestClusterReadsOfThreeNodes(t *testing.T) {
	t.Parallel()
	n := startTrio(t, smallBlocks)
	checkReads(t, append(n.nodes[:], openWith(t, n.edgeConfig())), nil)
}

func TestClusterReadsOfOneExternalServer(t *testing.T) {
	t.Parallel()
	server := startNATS(t)
	cfg := journal.Config{URL: server.url(), Logger: logger(t)}
	smallBlocks(&cfg)
	j := openWith(t, cfg)
	checkReads(t, []*journal.Journal{j}, func() []*journal.Journal {
		closeJournal(t, j)
		server.stop()
		server.start()
		return []*journal.Journal{openWith(t, cfg)}
	})
}

func TestClusterReadsOfThreeExternalServers(t *testing.T) {
	t.Parallel()
	c := startExternalCluster(t)
	smallBlocks(&c.cfg)
	nodes := openTogether(t, c.cfg, 2)
	c.awaitCopies(3)
	checkReads(t, nodes, nil)
}

// notReads lists the methods that return a result or take a callback, but write, wait for writes, cache another read,
// or describe the servers.
const notReads = `
	journal.Journal.BackupUnused journal.Journal.CoreNodes journal.Journal.Replicas logparts.Log.Repeat
	eventlog.EventStore.Append eventlog.EventStore.AppendAll
	workqueue.Queue.Append workqueue.Store.PutWork workqueue.ReviewQueue.Collect workqueue.Usage.Evict
	recordlog.RecordStore.RecordDeliveries
	offsets.Store.ChangeBacklog offsets.Store.Open
	buckets.Bucket.Create buckets.Bucket.Put buckets.Bucket.Update
	clientsync.Store.Change
	retention.Enforcer.Fills retention.Enforcer.WithRoom
	scheduled.Shard.Release scheduled.Shard.ReleaseDue scheduled.Store.Open
	shards.Set.TakeOver shards.Shard.NextQueued
	weddingstore.Store.Save weddingstore.Store.SaveCompressed`

func TestEveryReadHasARow(t *testing.T) {
	t.Parallel()
	listed := strings.Fields(notReads)
	for _, read := range allReads() {
		listed = append(listed, strings.Fields(read.methods)...)
	}
	var found []string
	for _, dir := range strings.Fields(". buckets clientsync eraser eventlog logparts offsets recordlog retention scheduled shards workqueue internal/weddingstore") {
		found = append(found, possibleReads(t, dir)...)
	}
	for _, method := range found {
		if !slices.Contains(listed, method) {
			t.Errorf("add a row for %s to allReads, or list it in notReads", method)
		}
	}
	for _, method := range strings.Fields(notReads) {
		if !slices.Contains(found, method) {
			t.Errorf("remove %s from notReads", method)
		}
	}
}

// possibleReads returns a package's exported methods that take a context, and either return a result or take a callback.
func possibleReads(t *testing.T, dir string) (methods []string) {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(dir, "*.go"))
	must(t, err)
	for _, path := range slices.DeleteFunc(paths, func(p string) bool { return strings.HasSuffix(p, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		must(t, err)
		for _, decl := range file.Decls {
			f, ok := decl.(*ast.FuncDecl)
			if !ok || f.Recv == nil || !f.Name.IsExported() {
				continue
			}
			receiver, signature := strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*"), types.ExprString(f.Type)
			hasResult := f.Type.Results.NumFields() > 1 || strings.Contains(signature, " func(")
			if ast.IsExported(receiver) && strings.Contains(signature, "context.Context") && hasResult {
				methods = append(methods, file.Name.Name+"."+receiver+"."+f.Name.Name)
			}
		}
	}
	return methods
}

// itemsOf returns the item of each result.
func itemsOf[T any](results []T, seq func(T) uint64) (items []item) {
	for _, r := range results {
		items = append(items, item(seq(r)))
	}
	return items
}

// The limits and the positions with which the rows read. The positions are at the start, in each gap, and at the end.
var (
	readLimits    = []int{2, 100}
	readPositions = []item{0, 4, 15, 31, lastItem - 1, lastItem}
)

func firstOf(items []item, limit int) []item { return items[:min(limit, len(items))] }

func lastOf(items []item, limit int) []item { return items[len(items)-min(limit, len(items)):] }

// newestOf returns the last item, or 0.
func newestOf(items []item) item { return slices.Max(append(items, 0)) }
