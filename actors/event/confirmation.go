package event

import "time"

// Confirmation records a question to a person about a wedding's facts, or an answer. It has no comment and no address.
type Confirmation struct {
	ID        string    `json:"id"` // a repeat has the same ID and the same At
	At        time.Time `json:"at"`
	Kind      string    `json:"kind"` // asked, reminder, call_needed, confirmed or declined
	WeddingID string    `json:"weddingId,omitempty"`
	Version   uint64    `json:"version"`           // of the wedding's facts
	StartsAt  time.Time `json:"startsAt,omitzero"` // the wedding's start, as it was known at the time
	// Participant is the participant's ID. Somebody who is not a participant has only a Pseudonym, which is
	// different in each wedding.
	Participant string `json:"participant,omitempty"`
	Pseudonym   string `json:"pseudonym,omitempty"`
	Role        string `json:"role,omitempty"`
	// Method is the kind of address that a question went to, such as email, or the way in which an answer came, such as
	// link or phone.
	Method string `json:"method,omitempty"`
	State  string `json:"state,omitempty"` // of the person's row, when the planner was asked to call
}

// ActionConfirmation is the action of the audit entry in a Confirmation's record.
const ActionConfirmation = "wedding.confirmation"

// Record returns the record for c. It repeats c as an audit entry, because earlier releases can neither store nor erase
// a record of a kind that they do not know.
func (c Confirmation) Record(node string) *Record {
	detail := c
	detail.WeddingID = ""     // erasures look for it in the target
	text, _ := Encode(detail) // it fails only for a year beyond 9999, and then the record cannot be encoded either
	return &Record{V: Version, Node: node, Confirmation: &c, Audit: &Audit{
		At: c.At, Actor: SystemSource, Action: ActionConfirmation, Target: c.WeddingID, Outcome: "ok", Detail: string(text),
	}}
}
