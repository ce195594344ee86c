package analytics_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
	"github.com/wedsync/wedsync/analytics/model"
)

// planned is a delivery for which a test writes records.
type planned event.DeliveryRecord

// plan returns a delivery to the vendor's only integration, which has the vendor's name.
func plan(id, wedding, vendor string, due time.Time) planned {
	return planned{
		ID: id, EventID: "event-" + id, EventType: "timeline.updated", Channel: "couple:updates:" + wedding, WeddingID: wedding,
		Integration: vendor, Vendor: vendor, Category: categories[vendor], AcceptedAt: due, RoutedAt: due,
	}
}

func (p planned) pending() *event.Record {
	return &event.Record{V: event.Version, Delivery: new(event.DeliveryRecord(p))}
}

func (p planned) ends(outcome event.Outcome, reason string, after time.Duration) *event.Record {
	p.Result = &event.Result{Outcome: outcome, Reason: reason, FinishedAt: p.AcceptedAt.Add(after), Attempts: 1}
	return p.pending()
}

func (p planned) delivered(after time.Duration) *event.Record {
	return p.ends(event.Delivered, "", after)
}

func (p planned) dies() *event.Record { return p.ends(event.Dead, "rejected", time.Second) }

// replayed returns the next replay of a delivery that died.
func (p planned) replayed() planned {
	p.Replay, p.Died = p.Replay+1, p.AcceptedAt.Add(time.Second)
	return p
}

func TestEveryColumnHasAComment(t *testing.T) {
	t.Parallel()
	_, conn := newStore(t)
	checkRows(t, conn, "SELECT table, name FROM system.columns WHERE database = currentDatabase() AND comment = ''", "")
	checkRows(t, conn, "SELECT name FROM system.tables WHERE database = currentDatabase() AND engine = 'View' AND comment != ''",
		"('delivery_outcomes') ('delivery_states') ('event_deliveries') ('hourly_figures') ('integrations') ('participants') ('pending_deliveries') ('questions') ('rebuild_progress') ('weddings')")
}

func TestReplaysChangeTheState(t *testing.T) {
	t.Parallel()
	store, conn := newStore(t)
	due := seasonEnd.Add(-2 * time.Hour)
	of := func(id string) planned { return plan(id, "c1", "slack", due) }
	fixed, twice, failed, running, superseded, bounced := of("fixed"), of("twice"), of("failed"), of("running"), of("superseded"), of("bounced")
	resent := bounced
	resent.Replay = 1
	log := newLog()
	log.append(
		fixed.dies(), fixed.replayed().pending(), fixed.replayed().delivered(time.Minute),
		twice.dies(), twice.replayed().dies(), twice.replayed().replayed().delivered(time.Hour),
		failed.dies(), failed.replayed().ends(event.Dead, "gone", time.Minute),
		running.dies(), running.replayed().pending(),
		superseded.dies(), superseded.replayed().ends(event.Skipped, event.ReasonSuperseded, time.Minute),
		bounced.delivered(time.Second), resent.ends(event.Dead, "bounced", time.Minute),
	)
	recordLog(t, store, log)
	checkRows(t, conn, "SELECT delivery_id, state, reason, seconds, replays, attempts, late FROM delivery_states",
		"('bounced','dead','bounced',NULL,1,2,true) ('failed','dead','gone',NULL,1,2,true) ('fixed','fixed','rejected',60,1,2,true) "+
			"('running','pending','rejected',NULL,1,1,true) ('superseded','dead','rejected',NULL,1,2,true) ('twice','fixed','rejected',3600,2,3,true)")
	checkRows(t, conn, "SELECT finished, delivered, dead, fixed, in_time, late_pending, p50_ms FROM hourly_figures WHERE dimension = 'overall'",
		"(6,2,4,2,0,0,NULL)")

	found := func(q analytics.DeliveryQuery) (ids []string) {
		rows, _, err := store.Deliveries(t.Context(), q)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range rows {
			ids = append(ids, event.ResultID(r.ID, r.Replay))
		}
		return ids
	}
	for want, q := range map[string]analytics.DeliveryQuery{
		"[bounced:1 failed:1 superseded:0 running:0 failed:0]": {Outcome: event.Dead},
		"[superseded:0 running:0 failed:0]":                    {Outcome: event.Dead, Page: model.Page{Until: due.Add(time.Minute)}},
		"[twice:2 twice:1 twice:0]":                            {ID: "twice"},
	} {
		if got := fmt.Sprint(found(q)); got != want {
			t.Errorf("%+v found %s, want %s", q, got, want)
		}
	}
}

// An event is listed with whatever carries it: its own delivery, an update, or a digest about several weddings.
func TestEventsFollowTheirUpdatesAndDigests(t *testing.T) {
	t.Parallel()
	store, conn := newStore(t)
	created := seasonEnd.Add(-2 * time.Hour)
	update := func(id, wedding string, causes ...string) planned {
		p := plan(id, wedding, "email", created)
		p.Channel, p.EventType = event.RemindersChannel+wedding, event.WeddingUpdate
		p.News = &event.News{Since: created.Add(-3 * time.Second)}
		for _, cause := range causes {
			p.News.Causes = append(p.News.Causes, event.Cause{ID: cause, Type: "timeline.updated"})
		}
		return p
	}
	member, routedMember, repeat := update("member", "c2", "moved"), plan("early", "c1", "slack", created), update("repeat", "c1")
	member.DigestID, routedMember.DigestID, repeat.News = "batch", "digest", nil
	log := newLog()
	log.append(
		update("quick", "c1", "venue", "guests").delivered(time.Second), update("slow", "c1", "venue").delivered(3*time.Second),
		update("stuck", "c1", "venue").pending(), update("welcome", "c1").delivered(time.Second), repeat.dies(),
		member.pending(), member.ends(event.Skipped, event.ReasonDigested, 0), update("batch", "c3", "off").dies(),
		routedMember.ends(event.Skipped, event.ReasonDigested, 0), plan("digest", "c1", "slack", created).delivered(time.Second),
	)
	recordLog(t, store, log)
	checkRows(t, conn, "SELECT wedding_id, event_id, delivery_id, state, late FROM event_deliveries",
		"('c1','event-digest','digest','delivered',false) ('c1','event-early','digest','delivered',false) "+
			"('c1','event-welcome','welcome','delivered',false) ('c1','guests','quick','delivered',false) "+
			"('c1','venue','quick','delivered',false) ('c1','venue','slow','delivered',true) ('c1','venue','stuck','pending',true) "+
			"('c2','moved','batch','dead',true) ('c3','off','batch','dead',true)")
	checkRows(t, conn, "SELECT sum(finished), sum(dead), sum(in_time), sum(late_pending) FROM hourly_figures WHERE dimension = 'overall'", "(5,1,3,1)")

	couple, err := event.Couple("c1")
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := store.Erase(t.Context(), couple); err != nil {
		t.Fatal(err)
	}
	checkRows(t, conn, "SELECT DISTINCT event_id FROM event_deliveries", "('erased') ('moved') ('off')")
}

// fortnight returns the records behind TestAnalystsQuestions. now is noon on a Wednesday.
func fortnight(now time.Time) []*event.Record {
	const day = 24 * time.Hour
	saturday, monday := now.Add(-4*day), now.Add(-2*day)
	dead, fixed := plan("dead", "couple-42", "slack", saturday), plan("fixed", "couple-42", "email", saturday)
	slow := plan("slow", "c2", "email", saturday)
	records := []*event.Record{
		dead.dies(), fixed.dies(), fixed.replayed().delivered(time.Hour), slow.pending(), slow.delivered(time.Minute),
		plan("dropped", "c8", "slack", saturday).ends(event.Skipped, event.ReasonDeleted, time.Hour),
		plan("stuck", "c3", "slack", saturday).pending(), plan("friday", "c4", "slack", saturday.Add(-day)).dies(),
	}
	for i := range 96 {
		records = append(records, plan(fmt.Sprint("fast", i), "c5", "whatsapp", saturday).delivered(time.Second))
	}
	change := func(wedding, vendor string) planned {
		p := plan(wedding+vendor, wedding, vendor, monday)
		p.EventID, p.EventType = "date", "wedding.date_changed"
		return p
	}
	note := func(wedding, person, kind string, version uint64, after time.Duration) *event.Record {
		return event.Confirmation{
			ID: fmt.Sprint(wedding, person, kind, after), At: monday.Add(after), Kind: kind, WeddingID: wedding, Version: version,
			StartsAt: now.Add(3 * day), Participant: person, Role: "florist", Method: "email",
		}.Record("n1")
	}
	return append(records,
		change("c6", "whatsapp").delivered(2*time.Second), change("c6", "email").delivered(4*time.Second),
		note("c6", "s1", "asked", 1, -day), note("c6", "s1", "confirmed", 1, -time.Hour),
		note("c6", "s1", "asked", 2, 2*time.Second), note("c6", "s1", "confirmed", 2, 90*time.Minute),
		note("c6", "s2", "asked", 1, -day), // her predecessor
		note("c6", "s2", "asked", 2, 4*time.Second), note("c6", "s2", "confirmed", 2, 10*time.Minute),
		change("c7", "whatsapp").delivered(time.Second), change("c7", "slack").pending(),
		note("c7", "s1", "asked", 1, -day), note("c7", "s1", "confirmed", 1, -time.Hour),
		note("c7", "s1", "asked", 2, time.Second), note("c7", "s1", "reminder", 2, day))
}

// findQueries returns the first group of each match of a pattern in a file of docs/measure.
func findQueries(t *testing.T, name, pattern string) []string {
	t.Helper()
	text, err := os.ReadFile("../docs/measure/" + name)
	if err != nil {
		t.Fatal(err)
	}
	var queries []string
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(string(text), -1) {
		queries = append(queries, match[1])
	}
	return queries
}

// firstConfirmationQuestion is the index in questions.sql of the first query that reads the table confirmations.
const firstConfirmationQuestion = 10

func analystsQuestions(t *testing.T) []string {
	t.Helper()
	return findQueries(t, "questions.sql", `(?ms)^(SELECT .*?);$`)
}

func TestAnalystsQuestions(t *testing.T) {
	t.Parallel()
	store, conn := newStore(t)
	now := seasonEnd.Truncate(7 * 24 * time.Hour).Add(-(4*24 + 12) * time.Hour) // the zero time is a Monday
	log := newLog()
	log.append(fortnight(now)...)
	recordLog(t, store, log)
	start := now.AddDate(0, 0, 3)
	wedding := func(guests *int64, people []model.Participant, ids ...string) *model.Wedding {
		return &model.Wedding{
			Key: ids[0], IDs: ids, Venue: "Orangery", Guests: guests, Status: "planned",
			Start: start.Format(time.RFC3339), StartsAt: start, OverAt: start.Add(6 * time.Hour), Participants: people,
		}
	}
	person := func(id, name, state string, answered *time.Time) model.Participant {
		return model.Participant{ID: id, Supplier: "supplierId=" + id, Name: name, Role: "florist", State: state, Confirmed: answered != nil, AnsweredAt: answered}
	}
	monday := now.AddDate(0, 0, -2)
	replacement := person("s2", "Ida", "confirmed", new(monday.Add(10*time.Minute)))
	replacement.JoinedAt = monday.Add(-time.Hour)
	copyWeddings(t, store,
		wedding(new(int64(80)), []model.Participant{
			person("s1", "Rosa", "confirmed", new(monday.Add(90*time.Minute))), replacement,
		}, "w6", "c6"),
		wedding(nil, []model.Participant{person("s1", "Rosa", "delivered", nil), person("s3", "Uwe", "unreachable", nil)}, "c7"))

	if err := store.CopyIntegrations(t.Context(), map[string]analytics.Integration{"slack": {Name: "Team chat"}}); err != nil {
		t.Fatal(err)
	}
	noon := func(days int) string { return now.AddDate(0, 0, days).Format(time.DateTime) }
	dates := strings.NewReplacer("Fri", noon(-5), "Sat", noon(-4), "Mon", noon(-2), "Next", noon(3))
	want := []string{
		// slo.md
		"('email',0,2,0,190) ('slack',2,4,388,381) ('whatsapp',0,0,0,0)",
		"('Sat.000000','timeline.updated','email','fixed','rejected',3600,1) ('Sat.000000','timeline.updated','slack','dead','rejected',NULL,0)",
		// questions.sql
		"('c2',0,0,1,0,0,0) ('c3',0,0,0,1,0,0) ('c8',0,0,0,0,0,1) ('couple-42',1,1,0,0,0,0)",
		"('c7','Mon.000000',1,NULL,2,NULL) ('w6','Mon.000000',0,4,0,90)",
		"('last week',100,2,98,95.05) ('this week',3,0,100,75)",
		"('slack','slack','pending',2,2,'Sat.000000')",
		"('slack','Team chat','rejected',2,2)",
		"('email','',2,60,60) ('whatsapp','',98,1,2)",
		"('Fri','slack',1,1,0,0) ('Sat','email',2,0,0,0) ('Sat','slack',1,1,1,0) ('Mon','slack',0,0,1,0)",
		"('Next','c7','planned','Rosa','florist','delivered') ('Next','c7','planned','Uwe','florist','unreachable')",
		"('Orangery',2,80,1)",
		"('Ida','supplierId=s2',1,0,10) ('Rosa','supplierId=s1',4,1,1380)",
	}
	found := append(findQueries(t, "slo.md", "(?s)```sql\n(.*?)```"), analystsQuestions(t)[:firstConfirmationQuestion]...)
	if len(found) != len(want) {
		t.Fatalf("the manual has %d queries, want %d", len(found), len(want))
	}
	for i, query := range found {
		checkWithBothJoins(t, conn, strings.ReplaceAll(query, "now()", "toDateTime('"+noon(0)+"', 'UTC')"), dates.Replace(want[i]))
	}
}
