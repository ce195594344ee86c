package messaging_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// ledger follows the deliveries of one wedding to one recipient.
type ledger struct {
	*messaging.Messenger
	last messaging.Effect
}

var crm = tracking.Address{Integration: "crm"}

// content returns the delivery of the event with the given number. Each fact is "name=value".
func content(number int, values ...string) event.Content {
	stamp := event.Stamp{At: int64(number), Accepted: int64(number), Seq: uint64(number)}
	c := event.Content{Events: []uint64{stamp.Seq}}
	for _, f := range values {
		name, value, _ := strings.Cut(f, "=")
		c.Facts = append(c.Facts, event.Fact{Name: name, Value: value, Stamp: stamp})
	}
	return c
}

func kept(c event.Content) event.Content {
	c.Keep = true
	return c
}

func (l *ledger) report(c event.Content, steps ...messaging.Step) {
	for _, step := range steps {
		l.last = l.Report(&messaging.Report{Step: step, To: []tracking.Address{crm}, Content: c, Outcome: event.Dead}, ceremony)
	}
}

func (l *ledger) send(all ...event.Content) {
	for _, c := range all {
		l.report(c, begin, delivered)
	}
}

const (
	begin     = messaging.StepBegin
	refused   = messaging.StepRefused
	delivered = messaging.StepDelivered
	failed    = messaging.StepFailed
)

func TestReport(t *testing.T) {
	t.Parallel()
	barn, mill, abbey := content(1, "place=Barn"), content(2, "place=Mill"), content(3, "place=Abbey")
	correction := kept(mill)
	correction.Correction = "c"
	for name, c := range map[string]struct {
		steps     func(l *ledger)
		skipped   bool
		corrected []uint64 // the events that the last step sends again
	}{
		"in order":       {steps: func(l *ledger) { l.send(barn, mill) }},
		"late":           {steps: func(l *ledger) { l.send(mill); l.report(barn, begin) }, skipped: true},
		"late, but kept": {steps: func(l *ledger) { l.send(mill, kept(barn)) }, corrected: []uint64{2}},
		"partly late":    {steps: func(l *ledger) { l.send(mill, content(1, "place=Barn", "room=Loft")) }, corrected: []uint64{2}},
		"corrected":      {steps: func(l *ledger) { l.send(mill, kept(barn), correction) }},
		"refused before the newer one": {skipped: true, steps: func(l *ledger) {
			l.report(barn, begin, refused)
			l.send(mill)
			l.report(barn, begin)
		}},
		"unanswered during the newer one": {skipped: true, corrected: []uint64{2}, steps: func(l *ledger) {
			l.report(barn, begin)
			l.send(mill)
			l.report(barn, begin)
		}},
		"partly late, unanswered, then superseded": {skipped: true, corrected: []uint64{2}, steps: func(l *ledger) {
			both := content(1, "place=Barn", "room=Loft")
			l.send(mill)
			l.report(both, begin)
			l.send(content(3, "room=Loft"))
			l.report(both, begin)
		}},
		"partly late, refused, then superseded": {skipped: true, steps: func(l *ledger) {
			both := content(1, "place=Barn", "room=Loft")
			l.send(mill)
			l.report(both, begin, refused)
			l.send(content(3, "room=Loft"))
			l.report(both, begin)
		}},
		"overtaken by the older one": {corrected: []uint64{2}, steps: func(l *ledger) {
			l.report(mill, begin)
			l.send(barn)
			l.report(mill, delivered)
		}},
		"a race about another fact": {steps: func(l *ledger) {
			both := content(3, "place=Barn", "room=Loft")
			l.send(content(1, "room=Hall"))
			l.report(both, begin)
			l.send(content(2, "place=Barn"))
			l.report(both, delivered)
		}},
		"unanswered, then refused and dead": {corrected: []uint64{2}, steps: func(l *ledger) {
			l.send(mill)
			l.report(kept(barn), begin, begin, refused, failed)
		}},
		"only refused and dead": {steps: func(l *ledger) {
			l.send(mill)
			l.report(kept(barn), begin, refused, failed)
		}},
		"a newer one is pending": {steps: func(l *ledger) {
			l.Recipients.Ensure(crm).Routed(abbey)
			l.send(mill, kept(barn))
		}},
		"the pending one dies": {corrected: []uint64{2}, steps: func(l *ledger) {
			l.Recipients.Ensure(crm).Routed(abbey)
			l.send(mill, kept(barn))
			l.report(abbey, begin, refused, failed, failed)
		}},
		"a dead one is routed again": {corrected: []uint64{2}, steps: func(l *ledger) {
			l.send(mill)
			l.report(abbey, begin, refused, failed)
			l.Recipients.Ensure(crm).Routed(abbey)
			l.send(kept(barn))
		}},
		"the correction dies": {steps: func(l *ledger) {
			l.send(mill, kept(barn))
			l.report(correction, begin, failed)
		}},
		"a skipped event restates a value": {skipped: true, steps: func(l *ledger) {
			l.send(barn, content(4, "room=Hall"))
			l.report(content(3, "place=Barn", "room=Loft"), begin)
			l.report(mill, begin)
		}},
		"a restated value may have been replaced": {steps: func(l *ledger) {
			l.send(barn, content(4, "room=Hall"))
			l.report(mill, begin, failed)
			l.report(content(3, "place=Barn", "room=Loft"), begin)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := &ledger{Messenger: newFixture(t, week).messenger()}
			c.steps(l)
			var got []uint64
			for _, one := range l.last.Corrections {
				got = append(got, one.Stamp.Seq)
			}
			if l.last.Superseded != c.skipped || !slices.Equal(got, c.corrected) {
				t.Errorf("skipped %t and corrected %v, want %t and %v", l.last.Superseded, got, c.skipped, c.corrected)
			}
		})
	}
}

func TestEachSetbackHasItsOwnCorrection(t *testing.T) {
	t.Parallel()
	l := &ledger{Messenger: newFixture(t, week).messenger()}
	older, newer := kept(content(1, "place=Barn")), content(2, "place=Mill")
	l.send(newer, older)
	first := l.last.Corrections[0].Key("older")
	l.send(newer, older)
	if second := l.last.Corrections[0].Key("older"); second == first {
		t.Errorf("both corrections have the key %q", first)
	}
}

func TestRecipientsAreBounded(t *testing.T) {
	t.Parallel()
	l := &ledger{Messenger: newFixture(t, week).messenger()}
	for i := 1; i < 300; i++ {
		l.Recipients.Ensure(crm).Routed(content(i, "place=Barn"))
		if l.report(content(1000+i, "place=Mill"), begin); !l.last.Store {
			t.Fatal("an attempt that nothing announced need not be stored")
		}
		l.Recipients.Ensure(tracking.Address{Integration: "mail", To: fmt.Sprint(i)})
		l.send(content(2000+i, fmt.Sprint("+detail", i, "=x")))
	}
	if r := l.Recipients.Peek(crm); len(r.Pending) > 64 || len(r.Delivered) > 16 || len(*l.Recipients) > 200 {
		t.Errorf("%d pending deliveries, %d values and %d recipients", len(r.Pending), len(r.Delivered), len(*l.Recipients))
	}
}

// A replay shares its pending entry with a repeat of the original, which can expire during the replay's attempt.
func TestASuccessIsDeferredOnlyIfItsLossWouldBeNoticed(t *testing.T) {
	t.Parallel()
	barn := content(1, "place=Barn")
	for name, c := range map[string]struct {
		before []messaging.Step
		store  bool
	}{
		"pending":                 {before: []messaging.Step{begin}},
		"another copy has failed": {before: []messaging.Step{begin, failed}, store: true},
	} {
		l := &ledger{Messenger: newFixture(t, week).messenger()}
		l.report(barn, c.before...)
		got := l.Report(&messaging.Report{Step: delivered, To: []tracking.Address{crm}, Content: barn, Defer: true}, ceremony)
		if got.Store != c.store {
			t.Errorf("%s: Store is %t, want %t", name, got.Store, c.store)
		}
	}
}
