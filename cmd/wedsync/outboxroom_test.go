package main

import "testing"

func TestOutboxPassesRowsThatNeedRoom(t *testing.T) {
	t.Parallel()
	for name, setup := range map[string][]string{"marks": nil, "functions": {withoutMarks}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := startMirroredProduct(t, smallConfiguration)
			p.apply(setup...)
			p.commit(threeSuppliers + juneWedding)
			p.wantMails(map[string]string{"rosa": "Zoë & Ben", "theo": "Zoë & Ben"})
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
