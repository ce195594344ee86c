package stream_test

import (
	"encoding/json"
	"testing"

	"github.com/wedsync/wedsync/cluster/stream"
)

// Only valid JSON with a sequence and without an error is an acknowledgement.
func FuzzParseAck(f *testing.F) {
	for _, seed := range []string{
		`{"stream":"EV","seq":7}`, `{"stream":"EV","seq":18446744073709551615}`, `{"stream":"EV","seq":18446744073709551616}`,
		`{"stream":"EV","seq":7,"duplicate": true}`, `{"stream":"EV", "seq":7}`, `{"stream":"EV","seq":0}`, `{"stream":"EV","seq":}`,
		`{"stream":"E\"V","seq":7}`, `{"stream":"EV","seq":-1}`, `{"stream":"EV","seq":07}`, `{"stream":"EV","domain":"d","seq":7}`,
		`{"error":{"code":503,"err_code":10077,"description":"maximum bytes exceeded"},"stream":"EV","seq":0}`, ``, `{}`, `{"stream":"`,
		"{\"stream\":\"\x00\",\"seq\":7}",
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		got, err := stream.ParseAck(data)
		var want struct {
			Error     any    `json:"error"`
			Seq       uint64 `json:"seq"`
			Duplicate bool   `json:"duplicate"`
		}
		wantErr := json.Unmarshal(data, &want)
		ok := wantErr == nil && want.Error == nil && want.Seq > 0
		if ok && err == nil && (got.Seq != want.Seq || got.Duplicate != want.Duplicate) {
			t.Errorf("%q is read as %+v, want %+v", data, got, want)
		}
		if err == nil && !ok {
			t.Errorf("%q is read as %+v; it is no acknowledgement: %v", data, got, wantErr)
		}
	})
}
