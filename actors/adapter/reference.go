package adapter

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/event"
)

// Reference is sent to a vendor with a message, and comes back in the vendor's status reports. By then the
// delivery is no longer in the log, so a failed delivery is rebuilt from the events that the reference lists.
type Reference struct {
	DeliveryID string
	Replay     int
	Failed     int      // how many times the vendor has reported this delivery as failed
	Events     []uint64 // positions in the log; if empty, the delivery cannot be rebuilt
}

// deliveryID matches the IDs that event.DeliveryID returns.
var deliveryID = regexp.MustCompile(`^dlv_[0-9a-f]{32}$`)

// referenceBytes is the maximum length of a reference. WhatsApp accepts 512 bytes.
const referenceBytes = 500

// referenceOf returns a URL-safe reference to a delivery, such as
// "dlv_416a26aadbd636c83cf4c25d98bc3545.0.0.1207". It returns only the delivery ID if the delivery has no event
// in the log, or too many events to fit.
func referenceOf(d *event.Delivery) string {
	events := d.Digest
	if len(events) == 0 {
		events = []uint64{d.EventSeq}
	}
	if events[0] == 0 {
		return d.ID
	}
	failed := 0
	if d.Failed != nil {
		failed = d.Failed.Times
	}
	b := fmt.Appendf(nil, "%s.%d.%d", d.ID, d.Replay, failed)
	for _, seq := range events {
		b = strconv.AppendUint(append(b, '.'), seq, 10)
	}
	if len(b) > referenceBytes {
		return d.ID
	}
	return string(b)
}

// readReference parses the output of referenceOf.
func readReference(s string) (Reference, bool) {
	parts := strings.Split(s, ".")
	r := Reference{DeliveryID: parts[0]}
	if !deliveryID.MatchString(r.DeliveryID) || len(parts) == 2 || len(parts) == 3 {
		return Reference{}, false
	}
	for i, part := range parts[1:] {
		n, err := strconv.ParseUint(part, 10, 63)
		switch {
		case err != nil || i < 2 && n > 1<<16:
			return Reference{}, false
		case i == 0:
			r.Replay = int(n)
		case i == 1:
			r.Failed = int(n)
		default:
			r.Events = append(r.Events, n)
		}
	}
	return r, true
}

// refer records which delivery the status belongs to.
func (p *statusPayload) refer(reference string) {
	p.DeliveryID = reference
	if ref, ok := readReference(reference); ok && ref.DeliveryID != reference {
		p.DeliveryID, p.Reference = ref.DeliveryID, reference
	}
}
