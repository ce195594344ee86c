package actors_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper/erasure"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/cluster/progress"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// statedAgo appends a timeline update that occurred some time ago. A nil author makes it an event of an earlier release.
func (n *node) statedAgo(ago time.Duration, channel, id string, author map[string]string, payload string) *event.Event {
	n.t.Helper()
	now := n.now().UTC()
	ev := &event.Event{
		V: event.Version, ID: id, Channel: channel, Type: "timeline.updated", Source: "api", Author: author,
		Payload: json.RawMessage(payload), OccurredAt: now.Add(-ago), AcceptedAt: now,
	}
	done, err := n.journal.Append(n.t.Context(), ev)
	if err != nil {
		n.t.Fatal(err)
	}
	ev.Seq = done.Seq
	return ev
}

// storedWedding waits until a record satisfies want, which gets nil if there is none.
func (n *node) storedWedding(id string, want func(*wedding.Wedding) bool) *wedding.Wedding {
	n.t.Helper()
	var w *wedding.Wedding
	testkit.Eventually(n.t, "the expected record of "+id, func() (string, bool) {
		var err error
		w, err = n.Weddings().Get(n.t.Context(), id)
		text, _ := json.Marshal(w)
		return fmt.Sprint(string(text), err), (err == nil || errors.Is(err, facts.ErrNotFound)) && want(w)
	})
	return w
}

func recordExists(w *wedding.Wedding) bool { return w != nil }
func recordIsGone(w *wedding.Wedding) bool { return w == nil }

func (n *node) awaitNoBacklog() {
	n.t.Helper()
	testkit.Eventually(n.t, "an empty backlog", func() (progress.Backlog, bool) {
		b, err := n.journal.Routing.Backlog(n.t.Context())
		return b, err == nil && len(b) == 0
	})
}

// asEarlierRelease stops routing during publish, and then leaves the marks of a release without weddings.
func (n *node) asEarlierRelease(publish func()) {
	n.t.Helper()
	n.awaitShards()
	n.placement.set("")
	n.awaitNoShards()
	n.shut()
	n.boot()
	publish()
	_, last, err1 := n.journal.Bounds(n.t.Context())
	marks, err2 := n.journal.KV(n.t.Context(), "routed")
	if err := errors.Join(err1, err2); err != nil {
		n.t.Fatal(err)
	}
	for shard := range n.journal.Shards() {
		if _, err := marks.Put(n.t.Context(), strconv.Itoa(shard), fmt.Appendf(nil, `{"v":1,"next":%d}`, last+1)); err != nil {
			n.t.Fatal(err)
		}
	}
	n.placement.set(n.name)
}

func TestWeddingsAreBuiltFromEventsOfAnEarlierRelease(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("lens", s)
	const lens, florist = "supplier:dashboard:lens:a", "supplier:dashboard:florist:a"
	at := func(couple string, hour int) string {
		return fmt.Sprintf(testkit.NextYear(`{"coupleId":%q,"ceremonyTime":"YYYY-05-05T%d:00:00Z"}`), couple, hour)
	}
	n.asEarlierRelease(func() {
		dead := n.statedAgo(time.Hour, lens, "dead", nil, at("c7", 11))
		n.statedAgo(time.Minute, lens, "current", nil, at("c7", 14))
		n.statedAgo(2*time.Hour, lens, "late", nil, at("c7", 10))
		n.statedAgo(0, florist, "hers", nil, at("c7", 20))
		n.statedAgo(0, florist, "product", map[string]string{}, at("c8", 12))
		lost := n.statedAgo(0, lens, "lost", nil, at("c9", 12))
		for _, ev := range []*event.Event{dead, lost} {
			d := event.Delivery{
				V: event.Version, ID: event.DeliveryID(lens, ev.ID, "lens"), EventID: ev.ID, EventSeq: ev.Seq, EventType: ev.Type, Channel: lens,
				Integration: "lens", Vendor: "studiocloud", Category: event.PhotographyCRM, AcceptedAt: ev.AcceptedAt,
			}
			if err := n.journal.AddDeadLetter(t.Context(), &event.DeadLetter{V: event.Version, Delivery: d, Event: *ev, EventSeq: ev.Seq, Reason: "refused"}); err != nil {
				t.Fatal(err)
			}
		}
		n.restart(func(c *actors.Config) {
			c.Publishers = func(channel string, _ time.Time) []map[string]string {
				if channel == florist {
					return []map[string]string{{"supplierId": "florist"}}
				}
				return nil
			}
		})
	})
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Timeout)
	defer cancel()
	testkit.Eventually(t, "the replay", func() (error, bool) {
		done, err := n.journal.Routing.BacklogUpgraded(ctx)
		return err, done
	})
	if _, err := n.Weddings().Get(ctx, "c9"); err != nil {
		t.Fatalf("the last event is missing after the replay: %v", err)
	}
	hers := facts.Owner{"supplierId": "florist"}
	if w := n.storedWedding("c7", recordExists); !strings.Contains(w.Facts.Start().Text, "T14:") || w.Admits(hers) || !w.Admits(facts.Owner{"supplierId": "lens"}) {
		t.Errorf("the wedding starts at %s and admits the florist: %t", w.Facts.Start().Text, w.Admits(hers))
	}
	n.storedWedding(facts.PrivateID("c7", hers), recordExists)
	if !n.storedWedding("c8", recordExists).Admits(hers) {
		t.Error("the product's own event did not make the florist a participant")
	}
	if got := s.receipts(); len(got) > 0 {
		t.Errorf("the upgrade sent %+v", got)
	}
	letters := n.letters(2)
	if _, err := n.Replay(t.Context(), letters[0].Seq); !errors.Is(err, submit.ErrSuperseded) {
		t.Errorf("replaying the outdated dead letter: %v", err)
	}
	if r := n.storedWedding("c9", recordExists).Recipients[0]; len(r.Delivered) > 0 || len(r.Failures) == 0 {
		t.Errorf("a dead letter counts as delivered: %+v", r)
	}
	if _, err := n.Replay(t.Context(), letters[1].Seq); err != nil {
		t.Errorf("replaying the current dead letter: %v", err)
	}
}

// While the record is damaged, an older value is delivered last. The record is rebuilt and the recipient corrected.
func TestDamagedWeddingIsRebuiltAndReconciled(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("lens", s)
	product := map[string]string{}
	n.statedAgo(0, "supplier:dashboard:lens:a", "new", product, testkit.NextYear(`{"coupleId":"c7","ceremonyTime":"YYYY-05-05T14:00:00Z","notes":"new"}`))
	n.results(1)
	n.restart()
	stored, err := n.journal.Weddings().Get(t.Context(), "c7")
	if err == nil {
		_, err = n.journal.Weddings().Save(t.Context(), "c7", []byte(`{"v":1,"facts":[`), stored.Revision)
	}
	if err != nil {
		t.Fatal(err)
	}
	n.statedAgo(time.Hour, "supplier:dashboard:lens:b", "old", product, testkit.NextYear(`{"coupleId":"c7","ceremonyTime":"YYYY-05-05T10:00:00Z","notes":"old"}`))
	var notes []string
	for _, r := range s.wait(t, 3) {
		notes = append(notes, r.note)
	}
	if !slices.Equal(notes, []string{"new", "old", "new"}) {
		t.Errorf("the studio got %q", notes)
	}
	n.awaitNoBacklog()
	n.storedWedding("c7", func(w *wedding.Wedding) bool {
		return w != nil && strings.Contains(w.Facts.Start().Text, "T14:") && w.Tracker().HasCurrent(w.Recipients[0], facts.Start) && len(w.Recipients[0].Pending) == 0
	})
	if n.counts("wedsync_wedding_unapplied_total") == 0 {
		t.Error("the metric counted nothing")
	}
}

func TestExpiredWeddingsAreDeleted(t *testing.T) {
	t.Parallel()
	var ahead atomic.Int64
	n := startAs(t, node{now: func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }})
	n.connect("lens", newSink(t))
	on := func(ids string, days int) string {
		return fmt.Sprintf(`{%s,"ceremonyTime":%q}`, ids, time.Now().AddDate(0, 0, days).Format(time.RFC3339))
	}
	product, stranger := map[string]string{}, facts.Owner{"supplierId": "band"}
	n.statedAgo(0, "supplier:dashboard:lens:a", "past", product, on(`"weddingId":"w1","coupleId":"c1"`, -403))
	n.statedAgo(0, "supplier:dashboard:lens:a", "upcoming", product, on(`"coupleId":"c2"`, 6))
	n.statedAgo(0, "supplier:dashboard:band:a", "private", stranger, on(`"coupleId":"c2"`, -403))
	n.results(2)
	expired := []string{"w1", "c1", facts.PrivateID("c2", stranger)}
	for _, id := range expired {
		n.storedWedding(id, recordExists)
	}
	n.storedWedding("c2", func(w *wedding.Wedding) bool { return w != nil && len(w.Recipients) == 1 })
	if err := n.registry.Delete(t.Context(), "lens"); err != nil {
		t.Fatal(err)
	}
	ahead.Store(int64(time.Hour))
	n.storedWedding("c2", func(w *wedding.Wedding) bool { return w != nil && len(w.Recipients) == 0 })
	for _, id := range expired { // the date may be a typo, so the last change counts too
		n.storedWedding(id, recordExists)
	}
	ahead.Store(int64(403 * 24 * time.Hour))
	for _, id := range expired {
		n.storedWedding(id, recordIsGone)
	}
	n.storedWedding("c2", recordExists)
	if _, err := n.journal.Weddings().Get(t.Context(), "c1"); err == nil {
		t.Error("the alias remains")
	}
}

func TestErasureFollowsAliases(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := start(t)
	product, stranger := map[string]string{}, facts.Owner{"supplierId": "band"}
	n.statedAgo(0, "plans:a", "both", product, `{"weddingId":"w1","coupleId":"c1","venue":"Barn"}`)
	n.storedWedding("c1", func(w *wedding.Wedding) bool { return w != nil && w.ID == "w1" })
	n.statedAgo(0, "plans:a", "one", product, `{"weddingId":"w1","guestCount":80}`)
	n.statedAgo(0, "plans:a", "private", stranger, `{"weddingId":"w1","guestCount":5}`)
	n.statedAgo(0, "plans:a", "other", product, `{"weddingId":"w2","venue":"Loft"}`)
	n.storedWedding("w2", recordExists)
	testkit.EventuallyEqual(t, "the changes on the couple's channel", 2, func() int { return len(n.history("couple:updates:w1")) })

	var exported []string
	what := erasure.Erase{Wedding: "c1", Only: true, Found: func(kind string, _ []byte) { exported = append(exported, kind) }}
	if _, _, err := n.Erase(t.Context(), what); err != nil || !slices.Equal(exported, []string{"events", "events", "events", "events", "events", "weddings", "weddings"}) {
		t.Errorf("the export has %q, %v", exported, err)
	}
	interrupted := errors.New("interrupted")
	removed, _, err := n.Erase(t.Context(), erasure.Erase{Wedding: "c1", Finish: func(context.Context) error { return interrupted }})
	if removed.Events != 5 || !errors.Is(err, interrupted) {
		t.Fatalf("removed %+v, %v", removed, err)
	}
	if err := n.journal.Weddings().Erase(t.Context(), "c1"); err != nil { // as if it had stopped even later
		t.Fatal(err)
	}
	n.restart()
	before := n.now()
	var counts [2]int
	_, _, err = n.Erase(t.Context(), erasure.Erase{Wedding: "c1", CountWeddings: func(removed, left int) { counts = [2]int{removed, left} }})
	if err != nil || counts != [2]int{2, 0} {
		t.Errorf("removed and left are %v, %v", counts, err)
	}

	n.statedAgo(0, "plans:a", "first", product, `{"weddingId":"w3","venue":"Pier"}`)
	underWay := &event.Event{V: event.Version, ID: "under-way", Channel: "plans:a", Type: "timeline.updated", Source: "api", AcceptedAt: before, Payload: []byte(`{"weddingId":"w1","venue":"Barn"}`)}
	if _, err := n.journal.Append(t.Context(), underWay); err != nil {
		t.Fatal(err)
	}
	n.statedAgo(0, "plans:a", "last", product, `{"weddingId":"w4","venue":"Pier"}`)
	n.storedWedding("w4", recordExists)
	for _, id := range []string{"w1", "c1", facts.PrivateID("w1", stranger)} {
		n.storedWedding(id, recordIsGone)
	}
	n.storedWedding("w2", recordExists)
	n.statedAgo(0, "plans:a", "again", product, `{"coupleId":"c1","venue":"Park"}`)
	n.storedWedding("c1", recordExists)
}

func TestErasingAPersonScrubsWeddings(t *testing.T) {
	t.Parallel()
	n := start(t)
	const address = "ines@flowers.example"
	w := &wedding.Wedding{V: event.Version, ID: "c1", Changed: time.Now()}
	st := &facts.Statement{Source: "client:" + address}
	st.Read(&event.Event{Seq: 1, Type: "timeline.updated", AcceptedAt: time.Now(), Payload: []byte(`{"venue":"Barn","schedule":[{"title":"Call ` + address + `"}]}`)}, nil)
	w.Merge(time.Now(), st)
	w.Staffing().Set(team.Participant{ID: "9", Name: "Ines <" + address + ">", Owner: facts.Owner{"supplierId": "9"}}, time.Now())
	for _, to := range []string{address, "paul@band.example"} {
		w.Recipients.Ensure(tracking.Address{Integration: "mail", To: to}).NoteDelivered(st.Content("c1"), time.Now())
	}
	data, err := event.Encode(w)
	if err == nil {
		_, err = n.journal.Weddings().Save(t.Context(), "c1", data, 0)
	}
	if err != nil {
		t.Fatal(err)
	}
	var exported string
	_, _, err = n.Erase(t.Context(), erasure.Erase{Person: address, Only: true, Found: func(_ string, data []byte) { exported += string(data) }})
	if err != nil || !strings.Contains(exported, `"recipient"`) || strings.Contains(exported, "Barn") || strings.Contains(exported, "paul") {
		t.Errorf("the export is %s, %v", exported, err)
	}
	if _, _, err := n.Erase(t.Context(), erasure.Erase{Person: strings.ToUpper(address)}); err != nil {
		t.Fatal(err)
	}
	stored, err := n.journal.Weddings().Get(t.Context(), "c1")
	if text := string(stored.Data); err != nil || strings.Contains(text, "ines@") || !strings.Contains(text, "paul@") {
		t.Errorf("the record is %s, %v", text, err)
	}
	after := n.storedWedding("c1", recordExists)
	if _, err := json.Marshal(after.View(nil)); err != nil || after.Facts.Location() != "Barn" || after.Version <= w.Version || len(after.Participants.Active()) != 1 {
		t.Errorf("the wedding is %+v, %v", after.View(nil), err)
	}
}

// Earlier versions of a record stay in the log's files until they are rewritten; see docs/reference/personal-data.md.
func TestErasureOverwritesTheWeddingOnDisk(t *testing.T) {
	t.Parallel()
	n := start(t)
	// On the couple's channel, nothing is passed on, so each record has only one version.
	n.statedAgo(0, "couple:updates:c1", "theirs", map[string]string{}, `{"coupleId":"c1","coupleName":"Quillon"}`)
	n.statedAgo(0, "couple:updates:c2", "other", map[string]string{}, `{"coupleId":"c2","coupleName":"Zephyrine"}`)
	n.storedWedding("c1", recordExists)
	n.storedWedding("c2", recordExists)
	filesWith := func(text string) (count int) {
		for _, stream := range []string{"WED", "WEDIX"} {
			err := filepath.WalkDir(n.dir, func(path string, _ fs.DirEntry, err error) error {
				if err != nil || !strings.HasSuffix(filepath.Dir(path), filepath.Join("streams", stream, "msgs")) {
					return nil
				}
				if data, _ := os.ReadFile(path); strings.Contains(string(data), text) {
					count++
				}
				return nil
			})
			if err != nil {
				t.Fatal(err)
			}
		}
		return count
	}
	if _, _, err := n.Erase(t.Context(), erasure.Erase{Wedding: "c1"}); err != nil {
		t.Fatal(err)
	}
	if erased, kept := filesWith("Quillon"), filesWith("Zephyrine"); erased != 0 || kept != 2 {
		t.Errorf("%d files have the erased couple and %d have the other; want 0 and 2", erased, kept)
	}
}

func TestCouplesExportHasNoAnswersOrSecrets(t *testing.T) {
	t.Parallel()
	n := start(t)
	record, _ := event.Encode(&wedding.Wedding{
		V: event.Version, ID: "c1", Changed: n.now(), Secrets: []string{"hidden-secret"},
		Participants: []*team.Participant{{ID: "band", Name: "Brass Five", Owner: facts.Owner{"supplierId": "band"}}},
		People:       map[string]*answers.Person{"supplierId=band": {Answer: &answers.Answer{Declined: true, Comment: "hidden-comment"}}},
	})
	if _, err := n.journal.Weddings().Save(t.Context(), "c1", record, 0); err != nil {
		t.Fatal(err)
	}
	var exported string
	_, _, err := n.Erase(t.Context(), erasure.Erase{Wedding: "c1", Only: true, Found: func(_ string, item []byte) { exported += string(item) }})
	if err != nil || !strings.Contains(exported, "Brass Five") || strings.Contains(exported, "hidden") {
		t.Errorf("the export has %s, %v", exported, err)
	}
}
