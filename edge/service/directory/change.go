package directory

import "github.com/wedsync/wedsync/actors/planning/contacts"

// ContactChange lists the fields of a contact to change. An empty value clears a field.
type ContactChange struct {
	Name       *string                    `json:"name,omitempty" maxLength:"200"`
	Role       *string                    `json:"role,omitempty" maxLength:"80"`
	Language   *string                    `json:"language,omitempty" maxLength:"35"`
	TimeZone   *string                    `json:"timeZone,omitempty" maxLength:"64"`
	QuietHours *contacts.Hours            `json:"quietHours,omitempty" doc:"An empty object removes them."`
	Prefers    *string                    `json:"prefers,omitempty" maxLength:"32" doc:"The kind of one of the addresses, such as email."`
	Addresses  *[]contacts.ContactAddress `json:"addresses,omitempty" doc:"Replaces the list. An address that the contact already has keeps its settings."`
}
