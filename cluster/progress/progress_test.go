package progress_test

import (
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/cluster/progress"
)

func encode(t *testing.T, m progress.Mark) string {
	t.Helper()
	data, err := json.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestDecode(t *testing.T) {
	t.Parallel()
	const valid = `{"v":1,"epoch":2,"next":9,"open":[3,8],"settled":{"3":["a"]},"offers":true}`
	if m, err := progress.Decode([]byte(valid)); err != nil || encode(t, m) != valid {
		t.Errorf("Decode(%s) = %+v, %v", valid, m, err)
	}
	for data, invalid := range map[string]bool{
		`{"next":9,"open":[9]}`: true, `{"next":9,"open":[4,3]}`: true, `{"next":9,"open":[3,3]}`: true,
		`{"next":-1}`: false, ``: false,
	} {
		if _, err := progress.Decode([]byte(data)); err == nil || errors.Is(err, progress.ErrInvalid) != invalid {
			t.Errorf("Decode(%s) returned %v; want an error, and ErrInvalid: %t", data, err, invalid)
		}
	}
}

func TestClamp(t *testing.T) {
	t.Parallel()
	m := progress.Mark{Next: 9, Open: []uint64{3, 8}, Settled: map[uint64][]string{3: {"a"}, 8: {"b"}}}
	before := encode(t, m)
	for last, want := range map[uint64]string{
		100: before,
		8:   before,
		7:   `{"v":0,"epoch":0,"next":8,"open":[3],"settled":{"3":["a"]}}`,
		3:   `{"v":0,"epoch":0,"next":4,"open":[3],"settled":{"3":["a"]}}`,
		0:   `{"v":0,"epoch":0,"next":1}`,
	} {
		if got := encode(t, m.Clamp(last)); got != want {
			t.Errorf("Clamp(%d) = %s, want %s", last, got, want)
		}
	}
	if after := encode(t, m); after != before {
		t.Errorf("Clamp changed its receiver to %s", after)
	}
}

func TestTrackerResumes(t *testing.T) {
	t.Parallel()
	tracker := progress.Resume(progress.Mark{Next: 9, Open: []uint64{2, 4, 6}, Settled: map[uint64][]string{2: {"a"}, 4: {"b"}}})
	if from := tracker.From(); from != 2 {
		t.Errorf("From() = %d, want the first open event", from)
	}
	for _, c := range []struct { // event 2 has been erased
		seq     uint64
		settled []string
		ok      bool
	}{{3, nil, false}, {4, []string{"b"}, true}, {4, nil, false}, {5, nil, false}} {
		if settled, ok := tracker.Give(c.seq); ok != c.ok || !slices.Equal(settled, c.settled) {
			t.Errorf("Give(%d) = %v, %t; want %v, %t", c.seq, settled, ok, c.settled, c.ok)
		}
	}
	tracker.Settle(4, "c")
	snapshot := tracker.Mark()
	if tracker.Done(6) || !tracker.Done(4) || tracker.Done(4) {
		t.Error("Done must succeed once, and only for an event that was handed out")
	}
	want := progress.Mark{Next: 9, Open: []uint64{4, 6}, Settled: map[uint64][]string{4: {"b", "c"}}}
	if !reflect.DeepEqual(snapshot, want) {
		t.Errorf("Mark() = %+v, want %+v", snapshot, want)
	}
}

// FuzzDecode checks that a mark that Decode accepts stays valid when it is clamped and resumed.
func FuzzDecode(f *testing.F) {
	f.Add([]byte(`{"next":9,"open":[3,8],"settled":{"3":["a"]}}`), uint64(5))
	f.Add([]byte(`{"next":9,"open":[3]}`), ^uint64(0))
	f.Add([]byte(`{"open":[0]}`), uint64(0))
	f.Fuzz(func(t *testing.T, data []byte, last uint64) {
		m, err := progress.Decode(data)
		if err != nil {
			return
		}
		clamped := progress.Resume(m.Clamp(last)).Mark()
		if _, err := progress.Decode([]byte(encode(t, clamped))); err != nil {
			t.Fatal(err)
		}
		if m.Next > 0 && clamped.Next-1 != min(m.Next-1, last) {
			t.Fatalf("Clamp(%d) changed Next from %d to %d", last, m.Next, clamped.Next)
		}
		for _, seq := range m.Open {
			if slices.Contains(clamped.Open, seq) != (seq <= last) {
				t.Fatalf("Clamp(%d) changed Open from %v to %v", last, m.Open, clamped.Open)
			}
		}
	})
}
