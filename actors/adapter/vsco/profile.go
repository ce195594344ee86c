package vsco

import (
	"encoding/json"
	"errors"
	"net/url"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/wedsync/wedsync/actors/adapter/contract"
	"github.com/wedsync/wedsync/actors/adapter/internal/payload"
	"github.com/wedsync/wedsync/actors/adapter/internal/plain"
	"github.com/wedsync/wedsync/actors/adapter/protocol"
	"github.com/wedsync/wedsync/actors/event"
)

// The address book of VSCO Workspace (version v2: /address-book, Contact, Person). Unlike calendar entries,
// contacts can be searched only by email address. A client without an address therefore cannot be synced, and
// a client whose address changes becomes a new contact.
const (
	vscoAddressBook   = "/address-book"
	vscoMaxPersonName = 48 // of a first or last name, in characters
	vscoMaxPhone      = 24
)

var _ contract.ProfileKeeper = (*vscoConn)(nil)

// vscoProfile is the stored form of a profile delivery. Call adds the external mapping.
type vscoProfile struct {
	ClientID string     `json:"clientId"`
	Person   vscoPerson `json:"person"`
}

// vscoPerson holds the contact fields that wedsync writes (Person). The studio manages the others.
type vscoPerson struct {
	Kind        string        `json:"kind"`
	FirstName   string        `json:"firstName"`
	LastName    string        `json:"lastName,omitempty"`
	Email       string        `json:"email"`
	CellPhone   *vscoPhone    `json:"cellPhone,omitempty"`
	Anniversary string        `json:"anniversary,omitempty"` // a date
	Mappings    []vscoMapping `json:"externalMappings,omitempty"`
}

// vscoPhone is a phone number in one of two formats. The vendor prefers E164.
type vscoPhone struct {
	E164      string `json:"e164,omitempty"`
	Formatted string `json:"formatted,omitempty"`
}

// EncodeProfile converts a profile to a contact. Contacts have no fields for the venue and the notes.
func (c *vscoConn) EncodeProfile(p *event.Profile) (json.RawMessage, error) {
	if p.Email == "" {
		return nil, &contract.EncodeError{Field: "email", Reason: "is missing; VSCO Workspace can find a contact only by its email address"}
	}
	b := vscoProfile{ClientID: p.ClientID, Person: vscoPerson{Kind: "person", Email: strings.ToLower(p.Email)}}
	b.Person.FirstName, b.Person.LastName = vscoNames(plain.OneLine(p.Name))
	if digits := protocol.PhoneNumber(p.Phone); digits != "" {
		b.Person.CellPhone = &vscoPhone{E164: digits}
	} else if p.Phone != "" {
		if utf8.RuneCountInString(p.Phone) > vscoMaxPhone {
			return nil, &contract.EncodeError{Field: "phone", Reason: "is longer than the 24 characters that VSCO Workspace accepts"}
		}
		b.Person.CellPhone = &vscoPhone{Formatted: p.Phone}
	}
	if day := p.Wedding(); !day.IsZero() {
		b.Person.Anniversary = day.Format(time.DateOnly) // in the wedding's own time zone
	}
	return payload.WriteJSON(b)
}

// vscoNames splits a name into first and last name, which the vendor joins again for display. A couple's name
// has no such parts, so it is split only if it is too long for one field.
func vscoNames(name string) (first, last string) {
	runes := []rune(name)
	if len(runes) <= vscoMaxPersonName {
		return name, ""
	}
	if at := strings.LastIndexByte(string(runes[:vscoMaxPersonName+1]), ' '); at > 0 {
		return name[:at], plain.Shorten(name[at+1:], vscoMaxPersonName)
	}
	return plain.Shorten(name, vscoMaxPersonName), ""
}

// profileCall builds a request that creates the contact. Exchange turns it into an update if the contact exists.
func (c *vscoConn) profileCall(d *event.Delivery) (*event.Call, error) {
	var stored vscoProfile
	if err := json.Unmarshal(d.Body, &stored); err != nil || stored.ClientID == "" {
		return nil, errors.New("the stored body is not a profile; it was not written by this adapter")
	}
	stored.Person.Mappings = []vscoMapping{{ID: stored.ClientID, URL: c.link}}
	return c.post(d, vscoAddressBook, stored.Person), nil
}

func (p *vscoPerson) search(string) url.Values {
	return url.Values{"email": {p.Email}, "pageSize": {"100"}}
}

func (p *vscoPerson) overwrite(*vscoRecord) { p.Mappings = nil }
