package actors_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

func TestWeddingAdmitsOnlyParticipants(t *testing.T) {
	t.Parallel()
	for _, participant := range []bool{false, true} {
		t.Run(fmt.Sprint("participant=", participant), func(t *testing.T) {
			t.Parallel()
			n := start(t, suppliersDecide)
			sim := n.whatsapp(texts)
			florist := facts.Owner{facts.SupplierVar: "7"}
			if _, err := n.registry.PutMapping(t.Context(), event.Mapping{
				ID: "wa", Pattern: "supplier:dashboard:{supplierId}", Targets: []event.Target{{Integration: "wa", Recipients: []string{studio}}},
			}); err != nil {
				t.Fatal(err)
			}
			n.announce(news{payload: `"coupleName":"Lena & Ravi","venue":"Abbey"`, late: 2 * time.Hour})
			n.converged("lena4", "Abbey")
			record, place := facts.PrivateID("lena4", florist), "Abbey"
			if participant {
				if err := n.Weddings().SetParticipant(t.Context(), "lena4", team.Participant{ID: "7", Owner: florist}); err != nil {
					t.Fatal(err)
				}
				record, place = "lena4", "Mill"
			}
			own := news{channel: "supplier:dashboard:7", supplier: "7", payload: `"coupleId":"lena4",` + atMill}
			n.announce(own)
			n.results(1) // or its message could include the next event
			own.payload, own.late = `"coupleId":"lena4",`+atBarn, time.Hour
			n.announce(own)
			if reasons := byReason(n.results(2)); reasons["wa "+event.ReasonSuperseded] != 1 {
				t.Errorf("the deliveries ended as %v, want one superseded", reasons)
			}
			n.converged(record, "Mill")
			if w := n.converged("lena4", place); w.Admits(florist) != participant {
				t.Errorf("the participants are %+v", w.Participants)
			}
			if text := told(t, sim, 1)[0]; strings.Contains(text, "Ravi") != participant || !participant && strings.Contains(text, "Abbey") {
				t.Errorf("told %q", text)
			}
		})
	}
}

func TestWeddingAliasSharesWhatRecipientsHold(t *testing.T) {
	t.Parallel()
	n := start(t)
	d := n.desk("couple:**")
	n.announce(news{payload: `"weddingId":"w9",` + atMill})
	n.converged("w9", "Mill")
	n.announce(news{payload: atBarn, late: time.Hour})
	n.announce(news{payload: `"guestCount":70`})
	d.await("Mill 70")
}

// Two records exist, and events on two channels link them at the same time.
func TestWeddingRecordsMergeConcurrently(t *testing.T) {
	t.Parallel()
	n := start(t)
	for i := range 12 {
		a, b := fmt.Sprint("a", i), fmt.Sprint("b", i)
		n.announce(news{channel: "desk:" + a, payload: fmt.Sprintf(`"weddingId":%q,%s`, a, atMill)})
		n.announce(news{channel: "desk:" + b, payload: fmt.Sprintf(`"coupleId":%q,"guestCount":70`, b)})
		n.converged(a, "Mill")
		n.converged(b, "")
		n.announce(news{channel: "desk:" + a, payload: fmt.Sprintf(`"weddingId":%q,"coupleId":%q,"capacity":90`, a, b)})
		n.announce(news{channel: "desk:" + b, payload: fmt.Sprintf(`"weddingId":%q,"coupleId":%q,"room":"Loft"`, a, b)})
		for _, id := range []string{a, b} {
			n.record(id, func(w *wedding.Wedding) bool {
				v := w.View(nil)
				return w.Facts.Location() == "Mill, Loft" && v.GuestCount != nil && v.Capacity != nil && len(w.Aliases) == 1 && w.Named(a) && w.Named(b)
			})
		}
	}
}

func (n *node) fillWeddingStore() {
	n.t.Helper()
	var err error
	for i, size := 0, 256<<10; size >= 16; i++ {
		if _, err = n.journal.Weddings().Save(n.t.Context(), fmt.Sprint("filler", i), make([]byte, size), 0); err != nil {
			size /= 2
		}
	}
	if !errors.Is(err, journal.ErrFull) {
		n.t.Fatal(err)
	}
}

func TestWeddingStoreFullDoesNotStopDeliveries(t *testing.T) {
	t.Parallel()
	n := startAs(t, node{now: time.Now, weddingBytes: 4 << 20})
	d := n.desk("couple:**")
	n.fillWeddingStore()
	n.announce(news{payload: atBarn})
	n.announce(news{payload: atMill})
	d.await("Barn Mill")
	if _, err := n.Weddings().Get(t.Context(), "lena4"); !errors.Is(err, facts.ErrNotFound) {
		t.Errorf("reading the wedding: %v", err)
	}
}

func TestWeddingStoreFullDoesNotDelayAHandover(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := startAs(t, node{now: time.Now, weddingBytes: 4 << 20})
	d := n.desk("couple:**")
	arrived, release := d.stall("Barn", http.StatusOK)
	n.announce(news{payload: atBarn})
	arrived() // the wedding's actor has the attempt only in memory
	n.fillWeddingStore()
	release()
	n.announce(news{payload: atMill})
	d.await("Barn Mill")
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
	defer cancel()
	if err := n.Stop(ctx); err != nil || ctx.Err() != nil {
		t.Errorf("stopping: %v, %v", err, ctx.Err())
	}
}

func TestAFormerParticipantsEventCountsIfItWasAcceptedInTime(t *testing.T) {
	t.Parallel()
	n, lens := start(t, suppliersDecide), map[string]string{"supplierId": "lens"}
	n.connect("lens", newSink(t))
	first := n.statedAgo(0, "supplier:dashboard:lens:a", "hired", map[string]string{}, `{"coupleId":"c7","venue":"Barn"}`)
	n.storedWedding("c7", func(w *wedding.Wedding) bool { return w != nil && w.Admits(lens) })
	inTime := *first
	inTime.ID, inTime.Author, inTime.Payload = "in-time", lens, []byte(`{"coupleId":"c7","venue":"Mill"}`)
	inTime.AcceptedAt = n.now().UTC()
	inTime.OccurredAt = inTime.AcceptedAt
	if err := n.Weddings().Dismiss(t.Context(), "c7", "lens", nil); err != nil {
		t.Fatal(err)
	}
	if _, err := n.journal.Append(t.Context(), &inTime); err != nil {
		t.Fatal(err)
	}
	n.statedAgo(0, first.Channel, "too-late", lens, `{"coupleId":"c7","venue":"Hall"}`)

	at := func(place string) func(*wedding.Wedding) bool {
		return func(w *wedding.Wedding) bool { return w != nil && w.Facts[facts.Place].Current().Value == place }
	}
	n.storedWedding(facts.PrivateID("c7", lens), at("Hall"))
	if w := n.storedWedding("c7", at("Mill")); w.Admits(lens) {
		t.Error("her event has made her a participant again")
	}
}
