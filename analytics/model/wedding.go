package model

import (
	"context"
	"time"
)

// Wedding is the copy of a wedding. The views in schema/additions.sql describe its fields.
type Wedding struct {
	Key                                  string   // identifies the stored record
	IDs                                  []string // its ID, followed by its aliases
	Agency, Couple, Venue, Status, Start string
	Guests                               *int64
	Postponed                            bool
	StartsAt, OverAt                     time.Time // ignored if Start is empty
	Participants                         []Participant
}

// Participant is a person who works on a Wedding.
type Participant struct {
	ID, Supplier, Name, Role, State, Reason string
	Confirmed                               bool
	AnsweredAt                              *time.Time
	JoinedAt                                time.Time // zero if it is unknown
}

// WeddingScan calls found with each stored wedding, and stops at its first error.
type WeddingScan func(ctx context.Context, found func(*Wedding) error) error

// WeddingChanges gets the keys of the copied weddings and the time of the oldest copy. It returns the keys whose copies may
// be outdated, and calls found with their weddings that still exist.
type WeddingChanges func(ctx context.Context, copied []string, since time.Time, found func(*Wedding) error) (outdated []string, err error)
