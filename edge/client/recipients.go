package client

import (
	"context"
	"net/http"
	"net/url"
	"time"
)

// Recipients says who has which of a wedding's facts. It is also the payload on the channel wedsync:recipients:{id}.
type Recipients struct {
	Version uint64      `json:"version"` // the wedding's version
	Items   []Recipient `json:"items"`   // problems come first
	// Removed has the removed suppliers who may still expect to work. A row's state describes the message about her removal.
	Removed []Recipient `json:"removed,omitempty"`

	Unreviewed *Gap `json:"unreviewed,omitempty"` // set from a restore until the review
}

// Recipient is a participant, another person or a system.
type Recipient struct {
	ID          string `json:"id"`   // for a participant, the participant's ID
	Kind        string `json:"kind"` // participant, person or system
	Name        string `json:"name"`
	Role        string `json:"role,omitempty"`
	Participant string `json:"participant,omitempty"` // also set for a participant's system
	Integration string `json:"integration,omitempty"` // not set for a participant
	Phone       string `json:"phone,omitempty"`

	State   string            `json:"state"` // unreachable, not_notified, pending, failed, delivered, confirmed or declined
	Reason  string            `json:"reason,omitempty"`
	Holds   map[string]string `json:"holds"`             // by fact, the value that was last delivered
	Missing []string          `json:"missing,omitempty"` // the facts whose current value has not arrived
	Methods []ContactMethod   `json:"methods,omitempty"`

	Answer       *Answer   `json:"answer,omitempty"` // the answer to the current values
	AskedAt      time.Time `json:"askedAt,omitzero"`
	Reminders    int       `json:"reminders,omitempty"`
	NextReminder time.Time `json:"nextReminder,omitzero"`
	CallNeeded   bool      `json:"callNeeded,omitempty"` // the planner has been asked to call

	Decline        *Answer  `json:"decline,omitempty"` // a decline that has not been withdrawn, even if values have changed since
	Remarks        []Remark `json:"remarks,omitempty"`
	Unread         int      `json:"unread,omitempty"`         // the remarks that the planner has not marked as read
	NeedsAttention bool     `json:"needsAttention,omitempty"` // check this before you show a row as confirmed

	Twin    string    `json:"twin,omitempty"`   // a [Twin] of the wedding that has told the participant not to come
	Removed time.Time `json:"removed,omitzero"` // when the supplier was removed
}

// ContactMethod is a way to reach a person or a system.
type ContactMethod struct {
	Integration string `json:"integration"`
	To          string `json:"to,omitempty"`
	Kind        string `json:"kind"` // email, sms, whatsapp, slack or system
	Name        string `json:"name"`
	Contact     string `json:"contact,omitempty"`     // the email address, phone number or Slack channel
	Unreachable string `json:"unreachable,omitempty"` // why the address is known to fail
	Preferred   bool   `json:"preferred,omitempty"`   // see Contact.Prefers
}

// Answer is a person's response to a wedding's facts.
type Answer struct {
	Declined bool      `json:"declined,omitempty"`
	Comment  string    `json:"comment,omitempty"`
	Via      string    `json:"via"` // link, portal, whatsapp, slack, calendar or phone
	By       string    `json:"by,omitempty"`
	At       time.Time `json:"at"`
}

// Recipients returns who has which of a wedding's facts.
func (c *Client) Recipients(ctx context.Context, wedding string) (all Recipients, err error) {
	return get[Recipients](ctx, c, weddingPath(wedding)+"/recipients", nil)
}

func recipientPath(wedding, id, action string) string {
	return weddingPath(wedding) + "/recipients/" + url.PathEscape(id) + "/" + action
}

// PhoneAnswer is an answer that the planner records for a person. The zero value confirms the current facts.
type PhoneAnswer struct {
	Comment  string  `json:"comment,omitempty"`
	Declined bool    `json:"declined,omitempty"`
	Version  *uint64 `json:"version,omitempty"` // the version of the wedding that the call was about
}

// Confirm records an answer that a person gave by phone. It returns a *StaleVersionError if a value that the person must
// confirm has changed since a.Version. It is not retried.
func (c *Client) Confirm(ctx context.Context, wedding, recipient string, a PhoneAnswer) (r Recipient, err error) {
	err = c.doJSON(ctx, http.MethodPost, recipientPath(wedding, recipient, "confirm"), nil, a, &r)
	return r, asStale(err)
}

// AskAgain sends the current facts now to a participant, or to the row of a participant's system. It is not retried.
func (c *Client) AskAgain(ctx context.Context, wedding, participant string) (r Recipient, err error) {
	err = c.doJSON(ctx, http.MethodPost, recipientPath(wedding, participant, "ask"), nil, nil, &r)
	return r, err
}

// NoteTold records that the planner has told a supplier whether she is needed. The row of a removed supplier then goes, and a
// participant's row loses its Twin. It is not retried.
func (c *Client) NoteTold(ctx context.Context, wedding, recipient string) error {
	return c.doJSON(ctx, http.MethodPost, recipientPath(wedding, recipient, "told"), nil, nil, nil)
}

// NewAddress is a participant's correct address. Its optional fields select the contact method that it is for.
type NewAddress struct {
	Address     string `json:"address"`
	Kind        string `json:"kind,omitempty"`        // email, sms, whatsapp or slack
	Integration string `json:"integration,omitempty"` // of one of the participant's methods, or a shared account
	Previous    string `json:"previous,omitempty"`    // the contact to replace
}

// SetAddress corrects or adds a participant's address for all of their weddings, and asks again. It is not retried.
func (c *Client) SetAddress(ctx context.Context, wedding, participant string, a NewAddress) (r Recipient, err error) {
	err = c.doJSON(ctx, http.MethodPut, recipientPath(wedding, participant, "address"), nil, a, &r)
	return r, err
}

// FactChange is an entry in a wedding's history. A schedule has no values.
type FactChange struct {
	Fact     string    `json:"fact"`
	Value    string    `json:"value,omitempty"`
	Previous string    `json:"previous,omitempty"`
	Version  uint64    `json:"version"`
	Source   string    `json:"source"`
	At       time.Time `json:"at"`
}

// WeddingHistory returns the latest changes of a wedding's facts, newest first.
func (c *Client) WeddingHistory(ctx context.Context, wedding string) ([]FactChange, error) {
	page, err := get[struct{ Items []FactChange }](ctx, c, weddingPath(wedding)+"/history", nil)
	return page.Items, err
}
