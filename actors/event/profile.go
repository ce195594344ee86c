package event

import (
	"net/mail"
	"strings"
	"unicode/utf8"
)

// TypeClientProfile is the type of a delivery that carries a client's profile. No event has it.
const TypeClientProfile = "client.profile"

// Limits on profiles. The texts' are in characters.
const (
	MaxProfiles        = 500 // in one request
	MaxProfileName     = 255
	MaxProfileVenue    = 512
	MaxProfileNotes    = 8000
	maxEmailBytes      = 254 // RFC 5321, section 4.5.3.1.3, without the brackets
	maxPhoneCharacters = 32
)

// Profile is what the planning product knows of a client and a vendor may know too. All but ClientID and
// Name may be left out.
type Profile struct {
	ClientID    string `json:"clientId" doc:"The couple's ID, which events call coupleId. 1 to 64 characters from A-Za-z0-9_-."`
	Name        string `json:"name" required:"false" doc:"Required; at most 255 characters." example:"Amélie & Jonas"`
	Email       string `json:"email,omitempty" doc:"At most 254 characters."`
	Phone       string `json:"phone,omitempty" doc:"At most 32 characters." example:"+33 6 12 34 56 78"`
	WeddingDate string `json:"weddingDate,omitempty" doc:"A date, or a time with its offset (RFC 3339)." example:"2027-06-12"`
	Venue       string `json:"venue,omitempty" doc:"At most 512 characters."`
	Notes       string `json:"notes,omitempty" doc:"At most 8000 characters."`
}

// Check returns what is wrong with the profile, or nil.
func (p *Profile) Check() *FieldError {
	for _, f := range []struct {
		name, text string
		most       int
	}{
		{"name", p.Name, MaxProfileName},
		{"venue", p.Venue, MaxProfileVenue},
		{"notes", p.Notes, MaxProfileNotes},
	} {
		if n := utf8.RuneCountInString(f.text); n > f.most {
			return wrong(f.name, "has %d characters; the maximum is %d", n, f.most)
		}
	}
	switch {
	case checkSegment(p.ClientID) != "":
		return wrong("clientId", "must be 1 to %d characters from A-Z a-z 0-9 _ - and .", MaxSegmentBytes)
	case strings.TrimSpace(p.Name) == "":
		return wrong("name", "is missing")
	case !plainAddress(p.Email):
		return wrong("email", "must be an email address such as amelie@example.com")
	case !phoneNumber(p.Phone):
		return wrong("phone", "must be at most %d characters and contain only digits, spaces and + - . ( ) /", maxPhoneCharacters)
	case !dateOrTime(p.WeddingDate):
		return wrong("weddingDate", "must be a date such as 2027-06-12, or a time with a UTC offset")
	}
	return nil
}

// Wedding returns the wedding's date in its one form, however it was written; the zero Moment where there is none.
func (p *Profile) Wedding() Moment {
	m, _ := ReadMoment(p.WeddingDate)
	return m
}

func plainAddress(s string) bool {
	if s == "" {
		return true
	}
	a, err := mail.ParseAddress(s)
	return err == nil && a.Address == s && len(s) <= maxEmailBytes
}

func phoneNumber(s string) bool {
	return len(s) <= maxPhoneCharacters && strings.Trim(s, "0123456789 +-.()/") == "" && (s == "" || strings.ContainsAny(s, "0123456789"))
}

func dateOrTime(s string) bool {
	if s == "" {
		return true
	}
	_, err := ReadMoment(s)
	return err == nil
}

// ProfileOutcome is how a client fares in a sync.
type ProfileOutcome string

// The outcomes. Failed has a reason: one of a delivery's.
const (
	ProfilePending   ProfileOutcome = "pending"   // on its way
	ProfileCreated   ProfileOutcome = "created"   // the vendor did not have the client
	ProfileUpdated   ProfileOutcome = "updated"   // the vendor had the client
	ProfileUnchanged ProfileOutcome = "unchanged" // the vendor has that very profile; it was not called
	ProfileFailed    ProfileOutcome = "failed"
)

// ProfileResult is one client's part of a sync.
type ProfileResult struct {
	ClientID string         `json:"clientId"`
	Outcome  ProfileOutcome `json:"outcome" enum:"pending,created,updated,unchanged,failed"`
	Reason   string         `json:"reason,omitempty" doc:"Why the profile failed: the invalid field and its problem, or an error code. If there is a dead letter, it has more detail."`
}

// ProfileSync is how a sync stands.
type ProfileSync struct {
	SyncID    string          `json:"syncId"`
	Total     int             `json:"total"`
	Pending   int             `json:"pending"`
	Created   int             `json:"created"`
	Updated   int             `json:"updated"`
	Unchanged int             `json:"unchanged"`
	Failed    int             `json:"failed"`
	Results   []ProfileResult `json:"results" nullable:"false" doc:"One result for each client."`
}

// Add counts a result.
func (s *ProfileSync) Add(r ProfileResult) {
	s.Results = append(s.Results, r)
	s.Total++
	switch r.Outcome {
	case ProfilePending:
		s.Pending++
	case ProfileCreated:
		s.Created++
	case ProfileUpdated:
		s.Updated++
	case ProfileUnchanged:
		s.Unchanged++
	case ProfileFailed:
		s.Failed++
	}
}

// ProfileChannel names the lane of a client's profiles, and stands for a channel in their deliveries. Nothing
// is published there.
func ProfileChannel(clientID string) string { return "client:profile:" + clientID }
