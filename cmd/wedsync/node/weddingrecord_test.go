package node_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/cluster/journal"
	"github.com/wedsync/wedsync/cluster/progress"
	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
	"github.com/wedsync/wedsync/cmd/wedsync/node"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// Each seed numbers five weddings and their couples from the same six numbers. Every wedding is described by events that
// name the wedding, the couple or both, in any order. With an odd seed, the events are routed concurrently.
func TestNumberedWeddingsNeverMix(t *testing.T) {
	t.Parallel()
	const weddings, numbers = 5, 6
	a := openAgency(t)
	for seed := range 24 {
		r := rand.New(rand.NewPCG(uint64(seed), 0))
		ws, cs := r.Perm(numbers)[:weddings], r.Perm(numbers)[:weddings]
		id := func(n int) string { return strconv.Itoa(100*(seed+1) + n) }
		var events [][2]string
		for i := range weddings {
			w, c := id(ws[i]), id(cs[i])
			events = append(events,
				[2]string{"desk:n" + w, fmt.Sprintf(`"weddingId":%s,"venue":"Hall %d"`, w, i)},
				[2]string{"couple:updates:" + c, fmt.Sprintf(`"guestCount":%d`, 10+i)},
				[2]string{"wedding:updates:" + w, fmt.Sprintf(`"capacity":%d`, 50+i)},
				[2]string{"supplier:dashboard:s" + w, fmt.Sprintf(`"coupleId":%q,"ceremonyTime":%q`, c, a.day(10+seed))},
				[2]string{[]string{"couple:updates:" + c, "desk:n" + w}[r.IntN(2)], fmt.Sprintf(`"weddingId":%q,"coupleId":%s,"coupleName":"Pair%d"`, w, c, i)})
		}
		r.Shuffle(len(events), func(i, j int) { events[i], events[j] = events[j], events[i] })
		for _, e := range events {
			status, text := a.tryUnsettled("POST /api/channels/"+e[0]+"/publish", `{"type":"timeline.updated","payload":{%s}}`, e[1])
			if status != http.StatusAccepted {
				t.Fatalf("publishing %v: %d %s", e, status, text)
			}
			if seed%2 == 0 {
				a.Settle()
			}
		}
		a.flush()
		expect := func(name string, i, guests int) {
			t.Helper()
			want := fmt.Sprintf("%s [%s] Pair%d Hall %[3]d %d %d [s%[1]s]", id(ws[i]), id(cs[i]), i, guests, 50+i)
			w, err := a.System.Weddings().Get(t.Context(), name)
			if err != nil {
				t.Fatalf("seed %d: %s after %v: %v", seed, name, events, err)
			}
			v, suppliers := w.View(nil), []string{}
			for _, p := range w.Participants.Active() {
				suppliers = append(suppliers, p.ID)
			}
			got := fmt.Sprintf("%s %v %s %s %s %s %v", v.WeddingID, v.CoupleIDs, v.Couple, v.Place, v.Facts["guestCount"].Value, v.Facts["capacity"].Value, suppliers)
			if got != want {
				t.Fatalf("seed %d: %s is %s after %v, want %s", seed, name, got, events, want)
			}
		}
		for i := range weddings {
			expect("wedding:"+id(ws[i]), i, 10+i)
		}
		for i := range weddings {
			a.call("PATCH /api/weddings/"+[]string{"couple:" + id(cs[i]), "wedding:" + id(ws[i])}[r.IntN(2)], `{"guestCount":%d}`, 20+i)
		}
		for i := range weddings {
			expect("wedding:"+id(ws[i]), i, 20+i)
			expect("couple:"+id(cs[i]), i, 20+i)
			if !slices.Contains(ws, cs[i]) {
				expect(id(cs[i]), i, 20+i)
			}
		}
		day := a.day(10 + seed)[:len(time.DateOnly)]
		testnode.ExpectEqual(a.Node, fmt.Sprint("the weddings of seed ", seed), weddings, func() int { return len(a.get("weddings?from=" + day + "&to=" + day).Items) })
	}
}

func TestSurplusAliasIsAProblem(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	for i := range 17 {
		a.emit("desk:north", "timeline.updated", 0, `"weddingId":"w5","coupleId":"crm-%d","guestCount":%[1]d`, i+1)
		if w := a.get("weddings/w5"); (len(w.Problems) > 0) != (i == 16) || i == 16 && !strings.Contains(w.Problems[0].Detail, "crm-17") {
			t.Fatalf("with %d couple IDs: %s", i+1, w.text)
		}
	}
}

func TestRepeatedValueIsNoStatement(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	for i, change := range []string{`{"place":"Lighthouse"}`, `{"couple":"Noor & Samir"}`, `{"schedule":[{"title":"Toasts"}]}`, `{"status":"cancelled"}`} {
		for j, editor := range []agency{a, a.asSupplier("cake")} {
			id := fmt.Sprint("r", i, "-", j)
			a.book(id)
			editor.call("PATCH /api/weddings/"+id, "%s", change)
			if w := a.get("weddings/" + id); strings.Contains(w.text, `"fact":"start"`) {
				t.Errorf("%s raised a conflict about the start: %s", change, w.text)
			}
			a.emit("couple:updates:"+id, "timeline.updated", 20*time.Minute, `"ceremonyTime":%q`, a.day(47))
			if w := a.get("weddings/" + id); w.Start != a.day(47) || strings.Contains(w.text, `"fact":"start"`) {
				t.Errorf("after %s and a delayed move: %s", change, w.text)
			}
		}
	}
	a.book("r9") // a value that the planner has set does win
	a.call("PATCH /api/weddings/r9", `{"start":%q}`, a.day(41))
	if a.emit("couple:updates:r9", "wedding.date_changed", 20*time.Minute, `"ceremonyTime":%q`, a.day(47)); a.get("weddings/r9").Start != a.day(41) {
		t.Error("a delayed move replaced a newer one")
	}
}

func TestPreflightListsAMovedWeddingUntilEverybodyKnows(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	a.book("m1")
	a.call("PATCH /api/weddings/m1", `{"start":%q}`, a.day(300))
	for _, supplier := range []string{"cake", "band"} {
		if _, got := a.try("GET /api/preflight?days=45", ""); !strings.Contains(got, `"movedFrom":"`+a.day(40)) || !strings.Contains(got, `"row":"`+supplier) {
			t.Fatalf("before %s knows: %s", supplier, got)
		}
		a.call("POST /api/weddings/m1/recipients/"+supplier+"/confirm", "{}")
	}
	if status, got := a.try("GET /api/preflight?days=45", ""); status != http.StatusOK || strings.Contains(got, `"m1"`) {
		t.Errorf("after both have confirmed: %s", got)
	}
}

// fillWeddingStore saves records named filler0, filler1 and so on until no wedding can be saved.
func (a agency) fillWeddingStore() (fillers int) {
	a.t.Helper()
	for size := 256 << 10; size >= 16; fillers++ {
		if _, err := a.Journal.Weddings().Save(a.t.Context(), fmt.Sprint("filler", fillers), make([]byte, size), 0); errors.Is(err, journal.ErrFull) {
			size /= 2
		} else {
			a.must(err)
		}
	}
	return fillers
}

// awaitBacklog waits until the weddings have the events that they missed. The pauses between attempts take real time.
func (a agency) awaitBacklog() {
	a.t.Helper()
	testkit.Eventually(a.t, "an empty backlog", func() (progress.Backlog, bool) {
		a.flush()
		backlog, err := a.Journal.Routing.Backlog(a.t.Context())
		return backlog, err == nil && len(backlog) == 0
	})
}

func TestPatchWithAFullStore(t *testing.T) {
	t.Parallel()
	a := openAgency(t, func(c *node.Config) { c.Log.WeddingBytes = 16 << 20 })
	a.book("f1")
	store, fillers := a.Journal.Weddings(), a.fillWeddingStore()
	for _, c := range []struct {
		id, change     string
		status, events int
	}{
		{"f1", `{"place":"Glasshouse"}`, http.StatusAccepted, 3},
		{"f1", `{"place":"Glasshouse"}`, http.StatusOK, 0},
		{"f1", `{"place":"Quarry","guestCount":-4}`, http.StatusUnprocessableEntity, 0},
		{"f1", `{"place":"Boathouse","guestCount":64}`, http.StatusAccepted, 6},
		{"f2", `{"couple":"Ola & Per"}`, http.StatusAccepted, 1},
		{"f2", `{"couple":"Ola & Per"}`, http.StatusOK, 0},
	} {
		before := len(a.published(c.id))
		status, text := a.try("PATCH /api/weddings/"+c.id, "%s", c.change)
		if events := len(a.published(c.id)) - before; status != c.status || events != c.events || strings.Contains(text, `"pending":true`) != (status == http.StatusAccepted) {
			t.Errorf("%s %s published %d events: %d %s", c.id, c.change, events, status, text)
		}
	}
	for i := range fillers {
		a.must(store.Delete(t.Context(), fmt.Sprint("filler", i)))
	}
	a.awaitBacklog()
	a.awaitWedding("f1", func(w reply) bool { return w.Place == "Boathouse" && w.GuestCount != nil })
	a.awaitWedding("f2", func(w reply) bool { return w.Couple == "Ola & Per" })
}

func TestUnappliedEventsRaiseAnIncident(t *testing.T) {
	t.Parallel()
	a := openAgency(t)
	awaitIncidents := func(want string) {
		t.Helper()
		testkit.EventuallyEqual(t, "the incidents", want, func() (ids string) { // the catch-up also waits in real time
			a.AdvanceTo(a.Now().Add(time.Minute))
			for _, incident := range a.get("incidents").Items {
				if kind, ok := strings.CutPrefix(incident.ID, "unapplied:"); ok {
					ids += kind
				}
			}
			return ids
		})
	}
	gone, store := a.emit("couple:updates:u0", "note.added", 0, "").Seq, a.Journal.Weddings()
	for id, other := range map[string]string{"u1": "u2", "u2": "u1"} { // no event can be applied to these
		_, err := store.Save(t.Context(), id, fmt.Appendf(nil, `{"v":1,"id":%q,"aliasOf":%q}`, id, other), 0)
		a.must(err)
	}
	a.emit("couple:updates:u1", "wedding.cancelled", 0, "")
	awaitIncidents("stuck")
	a.must(errors.Join(store.Delete(t.Context(), "u2"), store.Delete(t.Context(), "u1")))
	a.awaitBacklog()
	a.awaitWedding("u1", func(w reply) bool { return w.Status == "cancelled" })
	awaitIncidents("")

	a.call("POST /api/weddings/u0/erase", "{}") // it removes the oldest event
	a.must(a.Journal.Routing.AddToBacklog(t.Context(), progress.Span{From: gone, To: gone, Cause: progress.Missed}))
	awaitIncidents("dropped")
}

func TestReplayLosesNoField(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		receipts   []string // of the dead letters, whose guest counts are 71, 72 and 73
		later      bool     // 90 guests are delivered before the replay
		want       string
		superseded int
	}{
		"different":            {[]string{"A", "B", "C"}, false, "71/A 72/B 73/C", 0},
		"different, corrected": {[]string{"A", "B", "C"}, true, "90/Z 71/A 72/B 73/C 90/Z", 0},
		"identical":            {[]string{"A", "A", "A"}, false, "73/A", 2},
		"partly identical":     {[]string{"A", "B", "B"}, false, "71/A 73/B", 1},
		"already delivered":    {[]string{"Z", "Z", "Z"}, true, "90/Z", 3},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := openAgency(t)
			l := a.ledger("ledger", "couple:updates:*")
			for i, receipt := range c.receipts {
				a.emit("couple:updates:d1", "guest_count.changed", 0, `"guestCount":%d,"receipt":%q`, 71+i, receipt)
			}
			if l.setOpen(); c.later {
				a.emit("couple:updates:d1", "guest_count.changed", 0, `"guestCount":90,"receipt":"Z"`)
			}
			if r := a.call("POST /api/dead-letters/replay", "{}"); len(r.Items) != 3 || r.Superseded != c.superseded {
				t.Errorf("the replay returned %s", r.text)
			}
			want := strings.Fields(c.want)
			testnode.Expect(a.Node, c.want, func() (string, bool) { // a correction may also follow each of the replays
				got := strings.Fields(l.entries())
				distinct := func(all []string) []string { return slices.Compact(slices.Sorted(slices.Values(all))) }
				return l.entries(), slices.Equal(distinct(got), distinct(want)) && got[len(got)-1] == want[len(want)-1]
			})
		})
	}
}
