package access

// MaxSessions exports the limit for its test.
const MaxSessions = maxSessions

// Exported for the fuzz targets.
var (
	IDOf   = idOf
	Encode = encode
)

// Decode returns a stored key and its caller.
func Decode(id string, data []byte) (Key, *Caller, error) {
	h, err := decode(id, data)
	if err != nil {
		return Key{}, nil, err
	}
	return h.key, h.caller, nil
}

// SessionKey returns a session's bucket key.
func SessionKey(token string) string { return sessionPrefix + nameOf(token) }
