package actors_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/queue/submit"
	"github.com/wedsync/wedsync/actors/routing"
	"github.com/wedsync/wedsync/loadtest/testkit"
	"github.com/wedsync/wedsync/loadtest/vendors"
)

// appendRoom appends an event whose message names the room.
func (n *node) appendRoom(channel, room, fields string) *event.Event {
	n.t.Helper()
	return n.appendFrom("api", channel, room, "a", fmt.Sprintf(`{"coupleId":"c1","room":%q%s}`, room, fields))
}

func (n *node) appendFrom(source, channel, id, eventType, payload string) *event.Event {
	n.t.Helper()
	now := n.now().UTC()
	ev := &event.Event{V: 1, ID: id, Channel: channel, Type: eventType, Source: source, Payload: json.RawMessage(payload), OccurredAt: now, AcceptedAt: now}
	done, err := n.journal.Append(n.t.Context(), ev)
	if err != nil {
		n.t.Fatal(err)
	}
	ev.Seq = done.Seq
	return ev
}

// reportFailed appends WhatsApp's report that the message with the reference failed.
func (n *node) reportFailed(id, reference string) {
	n.t.Helper()
	n.appendFrom("webhook:wa", "status", id, "delivery.status", fmt.Sprintf(`{"status":"failed","reference":%q,"errors":[{"code":131000}]}`, reference))
}

func (n *node) storeMapping(m event.Mapping) {
	n.t.Helper()
	if _, err := n.registry.PutMapping(n.t.Context(), m); err != nil {
		n.t.Fatal(err)
	}
}

func (n *node) removeMapping(id string) {
	n.t.Helper()
	if err := n.registry.DeleteMapping(n.t.Context(), id); err != nil {
		n.t.Fatal(err)
	}
}

// sentReference waits for WhatsApp's message with the given number, counting from 1, and returns its reference.
func sentReference(t *testing.T, sim *vendors.WhatsApp, number int) string {
	t.Helper()
	told(t, sim, number)
	var m struct {
		Reference string `json:"biz_opaque_callback_data"`
	}
	if err := json.Unmarshal(sim.Received()[number-1].Body, &m); err != nil {
		t.Fatal(err)
	}
	return m.Reference
}

// An unsigned reference, as an older release sent it, selects only events that routing sends to the integration.
func TestUnsignedReferenceSelectsOnlyRoutedEvents(t *testing.T) {
	t.Parallel()
	n := start(t)
	sim := n.whatsapp(func(in *event.Integration, s map[string]any) {
		texts(in, s)
		in.Owner = map[string]string{"supplierId": "5"}
	})
	unmapped := n.appendRoom("planner:notes", "secret-unmapped", "")
	const own = "supplier:dashboard:5"
	n.storeMapping(directMapping("own", own, "wa"))
	foreign := n.appendRoom(own, "secret-foreign", `,"supplierId":"6"`)
	strangers := n.appendRoom("couple:updates:c", "secret-wedding", "")
	first, last := n.appendRoom(own, "barn", ""), n.appendRoom(own, "garden", "")
	n.results(4)
	id := func(ev *event.Event) string { return event.DeliveryID(ev.Channel, ev.ID, "wa") }
	n.reportFailed("s1", fmt.Sprintf("%s.0.0.%d", id(unmapped), unmapped.Seq))
	n.reportFailed("s2", fmt.Sprintf("%s.0.0.%d", id(foreign), foreign.Seq))
	n.reportFailed("s3", fmt.Sprintf("%s.0.0.%d", id(strangers), strangers.Seq))
	n.reportFailed("s4", fmt.Sprintf("%s.0.0.%d.%d.%d.%d.%d", id(last), unmapped.Seq, foreign.Seq, strangers.Seq, first.Seq, last.Seq))
	n.results(6) // the late failure has one, and so has its resend
	n.emptied()
	if got := told(t, sim, 2); len(got) != 3 || !strings.HasSuffix(got[2], "2 updates: c1\nA: Room: barn\nA: Room: garden") {
		t.Errorf("WhatsApp got %q, want two messages and a digest of both", got)
	}
}

// A signed reference is refused if it was changed, and is still valid after a restart. Its signature also proves
// that a delivery needed no mapping.
func TestSignedReference(t *testing.T) {
	t.Parallel()
	n := start(t)
	sim := n.whatsapp(texts)
	n.appendRoom("couple:updates:c", "barn", "")
	mapped := sentReference(t, sim, 1)
	if _, err := n.Deliver(t.Context(), "wa", n.appendRoom("planner:notes", "cellar", "")); err != nil {
		t.Fatal(err)
	}
	unmapped := sentReference(t, sim, 2)
	n.results(2)
	n.restart()
	n.reportFailed("changed", strings.Replace(mapped, ".0.0.", ".7.0.", 1))
	n.reportFailed("stripped", strings.Replace(strings.Join(strings.Split(unmapped, ".")[:4], "."), ".0.0.", ".7.0.", 1))
	n.reportFailed("mapped", mapped)
	n.reportFailed("unmapped", unmapped)
	byReplay := map[int]event.Outcome{0: event.Delivered, 1: event.Dead, 2: event.Delivered}
	for id, r := range n.results(6) {
		if r.Result.Outcome != byReplay[r.Replay] {
			t.Errorf("%s: replay %d, result %+v", id, r.Replay, r.Result)
		}
	}
	n.emptied()
	if got := told(t, sim, 2); len(got) != 4 {
		t.Errorf("WhatsApp got %q, want each message twice", got)
	}
}

func TestReplayNeedsAMapping(t *testing.T) {
	t.Parallel()
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	s.answers(always(http.StatusUnprocessableEntity))
	n.publish("studio", "a", 0, 1)
	seq := n.letters(1)[0].Seq
	s.answers(always(http.StatusOK))
	refused := func(after string) {
		t.Helper()
		if _, err := n.Replay(t.Context(), seq); !errors.Is(err, submit.ErrPassedOver) || !strings.Contains(err.Error(), routing.ReasonNoMapping) {
			t.Fatalf("replay after %s: %v", after, err)
		}
	}
	n.remap("false", nil)
	refused("the condition became false")
	n.removeMapping("crm")
	refused("the mapping was deleted")
	m := event.Mapping{ID: "renamed", Pattern: "supplier:dashboard:studio:b", Targets: []event.Target{{Integration: "studio"}}}
	n.storeMapping(m)
	refused("another channel was mapped")
	m.Pattern = "supplier:dashboard:studio:*"
	n.storeMapping(m)
	if _, err := n.Replay(t.Context(), seq); err != nil {
		t.Fatal(err)
	}
	inOrder(t, s.wait(t, 1))
}

func TestReplayToARemovedRecipientIsRefused(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := start(t)
	sim := n.whatsapp(texts)
	n.rules("wa", event.Target{Recipients: []string{couple}})
	sim.Faults().Add(vendors.Fault{Code: "131026", Times: 1})
	n.tell("a", 0)
	seq := n.letters(1)[0].Seq
	n.rules("wa", event.Target{Recipients: []string{studio}})
	if _, err := n.Replay(t.Context(), seq); !errors.Is(err, submit.ErrPassedOver) {
		t.Errorf("replay: %v", err)
	}
}

// A dead letter without its event keeps its body, and is checked by its channel and type.
func TestReplayOfAnExpiredEvent(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n, s := start(t), newSink(t)
	n.connect("studio", s)
	n.remap(`payload.notes == "a/0"`, nil)
	for _, supplier := range []string{"other", "studio"} {
		if err := n.journal.AddDeadLetter(t.Context(), &event.DeadLetter{V: event.Version, DiedAt: time.Now(), EventSeq: 99, Delivery: event.Delivery{
			V: event.Version, ID: "dlv_" + supplier, Integration: "studio", Channel: "supplier:dashboard:" + supplier + ":a",
			EventID: "e", EventSeq: 99, EventType: "timeline.updated", Body: json.RawMessage(`{"special_requests":"a/0"}`),
		}}); err != nil {
			t.Fatal(err)
		}
	}
	letters := n.letters(2)
	if _, err := n.Replay(t.Context(), letters[0].Seq); !errors.Is(err, submit.ErrPassedOver) {
		t.Errorf("replay from another supplier's channel: %v", err)
	}
	if _, err := n.Replay(t.Context(), letters[1].Seq); err != nil {
		t.Fatal(err)
	}
	inOrder(t, s.wait(t, 1))
}

// A digest leaves out the events that lost their mapping, both when it is built and when it is replayed.
func TestDigestChecksEachEvent(t *testing.T) {
	t.Parallel()
	n, clock, sim := ruled(t, "2027-06-13T12:00:00+02:00", event.Target{Digest: every(time.Second)})
	sim.Faults().Add(vendors.Fault{Code: "131026", Times: 1})
	for i, eventType := range []string{"a", "b", "a", "c"} {
		n.tell(eventType, i)
	}
	n.stored(t, 4)
	n.rules("wa", event.Target{Recipients: []string{couple}, Types: []string{"a", "b"}})
	clock.set(t, "2027-06-13T12:00:01+02:00")
	letter := n.letters(1)[0]
	if body := string(letter.Letter.Delivery.Body); !strings.Contains(body, "3 updates") || strings.Contains(body, "Room: 3") {
		t.Errorf("the digest is %s", body)
	}
	ends := map[string]string{}
	for _, r := range n.results(4) {
		ends[r.EventID] = r.Result.Reason
	}
	if ends["c-3"] != routing.ReasonNoMapping || ends["b-1"] != event.ReasonDigested {
		t.Errorf("the reasons are %v", ends)
	}
	n.rules("wa", event.Target{Recipients: []string{couple}, Types: []string{"a"}})
	if _, err := n.Replay(t.Context(), letter.Seq); err != nil {
		t.Fatal(err)
	}
	want := couple + " 2 updates: c1\nA: Room: 0\nA: Room: 2"
	if got := told(t, sim, 1); got[len(got)-1] != want {
		t.Errorf("replayed as %q, want %q", got, want)
	}
}

// A digest whose events have all lost their mapping is not sent. It can be replayed once the mapping is back.
func TestDigestWithoutAMappingIsDeadLettered(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n, clock, sim := ruled(t, "2027-06-13T12:00:00+02:00", event.Target{Digest: every(time.Second)})
	n.tell("a", 0)
	n.tell("a", 1)
	n.stored(t, 2)
	n.removeMapping("wa")
	clock.set(t, "2027-06-13T12:00:01+02:00")
	letter := n.letters(1)[0]
	if letter.Letter.Reason != routing.ReasonNoMapping || len(sim.Received()) > 0 {
		t.Fatalf("the reason is %s, after %d messages", letter.Letter.Reason, len(sim.Received()))
	}
	n.rules("wa", event.Target{Recipients: []string{couple}})
	if _, err := n.Replay(t.Context(), letter.Seq); err != nil {
		t.Fatal(err)
	}
	if got, want := told(t, sim, 1)[0], couple+" 2 updates: c1\nA: Room: 0\nA: Room: 1"; got != want {
		t.Errorf("replayed as %q, want %q", got, want)
	}
}
