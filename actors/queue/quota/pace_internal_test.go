package quota

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/answers"
)

var morning = time.Date(2027, 3, 8, 6, 0, 0, 0, time.UTC)

// flood plays events at an interval, in turn for each of some weddings. It returns the number of messages and the
// longest wait.
func flood(all paces, events, weddings int, every time.Duration) (messages int, longest time.Duration) {
	digests := map[string]bool{}
	for i := range events {
		name, now := fmt.Sprint("wedding", i%weddings), morning.Add(time.Duration(i)*every)
		if until, _ := all.add(name, uint64(i+1), answers.PaceBurst, now, false); until.IsZero() {
			messages++
		} else {
			digests[name+until.String()], longest = true, max(longest, until.Sub(now))
		}
	}
	return messages + len(digests), longest
}

func TestPaces(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		events, weddings int
		every            time.Duration
		messages         int
		longest          time.Duration
	}{
		"a few edits":                    {5, 1, time.Second, 5, 0},
		"one change every hour":          {48, 1, time.Hour, 48, 0},
		"one change for many weddings":   {30, 30, time.Second, 30, 0},
		"a burst":                        {200, 1, 100 * time.Millisecond, 6, 30 * time.Second},
		"a burst over several weddings":  {200, 8, 100 * time.Millisecond, 18, time.Minute},
		"every second, all day":          {86400, 1, time.Second, 37, time.Hour},
		"every ten minutes, all day":     {144, 1, 10 * time.Minute, 36, time.Hour},
		"more weddings than have a pace": {4000, 100, 5 * time.Millisecond, 300, time.Minute},
	} {
		all := paces{}
		messages, longest := flood(all, c.events, c.weddings, c.every)
		if messages > c.messages || c.longest == 0 && messages != c.messages || longest > c.longest {
			t.Errorf("%s: %d messages that waited up to %v, want at most %d and %v", name, messages, longest, c.messages, c.longest)
		}
		if stored, _ := json.Marshal(all); len(stored) > 2500 {
			t.Errorf("%s: the state has %d bytes", name, len(stored))
		}
	}
}

func TestPacesIgnoreRepeatsAndForget(t *testing.T) {
	t.Parallel()
	all := paces{}
	for range 4 {
		if messages, longest := flood(all, 5, 1, 0); messages != 5 || longest != 0 {
			t.Fatalf("%d messages waited up to %v", messages, longest)
		}
	}
	first, _ := all.add("wedding0", 6, answers.PaceBurst, morning, false)
	if again, changed := all.add("wedding0", 6, answers.PaceBurst, morning.Add(time.Minute), false); first.IsZero() || !again.Equal(first) || changed {
		t.Errorf("the sixth waits until %v, and its repeat until %v", first, again)
	}
	if until, _ := all.add("other", 7, answers.PaceBurst, morning.Add(7*time.Hour), false); !until.IsZero() || len(all) != 1 {
		t.Errorf("seven hours later: a wait until %v, and the paces %v", until, all)
	}
}

func TestUrgentEventLeavesALongWait(t *testing.T) {
	t.Parallel()
	all := paces{}
	flood(all, 90, 1, time.Minute)
	now := morning.Add(90 * time.Minute)
	usual, _ := all.add("wedding0", 91, answers.PaceBurst, now, false)
	if urgent, _ := all.add("wedding0", 92, answers.PaceBurst, now, true); usual.Sub(now) < 10*time.Minute || urgent.Sub(now) != time.Minute {
		t.Errorf("an event waits %v, and an urgent one %v", usual.Sub(now), urgent.Sub(now))
	}
}

func TestBudgetKeepsAShareForEachAuthor(t *testing.T) {
	t.Parallel()
	const limit = 30
	var b budget
	send := func(author string, count int) (sent int) {
		for range count {
			var next budget
			stored, _ := json.Marshal(b)
			_ = json.Unmarshal(stored, &next)
			next.today(morning)
			c := charge{id: "charge", author: author}
			if next.add(c); !next.exceeds(limit, c) {
				b, sent = next, sent+1
			}
		}
		return sent
	}
	if first, second, product := send("a", 99), send("b", 99), send("", 99); first != limit || second != limit/3 || product != limit {
		t.Errorf("the authors sent %d and %d messages, and the product %d", first, second, product)
	}
	sent := 0
	for i := range 500 {
		sent += send(fmt.Sprint("alias", i), 20)
	}
	if sent > 3*limit || len(b.Authors) > authorsKept {
		t.Errorf("500 identities sent %d messages, and %d are stored", sent, len(b.Authors))
	}
	if b.today(morning.Add(24*time.Hour)) != 0 || len(b.Authors) != 0 {
		t.Errorf("the next day: %+v", b)
	}
}

func TestAuthorOf(t *testing.T) {
	t.Parallel()
	dj := map[string]string{"supplierId": "dj"}
	seen := map[string]string{}
	for name, same := range map[string][]event.Event{
		"the product": {{Source: "api"}, {Source: "api", Author: map[string]string{}}, {Source: event.SystemSource}},
		"the DJ": {
			{Source: "api", Author: dj},
			{Source: "api", Author: map[string]string{"supplierId": "dj", "desk": "2"}},
			{Source: "integration:copy", Origin: &event.Origin{Source: "client:max", Author: dj}},
		},
		"a couple":     {{Source: "client:ida", Author: map[string]string{"coupleId": "dj"}}},
		"a user":       {{Source: "client:ida"}},
		"another user": {{Source: "client:max"}},
	} {
		author := AuthorOf(nil, &same[0])
		if seen[author] != "" || (author == "") != (name == "the product") {
			t.Errorf("%s has the author %q, like %q", name, author, seen[author])
		}
		seen[author] = name
		for _, ev := range same {
			if got := AuthorOf(nil, &ev); got != author {
				t.Errorf("%s: %+v has the author %q, want %q", name, ev, got, author)
			}
		}
	}
}
