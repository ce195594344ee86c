package journal_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/journal/buckets"
	"github.com/wedsync/wedsync/cluster/stream"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func bucket(t *testing.T, j *journal.Journal, name string) *buckets.Bucket {
	t.Helper()
	b, err := j.KV(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestBucket(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		for _, name := range []string{"config", "secrets", "seen", "answers", "clients", "syncs"} {
			b := bucket(t, j, name)
			if _, err := b.Get(t.Context(), "k"); !isNotFound(err) {
				t.Errorf("%s: a key without value: %v, want ErrNotFound", name, err)
			}
			first, err := b.Create(t.Context(), "k", []byte("1"))
			if err != nil {
				t.Fatal(err)
			}
			if _, err := b.Create(t.Context(), "k", []byte("2")); !errors.Is(err, journal.ErrConflict) {
				t.Errorf("%s: creating it again: %v, want ErrConflict", name, err)
			}
			second, err := b.Update(t.Context(), "k", []byte("2"), first)
			if err != nil || second <= first {
				t.Fatalf("%s: updating: %d, %v", name, second, err)
			}
			if _, err := b.Update(t.Context(), "k", []byte("3"), first); !errors.Is(err, journal.ErrConflict) {
				t.Errorf("%s: updating an old revision: %v, want ErrConflict", name, err)
			}
			if v, err := b.Get(t.Context(), "k"); err != nil || v.Key != "k" || string(v.Data) != "2" || v.Revision != second {
				t.Errorf("%s: it is %+v, %v; want 2", name, v, err)
			}
			third, err := b.Put(t.Context(), "k", []byte("3"))
			if err != nil || third <= second {
				t.Fatalf("%s: putting: %d, %v", name, third, err)
			}
			for range 2 {
				if err := b.Delete(t.Context(), "k"); err != nil {
					t.Fatal(err)
				}
			}
			if _, err := b.Get(t.Context(), "k"); !isNotFound(err) {
				t.Errorf("%s: a deleted key: %v, want ErrNotFound", name, err)
			}
			if _, err := b.Create(t.Context(), "k", nil); err != nil {
				t.Errorf("%s: creating a deleted key: %v", name, err)
			}
			if _, err := b.Put(t.Context(), "no such key", nil); err == nil {
				t.Errorf("%s: a key with spaces was accepted", name)
			}
		}
		if _, err := j.KV(t.Context(), "other"); !isNotFound(err) {
			t.Errorf("an unknown bucket: %v, want ErrNotFound", err)
		}
	})
}

func TestWatch(t *testing.T) {
	t.Parallel()
	eachMode(t, func(t *testing.T, j *journal.Journal) {
		t.Helper()
		b := bucket(t, j, "config")
		for i := range 300 {
			if _, err := b.Put(t.Context(), fmt.Sprintf("int.%d", i%100), []byte(fmt.Sprint(i))); err != nil {
				t.Fatal(err)
			}
		}
		if err := b.Delete(t.Context(), "int.7"); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		changes, ready, ended := make(chan stream.Change, 1000), make(chan int, 2), make(chan error, 1)
		go func() {
			ended <- b.Watch(ctx, func(c stream.Change) { changes <- c }, func() { ready <- len(changes) })
		}()
		values := map[string]string{}
		for range receive(t, ready) {
			if c := receive(t, changes); !c.Deleted {
				values[c.Key] = string(c.Data)
			}
		}
		if len(values) != 99 || values["int.8"] != "208" || values["int.7"] != "" {
			t.Errorf("at first there are %d values, int.8 is %q; want 99 and the newest", len(values), values["int.8"])
		}
		rev, err := b.Put(t.Context(), "int.8", []byte("new"))
		if err != nil {
			t.Fatal(err)
		}
		if err := b.Delete(t.Context(), "int.9"); err != nil {
			t.Fatal(err)
		}
		if c := receive(t, changes); c.Key != "int.8" || string(c.Data) != "new" || c.Revision != rev || c.Deleted {
			t.Errorf("the first change is %+v", c)
		}
		if c := receive(t, changes); c.Key != "int.9" || !c.Deleted || len(c.Data) != 0 {
			t.Errorf("the second change is %+v", c)
		}
		cancel()
		if err := receive(t, ended); !errors.Is(err, context.Canceled) {
			t.Errorf("it ends with %v", err)
		}
		if len(ready) != 0 {
			t.Error("it was ready twice")
		}
	})
}

func TestWatchKeys(t *testing.T) {
	t.Parallel()
	j := open(t)
	b := bucket(t, j, "config")
	for _, key := range []string{"int.1", "key.a", "key.b.c", "keys"} {
		if _, err := b.Put(t.Context(), key, []byte(key)); err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	changes, ready, ended := make(chan stream.Change, 10), make(chan int, 1), make(chan error, 1)
	go func() {
		ended <- b.WatchKeys(ctx, "key.*", func(c stream.Change) { changes <- c }, func() { ready <- len(changes) })
	}()
	if n := receive(t, ready); n != 1 {
		t.Errorf("it begins with %d values, want one", n)
	}
	if c := receive(t, changes); c.Key != "key.a" {
		t.Errorf("it begins with %s", c.Key)
	}
	for _, key := range []string{"int.1", "key.a"} {
		if err := b.Delete(t.Context(), key); err != nil {
			t.Fatal(err)
		}
	}
	if c := receive(t, changes); c.Key != "key.a" || !c.Deleted {
		t.Errorf("the first change is %+v", c)
	}
	cancel()
	if err := receive(t, ended); !errors.Is(err, context.Canceled) {
		t.Errorf("it ends with %v", err)
	}
}

func TestEveryStreamHasASizeLimit(t *testing.T) {
	t.Parallel()
	j := open(t)
	var names []string
	for _, s := range status(t, j).Streams {
		names = append(names, s.Name)
		if s.MaxBytes == 0 {
			t.Errorf("%s has no bound", s.Name)
		}
	}
	want := []string{"DEAD", "DL", "EV", "KV_answers", "KV_clients", "KV_config", "KV_routed", "KV_secrets", "KV_seen", "KV_shards", "KV_syncs", "REC", "WED", "WEDIX"}
	if !slices.Equal(names, want) {
		t.Errorf("the streams are %v, want %v", names, want)
	}
}

// Opening the log removes the old revisions that an earlier release kept.
func TestOpenDropsOldBucketRevisions(t *testing.T) {
	t.Parallel()
	srv := startNATS(t)
	nc, err := nats.Connect(srv.url(), nats.Timeout(testkit.Timeout))
	must(t, err)
	defer nc.Close()
	js, err := jetstream.New(nc)
	must(t, err)
	old, err := js.CreateKeyValue(t.Context(), jetstream.KeyValueConfig{Bucket: "config", History: 10})
	must(t, err)
	for _, address := range []string{"anna@example.com", "ben@example.com", "cleo@example.com"} {
		for _, key := range []string{"integration.mail", "integration.gone"} {
			_, err := old.PutString(t.Context(), key, address)
			must(t, err)
		}
	}
	must(t, old.Delete(t.Context(), "integration.gone"))
	j := openWith(t, journal.Config{URL: srv.url(), Logger: logger(t)})
	if v, err := bucket(t, j, "config").Get(t.Context(), "integration.mail"); err != nil || string(v.Data) != "cleo@example.com" {
		t.Errorf("it is %+v, %v", v, err)
	}
	if s := streamStatus(t, j, "KV_config"); s.Messages != 2 { // one value and one delete marker
		t.Errorf("there are %d messages, want 2", s.Messages)
	}
}

func TestDeleteFreesSpaceInAFullBucket(t *testing.T) {
	t.Parallel()
	checkDeleteFreesSpace(t, open(t, small))
}

func TestClusterDeleteFreesSpaceInAFullBucket(t *testing.T) {
	t.Parallel()
	checkDeleteFreesSpace(t, startTrio(t, small).nodes[0])
}

func checkDeleteFreesSpace(t *testing.T, j *journal.Journal) {
	t.Helper()
	b, value, stored := bucket(t, j, "config"), make([]byte, 100_000), 0
	var err error
	for ; err == nil && stored < 1000; stored++ {
		_, err = b.Put(t.Context(), fmt.Sprint("k.", stored), value)
	}
	for i := 99_000; i > 0; i /= 2 { // fill the remaining bytes
		_, _ = b.Put(t.Context(), fmt.Sprint("rest.", i), value[:i])
	}
	if !errors.Is(err, journal.ErrFull) {
		t.Fatalf("after %d values: %v, want ErrFull", stored, err)
	}
	must(t, b.Delete(t.Context(), "k.3"))
	awaitDeleted(t, b, "k.3")
	if _, err := b.Put(t.Context(), "k.new", value[:99_000]); err != nil {
		t.Errorf("Put after Delete: %v", err)
	}
}

func awaitDeleted(t *testing.T, b *buckets.Bucket, key string) {
	t.Helper()
	testkit.Eventually(t, key+" to be deleted", func() (string, bool) {
		v, err := b.Get(t.Context(), key)
		return fmt.Sprintf("revision %d, error %v", v.Revision, err), isNotFound(err)
	})
}

// small configures a log whose buckets fill up quickly.
func small(c *journal.Config) { c.MaxStore = 64 << 20 }
