package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/pgtest"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

var (
	seedFlag   = flag.Uint64("seed", 1, "the seed of TestCrashOfEitherSideLeavesBothInAgreement")
	roundsFlag = flag.Int("rounds", 6, "its number of rounds, each of which ends in a kill")
)

// statements are what the product does. Each is valid whatever the tables have. $w and $s are a wedding and a supplier, $i is an
// item, and $n is a number below 100.
var statements = []string{
	`INSERT INTO weddings (id, couple, ceremony_time) VALUES ('$w', 'Zoë & O''Neill $n', current_date + 20 + $n + time '13:00') ON CONFLICT DO NOTHING`,
	`UPDATE weddings SET ceremony_time = date_trunc('day', coalesce(ceremony_time, now() + interval '50 days')) + make_interval(hours => 10, mins => $n) WHERE id = '$w'`,
	`UPDATE weddings SET ceremony_time = ceremony_time + make_interval(days => $n) WHERE id = '$w'`,
	`UPDATE weddings SET ceremony_time = NULL WHERE id = '$w' AND $n < 30`,
	`UPDATE weddings SET venue = nullif('Château "Nº ' || $n % 4 || '"; Hof', 'Château "Nº 0"; Hof') WHERE id = '$w'`,
	`UPDATE weddings SET couple = 'Couple $n' WHERE id = '$w'`,
	`UPDATE weddings SET status = CASE WHEN $n < 30 THEN 'cancelled' ELSE 'planned' END WHERE id = '$w'`,
	`DELETE FROM weddings WHERE id = '$w' AND $n < 25`,
	`INSERT INTO suppliers VALUES ('$s', 'Supplier $n', '$s.$n@suppliers.example') ON CONFLICT (id) DO UPDATE SET name = excluded.name, email = excluded.email`,
	`DELETE FROM suppliers WHERE id = '$s' AND $n < 15`,
	`INSERT INTO bookings SELECT w.id, s.id, 'role $n' FROM weddings w, suppliers s WHERE w.id = '$w' AND s.id = '$s'
	 ON CONFLICT (wedding_id, supplier_id) DO UPDATE SET role = excluded.role`,
	`INSERT INTO bookings SELECT w.id, s.id FROM weddings w, suppliers s WHERE w.id = '$w' ON CONFLICT DO NOTHING`,
	`DELETE FROM bookings WHERE wedding_id = '$w' AND supplier_id = '$s'`,
	`INSERT INTO items SELECT id, '$i', 'Item $n', time '09:00' + make_interval(mins => 5 * $n),
	 (SELECT supplier_id FROM bookings WHERE wedding_id = '$w' AND supplier_id = '$s') FROM weddings WHERE id = '$w'
	 ON CONFLICT (wedding_id, id) DO UPDATE SET title = excluded.title, starts_at = excluded.starts_at, supplier_id = excluded.supplier_id`,
	`UPDATE items SET starts_at = starts_at + interval '5 minutes' WHERE wedding_id = '$w'`,
	`DELETE FROM items WHERE wedding_id = '$w' AND id = '$i'`,
}

var (
	weddingIDs  = []string{"w1", "w2", "w3", "w4"}
	supplierIDs = []string{"s1", "s2", "s3", "s4"}
)

func pick[T any](dice *rand.Rand, all ...T) T { return all[dice.IntN(len(all))] }

// transaction returns some statements, most of which are about one wedding. One transaction in ten is rolled back.
func transaction(dice *rand.Rand) string {
	lines, wedding := []string{"BEGIN"}, pick(dice, weddingIDs...)
	for range 1 + dice.IntN(4) {
		if dice.IntN(5) == 0 {
			wedding = pick(dice, weddingIDs...)
		}
		values := strings.NewReplacer("$w", wedding, "$s", pick(dice, supplierIDs...), "$i", pick(dice, "a", "b", "dinner"), "$n", strconv.Itoa(dice.IntN(100)))
		lines = append(lines, values.Replace(pick(dice, statements...)))
	}
	if dice.IntN(10) == 0 {
		return strings.Join(append(lines, "ROLLBACK"), ";\n")
	}
	return strings.Join(append(lines, "COMMIT"), ";\n")
}

// The seed decides the transactions and the kills. Where a kill interrupts the work depends on the machine.
func TestCrashOfEitherSideLeavesBothInAgreement(t *testing.T) {
	t.Parallel()
	ctx, dice := t.Context(), rand.New(rand.NewPCG(*seedFlag, 0))
	play(t, func(s *stack) {
		answers := 0
		must.Do(s.db.Exec(ctx, pgtest.ServerPort, "UPDATE weddings SET venue = 'Barn'"))
		await(ctx, "the first mails", func() bool { return len(s.mails()) >= 2 })
		for round := range *roundsFlag {
			for range 12 {
				must.Do(s.db.Exec(ctx, pgtest.ServerPort, transaction(dice)))
			}
			s.awaitOutbox(ctx)
			answers += s.answerSome(t, rand.New(rand.NewPCG(*seedFlag, uint64(round))))
			for range 8 {
				must.Do(s.db.Exec(ctx, pgtest.ServerPort, transaction(dice)))
			}
			s.killDuringWork(ctx, round)
		}
		s.awaitAgreement(t)
		if answers == 0 {
			t.Error("no supplier has answered")
		}
		t.Logf("%d mails, %d answers and %d facts", len(s.mails()), answers, len(s.inTables(ctx)))
	}, "--set", "delivery.retryWaits=200ms,500ms,1s,1s,1s,2s,2s,2s,4s,4s,8s,8s,8s", "--set", "delivery.breakerWait=1s", "--set", "delivery.breakerMaxWait=2s",
		"--set", "outbox.autoApprove=true") // deleting a supplier can end bookings at all weddings
}

func (s *stack) awaitAgreement(t *testing.T) {
	t.Helper()
	s.awaitOutbox(t.Context())
	testkit.EventuallyWithin(t, 2*time.Minute, "the tables and wedsync to agree", func() (string, bool) {
		differences := difference(s.inTables(t.Context()), s.inWedsync(t.Context()))
		return differences, differences == ""
	})
}

// answerSome answers some of the latest mails, and returns the number of answers.
func (s *stack) answerSome(t *testing.T, dice *rand.Rand) (count int) {
	t.Helper()
	mails := s.mails()
	for _, m := range mails[max(len(mails)-8, 0):] {
		if m.link != "" && s.answer(t, m.link, pick(dice, "confirm", "confirm", "decline"), pick(dice, "", "See you; it's <b>fine</b>")) {
			count++
		}
	}
	return count
}

// killDuringWork kills the node, the product or the database as soon as the node has begun to take the outbox's rows, and starts it again.
func (s *stack) killDuringWork(ctx context.Context, round int) {
	pending := func() string { return s.query(ctx, "SELECT pending::text FROM wedsync.progress")[0] }
	before := pending()
	await(ctx, "the node to take a row", func() bool { return before == "0" || pending() != before })
	switch round % 3 {
	case 0:
		s.node.Kill()
		s.startNode(ctx)
	case 1:
		s.product.Kill()
		s.startProduct(ctx)
	case 2:
		s.db.CrashServer()
		must.Do(s.db.StartServer(ctx))
	}
}

// inTables returns a line for each row of the product's tables.
func (s *stack) inTables(ctx context.Context) []string {
	return s.query(ctx, `
		SELECT format('wedding %s: %s, %s, %s', id, couple, venue, status) FROM weddings
		UNION ALL SELECT format('start %s: %s', id, to_char(ceremony_time AT TIME ZONE time_zone, 'YYYY-MM-DD"T"HH24:MI')) FROM weddings WHERE status = 'planned'
		UNION ALL SELECT format('contact %s: %s, %s', id, name, email) FROM suppliers
		UNION ALL SELECT format('participant %s %s: %s', wedding_id, supplier_id, role) FROM bookings
		UNION ALL SELECT format('item %s %s: %s, %s, %s', wedding_id, id, title, to_char(starts_at, 'HH24:MI'), supplier_id) FROM items
		UNION ALL SELECT format('answer %s %s: %s, %s', wedding_id, supplier_id, state, comment) FROM answers WHERE state <> 'removed'`)
}

// inWedsync is like inTables, for what the API returns.
func (s *stack) inWedsync(ctx context.Context) (lines []string) {
	var contacts struct {
		Items []struct {
			Name      string
			Owner     struct{ SupplierID string }
			Addresses []struct{ Address string }
		}
	}
	must.Do(s.api.Call(ctx, http.MethodGet, "/api/contacts", nil, &contacts))
	for _, c := range contacts.Items {
		for _, a := range c.Addresses {
			lines = append(lines, fmt.Sprintf("contact %s: %s, %s", c.Owner.SupplierID, c.Name, a.Address))
		}
	}
	for _, id := range weddingIDs {
		lines = append(lines, s.weddingLines(ctx, id)...)
	}
	return lines
}

func (s *stack) weddingLines(ctx context.Context, id string) (lines []string) {
	var w struct {
		Couple, Start, Place, Status string
		RunSheet                     struct {
			Items []struct {
				ID, Title, Time string
				Participants    []string
			}
		}
	}
	err := s.api.Call(ctx, http.MethodGet, "/api/weddings/"+id, nil, &w)
	if status, ok := errors.AsType[*nodeproc.StatusError](err); ok && status.Status == http.StatusNotFound {
		return nil
	}
	must.Do(err)
	lines = append(lines, fmt.Sprintf("wedding %s: %s, %s, %s", id, w.Couple, w.Place, w.Status))
	if w.Status == "planned" { // a cancelled wedding keeps the date that was cancelled
		lines = append(lines, fmt.Sprintf("start %s: %.16s", id, w.Start))
	}
	for _, item := range w.RunSheet.Items {
		if item.ID != "ceremony" { // it is the wedding's start
			lines = append(lines, fmt.Sprintf("item %s %s: %s, %s, %s", id, item.ID, item.Title, item.Time, strings.Join(item.Participants, " ")))
		}
	}

	var rows struct {
		Items []struct {
			ID, Kind, Role, State string
			Answer, Decline       struct{ Comment string }
		}
	}
	must.Do(s.api.Call(ctx, http.MethodGet, "/api/weddings/"+id+"/recipients", nil, &rows))
	for _, row := range rows.Items {
		comment := row.Answer.Comment
		switch row.State {
		case "not_notified", "pending", "delivered":
			row.State = "unconfirmed"
		case "declined":
			comment = row.Decline.Comment
		}
		if row.Kind == "participant" {
			lines = append(lines, fmt.Sprintf("participant %s %s: %s", id, row.ID, row.Role), fmt.Sprintf("answer %s %s: %s, %s", id, row.ID, row.State, comment))
		}
	}
	return lines
}

// difference lists the lines that only one side has.
func difference(tables, wedsync []string) string {
	var lines []string
	for _, line := range tables {
		if !slices.Contains(wedsync, line) {
			lines = append(lines, "\n"+line+" (only in the tables)")
		}
	}
	for _, line := range wedsync {
		if !slices.Contains(tables, line) {
			lines = append(lines, "\n"+line+" (only in wedsync)")
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}
