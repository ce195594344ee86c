package core

import "github.com/wedsync/wedsync/actors/event"

// Link identifies a numbered sequence of offers from one shard to one integration. A link is never repaired: after a
// lost message or a restart, Offers starts the next one.
type Link struct {
	Integration string `json:"integration"`
	Shard       int    `json:"shard"`  // the shard of the Offers
	Epoch       uint64 `json:"epoch"`  // of that shard's lease
	Number      uint64 `json:"number"` // increases within the epoch
}

func (l Link) before(other Link) bool {
	return l.Epoch < other.Epoch || l.Epoch == other.Epoch && l.Number < other.Number
}

// Offer is a message from a shard's Offers to an Inbox. It is an effect of the first and an input of the second. Messages
// may be lost, delayed or reordered, but not duplicated. An Offer without deliveries only asks for a Reply.
type Offer struct {
	Link Link `json:"link"`
	// Inbox is the ID of the Inbox that the offer is for, or 0 if Offers does not know it yet. It prevents a
	// delayed offer from reaching a successor, which could not tell that the deliveries are old.
	Inbox      uint64            `json:"inbox,omitempty"`
	First      uint64            `json:"first,omitempty"` // the number of deliveries offered earlier on the link
	Deliveries []*event.Delivery `json:"deliveries,omitempty"`
	Granted    []string          `json:"-" cbor:"granted,omitempty"` // the IDs of those with a grant; see grant.go
	Flush      bool              `json:"flush,omitempty"`            // Offers is closing and needs its acknowledgements now
}

// Reply is a message from an Inbox to a shard's Offers.
type Reply struct {
	Link    Link     `json:"link"`
	Restart uint64   `json:"restart,omitempty"`          // if set, Offers must start a new link to the Inbox with this ID
	Refused *uint64  `json:"-" cbor:"refused,omitempty"` // with Restart, no Inbox gets the deliveries from this number on
	Number  uint64   `json:"number,omitempty"`           // counts the replies on the link, from 1
	Acks    []uint64 `json:"acks,omitempty"`             // numbers of the deliveries that are stored or released, from 0
	Taken   uint64   `json:"taken,omitempty"`            // the deliveries below this number do not wait for the node; see [Taken]
}

// Effect is something that the caller of Step must do. The result of Step is valid until the next call.
type Effect interface{ effect() }

func (Offer) effect()         {}
func (Reply) effect()         {}
func (Settle) effect()        {}
func (Taken) effect()         {}
func (Done) effect()          {}
func (Decline) effect()       {}
func (Sync) effect()          {}
func (ScheduleSweep) effect() {}
func (CancelSweep) effect()   {}
