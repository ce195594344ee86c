package analytics_test

import (
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
)

func TestErasureWithinAnAgency(t *testing.T) {
	t.Parallel()
	const address = "ida@flowers.test"
	store, conn := newStore(t)
	due, log := seasonEnd.Add(-time.Hour), newLog()
	for _, agency := range []string{"rose", "rose-2"} {
		wedding, quote := event.AgencyID(agency, "1"), "to "+address
		call := plan(agency, wedding, "slack", due)
		call.Agency, call.Attempts = agency, []event.Attempt{{Number: 1, StartedAt: due, Detail: quote}}
		log.append(call.delivered(time.Second),
			&event.Record{V: event.Version, Receipt: &event.Receipt{DeliveryID: call.ID, At: due, Detail: quote}},
			&event.Record{V: event.Version, Audit: &event.Audit{At: due, Actor: "key:" + agency, Detail: quote, Owner: event.AgencyOwner(agency)}})
		for _, participant := range []string{"ida", "kim"} {
			log.append(event.Confirmation{ID: agency + participant, At: due, Kind: "asked", WeddingID: wedding, Participant: participant}.Record("n"))
		}
	}
	recordLog(t, store, log)
	who, err := event.Person(address)
	if err != nil {
		t.Fatal(err)
	}
	who.Agency = "rose"
	who.AddAnswers("agency.rose.1/ida")

	var exported []string
	err = store.DataOf(t.Context(), who, func(_ string, row []byte) { exported = append(exported, string(row)) })
	if err != nil || len(exported) != 4 || strings.Contains(strings.Join(exported, ""), "rose-2") {
		t.Errorf("the export has %q: %v", exported, err)
	}
	if rows, left, err := store.Erase(t.Context(), who); err != nil || rows != 4 || left != 0 {
		t.Fatalf("erased %d rows and left %d: %v", rows, left, err)
	}
	checkRows(t, conn, "SELECT delivery_id FROM attempts WHERE detail != ''", "('rose-2')")
	checkRows(t, conn, "SELECT delivery_id FROM receipts WHERE detail != ''", "('rose-2')")
	checkRows(t, conn, "SELECT actor FROM audit WHERE detail != 'erased'", "('key:rose-2')")
	checkRows(t, conn, "SELECT wedding_id, count() FROM confirmations GROUP BY ALL", "('agency.rose-2.1',2) ('agency.rose.1',1)")

	t.Log("The agency's erasure finds a wedding that nobody names, such as a deleted one.")
	if err := store.EraseAgency(t.Context(), "rose"); err != nil {
		t.Fatal(err)
	}
	checkRows(t, conn, "SELECT DISTINCT wedding_id FROM confirmations", "('agency.rose-2.1')")
	checkRows(t, conn, "SELECT DISTINCT key FROM merge('^slo_(minutes|hours)$') WHERE key LIKE 'agency%'", "('agency.rose-2.1')")
	checkRows(t, conn, "SELECT actor, length(owner) FROM audit", "('erased',0) ('key:rose-2',1)")
}
