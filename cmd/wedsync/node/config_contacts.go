package node

import (
	"strings"

	"github.com/wedsync/wedsync/actors/address"
)

// ContactsConfig configures how people's addresses are read.
type ContactsConfig struct {
	// Country is the country of phone numbers that are written without a country code, as a two-letter ISO 3166 code.
	// [Config.WithDefaults] converts it to upper case. If it is empty, such numbers are rejected.
	Country string `koanf:"country"`
}

func (c ContactsConfig) validate(v *validator) {
	if _, err := address.ParseCountry(c.Country); c.Country != "" && err != nil {
		_, reason, _ := strings.Cut(err.Error(), `" `)
		v.wrong("contacts.country", c.Country, reason)
	}
}
