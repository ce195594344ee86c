package client

import "context"

// Participants returns a wedding's participants.
func (c *Client) Participants(ctx context.Context, wedding string) ([]Participant, error) {
	page, err := c.Operations().GetParticipants(ctx, wedding, nil)
	return page.Items, err
}

// ParticipantOptions modifies the calls that change a wedding's participants.
type ParticipantOptions struct {
	// Notify says whether the participant is introduced to the wedding and kept up to date, or notified of the removal.
	// If it is nil, it is true. An earlier false stays, unless the participant is given with an address.
	Notify *bool
}

// SetParticipant adds or updates the participant with the ID p.ID, and returns it with its defaults.
func (c *Client) SetParticipant(ctx context.Context, wedding string, p Participant) (stored Participant, err error) {
	return c.SetParticipantWith(ctx, wedding, p, ParticipantOptions{})
}

// SetParticipantWith is like SetParticipant, with options.
func (c *Client) SetParticipantWith(ctx context.Context, wedding string, p Participant, o ParticipantOptions) (stored Participant, err error) {
	return c.Operations().PutParticipant(ctx, wedding, p.ID, p, &PutParticipantParams{Notify: o.Notify})
}

// RemoveParticipant removes a participant.
func (c *Client) RemoveParticipant(ctx context.Context, wedding, id string) error {
	return c.RemoveParticipantWith(ctx, wedding, id, ParticipantOptions{})
}

// RemoveParticipantWith is like RemoveParticipant, with options.
func (c *Client) RemoveParticipantWith(ctx context.Context, wedding, id string, o ParticipantOptions) error {
	return c.Operations().DeleteParticipant(ctx, wedding, id, &DeleteParticipantParams{Notify: o.Notify})
}
