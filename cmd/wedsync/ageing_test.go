package main

import (
	"fmt"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/testkit"
)

const withCouples = `ALTER TABLE weddings ADD email text;
	CREATE OR REPLACE TRIGGER wedsync AFTER INSERT OR UPDATE OR DELETE ON weddings FOR EACH ROW EXECUTE FUNCTION wedsync.mirror('wedding',
		'{"id": "id", "couple": "couple", "start": "ceremony_time", "timeZone": "time_zone", "place": "venue", "coupleAddresses": "email"}')`

// book inserts a wedding that takes place in 30 days. Its couple's address begins with its ID.
func (p *mirroredProduct) book(id string) {
	p.t.Helper()
	p.commit(fmt.Sprintf(`INSERT INTO weddings VALUES ('%s', '%sT13:00Z', 'Europe/Oslo', 'Liv & Per %[1]s', 'Pier', '%[1]s@example.org');
		INSERT INTO bookings VALUES ('%[1]s', 1, 'florist')`, id, p.node.Now().AddDate(0, 0, 30).Format(time.DateOnly)))
}

// passSeason advances by 15 weeks. It also writes enough for the log to compact its files, as a larger population would.
func (p *mirroredProduct) passSeason() {
	p.t.Helper()
	for _, size := range []int{1 << 20, 1 << 20, 1 << 20, 1 << 20, 1 << 20, 1} {
		if _, err := configBucket(p.t, p.node).Put(p.t.Context(), "filler", make([]byte, size)); err != nil {
			p.t.Fatal(err)
		}
	}
	for range 3 {
		p.node.AdvanceTo(p.node.Now().AddDate(0, 0, 35))
	}
}

func TestLongTheLogLevelsOff(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	p := startMirroredProduct(t, smallConfiguration)
	p.apply(withCouples, threeSuppliers)
	p.book("erased")
	p.has(p.send("", "POST", "/api/weddings/erased/erase", `{}`), `"dryRun":false`)
	for season := range 16 {
		p.book(fmt.Sprintf("w%02d", season))
		p.passSeason()
		s, _ := p.node.Journal.Status(t.Context())
		line := ""
		for _, s := range s.Streams {
			line += fmt.Sprint(s.Name, " ", s.Messages, "/", s.Bytes, "  ")
		}
		t.Log(time.Now().Format(time.TimeOnly), line)
	}
	p.lacks("contacts", "w00@")
	p.has(p.get("contacts"), "w15@", "rosa@")

	p.load()
	p.apply(`UPDATE bookings SET role = 'flowers'`)
	p.has(p.get("weddings/w00"), "refused")
	p.has(p.get("weddings/erased"), "refused")
	p.wantDifferences()

	p.apply(`DELETE FROM bookings WHERE wedding_id = 'w01'; DELETE FROM weddings WHERE id = 'w01'`)
	p.book("w01")
	p.has(p.get("contacts"), "w01@")
	p.wantDifferences()
}
