package protocol

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/event/origin"
)

// deliveryID matches the IDs that event.DeliveryID returns.
var deliveryID = regexp.MustCompile(`^dlv_[0-9a-f]{32}$`)

// referenceBytes is the maximum length of a reference, which is the most that WhatsApp accepts.
const referenceBytes = 512

// signatureMark separates the positions from the signature. No event has position 0.
const signatureMark = ".0."

// Referrer creates and verifies the references of a connection.
type Referrer struct{ Keys *origin.Keys }

// UseReferenceKeys sets the signing keys. The registry calls it before it shares the connection.
func (r *Referrer) UseReferenceKeys(keys *origin.Keys) { r.Keys = keys }

// ReferenceOf returns a URL-safe reference to a delivery, such as "dlv_416a26aadbd636c83cf4c25d98bc3545.0.0.1207",
// followed by signatureMark and the signature. It returns only the delivery ID if the delivery has no event
// in the log, or too many events to fit.
func (r *Referrer) ReferenceOf(d *event.Delivery) string {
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
	text := string(b)
	if signature := r.Keys.Sign(origin.Claim{Integration: d.Integration, Reference: text, Unmapped: origin.Unmapped(d)}); signature != "" {
		text += signatureMark + signature
	}
	if len(text) > referenceBytes {
		return d.ID
	}
	return text
}

// VerifyReference reports whether a reference that came back for an integration may be used, and whether its
// signature proves that the delivery needs no mapping. A reference from an older release has no signature, and one
// whose key was retired cannot be verified. Both may be used, but prove nothing.
func (r *Referrer) VerifyReference(integration string, ref *contract.Reference) (unmapped, ok bool) {
	for _, unmapped := range []bool{false, true} {
		valid, known := r.Keys.Verify(origin.Claim{Integration: integration, Reference: ref.Signed, Unmapped: unmapped}, ref.Signature)
		if valid || !known {
			return unmapped, true
		}
	}
	return false, false
}

// Signed is like VerifyReference, but requires a valid signature.
func (r *Referrer) Signed(integration string, ref *contract.Reference) (unmapped, ok bool) {
	_, known := r.Keys.Verify(origin.Claim{}, ref.Signature)
	unmapped, ok = r.VerifyReference(integration, ref)
	return unmapped, ok && known
}

// ReadReference parses the output of ReferenceOf.
func ReadReference(s string) (contract.Reference, bool) {
	if len(s) > referenceBytes {
		return contract.Reference{}, false
	}
	parts := strings.Split(s, ".")
	r := contract.Reference{DeliveryID: parts[0]}
	if !deliveryID.MatchString(r.DeliveryID) || len(parts) == 2 || len(parts) == 3 {
		return contract.Reference{}, false
	}
	if at := slices.Index(parts[min(4, len(parts)):], "0"); at >= 0 {
		r.Signed, r.Signature = strings.Join(parts[:4+at], "."), strings.Join(parts[5+at:], ".")
		parts = parts[:4+at]
	}
	for i, part := range parts[1:] {
		n, err := strconv.ParseUint(part, 10, 63)
		switch {
		case err != nil || i < 2 && n > 1<<16:
			return contract.Reference{}, false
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

// Refer records which delivery the status belongs to.
func (p *StatusPayload) Refer(reference string) {
	p.DeliveryID = reference
	if ref, ok := ReadReference(reference); ok && ref.DeliveryID != reference {
		p.DeliveryID, p.Reference = ref.DeliveryID, reference
	}
}
