package peers_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/cluster/peers"
)

func FuzzDecode(f *testing.F) {
	f.Add([]byte(`{"v":1,"id":7,"from":"n1","kind":"health","left":5000000000,"body":"aGk="}`))
	f.Add([]byte(`{"v":2}`))
	f.Add([]byte(`[]`))
	f.Fuzz(func(t *testing.T, data []byte) {
		m, err := peers.Decode(data)
		if err != nil {
			return
		}
		again, err := peers.Encode(m)
		if err != nil {
			return // larger than MaxBody
		}
		if back, err := peers.Decode(again); err != nil || back.ID != m.ID || back.Kind != m.Kind {
			t.Fatalf("%s comes back as %+v, %v", data, back, err)
		}
	})
}

func FuzzBatch(f *testing.F) {
	f.Add(peers.EncodeBatch(&peers.Frame{ID: 7, Kind: "health", Body: []byte("hi")}, &peers.Frame{Code: "busy"}))
	f.Add(peers.EncodeBatch(nil, nil))
	f.Fuzz(func(t *testing.T, data []byte) {
		frames, err := peers.DecodeBatch(data)
		if err != nil {
			return
		}
		back, err := peers.DecodeBatch(peers.EncodeBatch(frames...))
		same := func(a, b *peers.Frame) bool { return a.ID == b.ID && a.Kind == b.Kind && bytes.Equal(a.Body, b.Body) }
		if err != nil || !slices.EqualFunc(frames, back, same) {
			t.Fatalf("%x comes back as %+v, %v", data, back, err)
		}
	})
}
