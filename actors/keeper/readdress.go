package keeper

import (
	"context"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/messaging"
)

// Readdress asks a participant again at a corrected address; see [messaging.Reminder.Readdress].
type Readdress struct {
	Participant string `json:"participant"`
	messaging.AddressChange
	// Owner replaces Participant in the supplier's other weddings; see [messaging.Reminder.Follow].
	Owner facts.Owner `json:"owner,omitempty"`
}

func (c *Readdress) run(_ context.Context, k *Keeper, _ event.WeddingName) (Result, error) {
	return refusal(k.readdress(c)), nil
}
