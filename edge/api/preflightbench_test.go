package api_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/answers"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/readiness"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

const (
	seasonWeddings  = 10_000
	seasonDays      = 182
	seasonSuppliers = 5_000
	seasonPeople    = 20 // at each wedding
)

// seasonWedding returns a wedding whose start has moved once. Everybody has the new time, and nine in ten have confirmed.
func seasonWedding(number int, now time.Time) (*wedding.Wedding, error) {
	w := &wedding.Wedding{V: event.Version, ID: fmt.Sprint("c", number)}
	day := now.UTC().AddDate(0, 0, 1+number%seasonDays).Format(time.DateOnly)
	var last facts.Statement
	for i, hour := range []string{"15", "16"} {
		last = facts.Statement{IDs: []string{w.ID}, Source: "api", Channel: "couple:updates:" + w.ID}
		last.Read(&event.Event{
			Seq: uint64(2*number + i + 1), Channel: last.Channel, Type: "timeline.updated", OccurredAt: now, AcceptedAt: now,
			Payload: fmt.Appendf(nil, `{"coupleName":"Couple %d","ceremonyTime":"%sT%s:00:00+02:00","venue":"Old Mill","guestCount":80}`, number, day, hour),
		}, nil)
		w.Merge(now, &last)
	}
	for i := range seasonPeople {
		id := fmt.Sprint("s", i+seasonPeople*rand.N(seasonSuppliers/seasonPeople))
		p := team.Participant{ID: id, Role: "florist", Name: "Supplier " + id, Owner: facts.Owner{"supplierId": id}, Channels: []string{"supplier:dashboard:" + id}}
		if err := w.Staffing().Set(p, now); err != nil {
			return nil, err
		}
		r := w.Recipients.Ensure(tracking.Address{Integration: id, To: id + "@suppliers.example"})
		r.Owner, r.Personal, r.DeliveredAt = p.Owner, true, now
		r.Stated(event.Content{Facts: last.Facts})
		if i%10 > 0 {
			if err := w.Book().Answer(p.PersonKey(), w.Version, answers.Answer{Via: "link", At: now}); err != nil {
				return nil, err
			}
		}
	}
	w.Queue().Sent(w.Notified)
	return w, nil
}

// BenchmarkPreflight measures GET /api/preflight for a week of a season.
func BenchmarkPreflight(b *testing.B) {
	n, ctx := start(b, withWeddings(b, true)), b.Context()
	_, err := n.registry.Put(ctx, event.Integration{ID: "mail", Vendor: "email", Settings: json.RawMessage(`{"host":"127.0.0.1","from":"office@planner.example","to":"office@planner.example"}`)})
	must(b, err)
	var g errgroup.Group
	g.SetLimit(64)
	for i := range seasonSuppliers {
		g.Go(func() error {
			id := fmt.Sprint("s", i)
			in := event.Integration{ID: id, Vendor: "email", Account: "mail", Owner: map[string]string{"supplierId": id}, Settings: fmt.Appendf(nil, `{"to":"%s@suppliers.example"}`, id)}
			_, err := n.registry.Put(ctx, in)
			if err == nil {
				_, err = n.registry.PutMapping(ctx, event.Mapping{ID: id, Pattern: "supplier:dashboard:" + id, Targets: []event.Target{{Integration: id}}})
			}
			return err
		})
	}
	for i := range seasonWeddings {
		g.Go(func() error {
			w, err := seasonWedding(i, time.Now())
			if err != nil {
				return err
			}
			record, err1 := event.Encode(w)
			entry, err2 := event.Encode(w.Entry())
			_, err = n.journal.Weddings().Save(ctx, w.ID, record, 0)
			return errors.Join(err1, err2, err, n.journal.Weddings().SaveEntry(ctx, w.ID, entry))
		})
	}
	must(b, g.Wait())
	p := into[readiness.Preflight](b, n.do(b, "GET", "/api/preflight", ""))
	if len(p.Dates) < 7 || p.Dates[0].Confirmed*10 != p.Dates[0].People*9 {
		b.Fatalf("the week is %+v", p.Dates)
	}
	b.ReportAllocs()
	for b.Loop() {
		if a := n.do(b, "GET", "/api/preflight", ""); a.status != 200 {
			b.Fatal(a.body)
		}
	}
	b.ReportMetric(float64(len(p.Weddings)), "weddings")
	b.ReportMetric(float64(p.Problems), "problems")
}
