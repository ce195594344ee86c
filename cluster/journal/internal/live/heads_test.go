package live

import (
	"bytes"
	"maps"
	"strconv"
	"testing"
	"time"
)

func hour(n int) time.Time { return time.Unix(0, 0).Add(time.Duration(n) * time.Hour) }

// addNext adds the log's next event.
func addNext(h *heads, channel string, now time.Time) Entry {
	e := Entry{Seq: h.end() + 1, Channel: channel}
	h.add(&e, now)
	return e
}

// A quiet channel is remembered for the retention time, while another channel gets an event every hour. After that,
// Since is not below its last event.
func TestPrevIsKnownForTheRetentionTime(t *testing.T) {
	t.Parallel()
	for hours, known := range map[int]bool{1: true, 72: true, 145: false} {
		for begun := range 72 {
			h := &heads{age: 72 * time.Hour}
			var first Entry
			for at := range begun + hours {
				if addNext(h, "busy", hour(at)); at == begun {
					first = addNext(h, "quiet", hour(at))
				}
			}
			e := addNext(h, "quiet", hour(begun+hours))
			if (e.Prev == first.Seq) != known || max(e.Prev, e.Since) < first.Seq {
				t.Errorf("%d hours after event %d from hour %d, got %+v; want Prev to be known: %t", hours, first.Seq, begun, e, known)
			}
		}
	}
}

func TestHeadsAreBounded(t *testing.T) {
	t.Parallel()
	h := &heads{age: time.Hour}
	for i := range 2*generationSize + 1 {
		addNext(h, strconv.Itoa(i), hour(0))
	}
	if n := len(h.current) + len(h.previous); n != generationSize+1 {
		t.Errorf("%d channels are remembered, want %d", n, generationSize+1)
	}
	for after, want := range map[uint64]bool{generationSize - 1: false, generationSize: true} {
		if _, _, ok := h.recent([]string{"0"}, after); ok != want {
			t.Errorf("the events above %d are known: %t, want %t", after, ok, want)
		}
	}
}

func TestHeadsFollowBeats(t *testing.T) {
	t.Parallel()
	h := &heads{age: time.Hour}
	h.restart(10, hour(0))
	a, b := channelKey("a"), channelKey("b")
	expect := func(when string, after uint64, want map[string]uint64, wantUpTo uint64) {
		t.Helper()
		if got, upTo, ok := h.recent([]string{"a", "b", "c"}, after); ok != (want != nil) || !maps.Equal(got, want) || upTo != wantUpTo {
			t.Errorf("%s, above %d: %v up to %d (%t), want %v up to %d", when, after, got, upTo, ok, want, wantUpTo)
		}
	}
	h.merge(beat{After: 8, UpTo: 12, Newest: map[uint64]uint64{a: 12, b: 9}}, hour(0))
	expect("after a beat", 10, map[string]uint64{"a": 12}, 12)
	expect("before the start", 9, nil, 9)
	h.merge(beat{After: 10, UpTo: 11, Newest: map[uint64]uint64{a: 11}}, hour(0))
	expect("after a slower broadcaster's beat", 10, map[string]uint64{"a": 12}, 12)
	if h.add(&Entry{Seq: 12, Channel: "a"}, hour(0)) {
		t.Error("an event from another broadcaster would be sent again")
	}
	if e := addNext(h, "a", hour(0)); e.Prev != 12 {
		t.Errorf("after a takeover, got %+v, want Prev 12", e)
	}
	h.forget([]uint64{13})
	expect("after an erasure", 10, map[string]uint64{"a": 13}, 13)
	if e := addNext(h, "a", hour(0)); e.Prev != 0 || e.Since != 13 {
		t.Errorf("after an erasure, got %+v, want Since 13", e)
	}
	h.merge(beat{After: 20, UpTo: 21, Newest: map[uint64]uint64{b: 21}}, hour(0))
	expect("after a lost beat", 14, nil, 14)
	expect("after a lost beat", 20, map[string]uint64{"b": 21}, 21)
	if e := addNext(h, "a", hour(0)); e.Prev != 0 || e.Since != 20 {
		t.Errorf("after a lost beat, got %+v, want Since 20", e)
	}
}

func FuzzDecodeEntry(f *testing.F) {
	f.Add(appendEntry(nil, Entry{Seq: 7, Prev: 3, Data: []byte("{}")}))
	f.Add([]byte("{}"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if e, err := decodeEntry(data); err == nil && !bytes.Equal(appendEntry(nil, e), data) {
			t.Errorf("%x is decoded as %+v", data, e)
		}
	})
}
