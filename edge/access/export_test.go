package access

import "github.com/wedsync/wedsync/actors/event"

// MaxSessions exports the limit for its test.
const MaxSessions = maxSessions

// IDOf is exported for its fuzz target.
var IDOf = idOf

// Encode returns the record of a key that an admin created.
func Encode(k Key, text event.Secret) ([]byte, error) { return encode(k, text, "") }

// Decode returns a stored key and its caller.
func Decode(id string, data []byte) (Key, *Caller, error) {
	h, err := decode(id, data)
	if err != nil {
		return Key{}, nil, err
	}
	return h.key, h.caller, nil
}

// SessionKey returns a session's bucket key.
func SessionKey(token string) string { return sessionPrefix + hashOf(token) }
