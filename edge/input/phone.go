package input

import "github.com/wedsync/wedsync/actors/event/address"

// Phone removes what copying and exporting add to a phone number; see [address.Tidy].
func Phone(text string) string { return address.Tidy(text) }
