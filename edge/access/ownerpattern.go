package access

import "github.com/wedsync/wedsync/actors/event"

// OwnerPattern returns what a pattern grants in an owner's API key. If such a key cannot have the pattern, because it matches
// other owners' channels, OwnerPattern returns the zero Pattern.
func OwnerPattern(text string, owner map[string]string) event.Pattern {
	if checkChannel(text, owner) != nil {
		return event.Pattern{}
	}
	p, _ := event.ParsePattern(fill(text, owner)) // checkChannel has parsed it
	return p
}
