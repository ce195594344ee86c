package journal_test

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal/backup"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/journal/clientsync"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
	"github.com/wedsync/wedsync/cluster/journal/layout"
	"github.com/wedsync/wedsync/cluster/stream"
)

// storeReads returns the rows for records, weddings and buckets, and those that read all streams.
func storeReads() []logRead {
	return []logRead{
		{methods: "recordlog.RecordStore.Records recordlog.RecordStore.RecordBounds", mayLag: true, check: readRecords},
		{methods: "weddingstore.Store.Get logparts.WeddingStore.Revision", check: readWeddings},
		{methods: "weddingstore.Store.Each weddingstore.Search.Each weddingstore.Search.SkipBefore", check: readAllWeddings},
		{methods: "weddingstore.Store.FollowIndex weddingstore.Store.AwaitIndex", check: readWeddingIndex},
		{methods: "logparts.Log.KV buckets.Set.KV buckets.Bucket.Get buckets.Bucket.List buckets.Bucket.Watch buckets.Bucket.WatchKeys", check: readBuckets},
		{methods: "buckets.Bucket.Size buckets.Bucket.Claim buckets.SeenCache.Update", mayLag: true, check: readSeen},
		{methods: "clientsync.Store.Get clientsync.Store.SyncedClient", check: readClients},
		{methods: "clientsync.Store.Synced", mayLag: true, check: readSyncs},
		{methods: "eraser.Eraser.Erase", mayLag: true, check: readErasure},
		{methods: "journal.Journal.Status logparts.Log.Gaps", mayLag: true, check: readStatus},
		{methods: "retention.Enforcer.CurrentFills", check: readFills},
		{methods: "journal.Journal.Backup", check: readManifest},
	}
}

// itemOf returns the item of an ID, a key or a value, or 0.
func itemOf(text string) uint64 {
	i, _ := strconv.ParseUint(strings.TrimLeft(text, "k.i"), 10, 64)
	return i
}

func readRecords(ctx context.Context, r *logReader) {
	first, last, err := r.j.RecordBounds(ctx)
	r.expect([]uint64{first, last}, err, []item{r.first(), r.last}, "RecordBounds")
	for _, limit := range readLimits {
		for _, after := range readPositions {
			entries, err := r.j.Records(ctx, uint64(after), limit, 0)
			got := itemsOf(entries, func(e event.RecordEntry) uint64 { return itemOf(e.Record.Audit.Target) })
			r.expect(got, err, firstOf(r.where(above(after)), limit), "Records", after, limit)
		}
	}
}

func readWeddings(ctx context.Context, r *logReader) {
	for i := range r.last + 2 {
		v, err := r.j.Weddings().Get(ctx, i.id())
		found, err := exists(err)
		r.expect(found && bytes.Equal(v.Data, i.value()), err, r.has(i), "Get", i)
	}
	revision, err := r.j.Weddings().Revision(ctx)
	r.expect(revision > 0, err, r.last > 0, "Revision")
}

func readAllWeddings(ctx context.Context, r *logReader) {
	var ids []string
	visit := func(id string, _ []byte) error {
		ids = append(ids, id)
		return nil
	}
	err := r.j.Weddings().Each(ctx, visit)
	r.expect(itemsOf(ids, itemOf), err, r.items, "Each")
	for _, after := range readPositions[:len(readPositions)-1] {
		ids = nil
		search := r.j.Weddings().Search(func(string, []byte) bool { return true })
		err := errors.Join(search.SkipBefore(ctx, r.storedAfter[after+1]), search.Each(ctx, visit))
		r.expect(itemsOf(ids, itemOf), err, r.where(above(after)), "Search", after)
	}
}

func readWeddingIndex(ctx context.Context, r *logReader) {
	following, stop := context.WithCancel(ctx)
	var follower sync.WaitGroup
	var ids []string
	follower.Go(func() {
		_ = r.j.Weddings().FollowIndex(following, func(id string, _ []byte) { ids = append(ids, id) }, func() {}) // it ends with its context
	})
	err := r.j.Weddings().AwaitIndex(ctx)
	stop()
	follower.Wait()
	r.expect(itemsOf(ids, itemOf), err, r.items)
}

func readBuckets(ctx context.Context, r *logReader) {
	key := func(v stream.Value) uint64 { return itemOf(v.Key) }
	for _, name := range []string{layout.BucketSeen, layout.BucketConfig} {
		b := bucket(r.t, r.j, name)
		for i := range r.last + 2 {
			v, err := b.Get(ctx, "k."+i.id())
			found, err := exists(err)
			r.expect(found && bytes.Equal(v.Data, i.value()), err, r.has(i), "Get", name, i)
		}
		values, err := b.List(ctx, "k.*")
		r.expect(itemsOf(values, key), err, r.items, "List", name)
		values, err = buckets.Listed(ctx, b.Watch)
		r.expect(itemsOf(values, key), err, r.items, "Watch", name)
	}
}

func readSeen(ctx context.Context, r *logReader) {
	seen, cache := bucket(r.t, r.j, layout.BucketSeen), r.j.Buckets.SeenCache("k.")
	size, err := seen.Size(ctx)
	r.expect(size, err, itemStreamBytes, "Size")
	err = cache.Update(ctx)
	for i := range r.last + 2 {
		r.expect(bytes.Equal(cache.Get(i.id()), i.value()), err, r.has(i), "SeenCache", i)
	}
	for _, i := range r.items { // claiming any other would be a write
		seq, _, err := seen.Claim(ctx, "k."+i.id(), "c:"+i.owner())
		r.expect(seq, err, i, "Claim", i)
	}
}

func readClients(ctx context.Context, r *logReader) {
	for i := range r.last + 2 {
		client, err := r.j.Clients.Get(ctx, "crm", i.id())
		r.expect(client.Had, err, r.has(i), "Get", i)
		found, err := exists(errorOf(r.j.Clients.SyncedClient(ctx, "crm", i.owner(), i.id())))
		r.expect(found, err, r.has(i), "SyncedClient", i)
	}
}

func readSyncs(ctx context.Context, r *logReader) {
	for _, owner := range itemOwners {
		results, err := r.j.Clients.Synced(ctx, "crm", owner)
		got := itemsOf(results, func(s clientsync.Synced) uint64 { return itemOf(s.ID) })
		slices.Sort(got)
		r.expect(got, err, r.where(ownedBy(owner)), owner)
	}
}

// selectEverything selects all data for an erasure.
func selectEverything() eraser.Selection {
	return eraser.Selection{
		Event: func(*event.Event) bool { return true }, Delivery: func(*event.Delivery) bool { return true },
		Client: func(string, time.Time) bool { return true }, Record: func(*event.Record) bool { return true },
	}
}

func readErasure(ctx context.Context, r *logReader) {
	n := len(r.items)
	found, err := r.j.Eraser.Erase(ctx, selectEverything(), true)
	r.expect(found, err, eraser.Erased{Events: n, Deliveries: n, DeadLetters: n, Clients: 2 * n, Records: n})
}

// itemStreams returns, for each stream whose sequences are the items, the number of its messages and its last sequence.
func (c *contents) itemStreams() map[string][2]uint64 {
	streams := map[string][2]uint64{}
	for _, name := range []string{layout.Events, layout.Work, layout.Dead, layout.Records, layout.Weddings, "KV_clients", "KV_syncs"} {
		streams[name] = [2]uint64{uint64(len(c.items)), uint64(c.last)}
	}
	return streams
}

// expectStreams compares the states of the streams whose sequences are the items.
func (r *logReader) expectStreams(got map[string][2]uint64, err error) {
	want := r.itemStreams()
	maps.DeleteFunc(got, func(name string, _ [2]uint64) bool {
		_, ok := want[name]
		return !ok
	})
	r.expect(got, err, want, "the streams")
}

func readStatus(ctx context.Context, r *logReader) {
	status, err := r.j.Status(ctx)
	streams := map[string][2]uint64{}
	for _, s := range status.Streams {
		streams[s.Name] = [2]uint64{s.Messages, s.LastSeq}
	}
	r.expectStreams(streams, err)
	for _, s := range status.Shards {
		r.expect([]uint64{s.RouteLag, s.DeliveryLag}, nil, []int{len(r.unrouted()), len(r.where(ofKind(kindQueued)))}, "the lags")
	}
	gaps, err := r.j.Gaps(ctx)
	r.expect(len(gaps), err, 0, "Gaps")
}

func readFills(ctx context.Context, r *logReader) {
	fills, err := r.j.Retention.CurrentFills(ctx)
	fits := map[string]bool{}
	for _, f := range fills {
		fits[f.Part] = r.isSizeOfItems(uint64(f.Ratio * itemStreamBytes))
	}
	for _, part := range []string{"events", "work", "dead", "records", "weddings"} {
		r.expect(fits[part], err, true, part)
	}
}

func readManifest(ctx context.Context, r *logReader) {
	var m backup.Manifest
	f := folder{}
	err := r.j.Backup(ctx, true, f.create, nil)
	if err == nil {
		m, err = backup.ParseManifest(f[backup.ManifestFile].Bytes())
	}
	streams := map[string][2]uint64{}
	for _, s := range m.AllStreams() {
		streams[s.Name] = [2]uint64{s.State.Msgs, s.State.LastSeq}
	}
	r.expectStreams(streams, err)
}
