package load

import (
	"errors"
	"fmt"
	"maps"

	"github.com/wedsync/wedsync/loadtest/history"
	"github.com/wedsync/wedsync/loadtest/nodeproc"
	"github.com/wedsync/wedsync/loadtest/wsclient"
)

// publishError describes a failed publish without the details that differ from one event to the next.
func publishError(err error) string {
	var status *nodeproc.StatusError
	var reply *wsclient.Error
	switch {
	case history.Unsent(err):
		return "publish: cannot connect"
	case errors.As(err, &status):
		return fmt.Sprintf("publish: HTTP %d", status.Status)
	case errors.As(err, &reply):
		return fmt.Sprintf("publish: WebSocket error %d", reply.Code)
	}
	return "publish: no response"
}

// errorCounts groups the errors that publishers, clients and vendors saw, and the dead letters.
func (t *ledger) errorCounts() []Tally {
	counts := maps.Clone(t.errors)
	for _, c := range t.calls {
		switch {
		case c.taken:
		case c.status == 0:
			counts[c.vendor+": no response"]++
		default:
			counts[fmt.Sprintf("%s: status %d", c.vendor, c.status)]++
		}
	}
	for _, d := range t.deliveries {
		if d.dead() {
			counts[d.vendor+": dead letter, "+d.why]++
		}
	}
	return tallies(counts)
}
