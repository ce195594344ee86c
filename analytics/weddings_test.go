package analytics_test

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
)

func copyWeddings(t *testing.T, store *analytics.Store, weddings ...*model.Wedding) {
	t.Helper()
	if err := store.CopyWeddings(t.Context(), func(_ context.Context, found func(*model.Wedding) error) (err error) {
		for _, w := range weddings {
			err = errors.Join(err, found(w))
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
}

func TestCopyWeddings(t *testing.T) {
	t.Parallel()
	store, conn := newStore(t)
	start := time.Date(2027, 6, 12, 0, 30, 0, 0, time.FixedZone("", 2*3600))
	first := model.Wedding{
		Key: "k1", IDs: []string{"w1", "c1"}, Couple: "Ana & Ben", Guests: new(int64(80)), Start: start.Format(time.RFC3339), StartsAt: start, OverAt: start.Add(time.Hour),
		Participants: []model.Participant{{ID: "42", Name: "Rosa", Confirmed: true, AnsweredAt: &start}, {ID: "43", Name: "Uwe"}},
	}
	copyWeddings(t, store, &first, &model.Wedding{Key: "k2", IDs: []string{"w2"}})
	checkRows(t, conn, "SELECT wedding_id, guests, date, starts_at, participants, confirmed FROM weddings WHERE agency = ''",
		"('w1',80,'2027-06-12','2027-06-11 22:30:00',2,1) ('w2',NULL,NULL,NULL,0,0)")
	checkRows(t, conn, "SELECT name, answered_at FROM participants WHERE agency = '' AND role = ''", "('Rosa','2027-06-11 22:30:00') ('Uwe',NULL)")

	t.Log("Only the outdated rows are replaced or deleted.")
	copyWeddings(t, store, &first, &model.Wedding{Key: "k2", Couple: "kept"}, &model.Wedding{Key: `k'3\é`})
	first.Couple = "changed"
	changes := func(_ context.Context, copied []string, since time.Time, found func(*model.Wedding) error) ([]string, error) {
		if len(copied) != 3 || time.Since(since).Abs() > time.Hour {
			t.Errorf("the copy of %v has %q", since, copied)
		}
		return []string{"k1", `k'3\é`}, found(&first)
	}
	if err := store.RecopyWeddings(t.Context(), changes); err != nil {
		t.Fatal(err)
	}
	checkRows(t, conn, "SELECT key, couple FROM wedding_copies", "('k1','changed') ('k2','kept')")

	t.Log("A copy leaves no earlier row.")
	many := make([]*model.Wedding, 5000)
	for i := range many {
		many[i] = &model.Wedding{Key: strconv.Itoa(i), IDs: []string{strconv.Itoa(i)}}
	}
	copyWeddings(t, store, many...)
	checkRows(t, conn, "SELECT count(), countIf(key LIKE 'k%') FROM wedding_copies", "(5000,0)")
	copyWeddings(t, store)
	checkRows(t, conn, "SELECT count() FROM wedding_copies", "(0)")
}
