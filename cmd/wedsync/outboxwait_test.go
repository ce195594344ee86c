package main

import (
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

// lastLatency returns the latency of the latest delivered message.
func (p *mirroredProduct) lastLatency() (latency time.Duration) {
	p.t.Helper()
	entries, err := p.node.Journal.Records(p.t.Context(), 0, 1000, 0)
	if err != nil {
		p.t.Fatal(err)
	}
	for _, e := range entries {
		for _, one := range e.Record.Each() {
			if r := one.Delivery; r != nil && r.Result != nil && r.Result.Outcome == event.Delivered {
				latency = r.Result.FinishedAt.Sub(r.CountsFrom())
			}
		}
	}
	return latency
}

func TestOutboxWaitIsLatency(t *testing.T) {
	t.Parallel()
	const anHourAgo = `; UPDATE wedsync.outbox SET created_at = created_at - interval '1 hour'`
	publish := func(channel, guests string) string {
		return `INSERT INTO wedsync.outbox (event) VALUES ('{"channels":["` + channel +
			`"],"type":"guest_count.changed","occurredAt":"NOW","payload":{"coupleId":"c1","guestCount":` + guests + `}}')`
	}
	p := startMirroredProduct(t)
	p.commit(`SELECT wedsync.quietly();` + threeSuppliers + strings.TrimSuffix(juneWedding, ";") + anHourAgo)
	if err := p.node.Journal.Eraser.EachEvent(t.Context(), func(ev *event.Event) {
		if ev.Waited != 0 {
			t.Errorf("an event of the first load has waited for %v", ev.Waited)
		}
	}); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		sql, to string
		want    time.Duration
	}{
		{`DELETE FROM bookings WHERE supplier_id = 2` + anHourAgo, "theo", time.Hour},
		{`UPDATE weddings SET venue = 'Barn'` + anHourAgo, "rosa", time.Hour},
		{`UPDATE weddings SET venue = 'Orangery'`, "rosa", 0},
		{publish("supplier:dashboard:1", "70") + anHourAgo, "rosa", time.Hour},
		{publish("couple:updates:c1", "80") + anHourAgo, "rosa", time.Hour},
		{publish("couple:updates:c1", "90"), "rosa", 0},
		{`INSERT INTO bookings VALUES ('c1', 3, 'photographer')` + anHourAgo, "ida", time.Hour},
	} {
		p.commit(strings.Replace(step.sql, "NOW", p.node.Now().Format(time.RFC3339), 1))
		p.takeErrors()
		p.wantMails(map[string]string{step.to: ""})
		p.node.AdvanceTo(p.node.Now().Add(10 * time.Minute))
		if got := p.lastLatency(); got.Round(10*time.Minute) != step.want {
			t.Errorf("%s: the latency is %v, want about %v", step.sql, got, step.want)
		}
	}
}

func TestOutboxPurgeYieldsToOtherWeddings(t *testing.T) {
	t.Parallel()
	p := startMirroredProduct(t)
	p.commit(`SELECT wedsync.quietly();` + threeSuppliers + juneWedding + `
		INSERT INTO weddings VALUES ('soon', 'YEAR-07-01T15:00:00Z', 'UTC', 'Eva & Max', 'Barn');
		INSERT INTO weddings SELECT 'old' || n, '2020-05-01T15:00:00Z', 'UTC', 'Couple ' || n, 'Barn' FROM generate_series(1, 4) n`)
	p.db.exec(`CREATE TABLE done (n serial, wedding text);
		CREATE FUNCTION note_done() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
			BEGIN INSERT INTO public.done (wedding) VALUES (coalesce(OLD.event ->> 'wedding', 'event')); RETURN NULL; END $$;
		CREATE TRIGGER done AFTER DELETE ON wedsync.outbox FOR EACH ROW EXECUTE FUNCTION note_done()`)

	// The reader gets these rows together. Only the last two are about purged weddings.
	p.commit(`DELETE FROM weddings WHERE id LIKE 'old%';
		DELETE FROM weddings WHERE id = 'soon';
		SELECT wedsync.set_wedding('c1', '{"status": "cancelled"}');
		INSERT INTO wedsync.outbox (event) VALUES
			('{"operation": "set_wedding", "wedding": "old3", "fields": {"place": "Castle"}}'),
			('{"channels": ["couple:updates:old4"], "type": "note.added", "payload": {}, "occurredAt": "` + p.node.Now().Format(time.RFC3339) + `"}')`)
	p.takeErrors()
	if got, want := p.db.value(`SELECT string_agg(wedding, ' ' ORDER BY n) FROM done`), "soon c1 old3 old3 old4 event old1 old2"; got != want {
		t.Errorf("the rows were done in the order %q, want %q", got, want)
	}
	p.node.AdvanceTo(p.node.Now().Add(time.Minute))
	p.wantMails(map[string]string{"rosa": "ancelled", "theo": "ancelled"})
	p.has(p.get("weddings/old1"), "refused")
	p.has(p.get("weddings/old3"), "Castle")
}
