package main

import "testing"

// apply is like commit, for statements that may delete a wedding or a contact.
func (p *mirroredProduct) apply(transactions ...string) {
	p.t.Helper()
	for _, sql := range transactions {
		p.db.exec(p.dated(sql))
		p.node.Do(p.db.waitDrained)
	}
}

const (
	archive   = `UPDATE weddings SET archived = true`
	unarchive = `UPDATE weddings SET archived = false`
)

func TestOutboxKeepsAReturningCoupleErased(t *testing.T) {
	t.Parallel()
	p := startLoadedProduct(t)
	p.has(p.send("", "POST", "/api/weddings/c1/erase", `{}`), `"dryRun":false`)
	p.apply(archive, unarchive, archive+";"+unarchive)
	p.has(p.get("weddings/c1"), "refused")
	p.wantDifferences("c1 wedding - - present missing edited")

	p.apply(`UPDATE weddings SET time_zone = 'Europe/Rome'`, archive, unarchive)
	p.load()
	for _, erased := range []string{"Zoë", "Old Mill", "-06-12", "Dinner"} {
		p.lacks("weddings/c1", erased)
	}

	p.apply(`DELETE FROM weddings; DELETE FROM items; DELETE FROM bookings`, juneWedding+`UPDATE weddings SET couple = 'Uma & Lev'`)
	p.wantDifferences()
	p.apply(archive, unarchive)
	p.wantDifferences()

	p.apply(archive)
	p.has(p.send("", "POST", "/api/weddings/c1/erase", `{}`), `"dryRun":false`)
	p.apply(unarchive)
	p.has(p.get("weddings/c1"), "refused")
}

func TestOutboxKeepsAReturningSupplierErased(t *testing.T) {
	t.Parallel()
	p := startLoadedProduct(t)
	p.commit(`ALTER TABLE bookings ADD name text, ADD email text;
		CREATE OR REPLACE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON bookings FOR EACH ROW EXECUTE FUNCTION wedsync.mirror('participant',
			'{"wedding": "wedding_id", "id": "supplier_id", "role": "role", "name": "name", "email": "email"}');
		INSERT INTO bookings VALUES ('c1', 4, 'baker', 'Bodil', 'bodil@example.org')`)
	for _, name := range []string{"ida", "bodil"} {
		p.has(p.send("", "POST", "/api/people/erase", `{"person":"`+name+`@example.org"}`), `"dryRun":false`)
	}
	p.apply(archive, `DELETE FROM suppliers`, threeSuppliers, unarchive)
	p.has(p.get("contacts"), "rosa@")
	for _, erased := range []string{"Ida", "ida@", "Bodil", "bodil@"} {
		p.lacks("contacts", erased)
		p.lacks("weddings/c1/participants", erased)
	}
	p.apply(`DELETE FROM suppliers WHERE id = 3; INSERT INTO suppliers VALUES (3, 'Noor', 'noor@example.org')`)
	p.has(p.get("contacts"), "Noor", "noor@")
}

func TestOutboxLoadCorrectsThoseWhoWereTold(t *testing.T) {
	t.Parallel()
	p := startLoadedProduct(t)
	restore := func(sql string, want map[string]string) {
		t.Helper()
		p.db.exec(unseen + sql)
		p.load()
		p.approve()
		p.wantMails(want)
	}
	p.commit(`DELETE FROM bookings WHERE supplier_id = 2`)
	p.wantMails(map[string]string{"theo": "no longer"})
	restore(`INSERT INTO bookings VALUES ('c1', 2, 'band')`, map[string]string{"theo": "Zoë & Ben"})
	restore(`UPDATE weddings SET venue = 'Boathouse'`, map[string]string{"theo": "Boathouse"})
	restore(archive, map[string]string{"theo": "no longer"})
	restore(unarchive, map[string]string{"theo": "Zoë & Ben"})

	p.apply(archive)
	p.wantMails(map[string]string{"rosa": "no longer", "theo": "no longer"})
	restore(unarchive+`; INSERT INTO bookings VALUES ('c1', 3, 'driver')`, map[string]string{"rosa": "Zoë & Ben", "theo": "Zoë & Ben"})
	restore(`DELETE FROM bookings WHERE supplier_id > 1`, map[string]string{"theo": "no longer"})
	restore(archive+`; DELETE FROM bookings; DELETE FROM items; DELETE FROM suppliers`, map[string]string{"rosa": "no longer"})
	p.lacks("contacts", "rosa@")
}

func TestOutboxMovesTheItemsOfACancelledWedding(t *testing.T) {
	t.Parallel()
	p := startLoadedProduct(t)
	p.commit(`ALTER TABLE weddings ADD status text DEFAULT 'planned';
		CREATE OR REPLACE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON weddings FOR EACH ROW
		EXECUTE FUNCTION wedsync.mirror('wedding', '{"id": "id", "start": "ceremony_time", "timeZone": "time_zone", "status": "status"}');
		INSERT INTO slots VALUES ('c1', 'bus', 'Bus', 'YEAR-06-12T10:00Z')`)
	p.commit(`UPDATE weddings SET status = 'cancelled'`)
	p.commit(`UPDATE slots SET at = at + '14 days'`)
	p.commit(`UPDATE weddings SET ceremony_time = ceremony_time + '14 days'`)
	p.wantDifferences()
	p.takeErrors()
	p.commit(`UPDATE weddings SET status = 'planned'`)
	p.has(p.get("weddings/c1/schedule/bus"), "-06-26T12:00")
	p.wantDifferences()
}
