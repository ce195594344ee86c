package journal_test

import (
	"testing"

	"github.com/wedsync/wedsync/cluster/journal"
)

func FuzzDecode(f *testing.F) {
	for _, seed := range []string{
		`{"v":1,"id":"e","channel":"a:b","payload":{}}`, `{"v":1,"id":"d","integration":"crm","body":null}`,
		`{"delivery":{"id":"d","integration":"crm"}}`, `{"audit":{}}`, `{"format":1}`, `{"success":true}`, `{"error":{}}`, `[]`, `null`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(_ *testing.T, data []byte) { journal.RunDecoders(data) })
}
