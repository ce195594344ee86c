package team

import (
	"strings"
	"time"

	"github.com/wedsync/wedsync/actors/event"
	"github.com/wedsync/wedsync/actors/internal/collect"
	"github.com/wedsync/wedsync/actors/wedding/facts"
)

// Participant is a supplier who works on a wedding.
type Participant struct {
	ID       string      `json:"id"`
	Role     string      `json:"role,omitempty"` // such as "photographer"
	Name     string      `json:"name,omitempty"`
	Phone    string      `json:"phone,omitempty"`    // the number that the planner calls
	Explicit bool        `json:"explicit,omitempty"` // the product has set it, rather than implied it
	Owner    facts.Owner `json:"owner"`
	Channels []string    `json:"channels,omitempty"` // where the wedding's events reach the participant
	Bookings []string    `json:"bookings,omitempty"` // the names of the facts of the participant's bookings

	// RoleFromContact means that the wedding gives the participant no role, so Role follows the contact's.
	RoleFromContact bool `json:"roleFromContact,omitempty"`

	// Notify says whether the participant is sent whatever they lack, even if no event is routed to them. It is nil only if an
	// earlier release has added the participant, and the wedding has not changed since; see Wedding.Telling.
	Notify *bool     `json:"notify,omitempty"`
	Joined time.Time `json:"joined,omitzero"` // when the product added the person; zero if an event implied them
	Loaded time.Time `json:"loaded,omitzero"` // when a first load included the person; see messaging.Messenger.Welcome

	// Removed is when the product removed the participant. The entry remains, so that a repeated older event does not
	// add the participant again.
	Removed time.Time `json:"removed,omitzero"`
	// Former has the participant's details from before the removal, until the planner has told the supplier; see
	// messaging.Table.RemovedRows.
	Former *Participant `json:"former,omitempty"`
	Told   time.Time    `json:"told,omitzero"`    // see Team.NoteTold
	Misled string       `json:"misled,omitempty"` // the ID of a deleted duplicate; see Wedding.NoteMisled
}

// MaxParticipants limits the participants of one wedding, including removed ones; if exceeded: field_invalid, or a problem on the wedding if an event adds one.
const MaxParticipants = 100

// ChannelsOrDefault returns the participant's channels. A supplier who has none is reached on their dashboard.
func (p *Participant) ChannelsOrDefault() []string {
	if len(p.Channels) == 0 && event.ValidSegment(p.Owner[facts.SupplierVar]) {
		return []string{p.Dashboard()}
	}
	return p.Channels
}

// Dashboard returns the default channel of a participant who has a supplierId.
func (p *Participant) Dashboard() string { return DashboardPrefix + p.Owner[facts.SupplierVar] }

// DashboardPrefix precedes a supplier's ID in that supplier's default channel.
const DashboardPrefix = "supplier:dashboard:"

// PersonKey returns the key of a participant in Wedding.People.
func (p *Participant) PersonKey() string { return p.Owner.String() }

// hasKey reports whether key is the participant's PersonKey. It rules out most keys without allocating.
func (p *Participant) hasKey(key string) bool {
	return strings.Contains(key, p.Owner[facts.SupplierVar]) && p.PersonKey() == key
}

// MainBooking returns the name of the booking that the participant's removal cancels.
func (p *Participant) MainBooking() string {
	if len(p.Bookings) > 0 {
		return p.Bookings[0]
	}
	return facts.BookingPrefix + p.PersonKey()
}

// RemovedRowID returns the ID of a participant's row after a removal. The participant's own ID may pass to a replacement.
func (p *Participant) RemovedRowID() string { return "removed." + facts.Hash(p.PersonKey()) }

// KeyOf returns the key of the person who has some roles, or "" if there are none.
func KeyOf(roles []*Participant) string {
	if len(roles) == 0 {
		return ""
	}
	return roles[0].PersonKey()
}

// KeyOfSource returns the key that a supplier has whose API key or client is a source, such as api:supplierId=42 or client:42.
func KeyOfSource(source string) string {
	if id, ok := strings.CutPrefix(source, "client:"); ok {
		return facts.SupplierVar + "=" + id
	}
	return strings.TrimPrefix(source, "api:")
}

// MaxWeddingChannels limits the channels of a wedding, and of each participant; if exceeded: further channels get no events from "PATCH".
const MaxWeddingChannels = 16

// AddChannels appends the channels that a list lacks, up to MaxWeddingChannels.
func AddChannels(all []string, more ...string) []string {
	room := max(len(all), MaxWeddingChannels)
	all = collect.AppendNew(all, more...)
	return all[:min(len(all), room)]
}
