package jsclient_test

import (
	"testing"

	"github.com/wedsync/wedsync/cluster/journal/internal/jsclient"
)

func FuzzSequences(f *testing.F) {
	f.Add("$JS.ACK.EV.route_1.1.42.7.1700000000000000000.3")
	f.Add("$JS.ACK.dom.acc.EV.route_1.1.42.7.1700000000000000000.3")
	f.Add("$JS.ACK.dom.acc.EV.route_1.1.42.7.1700000000000000000.3.rnd")
	f.Add("$JS.ACK.EV.route_1.1.x.7.1700000000000000000.3")
	f.Add("")
	f.Fuzz(func(_ *testing.T, reply string) {
		jsclient.Sequences(reply)
		jsclient.Remaining(reply)
	})
}

func TestSequences(t *testing.T) {
	t.Parallel()
	for reply, want := range map[string][2]uint64{
		"$JS.ACK.EV.route_1.1.42.7.1700000000000000000.3":             {42, 7},
		"$JS.ACK.dom.acc.EV.route_1.1.42.7.1700000000000000000.3.rnd": {42, 7},
		"$JS.ACK.EV.route_1.1.x.7.1700000000000000000.3":              {0, 0},
		"$JS.ACK.EV.route_1.1.42.x.1700000000000000000.3":             {0, 0},
		"_INBOX.x": {0, 0},
	} {
		if stream, number := jsclient.Sequences(reply); [2]uint64{stream, number} != want {
			t.Errorf("Sequences(%q) = %d, %d, want %d", reply, stream, number, want)
		}
	}
}
