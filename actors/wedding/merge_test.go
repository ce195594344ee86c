package wedding_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// merged is the time of every merge.
var merged = time.Date(2027, 2, 1, 9, 0, 0, 0, time.UTC)

// said is an event. Its type defaults to timeline.updated, and its source to api.
type said struct {
	kind, source, payload string
	supplier              string            // its author, if any
	items                 map[string]string // see event.Intent
}

func update(payload string) said { return said{payload: payload} }

// statement returns what the event says if it has the given position in the log, and occurred at the given minute.
func (s said) statement(seq, minute int, owners map[string]string) *facts.Statement {
	ev := &event.Event{
		Seq: uint64(seq), Channel: "couple:updates:w", Type: "timeline.updated", Payload: json.RawMessage("{" + s.payload + "}"),
		OccurredAt: merged.Add(time.Duration(minute) * time.Minute), AcceptedAt: merged.Add(time.Duration(100+seq/10) * time.Minute),
	}
	st := &facts.Statement{IDs: []string{"w"}, Source: "api"}
	if s.kind != "" {
		ev.Type = s.kind
	}
	if s.source != "" {
		st.Source = s.source
	}
	if s.supplier != "" {
		st.Author = facts.Owner{"supplierId": s.supplier}
	}
	if s.items != nil {
		ev.Intent = &event.Intent{Items: s.items, Derived: true}
	}
	st.Read(ev, owners)
	return st
}

func mergeAll(id string, all []*facts.Statement) *wedding.Wedding {
	w := &wedding.Wedding{ID: id}
	for _, s := range all {
		w.Merge(merged, s)
	}
	return w
}

// outcome returns the part of a wedding's view that must not depend on the order of arrival.
func outcome(t *testing.T, w *wedding.Wedding) string {
	t.Helper()
	v := w.View(nil)
	v.Version, v.ChangedAt, v.Aliases = 0, time.Time{}, nil
	data, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// randomStatements returns up to 14 publishes, each with a copy on up to three channels.
func randomStatements(r *rand.Rand) (all []*facts.Statement) {
	pick := func(options ...string) string { return options[r.IntN(len(options))] }
	owners := []map[string]string{nil, {"guestCount": "webhook", "start": "api", "schedule": "api"}}[r.IntN(2)]
	for i := range 1 + r.IntN(14) {
		fields := []string{`"bookingId":` + pick(`"dj"`, `"cake"`)}
		for _, f := range []string{
			`"ceremonyTime":` + pick(`"2027-03-27T14:00:00+01:00"`, `"2027-03-27T13:00:00Z"`, `"2027-03-27T23:30:00+01:00"`,
				`"2027-04-03T15:00:00+02:00"`, `"2027-04-10"`, `"soon"`),
			`"endTime":` + pick(`"2027-03-27T23:00:00+01:00"`, `"2027-04-04T03:00:00+02:00"`, `"2027-04-11"`),
			`"weddingDate":` + pick(`"2027-03-27"`, `"2027-05-01"`), `"timeZone":` + pick(`"Europe/Vienna"`, `"Pacific/Auckland"`),
			`"venue":` + pick(`"Barn"`, `"Mill"`, `"Abbey"`), `"room":` + pick(`"Loft"`, `"Hall"`),
			`"guestCount":` + pick("60", "90", "-1"), `"capacity":` + pick("70", "100"),
		} {
			if r.IntN(3) == 0 {
				fields = append(fields, f)
			}
		}
		s := said{
			kind:   pick("", "", "wedding.cancelled", "wedding.date_changed", "booking.confirmed", "booking.cancelled"),
			source: pick("api", "webhook:venue", "client:anna"), payload: strings.Join(fields, ","),
		}
		switch r.IntN(5) {
		case 0: // concurrent edits can make a cycle, or remove an item that another follows
			s.items = map[string]string{}
			for range 1 + r.IntN(2) {
				s.items[facts.ItemPrefix+pick("setup", "cake", "ceremony")] = pick("", `{"title":"Set-up","time":"09:00","participants":["1"]}`,
					`{"title":"Cake","after":"setup","offset":30}`, `{"title":"Cake","after":"cake"}`, `{"title":"Toast","after":"ceremony","offset":60}`)
			}
		case 1:
			s.items = map[string]string{
				facts.Delay: pick(`{"minutes":0,"date":"2027-03-27"}`, `{"minutes":20,"date":"2027-03-27","shifts":{"cake":20}}`),
			}
		case 2, 3:
			s.supplier = pick("", "", "1", "2")
			s.payload += `,"schedule":` + pick(`[]`, `["14:00 Ceremony","15:00 Toast"]`, `["09:00 Set-up","09:30 Cake"]`,
				`[{"id":"setup","time":"11:00","title":"Set-up"}]`)
		}
		minute := r.IntN(6) * 40 // some are equal, and some are in the future
		for channel := range 1 + r.IntN(3) {
			all = append(all, s.statement(10*i+channel+1, minute, owners))
		}
	}
	return all
}

func TestMergeIgnoresOrderAndRepeats(t *testing.T) {
	t.Parallel()
	for seed := range uint64(400) {
		r := rand.New(rand.NewPCG(seed, 0))
		all := randomStatements(r)
		want := outcome(t, mergeAll("w", all))
		for range r.IntN(6) {
			all = append(all, all[r.IntN(len(all))])
		}
		r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		w := mergeAll("w", all)
		if got := outcome(t, w); got != want {
			t.Fatalf("seed %d: shuffled\n%s\nwant\n%s", seed, got, want)
		}
		version := w.Version
		if w.Merge(merged, all...); w.Version != version {
			t.Fatalf("seed %d: repeats raised the version from %d to %d", seed, version, w.Version)
		}
		half := r.IntN(len(all))
		w = mergeAll("w", all[:half])
		w.Absorb(stored(t, mergeAll("alias", all[half:])), merged)
		if got := outcome(t, w); got != want {
			t.Fatalf("seed %d: absorbed\n%s\nwant\n%s", seed, got, want)
		}
	}
}

// stored returns a wedding as it is after saving and loading.
func stored(t *testing.T, w *wedding.Wedding) (loaded *wedding.Wedding) {
	t.Helper()
	data, err := event.Encode(w)
	if err == nil {
		err = event.Decode(data, &loaded)
	}
	if err != nil {
		t.Fatal(err)
	}
	return loaded
}

func TestViewAfterAMerge(t *testing.T) {
	t.Parallel()
	start := func(at string) said { return update(`"ceremonyTime":"` + at + `"`) }
	planned := update(`"ceremonyTime":"2027-03-20T15:00:00+01:00","endTime":"2027-03-21T04:00:00+01:00","venue":"Barn","room":"Loft"`)
	const venue = "webhook:venue"
	for name, c := range map[string]struct {
		events        []said
		owners        map[string]string
		want, without string // parts of the view; want is separated by "|"
	}{
		"the previous value": {events: []said{planned, start("2027-05-08")}, want: `"previous":"2027-03-20T15:00:00+01:00"`},
		"another offset is no change": {
			events:  []said{planned, {source: venue, payload: `"ceremonyTime":"2027-03-20T14:00:00Z"`}},
			without: `"previous"`,
		},
		"a booking is not the wedding": {
			events: []said{planned, {kind: "booking.cancelled", payload: `"bookingId":"band"`}},
			want:   `"status":"planned"|"id":"band","status":"cancelled"`,
		},
		"a count with a separator": {
			events: []said{update(`"guestCount":"1.000","capacity":110.000`)},
			want:   `"fact":"guestCount"|"capacity":110`,
		},
		"an unreadable value is reported": {
			events: []said{planned, start("03/04/2027")},
			want:   `"start":"2027-03-20T15:00:00+01:00"|"problems":[{"fact":"start"`,
		},
		"a readable value clears it": {events: []said{start("03/04/2027"), planned}, without: "problems"},
		"limits": {
			events: []said{update(`"guestCount":1000001,"venue":"` + strings.Repeat("é", 201) + `"`)},
			want:   `"fact":"guestCount"|has 201 characters; the maximum is 200`,
		},
		"only the owner changes a fact": {
			events: []said{{source: venue, payload: `"venue":"Mill"`}, planned},
			owners: map[string]string{"place": "webhook"}, want: `"place":"Mill"|"kind":"disputed"|"start":"2027`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var all []*facts.Statement
			for i, s := range c.events {
				all = append(all, s.statement(10*i+1, i, c.owners))
			}
			slices.Reverse(all)
			got := outcome(t, mergeAll("w", all))
			for part := range strings.SplitSeq(c.want, "|") {
				if !strings.Contains(got, part) {
					t.Errorf("%s\ndoes not contain %s", got, part)
				}
			}
			if c.without != "" && strings.Contains(got, c.without) {
				t.Errorf("%s\ncontains %s", got, c.without)
			}
		})
	}
}

func TestStoredWeddingIsBounded(t *testing.T) {
	t.Parallel()
	w := mergeAll("w", []*facts.Statement{
		update(`"ceremonyTime":"2027-03-20T15:00:00Z","endTime":"2027-03-20T22:00:00Z"`).statement(1, 0, nil),
	})
	for i := 1; i <= 150; i++ {
		at := time.Date(2027, 3, 20+i, 15, 0, 0, 0, time.UTC).Format(time.RFC3339)
		w.Merge(merged, said{
			kind:    "booking.confirmed",
			payload: fmt.Sprintf(`"bookingId":%d,"ceremonyTime":%q`, i, at),
		}.statement(10*i, 1000, nil))
	}
	w.Merge(merged, update(`"venue":"Barn"`).statement(2000, 1000, nil))
	if len(w.Facts) > 103 || len(w.Facts[facts.Start].Claims) > 16 || len(w.History) > 24 {
		t.Errorf("%d facts, %d starts and %d changes", len(w.Facts), len(w.Facts[facts.Start].Claims), len(w.History))
	}
	if w.Facts.Location() != "Barn" || w.Facts.End().Sub(w.Facts.Start().Time) != 7*time.Hour {
		t.Errorf("the wedding is at %q from %s to %s", w.Facts.Location(), w.Facts.Start().Text, w.Facts.End().Text)
	}
}

func FuzzStatementRead(f *testing.F) {
	f.Add("booking.confirmed", `"bookingId":7,"ceremonyTime":"2027-03-20 15:00 +01:00","guestCount":"1e2","notes":"x"`)
	f.Add("", `"schedule": [ {"time":"16:00"} ],"timeZone":"../x","venue":{},"endTime":"9999-12-31T23:59:59-23:00"`)
	f.Add("wedding.cancelled", `"guestCount":"NaN","capacity":-0,"coupleName":"\ud800","weddingDate":"0001-01-01"`)
	f.Fuzz(func(t *testing.T, kind, payload string) {
		if !json.Valid([]byte("{" + payload + "}")) { // ingest refuses it
			return
		}
		s := said{kind: kind, payload: strings.ToValidUTF8(payload, "")}.statement(11, 1, nil)
		w := mergeAll("w", []*facts.Statement{update(`"ceremonyTime":"2027-03-20T15:00:00Z","endTime":"2027-03-21"`).statement(1, 0, nil), s})
		want, loaded := outcome(t, w), stored(t, w)
		if loaded.Merge(merged, s); outcome(t, loaded) != want || loaded.Version != w.Version {
			t.Errorf("saving and repeating changed\n%s\nto\n%s", want, outcome(t, loaded))
		}
	})
}

// The migration checks each wedding once, so nothing may make one unchecked afterwards.
func TestANewAliasNeedsNoCheck(t *testing.T) {
	t.Parallel()
	for alias, want := range map[string]bool{"c-ana": false, "7": true} {
		w := &wedding.Wedding{ID: "w-ana", Aliases: []string{alias}} // as release 1.2 has stored it
		if w.Absorb(wedding.New("w-duplicate"), merged); w.Unchecked() != want {
			t.Errorf("with the old alias %s, the wedding is unchecked: %t, want %t", alias, w.Unchecked(), want)
		}
	}
}

func TestAbsorbKeepsWhatIsOwed(t *testing.T) {
	t.Parallel()
	own, other := newStage(t, week), newStage(t, week)
	older, newer := other.state("client.message", `{"venue":"Barn"}`), other.state("timeline.updated", `{"venue":"Mill"}`)
	other.deliver(newer, "system1")
	other.deliver(older, "system1")
	own.seq, own.now = other.seq, other.now
	own.deliver(own.state("timeline.updated", `{"room":"Loft"}`), "system1")
	own.Absorb(other.Wedding, own.now)
	if got := own.Tracker().Corrections(own.Recipients.Peek(tracking.Address{Integration: "system1"}), nil); len(got) != 1 || got[0].Stamp.Seq != 2 {
		t.Errorf("corrections %+v, want event 2", got)
	}
}
