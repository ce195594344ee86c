package analytics_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ClickHouse/clickhouse-go/v2/lib/driver"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/analytics"
)

// weddingStart is in the past, so that the queries in the docs include the wedding.
var weddingStart = seasonEnd.Add(-time.Hour)

// confirmation returns the record of something that happened the given number of hours before the wedding.
func confirmation(wedding, participant, kind, method string, hours int) *event.Record {
	return event.Confirmation{
		ID: fmt.Sprint(participant, kind, hours), At: weddingStart.Add(-time.Duration(hours)*time.Hour + 123456789), Kind: kind,
		WeddingID: wedding, Version: 2, StartsAt: weddingStart, Participant: participant, Role: "florist", Method: method,
	}.Record("n1")
}

// recordLog runs a recorder until it has recorded the whole log.
func recordLog(t *testing.T, store *analytics.Store, log *memoryLog) {
	t.Helper()
	r := run(t, store, log, quick())
	_, last, _ := log.RecordBounds(t.Context())
	r.awaitStatus(t, "a connection", connected)
	r.reaches(t, last, time.Minute)
	r.stop()
}

// checkRows compares the sorted rows of a query with want.
func checkRows(t *testing.T, conn driver.Conn, query, want string) {
	t.Helper()
	var got string
	err := conn.QueryRow(t.Context(), "SELECT arrayStringConcat(arraySort(groupArray(toString(tuple(*)))), ' ') FROM ("+query+")").Scan(&got)
	if err != nil || got != want {
		t.Errorf("%s\nreturned %s, %v; want %s", query, got, err, want)
	}
}

func TestConfirmationIsStoredOnce(t *testing.T) {
	t.Parallel()
	store, conn := newStore(t)
	log := newLog()
	asked, answered := confirmation("c1", "s1", "asked", "email", 50), confirmation("c1", "s1", "confirmed", "link", 49)
	const kinds = "SELECT kind, log_seq FROM confirmations"
	log.append(asked, asked)
	recordLog(t, store, log)
	checkRows(t, conn, kinds, "('asked',1)")

	t.Log("A later batch repeats it. The next recorder reads that batch again.")
	log.append(asked, answered)
	recordLog(t, store, log)
	recordLog(t, store, log)
	checkRows(t, conn, kinds, "('asked',1) ('confirmed',4)")

	t.Log("The last batch was interrupted before it reached the table.")
	if err := conn.Exec(t.Context(), "ALTER TABLE confirmations DELETE WHERE log_seq = 4 SETTINGS mutations_sync = 2"); err != nil {
		t.Fatal(err)
	}
	recordLog(t, store, log)
	checkRows(t, conn, kinds, "('asked',1) ('confirmed',4)")
	exactly(t, conn, analytics.Counts{})
}

func TestConfirmationsOfAnEarlierRecorderAreAdopted(t *testing.T) {
	t.Parallel()
	store, conn := newStore(t)
	log := newLog()
	call := confirmation("c1", "s1", "call_needed", "", 30).Confirmation
	call.State = "unreachable"
	couple := event.Confirmation{ID: "x", At: weddingStart, Kind: "asked", WeddingID: "c1", Pseudonym: "p1", Method: "sms"}
	records := []*event.Record{call.Record("n1"), call.Record("n1"), couple.Record("n1"), confirmation("c2", "s2", "asked", "email", 40)}
	for _, r := range records {
		log.append(&event.Record{V: r.V, Node: r.Node, Audit: r.Audit}) // all that the earlier release decodes
	}
	recordLog(t, store, log)
	erased, _ := event.Couple("c2")
	if _, _, err := store.Erase(t.Context(), erased); err != nil {
		t.Fatal(err)
	}

	log.append(records[0])
	recordLog(t, store, log)
	recordLog(t, store, log)
	checkRows(t, conn, "SELECT kind, wedding_id, version, toUnixTimestamp(starts_at), person, role, method, state, log_seq FROM confirmations",
		fmt.Sprintf("('asked','c1',0,0,'p1','','sms','',3) ('call_needed','c1',2,%d,'s1','florist','','unreachable',1)", weddingStart.Unix()))
}

func TestConfirmationsAreExportedAndErased(t *testing.T) {
	t.Parallel()
	store, conn := newStore(t)
	log := newLog()
	log.append(confirmation("42", "s1", "asked", "email", 50), confirmation("420", "s2", "asked", "email", 50),
		confirmation("420", "ida@example.com", "asked", "email", 50), confirmation("421", "s2", "declined", "link", 50))
	recordLog(t, store, log)
	couple, _ := event.Couple("42")
	person, _ := event.Person("ida@example.com")
	participant, _ := event.Person("tom@example.com")
	participant.AddAnswers("421/s2")
	for who, want := range map[*event.DataSubject]string{couple: `"participant":"s1"`, person: `"wedding":"420"`, participant: `"kind":"declined"`} {
		var got []string
		err := store.DataOf(t.Context(), who, func(kind string, row []byte) { got = append(got, kind+" "+string(row)) })
		if err != nil || len(got) != 1 || !strings.HasPrefix(got[0], "confirmations ") || !strings.Contains(got[0], want) {
			t.Errorf("the data of %s is %q, %v; want one row with %s", who.Name, got, err, want)
		}
		if rows, left, err := store.Erase(t.Context(), who); rows != 1 || left != 0 || err != nil {
			t.Errorf("erasing %s: %d rows, %d left, %v; want 1 and 0", who.Name, rows, left, err)
		}
	}
	checkRows(t, conn, "SELECT wedding_id, person FROM confirmations", "('420','s2')")
}

func TestConfirmationQueriesInTheDocs(t *testing.T) {
	t.Parallel()
	store, conn := newStore(t)
	log := newLog()
	log.append(
		// Confirms after an hour, and again later with a comment.
		confirmation("c1", "s1", "asked", "email", 100), confirmation("c1", "s1", "confirmed", "link", 99), confirmation("c1", "s1", "confirmed", "link", 60),
		// Confirms after two hours, but answers the next change only on the last day.
		confirmation("c1", "s2", "asked", "sms", 100), confirmation("c1", "s2", "confirmed", "link", 98),
		confirmation("c1", "s2", "asked", "sms", 30), confirmation("c1", "s2", "reminder", "email", 28), confirmation("c1", "s2", "confirmed", "phone", 20),
		confirmation("c1", "s3", "asked", "slack", 100), confirmation("c1", "s3", "reminder", "sms", 97), confirmation("c1", "s3", "declined", "slack", 96),
		confirmation("c2", "s1", "call_needed", "", 90),
	)
	recordLog(t, store, log)
	want := []string{"(4,0.25)", "('email',1,60) ('slack',1,240) ('sms',2,360)", "('florist',0.4,1)"}
	found := analystsQuestions(t)[firstConfirmationQuestion:]
	if len(found) != len(want) {
		t.Fatalf("questions.sql has %d queries about confirmations, want %d", len(found), len(want))
	}
	for i, query := range found {
		checkRows(t, conn, query, want[i])
	}
}
