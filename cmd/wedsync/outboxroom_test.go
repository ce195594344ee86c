package main

import "testing"

// countResumedRows notes each row of the outbox that loses its error.
const countResumedRows = `
CREATE TABLE resumed (seq bigint);
CREATE FUNCTION note_resumed() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
	BEGIN INSERT INTO public.resumed VALUES (NEW.seq); RETURN NULL; END $$;
CREATE TRIGGER note_resumed AFTER UPDATE ON wedsync.outbox FOR EACH ROW
	WHEN (OLD.error IS NOT NULL AND NEW.error IS NULL) EXECUTE FUNCTION note_resumed()`

func TestOutboxPassesRowsThatNeedRoom(t *testing.T) {
	t.Parallel()
	for name, setup := range map[string][]string{"marks": nil, "functions": {withoutMarks}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := startMirroredProduct(t, smallConfiguration)
			p.apply(setup...)
			p.commit(threeSuppliers + juneWedding)
			p.wantMails(map[string]string{"rosa": "Zoë & Ben", "theo": "Zoë & Ben"})
			p.db.exec(countResumedRows)
			if _, err := p.node.Journal.Retention.Fills(t.Context()); err != nil { // as a health check may, which caches that there is room
				t.Fatal(err)
			}
			fillConfiguration(t, p.node)

			p.commit(`INSERT INTO suppliers VALUES (4, 'Noor', 'typo@example.org');
				INSERT INTO weddings VALUES ('c2', 'YEAR-07-03T13:00Z', 'Europe/Oslo', 'Liv & Per', 'Pier');
				INSERT INTO bookings VALUES ('c2', 4, 'band')`)
			p.commit(`UPDATE suppliers SET email = 'noor@example.org' WHERE id = 4`)
			p.commit(`SELECT wedsync.set_participant('c1', '5', '{"role": "driver", "email": "kai@example.org"}');
				SELECT wedsync.set_participant('c1', '6', '{"role": "baker", "email": "bodil@example.org"}')`)
			p.has(p.db.value(`SELECT min(error) FROM wedsync.outbox`), "log_full: ", "raise log.configBytes")

			p.db.exec(insertEvent, `{"channels":["a:1"],"type":"note.added","payload":{},"occurredAt":"2024-05-06T12:00:00Z"}`)
			p.commit(`UPDATE weddings SET venue = 'Boathouse' WHERE id = 'c1'; SELECT wedsync.remove_participant('c1', '6')`)
			p.wantMails(map[string]string{"rosa": "Boathouse", "theo": "Boathouse"})
			if got := numbersOn(t, p.node, "a:1"); len(got) != 1 {
				t.Errorf("the channel has %v, want the event", got)
			}

			if resumed := p.db.value(`SELECT count(*) FROM resumed`); resumed != "0" {
				t.Errorf("%s rows became pending again while the log was full", resumed)
			}

			p.cfg.Log.ConfigBytes *= 2
			p.restart()
			p.node.Do(p.waitEmpty)
			p.node.Flush()
			p.wantMails(map[string]string{"noor": "Liv & Per", "kai": "Zoë & Ben"})
			p.lacks("contacts", "typo@")
			p.lacks("contacts", "bodil@")
		})
	}
}
