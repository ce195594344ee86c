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

// removalMarkerBytes is about what a deleted wedding leaves in the index.
const removalMarkerBytes = 117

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

// logSizes returns the bytes in the parts of the log that follow the manual clock.
func (p *mirroredProduct) logSizes() map[string]uint64 {
	p.t.Helper()
	status, err := p.node.Journal.Status(p.t.Context())
	if err != nil {
		p.t.Fatal(err)
	}
	sizes := map[string]uint64{}
	for _, s := range status.Streams {
		switch s.Name {
		case "EV", "REC", "KV_answers": // their entries expire in real time
		case "WEDIX": // and so do its removal markers, which are much smaller than an entry
			sizes[s.Name] = s.Bytes - s.Messages*removalMarkerBytes
		default:
			sizes[s.Name] = s.Bytes
		}
	}
	return sizes
}

func TestLongTheLogLevelsOff(t *testing.T) {
	testkit.Integration(t)
	t.Parallel()
	p := startMirroredProduct(t, smallConfiguration)
	p.apply(withCouples, threeSuppliers)
	p.book("erased")
	p.has(p.send("", "POST", "/api/weddings/erased/erase", `{}`), `"dryRun":false`)
	p.book("shared")
	address := p.node.Registry.OwnedBy(map[string]string{"coupleId": "shared"})[0].ID
	p.has(p.send("", "PUT", "/api/mappings/news", `{"pattern":"couple:news:shared","targets":[{"integration":"`+address+`"}]}`), `"revision"`)
	var inThirdYear map[string]uint64
	for season := range 16 {
		p.book(fmt.Sprintf("w%02d", season))
		p.passSeason()
		if season == 8 {
			inThirdYear = p.logSizes()
		}
	}
	for name, size := range p.logSizes() {
		if size > inThirdYear[name]+700 { // less than one delete marker for each later wedding
			t.Errorf("%s grew from %d bytes in the third year to %d in the fifth", name, inThirdYear[name], size)
		}
	}
	p.lacks("contacts", "w00@")
	p.has(p.get("contacts"), "w12@", "w15@", "shared@", "rosa@")

	p.load()
	p.apply(`UPDATE bookings SET role = 'flowers'`)
	p.has(p.get("weddings/w00"), "refused")
	p.has(p.get("weddings/erased"), "refused")
	p.wantDifferences()

	p.apply(`DELETE FROM bookings WHERE wedding_id = 'w01'; DELETE FROM weddings WHERE id = 'w01'`)
	p.book("w01")
	p.has(p.get("contacts"), "w01@")
	p.wantDifferences()

	p.has(p.send("", "POST", "/api/weddings/w01/erase", `{}`), `"dryRun":false`)
	p.passSeason()
	p.load()
	p.has(p.get("weddings/w01"), "refused")
}
