package node_test

import (
	"time"

	"github.com/wedsync/wedsync/cmd/wedsync/internal/testnode"
)

var monday = testnode.Monday()

func (o *office) now() time.Time { return o.Now() }

func (o *office) advanceTo(at time.Time) {
	o.t.Helper()
	o.AdvanceTo(at)
}

func (o *office) flush() {
	o.t.Helper()
	o.Flush()
}
