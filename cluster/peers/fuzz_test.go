package peers_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/wedsync/wedsync/cluster/peers"
)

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
