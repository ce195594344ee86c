package event

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json/jsontext"
)

// Submission identifies what the event's sender has submitted: the type, the wedding and the payload. White space and the order
// of the payload's fields do not matter.
func (ev *Event) Submission() string {
	if ev.Intent != nil && ev.Intent.Submission != "" {
		return ev.Intent.Submission
	}
	payload := ev.Payload.Clone()
	_ = payload.Format(jsontext.ReorderRawObjects(true)) // after an error, the bytes are unchanged
	sum := sha256.Sum256(append([]byte(ev.Type+"\x00"+ev.WeddingID+"\x00"), payload...))
	return base64.RawURLEncoding.EncodeToString(sum[:12])
}

// KeepSubmission keeps the Submission of an earlier copy of the event if the payload has been amended since, so that a retry is
// recognized whatever has become of the wedding.
func (ev *Event) KeepSubmission(earlier *Event) {
	if !bytes.Equal(ev.Payload, earlier.Payload) {
		ev.Intent = new(ev.OwnIntent())
		ev.Intent.Submission = earlier.Submission()
	}
}
