package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/edge/ingest"
	"github.com/wedsync/wedsync/edge/outbox"
	"github.com/wedsync/wedsync/edge/outbox/mirror"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestOutboxLetsChangesPassAFirstLoad(t *testing.T) {
	t.Parallel()
	db := startOutbox(t)
	// The first wedding takes so long that the reader looks ahead.
	db.exec(`DELETE FROM wedsync.outbox; CREATE TABLE done (n serial, wedding text);
		CREATE FUNCTION note_done() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$ BEGIN
			PERFORM pg_sleep(1.1) WHERE OLD.event ->> 'wedding' = 'w1';
			INSERT INTO public.done (wedding) VALUES (OLD.event ->> 'wedding'); RETURN NULL; END $$;
		CREATE TRIGGER done AFTER DELETE ON wedsync.outbox FOR EACH ROW EXECUTE FUNCTION note_done()`)
	db.exec(`SELECT wedsync.quietly();
		INSERT INTO weddings SELECT 'w' || n, now() + interval '200 days', 'UTC', 'Couple ' || n, 'Barn' FROM generate_series(1, 30) n;
		INSERT INTO weddings VALUES ('today', now() + interval '3 hours', 'UTC', 'Eva & Max', 'Barn')`)
	db.exec(`UPDATE weddings SET venue = 'Castle' WHERE id = 'w30'`)
	db.exec(`UPDATE weddings SET venue = 'Marquee' WHERE id = 'today'`)
	n := startOutboxNode(t, db.nodeDSN())
	db.waitDrained()
	done := strings.Fields(db.value(`SELECT string_agg(wedding, ' ' ORDER BY n) FROM done`))
	passed := slices.DeleteFunc(slices.Clone(done[:20]), func(id string) bool { return id != "today" && id != "w30" })
	if !slices.Equal(passed, []string{"today", "today", "w30", "w30"}) {
		t.Errorf("the rows were done in the order %v", done)
	}
	for id, place := range map[string]string{"today": "Marquee", "w30": "Castle", "w29": "Barn"} {
		entries, err := n.Journal.History(t.Context(), "couple:updates:"+id, 0, 100)
		if err != nil || len(entries) == 0 {
			t.Fatalf("%s has no events: %v", id, err)
		}
		last := string(entries[len(entries)-1].Data)
		if !strings.Contains(last, place) || strings.Contains(last, `"bulk":true`) != (place == "Barn") {
			t.Errorf("the last event of %s is %s", id, last)
		}
	}
}

func TestOutboxPausesDuringOverloadAndLetsUrgentEventsPass(t *testing.T) {
	t.Parallel()
	db, n := startOutbox(t), startNode(t, testConfig(t, postgresTime))
	overload := fmt.Errorf("%w: %w", journal.ErrUnavailable, &event.OverloadError{RetryAfter: time.Second})
	var recovered atomic.Bool
	l := &forgetfulLog{fault: func(ev *event.Event) (bool, error) {
		if ev.Channel == "summer:1" && !recovered.Load() {
			return false, overload
		}
		return true, nil
	}}
	var writes atomic.Int64
	mirror := func(context.Context, mirror.Writes) ([]error, error) {
		if writes.Add(1) == 1 {
			return nil, overload
		}
		return nil, nil
	}
	db.exec(`DELETE FROM wedsync.outbox`)
	db.exec(insertEvent, numberedEvent(1, "summer:1"))
	db.exec(`SELECT wedsync.set_wedding('autumn', '{"place": "Barn"}')`)
	db.exec(insertEvent, numberedEvent(2, "summer:1"))
	db.exec(insertEvent, fmt.Sprintf(`{"channels":["band:2"],"type":"note.added","payload":{"n":3,"notes":%q}}`, strings.Repeat("long ", 500)))
	db.exec(insertEvent, fmt.Sprintf(`{"channels":["band:2"],"type":"timeline.updated","payload":{"n":4,"coupleId":"eva","ceremonyTime":%q}}`,
		n.Now().UTC().Add(3*time.Hour).Format(time.RFC3339)))

	c := outbox.Config{Log: l, Mirror: mirror, Weddings: n.System.Weddings(), ClassOf: n.System.ClassOf, Now: n.Now}
	var err error
	if c.Ingest, err = ingest.New(ingest.Config{Log: l}); err != nil {
		t.Fatal(err)
	}
	if c.Database, err = outbox.ParseDSN(db.nodeDSN()); err != nil {
		t.Fatal(err)
	}
	if c.Receipts, err = n.Journal.KV(t.Context(), "seen"); err != nil {
		t.Fatal(err)
	}
	r := outbox.New(c)
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() { r.Run(t.Context()) })
	testkit.EventuallyEqual(t, "the urgent channel", "[3 4]", func() string { return fmt.Sprint(l.numbers("band:2")) })
	if trouble := r.Trouble(t.Context()); strings.Contains(trouble, "cannot") {
		t.Errorf("the reader reports that %s", trouble)
	}
	recovered.Store(true)
	db.waitDrained()
	if got := fmt.Sprint(l.numbers("summer:1"), l.numbers("band:2"), writes.Load()); got != "[1 2] [3 4] 2" {
		t.Errorf("the channels and the attempts of the write are %s", got)
	}
}
