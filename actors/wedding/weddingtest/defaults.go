// Package weddingtest helps tests to implement the interfaces of package wedding.
package weddingtest

import (
	"github.com/wedsync/wedsync/actors/wedding"
	"github.com/wedsync/wedsync/actors/wedding/facts"
	"github.com/wedsync/wedsync/actors/wedding/team"
	"github.com/wedsync/wedsync/actors/wedding/tracking"
)

// Defaults is an installation without contacts, settings, calendars or other weddings. A fake that embeds it needs only Methods,
// Describe and DescribeFor to be a [wedding.Directory], and only Passes to be a [wedding.Policy].
type Defaults struct{}

// Complete returns p.
func (Defaults) Complete(p *team.Participant, _ []tracking.Method) *team.Participant { return p }

// Mapped returns true.
func (Defaults) Mapped(*wedding.Wedding, string) bool { return true }

// MisleadingTwins returns nil.
func (Defaults) MisleadingTwins(*wedding.Wedding) []*wedding.Entry { return nil }

// ContactRole returns "".
func (Defaults) ContactRole(string) string { return "" }

// Rewrites returns false.
func (Defaults) Rewrites(*wedding.Wedding, *team.Participant, tracking.Address, facts.Announcement, string) bool {
	return false
}

// HasCalendar returns false.
func (Defaults) HasCalendar(string) bool { return false }

// IsReachable returns false.
func (Defaults) IsReachable(*team.Participant) bool { return false }

// MinorFacts returns nil.
func (Defaults) MinorFacts(string) []string { return nil }

// TimeZone returns "".
func (Defaults) TimeZone(string) string { return "" }
