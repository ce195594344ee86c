package client

import (
	"context"
	"net/http"
	"time"
)

// Remark is a comment on an answer, or a reply in words.
type Remark struct {
	Number     uint64    `json:"number"` // rises with each remark on the wedding
	Kind       string    `json:"kind"`   // comment, reply, automatic, maybe, incomplete or noted
	Text       string    `json:"text,omitempty"`
	Via        string    `json:"via,omitempty"` // such as link, email or sms
	By         string    `json:"by,omitempty"`
	At         time.Time `json:"at"`
	Unverified bool      `json:"unverified,omitempty"` // anyone could have sent it from the person's address
	Unclear    bool      `json:"unclear,omitempty"`    // it may be about another of the person's weddings
	Withheld   bool      `json:"withheld,omitempty"`   // it has no text, because it may be meant for another agency
	Read       time.Time `json:"read,omitzero"`        // when the planner marked it as read
	Omitted    int       `json:"omitted,omitempty"`    // the earlier unread remarks of this person that were dropped for lack of room

	// Only [Client.Remarks] sets these.
	Row  string `json:"row,omitempty"` // the ID of the Recipient
	Name string `json:"name,omitempty"`
	Role string `json:"role,omitempty"`
}

// Remarks returns what people have written about a wedding, newest first.
func (c *Client) Remarks(ctx context.Context, wedding string) ([]Remark, error) {
	page, err := get[struct{ Items []Remark }](ctx, c, weddingPath(wedding)+"/remarks", nil)
	return page.Items, err
}

// RemarkSelection selects the remarks to mark as read. The zero value selects all.
type RemarkSelection struct {
	UpTo uint64 `json:"upTo,omitempty"` // the highest Number that the planner has seen, so that newer remarks stay unread
	Row  string `json:"row,omitempty"`  // the ID of a Recipient
}

// ReadRemarks marks remarks as read. It is not retried.
func (c *Client) ReadRemarks(ctx context.Context, wedding string, which RemarkSelection) error {
	return c.doJSON(ctx, http.MethodPost, weddingPath(wedding)+"/remarks/read", nil, which, nil)
}

// WithdrawDecline withdraws a person's decline on their behalf. That does not confirm anything. It is not retried.
func (c *Client) WithdrawDecline(ctx context.Context, wedding, recipient string) (r Recipient, err error) {
	err = c.doJSON(ctx, http.MethodDelete, recipientPath(wedding, recipient, "decline"), nil, nil, &r)
	return r, err
}
