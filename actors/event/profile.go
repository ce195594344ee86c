package event

import (
	"strings"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/event/address"
)

// TypeClientProfile is the event type of a delivery that carries a client profile. No actual event has this type.
const TypeClientProfile = "client.profile"

// Limits on profiles. Text lengths are in characters.
const (
	MaxProfiles        = 500  // profiles in one request; if exceeded: field_invalid
	MaxProfileName     = 255  // characters of a name; if exceeded: field_invalid
	MaxProfileVenue    = 512  // characters of a venue; if exceeded: field_invalid
	MaxProfileNotes    = 8000 // characters of the notes; if exceeded: field_invalid
	maxEmailBytes      = 254  // size of an email address; if exceeded: field_invalid. RFC 5321, section 4.5.3.1.3, without the brackets.
	maxPhoneCharacters = 32   // characters of a phone number; if exceeded: field_invalid
)

// Profile is the information about a client that the planning product shares with a vendor. Only ClientID and
// Name are required.
type Profile struct {
	ClientID    string `json:"clientId" doc:"The couple's ID, which events call coupleId. 1 to 64 characters from A-Za-z0-9_-."`
	Name        string `json:"name" required:"false" doc:"Required; at most 255 characters." example:"Amélie & Jonas"`
	Email       string `json:"email,omitempty" doc:"At most 254 characters."`
	Phone       string `json:"phone,omitempty" doc:"At most 32 characters." example:"+33 6 12 34 56 78"`
	WeddingDate string `json:"weddingDate,omitempty" doc:"A date, or a time with its offset (RFC 3339)." example:"2027-06-12"`
	Venue       string `json:"venue,omitempty" doc:"At most 512 characters."`
	Notes       string `json:"notes,omitempty" doc:"At most 8000 characters."`
}

// Check returns the first invalid field of the profile, or nil.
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
			return fieldErrorf(f.name, "has %d characters; the maximum is %d", n, f.most)
		}
	}
	switch {
	case checkSegment(p.ClientID) != "":
		return fieldErrorf("clientId", "must be 1 to %d characters from A-Z a-z 0-9 _ - and .", MaxSegmentBytes)
	case strings.TrimSpace(p.Name) == "":
		return fieldErrorf("name", "is missing")
	case !validEmail(p.Email):
		return fieldErrorf("email", "must be an email address such as amelie@example.com")
	case !validPhone(p.Phone):
		return fieldErrorf("phone", "must be at most %d characters and contain only digits, spaces and + - . ( ) /", maxPhoneCharacters)
	case !validMoment(p.WeddingDate):
		return fieldErrorf("weddingDate", "must be a date such as 2027-06-12, or a time with a UTC offset")
	}
	return nil
}

// Wedding returns the parsed WeddingDate, or the zero Moment if there is none.
func (p *Profile) Wedding() Moment {
	m, _ := ReadMoment(p.WeddingDate)
	return m
}

func validEmail(s string) bool {
	_, err := address.ParseEmail(s)
	bareAddress := err == nil && !strings.ContainsAny(s, "<(:\" \t\r\n") && len(s) <= maxEmailBytes
	return s == "" || bareAddress // vendors take no display name
}

func validPhone(s string) bool {
	return s == "" || len(s) <= maxPhoneCharacters && address.ResemblesPhone(strings.ReplaceAll(s, "+", ""))
}

func validMoment(s string) bool {
	_, err := ReadMoment(s)
	return s == "" || err == nil
}

// ProfileOutcome is the status of one client in a sync.
type ProfileOutcome string

// Profile outcomes. ProfileFailed comes with a reason.
const (
	ProfilePending   ProfileOutcome = "pending"   // not delivered yet
	ProfileCreated   ProfileOutcome = "created"   // the client was new to the vendor
	ProfileUpdated   ProfileOutcome = "updated"   // the vendor already had the client
	ProfileUnchanged ProfileOutcome = "unchanged" // the vendor already has an identical profile, so no call was made
	ProfileFailed    ProfileOutcome = "failed"
)

// ProfileResult is the result of a sync for one client.
type ProfileResult struct {
	ClientID string         `json:"clientId"`
	Outcome  ProfileOutcome `json:"outcome" enum:"pending,created,updated,unchanged,failed"`
	Reason   string         `json:"reason,omitempty" doc:"Why the profile failed: the invalid field and its problem, or an error code. If there is a dead letter, it has more detail."`
}

// ProfileSync is the current status of a sync.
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

// Add appends a result and updates the totals.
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

// ProfileChannel returns the pseudo-channel of a client's profile deliveries, which keeps them in order. No
// events are published on it.
func ProfileChannel(clientID string) string { return "client:profile:" + clientID }
