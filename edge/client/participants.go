package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
)

// Participant is a supplier who works on a wedding, and may therefore see and change it.
type Participant struct {
	ID       string            `json:"id,omitempty"`   // usually the supplier's ID
	Role     string            `json:"role,omitempty"` // such as "photographer"
	Name     string            `json:"name,omitempty"`
	Phone    string            `json:"phone,omitempty"`    // the number that the planner calls
	Email    string            `json:"email,omitempty"`    // makes the supplier's contact reachable there; empty changes nothing
	Mobile   string            `json:"mobile,omitempty"`   // like Email, for text messages
	Prefers  string            `json:"prefers,omitempty"`  // Contact.Prefers, if Email or Mobile creates the contact
	Owner    map[string]string `json:"owner,omitempty"`    // default: supplierId, with ID as its value
	Channels []string          `json:"channels,omitempty"` // where the wedding's changes are published for the participant
}

func participantPath(wedding, id string) string {
	return weddingPath(wedding) + "/participants/" + url.PathEscape(id)
}

// Participants returns a wedding's participants.
func (c *Client) Participants(ctx context.Context, wedding string) ([]Participant, error) {
	page, err := get[struct{ Items []Participant }](ctx, c, weddingPath(wedding)+"/participants", nil)
	return page.Items, err
}

// ParticipantOptions modifies the calls that change a wedding's participants.
type ParticipantOptions struct {
	// Notify says whether the participant is introduced to the wedding and kept up to date, or notified of the removal.
	// If it is nil, it is true for a participant who is given with an address. Otherwise the previous choice applies, or
	// else the node's setting weddings.notify.
	Notify *bool
}

func (o ParticipantOptions) query() url.Values {
	if o.Notify == nil {
		return nil
	}
	return url.Values{"notify": {strconv.FormatBool(*o.Notify)}}
}

// SetParticipant adds or updates the participant with the ID p.ID, and returns it with its defaults.
func (c *Client) SetParticipant(ctx context.Context, wedding string, p Participant) (stored Participant, err error) {
	return c.SetParticipantWith(ctx, wedding, p, ParticipantOptions{})
}

// SetParticipantWith is like SetParticipant, with options.
func (c *Client) SetParticipantWith(ctx context.Context, wedding string, p Participant, o ParticipantOptions) (stored Participant, err error) {
	return call[Participant](ctx, c, http.MethodPut, participantPath(wedding, p.ID), o.query(), p)
}

// RemoveParticipant removes a participant. It is not retried.
func (c *Client) RemoveParticipant(ctx context.Context, wedding, id string) error {
	return c.RemoveParticipantWith(ctx, wedding, id, ParticipantOptions{})
}

// RemoveParticipantWith is like RemoveParticipant, with options.
func (c *Client) RemoveParticipantWith(ctx context.Context, wedding, id string, o ParticipantOptions) error {
	return c.doJSON(ctx, http.MethodDelete, participantPath(wedding, id), o.query(), nil, nil)
}
