package protocol

import "github.com/wedsync/wedsync/actors/event/address"

// PhoneNumber returns a number with a country code in E.164 format, and "" for anything else.
func PhoneNumber(s string) string {
	a, _ := address.ParsePhone(s, "") // the value is empty after an error
	return a.Value
}
