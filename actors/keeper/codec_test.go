package keeper_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/keeper"
	"github.com/wedsync/wedsync/actors/keeper/keepertest"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// largestWedding returns a wedding that has reached every limit, with text that does not compress. Each recipient has
// received the facts and its own booking, has dead letters, and waits for as many events as a wedding notes.
func largestWedding(t *testing.T, now time.Time) *wedding.Wedding {
	t.Helper()
	r := rand.New(rand.NewPCG(1, 2))
	random := func(n int, first rune, kinds int32) string {
		text := make([]rune, n)
		for i := range text {
			text[i] = first + r.Int32N(kinds)
		}
		return string(text)
	}
	words, name := func(n int) string { return random(n, '一', 20000) }, func(n int) string { return random(n, 'a', 26) }
	w, seq := &wedding.Wedding{V: event.Version, ID: "grand1"}, uint64(0)
	publish := func(eventType, payload string) event.Content {
		seq++
		at, st := now.Add(time.Duration(seq)*time.Minute), &facts.Statement{IDs: []string{w.ID}, Source: "webhook:" + name(64)}
		st.Read(&event.Event{Seq: seq, Channel: "plans:" + name(64), Type: eventType, Payload: []byte("{" + payload + "}"), OccurredAt: at, AcceptedAt: at}, nil)
		if w.Merge(now, st); len(st.Problems) > 0 {
			t.Fatal(st.Problems)
		}
		return st.Content(w.ID)
	}
	change := func() event.Content {
		payload := fmt.Sprintf(`"coupleName":%q,"venue":%q,"room":%q,"layout":%q,"guestCount":%d,"capacity":%[5]d,"timeZone":"Asia/Tokyo","schedule":[{"title":%q}],`+
			`"ceremonyTime":"2027-06-12T14:%02d:00+09:00","endTime":"2027-06-12T22:%02[7]d:00+09:00","setupTime":"2027-06-12T08:%02[7]d:00+09:00"`,
			words(200), words(200), words(200), words(200), 100+seq, words(2700), seq%60)
		for range 8 {
			payload += fmt.Sprintf(",%q:%q", name(8), name(8))
		}
		return publish("timeline.updated", payload)
	}
	for range 16 {
		w.Aliases = append(w.Aliases, name(event.MaxIDBytes))
	}
	var bookings []event.Content
	for range 100 {
		p := team.Participant{ID: name(64), Role: words(80), Name: words(200), Phone: random(40, '0', 10), Owner: facts.Owner{facts.SupplierVar: name(64)}}
		for range 16 {
			p.Channels = append(p.Channels, name(63)+":"+name(63)+":"+name(63)+":"+name(64))
		}
		if err := w.Staffing().Set(p, now); err != nil {
			t.Fatal(err)
		}
		bookings = append(bookings, publish("booking.confirmed", fmt.Sprintf(`"bookingId":%q,"supplierId":%q`, name(128), p.Owner[facts.SupplierVar])))
	}
	var changes []event.Content
	for range 3 + 64 {
		changes = append(changes, change())
	}
	for i := range 200 {
		to := w.Recipients.Ensure(tracking.Address{Integration: name(64), To: name(240) + "@example.org"})
		to.Owner, to.Personal = w.Participants[i/2].Owner, true
		for _, c := range []event.Content{bookings[i/2], changes[1], changes[0]} { // out of order, so that a correction is owed
			to.NoteDelivered(c, now)
		}
		to.Fail(changes[2], event.Dead, "attempts_exhausted")
		for _, c := range changes[3:] {
			to.Expect(c)
			to.Begin(c)
		}
	}
	for _, p := range w.Participants {
		if err := w.Book().Answer(p.PersonKey(), w.Version, answers.Answer{Declined: true, Comment: words(answers.MaxCommentChars), At: now}); err != nil {
			t.Fatal(err)
		}
	}
	return w
}

func TestLargestWeddingFits(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	now := time.Date(2027, 2, 1, 9, 0, 0, 0, time.UTC)
	store, w := keepertest.ServiceWithOneWedding(t, &now, "").Journal.Weddings(), largestWedding(t, now)
	saved, err1 := keeper.Encode(w)
	entry, err2 := event.Encode(w.Entry())
	_, err := store.Save(t.Context(), w.ID, saved, 0)
	if err := errors.Join(err, err1, err2, store.SaveEntry(t.Context(), w.ID, entry)); err != nil {
		t.Fatal(err)
	}
	read, err := keeper.Decode(saved)
	got, err1 := event.Encode(read)
	want, err2 := event.Encode(w)
	t.Logf("%d bytes are stored as %d", len(want), len(saved))
	if err := errors.Join(err, err1, err2); err != nil || !bytes.Equal(got, want) || len(read.Recipients[199].Pending) != 64 {
		t.Errorf("read %d bytes of %d: %v", len(got), len(want), err)
	}
}
