package ws_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/centrifugal/centrifuge-go"
	fdelta "github.com/shadowspore/fossil-delta"

	"github.com/wedsync/wedsync/edge/ws/internal/fossil"
	"github.com/wedsync/wedsync/loadtest/testkit"
)

// seating returns a payload that changes little with n. The changing letters share UTF-8 lead bytes.
func seating(n int) string {
	return fmt.Sprintf(`{"n":%d,"tables":%q,"note":"стол %c","host":"Bé"}`, n, strings.Repeat("Anna, Bо́ris & Zoë <7>; ", 40), 'а'+rune(n%30))
}

// The JavaScript SDK reconstructs every payload from deltas, including after a reconnect.
func TestSDKAppliesDeltas(t *testing.T) {
	t.Parallel()
	testkit.Variant(t)
	n := startNode(t, openJournal(t))
	s := startSDK(t)
	s.connect(n, all(t))
	n.publish(channel, seating(0))
	s.subscribe(channel, "delta", "fossil")
	plain := dialConnected(t, n, all(t)) // does not ask for deltas
	plain.subscribe(channel)
	next := 1
	take := func(count int) {
		t.Helper()
		for range count {
			e := s.want("publication", "subscribing", "connecting", "connected", "subscribed", "error")
			var ev struct{ Payload json.RawMessage }
			if err := json.Unmarshal(e.Data, &ev); err != nil || string(ev.Payload) != seating(next) {
				t.Fatalf("%d: %s, %v", next, e.Data, err)
			}
			next++
		}
	}
	for i := 1; i <= 20; i++ {
		n.publish(channel, seating(i))
	}
	take(20)
	var saved struct{ NumPublications, NumDeltaPayloads, BytesReceived, BytesDecoded int }
	if err := json.Unmarshal(s.call("deltas", "channel", channel).Result, &saved); err != nil || saved.NumDeltaPayloads != 19 || saved.BytesReceived*3 > saved.BytesDecoded {
		t.Errorf("little was saved: %+v, %v", saved, err)
	}
	for i := 1; i <= 20; i++ {
		if p := plain.mustNext().Push.Pub; p.Delta || number(t, p.Data) != i {
			t.Fatalf("%d: another client got %+v", i, p)
		}
	}
	s.do("drop")
	for i := 21; i <= 30; i++ {
		n.publish(channel, seating(i))
	}
	take(10)
}

// The Go SDK reconstructs every payload from deltas, in both encodings.
func TestGoSDKAppliesDeltas(t *testing.T) {
	t.Parallel()
	for name, protobuf := range map[string]bool{"JSON": false, "protobuf": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := startNode(t, openJournal(t))
			s := startGoSDK(t, n, protobuf)
			s.subscribe(channel, func(c *centrifuge.SubscriptionConfig) { c.Delta = centrifuge.DeltaTypeFossil })
			for i := 1; i <= 20; i++ {
				if i == 10 {
					n.door.cut()
				}
				n.publish(channel, seating(i))
			}
			for i := 1; i <= 20; i++ {
				if p := s.wantPublication("connected", "subscribing", "subscribed"); !bytes.Contains(p.Data, []byte(seating(i))) {
					t.Fatalf("%d: %s", i, p.Data)
				}
			}
		})
	}
}

// FuzzDifference checks that an independent implementation of the format can apply every patch.
func FuzzDifference(f *testing.F) {
	f.Add([]byte(seating(1)), []byte(seating(2)))
	f.Add([]byte(strings.Repeat("a", 100)), []byte(strings.Repeat("a", 4200)+"b"))
	f.Add([]byte("short"), []byte(""))
	f.Add([]byte(""), []byte("12345678"))
	f.Fuzz(func(t *testing.T, before, after []byte) {
		delta := fossil.Difference(before, after)
		if got, err := fdelta.Apply(before, delta); err != nil || !bytes.Equal(got, after) {
			t.Fatalf("%q + %q = %q, %v; want %q", before, delta, got, err, after)
		}
		if utf8.Valid(before) && utf8.Valid(after) && !utf8.Valid(delta) {
			t.Fatalf("%q cuts a character", delta)
		}
	})
}

// BenchmarkDifference uses inputs on which a naive algorithm takes quadratic time.
func BenchmarkDifference(b *testing.B) {
	for name, text := range map[string]string{"one letter": strings.Repeat("a", 256<<10), "blocks": strings.Repeat("00000000000000001", 15<<10)} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				fossil.Difference([]byte(text), []byte("b"+text[1:]))
			}
		})
	}
}
