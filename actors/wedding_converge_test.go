package actors_test

import (
	"bytes"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/metrics/observer"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/cluster/journal/eraser"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

const (
	atBarn = `"venue":"Barn"`
	atMill = `"venue":"Mill"`
)

func TestWeddingSkipsOnlyWhatIsReplaced(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		late         news
		want, status string
	}{
		"an outdated event":          {news{payload: atBarn}, "Mill", facts.Planned},
		"a partly outdated event":    {news{payload: atBarn + `,"guestCount":70`}, "Mill Barn70 Mill", facts.Planned},
		"an outdated event's note":   {news{payload: atBarn + `,"notes":"no lilies"`}, "Mill Barn Mill", facts.Planned},
		"a cancellation":             {news{kind: "wedding.cancelled"}, "Mill wedding.cancelled", facts.Cancelled},
		"a booking's cancellation":   {news{kind: "booking.cancelled", payload: `"bookingId":"band"`}, "Mill booking.cancelled", facts.Planned},
		"an event with a bad number": {news{payload: atBarn + `,"capacity":"many"`}, "Mill Barn Mill", facts.Planned},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := start(t)
			d := n.desk("couple:**")
			n.announce(news{payload: atMill})
			n.knows("Mill")
			c.late.channel, c.late.late = lenaPlans, time.Hour
			n.announce(c.late)
			n.results(max(2, len(strings.Fields(c.want))))
			if w := n.converged("lena4", "Mill"); d.got() != c.want || w.Facts.Status() != c.status {
				t.Errorf("sent %q and is %s, want %q and %s", d.got(), w.Facts.Status(), c.want, c.status)
			}
		})
	}
}

// A slow attempt on one channel ends after a newer event on another.
func TestWeddingConvergesAcrossChannels(t *testing.T) {
	t.Parallel()
	for status, want := range map[int]string{http.StatusOK: "Mill Barn Mill", http.StatusServiceUnavailable: "Mill"} {
		t.Run(http.StatusText(status), func(t *testing.T) {
			t.Parallel()
			n := start(t)
			d := n.desk("couple:**")
			arrived, release := d.stall("Barn", status)
			n.announce(news{payload: atBarn})
			arrived()
			n.announce(news{channel: lenaPlans, payload: atMill})
			n.knows("Mill")
			release()
			if n.converged("lena4", "Mill"); d.got() != want {
				t.Errorf("sent %q, want %q", d.got(), want)
			}
		})
	}
}

func TestWeddingCorrectsAReplay(t *testing.T) {
	t.Parallel()
	n := start(t)
	d := n.desk("couple:**")
	d.on("Barn", func() int { return http.StatusBadRequest })
	n.announce(news{payload: atBarn + `,"guestCount":70`})
	letter := n.letters(1)[0]
	n.announce(news{payload: atMill})
	n.knows("Mill")
	d.on("Barn", func() int { return http.StatusOK })
	if _, err := n.Replay(t.Context(), letter.Seq); err != nil {
		t.Fatal(err)
	}
	d.await("Mill Barn70 Mill")
	n.converged("lena4", "Mill")
}

// A correction waits for a newer delivery, and is still sent if that delivery dies.
func TestWeddingCorrectsAfterADeadLetter(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := start(t)
	d := n.desk("couple:**")
	arrived, release := d.stall("Abbey", http.StatusBadRequest)
	n.announce(news{payload: atMill})
	n.announce(news{payload: `"venue":"Abbey"`})
	arrived()
	n.announce(news{channel: lenaPlans, payload: atBarn + `,"guestCount":70`, late: time.Hour})
	n.knows("Barn")
	release()
	d.await("Mill Barn70 Mill")
}

func TestWeddingCorrectsWithoutTheEvent(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := start(t)
	d := n.desk("couple:**")
	seq := n.announce(news{payload: atMill})
	n.knows("Mill")
	n.emptied()
	if gone, err := n.journal.Eraser.Erase(t.Context(), eraser.Selection{
		Event: func(ev *event.Event) bool { return ev.Seq == seq }, Delivery: func(*event.Delivery) bool { return false },
		Client: func(string, time.Time) bool { return false },
	}, false); err != nil || gone.Events != 1 {
		t.Fatalf("removed %+v: %v", gone, err)
	}
	n.announce(news{payload: atBarn + `,"guestCount":70`, late: time.Hour})
	d.await("Mill Barn70 Mill")
	n.converged("lena4", "Mill")
}

func TestLateEventSetsNoMailRecipientBack(t *testing.T) {
	t.Parallel()
	n, sim := mailing(t)
	n.announce(news{payload: atMill})
	n.knows("Mill")
	n.announce(news{payload: atBarn + `,"guestCount":70`, late: time.Hour})
	for _, address := range []string{amelie, jonas} {
		testkit.EventuallyEqual(t, "the mails to "+address, 2, func() int { return len(deliveriesTo(sim, address)) })
	}
	if w := n.converged("lena4", "Mill"); len(w.Recipients) != 2 {
		t.Errorf("%d recipients, want 2", len(w.Recipients))
	}
	for _, r := range sim.Received() {
		if bytes.Contains(r.Body, []byte("Barn")) {
			t.Errorf("a mail names the old place:\n%s", r.Body)
		}
	}
}

func TestWeddingConvergesOnAForwardedChannel(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := start(t)
	n.target("board", "supplier-dashboards", "couple:**", "supplier:dashboard:7")
	d := n.desk("supplier:**")
	n.announce(news{payload: atMill})
	d.await("Mill")
	n.announce(news{payload: atBarn + `,"guestCount":70`, late: time.Hour})
	testkit.EventuallyEqual(t, "the forwarded events", 3, func() int { return len(n.history("supplier:dashboard:7")) })
	// The desk may get a correction of its own before the forwarded one arrives.
	testkit.Eventually(t, "the correction", func() (string, bool) { got := d.got(); return got, strings.Contains(got, "Barn70 Mill") })
	n.converged("lena4", "Mill")
	if last := n.history("supplier:dashboard:7")[2]; !bytes.Contains(last.Payload, []byte("Mill")) {
		t.Errorf("the channel ends on %s", last.Payload)
	}
}

func TestWeddingOutlivesItsActorAndARestart(t *testing.T) {
	t.Parallel()
	n := start(t, func(c *actors.Config) { c.PassivateAfter = 50 * time.Millisecond })
	d := n.desk("couple:**")
	n.announce(news{payload: atMill})
	n.converged("lena4", "Mill")
	testkit.EventuallyEqual(t, "the actors of weddings", 0, func() int {
		return len(n.Actors(t.Context(), []string{n.name}, observer.ActorQuery{Kind: "wedding"}).Items)
	})
	n.restart()
	n.announce(news{payload: atBarn, late: time.Hour})
	n.announce(news{payload: `"guestCount":70`})
	d.await("Mill 70")
}

// The wedding's actor has the start of an attempt only in memory when its node stops responding.
func TestClusterWeddingConvergesAfterATakeover(t *testing.T) {
	t.Parallel()
	c := newNodes(t)
	c.owners("n1")
	first, next := c.join("n1"), c.join("n2")
	d := next.desk("couple:**")
	first.awaitShards()
	testkit.EventuallyEqual(t, "the mappings of n1", 1, func() int { return len(first.registry.Mappings()) })
	arrived, release := d.stall("Barn", http.StatusOK)
	next.announce(news{payload: atBarn})
	arrived()
	next.announce(news{channel: lenaPlans, payload: atMill})
	next.knows("Mill")
	goOn := c.stop("n1")
	defer goOn()
	release()
	testkit.Eventually(t, "the stalled request", func() (string, bool) { // the event that passes Mill on may follow it
		got := d.got()
		return got, strings.HasPrefix(got, "Mill Barn")
	})
	c.owners("n2")
	next.converged("lena4", "Mill")
	if got := strings.Fields(d.got()); got[len(got)-1] != "Mill" || slices.Index(got, "Barn") != 1 {
		t.Errorf("sent %q, want Mill last", got)
	}
}
