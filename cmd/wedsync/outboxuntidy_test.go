package main

import "testing"

// A product changes the status and the date independently, and keeps the date of a postponed wedding in its row.
func TestOutboxFollowsAStatusColumn(t *testing.T) {
	t.Parallel()
	p := startMirroredProduct(t)
	p.commit(`ALTER TABLE weddings ADD status text DEFAULT 'planned';
		CREATE OR REPLACE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON weddings FOR EACH ROW
		EXECUTE FUNCTION wedsync.mirror('wedding', '{"id": "id", "couple": "couple", "start": "ceremony_time", "timeZone": "time_zone", "status": "status"}');
		INSERT INTO weddings VALUES ('c1', 'YEAR-06-12T15:00:00+02:00', 'Europe/Berlin', 'Zoë & Ben');
		INSERT INTO weddings VALUES ('c2', 'YEAR-06-12T15:00:00+02:00', 'Europe/Berlin', 'Ada & Bo', NULL, 'postponed')`)
	for _, step := range []struct{ change, status, start string }{
		{"status = 'postponed'", `"postponed":true`, ""},
		{"status = 'planned'", `"planned"`, "-06-12T15:00"},
		{"status = 'cancelled'", `"cancelled"`, "-06-12T15:00"},
		{"ceremony_time = ceremony_time + '7 days'", `"cancelled"`, "-06-12T15:00"},
		{"status = 'planned'", `"planned"`, "-06-19T15:00"},
		{"status = 'cancelled'", `"cancelled"`, "-06-19T15:00"},
		{"status = 'postponed'", `"postponed":true`, ""},
		{"ceremony_time = ceremony_time + '7 days'", `"postponed":true`, ""},
		{"status = 'planned'", `"planned"`, "-06-26T15:00"},
		{"status = 'cancelled'", `"cancelled"`, "-06-26T15:00"},
		{"ceremony_time = NULL", `"cancelled"`, "-06-26T15:00"},
		{"status = 'planned'", `"postponed":true`, ""},
	} {
		p.commit("UPDATE weddings SET " + step.change + " WHERE id = 'c1'")
		p.has(p.get("weddings/c1"), step.status, step.start)
	}
	p.commit("UPDATE weddings SET status = 'planned' WHERE id = 'c2'")
	p.has(p.get("weddings/c2"), "-06-12T15:00")
	p.takeErrors()

	p.commit("UPDATE weddings SET status = 'tentative', ceremony_time = ceremony_time + '1 hour' WHERE id = 'c2'")
	p.has(p.get("weddings/c2"), "-06-12T15:00")
	p.takeErrors("tentative")
}

func TestOutboxAppliesTheValidFieldsOfARow(t *testing.T) {
	t.Parallel()
	p := startMirroredProduct(t)
	p.commit(threeSuppliers + juneWedding)
	p.wantMails(map[string]string{"rosa": "Zoë & Ben", "theo": "Zoë & Ben"})
	p.commit(`SELECT wedsync.set_wedding('c1', '{"place": "Barn", "guestCount": -3, "timeZone": "Mars/Olympus"}');
		SELECT wedsync.set_contact('4', '{"name": "Max", "email": "max@example.org", "mobile": "+491712345678"}');
		INSERT INTO bookings VALUES ('c1', 4, 'driver')`)
	p.wantMails(map[string]string{"rosa": "Barn", "theo": "Barn", "max": "Zoë & Ben"})
	p.has(p.db.value(`SELECT string_agg(error, ' ') FROM wedsync.outbox`), "guestCount", "Mars/Olympus", "mobile")
	p.takeErrors("the other fields have taken effect", "the other fields have taken effect")
}

func TestOutboxKeepsASupplierUntilHerLastBookingEnds(t *testing.T) {
	t.Parallel()
	p := startMirroredProduct(t)
	p.commit(`ALTER TABLE bookings ADD status text DEFAULT 'booked';` + readDocument(t, "build/database.md").blocks["pgsql"][0] + `
		CREATE OR REPLACE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON bookings FOR EACH ROW
		EXECUTE FUNCTION wedsync.mirror('participant', '{"wedding": "wedding_id", "id": "booked_supplier", "role": "role"}');` + threeSuppliers + juneWedding)
	p.wantMails(map[string]string{"rosa": "Zoë & Ben", "theo": "Zoë & Ben"})

	p.commit(`INSERT INTO bookings VALUES ('c1', 2, 'DJ'), ('c1', 2, 'lights');
		UPDATE bookings SET status = 'cancelled' WHERE role = 'band';
		DELETE FROM bookings WHERE role = 'lights'`)
	p.has(p.get("weddings/c1/participants/2"), `"DJ"`)
	p.wantMails(map[string]string{})

	p.commit(`UPDATE bookings SET status = 'cancelled' WHERE role = 'DJ'; DELETE FROM items WHERE supplier_id = 2`)
	p.wantMails(map[string]string{"theo": "no longer needed"})
	p.takeErrors()
}
